#!/usr/bin/env bash
# Builds an old release out of this repository's history, once, and prints the path of its binary.
# The exit code is 3 if the history lacks the release.
#
# The binary is kept in `releases/COMMIT` below LOCKSTEP_CACHE, or else below ~/.cache/lockstep. So it outlasts a clean checkout.
#
# tests/cluster/upgrade/build.sh 1|2|3|4|5|6 [--commit]
#
# With --commit, it only prints the commit of the release.
set -euo pipefail
cd "$(dirname "$0")/../../.."

case "${1:-}" in
  1) commit=b1b80317852763ccb5558b16616c6ff4e0a98650 ;;
  2) commit=65e917e52737ba36818cccdd3870dd2487a0e28c ;;
  3) commit=f59d6177129dc857fa947e31a92bc2a1bd6eac5b ;;
  4) commit=86fef62ed581ab85b4954c814371dc23896c6ae4 ;;
  5) commit=c1c1f6ec9310b5ae79cb0a2818f0998c73be4cf7 ;;
  6) commit=241e35603e413e41842c1da2bf28ea8fc688153c ;;
  *) echo "usage: tests/cluster/upgrade/build.sh 1|2|3|4|5|6 [--commit]" >&2 && exit 2 ;;
esac
release="$1"
if [[ "${2:-}" == --commit ]]; then
  echo "$commit"
  exit
fi
binary="$(realpath --canonicalize-missing "${LOCKSTEP_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/lockstep}")/releases/$commit/lockstep"

# Gives a manifest today's profile for the dependencies. The old release's own crates get level 0.
copy_profile() {
  sed --in-place '/^\[profile\./,$d' "$1"
  awk '/^\[/ { is_dev = /^\[profile\.dev/ } is_dev && !/^lockstep/' Cargo.toml >>"$1"
}

build() {
  local options=()
  if ((release == 1)); then
    # Optimised dependencies would double the time of this build.
    options=(--config 'profile.dev.package."*".opt-level=0')
  else
    copy_profile "$folder/Cargo.toml"
  fi
  # Today's lints do not apply to an old release.
  unset RUSTC_WORKSPACE_WRAPPER
  CARGO_INCREMENTAL=0 cargo build --locked --manifest-path "$folder/Cargo.toml" --target-dir "$folder/target" \
    --bin lockstep --config profile.dev.debug=false "${options[@]}" >&2
}

if [[ ! -x "$binary" ]]; then
  if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
    echo "Release $release is commit $commit, which this copy does not have. In a shallow clone, run" \
      "\`git fetch --depth 1 origin $commit\`. Or set LOCKSTEP_RELEASE_$release to a binary of that release." >&2
    exit 3
  fi
  mkdir -p target "${binary%/*}"
  folder="$(mktemp --directory "$PWD/target/release-$release.XXXXXX")"
  # The cache may be on another file system, and only a rename within one is atomic.
  draft="$binary.${folder##*.}"
  trap 'rm -rf "$folder" "$draft"' EXIT

  git archive "$commit" | tar --extract --directory "$folder"
  build
  strip -o "$draft" "$folder/target/debug/lockstep"
  mv "$draft" "$binary"
fi
echo "$binary"
