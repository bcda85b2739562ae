#!/usr/bin/env bash
# Runs the workload tls; --help prints its method and options.
exec "$(dirname "$0")/run" tls "$@"
