{{- $metrics := dict "root" $ "component" "metrics" "name" (printf "%s-metrics" (include "pontoon.fullname" .)) }}
{{- $all := dict "app.kubernetes.io/name" (include "pontoon.name" .) "app.kubernetes.io/instance" .Release.Name }}
apiVersion: v1
kind: Service
metadata:
  {{- include "pontoon.metadata" $metrics | nindent 2 }}
spec:
  # Scrapes each node, router and mirror pod separately, and only once.
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- toYaml $all | nindent 4 }}
  ports:
    - {name: http, port: 8080, targetPort: http, protocol: TCP}
{{- with .Values.metrics.serviceMonitor }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "pontoon.metadata" (merge (dict "moreLabels" .labels) $metrics) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "pontoon.selector" $metrics | nindent 6 }}
  endpoints:
    - port: http
      interval: {{ .interval }}
      # Keeps Pontoon's label "node", which would become exported_node if a relabelling uses that name for the machine.
      honorLabels: true
      {{- with .basicAuth }}
      basicAuth: {{ toJson . }}
      {{- end }}
      {{- with .relabelings }}
      relabelings:
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
{{- end }}
{{- with .Values.metrics.prometheusRule }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "pontoon.metadata" (merge (dict "moreLabels" .labels) $metrics) | nindent 2 }}
spec:
  groups:
    {{- $disabled := .disabled }}
    {{- $hasMirror := ($.Values.mirror | default dict).enabled }}
    {{- if and $.Values.metrics.serviceMonitor.enabled (not $hasMirror) }}
    {{- /* A mirror that was turned off would otherwise count as down for a day. */}}
    {{- $disabled = append ($disabled | default list) "PontoonMirrorBehind" }}
    {{- else if include "pontoon.onlyMirror" $ }}
    {{- $disabled = append ($disabled | default list) "PontoonClusterDown" }}
    {{- end }}
    {{- $runbooks := .runbookBaseUrl | default "" | trimSuffix "/" }}
    {{- $grafana := $.Values.metrics.grafanaUrl | default "http://localhost:3000" | trimSuffix "/" }}
    {{- $thresholds := dict "PontoonSlow" .thresholds.latencySeconds "PontoonBackupOld" .thresholds.backupAgeSeconds "PontoonArchiveBaseOld" .thresholds.archiveBaseAgeSeconds }}
    {{- range ($.Files.Get "files/alerts.yaml" | fromYaml).groups }}
    - name: {{ .name }}
      rules:
        {{- range .rules }}
        {{- if not (has .alert $disabled) }}
        {{- if get $thresholds .alert }}
        {{- /* An alert's threshold is the first number that it compares with. */}}
        {{- $_ := set . "expr" (regexReplaceAll "^(.*?) > [0-9.]+" .expr (printf "${1} > %s" (include "pontoon.text" (get $thresholds .alert)))) }}
        {{- end }}
        {{- if and (eq .alert "PontoonArchiverMissing") ($.Values.archive | default dict).enabled }}
        {{- /* The chart knows that this release has an archiver, so the rule needs no kube-state-metrics. */}}
        {{- $_ := set . "expr" (regexReplaceAll " and on .*" .expr "") }}
        {{- end }}
        {{- if and (eq .alert "PontoonMirrorBehind") $hasMirror }}
        {{- /* A mirror that fails at every start is never scraped. */}}
        {{- $cluster := get $.Values.config "cluster.name" | default "pontoon" | toString }}
        {{- $_ := set . "expr" (printf "(%s) or on () absent(pontoon_mirror_ready{cluster=%q})" .expr $cluster) }}
        {{- end }}
        {{- if $.Values.metrics.serviceMonitor.enabled }}
        {{- /* Each release's rules select its own series, by the labels that its ServiceMonitor adds. */}}
        {{- $own := printf "${1}{namespace=%q,service=%q}" $.Release.Namespace $metrics.name }}
        {{- $_ := set . "expr" (regexReplaceAll "\\b((pontoon|process|jvm)_\\w+)" .expr $own | replace "}{" ",") }}
        {{- end }}
        {{- $url := replace "http://localhost:3000" $grafana .annotations.runbook_url }}
        {{- $_ := set .annotations "runbook_url" (empty $runbooks | ternary $url (printf "%s/%s" $runbooks (base .annotations.runbook))) }}
        - {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- end }}
    {{- end }}
{{- end }}
{{- end }}
{{- with .Values.metrics.dashboards }}
{{- if .enabled }}
{{- $labels := .labels }}
{{- /* Two ConfigMaps: kubectl apply copies each into an annotation of at most 256 KiB. */}}
{{- range $name, $files := dict "dashboards" "change,clients,processes,raft,security,storage" "overview" "overview,runbooks" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- $dashboards := dict "name" (printf "%s-%s" (include "pontoon.fullname" $) $name) "moreLabels" $labels }}
  {{- include "pontoon.metadata" (merge $dashboards $metrics) | nindent 2 }}
data:
  {{- ($.Files.Glob (printf "files/dashboards/pontoon-{%s}.json" $files)).AsConfig | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}
