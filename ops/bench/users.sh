#!/usr/bin/env bash
# What users cost: SET and GET as the open default user and as a restricted one among 100, at one router in turns; and 1,000 logins at once.
#   ops/bench/users.sh [ROUNDS]
# Starts three nodes with six groups and a router in a temporary directory. Prints medians of the processor time of all four for one command.
set -euo pipefail
unset CDPATH

pontoon=$(cd "$(dirname "$0")/.." && pwd -P)/pontoon
rounds=${1:-9}
count=1000000
work=$(mktemp -d)
trap '"$pontoon" cluster stop --dir "$work/cluster" >/dev/null 2>&1 || true; rm -rf "$work"' EXIT
trap 'exit 130' INT TERM

port=$("$pontoon" cluster start --dir "$work/cluster" --nodes 3 --shards 6 --port 0 | sed -n 's/^ready: redis-cli -p //p')
for i in $(seq 100); do
  echo "ACL SETUSER user$i on >password$i ~cache:$i:* %R~shared:* ~key:* &news:* +@all -@admin -@dangerous"
done | redis-cli -p "$port" >/dev/null

ticks() { for pid in $(cat "$work"/cluster/"$1"*/pid); do cat "/proc/$pid/stat"; done | awk '{ sum += $14 + $15 } END { print sum }'; }
# cpu COMMAND [OPTION…]: microseconds of all processes for one command, then those of the router
cpu() {
  local all router
  all=$(ticks "") router=$(ticks router)
  redis-benchmark -p "$port" -q -c 50 -P 16 -r 100000 -d 64 -n $count -t "$@" >/dev/null 2>&1
  awk "BEGIN { each = 1e6 / $(getconf CLK_TCK) / $count; print ($(ticks "") - $all) * each, ($(ticks router) - $router) * each }"
}
median() { cut -d' ' -f"$2" "$work/$1" | sort -g | sed -n "$(((rounds + 1) / 2))p"; }

for round in $(seq 0 "$rounds"); do
  for command in set get; do
    open=$(cpu $command)
    restricted=$(cpu $command --user user50 -a password50)
    # The JVMs compile during round 0.
    [ "$round" = 0 ] || echo "$open $restricted" | awk '{ print $0, $3 / $1 }' >>"$work/$command"
  done
done
echo "| µs a command | default user | of that the router | restricted user | of that the router | ratio |"
for command in set get; do
  echo "| $command | $(median $command 1) | $(median $command 2) | $(median $command 3) | $(median $command 4) | $(median $command 5) |"
done

# A router that has just started has seen no password.
"$pontoon" cluster kill router1 --dir "$work/cluster" >/dev/null
"$pontoon" cluster restart router1 --dir "$work/cluster" >/dev/null
until redis-cli -p "$port" DBSIZE 2>/dev/null | grep -q '^[0-9]'; do sleep 0.2; done
for login in "" "--user user7 -a password7"; do
  before=$(ticks router)
  # shellcheck disable=SC2086 # options, or none
  redis-benchmark -p "$port" -q -c 1000 -n 1000 $login PING >/dev/null 2>&1
  echo "1,000 connections at once ${login:+with a login }took $((($(ticks router) - before) * 1000 / $(getconf CLK_TCK))) ms of the router's processor"
done
