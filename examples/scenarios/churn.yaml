# yaml-language-server: $schema=../../docs/scenario.schema.json
title: Churn
description: Every second, 1% of the nodes crash and new ones join. How wrong are the member lists?

nodes: 100
start: converged

timeline:
  - { atMs: 5s, type: churn, rate: 1%/s, forMs: 60s } # add `exit: leave` or `exit: power-off`
untilMs: 65s # ends with the churn, because the lists are measured in its second half
