{{/* What the schema cannot say, or not with the remedy. */}}
{{- $o := .Values.nodes }}
{{- if and (gt (int $o.replicas) 0) (lt (int $o.replicas) (int $o.founders)) }}
{{- fail (printf "nodes.replicas is %d, but nodes.founders is %d: so many have to be there before the cluster begins. Raise the one; or lower the other, for a trial or when the cluster exists already" (int $o.replicas) (int $o.founders)) }}
{{- end }}
{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- fail "auth.existingSecret is empty: make a Secret with the users and name it here; see \"Passwords and TLS\" in the chart's README" }}
{{- end }}
{{- if and .Values.auth.existingSecret (not .Values.auth.enabled) }}
{{- fail "auth.existingSecret is set, but auth.enabled is false: nobody would need a password. Set both, or neither" }}
{{- end }}
{{- $metricsOpen := has (get .Values.config "metrics.auth" | toString | lower) (list "off" "no" "false") }}
{{- if and .Values.auth.enabled .Values.metrics.serviceMonitor.enabled (not .Values.metrics.serviceMonitor.basicAuth) (not $metricsOpen) }}
{{- fail "with passwords /metrics wants a user who may call INFO: name one in metrics.serviceMonitor.basicAuth, or set config.metrics\\.auth=off" }}
{{- end }}
{{- range $use, $tls := .Values.tls }}
{{- if and $tls.existingSecret $tls.certManager.issuerRef }}
{{- fail (printf "tls.%s has both existingSecret and certManager.issuerRef: choose one" $use) }}
{{- end }}
{{- end }}
{{- if and (eq (include "pontoon.clientAuth" .) "yes") (not .Values.tls.clients.toolsSecret) }}
{{- fail "clients need certificates (tls.clients.auth), and so do helm test and backups: name a Secret with one in tls.clients.toolsSecret" }}
{{- end }}
{{- if and (ne (include "pontoon.clientAuth" .) "no") (not (include "pontoon.tlsSecret" (dict "root" $ "use" "clients"))) }}
{{- fail "tls.clients.auth asks clients for certificates, but tls.clients has neither existingSecret nor certManager.issuerRef" }}
{{- end }}
{{- if .Release.IsUpgrade }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-nodes" (include "pontoon.fullname" .)) }}
{{- $size := dig "metadata" "annotations" "pontoon.io/volume-size" $o.persistence.size $running }}
{{- if and $o.persistence.enabled (ne $size $o.persistence.size) }}
{{- fail (printf "nodes.persistence.size is %s in the running StatefulSet, and Kubernetes does not let that change: see \"Volumes that are too small\" in the chart's README" $size) }}
{{- end }}
{{- end }}
