# Collects the metrics of all nodes: prometheus --config.file=prometheus.yml
# A daemon needs `--http`. An application needs `clusterRoutes(cluster, { metrics: true })` on a
# private port.
# Paths are relative to this file.

global:
  scrape_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # One job for each cluster, because some alerts compare the nodes of a job.
  - job_name: hearsay
    static_configs:
      - targets:
          - 127.0.0.1:8080

    # Agents require a token with the role `read`. This file has only the token, without `read:`.
    authorization:
      credentials_file: hearsay.token

    # Beyond this machine, they also require TLS.
    # scheme: https
    # tls_config:
    #   ca_file: ca.pem

    # In Kubernetes, use this instead of `static_configs`. It finds the pods of a headless service.
    # dns_sd_configs:
    #   - names: [hearsay.default.svc.cluster.local]
    #     type: A
    #     port: 8080
