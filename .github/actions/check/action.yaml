name: Check
description: Runs a script of .ci as root, in a Debian container that shares the runner's container engine and network.

inputs:
  command:
    description: The script and its arguments.
    required: true

runs:
  using: composite
  steps:
    - uses: mamba-org/setup-micromamba@v2

    # The first job of a commit stores its build. Later commits with the same manifests take the dependencies from it.
    - id: build
      uses: actions/cache@v4
      with:
        path: |
          target/debug
          ~/.cache/lockstep/registry
        key: build-${{ hashFiles('Cargo.lock', 'Cargo.toml', 'docker/Dockerfile') }}-${{ github.sha }}
        restore-keys: build-${{ hashFiles('Cargo.lock', 'Cargo.toml', 'docker/Dockerfile') }}-

    # Cargo compares times, and a checkout is newer than the build of the same commit.
    - if: steps.build.outputs.cache-hit == 'true'
      shell: bash
      run: find . \( -path ./target -o -path ./.git \) -prune -o -exec touch --no-dereference --date 2000-01-01 {} +

    # The tests make namespaces and mounts. The engine must see the container's files under the same paths.
    - shell: bash
      env:
        COMMAND: ${{ inputs.command }}
      run: |
        mkdir -p target ~/.cache/lockstep/registry
        docker run --rm --init --privileged --network host --pid host --env CI --env COMMAND --workdir "$PWD" \
          --volume "$PWD:$PWD" --volume /tmp:/tmp --volume /var/run/docker.sock:/var/run/docker.sock \
          --volume ~/.cache/lockstep:/cache --env LOCKSTEP_CACHE=/cache \
          --volume ~/.cache/lockstep/registry:/usr/local/cargo/registry \
          --volume "$MAMBA_EXE:/usr/local/bin/micromamba:ro" "$(sed -n 's/^ARG BUILDER=//p' docker/Dockerfile)" \
          sh -ec 'git config --global safe.directory "*"
            rustup component add clippy rustfmt
            apt-get update -qq
            apt-get install -y -qq --no-install-recommends docker.io
            $COMMAND'
        sudo chown --recursive "$(id -u)" target ~/.cache/lockstep # For the cache, which is not stored as root.
