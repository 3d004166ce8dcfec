#!/bin/sh
# Cargo's wrapper of the compiler for our crates. Clippy lints them while it compiles them for the tests.
# `cargo clippy` would check all dependencies a second time, which takes minutes.

# The simulator needs an optimised protocol. Its unit tests do not: they would build for minutes, and run for seconds.
case "$CARGO_PKG_NAME $*" in
  "lockstep-protocol "*" --test "*) set -- "$@" -C opt-level=0 ;;
esac

exec clippy-driver "$@" --deny warnings
