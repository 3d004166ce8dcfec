#!/bin/sh
# Cargo's wrapper of the compiler for our crates. Clippy lints them while it compiles them for the tests.
# `cargo clippy` would check all dependencies a second time, which takes minutes.

exec clippy-driver "$@" --deny warnings
