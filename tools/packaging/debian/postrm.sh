#!/bin/sh
# A purge deletes the units that ran this package's program. It never deletes messages, or the user who owns them.
set -e
[ "$1" = purge ] || exit 0

runs_our_program() {
  [ -f "$1" ] && [ "$(realpath -mq "$(sed -En 's/^ExecStart="?([^" ]*).*/\1/p' "$1")")" = /usr/bin/lockstep ]
}

has_other_units=
for file in /etc/systemd/system/lockstep.service /etc/systemd/system/lockstep-*.service; do
  if runs_our_program "$file"; then
    rm "$file"
  elif [ -f "$file" ]; then
    has_other_units=yes
  fi
done

# A service that runs another copy of the program still needs the rule for needrestart.
if [ -z "$has_other_units" ]; then
  rm -f /etc/needrestart/conf.d/lockstep.conf
  rmdir /etc/needrestart/conf.d /etc/needrestart 2>/dev/null || true
fi
rm -f /var/lib/lockstep-disabled-units
[ ! -d /run/systemd/system ] || systemctl daemon-reload || true
[ ! -d /var/lib/lockstep ] || echo "Lockstep's data stays in /var/lib/lockstep. Delete it yourself if nobody needs it."
