{{- if not (include "pontoon.onlyMirror" .) }}
{{- $test := dict "root" $ "component" "test" "name" (printf "%s-test" (include "pontoon.fullname" .)) }}
{{- $access := include "pontoon.access" . | fromJson }}
apiVersion: v1
kind: Pod
metadata:
  {{- include "pontoon.metadata" (merge (dict "annotations" (dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded")) $test) | nindent 2 }}
spec:
  restartPolicy: Never
  enableServiceLinks: false
  automountServiceAccountToken: false
  {{- include "pontoon.pullSecrets" . | nindent 2 }}
  {{- with .Values.routers.podSecurityContext }}
  securityContext:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  volumes: {{ toJson $access.volumes }}
  containers:
    - name: health
      image: {{ include "pontoon.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      args: [health, --router, {{ include "pontoon.address" . | quote }}{{ range $access.args }}, {{ quote . }}{{ end }}]
      volumeMounts: {{ toJson $access.mounts }}
      {{- with .Values.routers.securityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
