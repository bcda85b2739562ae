# Each value with its default. What is not here does not exist: the schema refuses it.

global:
  imageRegistry: ""
  imagePullSecrets: []

# The only image: nodes, routers and the test run from it.
image:
  registry: ""
  repository: pontoon
  tag: "" # the chart's appVersion
  digest: "" # sha256:…; wins over the tag
  pullPolicy: IfNotPresent

nameOverride: ""
fullnameOverride: ""
commonLabels: {}
commonAnnotations: {}
clusterDomain: cluster.local
extraManifests: []

# Any setting of nodes and routers by its own name, for example {wal.fsync: everysec}; changing one restarts the pods in turn.
config: {}

nodes:
  # How many there are. More or fewer at any time; who is scaled away gives its data to the others first.
  replicas: 3
  # How many begin the cluster at its very first start. Not to be changed afterwards, whatever replicas says. 1 for a trial.
  founders: 3
  persistence:
    enabled: true
    size: 8Gi
    storageClass: ""
    accessModes: [ReadWriteOnce]
    annotations: {}
    labels: {}
  persistentVolumeClaimRetentionPolicy: # from Kubernetes 1.27 on
    whenDeleted: Retain
    whenScaled: Retain
  # Memory decides how much data a node takes: about two thirds of its limit. 512Mi is the least.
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
  affinity: {} # empty: machines of their own where there are enough
  topologySpreadConstraints: [] # empty: zones evenly where it can be
  priorityClassName: ""
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 1001 # null where the platform chooses ids
    runAsGroup: 0
    fsGroup: 1001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  securityContext: &restricted
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities: {drop: [ALL]}
  # Reading the log back may take long, and nobody may end it for that.
  startupProbe: {httpGet: {path: /health, port: http}, periodSeconds: 2, failureThreshold: 1800}
  livenessProbe: {httpGet: {path: /health, port: http}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
  readinessProbe: {httpGet: {path: /ready, port: http}, periodSeconds: 2, timeoutSeconds: 2}
  # A stop takes seconds; who is scaled away may need long to give its data to the others.
  terminationGracePeriodSeconds: 3600
  pdb: {enabled: true, maxUnavailable: 1}
  jvmOptions: ""

routers:
  replicas: 2
  autoscaling: {enabled: false, minReplicas: 2, maxReplicas: 10, targetCPUUtilizationPercentage: 70}
  service:
    type: ClusterIP
    port: 6379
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
  # Clients outside wait for it when all routers were gone.
  readinessProbe: {httpGet: {path: /ready, port: http}, periodSeconds: 1, timeoutSeconds: 2}
  terminationGracePeriodSeconds: 60
  pdb: {enabled: true, maxUnavailable: 1}
  jvmOptions: ""

serviceAccount:
  create: true
  name: ""
  annotations: {}

# Lets a node read its own StatefulSet, and nothing else: so it knows that it is scaled away and not restarted.
rbac: {create: true}

networkPolicy:
  enabled: false
  clients: [] # who may reach the routers, as peers of a NetworkPolicy; empty: everybody
  monitoring: [] # who may read /metrics, in other namespaces too; empty: everybody
  extraIngress: []

metrics:
  # basicAuth as a ServiceMonitor has it, where /metrics wants a password.
  serviceMonitor: {enabled: false, labels: {}, interval: 15s, relabelings: [], basicAuth: {}}
  # All alerts, for the operator of Prometheus. Those named in disabled are left out: [PontoonRestarts].
  prometheusRule:
    enabled: false
    labels: {}
    disabled: []
    thresholds:
      latencySeconds: 0.1 # of one command in a hundred
      backupAgeSeconds: 172800 # twice backup.schedule; two weeks at most
  # For a Grafana that looks for dashboards by a label.
  dashboards: {enabled: false, labels: {grafana_dashboard: "1"}}

# A CronJob that saves all keys, as they are at one moment, on a claim of yours.
backup:
  enabled: false
  schedule: "0 3 * * *"
  keep: 7
  existingClaim: ""
  activeDeadlineSeconds: 21600 # one that hangs must not keep the next from starting
  resources: {}
  nodeSelector: {}
  tolerations: []
  extraInitContainers: []

# Users, from a Secret of yours. It is read anew when it changes.
auth:
  enabled: false
  existingSecret: ""
  aclKey: users.acl # in it, the users as in Redis's ACL file
  # Who helm test and backups log in as, and where in the same Secret its password is.
  tools: {user: default, passwordKey: password}

# Each is on when it has a Secret (tls.crt, tls.key, ca.crt), or an issuer of cert-manager that makes one: {name: …, kind: ClusterIssuer}.
# Certificates are read anew when they change. What else there is to set stands in config: tls.peers.mode, tls.clients.auth, …
tls:
  clients:
    existingSecret: ""
    certManager: {issuerRef: {}, duration: "", dnsNames: []} # names besides those of the service
    serverName: "" # a name in the certificate, for helm test and backups; empty: that of the service
    toolsSecret: "" # their own certificate (tls.crt, tls.key), where clients need one
  peers:
    existingSecret: "" # its certificate has the DNS name pontoon-peer, and is for servers and clients
    certManager: {issuerRef: {}, duration: ""}

# Pods that only sleep, to look at their volumes.
diagnosticMode: {enabled: false}
