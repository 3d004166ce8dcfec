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
    # The tests make namespaces and mounts. The engine must see the container's files under the same paths.
    - shell: bash
      env:
        COMMAND: ${{ inputs.command }}
      run: |
        docker run --rm --init --privileged --network host --pid host --env CI --env COMMAND --workdir "$PWD" \
          --volume "$PWD:$PWD" --volume /tmp:/tmp --volume /var/run/docker.sock:/var/run/docker.sock \
          --volume "$MAMBA_EXE:/usr/local/bin/micromamba:ro" "$(sed -n 's/^ARG BUILDER=//p' docker/Dockerfile)" \
          sh -ec 'git config --global safe.directory "*"
            rustup component add clippy rustfmt
            apt-get update -qq
            apt-get install -y -qq --no-install-recommends docker.io
            $COMMAND'
