{{- /* The secret and the certificate of the peers. Both are made once, and outlast the release like its volumes. */}}
{{- $name := include "lockstep.name" . }}
{{- if not .Values.secrets.cluster }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "lockstep.metadata" (list . "secret") | nindent 2 }}
  annotations: {helm.sh/resource-policy: keep}
immutable: true # A tool without `lookup` then fails, and does not split the cluster.
data:
  {{- with lookup "v1" "Secret" .Release.Namespace (print $name "-secret") }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  secret: {{ randAlphaNum 43 | b64enc }}
  {{- end }}
{{- end }}
{{- if not .Values.secrets.peerTls }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "lockstep.metadata" (list . "peer-tls") | nindent 2 }}
  annotations: {helm.sh/resource-policy: keep}
type: kubernetes.io/tls
immutable: true
data:
  {{- with lookup "v1" "Secret" .Release.Namespace (print $name "-peer-tls") }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  {{- $nodes := print "*." (include "lockstep.domain" (list . "node")) }}
  {{- $gateways := print "*." (include "lockstep.domain" (list . "gateway")) }}
  {{- $authority := genCAWithKey "Lockstep authority" 36500 (genPrivateKey "ecdsa") }}
  {{- $peer := genSignedCertWithKey "Lockstep peer" nil (list $nodes $gateways) 36500 $authority (genPrivateKey "ecdsa") }}
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $peer.Cert }}
  tls.key: {{ b64enc $peer.Key }}
  {{- end }}
{{- end }}
