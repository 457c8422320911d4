# yaml-language-server: $schema=../../docs/scenario.schema.json
title: A paused process and a lost machine
description: One process pauses for 5 s and must survive. A machine is offline for 4 s, and another loses power.

nodes: 30
config:
  lostAfterMs: 2000 # 0, the default, treats both alike

timeline:
  - { atMs: 30s, type: pause, node: n7 } # its kernel still accepts connections
  - { atMs: 35s, type: resume, node: n7 }
  - { atMs: 45s, type: partition, groups: [n8] } # looks like a power failure
  - { atMs: 49s, type: heal }
  - { atMs: 90s, type: power-off, node: n9 } # nothing answers

checks:
  - { type: completeness, boundMs: 30s } # the power failure is known after 30 s
