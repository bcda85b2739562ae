#!/usr/bin/env bash
# Runs the workload search; --help prints its method and options. Its peers, Redis 8.8 and PostgreSQL with pgvector, come from conda-forge and
# are deleted afterwards. To run without them: ops/bench/run search
set -euo pipefail
run=$(dirname "$0")/run
case " $* " in *" --help "* | *" -h "*) exec "$run" search --help ;; esac
command -v micromamba >/dev/null || { echo "micromamba is needed to install the peers: https://mamba.readthedocs.io" >&2; exit 1; }

peers=$(mktemp -d)
trap 'rm -rf "$peers"' EXIT
# Started by root, PostgreSQL runs as the user postgres.
chmod 755 "$peers"
micromamba create -q -y -p "$peers/redis" -c conda-forge redis-server=8.8 >&2
micromamba create -q -y -p "$peers/postgres" -c conda-forge postgresql pgvector=0.8 >&2
apps=$(dirname "$0")/../../tests/apps
[ -d "$apps/node_modules/ioredis" ] || (cd "$apps" && npm install --silent --ignore-scripts --no-package-lock)
"$run" search --library "$apps/bench/search.mjs" --redis "$peers/redis" --postgres "$peers/postgres" "$@"
