{{- with (.Values.restore | default dict).file }}
{{- /* The names of backups sort by time. */}}
{{- $file := eq . "latest" | ternary "\"`ls /data/pontoon-*Z.rdb | tail -n 1`\"" "\"/data/$0\"" }}
{{- $command := list "sh" "-c" (printf "exec pontoon restore %s \"$@\"" $file) . }}
{{- $pod := include "pontoon.backupPod" (dict "root" $ "component" "restore" "command" $command "args" (list "--to")) }}
{{- /* A Job's pod cannot be changed, so another file or image makes another Job. */}}
{{- $name := printf "%s-restore-%s" (include "pontoon.fullname" $) (sha256sum $pod | trunc 8) }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "pontoon.metadata" (dict "root" $ "component" "restore" "name" $name) | nindent 2 }}
spec:
  # A new cluster may not serve yet. A retry is safe, because a cluster that has keys is refused.
  backoffLimit: 4
  template:
    {{- $pod | nindent 4 }}
{{- end }}
