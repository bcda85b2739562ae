#!/usr/bin/env bash
# Runs the workload types; --help prints its method and options. Other words name its --cases.
options=() cases=""
while [ $# -gt 0 ]; do
  case "$1" in
    --large | --set | --cases) options+=("$1" "${2:-}"); shift ;;
    -*) options+=("$1") ;;
    *) cases="$cases $1" ;;
  esac
  [ $# = 0 ] || shift
done
exec "$(dirname "$0")/run" types ${options[@]+"${options[@]}"} ${cases:+--cases "$cases"}
