{{- $o := .Values.restore | default dict }}
{{- $pod := "" }}
{{- with $o.file }}
{{- /* The names of backups sort by time. */}}
{{- $file := eq . "latest" | ternary "\"`ls /data/pontoon-*Z.rdb | tail -n 1`\"" "\"/data/$0\"" }}
{{- $command := list "sh" "-c" (printf "exec pontoon restore %s \"$@\"" $file) . }}
{{- $pod = include "pontoon.backupPod" (dict "root" $ "component" "restore" "command" $command "args" (list "--wait=1h" "--to") "layers" (list $.Values.backup $o)) }}
{{- end }}
{{- if include "pontoon.restoresArchive" . }}
{{- $args := list "restore" (replace "$" "$$" ((.Values.archive | default dict).url | default "")) "--temp-dir" "/data" "--wait=1h" }}
{{- range $flag, $value := dict "--timeline" $o.timeline "--at" $o.at "--before-flush" $o.beforeFlush }}
{{- $args = empty $value | ternary $args (concat $args (list $flag (include "pontoon.text" $value))) }}
{{- end }}
{{- range $flag, $value := dict "--accept-loss" $o.acceptLoss "--shift-ttls" $o.shiftTtls }}
{{- $args = empty $value | ternary $args (append $args $flag) }}
{{- end }}
{{- $pod = include "pontoon.replayPod" (dict "root" $ "component" "restore" "args" $args "connects" true "own" $o) }}
{{- end }}
{{- if $pod }}
{{- /* A Job's pod cannot be changed, so another file or image makes another Job. */}}
{{- $name := printf "%s-restore-%s" (include "pontoon.fullname" $) (sha256sum $pod | trunc 8) }}
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "pontoon.metadata" (dict "root" $ "component" "restore" "name" $name) | nindent 2 }}
spec:
  # The pod waits for a new cluster by itself. A retry is safe, because a cluster that has keys is refused.
  backoffLimit: 4
  template:
    {{- $pod | nindent 4 }}
{{- end }}
