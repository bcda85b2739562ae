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
  {{- $annotations := dict "pontoon.io/volume-size" $o.persistence.size "pontoon.io/values" (include "pontoon.scaling" $node) }}
  {{- /* "helm template" prints no notes. */}}
  {{- with include "pontoon.warnings" . | trim }}
  {{- $_ := set $annotations "pontoon.io/warnings" (replace "\n\n" "\n" . | printf "%s\n") }}
  {{- end }}
  {{- include "pontoon.metadata" (merge (dict "annotations" $annotations) $node) | nindent 2 }}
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
    {{- $pod := dict "args" (list "node" "--stateful-set") "ports" $ports "env" (include "pontoon.nodeEnv" .) }}
    {{- if $o.persistence.enabled }}
    {{- $_ := set $pod "mounts" (list (dict "name" "data" "mountPath" "/data")) }}
    {{- else }}
    {{- $_ := set $pod "data" (dict "emptyDir" dict) }}
    {{- end }}
    {{- include "pontoon.serverPod" (merge $pod $node) | nindent 4 }}
  {{- if $o.persistence.enabled }}
  volumeClaimTemplates:
    # The API server adds these two fields, and GitOps tools would show a difference without them.
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
        labels:
          {{- merge (dict) ($o.persistence.labels | default dict) (include "pontoon.selector" $node | fromYaml) | toYaml | nindent 10 }}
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
{{- /* One node has a budget too, because "kubectl scale" would not add it. */}}
{{- if $o.pdb.enabled }}
---
{{ include "pontoon.budget" $node }}
{{- end }}
{{- end }}
{{- define "pontoon.nodeEnv" -}}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- name: PONTOON_NODE_HOST
  value: $(POD_NAME).{{ include "pontoon.domain" . }}
{{- include "pontoon.zoneEnv" (dict "root" . "component" "node") }}
- name: PONTOON_CLUSTER_NODES
  value: {{ include "pontoon.firstNodes" (dict "root" . "count" (include "pontoon.founders" .)) | quote }}
# This name resolves to every pod, so an empty founder also finds the nodes that joined later.
- name: PONTOON_CLUSTER_SEEDS
  value: {{ include "pontoon.domain" . }}:7001
{{- if not (hasKey .Values.config "cluster.seed-wait") }}
# Every pod will start eventually, and a silent one may hold the data.
- name: PONTOON_CLUSTER_SEED_WAIT
  value: 24h
{{- end }}
{{- if not (hasKey .Values.config "node.stop-wait") }}
- name: PONTOON_NODE_STOP_WAIT
  value: 60s
{{- end }}
{{- end }}
