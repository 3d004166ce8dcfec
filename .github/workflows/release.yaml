# For a tag such as v0.6.0: runs .ci/full, builds the packages, the image and the chart, and attaches them to a draft release.
# If the repository's variable IMAGE is a name in GitHub's registry, the image is also pushed there.
# If the secret APT_SIGNING_KEY is set, the release also has a signed apt repository, as an archive of static files.
name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions: {}

defaults:
  run:
    shell: bash

jobs:
  full:
    uses: ./.github/workflows/full.yaml
    permissions:
      contents: read

  release:
    needs: full
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false

      - name: Compare the tag with the version
        run: |
          version="$(tools/packaging/version.sh)"
          if [[ "$GITHUB_REF_NAME" != "v$version" ]]; then
            echo "::error::Cargo.toml has version $version. Change it, or name the tag v$version."
            exit 1
          fi
          echo "VERSION=$version" >>"$GITHUB_ENV"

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
          docker build --file docker/Dockerfile --tag "lockstep:$VERSION" --build-arg READY=bin/lockstep target/image
          docker run --rm --network none "lockstep:$VERSION" --version
          docker save "lockstep:$VERSION" | gzip >"target/packages/lockstep-$VERSION-image.tar.gz"

      - name: Build the apt repository
        env:
          APT_SIGNING_KEY: ${{ secrets.APT_SIGNING_KEY }}
        run: |
          if [[ -z "$APT_SIGNING_KEY" ]]; then
            echo "::warning::The secret APT_SIGNING_KEY is not set, so this release has no apt repository."
            exit
          fi
          tools/packaging/apt.sh target/apt target/packages/*.deb
          tar --create --gzip --file "target/packages/lockstep-$VERSION-apt.tar.gz" --directory target/apt .

      - name: Add the chart, and the checksums of all files
        run: |
          helm package docker/chart --destination target/packages
          cd target/packages
          sha256sum lockstep* >SHA256SUMS

      - name: Push the image
        if: vars.IMAGE != ''
        env:
          IMAGE: ${{ vars.IMAGE }}
          GH_TOKEN: ${{ github.token }}
        run: |
          docker login "${IMAGE%%/*}" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker tag "lockstep:$VERSION" "$IMAGE:$VERSION"
          docker push "$IMAGE:$VERSION"

      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          awk -v version="$VERSION" '/^## / { inside = $2 == version; next } inside' CHANGELOG.md >target/notes
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Lockstep $VERSION" \
            --notes-file target/notes target/packages/*
