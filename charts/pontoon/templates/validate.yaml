{{/* Checks that the schema cannot express, or not with a remedy. */}}
{{- $o := .Values.nodes }}
{{- $founders := include "pontoon.founders" . | int }}
{{- if eq (int $o.founders) 2 }}
{{- fail "nodes.founders is 2, but two nodes lose their majority when either one stops. Set it to 3, or to 1 for a trial" }}
{{- end }}
{{- if and (gt (int $o.replicas) 0) (lt (int $o.replicas) $founders) }}
{{- fail (printf "nodes.replicas is %d, but nodes.founders is %d, the number of nodes that create the cluster. Raise nodes.replicas, or set nodes.founders=1 for a trial" (int $o.replicas) $founders) }}
{{- end }}
{{- /* The JVM, its heap and its buffers leave no room for data below 360Mi, unless other settings make them smaller. */}}
{{- $holders := dict }}
{{- if not (or (include "pontoon.onlyMirror" .) (include "pontoon.dataLimit" . | int64)) }}
{{- $_ := set $holders "nodes" $o }}
{{- end }}
{{- if (.Values.mirror | default dict).enabled }}
{{- $_ := set $holders "mirror" (include "pontoon.mirrorOptions" . | fromJson) }}
{{- end }}
{{- range $name, $options := $holders }}
{{- $limit := include "pontoon.memoryLimit" (dict "root" $ "resources" $options.resources) | int64 }}
{{- $isTuned := or $options.jvmOptions $options.extraEnvFrom (regexMatch "MEMORY|JAVA" (toJson $options.extraEnv)) }}
{{- if and $limit (lt $limit (mul 360 1048576)) (not $isTuned) }}
{{- fail (printf "the memory limit of %s is %v, which leaves no room for data. Set %s.resources.limits.memory to 512Mi or more" $name $options.resources.limits.memory $name) }}
{{- end }}
{{- end }}
{{- $ranges := .Files.Get "files/settings.json" | fromJson }}
{{- range $name, $value := .Values.config }}
{{- $text := include "pontoon.text" $value | trim | lower }}
{{- $digits := regexFind "^[+-]?[0-9.]+" $text }}
{{- $range := get $ranges.settings $name }}
{{- if and $range $digits (hasKey ($range | default dict) "min") }}
{{- $number := mulf (float64 $digits) (dig $range.unit (trimPrefix $digits $text | trim) 1 $ranges.suffixes) }}
{{- if or (lt $number $range.min) (gt $number $range.max) }}
{{- fail (printf "config.%s is %s; it must be from %.0f to %.0f %s" $name $text $range.min $range.max $range.unit | trim) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $name, $value := .Values.options }}
{{- $text := include "pontoon.text" $value }}
{{- with get $ranges.options $name }}
{{- $isInRange := or (not (hasKey . "min")) (and (ge (float64 $text) (float64 .min)) (le (float64 $text) (float64 .max))) }}
{{- if not (and (regexMatch (printf "(?i)^ *(%s) *$" .pattern) $text) $isInRange) }}
{{- fail (printf "options.%s is '%s'; it must be %s" $name $text .expected) }}
{{- end }}
{{- end }}
{{- end }}
{{- if and .Values.routers.service.trafficDistribution (semverCompare "<1.31-0" .Capabilities.KubeVersion.Version) }}
{{- fail "routers.service.trafficDistribution needs Kubernetes 1.31: put service.kubernetes.io/topology-mode: Auto in routers.service.annotations instead" }}
{{- end }}
{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- fail "auth.existingSecret is empty: create a Secret with the users and name it here; see \"Passwords and TLS\" in the chart's README" }}
{{- end }}
{{- if and .Values.auth.existingSecret (not .Values.auth.enabled) }}
{{- fail "auth.existingSecret is set, but auth.enabled is false, so no password would be required. Set both or neither" }}
{{- end }}
{{- $metricsOpen := has (get .Values.config "metrics.auth" | toString | lower) (list "off" "no" "false") }}
{{- if and .Values.auth.enabled .Values.metrics.serviceMonitor.enabled (not .Values.metrics.serviceMonitor.basicAuth) (not $metricsOpen) }}
{{- fail "with auth.enabled, /metrics requires a user who may call INFO: name one in metrics.serviceMonitor.basicAuth, or set config.metrics\\.auth=off" }}
{{- end }}
{{- with .Values.networkPolicy }}
{{- if and .enabled .clients (not .monitoring) (include "pontoon.httpApi" $) }}
{{- fail "networkPolicy.monitoring is empty, which opens the HTTP port, and with config.http.api=on all keys, to every pod despite networkPolicy.clients: list the pods that may read /metrics" }}
{{- end }}
{{- end }}
{{- range $use, $tls := .Values.tls }}
{{- if and $tls.existingSecret $tls.certManager.issuerRef }}
{{- fail (printf "tls.%s has both existingSecret and certManager.issuerRef: choose one" $use) }}
{{- end }}
{{- end }}
{{- if and (eq (include "pontoon.clientAuth" .) "yes") (not .Values.tls.clients.toolsSecret) }}
{{- fail "tls.clients.auth requires client certificates, also of helm test and backups: name a Secret with one in tls.clients.toolsSecret" }}
{{- end }}
{{- if and (ne (include "pontoon.clientAuth" .) "no") (not (include "pontoon.tlsSecret" (dict "root" $ "use" "clients"))) }}
{{- fail "tls.clients.auth asks clients for certificates, but tls.clients has neither existingSecret nor certManager.issuerRef" }}
{{- end }}
{{- $size := include "pontoon.running" (dict "root" $ "component" "node") | fromJson | dig "metadata" "annotations" "pontoon.io/volume-size" $o.persistence.size }}
{{- if and $o.persistence.enabled (ne $size $o.persistence.size) }}
{{- fail (printf "nodes.persistence.size is %s in the running StatefulSet, and Kubernetes does not allow changing it: see \"Volumes that are too small\" in the chart's README" $size) }}
{{- end }}
{{- $archive := .Values.archive | default dict }}
{{- $restore := .Values.restore | default dict }}
{{- if and $restore.at $restore.beforeFlush }}
{{- fail "restore.at and restore.beforeFlush are both set: choose one" }}
{{- end }}
{{- if and $restore.file (include "pontoon.restoresArchive" .) }}
{{- fail "restore.file names a dump, and restore.timeline, at and beforeFlush a point of the archive: choose one" }}
{{- end }}
{{- if and (or $archive.enabled (include "pontoon.restoresArchive" .)) (not $archive.url) }}
{{- fail "archive.url is empty: name the archive, as in s3://bucket/prefix" }}
{{- end }}
{{- if and $archive.url (not (regexMatch "^(s3://|file:///|/)" $archive.url)) }}
{{- fail "archive.url must begin with s3:// or file:///" }}
{{- end }}
{{- if and (regexMatch "^(file:|/)" ($archive.url | default "")) (not $archive.extraVolumeMounts) }}
{{- fail "archive.url is a directory, which would be lost with its pod: mount a volume there with archive.extraVolumes and archive.extraVolumeMounts" }}
{{- end }}
{{- $settings := dict }}
{{- range $name, $value := $archive.config }}
{{- $_ := set $settings (trimPrefix "archive." $name) (toString $value | trim | lower) }}
{{- end }}
{{- if and $archive.enabled (not $archive.keySecret) (ne (get $settings "encryption") "none") }}
{{- fail "archive.keySecret is empty: create a Secret with a key and name it here, or set archive.config.encryption=none; see \"Continuous backup\" in the chart's README" }}
{{- end }}
{{- $mirror := .Values.mirror | default dict }}
{{- $standby := $mirror.standby | default dict }}
{{- if and (not $mirror.enabled) (or $mirror.standalone $standby.enabled) }}
{{- fail "mirror.standalone and mirror.standby.enabled need mirror.enabled" }}
{{- end }}
{{- if $mirror.enabled }}
{{- $followed := include "pontoon.mirrorArchive" . | fromJson }}
{{- if not $followed.url }}
{{- fail "the mirror has no archive to follow: set archive.url, or mirror.archive.url for another cluster's" }}
{{- end }}
{{- if and (hasPrefix "file:" $followed.url) (not $followed.extraVolumeMounts) }}
{{- fail "the mirror's archive is a directory: mount its volume with mirror.archive.extraVolumes and mirror.archive.extraVolumeMounts" }}
{{- end }}
{{- if not $mirror.passwordSecret }}
{{- fail "mirror.passwordSecret is empty, but followers can read all data: create a Secret with the key \"password\" and name it here" }}
{{- end }}
{{- if and $mirror.modules (not $mirror.for) }}
{{- fail "mirror.modules needs mirror.for, such as redis-8.8" }}
{{- end }}
{{- if and $mirror.standalone (or $standby.enabled $archive.enabled .Values.backup.enabled $restore.file (include "pontoon.restoresArchive" .)) }}
{{- fail "with mirror.standalone the release has no cluster, so turn off mirror.standby, archive.enabled, backup and restore" }}
{{- end }}
{{- if $standby.enabled }}
{{- $own := $archive.url | default "" | trimSuffix "/" }}
{{- if eq (trimSuffix "/" $followed.url) $own }}
{{- fail "mirror.standby replaces this release's keys with another cluster's: name that cluster's archive in mirror.archive.url, which must differ from archive.url" }}
{{- end }}
{{- if $mirror.for }}
{{- fail "mirror.standby feeds Pontoon: remove mirror.for" }}
{{- end }}
{{- if not $standby.passwordSecret }}
{{- fail "mirror.standby.passwordSecret is empty: create a user for the import, and name a Secret with its password under the key \"password\"" }}
{{- end }}
{{- end }}
{{- end }}
