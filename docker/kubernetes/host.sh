#!/usr/bin/env bash
# Starts Kubernetes inside the container of test.sh, with DNS, an Ingress controller and volumes. Logs go to /state.
set -euo pipefail
if [[ -z "${LOCKSTEP_TEST_HOST:-}" ]] || ! grep -q ':memory:/$' /proc/self/cgroup; then
  echo "host.sh changes mounts and routes, so it needs its own container. Run docker/kubernetes/test.sh." >&2
  exit 1
fi
ip=10.200.0.1 pods=10.200.0.0/24 services=10.201.0.0/24

# Kubernetes itself gets a low priority, so that it does not starve the pods on a small machine.
background() {
  local priority=0
  case "$1" in etcd | kube-apiserver | kube-controller-manager | kube-scheduler | kubelet) priority=5 ;; esac
  nice -n "$priority" "$@" >"$1.log" 2>&1 &
}

eventually() {
  for _ in {1..180}; do
    "$@" >/dev/null 2>&1 && return
    sleep 1
  done
  tail ./*.log
  "$@"
}

for folder in /sys/fs/cgroup/*; do
  [[ -L "$folder" ]] || mount -o remount,bind,rw "$folder" || true
done
mount --bind /proc/sys/net /proc/sys/net # These settings belong to the container's network.
mount -o remount,bind,rw /proc/sys/net
# The kubelet demands these values. It gets plain files, so that the machine keeps its own.
for setting in vm/overcommit_memory=1 kernel/panic=10 kernel/panic_on_oops=1; do
  file="/run/$(basename "${setting%=*}")"
  echo "${setting#*=}" >"$file"
  mount --bind "$file" "/proc/sys/${setting%=*}"
done
mount --make-rshared /
ln -s /dev/null /dev/kmsg
ip link add cni0 address 02:00:00:00:00:01 type bridge # Otherwise its address changes when pods come and go.
ip address add "$ip/24" dev cni0
ip link set cni0 up
ip route add "$services" dev cni0

openssl genrsa -out accounts.key 2048
token="$(openssl rand -hex 16)"
echo "$token,admin,admin,system:masters" >tokens.csv
cat >admin.conf <<EOF
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://$ip:6443", certificate-authority: /state/pki/apiserver.crt}}]
users: [{name: admin, user: {token: "$token"}}]
contexts: [{name: test, context: {cluster: test, user: admin}}]
current-context: test
EOF
cat >containerd.toml <<EOF
version = 2
root = "/state/containerd"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "local/pause:test"
restrict_oom_score_adj = true
disable_apparmor = true
disable_hugetlb_controller = true
cni = {bin_dir = "/usr/lib/cni", conf_dir = "/state/cni"}
EOF
mkdir cni
cat >cni/10.conflist <<EOF
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "cni0", "isGateway": true,
  "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "$pods", "routes": [{"dst": "$services"}]}},
  {"type": "portmap", "capabilities": {"portMappings": true}}]}
EOF
cat >kubelet.yaml <<EOF
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupDriver: cgroupfs
failSwapOn: false
oomScoreAdj: 0
syncFrequency: 10s
imageGCHighThresholdPercent: 100
evictionHard: {nodefs.available: "0%", imagefs.available: "0%"}
clusterDNS: [$ip]
clusterDomain: cluster.local
resolvConf: ""
EOF
# As in most clusters, the cache gives the old address of a restarted pod for a while.
cat >Corefile <<EOF
cluster.local {
  bind $ip
  cache 5
  kubernetes cluster.local {
    kubeconfig /state/admin.conf test
  }
}
EOF

background containerd --config containerd.toml
background etcd --data-dir etcd
background kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir=pki --advertise-address=$ip --bind-address=$ip \
  --service-cluster-ip-range=$services --token-auth-file=tokens.csv --authorization-mode=RBAC \
  --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key \
  --service-account-issuer=https://kubernetes.default.svc --kubelet-preferred-address-types=InternalIP
eventually kubectl get --raw /readyz
ctr --namespace k8s.io images import images.tar
background kube-controller-manager --kubeconfig=admin.conf --leader-elect=false \
  --service-account-private-key-file=accounts.key --root-ca-file=pki/apiserver.crt
background kube-scheduler --kubeconfig=admin.conf --leader-elect=false
background kubelet --config=kubelet.yaml --kubeconfig=admin.conf --root-dir=/state/kubelet --node-ip=$ip
background kube-proxy --kubeconfig=admin.conf --cluster-cidr=$pods --oom-score-adj=0 --conntrack-max-per-core=0 \
  --conntrack-tcp-timeout-established=0 --conntrack-tcp-timeout-close-wait=0
background coredns -conf Corefile
background traefik --global.checknewversion=false --providers.kubernetesingress \
  --entrypoints.https.address=$ip:443 --entrypoints.https.http.tls
eventually kubectl wait --for=condition=Ready node/host --timeout=0
eventually kubectl get serviceaccount default

kubectl create --filename - <<EOF
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
EOF
for number in {1..30}; do
  mkdir -p "volumes/$number"
  cat <<EOF
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  storageClassName: local
  capacity: {storage: 50Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /state/volumes/$number}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
EOF
done | kubectl create --filename - >/dev/null
