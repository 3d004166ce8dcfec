{{- /* Data nodes and gateways: each kind has a StatefulSet, names for its pods, and a disruption budget. */}}
{{- range $component, $values := dict "node" .Values.nodes "gateway" .Values.gateways }}
{{- $this := list $ $component }}
{{- $labels := include "lockstep.selector" $this | fromYaml }}
{{- $selector := dict "matchLabels" $labels | toJson }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "lockstep.metadata" $this | nindent 2 }}
spec:
  replicas: {{ $values.replicas }}
  ordinals: {start: 1}
  serviceName: {{ include "lockstep.name" $ }}-{{ $component }}
  podManagementPolicy: Parallel # A pod gets ready only together with others.
  minReadySeconds: 10
  selector: {{ $selector }}
  template:
    metadata:
      labels: {{ toJson $labels }}
      annotations:
        # The sum leaves out the seeds, so that a new data node restarts no other pod.
        checksum/settings: {{ list $.Values.url $.Values.settings | toJson | sha256sum | quote }}
        kubectl.kubernetes.io/default-container: {{ $component }}
        {{- $scrape := dict "prometheus.io/scrape" "true" "prometheus.io/port" "7201" }}
        {{- mergeOverwrite $scrape $values.podAnnotations | toYaml | nindent 8 }}
    spec:
      terminationGracePeriodSeconds: 90
      affinity:
        podAntiAffinity:
          {{- if eq $values.spread "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {{ $selector }}}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
            - {weight: 100, podAffinityTerm: {topologyKey: {{ . }}, labelSelector: {{ $selector }}}}
            {{- end }}
      {{- include (print "lockstep.containers." $component) $ | nindent 6 }}
      {{- include "lockstep.pod" (list $ $values) | nindent 6 }}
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
