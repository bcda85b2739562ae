#!/usr/bin/env bash
# The longest stop of a lane while a large sorted set is snapshotted, moved to another group, deleted, expired and overwritten:
#   ops/bench/lane-stops.sh [--members N] [--set NAME=VALUE]…
# One node with one lane holds two groups and a set of N members (10,000,000). A client sends a PING each millisecond to the node's own port, which
# the lane answers between its other work. For each step, in ms: p99.9 and the longest of the answers; the longest without the time in which lane or
# client waited for a processor; and the most processor time that the lane used during one. Linux only.
set -euo pipefail
unset CDPATH

here=$(cd "$(dirname "$0")" && pwd -P)
pontoon=$(dirname "$here")/pontoon
members=10000000
settings=()
while [ $# -gt 0 ]; do
  case "$1" in
    --members) members=$2; shift 2 ;;
    --set) settings+=(--set "$2"); shift 2 ;;
    -h | --help) sed -n '2,6s/^# \{0,1\}//p' "$0"; exit 0 ;;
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

"$jdk/bin/javac" -d "$work/classes" "$here/LaneStops.java"
"$pontoon" cluster start --dir "$work/cluster" --nodes 1 --shards 2 --port 0 --set lanes=1 --set router.deadline=60s \
  ${settings[@]+"${settings[@]}"} >"$work/started"
port=$(sed -n 's/^ready: redis-cli -p //p' "$work/started")
node=$work/cluster/node1
lane=$(dirname "$(grep -l lane /proc/"$(cat "$node/pid")"/task/*/comm)")

# All are of slot 0, the first to leave a group that is removed.
large={06S}large copy={06S}copy filler={06S}filler

cli() { redis-cli -e -p "$port" "$@"; }
used() { cli info memory | sed -n 's/^used_memory:\([0-9]*\).*/\1/p'; }

# step NAME COMMAND…: the lane is watched while the command runs.
step() {
  { sleep 1; "${@:2}" >/dev/null; sleep 1; } |
    "$jdk/bin/java" -XX:+UseSerialGC -Xmn512m -XX:TieredStopAtLevel=1 -cp "$work/classes" LaneStops "$1" "$(sed -n 's/^client.port: //p' "$node/config.yaml")" "$lane"
}

fill() {
  awk -v members="$members" -v key="$large" 'BEGIN {
    while (i < members) {
      line = "ZADD " key
      for (j = 0; j < 100; j++) { line = line sprintf(" %d m%07d", i, i); i++ }
      printf "%s\r\n", line
    }
  }' | cli --pipe >/dev/null
}

snapshots() { grep -c 'snapshot of index' "$node/log" || true; }

# A group takes a snapshot when it has logged as much as it holds. Members change meanwhile, so that pages are copied.
snapshot() {
  local before
  before=$(snapshots)
  while [ "$(snapshots)" = "$before" ]; do
    if ! compgen -G "$node/data/snapshots/*.part"; then cli -r 100 set "$filler" "$(printf '%065536d' 0)"; fi
    for _ in {1..100}; do printf 'ZINCRBY %s 1 m%07d\n' "$large" $(((RANDOM * 32768 + RANDOM) % members)); done | cli
  done
}

holder() { cli shards | awk '$1 ~ /^[12]$/ && $(NF - 1) > 0 { print $1 }'; }

move() {
  local from
  from=$(holder)
  cli shards remove "$from"
  until [ "$(holder)" = $((3 - from)) ]; do sleep 1; done
  until [ "$(used)" -lt $((held * 11 / 10)) ]; do sleep 1; done
}

# freed COMMAND…: returns when the pages of the copy that the command ends are free.
freed() {
  cli "$@"
  until [ "$(used)" -lt $((held * 11 / 10)) ]; do sleep 1; done
}

fill
sleep 5
held=$(used)
printf '%-12s %8s %8s %8s %10s %10s\n' "" seconds p99.9 longest undisturbed processor
step idle sleep 5
step snapshotted snapshot
step moved move
step copied cli copy "$large" "$copy"
step deleted freed del "$copy"
cli copy "$large" "$copy" >/dev/null
step expired freed pexpire "$copy" 100
cli copy "$large" "$copy" >/dev/null
step overwritten freed set "$copy" small
[ "$(cli zcard "$large")" = "$members" ] || { echo "members are missing" >&2; exit 1; }
