{{/* The bytes of the memory limit; 0 without one. Takes root, resources. */}}
{{- define "pontoon.memoryLimit" -}}
{{- include "pontoon.bytes" (dict "root" .root "size" (dig "limits" "memory" "" (.resources | default dict))) }}
{{- end }}

{{/* The bytes of config.memory.max; 0 if it is not set. */}}
{{- define "pontoon.dataLimit" -}}
{{- include "pontoon.bytes" (dict "root" . "size" (get .Values.config "memory.max")) }}
{{- end }}

{{/* Values that work but are probably a mistake, each in a paragraph. Earlier charts accepted them, so they are not refused. */}}
{{- define "pontoon.warnings" -}}
{{- $config := .Values.config }}
{{- $node := dict "root" $ "component" "node" "options" .Values.nodes }}
{{- $count := include "pontoon.replicas" $node | int }}
{{- $resources := include "pontoon.resources" $node | fromYaml }}
{{- $limit := include "pontoon.memoryLimit" (dict "root" $ "resources" $resources) | int64 }}
{{- $hasPassword := or .Values.auth.enabled (include "pontoon.requirepass" . | fromJson).env (get $config "user") }}
{{- if and $hasPassword (not (include "pontoon.peersAuthenticate" .)) (not .Values.networkPolicy.enabled) }}

WARNING: Passwords protect only the routers. The peer port 7001 requires no secret, so any pod can read and write all keys there. Set peerSecret.existingSecret, tls.peers or networkPolicy.enabled; see "Passwords and TLS" in the chart's README.
{{- end }}
{{- $hasZone := or (.Values.zones | default dict).readNodes (hasKey $config "node.zone") (regexMatch "PONTOON_NODE_ZONE|topology.kubernetes.io/zone" (toJson (pick .Values.nodes "podLabels" "extraEnv"))) }}
{{- if and (not $hasZone) (semverCompare "<1.35-0" .Capabilities.KubeVersion.Version) }}

WARNING: Nodes have no zone, because Kubernetes before 1.35 does not tell pods theirs. One zone may hold a majority of a group's replicas. Set zones.readNodes=true, which needs a ClusterRole.
{{- end }}
{{- if not (dig "limits" "memory" "" $resources) }}

WARNING: Nodes have no memory limit, so each assumes that it has its machine to itself. Set nodes.resources.limits.memory.
{{- else if and $limit (lt $limit (mul 512 1048576)) }}

WARNING: The nodes' memory limit is below the minimum of 512Mi. Raise nodes.resources.limits.memory.
{{- end }}
{{- /* The heap takes a quarter of the limit, up to 1Gi, and the JVM 160Mi. */}}
{{- $data := include "pontoon.dataLimit" . | int64 }}
{{- if and $limit $data (gt $data (sub $limit (add (min (div $limit 4) 1073741824) 167772160))) }}

WARNING: config.memory.max does not fit in the nodes' memory limit beside the JVM. When the data grows, all replicas are killed together instead of refusing writes. Remove it, or raise nodes.resources.limits.memory.
{{- end }}
{{- $ofRouters := include "pontoon.memoryLimit" (dict "root" $ "resources" .Values.routers.resources) | int64 }}
{{- if and $ofRouters (lt $ofRouters (mul 256 1048576)) }}

WARNING: The routers' memory limit is below 256Mi, so they may be killed. Raise routers.resources.limits.memory.
{{- end }}
{{- if include "pontoon.tiers" . }}
{{- include "pontoon.tieringNotes" (dict "root" $ "resources" $resources) }}
{{- end }}
{{- $copies := get $config "cluster.replicas" | toString | trim | atoi }}
{{- if eq $count 1 }}

WARNING: With one node the data has no replica.
{{- else if eq $count 2 }}

WARNING: Two nodes lose their majority when either one stops. Set nodes.replicas to 3.
{{- else if and $count (gt $copies $count) }}

WARNING: config.cluster.replicas is {{ $copies }}, but {{ $count }} nodes hold only {{ $count }} replicas of each group. Raise nodes.replicas.
{{- end }}
{{- if not .Values.nodes.persistence.enabled }}

WARNING: nodes.persistence.enabled is false. A deleted pod loses its replicas, and deleting a majority of pods at once loses data.
{{- end }}
{{- $long := include "pontoon.longName" . }}
{{- if and (gt (len $long) 40) (hasPrefix (include "pontoon.fullname" .) $long) }}

WARNING: The names of objects are cut to {{ include "pontoon.fullname" . }}. Under "helm template", another release that begins the same would share them and the volumes. Give that one a fullnameOverride of up to 40 characters.
{{- end }}
{{- $archive := .Values.archive | default dict }}
{{- if $archive.enabled }}
{{- if and (include "pontoon.restoresArchive" .) (not .Values.restore.timeline) }}

WARNING: A restore is requested while archive.enabled adds this release's timeline to the archive. If the restore has ended, clear the restore values. Otherwise set restore.timeline, so that it can tell which timeline is meant.
{{- end }}
{{- range $name, $value := $archive.config }}
{{- if and (hasSuffix "retention" $name) (regexMatch "^ *[0-9]+ *$" (include "pontoon.text" $value)) }}

WARNING: archive.config.retention has no unit. It is read as milliseconds, and below an hour nothing is pruned. Write it as in 30d.
{{- end }}
{{- end }}
{{- end }}
{{- end }}
