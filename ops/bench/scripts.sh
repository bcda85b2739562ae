#!/usr/bin/env bash
# What scripts cost, beside SET and beside redis-server (appendonly yes, appendfsync always), in one run:
#   ops/bench/scripts.sh [ROUNDS]
# Starts three nodes with six groups and a router in a temporary directory, and prints medians. BullMQ is fetched with npm.
set -euo pipefail
unset CDPATH

home=$(cd "$(dirname "$0")/../.." && pwd -P)
rounds=${1:-3}
work=$(mktemp -d)
finish() {
  "$home/ops/pontoon" cluster stop --dir "$work/cluster" >/dev/null 2>&1 || true
  jobs -p | xargs -r kill
  wait
  rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT TERM

(cd "$home/tests/apps" && { [ -d node_modules ] || npm install --silent --ignore-scripts --no-package-lock; })
redis=$((30000 + RANDOM % 2000))
redis-server --port "$redis" --bind 127.0.0.1 --dir "$work" --save '' --appendonly yes --appendfsync always --logfile log &
redis_pid=$!
port=$("$home/ops/pontoon" cluster start --dir "$work/cluster" --nodes 3 --shards 6 --port 0 | sed -n 's/^ready: redis-cli -p //p')

limiter="local n = redis.call('incr', KEYS[1]) if n == 1 then redis.call('pexpire', KEYS[1], ARGV[1]) end return {n, redis.call('pttl', KEYS[1])}"
# Ten calls on three keys. Of the first script's replies three are used, of the second's all.
order="local sum = 0 for i = 1, 3 do sum = sum + (redis.call('hget', K[i], 'n') or 0) end
  for i = 1, 3 do redis.call('hincrby', K[i], 'n', 1) redis.call('expire', K[i], 600) end redis.call('hset', K[1], 'sum', sum) return sum"
chain="local sum = 0 for i = 1, 10 do sum = sum + redis.call('hincrby', K[i % 3 + 1], 'n', 1) end return sum"

# A key for each of three groups.
mapfile -t keys < <(for i in $(seq 40); do echo "$(redis-cli -p "$port" ROUTE "{$i}" | sed -n '/^group/{n;p}') {$i}__rand_int__"; done | sort -unk1,1 | cut -d' ' -f2 | sed 3q)

bench() { redis-benchmark --csv -r 10000 "$@" 2>/dev/null | tail -n 1 | tr -d '"'; }
p50() { bench -p "$port" -c "$1" -n "$2" "${@:3}" | awk -F, '{ print $(NF - 3) }'; }
script() { p50 "$1" "$2" EVALSHA "$(redis-cli -p "$port" SCRIPT LOAD "local K = $3 $4")" "$([ "$3" = KEYS ] && echo 3 || echo 0)" "${keys[@]}"; }
ticks() { awk '{ print $14 + $15 }' "/proc/$1/stat"; }
# cpu PORT PID: microseconds of that process for one call of the rate limiter; all its keys have one leader
cpu() {
  local before count=300000
  before=$(ticks "$2")
  bench -p "$1" -P 16 -n $count EVALSHA "$(redis-cli -p "$1" SCRIPT LOAD "$limiter")" 1 '{user}__rand_int__' 60000 >/dev/null
  awk "BEGIN { print ($(ticks "$2") - $before) * 1e6 / $(getconf CLK_TCK) / $count }"
}
leader() { cat "$work/cluster/$(redis-cli -p "$port" LEADER "$(redis-cli -p "$port" ROUTE '{user}' | sed -n '/^group/{n;p}')" | grep -o 'node[0-9]*$')/pid"; }
bullmq() { node "$home/tests/apps/bullmq_speed.mjs" "$1" "$2" 3; }
note() { [ "$round" = 0 ] || echo "$2" >>"$work/result $1"; }

# The JVMs compile during this, and during round 0.
script 20 30000 KEYS "$order" >/dev/null
script 20 10000 KEYS "$chain" >/dev/null
p50 20 100000 SET __rand_int__ value >/dev/null
for round in $(seq 0 "$rounds"); do
  note "rate limiter, µs of redis-server" "$(cpu "$redis" "$redis_pid")"
  note "rate limiter, µs of the leader" "$(cpu "$port" "$(leader)")"
  note "p50 ms, SET" "$(p50 1 1000 SET __rand_int__ value)"
  note "p50 ms, ten calls, three replies used" "$(script 1 500 KEYS "$order")"
  note "p50 ms, ten calls, three replies used, undeclared" "$(script 1 500 ARGV "$order")"
  note "p50 ms, ten calls, all replies used" "$(script 1 500 KEYS "$chain")"
  note "BullMQ jobs a second, redis-server" "$(bullmq "$redis" "q$round")"
  note "BullMQ jobs a second, with a hash tag" "$(bullmq "$port" "{q$round}")"
  note "BullMQ jobs a second, without" "$(bullmq "$port" "q$round")"
done
for file in "$work/result "*; do
  echo "| ${file#*/result } | $(sort -g "$file" | sed -n "$(((rounds + 1) / 2))p") | $(paste -sd' ' "$file") |"
done
