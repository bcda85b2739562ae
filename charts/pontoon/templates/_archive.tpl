{{/*
The pod template of a tool that opens an archive. Takes root, component, archive (its values), options and container. With "connects",
the routers' address and the login follow the arguments. Optional are restartPolicy, and env, mounts, volumes and data as for "pontoon.pod".
*/}}
{{- define "pontoon.archivePod" -}}
{{- $ := .root }}
{{- $archive := .archive }}
{{- $pod := dict "env" list "envFrom" list "mounts" list "volumes" list }}
{{- $container := deepCopy .container }}
{{- if .connects }}
{{- $pod = include "pontoon.access" $ | fromJson }}
{{- $_ := set $container "args" (concat $container.args (list "--server" (include "pontoon.address" $)) $pod.args) }}
{{- end }}
{{- $env := concat $pod.env (.env | default list) }}
{{- $mounts := concat $pod.mounts (.mounts | default list) }}
{{- $volumes := concat $pod.volumes (.volumes | default list) }}
{{- with $archive.url }}
{{- $env = append $env (dict "name" "PONTOON_ARCHIVE_URL" "value" (replace "$" "$$" .)) }}
{{- end }}
{{- range $name, $value := $archive.config }}
{{- $variable := printf "PONTOON_ARCHIVE_%s" (trimPrefix "archive." $name | upper | replace "-" "_") }}
{{- $env = append $env (dict "name" $variable "value" (include "pontoon.text" $value | replace "$" "$$")) }}
{{- end }}
{{- with $archive.keySecret }}
{{- $env = append $env (dict "name" "PONTOON_ARCHIVE_KEY_FILE" "value" "/etc/pontoon/archive-key") }}
{{- $mounts = append $mounts (dict "name" "archive-key" "mountPath" "/etc/pontoon/archive-key" "readOnly" true) }}
{{- $volumes = append $volumes (dict "name" "archive-key" "secret" (dict "secretName" .)) }}
{{- end }}
{{- with $archive.credentialsSecret }}
{{- $_ := set $pod "envFrom" (append $pod.envFrom (dict "secretRef" (dict "name" .))) }}
{{- end }}
{{- $spec := dict "restartPolicy" (.restartPolicy | default "Always") "serviceAccountName" $archive.serviceAccount }}
{{- $own := dict "container" $container "env" $env "envFrom" $pod.envFrom "mounts" $mounts "volumes" $volumes "spec" $spec }}
{{- include "pontoon.pod" (merge $own (pick . "root" "component" "options" "data")) }}
{{- end }}

{{/* The pod template of the archiver. Takes root, component. */}}
{{- define "pontoon.archiverPod" -}}
{{- $archive := .root.Values.archive }}
{{- $defaults := fromYaml "resources: {requests: {cpu: 200m, memory: 512Mi}, limits: {memory: 640Mi}}" }}
{{- $options := include "pontoon.podOptions" (dict "base" .root.Values.nodes "layers" (list $defaults $archive)) | fromJson }}
{{- $pod := dict "archive" $archive "options" $options "connects" true "container" (dict "args" (list "archive" "run")) }}
{{- $_ := set $pod "data" (include "pontoon.optionalData" (list (omit $archive "url" "verify")) | fromJson) }}
{{- include "pontoon.archivePod" (merge $pod .) }}
{{- end }}

{{/*
The pod template of a verification or a restore from the archive. They replay logs, which needs a node's memory and scratch space.
Takes root, component, args, own (its options), and optionally connects.
*/}}
{{- define "pontoon.replayPod" -}}
{{- $ := .root }}
{{- $archive := $.Values.archive | default dict }}
{{- $layers := list (include "pontoon.nodeSized" $ | fromYaml) (omit $archive "resources") .own }}
{{- $options := include "pontoon.podOptions" (dict "base" $.Values.nodes "layers" $layers) | fromJson }}
{{- $scratch := dict }}
{{- with ($.Values.restore | default dict).scratchSize }}
{{- $scratch = dict "sizeLimit" . }}
{{- $_ := mergeOverwrite $options.resources (dict "requests" (dict "ephemeral-storage" .) "limits" (dict "ephemeral-storage" .)) }}
{{- end }}
{{- $pod := dict "archive" $archive "options" $options "container" (dict "args" .args) "restartPolicy" "Never" "data" (dict "emptyDir" $scratch) }}
{{- include "pontoon.archivePod" (merge $pod .) }}
{{- end }}

{{/* Pod options with the resources of a node, as YAML. */}}
{{- define "pontoon.nodeSized" -}}
resources: {{ .Values.nodes.resources | default (fromYaml "{requests: {cpu: 200m, memory: 1Gi}, limits: {memory: 1Gi}}") | toJson }}
{{- end }}

{{/* "true" if the values ask for a restore from the archive. */}}
{{- define "pontoon.restoresArchive" -}}
{{- with .Values.restore }}{{ if or .timeline .at .beforeFlush }}true{{ end }}{{ end }}
{{- end }}
