#!/usr/bin/env bash
# Runs the workload detection; --help prints its method and options.
exec "$(dirname "$0")/run" detection "$@"
