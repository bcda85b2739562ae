#!/usr/bin/env bash
# Runs the workload lane-stops; --help prints its method and options.
exec "$(dirname "$0")/run" lane-stops "$@"
