#!/usr/bin/env bash
# Runs the workload against-redis; --help prints its method and options.
exec "$(dirname "$0")/run" against-redis "$@"
