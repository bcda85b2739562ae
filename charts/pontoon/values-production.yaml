# Three zones, passwords, TLS, a continuous backup and alerts. "Production" in the README lists the Secrets to create first.

zones: {readNodes: true, required: true}

nodes:
  replicas: 3
  # About 1.5 GB of data. See "Memory" in the README.
  resources: {requests: {cpu: 1, memory: 4Gi}, limits: {memory: 4Gi}}
  persistence: {size: 16Gi}

routers:
  replicas: 3
  resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}

auth: {enabled: true, existingSecret: pontoon-users}

# Certificates authenticate the peers, so "helm template" needs no peer secret.
tls:
  clients: {existingSecret: pontoon-clients}
  peers: {existingSecret: pontoon-peers}

archive:
  enabled: true
  url: "" # set yours: s3://bucket/prefix
  credentialsSecret: pontoon-s3
  keySecret: pontoon-archive-key

# These need the Prometheus Operator. Add the labels by which your Prometheus selects them.
metrics:
  serviceMonitor:
    enabled: true
    basicAuth:
      username: {name: pontoon-metrics, key: username}
      password: {name: pontoon-metrics, key: password}
  prometheusRule: {enabled: true}
  dashboards: {enabled: true}
