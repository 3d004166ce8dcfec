#!/usr/bin/env bash
# Cargo's wrapper of the compiler. It adds libFuzzer's counters to our crates, and to the libraries that parse the targets' inputs.
# `cargo fuzz` adds them to all dependencies. That slows the build, and libFuzzer scans all counters after each input.
# Cargo does not notice a change of this file, so delete target/fuzz after one.
set -euo pipefail

instrumented='^(lockstep.*|actix-http|fjall|lsm-tree|multer|postcard|serde_json|toml_parser|zip)$'
# Macros and build scripts have no `--target`, and are not linked with libFuzzer.
if [[ "${CARGO_PKG_NAME:-}" =~ $instrumented && " $* " == *" --target "* ]]; then
    exec "$@" -Cpasses=sancov-module -Cllvm-args=-sanitizer-coverage-{level=4,inline-8bit-counters,pc-table,trace-compares}
fi
exec "$@"
