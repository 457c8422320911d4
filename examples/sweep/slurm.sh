#!/bin/sh
# Computes a sweep in eight parts: run `sbatch slurm.sh` in this folder.
# Afterwards: `hearsay sim merge part-*.jsonl`.
# To repeat some parts: `sbatch --array=3,7 slurm.sh`.
#SBATCH --array=1-8
#SBATCH --cpus-per-task=4
#SBATCH --mem=2G
#SBATCH --time=00:30:00
hearsay sim sweep crash.yaml --vary nodes=10,30,100 --vary loss=0,0.1 --runs 100 \
  --workers 4 --shard "$SLURM_ARRAY_TASK_ID/8" --out "part-$SLURM_ARRAY_TASK_ID.jsonl" --resume
