{{- define "pontoon.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" }}
{{- end }}

{{/* The base name before it is shortened. The name of a Service begins with a letter and has no dots. */}}
{{- define "pontoon.longName" -}}
{{- $name := include "pontoon.name" . }}
{{- $full := .Values.fullnameOverride | default (contains $name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $name)) }}
{{- regexReplaceAll "^([0-9])" (replace "." "-" $full) "r${1}" }}
{{- end }}

{{/*
The base name of all objects. It has at most 40 characters, because pods add "-nodes-123" and a revision's hash. A name that is cut to
another release's ends in a hash instead. All other names must stay as they are, because running releases have claims under them.
*/}}
{{- define "pontoon.fullname" -}}
{{- $long := include "pontoon.longName" . }}
{{- $cut := $long | trunc 40 | trimSuffix "-" }}
{{- if or (eq $cut $long) .Values.fullnameOverride }}
{{- $cut }}
{{- else }}
{{- /* The result is cached, because each lookup is a request to the API server. */}}
{{- if not .Values.cachedName }}
{{- $hashed := printf "%s-%s" ($long | trunc 31 | trimSuffix "-") (sha256sum $long | trunc 8) }}
{{- $owner := include "pontoon.owner" (dict "root" . "name" $cut) }}
{{- $isTaken := and $owner (ne $owner .Release.Name) }}
{{- $_ := set .Values "cachedName" (or $isTaken (include "pontoon.owner" (dict "root" . "name" $hashed)) | empty | ternary $cut $hashed) }}
{{- end }}
{{- .Values.cachedName }}
{{- end }}
{{- end }}

{{/* The selector labels. They are minimal, because a selector cannot be changed later. Takes (dict "root" $ "component" …). */}}
{{- define "pontoon.selector" -}}
app.kubernetes.io/name: {{ include "pontoon.name" .root | quote }}
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{/* All labels, each once. Those of the user replace the chart's, except the selector's. Takes root, component, and optionally moreLabels. */}}
{{- define "pontoon.labels" -}}
{{- $labels := dict "app.kubernetes.io/version" .root.Chart.AppVersion }}
{{- /* A new version of the chart alone must not restart nodes or routers. */}}
{{- if not .isServer }}
{{- $_ := set $labels "app.kubernetes.io/managed-by" .root.Release.Service }}
{{- $_ := set $labels "helm.sh/chart" (printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_") }}
{{- end }}
{{- range list .root.Values.commonLabels .moreLabels (include "pontoon.selector" . | fromYaml) }}
{{- range $name, $value := . }}
{{- $_ := set $labels $name $value }}
{{- end }}
{{- end }}
{{- toYaml $labels }}
{{- end }}

{{/* Name, labels and annotations of an object. Takes "name", "annotations" and "moreLabels", too. */}}
{{- define "pontoon.metadata" -}}
name: {{ quote .name }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- include "pontoon.labels" . | nindent 2 }}
{{- with merge (dict) (.annotations | default dict) .root.Values.commonAnnotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "pontoon.image" -}}
{{- $registry := .Values.global.imageRegistry | default .Values.image.registry }}
{{- $place := $registry | empty | ternary .Values.image.repository (printf "%s/%s" $registry .Values.image.repository) }}
{{- if .Values.image.digest }}{{ $place }}@{{ .Values.image.digest }}
{{- else }}{{ $place }}:{{ include "pontoon.text" (.Values.image.tag | default .Chart.AppVersion) }}{{ end }}
{{- end }}

{{- define "pontoon.account" -}}
{{- .Values.serviceAccount.name | default (.Values.serviceAccount.create | ternary (include "pontoon.fullname" .) "default") }}
{{- end }}

{{/* The DNS domain of the nodes' pods. */}}
{{- define "pontoon.domain" -}}
{{ include "pontoon.fullname" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The first pods, in the format of cluster.nodes. Takes root, count. */}}
{{- define "pontoon.firstNodes" -}}
{{- $ := .root }}
{{- $list := list }}
{{- range $i := until (int .count) }}
{{- $list = append $list (printf "%d@%s-nodes-%d.%s:7001" (add1 $i) (include "pontoon.fullname" $) $i (include "pontoon.domain" $)) }}
{{- end }}
{{- join "," $list }}
{{- end }}

{{/*
The routers' cluster.nodes. It must not depend on the number of pods, or scaling would restart the routers. So it has the pods that a
cluster with replicas always has, and then the Service's name, which resolves to every pod. Any node can send a router its first map.
*/}}
{{- define "pontoon.routerSeeds" -}}
{{- $count := max 3 (include "pontoon.founders" .) }}
{{- include "pontoon.firstNodes" (dict "root" . "count" $count) }},{{ add1 $count }}@{{ include "pontoon.domain" . }}:7001
{{- end }}

{{/* The variables that give a node or router its zone, unless config does. Takes root, component. */}}
{{- define "pontoon.zoneEnv" -}}
{{- if not (hasKey .root.Values.config (printf "%s.zone" .component)) }}
# Kubernetes 1.35 and later copy this label from the machine.
- name: PONTOON_{{ upper .component }}_ZONE
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
{{- if (.root.Values.zones | default dict).readNodes }}
- name: KUBERNETES_ZONE_OF_NODE
  valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
{{- end }}
{{- end }}
{{- end }}

{{/* A value of config as text. YAML gives every number as a float, which would print with an exponent. */}}
{{- define "pontoon.text" -}}
{{- if and (kindIs "float64" .) (eq (floor .) .) }}{{ printf "%.0f" . }}{{ else }}{{ toString . }}{{ end }}
{{- end }}

{{/* "true" if config serves the REST API and the console to the network. YAML reads "on" as true. */}}
{{- define "pontoon.httpApi" -}}
{{- if has (get .Values.config "http.api" | toString | lower) (list "on" "yes" "true") }}true{{ end }}
{{- end }}

{{/* The routers' Sentinel port, if config sets one. */}}
{{- define "pontoon.sentinelPort" -}}
{{- $port := get .Values.config "sentinel.port" | toString | trim | atoi }}
{{- if gt $port 0 }}{{ $port }}{{ end }}
{{- end }}

{{/*
The wildcard for the DNS names of pods, if Sentinel must announce those: a certificate from cert-manager cannot list pod addresses.
*/}}
{{- define "pontoon.sentinelHosts" -}}
{{- if and (include "pontoon.sentinelPort" .) .Values.tls.clients.certManager.issuerRef (not (hasKey .Values.config "sentinel.announce-host")) }}
{{- printf "*.%s.pod.%s" .Release.Namespace .Values.clusterDomain }}
{{- end }}
{{- end }}

{{/* The values of config as variables, lists joined by commas. Takes root, component, options. */}}
{{- define "pontoon.settings" -}}
{{- $ := .root }}
{{- $config := deepCopy $.Values.config }}
{{- if eq .component "node" }}
{{- /* Nodes serve no clients here, and have no certificate for them. */}}
{{- $config = omit $config "tls.clients.auth" "tls.clients.user" "http.api" "http.hosts" "http.idle-timeout" "sentinel.port" "sentinel.master-name" "sentinel.announce-host" "sentinel.announce-port" "sentinel.announce-client-port" "sentinel.requirepass" "sentinel.tls" }}
{{- else if include "pontoon.httpApi" $ }}
{{- $service := include "pontoon.fullname" $ }}
{{- $full := printf "%s.%s" $service $.Release.Namespace }}
{{- $hosts := list $service $full (printf "%s.svc" $full) (printf "%s.svc.%s" $full $.Values.clusterDomain) (get $config "http.hosts" | join ",") }}
{{- $_ := set $config "http.hosts" (compact $hosts) }}
{{- end }}
{{- /* With --reuse-values, a release of an older chart lacks the value. */}}
{{- if and (ne .component "mirror") (dig "enabled" true ($.Values.audit | default dict)) (not (hasKey $config "audit.stdout")) }}
{{- $_ := set $config "audit.stdout" "on" }}
{{- end }}
{{- /* An empty requirepass means no password here, and an empty variable would stop the start. */}}
{{- if eq (get $config "requirepass" | toString) "" }}
{{- $config = omit $config "requirepass" }}
{{- end }}
{{- $references := .options.extraEnvFrom }}
{{- $rules := $.Files.Get "files/settings.json" | fromJson }}
{{- range $name, $value := $config }}
{{- $text := kindIs "slice" $value | ternary (join (eq $name "user" | ternary "\n" ",") $value) (include "pontoon.text" $value) }}
{{- if and (kindIs "bool" $value) (dig "settings" $name "onOff" false $rules) }}
{{- $text = $value | ternary "on" "off" }}
{{- end }}
{{- /* Kubernetes reads $$ as $, and $(NAME) as a variable, which only extraEnvFrom can have defined at this point. */}}
{{- $text = replace "$" "$$" $text }}
{{- if $references }}
{{- $text = regexReplaceAll "(^|[^$])[$]([$][(][A-Za-z_][A-Za-z0-9_.-]*[)])" $text "${1}${2}" }}
{{- end }}
- name: PONTOON_{{ $name | upper | replace "." "_" | replace "-" "_" }}
  value: {{ quote $text }}
{{- end }}
{{- end }}

{{/* A PodDisruptionBudget. Takes root, component, name, options. */}}
{{- define "pontoon.budget" -}}
apiVersion: {{ semverCompare ">=1.21-0" .root.Capabilities.KubeVersion.Version | ternary "policy/v1" "policy/v1beta1" }}
kind: PodDisruptionBudget
metadata:
  {{- include "pontoon.metadata" . | nindent 2 }}
spec:
  maxUnavailable: {{ .options.pdb.maxUnavailable }}
  {{- if semverCompare ">=1.27-0" .root.Capabilities.KubeVersion.Version }}
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- end }}
  selector:
    matchLabels:
      {{- include "pontoon.selector" . | nindent 6 }}
{{- end }}

{{/* Where clients in the namespace reach the routers. */}}
{{- define "pontoon.address" -}}
{{ include "pontoon.fullname" . }}:{{ .Values.routers.service.port }}
{{- end }}
