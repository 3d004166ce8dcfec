#!/usr/bin/env bash
# Tests the chart on a real Kubernetes with one host, which runs in a container without a network.
# It needs Debian, root, cgroup v1, a container engine and micromamba. It installs the other tools.
#
# docker/kubernetes/test.sh [PROGRAM]
#
# Without PROGRAM, it builds a release. A debug build is too slow on a busy machine.
# With LOCKSTEP_KEEP=1, the container and its files stay.
set -euo pipefail
program="${1:+$(realpath -e "$1")}"
cd "$(dirname "$0")/../.."
source .ci/steps.sh

if ! grep -q :memory: /proc/self/cgroup; then
  echo "docker/kubernetes/test.sh: this test needs cgroup v1. Boot with systemd.unified_cgroup_hierarchy=0." >&2
  exit 1
fi
kit="$PWD/target/kubernetes"
name="lockstep-kubernetes-$$"
state="$kit/$name"

remove_all() {
  if [[ -n "${LOCKSTEP_KEEP:-}" ]]; then
    echo "kept: the container and image $name, and $state"
  else
    { docker rm --force "$name"; docker rmi "$name"; } >/dev/null 2>&1 || true
    rm -rf --one-file-system "$state"
  fi
  rm -rf "$scratch"
}
trap remove_all EXIT
mkdir -p "$state"

programs() {
  packages containerd runc iptables iproute2 containernetworking-plugins debootstrap binutils openssl curl python3
  [[ -x "$kit/programs/bin/kubelet" ]] || micromamba create --quiet --yes --prefix "$kit/programs" --channel conda-forge \
    kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 kubernetes-helm=4 etcd
  [[ -x "$kit/dns/bin/traefik" ]] || micromamba create --quiet --yes --prefix "$kit/dns" --channel conda-forge coredns traefik
  [[ -n "$program" ]] || cargo build --profile dist --locked --bin lockstep
}

pod_images() {
  local base=debian:bookworm-slim
  docker/base-image.sh "$base"
  mkdir "$scratch/context"
  strip -o "$scratch/context/lockstep" "${program:-target/dist/lockstep}"
  cp /etc/ssl/certs/ca-certificates.crt "$scratch/context"
  docker build --quiet --file docker/Dockerfile --tag local/lockstep:test --build-arg BUILDER="$base" \
    --build-arg READY=lockstep --build-arg AUTHORITIES=ca-certificates.crt "$scratch/context"
  printf 'FROM %s\nENTRYPOINT ["sleep", "infinity"]\n' "$base" | docker build --quiet --tag local/pause:test -
  docker save --output "$state/images.tar" local/lockstep:test local/pause:test
  docker rmi local/lockstep:test local/pause:test >/dev/null
}

# The host's image is a skeleton. It gets its programs from this machine's /usr.
host_image() (
  mkdir -p "$scratch"/host/{usr,etc/alternatives,tmp,run,var/lib,var/log,root,opt}
  cd "$scratch/host"
  ln -s usr/{bin,sbin,lib,lib64} .
  ln -s /run var/run
  cp /etc/{passwd,group,protocols,os-release} etc
  openssl rand -hex 16 >etc/machine-id
  tar --create . | docker import - "$name"
)

# Never add --privileged: the kubelet would change kernel settings of the whole machine.
# Never add a network: the kubelet accepts anonymous calls.
host() {
  docker run --detach --name "$name" --hostname host --network none --cgroupns private \
    --cap-add SYS_ADMIN --cap-add NET_ADMIN --cap-add SYS_PTRACE --security-opt seccomp=unconfined --tmpfs /run:exec \
    --volume /usr:/usr:ro --volume /etc/alternatives:/etc/alternatives:ro --volume "$kit:/kit:ro" \
    --volume "$PWD/docker:/docker:ro" --volume "$state:/state" --workdir /state --add-host chat.example.test:10.200.0.1 \
    --env PATH=/usr/sbin:/kit/programs/bin:/usr/bin:/kit/dns/bin --env KUBECONFIG=/state/admin.conf --env HOME=/state \
    --env LOCKSTEP_TEST_HOST=1 "$name" bash -c 'sleep infinity & wait' # The shell reaps orphans.
  docker exec "$name" /docker/kubernetes/host.sh
}

step programs
step pod_images
step host_image
step host
step docker exec "$name" /docker/kubernetes/scenario.sh
