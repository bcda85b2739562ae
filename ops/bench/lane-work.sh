#!/usr/bin/env bash
# Runs the workload lane-work; --help prints its method and options.
exec "$(dirname "$0")/run" lane-work "$@"
