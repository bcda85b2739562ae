#!/usr/bin/env bash
# The processor time that a new `pontoon dev` needs for its first 500,000 writes, with the store on sun.misc.Unsafe and on memory segments.
#   ops/bench/memory-access.sh [ROUNDS [PORT]]    Linux only; needs redis-benchmark
set -euo pipefail
unset CDPATH

pontoon=$(cd "$(dirname "$0")/.." && pwd -P)/pontoon
port=${2:-17379}
work=$(mktemp -d)
pid=""
trap '[ -z "$pid" ] || kill -KILL "$pid"; rm -rf "$work"' EXIT

ticks() { awk '{ print $14 + $15 }' "/proc/$pid/stat"; }

for _ in $(seq "${1:-3}"); do
  for mode in allow deny; do
    # Netty does without Unsafe in both modes, so that only the store differs.
    PONTOON_JAVA_OPTS="--sun-misc-unsafe-memory-access=$mode -Dio.netty.noUnsafe=true" \
      "$pontoon" dev --port "$port" --data "$work/data" --shards 1 >"$work/log" 2>&1 &
    pid=$!
    until grep -qs ^ready "$work/log"; do
      kill -0 "$pid"
      sleep 0.2
    done
    before=$(ticks)
    redis-benchmark -p "$port" -q -t set,lpush,sadd,hset,zadd -n 100000 -r 100000 -P 16 >/dev/null
    echo "$mode: $((($(ticks) - before) * 1000 / $(getconf CLK_TCK))) ms"
    kill -KILL "$pid"
    wait "$pid" 2>/dev/null || true
    pid=""
    rm -rf "$work/data" "$work/log"
  done
done
