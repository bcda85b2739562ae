#!/usr/bin/env bash
# Processor time of the store for the common commands of each type, beside redis-server, in nanoseconds (medians of five rounds):
#   ops/bench/commands.sh [PATTERN]     for example 'l.*'; after mvn test-compile and a first ops/pontoon
# store:    from a command's arguments to the bytes of its reply, in one thread; no socket, no log
# process:  all that redis-server takes for it in pipelines of 16, its socket and parser too
# command:  what redis-server counts for the command alone (INFO commandstats), which is the same stretch as ours
set -euo pipefail
unset CDPATH

home=$(cd "$(dirname "$0")/../.." && pwd -P)
case "${1:-}" in -h | --help) sed -n '2,6s/^# \{0,1\}//p' "$0"; exit 0 ;; esac
command -v redis-server >/dev/null || { echo "redis-server is needed: apt-get install redis-server" >&2; exit 1; }
. "$home/ops/find-jdk"
jdk=$(find_jdk) || no_jdk

# table KEYS ELEMENTS [PATTERN]
table() {
  printf '%-14s %7s %8s %6s %8s %6s\n' "$1 x $2" store process ratio command ratio
  # -Xbatch: code is compiled when the warm-up is over, however busy the machine is.
  "$jdk/bin/java" "@$home/ops/jvm/libraries.options" "@$home/ops/jvm/node.options" -Xms256m -Xmx256m -Xbatch \
    -cp "$home/ops/target/pontoon.jar:$home/node/target/test-classes" io.pontoon.node.command.CommandBench "$@"
}
table 100000 10 "$@"
table 1 1000000 "$@"
