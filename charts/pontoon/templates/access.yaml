{{- if not (include "pontoon.onlyMirror" .) }}
{{- $name := include "pontoon.fullname" . }}
{{- $all := dict "root" $ "component" "node" "name" $name }}
{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "pontoon.metadata" (merge (dict "name" (include "pontoon.account" .) "annotations" .Values.serviceAccount.annotations) $all) | nindent 2 }}
automountServiceAccountToken: false
{{- end }}
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "pontoon.metadata" $all | nindent 2 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ $name }}-nodes]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "pontoon.metadata" $all | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "pontoon.account" . | quote }}, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
{{- if and (.Values.zones | default dict).readNodes .Values.rbac.create }}
{{- /* These objects belong to no namespace, so their name contains the release's. */}}
{{- $global := printf "%s:%s:zones" .Release.Namespace $name }}
{{- $metadata := omit (include "pontoon.metadata" (merge (dict "name" $global) $all) | fromYaml) "namespace" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- toYaml $metadata | nindent 2 }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- toYaml $metadata | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $global }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "pontoon.account" . | quote }}, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
{{- end }}
