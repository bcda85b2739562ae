apiVersion: v2
name: pontoon
description: A strongly consistent, sharded, in-memory key-value database that speaks the Redis protocol
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.20.0-0"
keywords: [redis, database, key-value, raft]
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/category: database
  artifacthub.io/images: |
    - {name: pontoon, image: "pontoon:0.8.0"}
  artifacthub.io/changes: |
    - {kind: added, description: "Values for production, zones before Kubernetes 1.35, and the same options for every pod"}
