{{/* The bytes of a setting's size or a Kubernetes quantity; 0 if it is not one. Takes root, size. */}}
{{- define "pontoon.bytes" -}}
{{- $text := include "pontoon.text" .size | trim | lower }}
{{- $digits := regexFind "^[0-9.]+" $text }}
{{- $suffixes := (.root.Files.Get "files/settings.json" | fromJson).suffixes.bytes }}
{{- mulf (float64 $digits) (dig (trimPrefix $digits $text | trim) 0 $suffixes) | int64 }}
{{- end }}

{{/* "true" if config turns tiering on. */}}
{{- define "pontoon.tiers" -}}
{{- if regexMatch "^[^1-9]*[1-9]|[$][(]" (get .Values.config "tiering.data-max" | toString) }}true{{ end }}
{{- end }}

{{/* Warnings about resources that are too small for tiering.data-max. It is only a limit, so they are no errors. Takes root, resources. */}}
{{- define "pontoon.tieringNotes" -}}
{{- $ := .root }}
{{- $data := include "pontoon.bytes" (dict "root" $ "size" (get $.Values.config "tiering.data-max")) | int64 }}
{{- $volume := include "pontoon.bytes" (dict "root" $ "size" $.Values.nodes.persistence.size) | int64 }}
{{- $memory := include "pontoon.bytes" (dict "root" $ "size" (dig "limits" "memory" "" .resources)) | int64 }}
{{- if and $.Values.nodes.persistence.enabled $volume (lt $volume (mul 6 $data)) }}

WARNING: nodes.persistence.size is {{ $.Values.nodes.persistence.size }}, but tiering needs six times tiering.data-max, {{ divf (mul 6 $data) 1073741824 | ceil | int64 }}Gi, on a local SSD. The disk may fill up before the data reaches its limit.
{{- end }}
{{- /* memory.max is at most 0.35 of the limit by default, and a node holds about ten times that. */}}
{{- if and $memory (gt (mul 2 $data) (mul 7 $memory)) }}

WARNING: The nodes' memory limit is small for tiering.data-max, so keys may fill the memory first. See "Memory" in the chart's README.
{{- end }}
{{- $mirror := $.Values.mirror | default dict }}
{{- if and $mirror.enabled (not $mirror.resources) }}

WARNING: The mirror keeps all data in memory, but has the resources of one tiered node. Set mirror.resources, and perhaps PONTOON_TIERING_DATA_MAX in mirror.extraEnv.
{{- end }}
{{- end }}
