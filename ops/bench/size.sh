#!/usr/bin/env bash
# Clusters at production size: gigabytes, hundreds of groups, added nodes and lost zones.
#   ops/bench/size.sh [OPTION]… [WORKLOAD]…     all workloads unless some are named
#     --list              print the workloads
#     --scale X           multiplies amounts of data and durations (1)
#     --set NAME=VALUE    a setting of the clusters, which otherwise have the defaults
# Each workload starts its own cluster and prints its figures beside their targets. The exit code is 1 if a target was missed.
# Needs Linux, 16 GB of memory, 40 GB of disk below $TMPDIR, and: apt-get install redis-server iproute2.
case "${1:-}" in -h | --help) sed -n '2,8s/^# \{0,1\}//p' "$0"; exit 0 ;; esac
exec "$(dirname "$0")/run" --size "$@"
