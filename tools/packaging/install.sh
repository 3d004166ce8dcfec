#!/bin/sh
# Installs Lockstep from the files of a release: the program, its manual pages and its completions.
# It replaces nothing until the archive has its checksum and its program runs here. It starts and restarts no server.
#
# sh install.sh [--prefix FOLDER] [--from ADDRESS]
#
# The default folder is /usr/local. The default address is that of the release from which this copy comes.
# The last line makes the only call, so a script that arrives in part does nothing.
set -eu

# assemble.sh fills this in.
address=''
prefix=/usr/local

fail() {
  echo "install.sh: $*" >&2
  exit 1
}

read_arguments() {
  while [ $# -gt 0 ]; do
    case "$1:${2:+given}" in
      --from:given) address="${2%/}" ;;
      --prefix:given) prefix="$2" ;;
      *) fail "$1 is unknown, or lacks its value. The options are --prefix FOLDER and --from ADDRESS." ;;
    esac
    shift 2
  done

  # The checksums come from the same address, so only HTTPS keeps others from replacing both.
  case "$address" in
    '') fail "this copy belongs to no release. Name the address of a release's files with --from." ;;
    *@*) fail "the address has a user name. Give one that needs none." ;;
    https://* | http://127.0.0.1:*) ;;
    *) fail "$address does not use HTTPS. Give an address that begins with https://." ;;
  esac
}

check_machine() {
  case "$(uname -s) $(uname -m)" in
    'Linux x86_64') processor=x86_64 ;;
    'Linux aarch64' | 'Linux arm64') processor=aarch64 ;;
    Linux*) fail "there is no download for the processor $(uname -m), only for x86_64 and aarch64. Build Lockstep from its sources." ;;
    *) fail "Lockstep runs only on Linux, and this is $(uname -s). Run it in a container." ;;
  esac

  for tool in curl gzip sha256sum tar; do
    command -v "$tool" >/dev/null || fail "$tool is missing. Install it, and try again."
  done

  # A second program would hide the one that apt updates.
  if [ "$(dpkg-query --show --showformat '${db:Status-Status}' lockstep 2>/dev/null)" = installed ]; then
    fail "the Debian package lockstep is installed. Upgrade it with apt, or remove it first."
  fi
}

# The folder lies beside the program, because /tmp may forbid programs, and a rename needs one file system.
make_work_folder() {
  if ! mkdir -p -- "$prefix/bin" 2>/dev/null || [ ! -w "$prefix/bin" ]; then
    fail "you cannot write to $prefix/bin. Use sudo, or add: --prefix ~/.local"
  fi
  prefix="$(CDPATH='' cd -- "$prefix" && pwd)"

  work="$(mktemp -d "$prefix/bin/.lockstep.XXXXXX")"
  trap 'rm -rf "$work"' EXIT
  trap 'exit 1' HUP INT TERM
}

download() {
  curl --fail --silent --show-error --location --proto-redir =https --connect-timeout 30 --speed-time 60 \
    --output "$work/$1" "$address/$1" || fail "$address/$1 did not arrive. Nothing was installed. Check the address, and try again."
}

fetch_archive() {
  download SHA256SUMS
  line="$(grep -E "^[0-9a-f]{64}  lockstep-[0-9A-Za-z.+-]+-linux-$processor\.tar\.gz$" "$work/SHA256SUMS")" ||
    fail "SHA256SUMS has no checksum of an archive for $processor. Nothing was installed. Check the address."
  [ "$(echo "$line" | wc -l)" -eq 1 ] ||
    fail "SHA256SUMS names several archives for $processor. Nothing was installed. Give the address of one release."

  archive="${line##* }"
  download "$archive"
  [ "$(sha256sum <"$work/$archive")" = "${line%% *}  -" ] ||
    fail "$archive does not have its checksum. Nothing was installed. Try again, and report it if this repeats."
}

install_archive() {
  mkdir "$work/files"
  tar -xzf "$work/$archive" -C "$work/files" --strip-components 1 --no-same-owner
  version="$("$work/files/bin/lockstep" --version)" ||
    fail "the program does not run here. Nothing was installed. It needs glibc 2.36 or newer; else build it from its sources."

  next='"lockstep serve" starts a server.'
  if [ -e "$prefix/bin/lockstep" ]; then
    next="A running server keeps its old program. To upgrade it, see $prefix/share/doc/lockstep/docs/operate/upgrade.md"
  fi

  # On some systems, share/man is a link.
  for folder in "$work"/files/share/*; do
    mkdir -p "$prefix/share/${folder##*/}"
    cp -R "$folder/." "$prefix/share/${folder##*/}/"
  done
  # A rename also replaces a program that is running.
  mv -f "$work/files/bin/lockstep" "$prefix/bin/lockstep"
  echo "Installed $version as $prefix/bin/lockstep. $next"

  if [ "$(command -v lockstep)" != "$prefix/bin/lockstep" ]; then
    echo "The command \"lockstep\" does not lead there yet. Put $prefix/bin at the beginning of your PATH."
  fi
}

main() {
  umask 022
  read_arguments "$@"
  check_machine
  make_work_folder
  fetch_archive
  install_archive
}

{ main "$@"; }
