#!/usr/bin/env bash
# Runs the workload scripts; --help prints its method and options.
# A leading number is --rounds.
case "${1:-}" in [0-9]*) set -- --rounds "$@" ;; esac
exec "$(dirname "$0")/run" scripts "$@"
