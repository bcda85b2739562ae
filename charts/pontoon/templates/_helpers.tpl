{{- define "pontoon.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" }}
{{- end }}

{{/* The base name of all objects. It has at most 40 characters, because pods add "-nodes-123" and a revision's hash. */}}
{{- define "pontoon.fullname" -}}
{{- $name := include "pontoon.name" . }}
{{- $full := .Values.fullnameOverride | default (contains $name .Release.Name | ternary .Release.Name (printf "%s-%s" .Release.Name $name)) }}
{{- $full | trunc 40 | trimSuffix "-" }}
{{- end }}

{{/* The selector labels. They are minimal, because a selector cannot be changed later. Takes (dict "root" $ "component" …). */}}
{{- define "pontoon.selector" -}}
app.kubernetes.io/name: {{ include "pontoon.name" .root }}
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .component }}
{{- end }}

{{- define "pontoon.labels" -}}
{{ include "pontoon.selector" . }}
app.kubernetes.io/version: {{ .root.Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .root.Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_" }}
{{- with .root.Values.commonLabels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* Name, labels and annotations of an object. Takes "name", "annotations" and "moreLabels", too. */}}
{{- define "pontoon.metadata" -}}
name: {{ .name }}
namespace: {{ .root.Release.Namespace | quote }}
labels:
  {{- include "pontoon.labels" . | nindent 2 }}
  {{- with .moreLabels }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with merge (dict) (.annotations | default dict) .root.Values.commonAnnotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "pontoon.image" -}}
{{- $registry := .Values.global.imageRegistry | default .Values.image.registry }}
{{- $place := $registry | empty | ternary .Values.image.repository (printf "%s/%s" $registry .Values.image.repository) }}
{{- if .Values.image.digest }}{{ $place }}@{{ .Values.image.digest }}
{{- else }}{{ $place }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ end }}
{{- end }}

{{- define "pontoon.account" -}}
{{- .Values.serviceAccount.name | default (.Values.serviceAccount.create | ternary (include "pontoon.fullname" .) "default") }}
{{- end }}

{{/* The DNS domain of the nodes' pods. */}}
{{- define "pontoon.domain" -}}
{{ include "pontoon.fullname" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The founding nodes, in the format of cluster.nodes. */}}
{{- define "pontoon.founders" -}}
{{- $root := . }}
{{- $list := list }}
{{- range $i := until (int .Values.nodes.founders) }}
{{- $list = append $list (printf "%d@%s-nodes-%d.%s:7001" (add1 $i) (include "pontoon.fullname" $root) $i (include "pontoon.domain" $root)) }}
{{- end }}
{{- join "," $list }}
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
{{- if and ($.Values.audit | default dict).enabled (not (hasKey $config "audit.stdout")) }}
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

{{/*
A container's variables, each once: server-side apply refuses duplicates. A later one replaces an earlier one in its place, unless it
refers to other variables, which must come before it. Takes root, component, options, env (text), security.
*/}}
{{- define "pontoon.env" -}}
{{- $all := concat (printf "%s\n%s" (include "pontoon.settings" .) .env | fromYamlArray) .security.env }}
{{- with .options.jvmOptions }}
{{- $all = append $all (dict "name" "PONTOON_JAVA_OPTS" "value" .) }}
{{- end }}
{{- $names := list }}
{{- $byName := dict }}
{{- range concat $all .options.extraEnv }}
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

{{/* The pod template that nodes and routers share. Takes root, component, options, args, ports, env (text), volumes (list). */}}
{{- define "pontoon.pod" -}}
{{- $ := .root }}
{{- $o := .options }}
{{- $security := include "pontoon.security" . | fromJson }}
metadata:
  labels:
    {{- include "pontoon.selector" . | nindent 4 }}
    app.kubernetes.io/version: {{ $.Chart.AppVersion | quote }}
    {{- with merge (dict) $o.podLabels $.Values.commonLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with merge (dict) $o.podAnnotations $.Values.commonAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  serviceAccountName: {{ include "pontoon.account" $ }}
  automountServiceAccountToken: {{ and (eq .component "node") $.Values.rbac.create }}
  # A service named pontoon-router would set PONTOON_ROUTER_PORT.
  enableServiceLinks: false
  {{- include "pontoon.pullSecrets" $ | nindent 2 }}
  terminationGracePeriodSeconds: {{ $o.terminationGracePeriodSeconds }}
  {{- with $o.priorityClassName }}
  priorityClassName: {{ . }}
  {{- end }}
  {{- with $o.podSecurityContext }}
  securityContext:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $o.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $o.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  affinity:
    {{- if $o.affinity }}
    {{- toYaml $o.affinity | nindent 4 }}
    {{- else }}
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                {{- include "pontoon.selector" . | nindent 16 }}
    {{- end }}
  topologySpreadConstraints:
    {{- if $o.topologySpreadConstraints }}
    {{- toYaml $o.topologySpreadConstraints | nindent 4 }}
    {{- else }}
    - maxSkew: 1
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels:
          {{- include "pontoon.selector" . | nindent 10 }}
    {{- end }}
  {{- with $o.extraInitContainers }}
  initContainers:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: pontoon
      image: {{ include "pontoon.image" $ }}
      imagePullPolicy: {{ $.Values.image.pullPolicy }}
      {{- if $.Values.diagnosticMode.enabled }}
      # As process 1, sleep itself would ignore SIGTERM for the whole grace period.
      command: [sh, -c, "trap exit TERM; sleep infinity & wait"]
      {{- else }}
      args:
        {{- toYaml .args | nindent 8 }}
      {{- range $probe := list "startupProbe" "livenessProbe" "readinessProbe" }}
      {{- with get $o $probe }}
      {{ $probe }}:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- end }}
      env:
        {{- include "pontoon.env" (set (omit . "security") "security" $security) | nindent 8 }}
      {{- with $o.extraEnvFrom }}
      envFrom:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      ports:
        {{- toYaml .ports | nindent 8 }}
      {{- with include "pontoon.resources" . | fromYaml }}
      resources:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $o.securityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      volumeMounts:
        - name: data
          mountPath: /data
        {{- with concat $security.mounts $o.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    {{- with $o.extraContainers }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with concat .volumes $security.volumes $o.extraVolumes }}
  volumes:
    {{- toYaml . | nindent 4 }}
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

{{/* The image pull secrets. Each may be a name, or an object with a name. */}}
{{- define "pontoon.pullSecrets" -}}
{{- with .Values.global.imagePullSecrets -}}
imagePullSecrets:
  {{- range . }}
  - name: {{ if kindIs "string" . }}{{ . }}{{ else }}{{ .name }}{{ end }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Where clients in the namespace reach the routers. */}}
{{- define "pontoon.address" -}}
{{ include "pontoon.fullname" . }}:{{ .Values.routers.service.port }}
{{- end }}
