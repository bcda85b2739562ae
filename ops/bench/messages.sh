#!/usr/bin/env bash
# Runs the workload pubsub; --help prints its method and options.
exec "$(dirname "$0")/run" pubsub "$@"
