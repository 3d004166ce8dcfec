{{/* The parts that pods share. */}}

{{/* The pods of a StatefulSet. Takes the root context, and `node` or `gateway`. */}}
{{- define "lockstep.podTemplate" -}}
{{- $root := first . -}}
{{- $component := last . -}}
{{- $values := get $root.Values (print $component "s") -}}
{{- $labels := include "lockstep.selector" . | fromYaml -}}
{{- $selector := dict "matchLabels" $labels | toJson -}}
metadata:
  labels: {{ toJson $labels }}
  annotations:
    # The sum leaves out the seeds, so that a new data node restarts no other pod.
    checksum/settings: {{ list $root.Values.url $root.Values.settings | toJson | sha256sum | quote }}
    kubectl.kubernetes.io/default-container: {{ $component }}
    {{- $scrape := dict "prometheus.io/scrape" "true" "prometheus.io/port" "7201" }}
    {{- mergeOverwrite $scrape $values.podAnnotations | toYaml | nindent 4 }}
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
  {{- include (print "lockstep.containers." $component) $root | nindent 2 }}
  {{- include "lockstep.pod" (list $root $values) | nindent 2 }}
{{- end }}

{{/* Takes the root context and the component's values. It ends with `volumes`, so that the caller can add one. */}}
{{- define "lockstep.pod" -}}
{{- $values := (first .).Values -}}
{{- $name := include "lockstep.name" (first .) -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{ toJson $values.podSecurityContext }}
nodeSelector: {{ toJson (last .).nodeSelector }}
tolerations: {{ toJson (last .).tolerations }}
{{- with $values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
volumes:
  - name: settings
    configMap: {name: {{ $name }}-settings}
  - name: secret
    secret: {secretName: {{ $values.secrets.cluster | default (print $name "-secret") | quote }}, defaultMode: 288} # 0440
  - name: peer-tls
    secret: {secretName: {{ $values.secrets.peerTls | default (print $name "-peer-tls") | quote }}, defaultMode: 288}
  {{- with $values.secrets.files }}
  - name: files
    secret: {secretName: {{ quote . }}, defaultMode: 288}
  {{- end }}
  - name: tmp
    emptyDir: {}
{{- end }}

{{/* Takes the root context, the component, and its resources. */}}
{{- define "lockstep.container" -}}
{{- $root := first . -}}
{{- $component := index . 1 -}}
{{- $image := $root.Values.image -}}
image: "{{ $image.repository }}:{{ $image.tag | default $root.Chart.AppVersion }}"
imagePullPolicy: {{ $image.pullPolicy }}
resources: {{ toJson (last .) }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
volumeMounts:
  - {name: data, mountPath: /data}
  - {name: tmp, mountPath: /tmp}
  - {name: settings, mountPath: /etc/lockstep/settings}
  - {name: secret, mountPath: /etc/lockstep/secret}
  - {name: peer-tls, mountPath: /etc/lockstep/peer-tls}
  {{- if $root.Values.secrets.files }}
  - {name: files, mountPath: /etc/lockstep/files}
  {{- end }}
env:
  - {name: LOCKSTEP_CONFIG, value: /etc/lockstep/settings/lockstep.toml}
  {{- /* Without a limit, Lockstep would size its caches for the memory of the whole host. */}}
  {{- if not (or (dig "limits" "memory" "" (last . | default dict)) (dig "memory" "total_bytes" 0 $root.Values.settings)) }}
  - {name: LOCKSTEP__MEMORY__TOTAL_BYTES, valueFrom: {resourceFieldRef: {resource: requests.memory, divisor: "1"}}}
  {{- end }}
  {{- if eq $component "backup" }}
  # Commands read the settings of a process, and those need a name.
  - {name: LOCKSTEP__GATEWAY__NAME, value: backup}
  {{- else }}
  {{- $address := printf "$(POD).%s:7101" (include "lockstep.domain" (list $root $component)) }}
  - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: NUMBER, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
  - {name: LOCKSTEP__METRICS__LISTEN, value: "0.0.0.0:7201"}
  {{- if and (eq $component "gateway") $root.Values.calls.hostPort (not (dig "calls" "addresses" "" $root.Values.settings)) }}
  - {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
  - {name: LOCKSTEP__CALLS__ADDRESSES, value: "$(HOST_IP):{{ $root.Values.calls.hostPort }}"}
  {{- end }}
  {{- if eq $component "node" }}
  - {name: LOCKSTEP__NODE__ID, value: "$(NUMBER)"}
  - {name: LOCKSTEP__NODE__DATA_DIR, value: /data/node}
  - {name: LOCKSTEP__NODE__LISTEN, value: "0.0.0.0:7101"}
  - {name: LOCKSTEP__NODE__ADDRESS, value: {{ quote $address }}}
  {{- else }}
  - {name: LOCKSTEP__GATEWAY__NAME, value: "gateway-$(NUMBER)"}
  - {name: LOCKSTEP__GATEWAY__LISTEN, value: "0.0.0.0:8080"}
  - {name: LOCKSTEP__WITNESS__DATA_DIR, value: /data/witness}
  - {name: LOCKSTEP__WITNESS__LISTEN, value: "0.0.0.0:7101"}
  - {name: LOCKSTEP__WITNESS__ADDRESS, value: {{ quote $address }}}
  {{- end }}
  {{- end }}
{{- end }}

{{/* Takes a value `storage`. */}}
{{- define "lockstep.claim" -}}
accessModes: [ReadWriteOnce]
resources: {requests: {storage: {{ quote .size }}}}
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
{{- end }}
