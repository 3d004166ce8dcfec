{{- /* The way of clients to the gateways: a Service, and the Ingress. */}}
{{- $name := include "lockstep.name" . }}
apiVersion: v1
kind: Service
metadata: {{- include "lockstep.metadata" (list . "web") | nindent 2 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "lockstep.selector" (list . "gateway") | nindent 4 }}
  ports: [{name: http, port: 80, targetPort: http}]
{{- if .Values.ingress.enabled }}
{{- $host := (urlParse .Values.url).hostname }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {{- include "lockstep.metadata" (list . "web") | nindent 2 }}
  annotations: {{ toJson .Values.ingress.annotations }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- if hasPrefix "https:" .Values.url }}
  tls:
    - hosts: [{{ quote $host }}]
      {{- with .Values.ingress.tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  {{- end }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: {{ $name }}-web, port: {name: http}}}}
{{- end }}
