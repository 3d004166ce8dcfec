#!/usr/bin/env bash
# Follows the recipes of docs/operate/kubernetes.md, inside the container of test.sh.
set -Eeuo pipefail
: "${LOCKSTEP_TEST_HOST:?this script deletes volumes, so it needs its own cluster. Run docker/kubernetes/test.sh}"
trap 'echo "FAILED in line $LINENO: $BASH_COMMAND" >&2; kubectl get pods >&2; lockstep status >&2' ERR
url=https://chat.example.test
chart=(/docker/chart --values /docker/kubernetes/values.yaml)
processes='app.kubernetes.io/instance=lockstep,app.kubernetes.io/component in (node,gateway)'

say() { echo "--- $(date +%T) $*"; }
lockstep() { kubectl exec lockstep-node-1 -- lockstep "$@"; }
backups() { kubectl exec deployment/lockstep-backups -- "$@"; }
change() { helm upgrade lockstep /docker/chart --reuse-values --wait --timeout 10m --set "$1" >/dev/null; }
pod_ids() { kubectl get pods --selector "$processes" --output 'jsonpath={range .items[*]}{.metadata.uid}{"\n"}{end}' | sort; }
get() { curl --silent --show-error --cacert chat.pem --write-out ' status %{http_code}' "$@"; }

# prints PATTERN COMMAND...: the output must match, with any exit code.
prints() {
  local said
  said="$("${@:2}" 2>&1 || true)"
  [[ "$said" =~ $1 ]] || { echo "${*:2}: expected $1, but got: $said" >&2 && return 1; }
}

eventually() {
  local end=$((SECONDS + 180))
  while ((SECONDS < end)); do
    "$@" >/dev/null 2>&1 && return
    sleep 2
  done
  "$@"
}

# is_healthy NODES GATEWAYS
is_healthy() {
  lockstep status --json >status.json && /usr/bin/python3 -c "
import json
status = json.load(open('status.json'))
assert (len(status['nodes']), len(status['gateways'])) == ($1, $2), status"
}

evict() {
  echo "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$1\"}}" |
    kubectl create --raw "/api/v1/namespaces/default/pods/$1/eviction" --filename -
}

say "install, under the strictest standard for pods"
kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc -keyout chat.key -out chat.pem \
  -subj /CN=chat -addext subjectAltName=DNS:chat.example.test 2>/dev/null
kubectl create secret tls chat-tls --cert chat.pem --key chat.key
kubectl create secret generic chat-files --from-literal mail-password=sesame
helm install lockstep "${chart[@]}" --wait --timeout 5m
eventually is_healthy 3 2
eventually prints 'status 200' get "$url/readyz"
prints 'status 401' get "$url/v1/channels"
prints 'status 404' get "$url/metrics"
prints 20971520 get "$url/v1/limits"
prints '^536870912$' kubectl exec lockstep-node-1 --container node -- printenv LOCKSTEP__MEMORY__TOTAL_BYTES
prints sesame kubectl exec lockstep-gateway-1 -- cat /etc/lockstep/files/mail-password
prints 'lockstep_ready 1' kubectl get --raw /api/v1/namespaces/default/pods/lockstep-gateway-1:7201/proxy/metrics
prints "$url/" lockstep user add admin --admin
TOKEN="$(lockstep token create admin load | grep -o 'lst_[[:graph:]]*')"
export TOKEN
/usr/bin/python3 /docker/kubernetes/load.py post &
load=$!
trap 'kill "$load" 2>/dev/null || true' EXIT

say "under load: grow to 4 data nodes and 3 gateways, and restart no pod"
pod_ids >before
change nodes.replicas=4,gateways.replicas=3
eventually is_healthy 4 3
pod_ids >grown
prints '^5$' grep -cFf before grown

say "under load: restart all pods"
kubectl rollout restart statefulset/lockstep-node statefulset/lockstep-gateway
kubectl rollout status statefulset/lockstep-node statefulset/lockstep-gateway --timeout 10m >/dev/null
eventually is_healthy 4 3
pod_ids >restarted
prints '^0$' grep -cFf grown restarted
lockstep status

say "under load: a node outside the view is not ready, and then no other one may be evicted or restarted"
lockstep drain 2
kubectl wait pdb/lockstep-node --for 'jsonpath={.status.disruptionsAllowed}=0' --timeout 2m
prints 'disruption budget' evict lockstep-node-3
prints 'pre-upgrade' change settings.gateway.stop_delay_ms=6000
prints 'The upgrade was refused' kubectl logs job/lockstep-health-check
prints '^7$' grep -cFf restarted <(pod_ids)
lockstep drain 2 --end
eventually is_healthy 4 3

say "under load: replace a disk"
kubectl delete pvc/data-lockstep-node-2 pod/lockstep-node-2
eventually is_healthy 4 3

say "under load: remove a data node and a gateway"
prints 'one data node at a time' change nodes.replicas=2
for removal in node-4:nodes.replicas=3 gateway-3:gateways.replicas=2; do
  process="${removal%:*}"
  change "${removal#*:}"
  kubectl wait --for delete "pod/lockstep-$process" --timeout 2m
  lockstep remove "$process" --yes
  kubectl delete pvc "data-lockstep-$process"
done
eventually is_healthy 3 2
kill "$load"
wait "$load"
/usr/bin/python3 /docker/kubernetes/load.py check
lockstep verify

say "back up, and delete only old files"
backups touch --date '15 days ago' lockstep-old.backup
backups touch --date '13 days ago' lockstep-recent.backup
kubectl create job backup-now --from cronjob/lockstep-backup
kubectl wait --for condition=complete job/backup-now --timeout 3m
kubectl logs job/backup-now
backups test ! -e lockstep-old.backup -a -e lockstep-recent.backup
backups cat latest.backup >chat.backup

say "gateways start while no data node runs, because a quorum may need their witnesses"
change hold=true
kubectl delete pods --selector "$processes"
eventually prints '^true' kubectl get pod lockstep-gateway-1 --output 'jsonpath={.status.containerStatuses[0].started}'
change hold=false
eventually is_healthy 3 2

say "restore the backup on new volumes"
helm get values --output yaml lockstep >my-values.yaml
helm uninstall --wait lockstep
kubectl delete pvc --selector "$processes"
helm install lockstep /docker/chart --values my-values.yaml --set hold=true,gateways.replicas=0 >/dev/null
eventually kubectl exec lockstep-node-1 --container hold -- true
kubectl cp chat.backup lockstep-node-1:/data/chat.backup --container hold
kubectl exec lockstep-node-1 --container hold -- sh -c 'lockstep restore chat.backup --sign-out --yes && rm chat.backup'
change hold=false
change gateways.replicas=2
eventually is_healthy 3 2
eventually prints 'status 200' get "$url/readyz"
/usr/bin/python3 /docker/kubernetes/load.py check

say "calls reach a gateway through a port of its host"
kubectl label --overwrite namespace default pod-security.kubernetes.io/enforce=privileged
change gateways.replicas=1,calls.hostPort=9443
kubectl rollout status statefulset/lockstep-gateway --timeout 5m >/dev/null
eventually /usr/bin/python3 /docker/kubernetes/calls.py 10.200.0.1:9443

say "two data nodes do not share a host, and a new gateway waits until the cluster is closed"
helm install spread "${chart[@]}" --set nodes.spread=required,gateways.replicas=1,backup.enabled=false,ingress.enabled=false >/dev/null
eventually prints 'anti-affinity' kubectl get events --field-selector reason=FailedScheduling
eventually prints 'lockstep: .*lockstep: ' kubectl logs spread-lockstep-gateway-1 --container close
prints 'Init:0/1' kubectl get pod spread-lockstep-gateway-1
say "passed"
