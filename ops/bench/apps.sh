#!/usr/bin/env bash
# Real libraries, unchanged and without hash tags, on Pontoon and on redis-server (appendonly yes, appendfsync always) in turn:
#   ops/bench/apps.sh [OPTION]… [WORKLOAD]…     all workloads unless some are named
#     --list              print the workloads
#     --shards N          a fixed number of groups; the cluster has three nodes and a router
#     --beside N          also measure such a cluster with N groups; may be repeated
#     --before DIR        also measure the built checkout in DIR, with the groups of --shards
#     --set NAME=VALUE    a setting of the cluster
#     --dir DIR           use the cluster that runs in DIR instead; it must be empty, because each measurement ends with FLUSHALL
#     --replicated        also measure a redis-server with two durable replicas, and print the ratios against it
#     --others            the same, and also measure one Pontoon node with a router
#     --rolling-restart   at the end, measure BullMQ while each node restarts
#     --split             at the end, measure the rate limiter while the only group splits
#     --seconds N         length of a measurement (3)
#     --rounds N          measurements of each workload; the one with the median ratio is printed, and the range (1)
#     --warm-up N         seconds after which the warm-up ends even if the JIT compilers are still busy (120); 0 skips it
#     --commands N        SETs that the pipe workloads load (1000000)
# Needs Node.js 26, and: apt-get install redis-server redis-tools ruby-sidekiq python3-celery python3-redis
set -euo pipefail
unset CDPATH

apps=$(cd "$(dirname "$0")/../../tests/apps" && pwd -P)
before="" dir="" list="" others="" replicated="" rolling=""
beside=() shards=() settings=() arguments=()
while [ $# -gt 0 ]; do
  case "$1" in
    --list) list=yes; shift ;;
    --replicated) replicated=yes; shift ;;
    --others) others=yes replicated=yes; shift ;;
    --rolling-restart) rolling=yes; shift ;;
    --split) arguments+=("$1"); shift ;;
    --shards) shards=(--shards "$2"); shift 2 ;;
    --beside) beside+=("$2"); shift 2 ;;
    --before) before=$2; shift 2 ;;
    --set) settings+=(--set "$2"); shift 2 ;;
    --dir) dir=$2; shift 2 ;;
    --seconds | --rounds | --warm-up | --commands) arguments+=("$1" "$2"); shift 2 ;;
    -h | --help) sed -n '2,18s/^# \{0,1\}//p' "$0"; exit 0 ;;
    -*) echo "unknown option $1; see --help" >&2; exit 2 ;;
    *) arguments+=("$1"); shift ;;
  esac
done

# shellcheck source=/dev/null
. "$(dirname "$0")/servers.sh"
require "redis-server redis-tools npm" redis-server redis-cli redis-benchmark node npm
(cd "$apps" && { node -e 'Object.keys(require("./package.json").dependencies).forEach((name) => require.resolve(name))' 2>/dev/null ||
  npm install --silent --ignore-scripts --no-package-lock; })
bench() { node "$apps/bench/main.mjs" "$@" ${arguments[@]+"${arguments[@]}"}; }

if [ -n "$list" ]; then
  bench --list
  exit
fi
bench --check
if [ -n "$dir" ]; then
  use_cluster "$dir"
else
  dir=${work:?}/cluster
  arguments+=(--cold)
  start_cluster --nodes 3 ${shards[@]+"${shards[@]}"} ${settings[@]+"${settings[@]}"}
fi
[ -z "$rolling" ] || arguments+=(--rolling-restart "${pontoon:?}")
port=${pontoon_port:?}

# start_beside NAME LAUNCHER OPTION…
start_beside() {
  "$2" cluster start --dir "$work/$1" --port 0 --nodes 3 "${@:3}" ${settings[@]+"${settings[@]}"} >&2
  use_cluster "$work/$1"
  arguments+=(--beside "$work/$1" --beside-port "$pontoon_port")
}
for groups in ${beside[@]+"${beside[@]}"}; do
  start_beside "$groups-groups" "$pontoon" --shards "$groups"
done
[ -z "$before" ] || start_beside before "$before/ops/pontoon" ${shards[@]+"${shards[@]}"}
if [ -n "$others" ]; then
  "$pontoon" cluster start --dir "$work/single" --port 0 --nodes 1 --shards 1 >&2
  use_cluster "$work/single"
  arguments+=(--single "$work/single" --single-port "$pontoon_port")
fi
if [ -n "$replicated" ]; then
  start_replicated_redis
  arguments+=(--replicated-port "${redis_port:?}" --replicated-pids "${redis_pids[*]:?}")
fi
start_redis
bench --work "$work" --cluster "$dir" --port "$port" --redis-port "${redis_port:?}" --redis-pid "${redis_pid:?}"
