# The values of Lockstep's chart. docs/operate/kubernetes.md has the recipes.

# Required: the address that people open, such as https://chat.example.com. The Ingress takes its host from it.
url: ""

image:
  repository: "" # Required: the image of docker/Dockerfile, in your registry.
  tag: "" # Empty: the version of the chart.
  pullPolicy: IfNotPresent
  pullSecrets: [] # Names of Secrets.

nodes:
  # A higher number adds data nodes. To remove the last one, such as number 4:
  #   1. Lower the number by one, and wait until the pod is gone.
  #   2. kubectl exec -it lockstep-node-1 -- lockstep remove node-4
  #   3. kubectl delete pvc data-lockstep-node-4
  replicas: 3
  spread: required # required: each pod needs a host of its own. preferred: pods may share a host.
  storage: {size: 20Gi, className: ""} # Fixed after the installation. An empty class is the default one.
  resources: # The caches are sized for the memory limit, or for the request if there is no limit.
    requests: {cpu: 250m, memory: 512Mi}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}

gateways:
  replicas: 2 # Add and remove them like data nodes, with `gateway` in place of `node`.
  spread: preferred
  storage: {size: 1Gi, className: ""} # For the vote of the witness.
  resources:
    requests: {cpu: 100m, memory: 128Mi}
  nodeSelector: {}
  tolerations: []
  podAnnotations: {}

# Tables of config/default.toml, for all processes. A change restarts the pods one by one, and needs a healthy cluster.
settings:
  gateway:
    # The network of the Ingress controller's pods. Without it, all people share the limits on wrong passwords.
    forwarding_proxies: []
    # A stopping gateway serves until the Service and the Ingress have dropped it.
    stop_delay_ms: 5000
  # For a network whose way out is a proxy. The password is a key of secrets.files.
  # outgoing:
  #   proxy: http://chat@proxy.example.com:3128
  #   proxy_password_file: /etc/lockstep/files/proxy-password
  #   proxy_exceptions: [svc, cluster.local]

# Names of your own Secrets. The chart makes the first two if they are empty, and keeps them.
# Tools that use `helm template`, such as Argo CD, need both: they would make new ones at each run.
secrets:
  cluster: "" # With the key `secret`: 16 to 1,024 visible ASCII characters.
  peerTls: "" # With the keys tls.crt, tls.key and ca.crt.
  files: "" # Each key becomes a file in /etc/lockstep/files, for settings such as mail.password_file.

calls:
  # With a port such as 8443, each gateway takes it on its host, for UDP and TCP. Browsers are told the host's address,
  # unless settings.calls.addresses lists others. 0: calls reach no gateway from outside.
  hostPort: 0

service:
  type: ClusterIP
  annotations: {}

ingress:
  enabled: true
  className: ""
  annotations: {}
  tlsSecret: "" # The Secret with the certificate for `url`. Empty: the controller chooses a certificate.

metrics:
  podMonitor: false # Needs the Prometheus Operator. The pods always have the annotations prometheus.io/*.
  labels: {} # The labels by which your Prometheus selects a PodMonitor.

backup:
  enabled: true
  schedule: "0 3 * * *"
  timeZone: Etc/UTC
  keepDays: 14 # Older files are deleted after a successful backup.
  storage: {size: 50Gi, className: ""}
  resources:
    requests: {cpu: 100m, memory: 128Mi}
  nodeSelector: {}
  tolerations: []

# Optional: keep the files in a bucket. An empty address changes nothing; `lockstep set bucket --off` moves them back.
bucket:
  address: "" # Such as https://s3.example.com/acme-files.
  region: "" # Empty: taken from the address, or from the server.
  secret: "" # The name of a Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.

# While this is true, new pods of data nodes wait in the container `hold`. Run `restore` or `recover` there.
hold: false

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

clusterDomain: cluster.local
