{{- if and .Values.networkPolicy.enabled (not (include "pontoon.onlyMirror" .)) }}
{{- $name := include "pontoon.fullname" . }}
{{- $node := dict "root" $ "component" "node" "name" (printf "%s-nodes" $name) }}
{{- $router := dict "root" $ "component" "router" "name" (printf "%s-routers" $name) }}
{{- range $one := list $node $router }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "pontoon.metadata" $one | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "pontoon.selector" $one | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    {{- if eq $one.component "node" }}
    - ports: [{port: peers}]
      from:
        {{- range $peer := list $node $router }}
        - podSelector:
            matchLabels:
              {{- include "pontoon.selector" $peer | nindent 14 }}
        {{- end }}
    {{- else }}
    {{- if include "pontoon.sentinelPort" $ }}
    - ports: [{port: sentinel}]
      from:
        - podSelector:
            matchLabels:
              {{- include "pontoon.selector" $router | nindent 14 }}
    {{- end }}
    - ports: [{port: redis}{{ if include "pontoon.httpApi" $ }}, {port: http}{{ end }}{{ if include "pontoon.sentinelPort" $ }}, {port: sentinel}{{ end }}]
      {{- with $.Values.networkPolicy.clients }}
      from:
        {{- toYaml . | nindent 8 }}
        {{- range concat (list "test" "backup" "restore" "archiver") (dig "standby" "enabled" false ($.Values.mirror | default dict) | ternary (list "standby") list) }}
        - podSelector:
            matchLabels:
              {{- include "pontoon.selector" (dict "root" $ "component" .) | nindent 14 }}
        {{- end }}
      {{- end }}
    {{- end }}
    {{- include "pontoon.commonIngress" $ | nindent 4 }}
{{- end }}
{{- end }}
{{- define "pontoon.commonIngress" -}}
- ports: [{port: http}]
  {{- with .Values.networkPolicy.monitoring }}
  from:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- with .Values.networkPolicy.extraIngress }}
{{ toYaml . }}
{{- end }}
{{- end }}
