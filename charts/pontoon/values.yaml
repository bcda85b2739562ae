# Every value with its default. The schema refuses unknown values.

global:
  imageRegistry: ""
  imagePullSecrets: []

# The only image: nodes, routers and the test run from it.
image:
  registry: ""
  repository: pontoon
  tag: "" # the chart's appVersion
  digest: "" # sha256:…; overrides the tag
  pullPolicy: IfNotPresent

nameOverride: ""
fullnameOverride: ""
commonLabels: {}
commonAnnotations: {}
clusterDomain: cluster.local
extraManifests: []

# Removes runAsUser, runAsGroup and fsGroup from every pod, because OpenShift chooses them.
openShift: false

zones:
  # Lets nodes and routers read their machine's zone, with a ClusterRole that can get nodes. Needed before Kubernetes 1.35.
  readNodes: false
  # Leaves a node's pod pending rather than spread the nodes unevenly over the zones.
  required: false

# Settings of nodes and routers by name, for example {wal.fsync: everysec}. A change restarts the pods one at a time.
# {tiering.data-max: 7Gi} keeps idle values on disk: see "Memory" in the README for the memory limit and volume that it needs.
config: {}

# Start values of CONFIG options, for example {maxmemory-policy: allkeys-lru}. A change restarts only the routers.
# An option that you remove keeps its value.
options: {}

nodes:
  # A removed node first moves its data to the others. While this value is unchanged, an upgrade keeps the running number.
  replicas: 3
  # How many nodes create the cluster at its first start; 1 for a trial, which can grow later. Do not change it afterwards.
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
  # The values from resources to securityContext, and terminationGracePeriodSeconds and jvmOptions, are the pod options. Every pod takes
  # them: under routers, backup, restore, archive, archive.verify, mirror, mirror.standby and test too.
  # Empty: {requests: {cpu: 200m, memory: 1Gi}, limits: {memory: 1Gi}}. The memory limit, at least 512Mi, bounds the data: see the README.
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
  affinity: {} # empty: prefer one pod per machine
  topologySpreadConstraints: [] # empty: prefer an even spread over zones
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
  # Allows an hour for replaying the log.
  startupProbe: {httpGet: {path: /health, port: http}, periodSeconds: 2, failureThreshold: 1800}
  livenessProbe: {httpGet: {path: /health, port: http}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
  readinessProbe: {httpGet: {path: /ready, port: http}, periodSeconds: 2, timeoutSeconds: 2}
  # A restart takes seconds, but a node that is scaled down needs time to move its data.
  terminationGracePeriodSeconds: 3600
  pdb: {enabled: true, maxUnavailable: 1}
  jvmOptions: ""

routers:
  replicas: 2
  autoscaling: {enabled: false, minReplicas: 2, maxReplicas: 10, targetCPUUtilizationPercentage: 70}
  service:
    type: ClusterIP
    port: 6379
    httpPort: 8080 # the REST API and the console; exposed only if config has http.api: on
    annotations: {}
    loadBalancerClass: ""
    loadBalancerSourceRanges: []
    externalTrafficPolicy: ""
    trafficDistribution: "" # PreferClose keeps clients with the routers of their zone; from Kubernetes 1.31 on
  # Empty: {requests: {cpu: 200m, memory: 256Mi}, limits: {memory: 1Gi}}.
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
  # The probe is frequent, because clients wait for it after all routers were down.
  readinessProbe: {httpGet: {path: /ready, port: http}, periodSeconds: 1, timeoutSeconds: 2}
  terminationGracePeriodSeconds: 60
  pdb: {enabled: true, maxUnavailable: 1}
  jvmOptions: ""

serviceAccount:
  create: true
  name: ""
  annotations: {}

# Lets a node read its own StatefulSet, to tell a scale-down from a restart and to unblock a rollout that has no ready pod.
rbac: {create: true}

networkPolicy:
  enabled: false
  clients: [] # who may reach the routers, as peers of a NetworkPolicy; empty: everybody
  followers: [] # who may reach the mirror; empty: the clients
  monitoring: [] # who may read /metrics, in other namespaces too; empty: everybody
  extraIngress: []

metrics:
  # Your Grafana. Each alert's runbook_url points to the Runbooks dashboard there.
  grafanaUrl: http://localhost:3000
  # Set basicAuth, in a ServiceMonitor's format, if /metrics needs a password.
  serviceMonitor: {enabled: false, labels: {}, interval: 15s, relabelings: [], basicAuth: {}}
  # All alerts, for the Prometheus Operator. Those named in disabled are left out: [PontoonRestarts].
  prometheusRule:
    enabled: false
    labels: {}
    disabled: []
    runbookBaseUrl: "" # if set, runbook_url is <runbookBaseUrl>/<alert>.md: your copy of ops/docs/runbooks
    thresholds:
      latencySeconds: 0.1 # p99
      backupAgeSeconds: 172800 # twice backup.schedule; two weeks at most
      archiveBaseAgeSeconds: 172800 # twice archive.config.base-every
  # For a Grafana that looks for dashboards by a label.
  dashboards: {enabled: false, labels: {grafana_dashboard: "1"}}

# A CronJob that writes a consistent backup to an existing PersistentVolumeClaim.
backup:
  enabled: false
  schedule: "0 3 * * *"
  keep: 7
  existingClaim: ""
  activeDeadlineSeconds: 21600 # a hung backup must not block the next
  resources: {} # empty: small requests, and the limits of routers
  nodeSelector: {}
  tolerations: []
  extraInitContainers: []

# A Deployment that copies every write to S3, and a CronJob that verifies the copy. Restores from the archive use these values too.
archive:
  enabled: false
  url: "" # s3://bucket/prefix
  config: {} # archive settings, for example {endpoint: "https://s3.example.com", retention: 30d}
  credentialsSecret: "" # with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
  keySecret: "" # with one key, of any name, that holds the key file
  serviceAccount: "" # an existing service account, for web identity tokens
  # For the archiver. Empty: {requests: {cpu: 200m, memory: 512Mi}, limits: {memory: 640Mi}}. Verifying and restoring get nodes.resources.
  resources: {}
  verifySchedule: "0 5 * * 0" # empty: no CronJob
  verify: {} # pod options that differ from the archiver's
  nodeSelector: {}
  tolerations: []
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# A Deployment that follows an archive and acts as a Redis master on port 6390. It has the certificate of tls.clients.
mirror:
  enabled: false
  passwordSecret: "" # required; with the key "password"
  for: "" # the followers' version, such as redis-8.8 or valkey-9.1; empty: Pontoon
  modules: [] # their modules: json, bloom, timeseries, search
  skipUnsupported: false
  allowEmpty: false # true: a flush of the cluster empties the followers, instead of stopping the mirror
  timeline: "" # needed if the archive has several, or another one than before
  archive: {} # values that replace those of archive, for another cluster's: {url: …, config: …, credentialsSecret: …, keySecret: …}
  standalone: false # true: the release has no nodes or routers
  resources: {} # empty: nodes.resources. The mirror holds all data of the cluster
  persistence: {enabled: true, size: 16Gi, storageClass: ""} # for the backlog and dumps; not enabled: an emptyDir
  service: {type: ClusterIP, annotations: {}, loadBalancerSourceRanges: []}
  nodeSelector: {}
  tolerations: []
  extraEnv: [] # further settings, such as PONTOON_MIRROR_BACKLOG_MAX
  # Replaces this release's keys with the mirror's, and keeps them current. The Secret has the user's password under the key "password".
  # readOnly and acceptSource give the import's flags --read-only and --accept-source.
  standby: {enabled: false, user: standby, passwordSecret: "", readOnly: false, acceptSource: "", resources: {}}

# A Job that restores into an empty cluster, if file, timeline, at or beforeFlush is set. It inherits the pod options of backup or archive.
restore:
  file: "" # a dump in backup.existingClaim: its name, or "latest"
  timeline: "" # a timeline of archive.url; needed if it has several
  at: "" # a time such as 2026-12-28T14:03:10Z, or "latest"
  beforeFlush: "" # an ID that "pontoon archive list" shows
  acceptLoss: false
  shiftTtls: false
  scratchSize: "" # local disk for the base, the log and the dump, also when verifying; empty: nothing is reserved

# The pod options of "helm test".
test: {}

# The secret that nodes and routers prove to each other. "helm install" generates one, and upgrades keep it. "helm template" generates
# none, so name your own there.
peerSecret:
  generate: true
  existingSecret: "" # with the key "secret"

# Users from an existing Secret, reloaded when it changes.
auth:
  enabled: false
  existingSecret: ""
  aclKey: users.acl # the key that holds a Redis ACL file
  # The user for helm test and backups, and the key of its password in the same Secret.
  tools: {user: default, passwordKey: password}

# Logins, denials, and administrative and destructive commands, as JSON lines in the pods' logs. The other audit settings go in config.
audit: {enabled: true}

# Each is enabled by a Secret (tls.crt, tls.key, ca.crt) or by a cert-manager issuer: {name: …, kind: ClusterIssuer}.
# Certificates are reloaded when they change. Other TLS settings go in config: tls.peers.mode, tls.clients.auth, …
tls:
  clients:
    existingSecret: ""
    certManager: {issuerRef: {}, duration: "", dnsNames: []} # names besides those of the service
    serverName: "" # a name in the certificate, for helm test and backups; empty: that of the service
    toolsSecret: "" # their own certificate (tls.crt, tls.key), where clients need one
  peers:
    existingSecret: "" # its certificate has the DNS name pontoon-peer, and is for servers and clients
    certManager: {issuerRef: {}, duration: ""}

# Pods run sleep instead of Pontoon, so that you can inspect their volumes.
diagnosticMode: {enabled: false}
