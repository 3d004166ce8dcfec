{{- /* Data nodes and gateways: each kind has a StatefulSet, names for its pods, and a disruption budget. */}}
{{- range $component, $values := dict "node" .Values.nodes "gateway" .Values.gateways }}
{{- $this := list $ $component }}
{{- $labels := include "lockstep.selector" $this | fromYaml }}
{{- $selector := dict "matchLabels" $labels | toJson }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "lockstep.metadata" $this | nindent 2 }}
  annotations:
    checksum/pods: {{ include "lockstep.podTemplate" $this | sha256sum | quote }} # For health-check.yaml.
spec:
  replicas: {{ $values.replicas }}
  ordinals: {start: 1}
  serviceName: {{ include "lockstep.name" $ }}-{{ $component }}
  podManagementPolicy: Parallel # A pod gets ready only together with others.
  minReadySeconds: 10
  selector: {{ $selector }}
  template: {{- include "lockstep.podTemplate" $this | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec: {{- include "lockstep.claim" $values.storage | nindent 8 }}
---
apiVersion: v1
kind: Service
metadata: {{- include "lockstep.metadata" $this | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ toJson $labels }}
  ports: [{name: peers, port: 7101}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "lockstep.metadata" $this | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: {{ $selector }}
{{- end }}
