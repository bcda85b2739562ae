# Three nodes, two routers, and their monitoring. First: ops/docker/build
#   docker compose -f ops/docker/compose.yaml up --detach
#   redis-cli -p 6379 ping
# It has no password and no TLS, and is published on loopback only; compose.secure.yaml adds both.
name: pontoon

x-process: &process
  image: ${PONTOON_IMAGE:-pontoon}
  read_only: true
  restart: unless-stopped
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  healthcheck:
    test: [CMD, pontoon, health]
    interval: 5s
    timeout: 5s
    start_period: 2m

x-cluster: &cluster
  PONTOON_CLUSTER_NODES: 1@node1:7001,2@node2:7001,3@node3:7001

x-node: &node
  <<: *process
  mem_limit: 1g
  # A node that is stopped alone waits until the others can do without it.
  stop_grace_period: 30s

services:
  node1:
    <<: *node
    command: [node, --node.id=1, --node.host=node1]
    environment: *cluster
    volumes: [node1:/data]
  node2:
    <<: *node
    command: [node, --node.id=2, --node.host=node2]
    environment: *cluster
    volumes: [node2:/data]
  node3:
    <<: *node
    command: [node, --node.id=3, --node.host=node3]
    environment: *cluster
    volumes: [node3:/data]

  router1:
    <<: *process
    command: [router]
    environment: *cluster
    ports: ["127.0.0.1:${PONTOON_PORT:-6379}:6379"]
  router2:
    <<: *process
    command: [router]
    environment: *cluster
    ports: ["127.0.0.1:${PONTOON_PORT_2:-6380}:6379"]

  prometheus:
    image: prom/prometheus:v3.8.0
    command: [--config.file=/etc/prometheus/prometheus.yaml]
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./watch/prometheus.yaml:/etc/prometheus/prometheus.yaml:ro
      - ../prometheus:/etc/pontoon:ro
  grafana:
    image: grafana/grafana:12.3.0
    # Published on loopback only, and it holds no secrets.
    environment: {GF_AUTH_ANONYMOUS_ENABLED: "true", GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer}
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./watch/datasource.yaml:/etc/grafana/provisioning/datasources/pontoon.yaml:ro
      - ./watch/dashboards.yaml:/etc/grafana/provisioning/dashboards/pontoon.yaml:ro
      - ../grafana:/etc/pontoon:ro

volumes:
  node1:
  node2:
  node3:
