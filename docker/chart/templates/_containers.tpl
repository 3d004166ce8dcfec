{{/* The containers of data nodes and gateways, with their probes. */}}

{{- define "lockstep.containers.node" -}}
{{- $shared := include "lockstep.container" (list . "node" .Values.nodes.resources) -}}
initContainers:
  - name: hold
    command: [sh, -c, "trap 'exit 1' TERM; while test -e /etc/lockstep/settings/hold; do sleep 1; done"]
    {{- $shared | nindent 4 }}
containers:
  - name: node
    args: [node, --config, "$(LOCKSTEP_CONFIG)"]
    {{- $shared | nindent 4 }}
    ports:
      - {name: peers, containerPort: 7101}
      - {name: metrics, containerPort: 7201}
    # A node checks its data at the start. It gets an hour for that.
    startupProbe: {tcpSocket: {port: metrics}, periodSeconds: 2, failureThreshold: 1800}
    livenessProbe: {httpGet: {path: /metrics, port: metrics}, timeoutSeconds: 5, failureThreshold: 6}
    # Ready means in the view, so evictions wait for a node that still copies data, and a rollout for each restarted node.
    # `lockstep health` would pass for such a node.
    readinessProbe:
      exec:
        command:
          - bash
          - -ec
          - |
            exec 3<>/dev/tcp/127.0.0.1/7201
            printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3
            grep -E '^lockstep_role.role="(primary|replica)". 1' <&3 || { echo "the node is not in the view"; exit 1; }
      periodSeconds: 3
      timeoutSeconds: 5
      failureThreshold: 2
{{- end }}

{{- define "lockstep.containers.gateway" -}}
{{- $shared := include "lockstep.container" (list . "gateway" .Values.gateways.resources) -}}
initContainers:
  # A new gateway starts only in a closed cluster. Later starts must not wait: a quorum may need this witness.
  - name: close
    command:
      - sh
      - -ec
      - |
        trap 'exit 1' TERM
        until lockstep auth on --patience 5 || test -e /data/closed; do sleep 1; done
        touch /data/closed
        sync /data
    {{- $shared | nindent 4 }}
containers:
  - name: gateway
    args: [gateway, --config, "$(LOCKSTEP_CONFIG)"]
    {{- $shared | nindent 4 }}
    ports:
      - {name: http, containerPort: 8080}
      {{- with .Values.calls.hostPort }}
      - {name: calls-udp, containerPort: 8443, hostPort: {{ . }}, protocol: UDP}
      - {name: calls-tcp, containerPort: 8443, hostPort: {{ . }}, protocol: TCP}
      {{- end }}
      - {name: peers, containerPort: 7101}
      - {name: metrics, containerPort: 7201}
    livenessProbe: {httpGet: {path: /healthz, port: http}, timeoutSeconds: 5, failureThreshold: 6}
    # A gateway holds requests for 15 s during a failover. It stays in the Service meanwhile.
    readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 3, timeoutSeconds: 3, failureThreshold: 6}
{{- end }}
