#!/usr/bin/env bash
# Runs a command in a network without a way out. It is at 10.0.0.100, and `on N COMMAND` runs on the machine 10.0.0.N.
# Usage: unshare --mount --net --pid --fork --kill-child --mount-proc bash network.sh PROGRAM COMMAND...
#
# The folder /var/lib/N is /var/lib/lockstep of machine N. All changes are in memory, and all processes end with this script.
set -euo pipefail

if [[ ${0##*/} == on ]]; then
  exec ip netns exec "machine-$1" bash -c "mount --bind /var/lib/$1 /var/lib/lockstep && exec \"\$@\"" "$@"
fi

[[ $$ == 1 ]] || { echo "This script mounts over /etc. Run it only with unshare, as its usage says." && exit 1; }
mount -t tmpfs -o mode=755 tmpfs /run
mkdir /run/{bin,etc,overlay,test}
install "$0" /run/bin/on
install "${0%/*}/../machines.sh" /run/bin/systemctl
install "$1" /run/bin/lockstep
mount -t overlay overlay -o lowerdir=/etc,upperdir=/run/etc,workdir=/run/overlay /etc
mount -t tmpfs -o mode=755 tmpfs /var/lib
mount -t tmpfs -o mode=755 tmpfs /var/log
mkdir /var/lib/{lockstep,1,2,3}
echo "127.0.0.1 localhost $HOSTNAME" >/etc/hosts
rm -f /etc/resolv.conf # It may be a link.
echo "nameserver 127.0.0.1" >/etc/resolv.conf

ip link set lo up
ip link add name switch address 02:00:00:00:00:01 type bridge
ip address add 10.0.0.100/24 dev switch
# Chromium drops its connections when an address appears.
ip link set switch addrgenmode none 2>/dev/null || true
ip link set switch up
for n in 1 2 3; do
  ip netns add "machine-$n"
  ip link add name "cable-$n" type veth peer name eth0 netns "machine-$n"
  ip link set "cable-$n" addrgenmode none 2>/dev/null || true
  ip link set "cable-$n" master switch up
  printf '%s\n' "link set lo up" "link set eth0 up" "address add 10.0.0.$n/24 dev eth0" "route add default via 10.0.0.100" |
    ip -netns "machine-$n" -batch -
done

# The DNS of clients. From /etc/hosts, Chromium would take only the first address.
pebble-challtestsrv -dns01 127.0.0.1:53 -management 127.0.0.1:8054 -http01 '' -https01 '' -tlsalpn01 '' \
  -defaultIPv4 '' -defaultIPv6 '' >/dev/null &
until curl -sf --noproxy '*' -d '{"host": "chat.example.com", "addresses": ["10.0.0.1", "10.0.0.2", "10.0.0.3"]}' 127.0.0.1:8054/add-a; do
  kill -0 $!
  sleep 0.05
done

cd /run/test
# It serves as Pebble's own certificate, and as a given one.
openssl req -x509 -days 90 -subj /CN=test -addext subjectAltName=IP:10.0.0.100,DNS:chat.example.com \
  -addext basicConstraints=critical,CA:FALSE -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc \
  -keyout key.pem -out certificate.pem 2>/dev/null
env -i PATH="/run/bin:$PATH" HOME=/run/test LOCKSTEP_TEST_INSIDE=1 LOCKSTEP_TEST_FIREFOX="${LOCKSTEP_TEST_FIREFOX:-}" \
  "${@:2}" || { tail -n 40 /var/log/* && exit 1; }
