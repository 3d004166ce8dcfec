{{- /* The settings that all processes share. Variables in _pods.tpl add those of each pod. */}}
{{- $seeds := list }}
{{- range until (int .Values.nodes.replicas) }}
  {{- $pod := printf "%s-node-%d" (include "lockstep.name" $) (add1 .) }}
  {{- $seeds = append $seeds (printf "%s.%s:7101" $pod (include "lockstep.domain" (list $ "node"))) }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "lockstep.metadata" (list . "settings") | nindent 2 }}
data:
  {{- if .Values.hold }}
  hold: "true"
  {{- end }}
  lockstep.toml: |
    cluster.seeds = {{ toJson $seeds }}
    cluster.secret_file = "/etc/lockstep/secret/secret"
    cluster.tls_certificate = "/etc/lockstep/peer-tls/tls.crt"
    cluster.tls_key = "/etc/lockstep/peer-tls/tls.key"
    cluster.tls_authority = "/etc/lockstep/peer-tls/ca.crt"
    cluster.tls_required = true
    gateway.url = {{ trimSuffix "/" .Values.url | toJson }}
    {{- /* `toToml` would write the numbers of a values file as floats. */}}
    {{- range $table, $keys := .Values.settings }}
    {{- range $key, $value := $keys }}
    {{ $table }}.{{ $key }} = {{ toRawJson $value }}
    {{- end }}
    {{- end }}
