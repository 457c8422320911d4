# yaml-language-server: $schema=../../docs/scenario.schema.json
title: A join on slow links
description: 50 nodes push their member lists to each other. How soon do all know a newcomer?

design: heartbeat
config: { mode: push }
start: converged
nodes:
  - { name: n1..n50 }
  - { name: new, atMs: 10s }
network:
  bandwidth: { bitsPerSecond: 150000 } # of each node
untilMs: 30s
