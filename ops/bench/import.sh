#!/usr/bin/env bash
# The time and memory that importing a running Redis takes, and whether a key is lost or stale:
#   ops/bench/import.sh [--keys N] [--rate N] [--nodes N]
# A redis-server with N keys (10,000,000) takes writes of all types at a rate (10,000 a second) while `pontoon import` brings it into a cluster (of 3
# nodes). When that has caught up the writer stops, as at a switch. The judge is Redis itself: a backup of the cluster is loaded in place of the
# source's data, and DEBUG DIGEST, which covers every key and value, must be what it was. Ends with 1 if not.
set -euo pipefail
unset CDPATH

pontoon=$(cd "$(dirname "$0")/.." && pwd -P)/pontoon
keys=10000000 rate=10000 nodes=3
while [ $# -gt 0 ]; do
  case "$1" in
    --keys) keys=$2; shift 2 ;;
    --rate) rate=$2; shift 2 ;;
    --nodes) nodes=$2; shift 2 ;;
    -h | --help) sed -n '2,6s/^# \{0,1\}//p' "$0"; exit 0 ;;
    *) echo "unknown: $1; see --help" >&2; exit 2 ;;
  esac
done

work=$(mktemp -d)
finish() {
  touch "$work/switch"
  jobs -p | xargs -r kill 2>/dev/null || true
  "$pontoon" cluster stop --dir "$work/cluster" >/dev/null 2>&1 || true
  rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT TERM

redis() { redis-cli -e -p "$redis_port" "$@"; }

# writes: as many as are due, ten times a second, until the switch. Most of them leave another value when they are executed twice.
writes() {
  local begin=${EPOCHREALTIME/[.,]/} sent=0 due
  until [ -e "$work/switch" ]; do
    due=$(((${EPOCHREALTIME/[.,]/} - begin) * rate / 1000000))
    awk -v from="$sent" -v to="$due" -v keys="$keys" 'BEGIN {
      srand(from)
      kinds = split("SET key:%d %d,APPEND key:%d %d,DEL key:%d,INCRBY count:%d %d,HINCRBY hash:%d f %d,RPUSH list:%d %d,LPOP list:%d," \
        "SADD set:%d %d,ZINCRBY zset:%d %d m,XADD stream:%d * f %d", forms, ",")
      for (i = from; i < to; i++) printf forms[i % kinds + 1] "\r\n", rand() * (i % kinds < 3 ? keys : 10000), i
    }'
    sent=$due
    sleep 0.1
  done
}

caught_up() {
  until tail -n 1 "$work/import" | grep -q '; 0 bytes behind'; do
    kill -0 "$import" 2>/dev/null || { tail "$work/import" >&2; exit 1; }
    sleep 1
  done
}

redis_port=$((21000 + RANDOM % 1000))
redis-server --port "$redis_port" --bind 127.0.0.1 --dir "$work" --save '' --logfile log --enable-debug-command yes --repl-diskless-sync-delay 0 &
"$pontoon" cluster start --dir "$work/cluster" --nodes "$nodes" --port 0 --set router.deadline=60s >"$work/started"
port=$(sed -n 's/^ready: redis-cli -p //p' "$work/started")
until redis ping >/dev/null 2>&1; do sleep 0.1; done
redis debug populate "$keys" >/dev/null

SECONDS=0
writes | redis --pipe >"$work/written" &
writer=$!
"$pontoon" import --from "127.0.0.1:$redis_port" --to "127.0.0.1:$port" >"$work/import" 2>&1 &
import=$!
caught_up
touch "$work/switch"
wait "$writer"
echo "caught up after $SECONDS s; writes meanwhile: $(tail -n 1 "$work/written")"
sleep 3 # what the import says next is about the last write
caught_up
awk -v ticks="$(getconf CLK_TCK)" '{ printf "the import has used %.1f s of CPU", ($14 + $15) / ticks }' "/proc/$import/stat"
awk '/^VmHWM/ { printf " and at most %d MiB of memory\n", $2 / 1024 }' "/proc/$import/status"
kill "$import"
wait "$import"
sed -n '/^taken/,$p' "$work/import"

"$pontoon" backup --from "127.0.0.1:$port" "$work/backup.rdb" >/dev/null
mv "$work/backup.rdb" "$work/dump.rdb"
source="$(redis dbsize) keys, digest $(redis debug digest)"
redis flushall async >/dev/null
redis debug reload nosave >/dev/null
target="$(redis dbsize) keys, digest $(redis debug digest)"
printf 'Redis:   %s\nPontoon: %s\n' "$source" "$target"
[ "$source" = "$target" ]
