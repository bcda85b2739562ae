#!/usr/bin/env bash
# Runs the workload import; --help prints its method and options.
exec "$(dirname "$0")/run" import "$@"
