{{- if .Values.backup.enabled }}
{{- $o := .Values.backup }}
{{- $backup := dict "root" $ "component" "backup" "name" (printf "%s-backup" (include "pontoon.fullname" .)) }}
apiVersion: {{ semverCompare ">=1.21-0" .Capabilities.KubeVersion.Version | ternary "batch/v1" "batch/v1beta1" }}
kind: CronJob
metadata:
  {{- include "pontoon.metadata" $backup | nindent 2 }}
spec:
  schedule: {{ $o.schedule | quote }}
  concurrencyPolicy: Forbid
  suspend: {{ .Values.diagnosticMode.enabled }}
  jobTemplate:
    spec:
      activeDeadlineSeconds: {{ int $o.activeDeadlineSeconds }}
      template:
        {{- $args := list "backup" "/data" "--keep" (int $o.keep | toString) "--from" }}
        {{- include "pontoon.backupPod" (dict "root" $ "component" "backup" "args" $args "layers" (list $o)) | nindent 8 }}
{{- end }}
