{{/* Names and labels. A template that takes a list gets the root context first, and then the component. */}}

{{- define "lockstep.name" -}}
{{ .Release.Name }}{{ if not (contains "lockstep" .Release.Name) }}-lockstep{{ end }}
{{- end }}

{{/* The domain below which each pod of a component has its name. */}}
{{- define "lockstep.domain" -}}
{{- $root := first . -}}
{{ include "lockstep.name" $root }}-{{ last . }}.{{ $root.Release.Namespace }}.svc.{{ $root.Values.clusterDomain }}
{{- end }}

{{- define "lockstep.selector" -}}
app.kubernetes.io/name: lockstep
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "lockstep.labels" -}}
{{ include "lockstep.selector" . }}
app.kubernetes.io/managed-by: {{ (first .).Release.Service }}
helm.sh/chart: lockstep-{{ (first .).Chart.Version }}
{{- end }}

{{- define "lockstep.metadata" -}}
name: {{ include "lockstep.name" (first .) }}-{{ last . }}
namespace: {{ (first .).Release.Namespace | quote }}
labels: {{- include "lockstep.labels" . | nindent 2 }}
{{- end }}
