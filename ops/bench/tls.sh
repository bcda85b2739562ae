#!/usr/bin/env bash
# What TLS costs: two clusters of real processes on this machine, one without TLS and one with it for clients and peers, in turn:
#   ops/bench/tls.sh [--requests N] [--rounds N] [--bytes N] [--port P] [--set NAME=VALUE]…
# Runs redis-benchmark (50 connections, 100,000 keys, 64-byte values, -P 16) with SET and GET, and prints the median of the processor time that all
# nodes and the router together spent on one command. The first two rounds warm up and do not count.
set -euo pipefail
unset CDPATH

pontoon=$(cd "$(dirname "$0")/.." && pwd -P)/pontoon
requests=1000000 rounds=5 bytes=64 port=0
settings=()
while [ $# -gt 0 ]; do
  case "$1" in
    --requests) requests=$2; shift 2 ;;
    --rounds) rounds=$2; shift 2 ;;
    --bytes) bytes=$2; shift 2 ;;
    --port) port=$2; shift 2 ;;
    --set) settings+=(--set "$2"); shift 2 ;;
    -h | --help) sed -n '2,5s/^# \{0,1\}//p' "$0"; exit 0 ;;
    *) echo "unknown: $1; see --help" >&2; exit 2 ;;
  esac
done
command -v redis-benchmark >/dev/null || { echo "redis-benchmark is needed: apt-get install redis-tools" >&2; exit 1; }

work=$(mktemp -d)
finish() {
  for kind in plain tls; do "$pontoon" cluster stop --dir "$work/$kind" >/dev/null 2>&1 || true; done
  rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT TERM

# start KIND PORT FLAG…: leaves in $work/KIND.flags what a client needs.
start() {
  "$pontoon" cluster start --dir "$work/$1" --port "$2" --client-port 0 "${@:3}" ${settings[@]+"${settings[@]}"} |
    sed -n 's/^ready: redis-cli //p' >"$work/$1.flags"
}
start plain "$port"
# redis-benchmark never ends when a handshake is given up, as on a busy machine it may be.
start tls "$((port == 0 ? 0 : port + 1))" --tls --set tls.handshake-timeout=5m

# ticks KIND: processor time of its processes so far, user and system, in clock ticks.
ticks() {
  local pid
  for pid in $(cat "$work/$1"/*/pid); do sed 's/.*) //' "/proc/$pid/stat"; done | awk '{ sum += $12 + $13 } END { print sum }'
}

for round in $(seq -1 "$rounds"); do
  if [ "$round" -le 0 ]; then echo "warming up" >&2; else echo "round $round of $rounds" >&2; fi
  for test in set get; do
    for kind in plain tls; do
      before=$(ticks $kind)
      # shellcheck disable=SC2046 # A list of words.
      redis-benchmark $(cat "$work/$kind.flags") -t $test -n "$requests" -c 50 -r 100000 -d "$bytes" -P 16 --csv >"$work/csv" 2>&1 || true
      grep -qi "^\"$test\"" "$work/csv" || { tail -n 3 "$work/csv" >&2; exit 1; }
      [ "$round" -le 0 ] || echo $(($(ticks $kind) - before)) >>"$work/$kind.$test"
    done
  done
done

# micros KIND TEST: the median for one command.
micros() {
  sort -g "$work/$1.$2" | awk -v hz="$(getconf CLK_TCK)" -v n="$requests" '{ v[NR] = $1 } END { print v[int((NR + 1) / 2)] / hz / n * 1e6 }'
}
echo
echo "| -P 16 | plain µs/op | TLS µs/op | ratio |"
echo "| --- | --- | --- | --- |"
for test in set get; do
  awk -v test=$test -v plain="$(micros plain $test)" -v tls="$(micros tls $test)" \
    'BEGIN { printf "| %s | %.2f | %.2f | %.2f |\n", toupper(test), plain, tls, tls / plain }'
done
