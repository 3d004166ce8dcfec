# The chart's values for the tests: a single small host, without a registry.
url: https://chat.example.test
image: {repository: local/lockstep, tag: test, pullPolicy: Never}
nodes: {spread: preferred, resources: {requests: {cpu: 50m}}}
ingress: {tlsSecret: chat-tls}
secrets: {files: chat-files}
settings:
  gateway: {forwarding_proxies: [10.200.0.0/24]}
  files: {max_file_bytes: 20971520}
