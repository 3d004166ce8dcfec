# Publishes the release of a tag such as v0.7.0, once .ci/full has passed: packages, archives and images for x86-64 and arm64,
# the chart, the install script, checksums and attestations. A run by hand builds and tests the same files, and keeps them as an
# artifact, but publishes nothing. Run it once before you push a tag.
#
# Optional: the secret APT_SIGNING_KEY adds an apt repository, the variable IMAGE chooses another name in GitHub's registry, and the
# variable DEBEMAIL names the package's maintainer.
name: Release

on:
  push:
    tags: ["v[0-9]*"]
  workflow_dispatch:

permissions: {}

defaults:
  run:
    shell: bash

jobs:
  # A wrong tag fails here, and not after hours.
  tag:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read
    outputs:
      version: ${{ steps.check.outputs.version }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - name: Compare the tag with the version
        id: check
        run: |
          version="$(tools/packaging/version.sh)"
          fail() { echo "::error::$*" && exit 1; }
          if [[ "$GITHUB_REF_TYPE" == tag && "$GITHUB_REF_NAME" != "v$version" ]]; then
            fail "Cargo.toml has version $version. Change it, or name the tag v$version."
          fi
          grep -qxF "appVersion: \"$version\"" docker/chart/Chart.yaml || fail "Set version $version in docker/chart/Chart.yaml."
          cut -d ' ' -f 1,2 CHANGELOG.md | grep -xF "## $version" || fail "Add a section for $version to CHANGELOG.md."
          echo "version=$version" >>"$GITHUB_OUTPUT"

  full:
    needs: tag
    uses: ./.github/workflows/full.yaml
    permissions:
      contents: read

  build:
    needs: tag
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04, page_bytes: 4096}
          - {architecture: arm64, runner: ubuntu-24.04-arm, page_bytes: 65536}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 240
    permissions:
      contents: read
    env:
      VERSION: ${{ needs.tag.outputs.version }}
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      # The image's builder has the right Rust, and an older C library than the runner.
      - name: Build the packages
        env:
          DEBEMAIL: ${{ vars.DEBEMAIL }}
        run: |
          docker run --rm --user "$(id -u):$(id -g)" --volume "$PWD:/build" --workdir /build --env DEBEMAIL \
            "$(sed -n 's/^ARG BUILDER=//p' docker/Dockerfile)" tools/packaging/build.sh

      - name: Build the image from the same program
        run: |
          mkdir target/image
          tar --extract --strip-components 1 --directory target/image --file target/packages/*-linux-*.tar.gz
          docker build --file docker/Dockerfile --tag "lockstep:$VERSION" --build-arg READY=bin/lockstep \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" target/image
          docker save "lockstep:$VERSION" | gzip >"target/packages/lockstep-$VERSION-image-$ARCHITECTURE.tar.gz"

      # .ci/full runs only on x86-64, and with another build.
      - name: Try the archive and the image
        env:
          PAGE_BYTES: ${{ matrix.page_bytes }}
        run: |
          _RJEM_MALLOC_CONF=stats_print:true target/image/bin/lockstep --version 2>&1 | grep -x "Page size: $PAGE_BYTES"
          tools/packaging/test-install.sh target/packages/*-linux-*.tar.gz
          docker/test-server.sh "lockstep:$VERSION"

      - uses: actions/upload-artifact@v6
        with:
          name: packages-${{ matrix.architecture }}
          path: target/packages/lockstep*
          if-no-files-found: error
          compression-level: 0

  assemble:
    needs: [tag, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
    env:
      VERSION: ${{ needs.tag.outputs.version }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - uses: actions/download-artifact@v7
        with:
          pattern: packages-*
          merge-multiple: true
          path: target/packages

      - name: Build the apt repository
        env:
          APT_SIGNING_KEY: ${{ secrets.APT_SIGNING_KEY }}
        run: |
          if [[ -z "$APT_SIGNING_KEY" ]]; then
            echo "::notice::The secret APT_SIGNING_KEY is not set, so this release has no apt repository."
            exit
          fi
          tools/packaging/apt.sh target/apt target/packages/*.deb
          tar --create --gzip --file "target/packages/lockstep-$VERSION-apt.tar.gz" --directory target/apt .

      - name: Add the chart, the install script and the checksums
        run: |
          helm package docker/chart --destination target/packages
          tools/packaging/assemble.sh target/packages "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/v$VERSION"

      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: target/packages/*
          if-no-files-found: error
          compression-level: 0

  # Only this job may write, and it runs only for a pushed tag.
  publish:
    if: github.event_name == 'push'
    needs: [tag, full, assemble]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      attestations: write
      contents: write
      id-token: write
      packages: write
    env:
      VERSION: ${{ needs.tag.outputs.version }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - uses: actions/download-artifact@v7
        with:
          name: release
          path: target/packages

      - name: Push both images under one name
        id: image
        env:
          IMAGE: ${{ vars.IMAGE || format('ghcr.io/{0}', github.repository) }}
          GH_TOKEN: ${{ github.token }}
        run: |
          name="${IMAGE,,}" # A registry takes no capitals.
          docker login "${name%%/*}" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for architecture in amd64 arm64; do
            docker load --input "target/packages/lockstep-$VERSION-image-$architecture.tar.gz"
            docker tag "lockstep:$VERSION" "$name:$VERSION-$architecture"
            docker push "$name:$VERSION-$architecture"
          done

          docker buildx imagetools create --tag "$name:$VERSION" "$name:$VERSION-amd64" "$name:$VERSION-arm64"
          digest="$(docker buildx imagetools inspect --format '{{json .Manifest}}' "$name:$VERSION" | jq --raw-output .digest)"
          printf '%s\n' "name=$name" "digest=$digest" >>"$GITHUB_OUTPUT"

      # GitHub attests for a private repository only with an Enterprise plan.
      - name: Attest the files
        if: ${{ !github.event.repository.private }}
        uses: actions/attest-build-provenance@v3
        with:
          subject-path: target/packages/*

      - name: Attest the image
        if: ${{ !github.event.repository.private }}
        uses: actions/attest-build-provenance@v3
        with:
          subject-name: ${{ steps.image.outputs.name }}
          subject-digest: ${{ steps.image.outputs.digest }}
          push-to-registry: true

      - name: Publish the release
        env:
          IMAGE: ${{ steps.image.outputs.name }}
          GH_TOKEN: ${{ github.token }}
        run: |
          cat >target/notes <<EOF
          Install the program, or pull the image:

              curl -fsSL $GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME/install.sh | sudo sh
              docker pull $IMAGE:$VERSION
          EOF
          awk -v version="$VERSION" '/^## / { inside = $2 == version; next } inside' CHANGELOG.md >>target/notes

          flags=(--verify-tag --title "Lockstep $VERSION" --notes-file target/notes)
          [[ "$VERSION" != *-* ]] || flags+=(--prerelease)
          gh release create "$GITHUB_REF_NAME" "${flags[@]}" target/packages/*
