#!/usr/bin/env bash
# Runs the workload recovery; --help prints its method and options.
exec "$(dirname "$0")/run" recovery "$@"
