global:
  imageRegistry: ""
  imagePullSecrets: []
image:
  registry: ""
  repository: pontoon
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
nameOverride: ""
fullnameOverride: ""
commonLabels: {}
commonAnnotations: {}
clusterDomain: cluster.local
extraManifests: []
config: {}
nodes:
  replicas: 3
  founders: 3
  persistence:
    enabled: true
    size: 8Gi
    storageClass: ""
    accessModes: [ReadWriteOnce]
    annotations: {}
    labels: {}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  resources: {}
  podAnnotations: {}
  podLabels: {}
  extraEnv: []
  extraEnvFrom: []
  extraVolumes: []
  extraVolumeMounts: []
  extraContainers: []
  extraInitContainers: []
  nodeSelector: {}
  tolerations: []
  affinity: {}
  topologySpreadConstraints: []
  priorityClassName: ""
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 1001
    runAsGroup: 0
    fsGroup: 1001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  securityContext: &restricted
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities: {drop: [ALL]}
  startupProbe: {httpGet: {path: /health, port: http}, periodSeconds: 2, failureThreshold: 1800}
  livenessProbe: {httpGet: {path: /health, port: http}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
  readinessProbe: {httpGet: {path: /ready, port: http}, periodSeconds: 2, timeoutSeconds: 2}
  terminationGracePeriodSeconds: 3600
  pdb: {enabled: true, maxUnavailable: 1}
  jvmOptions: ""
routers:
  replicas: 2
  autoscaling: {enabled: false, minReplicas: 2, maxReplicas: 10, targetCPUUtilizationPercentage: 70}
  service:
    type: ClusterIP
    port: 6379
    httpPort: 8080
    annotations: {}
    loadBalancerClass: ""
    loadBalancerSourceRanges: []
    externalTrafficPolicy: ""
  resources: {}
  podAnnotations: {}
  podLabels: {}
  extraEnv: []
  extraEnvFrom: []
  extraVolumes: []
  extraVolumeMounts: []
  extraContainers: []
  extraInitContainers: []
  nodeSelector: {}
  tolerations: []
  affinity: {}
  topologySpreadConstraints: []
  priorityClassName: ""
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 1001
    runAsGroup: 0
    seccompProfile: {type: RuntimeDefault}
  securityContext: *restricted
  startupProbe: {httpGet: {path: /health, port: http}, periodSeconds: 1, failureThreshold: 120}
  livenessProbe: {httpGet: {path: /health, port: http}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
  readinessProbe: {httpGet: {path: /ready, port: http}, periodSeconds: 1, timeoutSeconds: 2}
  terminationGracePeriodSeconds: 60
  pdb: {enabled: true, maxUnavailable: 1}
  jvmOptions: ""
serviceAccount:
  create: true
  name: ""
  annotations: {}
rbac: {create: true}
networkPolicy:
  enabled: false
  clients: []
  monitoring: []
  extraIngress: []
metrics:
  grafanaUrl: http://localhost:3000
  serviceMonitor: {enabled: false, labels: {}, interval: 15s, relabelings: [], basicAuth: {}}
  prometheusRule:
    enabled: false
    labels: {}
    disabled: []
    runbookBaseUrl: ""
    thresholds:
      latencySeconds: 0.1
      backupAgeSeconds: 172800
      archiveBaseAgeSeconds: 172800
  dashboards: {enabled: false, labels: {grafana_dashboard: "1"}}
backup:
  enabled: false
  schedule: "0 3 * * *"
  keep: 7
  existingClaim: ""
  activeDeadlineSeconds: 21600
  resources: {}
  nodeSelector: {}
  tolerations: []
  extraInitContainers: []
archive:
  enabled: false
  url: ""
  config: {}
  credentialsSecret: ""
  keySecret: ""
  serviceAccount: ""
  resources: {}
  verifySchedule: "0 5 * * 0"
  nodeSelector: {}
  tolerations: []
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []
restore:
  file: ""
  timeline: ""
  at: ""
  beforeFlush: ""
  acceptLoss: false
  shiftTtls: false
  scratchSize: ""
peerSecret:
  generate: true
  existingSecret: ""
auth:
  enabled: false
  existingSecret: ""
  aclKey: users.acl
  tools: {user: default, passwordKey: password}
tls:
  clients:
    existingSecret: ""
    certManager: {issuerRef: {}, duration: "", dnsNames: []}
    serverName: ""
    toolsSecret: ""
  peers:
    existingSecret: ""
    certManager: {issuerRef: {}, duration: ""}
diagnosticMode: {enabled: false}
