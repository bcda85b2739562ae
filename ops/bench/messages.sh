#!/usr/bin/env bash
# PUBLISH to many subscribers on two routers, beside one redis-server, in one run:
#   ops/bench/messages.sh [--subscribers N] [--publishers "N…"] [--seconds N] [--rounds N]
# Starts three nodes with six groups and two routers in a temporary directory. A message counts when all subscribers have read it. Prints medians.
set -euo pipefail
unset CDPATH

here=$(cd "$(dirname "$0")" && pwd -P)
pontoon=$(dirname "$here")/pontoon
subscribers=1000 publishers="1 50" seconds=2 rounds=3
while [ $# -gt 0 ]; do
  case "$1" in
    --subscribers) subscribers=$2; shift 2 ;;
    --publishers) publishers=$2; shift 2 ;;
    --seconds) seconds=$2; shift 2 ;;
    --rounds) rounds=$2; shift 2 ;;
    -h | --help) sed -n '2,4s/^# \{0,1\}//p' "$0"; exit 0 ;;
    *) echo "unknown: $1; see --help" >&2; exit 2 ;;
  esac
done
. "$(dirname "$here")/find-jdk"
jdk=$(find_jdk) || no_jdk

work=$(mktemp -d)
redis_pid=""
finish() {
  "$pontoon" cluster stop --dir "$work/cluster" >/dev/null 2>&1 || true
  [ -z "$redis_pid" ] || kill "$redis_pid" 2>/dev/null || true
  [ -z "$redis_pid" ] || wait "$redis_pid" 2>/dev/null || true
  rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT TERM

"$jdk/bin/javac" -d "$work/classes" "$here/Messages.java"
"$pontoon" cluster start --dir "$work/cluster" --nodes 3 --shards 6 --routers 2 --port 0 >/dev/null
port_of() { sed -n 's/^router listens on port //p' "$work/cluster/$1/log"; }
ports=("$(port_of router1)" "$(port_of router2)")
redis_port=$((30000 + RANDOM % 2000))
redis-server --port "$redis_port" --bind 127.0.0.1 --dir "$work" --save '' --logfile redis.log &
redis_pid=$!
until redis-cli -p "$redis_port" ping 2>/dev/null | grep -q PONG; do
  kill -0 "$redis_pid" || { cat "$work/redis.log" >&2; exit 1; }
  sleep 0.1
done

# measure PUBLISHERS SECONDS PORT…: prints messages a second
measure() { "$jdk/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$work/classes" Messages "$subscribers" "$@"; }
median() { sort -g "$work/$1" | awk '{ v[NR] = $1 } END { print v[int((NR + 1) / 2)] }'; }

measure 50 15 "${ports[@]}" >/dev/null # five JVMs compile
echo "| publishers | subscribers | Pontoon, messages/s | redis-server | ratio |"
echo "| --- | --- | --- | --- | --- |"
for count in $publishers; do
  for _ in $(seq "$rounds"); do
    measure "$count" "$seconds" "${ports[@]}" >>"$work/pontoon-$count"
    measure "$count" "$seconds" "$redis_port" >>"$work/redis-$count"
  done
  ours=$(median "pontoon-$count") theirs=$(median "redis-$count")
  echo "| $count | $subscribers | $ours | $theirs | $(awk "BEGIN { printf \"%.2f\", $ours / $theirs }") |"
done
