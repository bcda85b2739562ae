# Scrapes each node and router separately. The rules come from ops/prometheus.
global: {scrape_interval: 5s, evaluation_interval: 5s}
rule_files: [/etc/pontoon/*.yaml]
scrape_configs:
  - job_name: pontoon
    static_configs:
      - targets: [node1:8080, node2:8080, node3:8080, router1:8080, router2:8080]
