# One build, and then all parts of .ci/full side by side: each night, on request, and before the release of a tag.
name: Full

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: echo "parts=$(.ci/full --list | jq --raw-input . | jq --slurp --compact-output .)" >>"$GITHUB_OUTPUT"
      - uses: ./.github/actions/check
        with:
          command: .ci/full --build

  part:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.build.outputs.parts) }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrade builds the old releases.
          persist-credentials: false
      - if: matrix.part == 'upgrade'
        uses: actions/cache@v4
        with:
          path: ~/.cache/lockstep/releases
          key: releases-${{ hashFiles('tests/cluster/upgrade/build.sh', 'docker/Dockerfile') }}
      - uses: ./.github/actions/check
        with:
          command: .ci/full ${{ matrix.part }}
