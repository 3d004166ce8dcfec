#!/usr/bin/env bash
# Makes the machines 127.0.0.1 to 127.0.0.3, and runs commands there as a user who is not root, but may use sudo.
# Usage: unshare --mount --net --pid --fork --kill-child --mount-proc bash machines.sh EMPTY_FOLDER PROGRAM STEPS
#
# Each machine is a mount namespace with its own /etc, /usr/local and /var/lib. All changes are in memory, and all
# processes end with this script. The commands cargo, scp, ssh and systemctl are stand-ins: links to this file.
set -euo pipefail

user=installer

# Builds nothing: the program under test is already there.
stand_in_cargo() {
  [[ "$*" == "install --locked --path ." ]]
  mkdir -p ~/.cargo/bin
  printf '#!/bin/sh\nexec /usr/local/lib/lockstep "$@"\n' >~/.cargo/bin/lockstep
}

# The manual uses scp and ssh only to write into the home directory of another machine.
stand_in_scp() {
  cp "$1" ~/../"${2%:}"
}

stand_in_ssh() {
  cd ~/../"$1"
  sh -c "$2"
}

# Runs the lines ExecStart of a unit as its User.
start_unit() {
  local file=/etc/systemd/system/$1 owner mask line rights=
  ! grep -q '^AmbientCapabilities=CAP_NET_BIND_SERVICE' "$file" || rights=$(echo --{inh,ambient}-caps=+net_bind_service)
  # systemd refuses a unit with a missing path, unless a dash marks the path as optional.
  while read -r line; do
    [[ $line == -* || -e $line ]] || { echo "226/NAMESPACE: $line" && exit 1; }
  done < <(sed -n 's/^ReadWritePaths=//p' "$file" | xargs --no-run-if-empty printf '%s\n')
  owner=$(sed -n 's/^User=//p' "$file")
  mask=$(sed -n 's/^UMask=//p' "$file")
  umask "${mask:-0022}"
  cd /
  while read -r line; do
    line="setpriv --reuid ${owner:-root} --regid ${owner:-root} --clear-groups $rights ${line//%%/%}"
    if grep -q '^Type=oneshot' "$file"; then
      eval "$line" </dev/null
    else
      eval "exec setsid $line" </dev/null >>"/var/log/$1" 2>&1 &
      echo $! >"/run/$1.pid"
    fi
  done < <(sed -n 's/^ExecStart=//p' "$file")
}

stand_in_systemctl() {
  local unit=${*: -1} complaints
  [[ $EUID == 0 ]]
  [[ $1 != daemon-reload ]] || return 0
  [[ $unit == *.* ]] || unit=$unit.service
  complaints=$(systemd-analyze verify "/etc/systemd/system/$unit" 2>&1 | grep -i lockstep || true)
  [[ -z $complaints ]] || { echo "$complaints" && exit 1; }
  if [[ $1 == restart || $1 == stop || $1 == disable ]]; then
    kill "$(<"/run/$unit.pid")"
    tail --sleep-interval 0.1 --pid "$(<"/run/$unit.pid")" -f /dev/null
  fi
  [[ $unit == *.timer || $1 == stop || $1 == disable ]] || start_unit "$unit"
}

# Runs inside the new mount namespace of a machine.
prepare() {
  local own=$folder/$1 path name
  mkdir -p "$own"/{etc,overlay,log}
  mount -t overlay overlay -o "lowerdir=/etc,upperdir=$own/etc,workdir=$own/overlay" /etc
  for path in /usr/local /var/lib /var/backups /run; do
    mount -t tmpfs -o mode=755 tmpfs "$path"
  done
  mount --bind "$own/log" /var/log
  mkdir /usr/local/{bin,lib}
  touch /usr/local/lib/lockstep
  mount --bind "$folder/lockstep" /usr/local/lib/lockstep
  for name in cargo scp ssh systemctl; do
    ln -s "$folder/machines.sh" "/usr/local/bin/$name"
  done
  echo "127.0.0.1 localhost $HOSTNAME" >/etc/hosts
  useradd --create-home --home-dir "$folder/homes/$1" "$user"
  echo "$user ALL=(ALL) NOPASSWD: ALL" >"/etc/sudoers.d/$user"
}

# on MACHINE COMMAND
on() {
  echo "$1\$ $2"
  nsenter --mount --target "${holders[$1]}" setpriv --reuid "$user" --regid "$user" --init-groups \
    env -i --chdir "$folder/homes/$1" HOME="$folder/homes/$1" PATH=/usr/local/bin:/usr/bin:/bin bash -euo pipefail -c "$2" 2>&1
}

repeat_on() {
  local end=$((SECONDS + 90))
  until on "$@"; do
    ((SECONDS < end)) || return 1
    sleep 0.2
  done
}

name=${0##*/}
if [[ $name != machines.sh ]]; then
  "stand_in_$name" "$@"
  exit
fi

[[ $$ == 1 ]] || { echo "This script mounts over /etc. Run it only with unshare, as its usage says." && exit 1; }
folder=$1
mount -t tmpfs -o mode=755 tmpfs "$folder"
mkdir "$folder/homes"
install "$0" "$folder/machines.sh"
install "$2" "$folder/lockstep"
ip link set lo up
trap 'tail -n 20 "$folder"/*/log/lockstep-*' EXIT

declare -A holders
export folder user
export -f prepare
for machine in 127.0.0.{1,2,3}; do
  # The process prints its id when the machine is ready, and then keeps the namespace alive.
  read -r "holders[$machine]" < <(unshare --mount bash -euc "prepare $machine >&2; echo \$\$; exec sleep infinity")
done
eval "$3"
