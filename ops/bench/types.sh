#!/usr/bin/env bash
# What an item of each data type takes in memory, beside redis-server:
#   ops/bench/types.sh [--large N] [--at-rest] [CASE…]
# For each case a cluster of one node and a redis-server start anew, both get the same commands, and the growth of their resident memory is divided
# by the number of items: the JVM's heap and the log's buffers are in it. --large: members of the large collections (5000000).
# Memory is read right after the start, and five seconds after the last write; the JVM holds garbage at both moments. With --at-rest each reading is
# the lowest of an idle minute, and the same data is then written once more, to another database: "again" is without what a process pays only once.
set -euo pipefail
unset CDPATH

pontoon=$(cd "$(dirname "$0")/.." && pwd -P)/pontoon
large=5000000
at_rest=""
cases=()
while [ $# -gt 0 ]; do
  case "$1" in
    --large) large=$2; shift 2 ;;
    --at-rest) at_rest=yes; shift ;;
    -h | --help) sed -n '2,7s/^# \{0,1\}//p' "$0"; exit 0 ;;
    *) cases+=("$1"); shift ;;
  esac
done
[ ${#cases[@]} -gt 0 ] || cases=(strings hashes sets zsets lists stream large-hash large-set large-zset large-list)
for tool in redis-server redis-cli; do
  command -v "$tool" >/dev/null || { echo "$tool is needed: apt-get install redis-server redis-tools" >&2; exit 1; }
done

work=$(mktemp -d)
redis_pid=""
finish() {
  "$pontoon" cluster stop --dir "$work/cluster" >/dev/null 2>&1 || true
  [ -z "$redis_pid" ] || kill "$redis_pid" 2>/dev/null || true
  [ -z "$redis_pid" ] || wait "$redis_pid" 2>/dev/null || true
  redis_pid=""
  rm -rf "$work/cluster" "$work/redis"
}
trap 'finish; rm -rf "$work"' EXIT
trap 'exit 130' INT TERM

# many COMMAND KEYS: so many keys of ten members each.
many() {
  awk -v command="$1" -v keys="$2" 'BEGIN {
    for (i = 0; i < keys; i++) {
      line = command " " sprintf("key:%012d", i)
      for (j = 0; j < 10; j++) {
        if (command == "HSET") line = line sprintf(" field%02d v%07d", j, (i * 10 + j) % 10000000)
        else if (command == "ZADD") line = line sprintf(" %d m%07d", i + j, (i * 10 + j) % 10000000)
        else line = line sprintf(" m%07d", (i * 10 + j) % 10000000)
      }
      printf "%s\r\n", line
    }
  }'
}

# one COMMAND MEMBERS: one key, a hundred members with each command.
one() {
  awk -v command="$1" -v members="$2" 'BEGIN {
    i = 0
    while (i < members) {
      line = command " large"
      for (j = 0; j < 100; j++) {
        if (command == "HSET") line = line sprintf(" f%07d v%07d", i, i)
        else if (command == "ZADD") line = line sprintf(" %d m%07d", i, i)
        else line = line sprintf(" m%07d", i)
        i++
      }
      printf "%s\r\n", line
    }
  }'
}

# commands CASE: what fills it.
commands() {
  case "$1" in
    strings) awk 'BEGIN { v = sprintf("%064d", 0); for (i = 0; i < 1000000; i++) printf "SET key:%012d %s\r\n", i, v }' ;;
    hashes) many HSET 100000 ;;
    sets) many SADD 100000 ;;
    zsets) many ZADD 100000 ;;
    lists) many RPUSH 100000 ;;
    stream) awk 'BEGIN { for (i = 0; i < 1000000; i++) printf "XADD stream * sensor s%03d value %d\r\n", i % 1000, i % 99991 }' ;;
    large-hash) one HSET "$large" ;;
    large-set) one SADD "$large" ;;
    large-zset) one ZADD "$large" ;;
    large-list) one RPUSH "$large" ;;
    *) echo "no case '$1'" >&2; exit 2 ;;
  esac
}

items() {
  case "$1" in large-*) echo "$large" ;; *) echo 1000000 ;; esac
}

resident() { awk '/^Pss:/ { print $2 * 1024 }' "/proc/$1/smaps_rollup"; }

# read_memory: sets ours and theirs.
read_memory() {
  if [ -n "$at_rest" ]; then
    ours=$(for _ in {1..60}; do sleep 1; resident "$node"; done | sort -n | sed -n 1p)
  else
    ours=$(resident "$node")
  fi
  theirs=$(resident "$redis_pid")
}

# measure NAME CASE DATABASE: fills both, and prints by how much they have grown.
measure() {
  local our_before=$ours their_before=$theirs to
  for to in "$port" "$redis_port"; do
    commands "$2" | redis-cli -p "$to" -n "$3" --pipe | grep -q 'errors: 0' || { echo "$2: not all commands were taken" >&2; exit 1; }
  done
  sleep 5
  read_memory
  awk -v name="$1" -v n="$(items "$2")" -v a="$((ours - our_before))" -v b="$((theirs - their_before))" \
    'BEGIN { printf "%-11s %10.1f %10.1f %6.2f\n", name, a / n, b / n, a / b }'
}

printf '%-11s %10s %10s %6s\n' "bytes/item" Pontoon redis ratio
for case in "${cases[@]}"; do
  "$pontoon" cluster start --dir "$work/cluster" --nodes 1 --shards 1 --port 0 --set router.deadline=60s >"$work/started"
  port=$(sed -n 's/^ready: redis-cli -p //p' "$work/started")
  node=$(cat "$work/cluster/node1/pid")
  mkdir "$work/redis"
  redis_port=$((30000 + RANDOM % 2000))
  redis-server --port "$redis_port" --bind 127.0.0.1 --dir "$work/redis" --save '' --logfile log &
  redis_pid=$!
  until redis-cli -p "$redis_port" ping 2>/dev/null | grep -q PONG; do sleep 0.1; done
  read_memory
  measure "$case" "$case" 0
  [ -z "$at_rest" ] || measure "  again" "$case" 1
  finish
done
