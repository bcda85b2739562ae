#!/usr/bin/env bash
# Runs the workload transactions; --help prints its method and options.
exec "$(dirname "$0")/run" transactions "$@"
