#!/usr/bin/env bash
# Runs the main journey through the web page in Firefox and in WebKitGTK. Give `firefox` or `webkit` to run only one.
# It needs Debian, root and micromamba, and installs the browsers.
set -euo pipefail
cd "$(dirname "$0")/.."
source .ci/steps.sh

step packages webkit2gtk-driver xvfb xauth iproute2
step counterparts
step cargo test --workspace --test cluster --no-run

LOCKSTEP_TEST_WEBKIT="$(dpkg-query --search 'webkit2gtk-4.1/MiniBrowser' | cut -d ' ' -f 2)"
export LOCKSTEP_TEST_WEBKIT

# In a network of their own, the browsers cannot contact other machines.
without_network xvfb-run --auto-servernum \
  cargo test --offline --workspace --test cluster -- --ignored --test-threads=1 "browser::engines::the_main_journey_in_${1:-}"
