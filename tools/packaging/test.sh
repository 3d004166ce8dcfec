#!/usr/bin/env bash
# Installs the Debian package in a clean container with systemd, and signs the first admin in over HTTPS.
# Then it upgrades the package, also from an apt repository, removes and purges it, and tries the archive.
# At last it follows the recipe for two teams in docs/operate/reverse-proxy.md.
# The container has only loopback. Pebble, a test authority for ACME, and the client join that network.
# It needs Debian, root and a container engine. It installs the other tools, and keeps its image of Debian.
#
# tools/packaging/test.sh [PROGRAM]
set -Eeuo pipefail
"$(dirname "$0")/build.sh" "$@"
cd "$(dirname "$0")/../.."
source .ci/steps.sh

image=lockstep-test-debian:3 name="lockstep-package-$$" host=chat.example.test
network=() servers=() project="$PWD"
trap 'kill "${servers[@]}" 2>/dev/null || true; docker rm --force "$name" >/dev/null; rm -rf --one-file-system "$scratch"' EXIT
trap 'echo "FAILED in line $LINENO: $BASH_COMMAND" >&2; inside journalctl --unit lockstep --lines 30 --no-pager >&2' ERR

inside() { docker exec --workdir /packages --env DEBIAN_FRONTEND=noninteractive "$name" sh -ec "$*"; }
typed() { echo "\$ $*" && inside "$@"; }
property() { inside systemctl show --value --property "$1" lockstep.service; }

# browser PATH OPTION...: trusts only Pebble's root, and keeps cookies.
browser() {
  "${network[@]}" curl --silent --show-error --fail --noproxy '*' --cacert "$scratch/root.pem" --resolve "$host:443:127.0.0.1" \
    --cookie "$scratch/cookies" --cookie-jar "$scratch/cookies" "https://$host$1" "${@:2}"
}

has_the_message() { [[ "$(browser /v1/channels/general/messages)" == *"first words"* ]]; }

# Replaces the program as an update does, and lets needrestart restart services without asking, as it does on Ubuntu.
needrestart_skips_the_service() {
  local before
  before="$(property MainPID)"
  inside "cp $1 $1.new; mv $1.new $1"
  inside needrestart -b -l -r l | grep 'NEEDRESTART-SVC: lockstep.service'
  inside needrestart -l -r a
  [[ "$(property MainPID)" == "$before" ]]
}

debian() {
  packages debootstrap pebble openssl curl util-linux apt-utils gnupg
  docker image inspect "$image" >/dev/null 2>&1 && return
  debootstrap --variant=minbase --include=systemd,ca-certificates,sudo,nginx,needrestart \
    "$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" "$scratch/debian" | tail -n 3
  # These units would act on the kernel, which the container shares.
  chroot "$scratch/debian" systemctl --quiet mask systemd-{sysctl,binfmt,modules-load,pstore,random-seed}.service \
    proc-sys-fs-binfmt_misc.automount sys-kernel-{config,debug,tracing}.mount getty.target timers.target
  chroot "$scratch/debian" systemctl --quiet disable nginx # It would take port 80.
  tar --create --directory "$scratch/debian" --exclude '*.deb' . | docker import - "$image"
}

# With SYS_ADMIN, systemd can write to the container's own cgroups, and applies the hardening of the unit.
# Docker's default AppArmor profile would deny every mount, whatever the capabilities.
# SYS_PTRACE lets needrestart inspect the processes of other users.
container() {
  # shellcheck disable=SC2016
  docker run --detach --name "$name" --network none --add-host "$host:127.0.0.1" --cgroupns private --cap-add SYS_ADMIN \
    --cap-add SYS_PTRACE --security-opt apparmor=unconfined \
    --sysctl net.ipv4.ip_unprivileged_port_start=1024 --env container=docker --tmpfs /run \
    --volume "$PWD/target/packages:/packages:ro" "$image" sh -ec '
      for tree in $(findmnt --noheadings --list --types cgroup,cgroup2 --output TARGET); do mount -o remount,bind,rw $tree; done
      exec /lib/systemd/systemd'
  eventually inside systemctl is-active multi-user.target
  network=(nsenter --net --target "$(docker inspect --format '{{.State.Pid}}' "$name")")
}

authority() {
  local new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc)
  cd "$scratch"
  "${new[@]}" -keyout ca.key -out ca.pem -subj /CN=test 2>/dev/null
  "${new[@]}" -CA ca.pem -CAkey ca.key -keyout key.pem -out certificate.pem -subj /CN=localhost \
    -addext subjectAltName=DNS:localhost -addext basicConstraints=critical,CA:FALSE 2>/dev/null
  echo '{"pebble": {"listenAddress": "127.0.0.1:14000", "managementListenAddress": "127.0.0.1:15000",
    "certificate": "certificate.pem", "privateKey": "key.pem", "httpPort": 80, "tlsPort": 443}}' >pebble.json
  "${network[@]}" pebble-challtestsrv -dns01 127.0.0.1:8053 -management 127.0.0.1:8055 -http01 '' -https01 '' -tlsalpn01 '' \
    -defaultIPv6 '' >dns.log 2>&1 &
  servers+=($!)
  PEBBLE_VA_NOSLEEP=1 "${network[@]}" pebble -config pebble.json -dnsserver 127.0.0.1:8053 >pebble.log 2>&1 &
  servers+=($!)
  eventually "${network[@]}" curl --fail --noproxy '*' --cacert ca.pem --output root.pem https://localhost:15000/roots/0
  docker exec --interactive "$name" tee /etc/pebble.pem <ca.pem >/dev/null
}

first_admin() {
  inside sha256sum --check SHA256SUMS
  typed 'apt-get install --yes --quiet=2 ./lockstep_*.deb'
  typed lockstep service install $host --acme-directory https://localhost:14000/dir --trust /etc/pebble.pem | tee said
  local link
  link="$(grep -o "https://$host/invite#admin/[[:graph:]]*" said)"
  # The link's page sends this request.
  browser /invite --output /dev/null --write-out '%{certs}' | grep -m 1 'Issuer.*Pebble'
  browser /v1/password --json "{\"secret\": \"${link##*/}\", \"password\": \"seven quiet harbours\"}" >/dev/null
  browser /v1/session | grep '"admin":true'
  browser /v1/channels/general --request PUT >/dev/null
  browser /v1/channels/general/messages --json '{"text": "first words"}' >/dev/null
  inside 'cd /usr/share; test -s man/man1/lockstep-serve.1.gz; grep -q "^ring " doc/lockstep/copyright; test -d doc/lockstep/docker/watch'
  inside 'bash -c ". /usr/share/bash-completion/completions/lockstep; complete -p lockstep"'
}

upgrade() {
  local before
  before="$(property MainPID)"
  # An upgrade from a release without the rule for needrestart creates it.
  inside 'rm /etc/needrestart/conf.d/lockstep.conf; dpkg --install lockstep_*.deb'
  [[ "$(property MainPID)" != "$before" ]]
  eventually has_the_message
  needrestart_skips_the_service /usr/bin/lockstep
  # A stopped server stays stopped.
  inside 'systemctl stop lockstep; dpkg --install lockstep_*.deb'
  [[ "$(property ActiveState)" == inactive ]]
  inside systemctl start lockstep
  eventually has_the_message
}

# Prints a new secret key.
signing_key() (
  GNUPGHOME="$(mktemp -d --tmpdir="$scratch")"
  export GNUPGHOME
  gpg --batch --quiet --passphrase '' --quick-generate-key Test ed25519 sign never
  gpg --armor --export-secret-keys
  gpgconf --kill all
)

# refused WORDS COMMAND: the command must fail in the container, and say the words.
refused() {
  local said
  if said="$(inside "$2" 2>&1)"; then return 1; fi
  grep --max-count 1 "$1" <<<"$said"
}

repository() {
  local key newer before address=http://127.0.0.1:8000
  newer="$scratch/lockstep_99.0.0_$(dpkg --print-architecture).deb"
  cd "$project"
  key="$(signing_key)"
  APT_SIGNING_KEY="$key" tools/packaging/apt.sh "$scratch/apt" target/packages/*.deb
  "${network[@]}" python3 -m http.server --bind 127.0.0.1 --directory "$scratch/apt" 8000 >/dev/null 2>&1 &
  servers+=($!)
  eventually "${network[@]}" curl --fail --noproxy '*' --output "$scratch/key" "$address/lockstep.asc"
  docker exec --interactive "$name" tee /etc/apt/keyrings/lockstep.asc <"$scratch/key" >/dev/null
  inside "rm -f /etc/apt/sources.list /etc/apt/apt.conf.d/*proxy*
    echo 'deb [signed-by=/etc/apt/keyrings/lockstep.asc] $address stable main' >/etc/apt/sources.list.d/lockstep.list"

  dpkg-deb --raw-extract target/packages/*.deb "$scratch/newer"
  sed --in-place 's/^Version:.*/Version: 99.0.0/' "$scratch/newer/DEBIAN/control"
  dpkg-deb -Znone --build "$scratch/newer" "$newer" >/dev/null
  APT_SIGNING_KEY="$(signing_key)" tools/packaging/apt.sh "$scratch/apt" "$newer"
  refused NO_PUBKEY 'apt-get update'
  APT_SIGNING_KEY="$key" tools/packaging/apt.sh "$scratch/apt" "$newer"
  typed apt-get update
  printf 1 | dd of="$scratch/apt/pool/${newer##*/}" conv=notrunc status=none
  refused 'Hash Sum mismatch' 'apt-get upgrade --yes'
  cp "$newer" "$scratch/apt/pool"

  before="$(property MainPID)"
  typed apt-get upgrade --yes --quiet=2
  [[ "$(inside dpkg-query --show lockstep)" == *99.0.0 && "$(property MainPID)" != "$before" ]]
  eventually has_the_message
}

removal() {
  inside dpkg --remove lockstep
  [[ "$(property ActiveState) $(property UnitFileState)" == "inactive disabled" ]]
  inside 'dpkg --install lockstep_*.deb'
  [[ "$(property UnitFileState)" == enabled ]]
  eventually has_the_message
  inside dpkg --purge lockstep
  [[ "$(property ActiveState) $(property LoadState)" == "inactive not-found" ]]
  inside test ! -e /etc/needrestart/conf.d/lockstep.conf
}

# The archive's program serves the data that the purge has left.
archive() {
  typed 'tar -xf lockstep-*-linux-*.tar.gz --strip-components 1 --no-overwrite-dir -C /usr/local'
  typed lockstep service install
  eventually has_the_message
  needrestart_skips_the_service /usr/local/bin/lockstep
}

# recipe HEADING: the commands for two teams, with this test's host names.
recipe() { printed docs/operate/reverse-proxy.md "$1" | sed 's/example\.com/example.test/g'; }

# Saves the recipe for nginx, and one certificate for both names.
prepare_nginx() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc -subj /CN=test -keyout "$scratch/key.pem" \
    -out "$scratch/root.pem" -addext "subjectAltName=DNS:$host,DNS:club.example.test" 2>/dev/null
  inside "mkdir /etc/ssl/chat.example.com; ln -s chat.example.com /etc/ssl/club.example.com"
  docker cp --quiet "$scratch/root.pem" "$name:/etc/ssl/chat.example.com/certificate.pem"
  docker cp --quiet "$scratch/key.pem" "$name:/etc/ssl/chat.example.com/key.pem"

  awk '/^```/ { inside = $0 == "```nginx" && !seen++; next } inside' docs/operate/reverse-proxy.md |
    sed '/server_name/s/\.com/.test/' | docker exec --interactive "$name" tee /etc/nginx/conf.d/lockstep.conf >/dev/null
}

two_teams() {
  local link
  cd "$project"
  inside "$(recipe '## Start both servers')" >"$scratch/said" 2>&1 &
  eventually grep 'https://club.example.test/invite#' "$scratch/said"
  link="$(grep 'https://club.example.test/invite#' "$scratch/said")"
  # Ctrl-C
  # shellcheck disable=SC2016
  inside 'kill -INT $(grep -las "^lockstep.serve.club" /proc/[0-9]*/cmdline | cut -d / -f 3)'
  wait $!

  typed "$(recipe '## Make the second one a service')"
  prepare_nginx
  typed "$(recipe '## Set up nginx')" >/dev/null
  eventually has_the_message

  local first="$host" host=club.example.test
  eventually browser /readyz
  browser /v1/password --json "{\"secret\": \"${link##*/}\", \"password\": \"nine windy meadows\"}" >/dev/null
  browser /v1/channels/general --request PUT >/dev/null
  browser /v1/channels/general/messages --json '{"text": "club words"}' >/dev/null
  if has_the_message; then false; fi

  typed "$(recipe '## Operate the second server')"
  eventually browser /readyz
  browser /v1/channels/general/messages | grep --only-matching 'club words'
  host="$first" has_the_message
}

for part in debian container authority first_admin upgrade repository removal archive two_teams; do
  step "$part"
done
echo passed
