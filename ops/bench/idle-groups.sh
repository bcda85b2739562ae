#!/usr/bin/env bash
# Runs the workload idle-groups; --help prints its method and options.
exec "$(dirname "$0")/run" idle-groups "$@"
