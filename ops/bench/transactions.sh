#!/usr/bin/env bash
# What transactions over several groups cost, beside single commands and beside redis-server (appendonly yes, appendfsync always), in one run:
#   ops/bench/transactions.sh [--seconds N] [--rounds N] [--keys N] [--connections "N…"] [--set NAME=VALUE]… [--before DIR]
# Starts three nodes with six groups and a router in a temporary directory. MSET, MGET and MULTI take three keys of 64 bytes anywhere. Prints medians.
# With --before, what needs one group is also measured on another version, built in DIR.
set -euo pipefail
unset CDPATH

here=$(cd "$(dirname "$0")" && pwd -P)
pontoon=$(dirname "$here")/pontoon
seconds=4 rounds=5 keys=10000 connections="1 50" before=""
settings=()
while [ $# -gt 0 ]; do
  case "$1" in
    --seconds) seconds=$2; shift 2 ;;
    --rounds) rounds=$2; shift 2 ;;
    --keys) keys=$2; shift 2 ;;
    --connections) connections=$2; shift 2 ;;
    --set) settings+=(--set "$2"); shift 2 ;;
    --before) before=$2/ops/pontoon; shift 2 ;;
    -h | --help) sed -n '2,5s/^# \{0,1\}//p' "$0"; exit 0 ;;
    *) echo "unknown: $1; see --help" >&2; exit 2 ;;
  esac
done
. "$(dirname "$here")/find-jdk"
jdk=$(find_jdk) || no_jdk

work=$(mktemp -d)
redis_pid=""
finish() {
  [ -z "$before" ] || "$before" cluster stop --dir "$work/before" >/dev/null 2>&1 || true
  "$pontoon" cluster stop --dir "$work/cluster" >/dev/null 2>&1 || true
  [ -z "$redis_pid" ] || kill "$redis_pid" 2>/dev/null || true
  [ -z "$redis_pid" ] || wait "$redis_pid" 2>/dev/null || true
  rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT TERM

"$jdk/bin/javac" -d "$work/classes" "$here/Transactions.java"
"$pontoon" cluster start --dir "$work/cluster" --nodes 3 --shards 6 --port 0 ${settings[@]+"${settings[@]}"} >"$work/started"
port=$(sed -n 's/^ready: redis-cli -p //p' "$work/started")
[ -z "$before" ] || before_port=$("$before" cluster start --dir "$work/before" --nodes 3 --shards 6 --port 0 ${settings[@]+"${settings[@]}"} | sed -n 's/^ready: redis-cli -p //p')
redis_port=$((30000 + RANDOM % 2000))
mkdir "$work/redis"
redis-server --port "$redis_port" --bind 127.0.0.1 --dir "$work/redis" --save '' --appendonly yes --appendfsync always --logfile log &
redis_pid=$!
until redis-cli -p "$redis_port" ping 2>/dev/null | grep -q PONG; do
  kill -0 "$redis_pid" || { cat "$work/redis/log" >&2; exit 1; }
  sleep 0.1
done

# measure WHO PORT CONNECTIONS WHAT: appends "ops p50 p99 longest errors" to WHO-CONNECTIONS-WHAT
measure() {
  "$jdk/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$work/classes" Transactions "$2" "$3" "$seconds" "$keys" "$4" >>"$work/$1-$3-$4"
}
median() { awk -v c="$2" '{ print $c }' "$work/$1" | sort -g | awk '{ v[NR] = $1 } END { print v[int((NR + 1) / 2)] }'; }

tests="set mset exec exec-one-slot get mget"
one_group=${before:+set exec-one-slot get}
# Four JVMs compile for half a minute of processor time.
for each in $tests transfer mset transfer; do seconds=5 measure warm "$port" 50 "$each"; done
for each in $one_group $one_group; do seconds=5 measure warm "$before_port" 50 "$each"; done
for round in $(seq "$rounds"); do
  echo "round $round of $rounds" >&2
  for count in $connections; do
    for each in $tests; do measure pontoon "$port" "$count" "$each"; done
  done
  for each in $one_group; do measure before "$before_port" 50 "$each"; done
  for each in transfer hot; do
    measure pontoon "$port" 50 "$each"
    measure redis "$redis_port" 50 "$each"
  done
done

echo "| connections | | requests/s | p50 ms | ÷ single | p99 ms | longest ms | errors |"
echo "| --- | --- | --- | --- | --- | --- | --- | --- |"
# row CONNECTIONS TITLE WHO WHAT BASE
row() {
  local of=$3-$1-$4
  printf '| %s | %s | %.0f | %.2f | %s | %.2f | %.0f | %d |\n' "$1" "$2" "$(median "$of" 1)" "$(median "$of" 2)" \
    "$(awk "BEGIN { printf \"%.2f\", $(median "$of" 2) / $(median "$5" 2) }")" "$(median "$of" 3)" "$(median "$of" 4)" "$(awk '{ sum += $5 } END { print sum }' "$work/$of")"
}
for count in $connections; do
  row "$count" "SET" pontoon set "pontoon-$count-set"
  row "$count" "MSET, three keys" pontoon mset "pontoon-$count-set"
  row "$count" "MULTI, three keys" pontoon exec "pontoon-$count-set"
  row "$count" "MULTI, one slot" pontoon exec-one-slot "pontoon-$count-set"
  row "$count" "GET" pontoon get "pontoon-$count-get"
  row "$count" "MGET, three keys" pontoon mget "pontoon-$count-get"
done
for who in pontoon redis; do
  row 50 "$who: transfers" "$who" transfer redis-50-transfer
  row 50 "$who: two hot counters" "$who" hot redis-50-hot
done
for each in $one_group; do row 50 "before: $each" before "$each" "before-50-$each"; done
