# shellcheck shell=bash
# Stand-ins for the system commands of ops/docs/production.md; ProductionPageTest sources this file.
# A machine is a directory below $machines that is named after its address. Its commands run in that directory.
machines=$PWD/tmp

create_machines() {
  mkdir -p "$machines"/127.0.0.1{1,2,3}/{opt,etc/systemd/system,var/lib/pontoon} "$machines/backup"
  ln -s ops/target/pontoon-*.tar.gz .
}

useradd() { :; }
chown() { :; }

# scp FILE… root@HOST:
scp() {
  local host=${!#}
  host=${host#root@}
  cp -p "${@:1:$#-1}" "$machines/${host%:}"
}

# Runs the command line of a unit in the background, with the paths of this machine.
start_unit() {
  local file=${1/@*/@}.service command
  command=$(sed -n "s#%i#${1#*@}#g; s#\([= ]\)/\(opt\|etc\)/#\1$PWD/\2/#g; s#^ExecStart=##p" "etc/systemd/system/$file") || return
  (cd var/lib/pontoon && exec bash -c "exec $command") >"$1.log" 2>&1 &
  echo $! >"$1.pid"
}

# systemctl enable --now UNIT… | systemctl stop UNIT
systemctl() {
  local unit
  case "$1 $2" in
    "enable --now") for unit in "${@:3}"; do start_unit "$unit" || return; done ;;
    "stop "*) kill "$(cat "$2.pid")" ;;
    *) return 1 ;;
  esac
}
