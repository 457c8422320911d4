# The scenario that kubernetes.yaml and slurm.sh sweep.
nodes: 10
timeline:
  - { atMs: 10s, type: crash, node: n2 }
untilMs: 40s
