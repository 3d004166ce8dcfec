#!/usr/bin/env bash
# Checks the chart without a cluster: Helm's lints, Kubernetes' schemas, optional parts, and the refusal of wrong values.
# It needs helm, and kubernetes-validate from PyPI.
set -euo pipefail
cd "$(dirname "$0")/../.."
chart=(docker/chart --values docker/kubernetes/values.yaml)
manifests="$(mktemp --suffix .yaml)"
trap 'rm -f "$manifests"' EXIT

# refused VALUE TEXT: the chart must refuse this value with this text.
refused() {
  local said
  if said="$(helm template lockstep "${chart[@]}" --set "$1" 2>&1)" || [[ "$said" != *"$2"* ]]; then
    echo "The chart must refuse $1 with \"$2\". It says: ${said:0:300}" >&2
    return 1
  fi
}

# renders COUNT TEXT OPTION...: with these options, so many lines of the manifests must have this text.
renders() {
  local found
  found="$(helm template lockstep "${chart[@]}" "${@:3}")"
  found="$(grep -cF -- "$2" <<<"$found" || true)"
  if [[ "$found" != "$1" ]]; then
    echo "With the options \"${*:3}\", the chart must have \"$2\" $1 times, but has it $found times." >&2
    return 1
  fi
}

version="$(tools/packaging/version.sh)"
if [[ "$(grep -cFx -e "version: $version" -e "appVersion: \"$version\"" docker/chart/Chart.yaml)" != 2 ]]; then
  echo "docker/chart/Chart.yaml: set version and appVersion to $version, as in Cargo.toml." >&2
  exit 1
fi

# The validator has no schema for a PodMonitor, so only Helm sees it.
helm lint --quiet --strict "${chart[@]}" --set metrics.podMonitor=true,metrics.labels.release=watch
{
  helm template lockstep docker/chart --set url=https://chat.example.com,image.repository=lockstep
  helm template chat "${chart[@]}" --is-upgrade --set 'hold=true,secrets.cluster=a,secrets.peerTls=b,image.pullSecrets={c}' \
    --set ingress.className=d,nodes.storage.className=e,nodes.podAnnotations.f=g,nodes.nodeSelector.h=i \
    --set bucket.address=s3://j,bucket.region=k,bucket.secret=l,calls.hostPort=8443
  helm template small "${chart[@]}" --set nodes.replicas=1,gateways.replicas=1,backup.enabled=false,ingress.enabled=false
} >"$manifests"
kubernetes-validate --quiet --strict --kubernetes-version 1.34 "$manifests"

# Argo CD would run the hook before the first installation, too.
renders 0 'helm.sh/hook: pre-upgrade'
renders 1 'helm.sh/hook: pre-upgrade' --is-upgrade
# The values that repair a cluster restart no pod, so the hook does not check them.
checksum="$(helm template lockstep "${chart[@]}" | grep 'checksum/pods')"
renders 2 "$checksum" --set hold=true,nodes.replicas=4,gateways.replicas=0
renders 0 "$checksum" --set settings.gateway.stop_delay_ms=6000
renders 0 "$checksum" --set image.tag=newer

# Each data node and each gateway has two containers.
renders 4 'resource: requests.memory' --set backup.enabled=false
renders 2 'resource: requests.memory' --set backup.enabled=false,nodes.resources.limits.memory=1Gi
renders 4 'resource: requests.memory' --set backup.enabled=false,nodes.resources=null
renders 0 'resource: requests.memory' --set settings.memory.total_bytes=1073741824

refused url=chat.example.com "the address that people open"
refused image.repository= "Push the image"
refused nodes.replicas=0 minimum
refused nodes.replica=4 "not allowed"
refused settings.cluster.tls_required=false "The chart decides"
refused bucket.address=s3://files "Set bucket.secret"
