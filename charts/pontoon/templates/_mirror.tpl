{{/* "true" if the release has a mirror, and no nodes or routers. */}}
{{- define "pontoon.onlyMirror" -}}
{{- with .Values.mirror }}{{ if and .enabled .standalone }}true{{ end }}{{ end }}
{{- end }}

{{/* The values of the archive that the mirror follows, as JSON. Each value of mirror.archive replaces that of archive as a whole. */}}
{{- define "pontoon.mirrorArchive" -}}
{{- $values := deepCopy (.Values.archive | default dict) }}
{{- range $name, $value := (.Values.mirror | default dict).archive }}
{{- $_ := set $values $name $value }}
{{- end }}
{{- toJson $values }}
{{- end }}

{{/* The mount and volume of a Secret's key "password", at /etc/pontoon/NAME/password, as JSON. Takes name, secret. */}}
{{- define "pontoon.passwordVolume" -}}
{{- $mount := dict "name" .name "mountPath" (printf "/etc/pontoon/%s" .name) "readOnly" true }}
{{- $volume := dict "name" .name "secret" (dict "secretName" .secret "items" (list (dict "key" "password" "path" "password"))) }}
{{- dict "mount" $mount "volume" $volume | toJson }}
{{- end }}

{{- define "pontoon.mirrorEnv" -}}
- {name: PONTOON_MIRROR_BIND, value: 0.0.0.0}
- {name: PONTOON_PASSWORD_FILE, value: /etc/pontoon/mirror/password}
# One ServiceMonitor scrapes all pods, and its login is that of a user of the cluster, whom the mirror does not know.
- {name: PONTOON_METRICS_AUTH, value: "off"}
{{- $shared := pick .Values.config "cluster.name" "log-level" "tls.clients.auth" "tls.clients.mode" }}
{{- $root := dict "Values" (dict "config" $shared) "Files" .Files }}
{{- include "pontoon.settings" (dict "root" $root "component" "mirror" "options" dict) }}
{{- end }}

{{/* The mirror's probes. /health answers during a load, however long that takes, and /ready only after it. */}}
{{- define "pontoon.mirrorContainer" -}}
ports:
  - {name: mirror, containerPort: 6390, protocol: TCP}
  - {name: http, containerPort: 8080, protocol: TCP}
startupProbe: {httpGet: {path: /health, port: http}, periodSeconds: 2, failureThreshold: 300}
livenessProbe: {httpGet: {path: /health, port: http}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
readinessProbe: {httpGet: {path: /ready, port: http}, periodSeconds: 2, timeoutSeconds: 2}
{{- end }}

{{/* The pod template of the mirror. Takes root, component. */}}
{{- define "pontoon.mirrorPod" -}}
{{- $ := .root }}
{{- $o := $.Values.mirror }}
{{- $args := list "mirror" }}
{{- range $flag, $value := dict "--for" $o.for "--modules" (join "," $o.modules) "--timeline" $o.timeline }}
{{- $args = empty $value | ternary $args (concat $args (list $flag $value)) }}
{{- end }}
{{- $args = empty $o.skipUnsupported | ternary $args (append $args "--skip-unsupported") }}
{{- $security := include "pontoon.security" . | fromJson }}
{{- $password := include "pontoon.passwordVolume" (dict "name" "mirror" "secret" $o.passwordSecret) | fromJson }}
{{- $archive := include "pontoon.mirrorArchive" $ | fromJson }}
{{- $options := merge (pick $o "nodeSelector" "tolerations") (omit $archive "nodeSelector" "tolerations" "resources" "extraEnv") }}
{{- $_ := set $options "resources" ($o.resources | default $.Values.nodes.resources | default (fromYaml "{requests: {cpu: 200m, memory: 1Gi}, limits: {memory: 1Gi}}")) }}
{{- $byName := dict }}
{{- range concat (include "pontoon.mirrorEnv" $ | fromYamlArray) $security.env }}
{{- $_ := set $byName .name . }}
{{- end }}
{{- $extraEnv := concat ($archive.extraEnv | default list) ($o.extraEnv | default list) }}
{{- range $extraEnv }}
{{- $_ := unset $byName .name }}
{{- end }}
{{- $env := list }}
{{- range $byName }}
{{- $env = append $env . }}
{{- end }}
{{- $_ := set $options "extraEnv" (concat $env $extraEnv) }}
{{- $_ := set $options "extraVolumeMounts" (concat (list $password.mount) $security.mounts ($archive.extraVolumeMounts | default list)) }}
{{- $_ := set $options "extraVolumes" (concat (list $password.volume) $security.volumes ($archive.extraVolumes | default list)) }}
{{- $pod := dict "args" $args "connects" false "replays" false "options" $options "container" (include "pontoon.mirrorContainer" $) }}
{{- if dig "persistence" "enabled" true $o }}
{{- $_ := set $pod "claim" .name }}
{{- end }}
{{- include "pontoon.archivePod" (merge $pod .) }}
{{- end }}

{{/* The pod template of the import that feeds this release from its mirror. Takes root, component. */}}
{{- define "pontoon.standbyPod" -}}
{{- $ := .root }}
{{- $o := $.Values.mirror.standby }}
{{- $service := include "pontoon.fullname" $ }}
{{- $args := list "import" "--from" (printf "%s-mirror:6390" $service) "--server" (include "pontoon.address" $) "--user" ($o.user | default "standby") }}
{{- $args = concat $args (list "--password-file=/etc/pontoon/standby/password" "--flush" "--skip-compare" "--temp-dir" "/data") }}
{{- /* The mirror has the routers' certificate. The import must not get the tools' login, which would outlast a promotion. */}}
{{- $withoutLogin := dict "Values" (set (omit $.Values "auth") "auth" dict) "Chart" $.Chart "Release" $.Release }}
{{- $access := include "pontoon.access" $withoutLogin | fromJson }}
{{- range $access.args }}
{{- $args = concat $args (list . (printf "--from-%s" (trimPrefix "--" .))) }}
{{- end }}
{{- if and $access.args (not $.Values.tls.clients.serverName) }}
{{- $args = append $args (printf "--from-sni=%s" $service) }}
{{- end }}
{{- $source := include "pontoon.passwordVolume" (dict "name" "mirror" "secret" $.Values.mirror.passwordSecret) | fromJson }}
{{- $target := include "pontoon.passwordVolume" (dict "name" "standby" "secret" $o.passwordSecret) | fromJson }}
{{- $options := pick $.Values.mirror "nodeSelector" "tolerations" }}
{{- $_ := set $options "resources" ($o.resources | default (fromYaml "{requests: {cpu: 200m, memory: 512Mi}, limits: {memory: 1Gi}}")) }}
{{- $_ := set $options "extraVolumeMounts" (concat (list $source.mount $target.mount) $access.mounts) }}
{{- $_ := set $options "extraVolumes" (concat (list $source.volume $target.volume) $access.volumes) }}
{{- /* A variable from the Secret would include the newline that usually ends a password's file. */}}
{{- $script := "IFS= read -r REDISCLI_AUTH </etc/pontoon/mirror/password; export REDISCLI_AUTH; exec pontoon \"$@\"" }}
{{- $container := dict "command" (list "sh" "-c" $script "pontoon") | toYaml }}
{{- include "pontoon.archivePod" (merge (dict "args" $args "connects" false "replays" false "options" $options "container" $container) .) }}
{{- end }}
