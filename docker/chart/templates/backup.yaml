{{- /* The backup job, its volume, and a pod through which operators copy the files. */}}
{{- if .Values.backup.enabled }}
{{- $backup := .Values.backup }}
{{- $claim := print (include "lockstep.name" .) "-backups" }}
{{- $files := include "lockstep.selector" (list . "backups") | fromYaml | toJson }}
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "lockstep.metadata" (list . "backup") | nindent 2 }}
spec:
  schedule: {{ quote $backup.schedule }}
  timeZone: {{ quote $backup.timeZone }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: 43200 # A stuck job must not block the next night's.
      template:
        metadata:
          labels: {{- include "lockstep.selector" (list . "backup") | nindent 12 }}
        spec:
          restartPolicy: Never
          affinity:
            podAffinity: # Only one host can mount the volume.
              requiredDuringSchedulingIgnoredDuringExecution:
                - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {{ $files }}}}
          containers:
            - name: backup
              command:
                - sh
                - -ec
                - |
                  file="lockstep-$(date -u +%F-%H%M%S).backup"
                  lockstep backup "$file"
                  lockstep backup check "$file"
                  ln -sf "$file" latest.backup
                  find . -maxdepth 1 -type f -name 'lockstep-*' -mmin +{{ mul $backup.keepDays 1440 }} -delete
              workingDir: /data
              {{- include "lockstep.container" (list . "backup" $backup.resources) | nindent 14 }}
          {{- include "lockstep.pod" (list . $backup) | nindent 10 }}
            - {name: data, persistentVolumeClaim: {claimName: {{ $claim }}}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {{- include "lockstep.metadata" (list . "backups") | nindent 2 }}
  annotations: {helm.sh/resource-policy: keep}
spec: {{- include "lockstep.claim" $backup.storage | nindent 2 }}
---
# This pod also binds the volume at once. Otherwise `helm install --wait` would wait for the first night.
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "lockstep.metadata" (list . "backups") | nindent 2 }}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {{ $files }}}
  template:
    metadata: {labels: {{ $files }}}
    spec:
      containers:
        - name: backups
          command: [sh, -c, "trap 'exit 0' TERM; sleep infinity & wait"]
          {{- include "lockstep.container" (list . "backup" $backup.resources) | nindent 10 }}
      {{- include "lockstep.pod" (list . $backup) | nindent 6 }}
        - {name: data, persistentVolumeClaim: {claimName: {{ $claim }}}}
{{- end }}
