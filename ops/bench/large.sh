#!/usr/bin/env bash
# Large scripts, transactions and values on redis-server (appendonly yes, appendfsync always) and on clusters of three nodes and a router:
#   ops/bench/large.sh [OPTION]… [CASE]…     all cases unless some are named; a prefix such as "script" selects several
#     --list              print the cases
#     --shards "N…"       groups of each cluster ("1 6")
#     --scale "N…"        multiples of each case's size ("1")
#     --set NAME=VALUE    a setting of the clusters
#     --dir DIR           use the cluster that runs in DIR instead; it must be empty, because each case ends with FLUSHALL
# A case is an executable file in large/. It gets a port and a scale as arguments and the servers' process ids in $SERVER_PIDS, and prints
# lines of a label, a tab and a number for which less is better.
# Needs Node.js 26, and: apt-get install redis-server redis-tools python3
set -euo pipefail
unset CDPATH

bench=$(cd "$(dirname "$0")" && pwd -P)
shards="1 6" scales=1 dir="" list=""
settings=() prefixes=() cases=()
while [ $# -gt 0 ]; do
  case "$1" in
    --list) list=yes; shift ;;
    --shards) shards=$2; shift 2 ;;
    --scale) scales=$2; shift 2 ;;
    --set) settings+=(--set "$2"); shift 2 ;;
    --dir) dir=$2; shift 2 ;;
    -h | --help) sed -n '2,11s/^# \{0,1\}//p' "$0"; exit 0 ;;
    -*) echo "unknown option $1; see --help" >&2; exit 2 ;;
    *) prefixes+=("$1"); shift ;;
  esac
done
for prefix in "${prefixes[@]:-}"; do
  before=${#cases[@]}
  for file in "$bench/large/$prefix"*; do
    [ ! -f "$file" ] || [ ! -x "$file" ] || cases+=("$file")
  done
  [ ${#cases[@]} -gt "$before" ] || { echo "no case begins with '$prefix'; see --list" >&2; exit 2; }
done
if [ -n "$list" ]; then
  printf '%s\n' "${cases[@]##*/}" | sed 's/\..*//'
  exit
fi

# shellcheck source=/dev/null
. "$bench/servers.sh"
require "redis-server redis-tools npm python3" redis-server redis-cli node npm python3
(cd "$bench/../../tests/apps" && { [ -d node_modules ] || npm install --silent --ignore-scripts --no-package-lock; })

# measure COLUMN PORT PIDS: runs all cases, and appends lines of column, label and figure to the results.
measure() {
  local file scale
  for scale in $scales; do
    for file in "${cases[@]}"; do
      echo "$1: ${file##*/} at scale $scale" >&2
      { SERVER_PIDS=$3 "$file" "$2" "$scale" || printf '%s\tfailed\n' "${file##*/} at scale $scale"; } | sed "s/^/$1\t/" >>"${work:?}/results"
      redis-cli -p "$2" FLUSHALL >/dev/null
    done
  done
}

start_redis
measure redis-server "${redis_port:?}" "${redis_pid:?}"
if [ -n "$dir" ]; then
  use_cluster "$dir"
  measure Pontoon "${pontoon_port:?}" "${pontoon_pids:?}"
else
  for groups in $shards; do
    start_cluster --nodes 3 --shards "$groups" ${settings[@]+"${settings[@]}"}
    measure "--shards $groups" "$pontoon_port" "$pontoon_pids"
    "${pontoon:?}" cluster stop --dir "$work/cluster" >/dev/null
    rm -rf "$work/cluster"
  done
fi

awk -F'\t' '
  !($1 in isColumn) { isColumn[$1]; column[++columns] = $1 }
  !($2 in isRow) { isRow[$2]; row[++rows] = $2 }
  { figure[$2, $1] = $3; failed += $3 == "failed" }
  END {
    for (c = 1; c <= columns; c++) { head = head " " column[c] " |"; rule = rule " --- |" }
    print "| |" head "\n| --- |" rule
    for (r = 1; r <= rows; r++) {
      line = "| " row[r] " |"
      base = figure[row[r], column[1]] + 0
      for (c = 1; c <= columns; c++) {
        value = figure[row[r], column[c]]
        line = line " " value (c > 1 && base > 0 && value + 0 > 0 ? sprintf(" (%.1f ×)", value / base) : "") " |"
      }
      print line
    }
    exit failed > 0
  }' "$work/results"
