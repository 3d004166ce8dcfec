#!/usr/bin/env bash
# Builds the Debian package, the archive and their checksums for this machine's processor. It replaces target/packages.
# It needs cargo, and Debian's dpkg-dev and python3. The packages need a C library as new as this machine's, at most.
#
# tools/packaging/build.sh [PROGRAM]
#
# Without PROGRAM, it builds a release. The same commit and program always give the same files.
set -euo pipefail
umask 022
export LC_ALL=C.UTF-8

fail() {
  echo "tools/packaging/build.sh: $*" >&2
  exit 1
}

if (($# > 1)) || [[ $# == 1 && ! (-f "$1" && -x "$1") ]]; then
  fail "$* is not a program. Name a built lockstep, or give no argument to build a release."
fi
program="${1:+$(realpath "$1")}"
cd "$(dirname "$0")/../.."
for tool in cargo dpkg-deb dpkg-shlibdeps strip python3; do
  command -v "$tool" >/dev/null || fail "$tool is missing. Install Rust, and run: apt-get install dpkg-dev python3"
done
if [[ -z "$program" ]]; then
  cargo build --profile dist --locked --bin lockstep --target-dir target
  program=target/dist/lockstep
fi
version="$(tools/packaging/version.sh)"
read -r name found _ < <("$program" --version) || true
[[ "$name $found" == "lockstep $version" ]] || fail "$program is not lockstep $version. Build it from this checkout."

SOURCE_DATE_EPOCH="${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || stat --format=%Y Cargo.toml)}"
export SOURCE_DATE_EPOCH
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT
archive="lockstep-$version-linux-$(uname -m)"
tree="$work/$archive"

# The files of both packages, as they lie below /usr or /usr/local.
collect() {
  local share="$tree/share"
  mkdir -p "$tree/bin" "$share"/{doc/lockstep,bash-completion/completions,zsh/site-functions,fish/vendor_completions.d}
  install --strip "$program" "$tree/bin/lockstep"
  "$program" manual --dir "$share/man/man1" >/dev/null
  gzip -9 --no-name "$share"/man/man1/*
  "$program" completions bash >"$share/bash-completion/completions/lockstep"
  "$program" completions zsh >"$share/zsh/site-functions/_lockstep"
  "$program" completions fish >"$share/fish/vendor_completions.d/lockstep.fish"
  cp --recursive --parents --no-preserve=mode README.md CHANGELOG.md CONTRIBUTING.md SECURITY.md LICENSE-* docs config/default.toml \
    docker/watch "$share/doc/lockstep"
  python3 tools/packaging/notices.py >"$share/doc/lockstep/copyright"
}

# Prints the packages with the program's shared libraries. The tool insists on a control file.
libraries() (
  cd "$work"
  install -D /dev/null debian/control
  dpkg-shlibdeps -O "$1" | sed -n 's/^shlibs:Depends=//p'
)

debian_package() {
  local root="$work/debian/lockstep" script depends
  mkdir -p "$root/DEBIAN"
  mv "$tree" "$root/usr"
  mv "$root"/usr/share/zsh/{site-functions,vendor-completions}
  gzip -9 --no-name <CHANGELOG.md >"$root/usr/share/doc/lockstep/changelog.gz"
  install -D --mode 644 src/cli/server/needrestart.conf "$root/usr/share/lockstep/needrestart.conf"
  for script in postinst prerm postrm; do
    install "tools/packaging/debian/$script.sh" "$root/DEBIAN/$script"
  done
  depends="$(libraries "$root/usr/bin/lockstep")"
  # With a tilde, 1.0.0~rc1 sorts before 1.0.0.
  cat >"$root/DEBIAN/control" <<EOF
Package: lockstep
Version: ${version//-/\~}
Architecture: $(dpkg --print-architecture)
Maintainer: ${DEBFULLNAME:-The Lockstep authors} <${DEBEMAIL:-lockstep@example.org}>
Installed-Size: $(du --summarize --apparent-size -k "$root/usr" | cut -f1)
Depends: $depends, ca-certificates, passwd
Section: net
Priority: optional
Description: team chat that does not lose, duplicate or reorder a message
 Lockstep has a web app for people, and an HTTP API for programs. It runs on
 one machine, or as a cluster that keeps serving when a machine fails.
EOF
  (cd "$root" && find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
  dpkg-deb --root-owner-group -Zgzip -z6 --build "$root" "$work/packages" >/dev/null
}

mkdir -p "$work/packages" target
collect
tar --create --gzip --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" \
  --file "$work/packages/$archive.tar.gz" --directory "$work" "$archive"
debian_package
rm -rf target/packages
mv "$work/packages" target/packages
cd target/packages
echo "in $PWD:"
sha256sum lockstep* | tee SHA256SUMS
