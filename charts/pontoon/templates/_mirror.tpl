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
{{- $args = empty $o.allowEmpty | ternary $args (append $args "--allow-empty") }}
{{- $security := include "pontoon.security" . | fromJson }}
{{- $password := include "pontoon.passwordVolume" (dict "name" "mirror" "secret" $o.passwordSecret) | fromJson }}
{{- $archive := include "pontoon.mirrorArchive" $ | fromJson }}
{{- $container := set (include "pontoon.mirrorContainer" $ | fromYaml) "args" $args }}
{{- $pod := dict "archive" $archive "options" (include "pontoon.mirrorOptions" $ | fromJson) "container" $container }}
{{- $_ := set $pod "env" (concat (include "pontoon.mirrorEnv" $ | fromYamlArray) $security.env) }}
{{- $_ := set $pod "mounts" (prepend $security.mounts $password.mount) }}
{{- $_ := set $pod "volumes" (prepend $security.volumes $password.volume) }}
{{- $_ := set $pod "data" (dig "persistence" "enabled" true $o | ternary (dict "persistentVolumeClaim" (dict "claimName" .name)) (dict "emptyDir" dict)) }}
{{- include "pontoon.archivePod" (merge $pod .) }}
{{- end }}

{{/* The mirror's pod options, as JSON. It inherits what the archiver needs to open the archive. */}}
{{- define "pontoon.mirrorOptions" -}}
{{- $inherited := pick (include "pontoon.mirrorArchive" . | fromJson) "extraEnv" "extraEnvFrom" "extraVolumes" "extraVolumeMounts" }}
{{- include "pontoon.podOptions" (dict "base" $.Values.nodes "layers" (list (include "pontoon.nodeSized" . | fromYaml) $inherited .Values.mirror)) }}
{{- end }}

{{/* The pod template of the import that feeds this release from its mirror. Takes root, component. */}}
{{- define "pontoon.standbyPod" -}}
{{- $ := .root }}
{{- $o := $.Values.mirror.standby }}
{{- $service := include "pontoon.fullname" $ }}
{{- $args := list "import" "--from" (printf "%s-mirror:6390" $service) "--server" (include "pontoon.address" $) "--user" ($o.user | default "standby") }}
{{- $args = concat $args (list "--password-file=/etc/pontoon/standby/password" "--flush" "--skip-compare" "--temp-dir" "/data") }}
{{- $args = empty $o.readOnly | ternary $args (append $args "--read-only") }}
{{- $args = empty $o.acceptSource | ternary $args (append $args (printf "--accept-source=%s" $o.acceptSource)) }}
{{- $args = empty $.Values.mirror.allowEmpty | ternary $args (append $args "--allow-empty") }}
{{- /* The mirror has the routers' certificate. The import must not get the tools' login, which would outlast a promotion. */}}
{{- $withoutLogin := dict "Values" $.Values "Chart" $.Chart "Release" $.Release "withoutLogin" true }}
{{- $access := include "pontoon.access" $withoutLogin | fromJson }}
{{- range $access.args }}
{{- $args = concat $args (list . (printf "--from-%s" (trimPrefix "--" .))) }}
{{- end }}
{{- if and $access.args (not $.Values.tls.clients.serverName) }}
{{- $args = append $args (printf "--from-sni=%s" $service) }}
{{- end }}
{{- $source := include "pontoon.passwordVolume" (dict "name" "mirror" "secret" $.Values.mirror.passwordSecret) | fromJson }}
{{- $target := include "pontoon.passwordVolume" (dict "name" "standby" "secret" $o.passwordSecret) | fromJson }}
{{- $defaults := pick $.Values.mirror "nodeSelector" "tolerations" }}
{{- $_ := set $defaults "resources" (fromYaml "{requests: {cpu: 200m, memory: 512Mi}, limits: {memory: 1Gi}}") }}
{{- $pod := dict "options" (include "pontoon.podOptions" (dict "base" $.Values.nodes "layers" (list $defaults $o)) | fromJson) "data" (dict "emptyDir" dict) }}
{{- $_ := set $pod "mounts" (concat (list $source.mount $target.mount) $access.mounts) }}
{{- $_ := set $pod "volumes" (concat (list $source.volume $target.volume) $access.volumes) }}
{{- $_ := set $pod "spec" (dict "restartPolicy" "Always") }}
{{- /* A variable from the Secret would include the newline that usually ends a password's file. */}}
{{- $script := "IFS= read -r REDISCLI_AUTH </etc/pontoon/mirror/password; export REDISCLI_AUTH; exec pontoon \"$@\"" }}
{{- $_ := set $pod "container" (dict "command" (list "sh" "-c" $script "pontoon") "args" $args) }}
{{- include "pontoon.pod" (merge $pod .) }}
{{- end }}
