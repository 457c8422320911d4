# Options for `hearsay agent --config agent.yaml`, with the names of joinCluster. Flags and
# environment variables take precedence. Paths are relative to this file.

name: api-1
cluster: prod

# Address for UDP and TCP, and members to join. All nodes can have the same seeds, and start in any
# order: with `retry` the daemon waits for a seed, unless it's one itself.
bind: 127.0.0.1:7946
seeds:
  - 127.0.0.1:7946
  - 127.0.0.1:7947
joinTimeoutMs: 10000
retry: true

# For a network: the address that other members use, and a key (`hearsay keygen > cluster.key`).
# advertise: api-1.example:7946
# secretFile: cluster.key

# Visible to all members.
tags:
  role: worker
  rack: 1

# Keeps most traffic among the daemons with the same zone.
# zone: eu-1

# Keeps members and state across restarts.
dataDir: api-1.data

# Timeouts and intervals for lan, wan or local. `tuning` changes single values.
preset: lan
tuning:
  probeIntervalMs: 1000
  helpers: 3

# Commands for queries and events.
on:
  uptime: uptime
  member-batch: test "$HEARSAY_FAILURES" = 0 || logger -t hearsay -- "$HEARSAY_SUMMARY"

# Level: debug, info, warn, error or silent. Format: text or json.
log: info
logFormat: text
