#!/usr/bin/env bash
# Runs the workload consistency; --help prints its method and options.
exec "$(dirname "$0")/run" consistency "$@"
