#!/usr/bin/env bash
# Runs the workload failover; --help prints its method and options.
exec "$(dirname "$0")/run" failover "$@"
