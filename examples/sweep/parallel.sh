#!/bin/sh
# Computes a sweep in eight parts with GNU parallel: run `sh parallel.sh` in this folder.
# Afterwards: `hearsay sim merge part-*.jsonl`.
# For several machines that share the folder, add `--sshlogin host1,host2 --workdir .`.
parallel hearsay sim sweep crash.yaml --vary nodes=10,30,100 --vary loss=0,0.1 --runs 100 \
  --workers 1 --shard {}/8 --out part-{}.jsonl --resume ::: 1 2 3 4 5 6 7 8
