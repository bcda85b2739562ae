{{/*
The pod template of a backup or a restore, with the backups' claim at /data. Takes root, component, args, layers (of pod options), and
optionally command. The routers' address and the login follow the arguments.
*/}}
{{- define "pontoon.backupPod" -}}
{{- $ := .root }}
{{- $claim := required "backup.existingClaim is empty: make a PersistentVolumeClaim for backups and name it here, so that they outlive the release" $.Values.backup.existingClaim }}
{{- $defaults := dict "resources" (include "pontoon.clientResources" (dict "root" $) | fromYaml) }}
{{- $pod := include "pontoon.access" $ | fromJson }}
{{- $_ := set $pod "options" (include "pontoon.podOptions" (dict "base" $.Values.nodes "layers" (prepend .layers $defaults)) | fromJson) }}
{{- $_ := set $pod "container" (dict "command" .command "args" (concat .args (list (include "pontoon.address" $)) $pod.args)) }}
{{- $_ := set $pod "data" (dict "persistentVolumeClaim" (dict "claimName" $claim)) }}
{{- $_ := set $pod "spec" (dict "restartPolicy" "Never") }}
{{- include "pontoon.pod" (merge $pod (pick . "root" "component")) }}
{{- end }}
