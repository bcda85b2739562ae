{{- $service := include "pontoon.fullname" . }}
{{- range $use, $o := .Values.tls }}
{{- if $o.certManager.issuerRef }}
{{- $secret := include "pontoon.tlsSecret" (dict "root" $ "use" $use) }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "pontoon.metadata" (dict "root" $ "component" "tls" "name" $secret) | nindent 2 }}
spec:
  secretName: {{ $secret }}
  issuerRef: {{ toJson $o.certManager.issuerRef }}
  {{- with $o.certManager.duration }}
  duration: {{ . }}
  {{- end }}
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  commonName: Pontoon {{ $use }}
  {{- if eq $use "peers" }}
  # Anyone who connects sees this certificate, so it names neither the cluster nor its pods.
  dnsNames: [{{ get $.Values.config "tls.peers.name" | default "pontoon-peer" | quote }}]
  usages: [digital signature, server auth, client auth]
  {{- else }}
  {{- $names := list }}
  {{- range empty ($.Values.mirror | default dict).enabled | ternary (list $service) (list $service (printf "%s-mirror" $service)) }}
  {{- $inNamespace := printf "%s.%s" . $.Release.Namespace }}
  {{- $names = concat $names (list . $inNamespace (printf "%s.svc" $inNamespace) (printf "%s.svc.%s" $inNamespace $.Values.clusterDomain)) }}
  {{- end }}
  dnsNames: {{ concat $names $o.certManager.dnsNames (list (include "pontoon.sentinelHosts" $) | compact) | toJson }}
  usages: [digital signature, server auth]
  {{- end }}
{{- end }}
{{- end }}
