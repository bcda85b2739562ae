{{/*
The pod template of a backup or a restore, with the backups' claim at /data. Takes root, component, args, and optionally command.
The routers' address and the login follow the arguments.
*/}}
{{- define "pontoon.backupPod" -}}
{{- $ := .root }}
{{- $o := $.Values.backup }}
{{- $access := include "pontoon.access" $ | fromJson -}}
metadata:
  labels:
    {{- include "pontoon.labels" . | nindent 4 }}
spec:
  restartPolicy: Never
  enableServiceLinks: false
  automountServiceAccountToken: false
  {{- include "pontoon.pullSecrets" $ | nindent 2 }}
  # This pod writes to a volume, as nodes do.
  securityContext: {{ toJson $.Values.nodes.podSecurityContext }}
  nodeSelector: {{ toJson $o.nodeSelector }}
  tolerations: {{ toJson $o.tolerations }}
  initContainers: {{ toJson $o.extraInitContainers }}
  containers:
    - name: {{ .component }}
      image: {{ include "pontoon.image" $ }}
      imagePullPolicy: {{ $.Values.image.pullPolicy }}
      {{- with .command }}
      command: {{ toJson . }}
      {{- end }}
      args: {{ concat .args (list (include "pontoon.address" $)) $access.args | toJson }}
      resources: {{ toJson $o.resources }}
      securityContext: {{ toJson $.Values.nodes.securityContext }}
      volumeMounts: [{name: data, mountPath: /data}{{ range $access.mounts }}, {{ toJson . }}{{ end }}]
  volumes:
    {{- range $access.volumes }}
    - {{ toJson . }}
    {{- end }}
    - name: data
      persistentVolumeClaim:
        claimName: {{ required "backup.existingClaim is empty: make a PersistentVolumeClaim for backups and name it here, so that they outlive the release" $o.existingClaim | quote }}
{{- end }}
