#!/usr/bin/env bash
# Runs the workload elastic; --help prints its method and options.
exec "$(dirname "$0")/run" elastic "$@"
