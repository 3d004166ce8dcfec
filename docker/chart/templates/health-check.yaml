{{- /*
Refuses an upgrade that would restart pods, unless the cluster is healthy. `helm upgrade --no-hooks` skips the check.

A rollout of a parallel StatefulSet does not wait for pods with lower numbers, and disruption budgets do not limit it. So it
would stop a second data node while the first is down. Changes that restart no pod, such as `replicas` and `hold`, are not
checked, because they are needed to repair a cluster.
*/}}
{{- $restartsPods := false }}
{{- range list "node" "gateway" }}
  {{- $running := lookup "apps/v1" "StatefulSet" $.Release.Namespace (print (include "lockstep.name" $) "-" .) }}
  {{- $checksum := include "lockstep.podTemplate" (list $ .) | sha256sum }}
  {{- if ne $checksum (dig "metadata" "annotations" "checksum/pods" "" $running) }}
    {{- $restartsPods = true }}
  {{- end }}
{{- end }}
{{- if and .Release.IsUpgrade $restartsPods }}
apiVersion: batch/v1
kind: Job
metadata: {{- include "lockstep.metadata" (list . "health-check") | nindent 2 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 1
  template:
    metadata:
      labels: {{- include "lockstep.selector" (list . "health-check") | nindent 8 }}
    spec:
      restartPolicy: Never
      containers:
        - name: health-check
          command:
            - sh
            - -c
            - |
              lockstep status && exit
              echo "The upgrade was refused, because the cluster is not healthy. To upgrade anyway, add --no-hooks."
              exit 1
          {{- include "lockstep.container" (list . "backup" .Values.backup.resources) | nindent 10 }}
      {{- include "lockstep.pod" (list . .Values.backup) | nindent 6 }}
        - {name: data, emptyDir: {}}
{{- end }}
