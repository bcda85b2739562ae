{{- if .Values.backup.enabled }}
{{- $o := .Values.backup }}
{{- $backup := dict "root" $ "component" "backup" "name" (printf "%s-backup" (include "pontoon.fullname" .)) }}
{{- $access := include "pontoon.access" . | fromJson }}
apiVersion: {{ semverCompare ">=1.21-0" .Capabilities.KubeVersion.Version | ternary "batch/v1" "batch/v1beta1" }}
kind: CronJob
metadata:
  {{- include "pontoon.metadata" $backup | nindent 2 }}
spec:
  schedule: {{ $o.schedule | quote }}
  concurrencyPolicy: Forbid
  suspend: {{ .Values.diagnosticMode.enabled }}
  jobTemplate:
    spec:
      activeDeadlineSeconds: {{ int $o.activeDeadlineSeconds }}
      template:
        metadata:
          labels:
            {{- include "pontoon.labels" $backup | nindent 12 }}
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          automountServiceAccountToken: false
          {{- include "pontoon.pullSecrets" . | nindent 10 }}
          # It writes a volume, as nodes do.
          securityContext: {{ toJson .Values.nodes.podSecurityContext }}
          nodeSelector: {{ toJson $o.nodeSelector }}
          tolerations: {{ toJson $o.tolerations }}
          initContainers: {{ toJson $o.extraInitContainers }}
          containers:
            - name: backup
              image: {{ include "pontoon.image" . }}
              imagePullPolicy: {{ .Values.image.pullPolicy }}
              args: [backup, /data, --keep, "{{ int $o.keep }}", --from, {{ include "pontoon.address" . | quote }}{{ range $access.args }}, {{ quote . }}{{ end }}]
              resources: {{ toJson $o.resources }}
              securityContext: {{ toJson .Values.nodes.securityContext }}
              volumeMounts: [{name: data, mountPath: /data}{{ range $access.mounts }}, {{ toJson . }}{{ end }}]
          volumes:
            {{- range $access.volumes }}
            - {{ toJson . }}
            {{- end }}
            - name: data
              persistentVolumeClaim:
                claimName: {{ required "backup.existingClaim is empty: make a PersistentVolumeClaim for backups and name it here, so that they outlive the release" $o.existingClaim | quote }}
{{- end }}
