{{/*
The pod template of the archiver, a verification or a restore from the archive. Takes root, component, args, and "replays" if it
replays logs, which needs a node's memory and scratch space. With "connects", the routers' address and the login follow the arguments.
The mirror's pods also give "options" in the place of the archive's values, "container" (more fields, as YAML) and "claim" (for /data).
Values may be missing: "helm upgrade --reuse-values" does not add the defaults of a newer chart.
*/}}
{{- define "pontoon.archivePod" -}}
{{- $ := .root }}
{{- $o := .options | default $.Values.archive | default dict }}
{{- $access := .connects | ternary (include "pontoon.access" $ | fromJson) (dict "args" list "mounts" list "volumes" list) }}
{{- $env := list }}
{{- with $o.url }}
{{- $env = list (dict "name" "PONTOON_ARCHIVE_URL" "value" (replace "$" "$$" .)) }}
{{- end }}
{{- range $name, $value := $o.config }}
{{- $variable := printf "PONTOON_ARCHIVE_%s" (trimPrefix "archive." $name | upper | replace "-" "_") }}
{{- $env = append $env (dict "name" $variable "value" (include "pontoon.text" $value | replace "$" "$$")) }}
{{- end }}
{{- $mounts := concat (list (dict "name" "data" "mountPath" "/data")) $access.mounts ($o.extraVolumeMounts | default list) }}
{{- $volumes := concat $access.volumes ($o.extraVolumes | default list) }}
{{- with $o.keySecret }}
{{- $env = append $env (dict "name" "PONTOON_ARCHIVE_KEY_FILE" "value" "/etc/pontoon/archive-key") }}
{{- $mounts = append $mounts (dict "name" "archive-key" "mountPath" "/etc/pontoon/archive-key" "readOnly" true) }}
{{- $volumes = append $volumes (dict "name" "archive-key" "secret" (dict "secretName" .)) }}
{{- end }}
{{- $resources := $o.resources | default (fromYaml "{requests: {cpu: 200m, memory: 512Mi}, limits: {memory: 640Mi}}") }}
{{- $scratch := dict }}
{{- if .replays }}
{{- $resources = deepCopy ($.Values.nodes.resources | default (fromYaml "{requests: {cpu: 200m, memory: 1Gi}, limits: {memory: 1Gi}}")) }}
{{- with ($.Values.restore | default dict).scratchSize }}
{{- $scratch = dict "sizeLimit" . }}
{{- $resources = mergeOverwrite $resources (dict "requests" (dict "ephemeral-storage" .) "limits" (dict "ephemeral-storage" .)) }}
{{- end }}
{{- end -}}
metadata:
  labels:
    {{- include "pontoon.labels" . | nindent 4 }}
spec:
  restartPolicy: {{ .replays | ternary "Never" "Always" }}
  enableServiceLinks: false
  {{- with $o.serviceAccount }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  automountServiceAccountToken: false
  {{- include "pontoon.pullSecrets" $ | nindent 2 }}
  securityContext: {{ toJson $.Values.nodes.podSecurityContext }}
  nodeSelector: {{ toJson ($o.nodeSelector | default dict) }}
  tolerations: {{ toJson ($o.tolerations | default list) }}
  containers:
    - name: {{ .component }}
      image: {{ include "pontoon.image" $ }}
      imagePullPolicy: {{ $.Values.image.pullPolicy }}
      args: {{ concat .args (.connects | ternary (list "--server" (include "pontoon.address" $)) list) $access.args | toJson }}
      env: {{ concat $env ($o.extraEnv | default list) | toJson }}
      {{- with $o.credentialsSecret }}
      envFrom: [{secretRef: {name: {{ quote . }}}}]
      {{- end }}
      {{- with .container }}
      {{- . | nindent 6 }}
      {{- end }}
      resources: {{ toJson $resources }}
      securityContext: {{ toJson $.Values.nodes.securityContext }}
      volumeMounts: {{ toJson $mounts }}
  {{- $data := empty .claim | ternary (dict "emptyDir" $scratch) (dict "persistentVolumeClaim" (dict "claimName" .claim)) }}
  volumes: {{ append $volumes (set $data "name" "data") | toJson }}
{{- end }}

{{/* "true" if the values ask for a restore from the archive. */}}
{{- define "pontoon.restoresArchive" -}}
{{- with .Values.restore }}{{ if or .timeline .at .beforeFlush }}true{{ end }}{{ end }}
{{- end }}
