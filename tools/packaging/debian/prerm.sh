#!/bin/sh
# Before a removal, stops and disables the services that run this package's program. It notes them for postinst.
set -e
[ "$1" = remove ] || exit 0

runs_our_program() {
  [ -f "$1" ] && [ "$(realpath -mq "$(sed -En 's/^ExecStart="?([^" ]*).*/\1/p' "$1")")" = /usr/bin/lockstep ]
}

for file in /etc/systemd/system/lockstep.service /etc/systemd/system/lockstep-*.service; do
  runs_our_program "$file" || continue
  unit="${file##*/}"
  [ ! -d /run/systemd/system ] || deb-systemd-invoke stop "$unit" || true
  if systemctl --quiet is-enabled "$unit"; then
    echo "$unit" >>/var/lib/lockstep-disabled-units
    systemctl --quiet disable "$unit" || true
  fi
done
