#!/bin/sh
# After an upgrade, restarts the service of `lockstep service install`. After a removal, brings the services back.
# Services of `lockstep service install --folder` are not restarted: their operator chooses the order.
set -e
case "$1" in configure | abort-remove) ;; *) exit 0 ;; esac
disabled=/var/lib/lockstep-disabled-units
service=/etc/systemd/system/lockstep.service
needrestart=/etc/needrestart/conf.d/lockstep.conf

runs_our_program() {
  [ -f "$1" ] && [ "$(realpath -mq "$(sed -En 's/^ExecStart="?([^" ]*).*/\1/p' "$1")")" = /usr/bin/lockstep ]
}

# A service that fails must not leave the package half installed.
invoke() {
  [ ! -d /run/systemd/system ] || deb-systemd-invoke "$1" "$2" || echo "$2 did not start. See: journalctl -u $2" >&2
}

# All machines may get the package at once, so each waits for its turn. The command explains its own failure.
restart() {
  if [ -d /run/systemd/system ] && systemctl --quiet is-active lockstep.service; then
    /usr/bin/lockstep service restart -- deb-systemd-invoke try-restart lockstep.service || true
  fi
}

# needrestart runs when apt ends, and would restart the services without waiting for the other machines.
# The rule is not a conffile, because `lockstep service install` creates it too.
if [ ! -e "$needrestart" ] && [ ! -L "$needrestart" ]; then
  install -D --mode 644 /usr/share/lockstep/needrestart.conf "$needrestart"
fi

if runs_our_program "$service"; then
  restart
elif [ "$1" = configure ] && [ -z "$2" ] && [ ! -e /var/lib/lockstep ]; then
  echo "To start a server, run with your host name: sudo lockstep service install chat.example.com"
fi

if [ -f "$disabled" ]; then
  while read -r unit; do
    if systemctl --quiet enable "$unit"; then invoke start "$unit"; fi
  done <"$disabled"
  rm "$disabled"
fi

if [ -e /usr/local/bin/lockstep ] && [ "$(realpath /usr/local/bin/lockstep)" != /usr/bin/lockstep ]; then
  echo "/usr/local/bin/lockstep hides this package's program. Replace it: sudo ln -sf /usr/bin/lockstep /usr/local/bin/" >&2
fi
