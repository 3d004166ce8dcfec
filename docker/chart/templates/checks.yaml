{{- /* Refuses wrong values before anything changes. values.schema.json checks names and types. */}}
{{- $name := include "lockstep.name" . }}
{{- if not (regexMatch "^https?://[a-z0-9.-]+(:[0-9]+)?/?$" .Values.url) }}
  {{- fail "`url` must be the address that people open, in lower case and without a path. Add: --set url=https://chat.example.com" }}
{{- end }}
{{- if not .Values.image.repository }}
  {{- fail "`image.repository` is missing. Push the image to your registry, and add: --set image.repository=NAME" }}
{{- end }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,39}$" $name) }}
  {{- fail (printf "The name %s must begin with a letter, and have at most 40 of a-z, 0-9 and -. Choose another release name." $name) }}
{{- end }}
{{- range $table, $keys := .Values.settings }}
  {{- range $key, $_ := $keys }}
    {{- if regexMatch "^((node|witness)\\..*|cluster.(seeds|secret_file|tls_.*)|gateway.(name|listen|url|tls_.*)|metrics\\..*)$" (print $table "." $key) }}
      {{- fail (printf "The chart decides `settings.%s.%s` itself. Remove it from your values." $table $key) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (print $name "-node") }}
  {{- if gt (sub .spec.replicas $.Values.nodes.replicas) 1 }}
    {{- fail (printf "Remove one data node at a time, or the cluster can lose its quorum. Set `nodes.replicas` to %d first." (sub .spec.replicas 1)) }}
  {{- end }}
{{- end }}
