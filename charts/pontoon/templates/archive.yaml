{{- $o := .Values.archive | default dict }}
{{- if $o.enabled }}
{{- /* The alert ArchiverMissing finds the release by this name. */}}
{{- $archiver := dict "root" $ "component" "archiver" "name" (printf "%s-archiver" (include "pontoon.fullname" .)) }}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "pontoon.metadata" $archiver | nindent 2 }}
spec:
  replicas: {{ .Values.diagnosticMode.enabled | ternary 0 1 }}
  # A starting archiver replaces the previous one, so two pods would keep replacing each other.
  strategy: {type: Recreate}
  selector:
    matchLabels:
      {{- include "pontoon.selector" $archiver | nindent 6 }}
  template:
    {{- include "pontoon.archiverPod" $archiver | nindent 4 }}
{{- with dig "verifySchedule" "0 5 * * 0" $o }}
{{- /* The alert ArchiveVerifyFailed finds the release by this name. */}}
{{- $verify := dict "root" $ "component" "verify" "name" (printf "%s-verify" (include "pontoon.fullname" $)) }}
---
apiVersion: {{ semverCompare ">=1.21-0" $.Capabilities.KubeVersion.Version | ternary "batch/v1" "batch/v1beta1" }}
kind: CronJob
metadata:
  {{- include "pontoon.metadata" $verify | nindent 2 }}
spec:
  schedule: {{ quote . }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      # A hung verification must fail, and not block the next.
      activeDeadlineSeconds: 86400
      template:
        {{- $args := list "archive" "verify" "--replay" "--temp-dir" "/data" }}
        {{- include "pontoon.replayPod" (merge (dict "args" $args "own" $o.verify) $verify) | nindent 8 }}
{{- end }}
{{- end }}
