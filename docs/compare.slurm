#!/bin/sh
# Runs a study as a Slurm array job. Each task runs one shard, and all tasks share one output folder.
# Slurm requeues a task after preemption or a node's failure, and the task resumes where it stopped.
# It does not requeue one that reaches its time limit: submit the array again, which keeps the finished runs.
#
#     sbatch --array=0-7 compare.slurm office.toml study --replications 1000
#     sbatch --dependency=singleton --job-name=faxsim --wrap "faxsim merge study"
#
# For a failure analysis, give sbatch the option --export=ALL,FAXSIM_COMMAND=failover.
#
#SBATCH --job-name=faxsim
#SBATCH --cpus-per-task=2
#SBATCH --requeue
#SBATCH --output=%x-%A-%a.log
set -eu
scenario=$1 folder=$2
shift 2
exec "${FAXSIM:-faxsim}" "${FAXSIM_COMMAND:-compare}" "$scenario" --out "$folder" --shard slurm --jobs "${SLURM_CPUS_PER_TASK:-1}" "$@"
