#!/usr/bin/env bash
# Runs the workload lane-waits; --help prints its method and options.
exec "$(dirname "$0")/run" lane-waits "$@"
