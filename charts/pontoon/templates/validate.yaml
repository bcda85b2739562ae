{{/* What the schema cannot say, or not with the remedy. */}}
{{- $o := .Values.nodes }}
{{- if and (gt (int $o.replicas) 0) (lt (int $o.replicas) (int $o.founders)) }}
{{- fail (printf "nodes.replicas is %d, but nodes.founders is %d: so many have to be there before the cluster begins. Raise the one; or lower the other, for a trial or when the cluster exists already" (int $o.replicas) (int $o.founders)) }}
{{- end }}
{{- if or .Values.auth.enabled .Values.auth.existingSecret .Values.tls.clients .Values.tls.peers }}
{{- fail "auth and tls: this version has neither passwords nor TLS. Leave them empty, and say who may connect with networkPolicy" }}
{{- end }}
{{- if .Release.IsUpgrade }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-nodes" (include "pontoon.fullname" .)) }}
{{- $size := dig "metadata" "annotations" "pontoon.io/volume-size" $o.persistence.size $running }}
{{- if and $o.persistence.enabled (ne $size $o.persistence.size) }}
{{- fail (printf "nodes.persistence.size is %s in the running StatefulSet, and Kubernetes does not let that change: see \"Volumes that are too small\" in the chart's README" $size) }}
{{- end }}
{{- end }}
