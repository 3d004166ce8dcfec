#!/usr/bin/env bash
# Tests install.sh against a web server on loopback. It installs only into a temporary folder, and needs curl and python3.
#
# tools/packaging/test-install.sh [ARCHIVE]
#
# Its releases have a stand-in for the program. With ARCHIVE, it also installs that one.
set -Eeuo pipefail
real_archive="${1:+$(realpath "$1")}"
packaging="$(realpath "$(dirname "$0")")"
scratch="$(mktemp -d)"
prefix="$scratch/a prefix" served="$scratch/served" server=''
archive=lockstep-2.0.0-linux-x86_64.tar.gz
trap 'kill $server 2>/dev/null || true; rm -rf "$scratch"' EXIT
trap 'echo "FAILED in line $LINENO: $BASH_COMMAND" >&2; cat "$scratch/said" >&2' ERR
export no_proxy=127.0.0.1

# script FILE LINE
script() {
  printf '#!/bin/sh\n%s\n' "$2" | install -D /dev/stdin "$1"
}

# machine SYSTEM PROCESSOR [STATE]: sets what install.sh learns of the machine, and of the Debian package there.
machine() {
  script "$scratch/machine/uname" "if [ \$1 = -s ]; then echo $1; else echo $2; fi"
  script "$scratch/machine/dpkg-query" "echo ${3:-}"
}

# release VERSION [LINE]: serves only this release. Its program runs LINE first.
release() {
  local name processor
  rm -f "$served"/*
  for processor in x86_64 aarch64; do
    name="lockstep-$1-linux-$processor"
    script "$scratch/$name/bin/lockstep" "${2:-:}; echo lockstep $1 for $processor"
    install -D /dev/stdin "$scratch/$name/share/man/man1/lockstep.1" <<<"$1"
    tar --create --gzip --file "$served/$name.tar.gz" --directory "$scratch" "$name"
  done
  "$packaging/assemble.sh" "$served" "$address"
}

# Runs the script on the standard input, as after `curl |`.
run() {
  PATH="$scratch/machine:$PATH" sh -s -- --prefix "$prefix" "$@" >"$scratch/said" 2>&1
}

# installs VERSION PROCESSOR
installs() {
  curl --fail --silent "$address/install.sh" | run
  [[ "$("$prefix/bin/lockstep")" == "lockstep $1 for $2" && "$(<"$prefix/share/man/man1/lockstep.1")" == "$1" ]]
  [[ "$(ls -A "$prefix/bin")" == lockstep ]]
}

installed_files() {
  find "$prefix" -type f -exec sha256sum {} + -o -print | sort
}

# refuses WORDS [ARGUMENT...]: the script must fail with these words, and change nothing.
refuses() {
  local before
  before="$(installed_files)"
  if run "${@:2}" <"$served/install.sh"; then false; fi
  grep --quiet --fixed-strings -- "$1" "$scratch/said"
  [[ "$(installed_files)" == "$before" ]]
}

test_a_good_archive_is_installed() {
  rm -r "$prefix"
  installs 2.0.0 x86_64
  grep --quiet 'Installed lockstep 2.0.0.* starts a server' "$scratch/said"
}

test_arm_gets_its_own_archive() {
  machine Linux aarch64
  installs 2.0.0 aarch64
}

test_a_second_run_changes_nothing() {
  local before
  installs 2.0.0 x86_64
  before="$(installed_files)"
  installs 2.0.0 x86_64
  [[ "$(installed_files)" == "$before" ]]
}

test_a_linked_folder_stays_a_link() {
  mv "$prefix/share/man" "$prefix/man"
  ln --symbolic ../man "$prefix/share/man"
  installs 2.0.0 x86_64
  [[ -L "$prefix/share/man" ]]
}

test_a_running_program_is_replaced() {
  local running
  cp "$(command -v cat)" "$prefix/bin/lockstep"
  coproc "$prefix/bin/lockstep"
  running=$!
  echo started >&"${COPROC[1]}"
  read -r -u "${COPROC[0]}"

  installs 2.0.0 x86_64
  grep --quiet 'keeps its old program' "$scratch/said"
  kill "$running"
}

test_a_damaged_archive_is_refused() {
  printf '?' | dd of="$served/$archive" bs=1 seek=100 conv=notrunc status=none
  refuses 'does not have its checksum'
}

test_another_good_archive_is_refused() {
  cp "$served"/*aarch64.tar.gz "$served/$archive"
  refuses 'does not have its checksum'
}

test_a_missing_checksum_is_refused() {
  sed --in-place /x86_64/d "$served/SHA256SUMS"
  refuses 'has no checksum'
  rm "$served/SHA256SUMS"
  refuses 'SHA256SUMS did not arrive'
}

test_two_releases_at_one_address_are_refused() {
  cp "$served/$archive" "$served/${archive/2/3}"
  "$packaging/assemble.sh" "$served" "$address"
  refuses 'several archives'
}

test_a_cut_download_is_refused() {
  touch "$served/$archive.cut"
  refuses "$archive did not arrive"
}

test_a_cut_script_does_nothing() {
  local before bytes size
  before="$(installed_files)"
  size="$(wc --bytes <"$served/install.sh")"
  for bytes in $(seq 0 97 "$((size - 2))") $(seq "$((size - 20))" "$((size - 2))"); do
    head --bytes "$bytes" "$served/install.sh" | run || true
    if grep --quiet 'Installed\|cannot write' "$scratch/said"; then false; fi
  done
  [[ "$(installed_files)" == "$before" ]]
}

test_an_unknown_machine_is_refused() {
  machine Linux riscv64
  refuses 'no download for the processor riscv64'
  machine Darwin arm64
  refuses 'only on Linux'
}

test_a_program_that_does_not_run_is_refused() {
  release 2.0.0 'exit 1'
  refuses 'does not run here'
}

test_the_debian_package_is_not_hidden() {
  machine Linux x86_64 installed
  refuses 'Upgrade it with apt'
}

test_wrong_arguments_are_refused() {
  refuses 'does not use HTTPS' --from "file://$served"
  refuses 'has a user name' --from "$address@${address#http://}"
  refuses 'lacks its value' --from
  refuses 'is unknown' --force yes
  refuses 'cannot write' --prefix "$served/install.sh"
  cp "$packaging/install.sh" "$served"
  refuses 'belongs to no release'
}

the_real_archive_is_installed() {
  rm "$served"/*
  cp "$real_archive" "$served"
  "$packaging/assemble.sh" "$served" "$address"
  machine Linux "$(uname -m)"

  run <"$served/install.sh"
  "$prefix/bin/lockstep" --version
  [[ -s "$prefix/share/doc/lockstep/docs/operate/upgrade.md" ]]
}

mkdir "$served"
exec 3< <(cd "$served" && exec python3 "$packaging/release_server.py" 2>/dev/null)
server=$!
read -r -u 3 port
address="http://127.0.0.1:$port"

# Each test begins with release 1 installed, and release 2 on the server.
for test in $(compgen -A function test_) ${real_archive:+the_real_archive_is_installed}; do
  echo "$test"
  machine Linux x86_64
  release 1.0.0
  installs 1.0.0 x86_64
  release 2.0.0
  "$test"
done
echo passed
