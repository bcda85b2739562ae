#!/usr/bin/env bash
# usage: ops/bench/rest.sh [SECONDS [OPTION…]]
#
# Starts a cluster of real processes (OPTIONs go to `pontoon cluster start`) and reads one 64-byte value at 50 connections without
# pipelining: by RESP with redis-benchmark, and by REST with wrk. Each has one client thread and a warm-up run of the same length.
set -euo pipefail
unset CDPATH

# shellcheck source=ops/bench/servers.sh
. "$(dirname "${BASH_SOURCE[0]}")/servers.sh"

seconds=${1:-10}
[[ $seconds =~ ^[1-9][0-9]*$ ]] || { echo "usage: $0 [SECONDS [OPTION…]]" >&2; exit 2; }
require "redis-tools wrk" redis-cli redis-benchmark wrk
start_cluster "${@:2}"
url=$(sed -n 's|^metrics: \(.*\)/metrics$|\1|p' "$work/cluster/router1/log" | tail -n 1)/api/v1/get/bench
redis-cli -p "$pontoon_port" SET bench "$(printf '%064d' 0)" >/dev/null

# resp COUNT: prints requests per second.
resp() {
  redis-benchmark -p "$pontoon_port" -c 50 -n "$1" --csv GET bench 2>/dev/null | awk -F'"' 'END { printf "%d", $4 }'
}

rest() {
  wrk --threads 1 --connections 50 --duration "${seconds}s" --timeout 10s "$url" >"$work/wrk"
  if grep -E 'Non-2xx|Socket errors' "$work/wrk" >&2; then
    exit 1
  fi
  awk '/^Requests\/sec/ { printf "%d", $2 }' "$work/wrk"
}

resp_rate=$(resp 20000)
resp_rate=$(resp $((resp_rate * seconds)))
resp_rate=$(resp $((resp_rate * seconds)))
rest >/dev/null
rest_rate=$(rest)
echo "RESP GET: $resp_rate requests/s"
echo "REST GET: $rest_rate requests/s ($((100 * rest_rate / resp_rate))% of RESP)"
