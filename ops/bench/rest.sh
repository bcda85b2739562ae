#!/usr/bin/env bash
# Runs the workload rest; --help prints its method and options.
# A leading number is --seconds.
case "${1:-}" in [0-9]*) set -- --seconds "$@" ;; esac
exec "$(dirname "$0")/run" rest "$@"
