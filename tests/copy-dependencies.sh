#!/usr/bin/env bash
# Starts a new target directory with a copy of our compiled dependencies. Cargo then compiles only those that differ.
#
# tests/copy-dependencies.sh DIRECTORY
set -euo pipefail
ours="${CARGO_TARGET_DIR:-target}"
[[ -d "$ours/debug/deps" ]] || exit 0
mkdir "$1"
# The format posix keeps the fractions of times, which cargo compares.
(cd "$ours" && find debug/{.fingerprint,build,deps} -mindepth 1 -maxdepth 1 ! -name '*lockstep*' \
  \( -type d -o -name '*.rlib' -o -name '*.rmeta' -o -name '*.so' \) | tar --create --format=posix --files-from=-) |
  tar --extract --directory "$1"
