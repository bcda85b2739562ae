{{- $o := .Values.mirror | default dict }}
{{- if $o.enabled }}
{{- $mirror := dict "root" $ "component" "mirror" "name" (printf "%s-mirror" (include "pontoon.fullname" .)) }}
{{- $service := $o.service | default dict }}
apiVersion: v1
kind: Service
metadata:
  {{- include "pontoon.metadata" (merge (dict "annotations" $service.annotations) $mirror) | nindent 2 }}
spec:
  type: {{ $service.type | default "ClusterIP" }}
  {{- with $service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector:
    {{- include "pontoon.selector" $mirror | nindent 4 }}
  ports:
    - {name: mirror, port: 6390, targetPort: mirror, protocol: TCP}
{{- if dig "persistence" "enabled" true $o }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "pontoon.metadata" $mirror | nindent 2 }}
spec:
  accessModes: [ReadWriteOnce]
  {{- with dig "persistence" "storageClass" "" $o }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources: {requests: {storage: {{ dig "persistence" "size" "16Gi" $o | quote }}}}
{{- end }}
{{- $pods := list $mirror }}
{{- if dig "standby" "enabled" false $o }}
{{- $pods = append $pods (dict "root" $ "component" "standby" "name" (printf "%s-standby" (include "pontoon.fullname" .))) }}
{{- end }}
{{- range $pods }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "pontoon.metadata" . | nindent 2 }}
spec:
  replicas: {{ $.Values.diagnosticMode.enabled | ternary 0 1 }}
  # Two mirrors cannot share a directory, and two imports would flush each other's keys.
  strategy: {type: Recreate}
  # A large archive takes longer to load than the default of ten minutes.
  progressDeadlineSeconds: 86400
  selector:
    matchLabels:
      {{- include "pontoon.selector" . | nindent 6 }}
  template:
    {{- include (printf "pontoon.%sPod" .component) . | nindent 4 }}
{{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "pontoon.metadata" $mirror | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "pontoon.selector" $mirror | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: mirror}]
      {{- with .Values.networkPolicy.followers | default .Values.networkPolicy.clients }}
      from:
        {{- toYaml . | nindent 8 }}
        - podSelector:
            matchLabels:
              {{- include "pontoon.selector" (dict "root" $ "component" "standby") | nindent 14 }}
      {{- end }}
    {{- include "pontoon.commonIngress" . | nindent 4 }}
{{- end }}
{{- end }}
