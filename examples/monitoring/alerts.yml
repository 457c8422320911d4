# Alerts for the metrics of hearsay. Each `action` says what to do first.

groups:
  - name: hearsay
    rules:
      - alert: HearsayAgentDown
        expr: up{job=~".*hearsay.*"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: No metrics from the node at {{ $labels.instance }}.
          action: >-
            Run `hearsay members --all` on another node. If the member is dead, start its process. If it
            is alive, check the address, the token and the certificate of its HTTP server.

      - alert: HearsayMemberSilent
        expr: hearsay_member_up == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: No metrics from the process {{ $labels.member }} behind {{ $labels.instance }}.
          action: Check whether its event loop is blocked for seconds, or it is short of CPU.

      - alert: HearsayNotJoined
        expr: hearsay_node_joined == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The node at {{ $labels.instance }} cannot join its cluster.
          action: >-
            Read its log: it names each seed and why it did not accept the node. Check that a seed is
            running and that its port is open for UDP and TCP.

      # Nodes are scraped at different moments, so their checksums differ throughout a deploy. This
      # fires only if lists differ although they have stopped changing, or if a node lists fewer
      # members than there are nodes that have been running all along.
      - alert: HearsayMembersDiffer
        expr: |-
          count by (job) (count_values by (job) ("checksum",
            hearsay_members_checksum == hearsay_members_checksum offset 2m
            and changes(hearsay_members_checksum[2m]) == 0
          )) > 1
          or
          count by (job) (count by (job, name) (
            hearsay_node_info
            and on (job, instance, member) hearsay_members_checksum offset 2m
            unless on (job, instance, member) resets(hearsay_probes_total[2m]) > 0
          )) > min by (job) (
            sum without (status) (max_over_time(hearsay_members{status=~"alive|suspect"}[2m]))
            and hearsay_members_checksum offset 2m
          )
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The nodes of {{ $labels.job }} disagree about who is in the cluster.
          action: >-
            Compare `hearsay members` on nodes with a different `hearsay_members_checksum`. Usually a
            network or firewall separates them. The lists become equal when it is repaired.

      # Every process is missing briefly when it starts, so one node must miss it in every scrape.
      - alert: HearsayProcessMissing
        expr: >-
          max by (job) (min_over_time(hearsay_processes_missing[2m])
          and hearsay_processes_missing and hearsay_processes_missing offset 2m) > 0
        labels: { severity: critical }
        annotations:
          summary: A process of {{ $labels.job }} runs, but is no member of its cluster.
          action: >-
            Run `hearsay members`, which names it. Open its port for UDP and TCP, or end it if its
            event loop is blocked. Until then it gets no events and no invalidations.

      - alert: HearsayMemberFailed
        expr: sum by (job) (increase(hearsay_deaths_total{by="this-node"}[5m])) > 0
        labels: { severity: warning }
        annotations:
          summary: A member of {{ $labels.job }} was declared dead.
          action: >-
            Run `hearsay members --status dead`, and `hearsay members NAME` for the reason. If the
            member will not return, remove it with `hearsay evict NAME`.

      - alert: HearsayFalseFailures
        expr: sum by (job) (increase(hearsay_deaths_wrong_total[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: Members of {{ $labels.job }} were declared dead, but were alive.
          action: >-
            Look for lost packets and for nodes without CPU. In a slow network, use `--preset wan`.
            `hearsay sim advise` finds settings for your loss and round trips.

      - alert: HearsayNodeUnhealthy
        expr: hearsay_health_score >= 3
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: The node at {{ $labels.instance }} is slow or cut off.
          action: >-
            Check CPU and event loop delay of its process, then the network of its machine. It still
            takes part, but notices failures later.

      - alert: HearsayEventLoopSlow
        expr: >-
          histogram_quantile(0.99, rate(hearsay_event_loop_delay_seconds_bucket[5m])) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The process at {{ $labels.instance }} reacts {{ $value | humanizeDuration }} late.
          action: >-
            Give it more CPU. If hearsay runs inside your program, move long calculations to a worker
            thread. Other members may suspect this node.

      - alert: HearsayInputRejected
        expr: sum by (instance, member, reason) (rate(hearsay_input_rejected_total[5m])) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The node at {{ $labels.instance }} rejects input ({{ $labels.reason }}).
          action: >-
            The log names the sender. The reasons `key`, `plain` and `wrong-key` mean that it has
            another key or none, `wrong-cluster` that it has another cluster name.

      - alert: HearsayDataNearLimit
        expr: hearsay_buffer_bytes / hearsay_buffer_max_bytes > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: >-
            The node at {{ $labels.instance }} has {{ $value | humanizePercentage }} of the allowed
            {{ $labels.buffer }}.
          action: >-
            Delete keys or values, or raise `dataBytesMax` or `valuesBytesMax` in `tuning` on all
            nodes. At the limit, a node stores no further values of others.

      - alert: HearsayDataNotSaved
        expr: hearsay_data_dir_writable == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The node at {{ $labels.instance }} cannot write its data directory.
          action: >-
            Free disk space or correct the permissions. The node writes the missing data by itself. If
            it restarts before, that data is lost.

      - alert: HearsayNodeInTrouble
        expr: hearsay_node_trouble{cause=~"tls|identity|descriptors|clock"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} cannot do its work. The cause is {{ $labels.cause }}.'
          action: Run `hearsay info` there, which says what to do.

      - alert: HearsayMemberUnsound
        expr: max by (job) (hearsay_members_unsound) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Members of {{ $labels.job }} run, but are suspected again and again, or cannot work.
          action: Run `hearsay members --status unsound`, then `hearsay members NAME` for the cause.

      - alert: HearsayZoneLost
        expr: max by (job, zone) (hearsay_zone_members) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Zone {{ $labels.zone }} of {{ $labels.job }} has no live member.
          action: >-
            Check power and network of the zone. If it will not return, remove its members with
            `hearsay evict NAME...`. `hearsay members --status dead` lists them.

      - alert: HearsayLocksBlocked
        expr: hearsay_locks_state{state="blocked"} == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The node at {{ $labels.instance }} gets no locks, and skips its jobs.
          action: >-
            Run `hearsay locks` there, or read `hearsay_locks_blocker`, for the addresses that block.
            Start, upgrade or reconnect their processes, or remove those that are gone from the list.

      - alert: HearsayLockLost
        expr: increase(hearsay_lock_losses_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: The node at {{ $labels.instance }} lost a lock, and its work was told to stop.
          action: The log names the lock. Check the event loop delay, the network and the referee.

      - alert: HearsayLockOverrun
        expr: increase(hearsay_lock_overruns_total[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: Work at {{ $labels.instance }} ran past its lease, perhaps beside another holder.
          action: >-
            The log or the error LOCK_LOST names the lock: check the data that it protects. Stop work
            when `signal` is aborted, and raise `leaseMs` for work that blocks the event loop.

      - alert: HearsayLockHeldLong
        expr: hearsay_locks_overdue > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Work at {{ $labels.instance }} has kept others out of its lock for minutes.
          action: The log names the lock. Look for work that hangs, and limit it with `holdMsMax`.

      - alert: HearsaySingletonFailing
        expr: sum by (job) (increase(hearsay_singleton_failures_total[10m])) > 3
        labels: { severity: warning }
        annotations:
          summary: A singleton of {{ $labels.job }} throws again and again.
          action: Read its name and its error in the log.

      - alert: HearsayJobFailed
        expr: increase(hearsay_jobs_total{result="failed"}[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: A job at {{ $labels.instance }} threw an error.
          action: Find the error with which `runOnce` rejected. No member repeats that run.

      - alert: HearsayJobSkipped
        expr: sum by (job) (increase(hearsay_jobs_total{result="skipped"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: A node of {{ $labels.job }} got no decision on a job, which may not have run.
          action: The log names the job and the cause. Run it by hand if no other member did.

      - alert: HearsayServiceFailing
        expr: >-
          max by (job, service) (hearsay_service_instances{health="failing"}) > 0
          and max by (job, service) (hearsay_service_instances{health="healthy"}) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} instances of the service {{ $labels.service }} fail.'
          action: Run `hearsay services`, which says why each one fails.

      # Looks back, because a service has no series after its last member has crashed.
      - alert: HearsayServiceDown
        expr: >-
          max by (job, service) (max_over_time(hearsay_service_instances[1h]))
          unless max by (job, service) (hearsay_service_instances{health="healthy"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The service {{ $labels.service }} of {{ $labels.job }} has no healthy instance.
          action: >-
            Run `hearsay services` and `hearsay members --status dead`. If no member offers the service
            any more, this alert ends after an hour.

      - alert: HearsayCacheLoadsFail
        expr: >-
          sum by (job, cache) (rate(hearsay_cache_load_failures_total[5m]))
          / sum by (job, cache) (rate(hearsay_cache_loads_total[5m])) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value | humanizePercentage }} of the loads of the cache {{ $labels.cache }} fail.'
          action: Check the source of its values. With `staleOnErrorMs`, callers get expired values.

      - alert: HearsayCacheUnconfirmed
        expr: sum by (job, cache) (rate(hearsay_cache_unconfirmed_total[5m])) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Members do not confirm invalidations of the cache {{ $labels.cache }}, and may return old values.
          action: The log names these members. Check their network and their event loop delay.

      - alert: HearsayCacheCutOff
        expr: max without (cache) (hearsay_cache_cut_off) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The caches at {{ $labels.instance }} reach few members, so they load more often.
          action: The log names the silent members. Check the network, and the load of your database.

      - alert: HearsayCertificateExpires
        expr: hearsay_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: The {{ $labels.kind }} certificate of {{ $labels.instance }}, or its authority, expires within two weeks.
          action: Replace its file with a new certificate. Then send SIGHUP to an agent, or call `reloadCertificates`.
