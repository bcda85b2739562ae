{{- if not (include "pontoon.onlyMirror" .) }}
{{- $test := dict "root" $ "component" "test" "name" (printf "%s-test" (include "pontoon.fullname" .)) }}
{{- $defaults := pick .Values.routers "tolerations" "nodeSelector" }}
{{- $_ := set $defaults "resources" (include "pontoon.clientResources" (dict "root" $ "memory" "256Mi") | fromYaml) }}
{{- $pod := include "pontoon.access" . | fromJson }}
{{- $_ := set $pod "options" (include "pontoon.podOptions" (dict "base" .Values.routers "layers" (list $defaults .Values.test)) | fromJson) }}
{{- $_ := set $pod "container" (dict "name" "health" "args" (concat (list "health" "--router" (include "pontoon.address" .)) $pod.args)) }}
{{- $_ := set $pod "env" (append $pod.env (dict "name" "KUBERNETES_NODES_SERVICE" "value" (include "pontoon.domain" .))) }}
{{- $_ := set $pod "spec" (dict "restartPolicy" "Never") }}
{{- $pod = include "pontoon.pod" (merge $pod $test) | fromYaml }}
{{- $hook := dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $_ := set $test "annotations" (merge $hook ($pod.metadata.annotations | default dict)) }}
apiVersion: v1
kind: Pod
metadata:
  {{- include "pontoon.metadata" (set $test "moreLabels" $pod.metadata.labels) | nindent 2 }}
spec:
  {{- toYaml $pod.spec | nindent 2 }}
{{- end }}
