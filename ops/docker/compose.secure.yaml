# Users, a peer secret and TLS for compose.yaml, with a test CA that is created at the first start. PONTOON_USERS is a directory with a file users.acl:
#   export PONTOON_USERS=$PWD/users COMPOSE_FILE=ops/docker/compose.yaml:ops/docker/compose.secure.yaml
#   docker compose up --detach
#   docker compose cp router1:/tls/ca.crt .
#   redis-cli -p 6379 --tls --cacert ca.crt --askpass ping
# Changed users and certificates are read without a restart; `docker compose run --rm certs` renews the certificates.

x-peers: &peers
  PONTOON_ACLFILE: /users/users.acl
  PONTOON_METRICS_AUTH: "off" # only this file's Prometheus reaches that port
  PONTOON_CLUSTER_SECRET_FILE: /tls/peer.secret
  PONTOON_TLS_PEERS_CERT_FILE: /tls/peer.crt
  PONTOON_TLS_PEERS_KEY_FILE: /tls/peer.key
  PONTOON_TLS_PEERS_CA_FILE: /tls/ca.crt

x-node: &node
  depends_on:
    certs: {condition: service_completed_successfully}
  environment: *peers
  volumes:
    - tls:/tls:ro
    - ${PONTOON_USERS:?name a directory with a file users.acl}:/users:ro

x-router: &router
  <<: *node
  environment:
    <<: *peers
    PONTOON_TLS_CLIENTS_CERT_FILE: /tls/server.crt
    PONTOON_TLS_CLIENTS_KEY_FILE: /tls/server.key

services:
  certs:
    image: ${PONTOON_IMAGE:-pontoon}
    command: [certs, /data, --host=router1, --host=router2]
    read_only: true
    network_mode: none
    cap_drop: [ALL]
    volumes: [tls:/data]
  node1: *node
  node2: *node
  node3: *node
  router1: *router
  router2: *router

volumes:
  tls:
