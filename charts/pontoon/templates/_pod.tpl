{{/* Every pod of the chart comes from "pontoon.pod", so that all take the same options. */}}

{{/*
The pod options of a tool, as JSON. Takes base (nodes or routers, for the security contexts) and layers: a list of options, of which
the last are the tool's own. Lists of extras add up, and any other value replaces the one before it.
Sidecars are not inherited, because they would keep a Job from ending.
Values may be missing: "helm upgrade --reuse-values" does not add the defaults of a newer chart.
*/}}
{{- define "pontoon.podOptions" -}}
{{- $options := pick .base "podSecurityContext" "securityContext" }}
{{- range .layers }}
{{- $_ := unset $options "extraContainers" }}
{{- range $name, $value := . }}
{{- if and $value (hasPrefix "extra" $name) }}
{{- $_ := set $options $name (concat (get $options $name | default list) $value) }}
{{- else if $value }}
{{- $_ := set $options $name $value }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $options }}
{{- end }}

{{/*
A container's variables, each once: server-side apply refuses duplicates. A later one replaces an earlier one in its place, unless it
refers to other variables, which must come before it. Takes env, options.
*/}}
{{- define "pontoon.env" -}}
{{- $all := .env | default list }}
{{- with .options.jvmOptions }}
{{- $all = append $all (dict "name" "PONTOON_JAVA_OPTS" "value" .) }}
{{- end }}
{{- $names := list }}
{{- $byName := dict }}
{{- range concat $all (.options.extraEnv | default list) }}
{{- if or (not (hasKey $byName .name)) (contains "$(" (toString .value)) }}
{{- $names = append (without $names .name) .name }}
{{- end }}
{{- $_ := set $byName .name . }}
{{- end }}
{{- $unique := list }}
{{- range $names }}
{{- $unique = append $unique (get $byName .) }}
{{- end }}
{{- toYaml $unique }}
{{- end }}

{{/* The entries of a dict that are not empty, as YAML. */}}
{{- define "pontoon.fields" -}}
{{- $fields := dict }}
{{- range $name, $value := . }}
{{- if $value }}
{{- $_ := set $fields $name $value }}
{{- end }}
{{- end }}
{{- toYaml $fields }}
{{- end }}

{{/*
A pod template. Takes root, component, options, and container: its fields that are no options. Optional are env, envFrom, mounts,
volumes, data (the source of the volume at /data), spec (more fields of the pod) and isServer.
*/}}
{{- define "pontoon.pod" -}}
{{- $ := .root }}
{{- $o := .options }}
{{- $ids := $.Values.openShift | empty | ternary list (list "runAsUser" "runAsGroup" "fsGroup") }}
{{- $ofPod := deepCopy ($o.podSecurityContext | default dict) }}
{{- $ofContainer := deepCopy ($o.securityContext | default dict) }}
{{- range $ids }}
{{- $_ := list (unset $ofPod .) (unset $ofContainer .) }}
{{- end }}
{{- $mounts := concat (.mounts | default list) ($o.extraVolumeMounts | default list) }}
{{- $volumes := concat (.volumes | default list) ($o.extraVolumes | default list) }}
{{- with .data }}
{{- $mounts = prepend $mounts (dict "name" "data" "mountPath" "/data") }}
{{- $volumes = append $volumes (merge (dict "name" "data") .) }}
{{- end }}
{{- $container := dict "name" .component "image" (include "pontoon.image" $) "imagePullPolicy" $.Values.image.pullPolicy }}
{{- $_ := set $container "env" (include "pontoon.env" . | fromYamlArray) }}
{{- $_ := set $container "envFrom" (concat (.envFrom | default list) ($o.extraEnvFrom | default list)) }}
{{- $_ := set $container "resources" $o.resources }}
{{- $_ := set $container "securityContext" $ofContainer }}
{{- $_ := set $container "volumeMounts" $mounts }}
{{- $container = include "pontoon.fields" (merge (dict) .container $container) | fromYaml }}
{{- $spec := pick $o "nodeSelector" "tolerations" "affinity" "topologySpreadConstraints" "priorityClassName" "terminationGracePeriodSeconds" }}
{{- $pullSecrets := list }}
{{- range $.Values.global.imagePullSecrets }}
{{- $pullSecrets = append $pullSecrets (kindIs "map" . | ternary . (dict "name" (include "pontoon.text" .))) }}
{{- end }}
{{- $_ := set $spec "imagePullSecrets" $pullSecrets }}
{{- $_ := set $spec "securityContext" $ofPod }}
{{- $_ := set $spec "initContainers" $o.extraInitContainers }}
{{- $_ := set $spec "containers" (prepend ($o.extraContainers | default list) $container) }}
{{- $_ := set $spec "volumes" $volumes -}}
metadata:
  labels:
    {{- include "pontoon.labels" (dict "root" $ "component" .component "moreLabels" $o.podLabels "isServer" .isServer) | nindent 4 }}
  {{- with merge (dict) ($o.podAnnotations | default dict) $.Values.commonAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  automountServiceAccountToken: {{ dig "spec" "automountServiceAccountToken" false . }}
  # A service named pontoon-router would set PONTOON_ROUTER_PORT.
  enableServiceLinks: false
  {{- include "pontoon.fields" (merge $spec (omit (.spec | default dict) "automountServiceAccountToken")) | nindent 2 }}
{{- end }}

{{/*
The source of /data for a pod that writes no files by default, as JSON. It has none unless its values may name a file, because
"kubectl drain" refuses pods with an emptyDir. Takes a list of values.
*/}}
{{- define "pontoon.optionalData" -}}
{{- $files := `(?i)"data"|/data\b|(backup|audit)[._]dir|log[._-]file|file(name)?=|HeapDump|FlightRecording` }}
{{- regexMatch $files (toJson .) | ternary (dict "emptyDir" dict) dict | toJson }}
{{- end }}

{{/* The pod template of nodes or routers. Takes root, component, options, args, ports, env (text), and optionally mounts and data. */}}
{{- define "pontoon.serverPod" -}}
{{- $ := .root }}
{{- $o := deepCopy .options }}
{{- $zones := $.Values.zones | default dict }}
{{- $security := include "pontoon.security" . | fromJson }}
{{- $own := dict "matchLabels" (include "pontoon.selector" . | fromYaml) }}
{{- $_ := set $o "resources" (include "pontoon.resources" . | fromYaml) }}
{{- if not $o.affinity }}
{{- $term := dict "weight" 100 "podAffinityTerm" (dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $own) }}
{{- $_ := set $o "affinity" (dict "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list $term))) }}
{{- end }}
{{- if not $o.topologySpreadConstraints }}
{{- $otherwise := and $zones.required (eq .component "node") | empty | ternary "ScheduleAnyway" "DoNotSchedule" }}
{{- $spread := dict "maxSkew" 1 "topologyKey" "topology.kubernetes.io/zone" "whenUnsatisfiable" $otherwise "labelSelector" $own }}
{{- $_ := set $o "topologySpreadConstraints" (list $spread) }}
{{- end }}
{{- $container := dict "name" "pontoon" "ports" .ports }}
{{- if $.Values.diagnosticMode.enabled }}
{{- /* As process 1, sleep itself would ignore SIGTERM for the whole grace period. */}}
{{- $_ := set $container "command" (list "sh" "-c" "trap exit TERM; sleep infinity & wait") }}
{{- else }}
{{- $container = merge $container (dict "args" .args) (pick $o "startupProbe" "livenessProbe" "readinessProbe") }}
{{- /* A process that fails its probe would otherwise get the grace period that is meant for moving its data. */}}
{{- range compact (list $container.startupProbe $container.livenessProbe) }}
{{- if and (semverCompare ">=1.25-0" $.Capabilities.KubeVersion.Version) (not .terminationGracePeriodSeconds) }}
{{- $_ := set . "terminationGracePeriodSeconds" (min 10 ($o.terminationGracePeriodSeconds | default 10)) }}
{{- end }}
{{- end }}
{{- end }}
{{- $hasToken := or $zones.readNodes (and (eq .component "node") $.Values.rbac.create) | empty | not }}
{{- $pod := dict "root" $ "component" .component "isServer" true "options" $o "container" $container "data" .data "volumes" $security.volumes }}
{{- $_ := set $pod "spec" (dict "serviceAccountName" (include "pontoon.account" $) "automountServiceAccountToken" $hasToken) }}
{{- $_ := set $pod "env" (concat (printf "%s\n%s" (include "pontoon.settings" .) .env | fromYamlArray) $security.env) }}
{{- $_ := set $pod "mounts" (concat (.mounts | default list) $security.mounts) }}
{{- include "pontoon.pod" $pod }}
{{- end }}
