{{- /* Gives the cluster its bucket for files, after each installation and upgrade. */}}
{{- with .Values.bucket.address }}
{{- $bucket := $.Values.bucket }}
apiVersion: batch/v1
kind: Job
metadata: {{- include "lockstep.metadata" (list $ "bucket") | nindent 2 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  template:
    metadata:
      labels: {{- include "lockstep.selector" (list $ "bucket") | nindent 8 }}
    spec:
      restartPolicy: Never
      containers:
        - name: bucket
          args: [set, bucket, {{ quote . }}{{ with $bucket.region }}, --region, {{ quote . }}{{ end }}]
          envFrom:
            - secretRef: {name: {{ required "Set bucket.secret to a Secret with the access key." $bucket.secret | quote }}}
          {{- include "lockstep.container" (list $ "backup" $.Values.backup.resources) | nindent 10 }}
      {{- include "lockstep.pod" (list $ $.Values.backup) | nindent 6 }}
        - {name: data, emptyDir: {}}
{{- end }}
