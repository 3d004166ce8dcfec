{{- /* The jobs have the names that docker/watch/alerts.yaml expects. */}}
{{- if .Values.metrics.podMonitor }}
{{- range list "node" "gateway" }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{- include "lockstep.metadata" (list $ .) | nindent 2 }}
  {{- with $.Values.metrics.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "lockstep.selector" (list $ .) | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        - {targetLabel: job, replacement: lockstep-{{ . }}s}
        - {targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- end }}
