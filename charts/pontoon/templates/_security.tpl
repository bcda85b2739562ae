{{/* The Secret with the certificate of clients or peers; empty without TLS. Takes root, use. */}}
{{- define "pontoon.tlsSecret" -}}
{{- $o := get .root.Values.tls .use }}
{{- if $o.existingSecret }}{{ $o.existingSecret }}
{{- else if $o.certManager.issuerRef }}{{ include "pontoon.fullname" .root }}-tls-{{ .use }}{{ end }}
{{- end }}

{{/*
The Secret that holds the peer secret; empty without one. An upgrade adds none, because the running pods could not prove it. Nor does
"helm template", which cannot list Secrets: each rendering would generate a different secret.
*/}}
{{- define "pontoon.peerSecret" -}}
{{- $o := .Values.peerSecret | default dict }}
{{- $name := printf "%s-peer-secret" (include "pontoon.fullname" .) }}
{{- if $o.existingSecret }}{{ $o.existingSecret }}
{{- else if and $o.generate (.Capabilities.APIVersions.Has "v1/Secret") (lookup "v1" "Secret" .Release.Namespace (.Release.IsInstall | ternary "" $name)) }}{{ $name }}{{ end }}
{{- end }}

{{/* Whether clients are asked for certificates: no, optional or yes. YAML reads the last as true. */}}
{{- define "pontoon.clientAuth" -}}
{{- get .Values.config "tls.clients.auth" | default "no" | toString | lower | replace "true" "yes" | replace "false" "no" }}
{{- end }}

{{/*
The variables, mounts and volumes that give a node, router or mirror its users and certificates, as JSON. Takes root, component.
Whole directories are mounted: a file mounted by subPath would never be updated.
*/}}
{{- define "pontoon.security" -}}
{{- $ := .root }}
{{- $env := list }}
{{- $mounts := list }}
{{- $volumes := list }}
{{- range $use := get (dict "router" (list "clients" "peers") "node" (list "peers") "mirror" (list "clients")) .component }}
{{- with include "pontoon.tlsSecret" (dict "root" $ "use" $use) }}
{{- $path := printf "/etc/pontoon/tls/%s" $use }}
{{- $files := dict "CERT" "tls.crt" "KEY" "tls.key" }}
{{- if or (eq $use "peers") (ne (include "pontoon.clientAuth" $) "no") }}
{{- $_ := set $files "CA" "ca.crt" }}
{{- end }}
{{- range $setting, $file := $files }}
{{- $env = append $env (dict "name" (printf "PONTOON_TLS_%s_%s_FILE" (upper $use) $setting) "value" (printf "%s/%s" $path $file)) }}
{{- end }}
{{- $mounts = append $mounts (dict "name" (printf "tls-%s" $use) "mountPath" $path "readOnly" true) }}
{{- $volumes = append $volumes (dict "name" (printf "tls-%s" $use) "secret" (dict "secretName" .)) }}
{{- end }}
{{- end }}
{{- if ne .component "mirror" }}
{{- with include "pontoon.peerSecret" $ }}
{{- $env = append $env (dict "name" "PONTOON_CLUSTER_SECRET_FILE" "value" "/etc/pontoon/peers/secret") }}
{{- $mounts = append $mounts (dict "name" "peer-secret" "mountPath" "/etc/pontoon/peers" "readOnly" true) }}
{{- $volumes = append $volumes (dict "name" "peer-secret" "secret" (dict "secretName" .)) }}
{{- end }}
{{- with $.Values.auth }}
{{- if .enabled }}
{{- $env = append $env (dict "name" "PONTOON_ACLFILE" "value" "/etc/pontoon/auth/users.acl") }}
{{- $mounts = append $mounts (dict "name" "auth" "mountPath" "/etc/pontoon/auth" "readOnly" true) }}
{{- $volumes = append $volumes (dict "name" "auth" "secret" (dict "secretName" .existingSecret "items" (list (dict "key" .aclKey "path" "users.acl")))) }}
{{- end }}
{{- end }}
{{- end }}
{{- dict "env" $env "mounts" $mounts "volumes" $volumes | toJson }}
{{- end }}

{{/* The arguments, variables, mounts and volumes with which the chart's own clients log in, as JSON. They are given no server's key, and no other user's password. */}}
{{- define "pontoon.access" -}}
{{- $args := list }}
{{- $sources := list }}
{{- $o := .Values.tls.clients }}
{{- with include "pontoon.tlsSecret" (dict "root" $ "use" "clients") }}
{{- $args = list "--cacert=/etc/pontoon/access/ca.crt" }}
{{- $sources = list (dict "secret" (dict "name" . "items" (list (dict "key" "ca.crt" "path" "ca.crt")))) }}
{{- with $o.serverName }}
{{- $args = append $args (printf "--sni=%s" .) }}
{{- end }}
{{- with $o.toolsSecret }}
{{- $args = concat $args (list "--cert=/etc/pontoon/access/tls.crt" "--key=/etc/pontoon/access/tls.key") }}
{{- $sources = append $sources (dict "secret" (dict "name" . "items" (list (dict "key" "tls.crt" "path" "tls.crt") (dict "key" "tls.key" "path" "tls.key")))) }}
{{- end }}
{{- end }}
{{- with .Values.auth }}
{{- if and .enabled (not $.withoutLogin) }}
{{- $args = concat $args (list (printf "--user=%s" .tools.user) "--password-file=/etc/pontoon/access/password") }}
{{- $sources = append $sources (dict "secret" (dict "name" .existingSecret "items" (list (dict "key" .tools.passwordKey "path" "password")))) }}
{{- end }}
{{- end }}
{{- $login := dict "env" list "envFrom" list }}
{{- if not (or .Values.auth.enabled .withoutLogin) }}
{{- $login = include "pontoon.requirepass" $ | fromJson }}
{{- end }}
{{- $mounts := empty $sources | ternary list (list (dict "name" "access" "mountPath" "/etc/pontoon/access" "readOnly" true)) }}
{{- $volumes := empty $sources | ternary list (list (dict "name" "access" "projected" (dict "sources" $sources))) }}
{{- dict "args" $args "env" $login.env "envFrom" $login.envFrom "mounts" $mounts "volumes" $volumes | toJson }}
{{- end }}

{{/* The routers' requirepass as a client's password, with the variables that it refers to, as JSON: env and envFrom. */}}
{{- define "pontoon.requirepass" -}}
{{- $o := .Values.routers }}
{{- $settings := include "pontoon.settings" (dict "root" . "component" "router" "options" $o) | fromYamlArray }}
{{- $all := include "pontoon.env" (dict "env" $settings "options" $o) | fromYamlArray }}
{{- $env := list }}
{{- $envFrom := list }}
{{- range $password := $all }}
{{- if eq .name "PONTOON_REQUIREPASS" }}
{{- $text := toString .value | replace "$$" "" }}
{{- range $all }}
{{- $env = contains (printf "$(%s)" .name) $text | ternary (append $env .) $env }}
{{- end }}
{{- $env = append $env (merge (dict "name" "PONTOON_PASSWORD") $password) }}
{{- $envFrom = contains "$(" $text | ternary ($o.extraEnvFrom | default list) list }}
{{- end }}
{{- end }}
{{- dict "env" $env "envFrom" $envFrom | toJson }}
{{- end }}

{{/* "true" if nodes admit only peers that prove a secret or show a certificate. */}}
{{- define "pontoon.peersAuthenticate" -}}
{{- $config := .Values.config }}
{{- $hasSecret := or (include "pontoon.peerSecret" .) (get $config "cluster.secret-file") }}
{{- $hasTls := include "pontoon.tlsSecret" (dict "root" . "use" "peers") }}
{{- if and $hasSecret (ne (get $config "cluster.secret-mode" | toString | lower) "optional") }}true
{{- else if and $hasTls (ne (get $config "tls.peers.mode" | toString | lower) "optional") }}true{{ end }}
{{- end }}
