#!/usr/bin/env bash
# Tests the cluster in containers: builds the binary, the image and the tests, and runs tests/cluster/containers. It needs an engine, and
# the Compose plugin. Without a registry it needs debootstrap, too. It removes what it creates, except the
# base image and the engine's build cache.
#
# docker/test.sh [release|dist|dev] [NAME...]
#
# Without a name, all tests run, and so does test-server.sh.
# A name is the beginning of a path below `containers::`, such as `restarts` or `crashes::any_two`.
set -euo pipefail
cd "$(dirname "$0")/.."

profile="${1:-release}"
shift || true
base=debian:bookworm-slim
# Each limit is about 1.3 times the size of the program without its symbols: 102, 46 and 144 MiB.
case "$profile" in
  release) flags=(--release) folder=target/release strip=--strip-all image_mebibytes_max=130 ;;
  dist) flags=(--profile dist) folder=target/dist strip=--strip-debug image_mebibytes_max=60 ;;
  dev) flags=() folder=target/debug strip=--strip-all image_mebibytes_max=185 ;;
  *) echo "usage: docker/test.sh [release|dist|dev] [NAME...]" >&2 && exit 2 ;;
esac

# Before the build, which takes minutes.
missing=()
for tool in docker cargo strip; do
  command -v "$tool" >/dev/null || missing+=("$tool")
done
docker compose version >/dev/null 2>&1 || missing+=(docker-compose-plugin)
if ((${#missing[@]})); then
  echo "docker/test.sh: missing: ${missing[*]}. On Debian: apt-get install docker.io binutils." \
    "Compose: https://docs.docker.com/compose/install/linux/; cargo: https://rustup.rs" >&2
  exit 1
fi
if ! docker version --format 'engine {{.Server.Version}}, client {{.Client.Version}}'; then
  echo "docker/test.sh: no container engine answers. Start it, or allow this user to use it: docker version" >&2
  exit 1
fi
docker/base-image.sh "$base"

export LOCKSTEP_IMAGE="lockstep-test:$$"
context="$(mktemp -d)"
trap 'rm -rf "$context"; docker rmi --force "$LOCKSTEP_IMAGE" >/dev/null 2>&1 || true' EXIT

# The same packages as a run of all tests, so that nothing is built a second time after one.
cargo test --workspace "${flags[@]}" --test cluster --no-run
strip "$strip" -o "$context/lockstep" "$folder/lockstep"
# The stand-in for the base image cannot install packages.
cp /etc/ssl/certs/ca-certificates.crt "$context"
docker build --quiet --file docker/Dockerfile --tag "$LOCKSTEP_IMAGE" --build-arg BASE="$base" --build-arg BUILDER="$base" \
  --build-arg READY=lockstep --build-arg AUTHORITIES=ca-certificates.crt "$context"

bytes() {
  docker image inspect --format '{{.Size}}' "$1"
}
mebibytes=$((($(bytes "$LOCKSTEP_IMAGE") - $(bytes "$base")) >> 20))
echo "the image adds $mebibytes MiB to $base"
if ((mebibytes >= image_mebibytes_max)); then
  echo "docker/test.sh: the image may add $image_mebibytes_max MiB at most" >&2
  exit 1
fi

(($#)) || docker/test-server.sh "$LOCKSTEP_IMAGE"
names=("${@:-}")
cargo test --workspace "${flags[@]}" --test cluster -- --ignored --nocapture --test-threads=1 "${names[@]/#/containers::}"
