{{- if not (include "pontoon.onlyMirror" .) }}
{{- $o := .Values.nodes }}
{{- $name := printf "%s-nodes" (include "pontoon.fullname" .) }}
{{- $node := dict "root" $ "component" "node" "name" $name "options" $o }}
{{- $replicas := include "pontoon.replicas" $node | int }}
apiVersion: v1
kind: Service
metadata:
  {{- include "pontoon.metadata" $node | nindent 2 }}
spec:
  clusterIP: None
  # Nodes find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "pontoon.selector" $node | nindent 4 }}
  ports:
    - {name: peers, port: 7001, targetPort: peers, protocol: TCP}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- /* The size as it was typed, for validate.yaml: Kubernetes rewrites quantities. */}}
  {{- include "pontoon.metadata" (merge (dict "annotations" (dict "pontoon.io/volume-size" $o.persistence.size "pontoon.io/values" (include "pontoon.scaling" $node))) $node) | nindent 2 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ $replicas }}
  # With ordered starts, a cluster that is completely down would never recover, because the first pod waits for the others.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "pontoon.selector" $node | nindent 6 }}
  {{- if and $o.persistence.enabled (semverCompare ">=1.27-0" .Capabilities.KubeVersion.Version) }}
  persistentVolumeClaimRetentionPolicy:
    {{- toYaml $o.persistentVolumeClaimRetentionPolicy | nindent 4 }}
  {{- end }}
  template:
    {{- $ports := list (dict "name" "peers" "containerPort" 7001 "protocol" "TCP") (dict "name" "http" "containerPort" 8080 "protocol" "TCP") }}
    {{- $volumes := $o.persistence.enabled | ternary list (list (dict "name" "data" "emptyDir" dict)) }}
    {{- include "pontoon.pod" (merge (dict "args" (list "node" "--stateful-set") "ports" $ports "volumes" $volumes "env" (include "pontoon.nodeEnv" .)) $node) | nindent 4 }}
  {{- if $o.persistence.enabled }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          {{- include "pontoon.selector" $node | nindent 10 }}
          {{- with $o.persistence.labels }}
          {{- toYaml . | nindent 10 }}
          {{- end }}
        {{- with $o.persistence.annotations }}
        annotations:
          {{- toYaml . | nindent 10 }}
        {{- end }}
      spec:
        accessModes:
          {{- toYaml $o.persistence.accessModes | nindent 10 }}
        {{- with $o.persistence.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests:
            storage: {{ $o.persistence.size }}
  {{- end }}
{{- if and $o.pdb.enabled (gt $replicas 1) }}
---
{{ include "pontoon.budget" $node }}
{{- end }}
{{- end }}
{{- define "pontoon.nodeEnv" -}}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- name: PONTOON_NODE_HOST
  value: $(POD_NAME).{{ include "pontoon.domain" . }}
{{- if not (hasKey .Values.config "node.zone") }}
# Kubernetes 1.35 and later copy the zone label from the machine. On older versions, set it in nodes.podLabels.
- name: PONTOON_NODE_ZONE
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
{{- end }}
- name: PONTOON_CLUSTER_NODES
  value: {{ include "pontoon.founders" . | quote }}
- name: PONTOON_CLUSTER_SEEDS
  value: {{ include "pontoon.domain" . }}:7001
{{- if not (hasKey .Values.config "node.stop-wait") }}
- name: PONTOON_NODE_STOP_WAIT
  value: 60s
{{- end }}
{{- end }}
