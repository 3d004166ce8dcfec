#!/usr/bin/env bash
# Adds Debian packages to a signed apt repository in FOLDER, which any web server can serve as static files.
# Packages that are already there stay. It needs Debian's apt-utils and gnupg.
#
# APT_SIGNING_KEY="$(cat secret-key.asc)" tools/packaging/apt.sh FOLDER PACKAGE...
set -euo pipefail
umask 022
export LC_ALL=C.UTF-8

fail() {
  echo "tools/packaging/apt.sh: $*" >&2
  exit 1
}

(($# > 1)) || fail "Name a folder and at least one package, such as: target/apt target/packages/*.deb"
[[ -n "${APT_SIGNING_KEY:-}" ]] || fail "APT_SIGNING_KEY is empty. Set it to the output of: gpg --armor --export-secret-keys NAME"
for tool in apt-ftparchive dpkg-deb gpg; do
  command -v "$tool" >/dev/null || fail "$tool is missing. Run: apt-get install apt-utils gnupg"
done
folder="$1"
shift

work="$(mktemp -d)"
export GNUPGHOME="$work"
trap 'gpgconf --kill all; rm -rf "$work"' EXIT
sign() { gpg --batch --quiet --pinentry-mode error --digest-algo SHA512 --clearsign; }
if ! gpg --batch --quiet --import <<<"$APT_SIGNING_KEY" || ! sign </dev/null >/dev/null; then
  fail "APT_SIGNING_KEY cannot sign. Give a secret key without a passphrase."
fi

for package in "$@"; do
  dpkg-deb --info "$package" >/dev/null || fail "$package is not a Debian package. tools/packaging/build.sh makes one."
  kept="$folder/pool/$(basename "$package")"
  # Clients keep the checksum of a version, and would refuse other bytes.
  [[ ! -e "$kept" ]] || cmp --silent "$package" "$kept" || fail "$kept has other content. Give the new package a new version."
done
install -D --mode 644 --target-directory "$folder/pool" "$@"
cd "$folder"

architectures="$(for package in pool/*.deb; do dpkg-deb --field "$package" Architecture; done | sort --unique | xargs)"
for architecture in $architectures; do
  index="$work/stable/main/binary-$architecture"
  mkdir -p "$index"
  apt-ftparchive --arch "$architecture" packages pool >"$index/Packages"
  gzip -9 --keep --no-name "$index/Packages"
done
fields=()
for field in Origin=Lockstep Label=Lockstep Suite=stable Codename=stable Components=main "Architectures=$architectures"; do
  fields+=(--option "APT::FTPArchive::Release::$field")
done
apt-ftparchive "${fields[@]}" release "$work/stable" | sign >"$work/InRelease"
mv "$work/InRelease" "$work/stable"
mkdir -p dists
cp --recursive "$work/stable" dists
gpg --armor --export >lockstep.asc
echo "$PWD has $(find pool -name '*.deb' | wc -l) packages for $architectures"
