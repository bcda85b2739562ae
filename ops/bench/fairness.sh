#!/usr/bin/env bash
# Runs the workload fairness; --help prints its method and options.
exec "$(dirname "$0")/run" fairness "$@"
