#!/usr/bin/env bash
# Runs one scenario of scenarios/, and prints its figures as JSON. README.md beside this file explains the method.
#
#   tools/benches/peers/compare.sh synapse|ejabberd|search|import [--help] [OPTION...]
#
# Run it as root, on Debian 12. What is missing is installed below target/peers, except for the package postgresql.
# The scenario runs in a network namespace that has only loopback.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
tools="$(cd "$here/../../.." && pwd)/target/peers"

# python_packages NAME PACKAGE...: a virtual environment with these packages.
python_packages() {
  local home="$tools/$1"
  shift
  [[ "$(cat "$home/installed" 2>/dev/null)" != "$*" ]] || return 0
  python3 -m venv "$home"
  "$home/bin/pip" install --quiet --disable-pip-version-check --no-compile "$@"
  echo "$*" >"$home/installed"
}

postgres() {
  compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null && return
  apt-get update -qq
  apt-get install -qq --no-install-recommends postgresql
}

# The packages are only unpacked, because their installation would start a server with open ports.
ejabberd() {
  local home="$tools/ejabberd" package packages
  [[ ! -e "$home/installed" ]] || return 0
  mkdir -p "$home"
  apt-get update -qq
  mapfile -t packages < <(
    apt-get --simulate --no-install-recommends -o Dir::State::status=/dev/null install ejabberd erlang-p1-pgsql |
      awk '$1 == "Inst" && $2 ~ /^(ejabberd|erlang|libyaml|libexpat)/ { print $2 }'
  )
  (cd "$home" && apt-get download -qq -o APT::Sandbox::User=root "${packages[@]}")
  for package in "$home"/*.deb; do
    dpkg-deb --extract "$package" "$home"
    rm "$package"
  done
  touch "$home/installed"
}

case "${1:-}" in
  synapse)
    postgres
    python_packages synapse matrix-synapse==1.163.2 'psycopg2-binary==2.9.*'
    ;;
  ejabberd)
    postgres
    ejabberd
    ;;
  search) postgres ;;
  import) ;;
  *)
    sed -n 's/^# \{0,1\}//;2,7p' "$0"
    exit 2
    ;;
esac >&2
python_packages clients 'aiohttp==3.*' 'numpy==2.*' 'psycopg[binary]==3.*' >&2

ulimit -n "$(ulimit -Hn)"
unset PYTHONDONTWRITEBYTECODE
export PEERS_TOOLS="$tools" PYTHONPATH="$here" PYTHONPYCACHEPREFIX="$tools/bytecode"
exec unshare --net sh -c 'ip link set lo up && exec "$@"' sh "$tools/clients/bin/python" -m scenarios "$@"
