{{- if not (include "pontoon.onlyMirror" .) }}
{{- $o := .Values.routers }}
{{- $name := printf "%s-routers" (include "pontoon.fullname" .) }}
{{- $router := dict "root" $ "component" "router" "name" $name "options" $o }}
{{- $replicas := include "pontoon.replicas" $router | int }}
apiVersion: v1
kind: Service
metadata:
  {{- include "pontoon.metadata" (merge (dict "name" (include "pontoon.fullname" .) "annotations" $o.service.annotations) $router) | nindent 2 }}
spec:
  type: {{ $o.service.type }}
  {{- with $o.service.loadBalancerClass }}
  loadBalancerClass: {{ . }}
  {{- end }}
  {{- with $o.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $o.service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  {{- with $o.service.trafficDistribution }}
  trafficDistribution: {{ . }}
  {{- end }}
  selector:
    {{- include "pontoon.selector" $router | nindent 4 }}
  ports:
    - {name: redis, port: {{ $o.service.port }}, targetPort: redis, protocol: TCP}
    {{- if include "pontoon.httpApi" . }}
    - {name: http, port: {{ $o.service.httpPort | default 8080 }}, targetPort: http, protocol: TCP}
    {{- end }}
    {{- with include "pontoon.sentinelPort" . }}
    - {name: sentinel, port: {{ . }}, targetPort: sentinel, protocol: TCP}
    {{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "pontoon.metadata" (merge (dict "annotations" (dict "pontoon.io/values" (include "pontoon.scaling" $router))) $router) | nindent 2 }}
spec:
  {{- if not $o.autoscaling.enabled }}
  replicas: {{ $replicas }}
  {{- end }}
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels:
      {{- include "pontoon.selector" $router | nindent 6 }}
  template:
    {{- $ports := list (dict "name" "redis" "containerPort" 6379 "protocol" "TCP") (dict "name" "http" "containerPort" 8080 "protocol" "TCP") }}
    {{- with include "pontoon.sentinelPort" . }}
    {{- $ports = append $ports (dict "name" "sentinel" "containerPort" (atoi .) "protocol" "TCP") }}
    {{- end }}
    {{- $data := include "pontoon.optionalData" (list .Values.config $o) | fromJson }}
    {{- include "pontoon.serverPod" (merge (dict "args" (list "router") "ports" $ports "data" $data "env" (include "pontoon.routerEnv" .)) $router) | nindent 4 }}
{{- if and $o.pdb.enabled (or $o.autoscaling.enabled (gt $replicas 1)) }}
---
{{ include "pontoon.budget" $router }}
{{- end }}
{{- if $o.autoscaling.enabled }}
---
apiVersion: {{ semverCompare ">=1.23-0" .Capabilities.KubeVersion.Version | ternary "autoscaling/v2" "autoscaling/v2beta2" }}
kind: HorizontalPodAutoscaler
metadata:
  {{- include "pontoon.metadata" $router | nindent 2 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: {{ $name }}}
  minReplicas: {{ $o.autoscaling.minReplicas }}
  maxReplicas: {{ $o.autoscaling.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: {type: Utilization, averageUtilization: {{ $o.autoscaling.targetCPUUtilizationPercentage }}}
{{- end }}
{{- end }}
{{- define "pontoon.routerEnv" -}}
- name: PONTOON_CLUSTER_NODES
  value: {{ include "pontoon.routerSeeds" . | quote }}
{{- include "pontoon.zoneEnv" (dict "root" . "component" "router") }}
{{- with include "pontoon.sentinelHosts" . }}
- name: PONTOON_SENTINEL_ANNOUNCE_HOST
  value: {{ quote . }}
{{- end }}
{{- range $name, $value := .Values.options }}
- name: PONTOON_OPTIONS_{{ $name | upper | replace "-" "_" }}
  value: {{ include "pontoon.text" $value | replace "$" "$$" | quote }}
{{- end }}
{{- if not (hasKey .Values.config "router.stop-delay") }}
- name: PONTOON_ROUTER_STOP_DELAY
  value: 10s
{{- end }}
{{- end }}
