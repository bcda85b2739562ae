#!/usr/bin/env bash
# Runs the workload snapshot-pause; --help prints its method and options.
exec "$(dirname "$0")/run" snapshot-pause "$@"
