{{- $name := include "pontoon.peerSecret" . }}
{{- if and $name (not .Values.peerSecret.existingSecret) (not (include "pontoon.onlyMirror" .)) }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "pontoon.metadata" (dict "root" $ "component" "peers" "name" $name) | nindent 2 }}
data:
  secret: {{ lookup "v1" "Secret" .Release.Namespace $name | dig "data" "secret" (randAlphaNum 48 | b64enc) }}
{{- end }}
