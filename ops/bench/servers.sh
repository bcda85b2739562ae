# shellcheck shell=bash
# Sourced by the driver and by the workloads that are scripts. It creates the temporary directory $work; on exit it stops the clusters in it
# and the redis-servers that it started, and deletes the directory.

pontoon=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)/pontoon
work=$(mktemp -d)
redis_pid=""
redis_pids=()

stop_servers() {
  local each
  for each in "$work"/*; do
    [ ! -d "$each/router1" ] || "$pontoon" cluster stop --dir "$each" >/dev/null 2>&1 || true
  done
  for each in ${redis_pids[@]+"${redis_pids[@]}"}; do
    kill "$each" 2>/dev/null || true
    wait "$each" 2>/dev/null || true
  done
  rm -rf "$work"
}
trap stop_servers EXIT
trap 'exit 130' INT TERM

# require PACKAGES TOOL…: exits unless all tools are installed.
require() {
  local tool
  for tool in "${@:2}"; do
    command -v "$tool" >/dev/null || { echo "$tool is needed: apt-get install $1" >&2; exit 1; }
  done
}

# start_cluster OPTION…: starts a cluster in $work/cluster with these options of `pontoon cluster start`, then calls use_cluster.
start_cluster() {
  "$pontoon" cluster start --dir "$work/cluster" --port 0 "$@" >&2
  use_cluster "$work/cluster"
}

# use_cluster DIR: sets $pontoon_port (the first router's) and $pontoon_pids for the cluster that runs in DIR.
# shellcheck disable=SC2034 # Read by the script that sources this file.
use_cluster() {
  pontoon_port=$(sed -n 's/^router listens on port //p' "$1/router1/log" 2>/dev/null | tail -n 1) || true
  if [ -z "$pontoon_port" ] || [ ! -f "$1/router1/pid" ]; then
    echo "no cluster runs in $1; start one with: pontoon cluster start --dir $1" >&2
    exit 1
  fi
  pontoon_pids=$(cat "$1"/*/pid | paste -sd' ' -)
}

# start_redis: starts a redis-server that syncs every write, and sets $redis_port and $redis_pid.
start_redis() {
  local home=$work/redis${#redis_pids[@]}
  redis_port=$((30000 + RANDOM % 500 * 4 + ${#redis_pids[@]}))
  mkdir "$home"
  redis-server --port "$redis_port" --bind 127.0.0.1 --dir "$home" --save '' --appendonly yes --appendfsync always \
    --repl-diskless-sync-delay 0 --logfile log &
  redis_pid=$!
  redis_pids+=("$redis_pid")
  # Wait for this server's log line instead of a PING reply, because another server may have that
  # port.
  until grep -q 'Ready to accept connections' "$home/log" 2>/dev/null; do
    kill -0 "$redis_pid" || { cat "$home/log" >&2; exit 1; }
    sleep 0.1
  done
}

# start_replicated_redis: starts three such servers, and sets $redis_port to the master's. Its replicas are asynchronous.
start_replicated_redis() {
  local master _
  start_redis
  master=$redis_port
  for _ in 1 2; do
    start_redis
    redis-cli -p "$redis_port" replicaof 127.0.0.1 "$master" >/dev/null
    until redis-cli -p "$redis_port" info replication | grep -q master_link_status:up; do sleep 0.1; done
  done
  redis_port=$master
}
