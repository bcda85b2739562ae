#!/usr/bin/env bash
# What a client that pipelines a million commands does to the latency of one that sends one at a time:
#   ops/bench/fairness.sh [--commands N] [--rounds N] [--port N] [--set SETTING=VALUE]…
# Starts three nodes with six groups and a router in a temporary directory. Prints medians; times are milliseconds.
set -euo pipefail
unset CDPATH

here=$(cd "$(dirname "$0")" && pwd -P)
pontoon=$(dirname "$here")/pontoon
commands=1000000 rounds=3 port=0 settings=()
while [ $# -gt 0 ]; do
  case "$1" in
    --commands) commands=$2; shift 2 ;;
    --rounds) rounds=$2; shift 2 ;;
    --port) port=$2; shift 2 ;;
    --set) settings+=(--set "$2"); shift 2 ;;
    -h | --help) sed -n '2,4s/^# \{0,1\}//p' "$0"; exit 0 ;;
    *) echo "unknown: $1; see --help" >&2; exit 2 ;;
  esac
done
. "$(dirname "$here")/find-jdk"
jdk=$(find_jdk) || no_jdk

work=$(mktemp -d)
finish() {
  "$pontoon" cluster stop --dir "$work/cluster" >/dev/null 2>&1 || true
  rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT TERM

classes=$work/classes:$here/../target/pontoon.jar
"$pontoon" cluster start --dir "$work/cluster" --nodes 3 --shards 6 --routers 1 --port "$port" ${settings[@]+"${settings[@]}"} >/dev/null
"$jdk/bin/javac" -cp "$classes" -d "$work/classes" "$here/Fairness.java"
port=$(sed -n 's/^router listens on port //p' "$work/cluster/router1/log")

# rate COMMAND: prints commands a second of 50 clients with pipelines of 16
rate() { redis-benchmark -p "$port" -c 50 -P 16 -n "$commands" -r 100000 -t "$1" --csv | awk -F'"' 'END { printf "%d", $4 }'; }
measure() { "$jdk/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$classes" Fairness "$port" "$commands" "$@"; }

for command in set get; do rate "$command" >/dev/null; done # four JVMs compile
measure 1 SET SET >/dev/null
echo "| greedy | modest | alone p50 | alone p99 | beside p50 | beside p99 | ratio of p99 | greedy commands/s |"
echo "| --- | --- | --- | --- | --- | --- | --- | --- |"
measure "$rounds" SET SET
measure "$rounds" SET GET
measure "$rounds" GET GET
echo
echo "redis-benchmark -c 50 -P 16: SET $(rate set)/s, GET $(rate get)/s"
