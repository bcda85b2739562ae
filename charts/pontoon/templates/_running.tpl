{{/* What an upgrade keeps of the running release. "helm template" sees no cluster, and renders the values as they are. */}}

{{/* The StatefulSet or Deployment as it runs, as JSON; {} if there is none. Takes root, component. */}}
{{- define "pontoon.running" -}}
{{- $name := printf "%s-%ss" (include "pontoon.fullname" .root) .component }}
{{- $kind := eq .component "node" | ternary "StatefulSet" "Deployment" }}
{{- if .root.Release.IsUpgrade }}{{ lookup "apps/v1" $kind .root.Release.Namespace $name | toJson }}{{ else }}{}{{ end }}
{{- end }}

{{/* The release whose objects or leftover claims have a base name; empty if there is none. Takes root, name. */}}
{{- define "pontoon.owner" -}}
{{- /* Only a real cluster lists kinds. Without one, nothing is asked. */}}
{{- if .root.Capabilities.APIVersions.Has "v1/Service" }}
{{- $found := lookup "v1" "Service" .root.Release.Namespace (printf "%s-metrics" .name) }}
{{- $found = $found | default (lookup "v1" "PersistentVolumeClaim" .root.Release.Namespace (printf "data-%s-nodes-0" .name)) }}
{{- dig "metadata" "labels" "app.kubernetes.io/instance" "" $found }}
{{- end }}
{{- end }}

{{/* The number of founders. It never grows in a running release, whose new pods must join the cluster instead of founding one. */}}
{{- define "pontoon.founders" -}}
{{- $count := int .Values.nodes.founders }}
{{- range include "pontoon.runningContainer" (dict "root" . "component" "node") | fromJson | dig "env" list }}
{{- if and (eq .name "PONTOON_CLUSTER_NODES") .value }}
{{- $count = min $count (splitList "," .value | len) }}
{{- end }}
{{- end }}
{{- $count }}
{{- end }}

{{/* The container of nodes or routers as it runs, as JSON; {} if there is none. Takes root, component. */}}
{{- define "pontoon.runningContainer" -}}
{{- $running := include "pontoon.running" . | fromJson }}
{{- $containers := dig "spec" "template" "spec" "containers" list $running }}
{{- if and (not $running) .root.Release.IsUpgrade (eq .component "node") }}
{{- $containers = lookup "v1" "Pod" .root.Release.Namespace (printf "%s-nodes-0" (include "pontoon.fullname" .root)) | dig "spec" "containers" list }}
{{- end }}
{{- first $containers | default dict | toJson }}
{{- end }}

{{/* The annotation by which the next upgrade sees whether the value "replicas" has changed. Takes options. */}}
{{- define "pontoon.scaling" -}}
replicas: {{ dig "autoscaling" "enabled" false .options | ternary "auto" (int .options.replicas) }}
{{- end }}

{{/* The number of pods: the running number, so that "kubectl scale" lasts, unless the value has changed. Takes root, component, options. */}}
{{- define "pontoon.replicas" -}}
{{- $count := int .options.replicas }}
{{- $running := include "pontoon.running" . | fromJson }}
{{- if $running }}
{{- $before := dig "metadata" "annotations" "pontoon.io/values" "" $running }}
{{- $keep := eq $before (include "pontoon.scaling" .) }}
{{- if not $before }}
{{- /* An earlier chart left no annotation. The API server records who set the field last. */}}
{{- range dig "metadata" "managedFields" list $running }}
{{- if and (hasPrefix "kubectl" (toString .manager)) (hasKey (dig "fieldsV1" "f:spec" dict .) "f:replicas") }}
{{- $keep = true }}
{{- end }}
{{- end }}
{{- end }}
{{- if $keep }}
{{- $count = int $running.spec.replicas }}
{{- end }}
{{- else if and .root.Release.IsUpgrade (eq .component "node") }}
{{- /* The StatefulSet was deleted with --cascade=orphan: the new one adopts all its pods. */}}
{{- $prefix := printf "%s-nodes-" (include "pontoon.fullname" .root) }}
{{- range (lookup "v1" "Pod" .root.Release.Namespace "").items }}
{{- if and (regexMatch (printf "^%s[0-9]+$" $prefix) .metadata.name) (not .metadata.deletionTimestamp) }}
{{- $count = max $count (trimPrefix $prefix .metadata.name | atoi | add1) }}
{{- end }}
{{- end }}
{{- end }}
{{- $count }}
{{- end }}

{{/*
A container's resources, as YAML. The defaults are not in values.yaml, where Helm would merge them with a user's and could put a request above
its limit. Pods that already run without a memory limit get no default: their data might not fit. Takes root, component, options.
*/}}
{{- define "pontoon.resources" -}}
{{- $container := include "pontoon.runningContainer" . | fromJson }}
{{- if .options.resources }}
{{- toYaml .options.resources }}
{{- else if and $container (not (dig "resources" "limits" "memory" "" $container)) }}
{}
{{- else if eq .component "node" }}
requests: {cpu: 200m, memory: 1Gi}
limits: {memory: 1Gi}
{{- else }}
requests: {cpu: 200m, memory: 256Mi}
limits: {memory: 1Gi}
{{- end }}
{{- end }}

{{/*
The default resources of a backup, its restore or the test, as YAML. Their limits are the routers', since the same values pass through
both, and since a quota that admits routers then admits them too. Takes root, and optionally memory: another limit.
*/}}
{{- define "pontoon.clientResources" -}}
{{- $routers := include "pontoon.resources" (dict "root" .root "component" "router" "options" .root.Values.routers) | fromYaml }}
{{- $limits := pick ($routers.limits | default dict) "cpu" "memory" }}
{{- with .memory }}
{{- $_ := set $limits "memory" . }}
{{- end }}
{{- include "pontoon.fields" (dict "requests" (dict "cpu" "50m" "memory" "128Mi") "limits" $limits) }}
{{- end }}
