# yaml-language-server: $schema=../../docs/scenario.schema.json
title: Overloaded members
description: Five nodes have their messages held back for long periods. They must not declare healthy nodes dead.

nodes: 30

timeline: # `starve`: timers run, but messages wait until `feed`
  - { atMs: 30s, type: starve, node: n10..n14, everyMs: 20s, times: 3 }
  - { atMs: 45s, type: feed, node: n10..n14, everyMs: 20s, times: 3 }

checks:
  - { type: accuracy, graceMs: 10s }
  - { type: convergence, boundMs: 30s }
