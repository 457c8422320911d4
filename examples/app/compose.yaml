services:
  web:
    build: .
    environment:
      HEARSAY_SECRET: ${HEARSAY_SECRET:?create one with npx hearsay keygen}
      HEARSAY_JOIN: web # The name of the service has the addresses of all its containers.
      HEARSAY_JOIN_STALE: 30s # Declares that list complete, and at most this old.
    ports: ['3000'] # Each container gets a free port of the machine.
    deploy: { replicas: 3 }
    restart: unless-stopped
    stop_grace_period: 20s
