#!/usr/bin/env bash
# Measures the figures of ops/docs/performance.md, section by section, in about 87 minutes on two EPYC cores:
#   ops/bench/manual.sh [OPTION]… [SECTION]…     all sections unless some are named
#     --list              print the sections
#     --before DIR        also compare the applications with the built checkout in DIR
#     --peers DIR         keep the other servers in DIR; missing ones are installed there from conda-forge
# It prints each command, its output and each section's duration. A missed target does not stop it, but makes the exit code 1.
# Needs a quiet Linux machine, root, 16 GB of memory, 40 GB of disk below $TMPDIR, micromamba, and what .ci/install --long installs.
set -euo pipefail
unset CDPATH

# These are the anchors of the page's headings.
sections=(applications three-zones single-commands search continuous-backup the-mirror tiering
  expensive-commands production-size failover network-faults)

measure_section() {
  case "$1" in
    applications)
      measure ops/bench/apps.sh --replicated --beside 6 ${before:+--before "$before"} --rounds 5 --seconds 2 --warm-up 150 \
        rate-limiter bullmq bull bee-queue multi-brpop redlock mixed set-16 get-16
      measure ops/bench/apps.sh --rounds 3 --warm-up 150 --split --rolling-restart bullmq rate-limiter
      ;;
    three-zones)
      measure ops/bench/run zones --redis "$(redis)/bin/redis-server" --from other,leader --chart ops/docs/zones.svg
      measure ops/bench/run zones --redis "$(redis)/bin/redis-server" --shards 6
      measure ops/bench/run zone-pipeline
      ;;
    single-commands) measure ops/bench/run figures ;;
    search)
      measure ops/bench/search.sh --rows vectors --groups 1 --construction 100 --rounds 5 --seconds 1.5
      measure ops/bench/search.sh --rows tags --groups 1 --rounds 5 --seconds 1 --warm-up 8
      ;;
    continuous-backup)
      measure ops/bench/size.sh archive-lag --scale 0.5
      measure ops/bench/size.sh archive-restore --scale 0.2
      ;;
    the-mirror)
      measure ops/bench/run mirror --rows lag,memory --rate 5 --redis "$(redis)"
      measure ops/bench/standby.py failover
      ;;
    tiering)
      measure ops/bench/run tiering --rows load,restart,hot,drain
      for shape in BullMQ sessions 'strings of 1'; do
        measure ops/bench/run tiering --rows gain --rounds 1 --shape "$shape"
      done
      ;;
    expensive-commands)
      measure ops/bench/run lane-waits --redis "$(redis)/bin/redis-server" \
        --only '^(MSET <<[^;=]*$|SORT @list LIMIT|EVAL.*"sort"|ZUNIONSTORE|BF.RESERVE.*1[.]8$)'
      ;;
    production-size) measure ops/bench/size.sh catch-up restart-large restart-small ;;
    failover) measure ops/bench/run failover --kills 11 ;;
    network-faults) measure ops/bench/run network --rows zone,cut --seconds 10 ;;
  esac
}

measure() {
  printf '\n$ %s\n' "$*"
  "$@" || status=1
}

# peer NAME PACKAGE…: prints the directory that has these packages.
peer() {
  [ -d "$peers/$1" ] || micromamba create -q -y -p "$peers/$1" -c conda-forge "${@:2}" >&2
  echo "$peers/$1"
}

redis() { peer redis redis-server=8.8; }

before="" peers="" status=0
chosen=()
while [ $# -gt 0 ]; do
  case "$1" in
    --list) printf '%s\n' "${sections[@]}"; exit 0 ;;
    --before) before=$(realpath "$2"); shift 2 ;;
    --peers) peers=$(realpath "$2"); shift 2 ;;
    -h | --help) sed -n '2,8s/^# \{0,1\}//p' "$0"; exit 0 ;;
    *)
      [[ " ${sections[*]} " == *" $1 "* ]] || { echo "unknown option or section $1; see --help and --list" >&2; exit 2; }
      chosen+=("$1")
      shift
      ;;
  esac
done
[ ${#chosen[@]} -gt 0 ] || chosen=("${sections[@]}")
if [ -z "$peers" ]; then
  peers=$(mktemp -d)
  trap 'rm -rf "$peers"' EXIT
  # Started by root, PostgreSQL runs as the user postgres.
  chmod 755 "$peers"
fi

cd "$(dirname "$0")/../.."
processor=$(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | sort -u)
echo "commit $(git describe --always --dirty --abbrev=8 2>/dev/null || echo unknown), $(nproc) processors: $processor"
for section in "${chosen[@]}"; do
  printf '\n## %s\n' "$section"
  began=$SECONDS
  measure_section "$section"
  echo "($section took $((SECONDS - began)) s)"
done
exit "$status"
