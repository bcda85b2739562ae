# Generated; see ops/docs/monitoring.md.
groups:
- name: pontoon
  rules:
  - alert: PontoonClusterDown
    expr: (group by (namespace, service, cluster) (last_over_time(pontoon_raft_groups[24h]) or last_over_time(pontoon_build_info{process!~"mirror.*"}[24h]))) unless on (namespace, service, cluster) (pontoon_raft_groups)
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: All nodes of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} are down or cannot be scraped.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/ClusterDown?viewPanel=51175
      runbook: ops/docs/runbooks/ClusterDown.md
  - alert: PontoonClusterDown
    expr: absent_over_time(pontoon_raft_groups[23h])
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: Prometheus has no metrics from any Pontoon node{{ with $labels.namespace }} in namespace {{ . }}{{ end }}.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/ClusterDown?viewPanel=51175
      runbook: ops/docs/runbooks/ClusterDown.md
  - alert: PontoonRoutersDown
    expr: ((group by (namespace, service, cluster) (last_over_time(pontoon_build_info{process!~"(node|mirror).*"}[24h]))) unless on (namespace, service, cluster) (count by (namespace, service, cluster) (pontoon_build_info{process!~"(node|mirror).*"}))) and on (namespace, service, cluster) (count by (namespace, service, cluster) (group by (namespace, service, cluster, node) (pontoon_raft_groups)))
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: All routers of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} are down or cannot be scraped.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/RoutersDown?viewPanel=2686
      runbook: ops/docs/runbooks/RoutersDown.md
  - alert: PontoonNoLeader
    expr: (((sum by (namespace, service, cluster) (pontoon_raft_groups_without_leader > bool 0)) >= 2) or ((avg by (namespace, service, cluster) (pontoon_raft_groups_without_leader > bool 0)) > 0.5)) or (((max by (namespace, service, cluster) (pontoon_map_groups) - sum by (namespace, service, cluster) (pontoon_raft_groups_led)) > 0) and on (namespace, service, cluster) ((sum by (namespace, service, cluster) (max by (namespace, service, cluster, node) (label_replace(avg by (namespace, service, cluster, peer) (pontoon_peer_heard), "node", "$1", "peer", "(.*)")) < bool 0.5)) >= 2))
    for: 30s
    labels:
      severity: critical
    annotations:
      summary: Cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} has groups without a leader; their keys cannot be read or written.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/NoLeader?viewPanel=98620
      runbook: ops/docs/runbooks/NoLeader.md
  - alert: PontoonNodeAlone
    expr: ((avg by (namespace, service, cluster, node) (pontoon_peer_heard)) < 0.5) or (((max by (namespace, service, cluster, node) (pontoon_raft_groups_without_leader)) > 0) and on (namespace, service, cluster) ((sum by (namespace, service, cluster) (pontoon_raft_groups_without_leader > bool 0)) == 1))
    for: 2m
    labels:
      severity: warning
    annotations:
      summary: Node {{ $labels.node }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} cannot reach most other nodes.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/NodeAlone?viewPanel=61302
      runbook: ops/docs/runbooks/NodeAlone.md
  - alert: PontoonLinkFaulty
    expr: ((sum by (namespace, service, cluster) (pontoon_links_faulty)) > 0) or ((sum by (namespace, service, cluster) (pontoon_router_links_faulty)) > 0)
    for: 2m
    labels:
      severity: warning
    annotations:
      summary: Cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} has a faulty link between running processes.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/LinkFaulty?viewPanel=36483
      runbook: ops/docs/runbooks/LinkFaulty.md
  - alert: PontoonZoneRisk
    expr: (max by (namespace, service, cluster) (pontoon_map_groups_zone_risk)) > 0
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: The loss of one zone would stop {{ $value }} groups of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }}.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/ZoneRisk?viewPanel=39780
      runbook: ops/docs/runbooks/ZoneRisk.md
  - alert: PontoonNextFailureStops
    expr: (sum by (namespace, service, cluster) (max_over_time(pontoon_raft_groups_critical[2m]))) > 0
    for: 15m
    labels:
      severity: critical
    annotations:
      summary: Groups of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} will lose their majority if one more node fails.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/NextFailureStops?viewPanel=62978
      runbook: ops/docs/runbooks/NextFailureStops.md
  - alert: PontoonElections
    expr: ((sum by (namespace, service, cluster) (increase(pontoon_raft_elections_total[15m])) / clamp_min(sum by (namespace, service, cluster) (pontoon_raft_groups_led), 1)) > 3) and on (namespace, service, cluster) ((time() - max by (namespace, service, cluster) (process_start_time_seconds{process=~"(node|router|mirror)[0-9]+|dev"})) > 1200)
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: Cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} had {{ $value | humanize }} elections per group in 15 minutes without a restart.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/Elections?viewPanel=74723
      runbook: ops/docs/runbooks/Elections.md
  - alert: PontoonNodeDown
    expr: ((max by (namespace, service, cluster, node) (label_replace(group by (namespace, service, cluster, peer) (pontoon_map_node_active == 1), "node", "$1", "peer", "(.*)"))) unless on (namespace, service, cluster, node) (group by (namespace, service, cluster, node) (pontoon_raft_groups))) or on (namespace, service, cluster) (max by (namespace, service, cluster) (pontoon_map_nodes) - count by (namespace, service, cluster) (group by (namespace, service, cluster, node) (pontoon_raft_groups)) > 0)
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: '{{ with $labels.node }}Node {{ . }}{{ else }}A node{{ end }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} is down or cannot be scraped.'
      runbook_url: http://localhost:3000/d/pontoon-runbooks/NodeDown?viewPanel=52293
      runbook: ops/docs/runbooks/NodeDown.md
  - alert: PontoonRestarts
    expr: (changes(process_start_time_seconds{process=~"(node|router|mirror)[0-9]+|dev"}[15m])) >= 3
    labels:
      severity: warning
    annotations:
      summary: Process {{ $labels.process }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} restarted {{ $value }} times in 15 minutes.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/Restarts?viewPanel=99040
      runbook: ops/docs/runbooks/Restarts.md
  - alert: PontoonWritesUnknown
    expr: (sum by (namespace, service, cluster) (increase(pontoon_router_indeterminate_total[5m])) / sum by (namespace, service, cluster) (increase(pontoon_commands_total[5m]))) > 0.001
    for: 2m
    labels:
      severity: critical
    annotations:
      summary: Writes to cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} timed out with an unknown outcome.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/WritesUnknown?viewPanel=60425
      runbook: ops/docs/runbooks/WritesUnknown.md
  - alert: PontoonWritesUnknown
    expr: (sum by (namespace, service, cluster) (increase(pontoon_router_indeterminate_total[5m]))) > 0
    for: 2m
    labels:
      severity: warning
    annotations:
      summary: Writes to cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} timed out with an unknown outcome.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/WritesUnknown?viewPanel=60425
      runbook: ops/docs/runbooks/WritesUnknown.md
  - alert: PontoonFailures
    expr: ((sum by (namespace, service, cluster) (rate(pontoon_command_failures_total[5m])) / sum by (namespace, service, cluster) (rate(pontoon_commands_total[5m]))) > 0.01) and on (namespace, service, cluster) ((sum by (namespace, service, cluster) (rate(pontoon_commands_total[5m]))) > 1)
    for: 5m
    labels:
      severity: critical
    annotations:
      summary: '{{ $value | humanizePercentage }} of the commands to cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} fail with server-side errors.'
      runbook_url: http://localhost:3000/d/pontoon-runbooks/Failures?viewPanel=89879
      runbook: ops/docs/runbooks/Failures.md
  - alert: PontoonSlow
    expr: ((histogram_quantile(0.99, sum by (namespace, service, cluster, le) (rate(pontoon_command_seconds_bucket{command!~"blmove|blmpop|blpop|brpop|brpoplpush|bzmpop|bzpopmax|bzpopmin|wait|waitaof|xread|xreadgroup"}[5m])))) > 0.1) and on (namespace, service, cluster) ((sum by (namespace, service, cluster) (rate(pontoon_commands_total[5m]))) > 1)
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: p99 command latency of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} is {{ $value | humanizeDuration }}.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/Slow?viewPanel=80027
      runbook: ops/docs/runbooks/Slow.md
  - alert: PontoonClientsRefused
    expr: (increase(pontoon_clients_refused_total[5m])) > 0
    labels:
      severity: warning
    annotations:
      summary: Router {{ $labels.instance }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} has reached maxclients and rejects connections.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/ClientsRefused?viewPanel=40293
      runbook: ops/docs/runbooks/ClientsRefused.md
  - alert: PontoonCrossGroupCommands
    expr: ((sum by (namespace, service, cluster) (rate(pontoon_cross_group_commands_total[5m])) / sum by (namespace, service, cluster) (rate(pontoon_commands_total[5m]))) > 0.1) and on (namespace, service, cluster) ((sum by (namespace, service, cluster) (rate(pontoon_cross_group_commands_total[5m]))) > 100)
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: '{{ $value | humanizePercentage }} of the commands to cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} span shard groups and are slow; add a prefix rule (LOCALITY SUGGESTIONS, LOCALITY ADD) or a hash tag.'
      runbook_url: http://localhost:3000/d/pontoon-runbooks/CrossGroupCommands?viewPanel=45961
      runbook: ops/docs/runbooks/CrossGroupCommands.md
  - alert: PontoonGroupOversized
    expr: max by (namespace, service, cluster, group) (pontoon_raft_group_data_bytes{group!="0"}) > on (namespace, service, cluster) group_left () (3 * sum by (namespace, service, cluster) (max by (namespace, service, cluster, group) (pontoon_raft_group_data_bytes{group!="0"})) / (count by (namespace, service, cluster) (max by (namespace, service, cluster, group) (pontoon_raft_group_data_bytes{group!="0"})) + 2)) > on (namespace, service, cluster) group_left () (min by (namespace, service, cluster) (pontoon_memory_limit_bytes > 0) / 4 or group by (namespace, service, cluster) (pontoon_memory_limit_bytes) * 2^30)
    for: 30m
    labels:
      severity: warning
    annotations:
      summary: Group {{ $labels.group }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} holds {{ $value | humanize1024 }}B, far more than the others; a prefix rule or hash tag may put too many keys into one slot.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/GroupOversized?viewPanel=24146
      runbook: ops/docs/runbooks/GroupOversized.md
  - alert: PontoonLogSyncSlow
    expr: (histogram_quantile(0.99, sum by (namespace, service, cluster, node, le) (rate(pontoon_wal_fsync_seconds_bucket[5m])))) > 0.5
    for: 10m
    labels:
      severity: critical
    annotations:
      summary: p99 WAL fsync latency on node {{ $labels.node }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} is {{ $value | humanizeDuration }}.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/LogSyncSlow?viewPanel=28881
      runbook: ops/docs/runbooks/LogSyncSlow.md
  - alert: PontoonLogSyncSlow
    expr: (histogram_quantile(0.99, sum by (namespace, service, cluster, node, le) (rate(pontoon_wal_fsync_seconds_bucket[5m])))) > 0.1
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: p99 WAL fsync latency on node {{ $labels.node }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} is {{ $value | humanizeDuration }}.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/LogSyncSlow?viewPanel=28881
      runbook: ops/docs/runbooks/LogSyncSlow.md
  - alert: PontoonDiskFull
    expr: (min by (namespace, service, cluster, node) (pontoon_disk_free_bytes) / max by (namespace, service, cluster, node) (pontoon_disk_size_bytes)) < 0.07
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: The disk of node {{ $labels.node }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} has {{ $value | humanizePercentage }} free space.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/DiskFull?viewPanel=98300
      runbook: ops/docs/runbooks/DiskFull.md
  - alert: PontoonDiskFull
    expr: (sum by (namespace, service, cluster) (rate(pontoon_command_failures_total{reason="misconf"}[5m]))) > 0
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: Cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} lacks disk space and rejects writes.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/DiskFull?viewPanel=98300
      runbook: ops/docs/runbooks/DiskFull.md
  - alert: PontoonDiskFull
    expr: ((min by (namespace, service, cluster, node) (pontoon_disk_free_bytes) / max by (namespace, service, cluster, node) (pontoon_disk_size_bytes)) < 0.2) or ((min by (namespace, service, cluster, node) (predict_linear(pontoon_disk_free_bytes[3h], 14400)) < 0) and on (namespace, service, cluster, node) (min by (namespace, service, cluster, node) (pontoon_disk_free_bytes) / max by (namespace, service, cluster, node) (pontoon_disk_size_bytes) < 0.5))
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: The disk of node {{ $labels.node }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} is nearly full, or will be full within 4 hours.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/DiskFull?viewPanel=98300
      runbook: ops/docs/runbooks/DiskFull.md
  - alert: PontoonColdReadsSlow
    expr: (max by (namespace, service, cluster, node) (pontoon_tiering_wait_ratio)) > 0.5
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: The lanes of node {{ $labels.node }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} wait for cold values {{ $value | humanizePercentage }} of the time.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/ColdReadsSlow?viewPanel=42109
      runbook: ops/docs/runbooks/ColdReadsSlow.md
  - alert: PontoonMemoryFull
    expr: (sum by (namespace, service, cluster) (rate(pontoon_command_failures_total{reason="oom"}[5m]))) > 0
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: Cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} has reached its memory limit and rejects writes.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/MemoryFull?viewPanel=81296
      runbook: ops/docs/runbooks/MemoryFull.md
  - alert: PontoonMemoryFull
    expr: ((max by (namespace, service, cluster, node) (pontoon_tiering_fixed_bytes) / (max by (namespace, service, cluster, node) (pontoon_tiering_memory_max_bytes) > 0) > max by (namespace, service, cluster, node) (pontoon_memory_data_bytes) / (max by (namespace, service, cluster, node) (pontoon_memory_limit_bytes) > 0) or max by (namespace, service, cluster, node) (pontoon_memory_data_bytes) / (max by (namespace, service, cluster, node) (pontoon_memory_limit_bytes) > 0))) > 0.85
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: Data on node {{ $labels.node }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} uses {{ $value | humanizePercentage }} of the memory limit.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/MemoryFull?viewPanel=81296
      runbook: ops/docs/runbooks/MemoryFull.md
  - alert: PontoonMemoryFragmented
    expr: max by (namespace, service, cluster, node) (pontoon_memory_slack_bytes) > 2^27 > (max by (namespace, service, cluster, node) (pontoon_tiering_hot_bytes) > 0 or max by (namespace, service, cluster, node) (pontoon_memory_data_bytes)) / 2
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: The store of node {{ $labels.node }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} keeps {{ $value | humanize1024 }}B of unused memory resident.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/MemoryFragmented?viewPanel=47017
      runbook: ops/docs/runbooks/MemoryFragmented.md
  - alert: PontoonClock
    expr: (pontoon_raft_lease_trusted) == 0
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: The clock of node {{ $labels.node }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} runs slower than most others, so reads need an extra round trip.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/Clock?viewPanel=3835
      runbook: ops/docs/runbooks/Clock.md
  - alert: PontoonReplicaBehind
    expr: (pontoon_raft_follower_lag_max_seconds) > 60
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: Replication lag is {{ $value | humanizeDuration }} in a group led by node {{ $labels.node }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }}.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/ReplicaBehind?viewPanel=23763
      runbook: ops/docs/runbooks/ReplicaBehind.md
  - alert: PontoonReplicasDiffer
    expr: (sum by (namespace, service, cluster) (increase(pontoon_raft_checksum_mismatches_total[1h]))) > 0
    labels:
      severity: critical
    annotations:
      summary: Replicas in cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} have different checksums; the node logs name the group.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/ReplicasDiffer?viewPanel=63617
      runbook: ops/docs/runbooks/ReplicasDiffer.md
  - alert: PontoonNoRoom
    expr: (max by (namespace, service, cluster) (sum by (namespace, service, cluster, node) (pontoon_placement_blocked))) > 0
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: No node of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} has room for {{ $value }} replicas and slots that have to move.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/NoRoom?viewPanel=50828
      runbook: ops/docs/runbooks/NoRoom.md
  - alert: PontoonHotSlot
    expr: (max by (namespace, service, cluster, slot) (pontoon_placement_hot_slot_busy_ratio)) > 0.5
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: Slot {{ $labels.slot }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} takes more than half of a lane's time, and cannot be split.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/HotSlot?viewPanel=17175
      runbook: ops/docs/runbooks/HotSlot.md
  - alert: PontoonReplicaQuarantined
    expr: (pontoon_raft_replicas_quarantined) > 0
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: 'Replicas on node {{ $labels.node }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} have stopped serving: their data is old or conflicting.'
      runbook_url: http://localhost:3000/d/pontoon-runbooks/ReplicaQuarantined?viewPanel=37775
      runbook: ops/docs/runbooks/ReplicaQuarantined.md
  - alert: PontoonMoveStuck
    expr: ((max by (namespace, service, cluster) (sum by (namespace, service, cluster, node) (pontoon_placement_pending))) > 0) and on (namespace, service, cluster) ((sum by (namespace, service, cluster) (increase(pontoon_slots_migrated_total[30m])) + sum by (namespace, service, cluster) (changes(pontoon_raft_replicas_joining[30m]))) == 0)
    for: 30m
    labels:
      severity: warning
    annotations:
      summary: Rebalancing of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} is stuck with {{ $value }} slots and replicas left to move.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/MoveStuck?viewPanel=86171
      runbook: ops/docs/runbooks/MoveStuck.md
  - alert: PontoonMixedVersions
    expr: (count by (namespace, service, cluster) (count by (namespace, service, cluster, version) (pontoon_build_info))) > 1
    for: 2h
    labels:
      severity: warning
    annotations:
      summary: Cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} runs {{ $value }} versions; finish or roll back the upgrade.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/MixedVersions?viewPanel=14130
      runbook: ops/docs/runbooks/MixedVersions.md
  - alert: PontoonBackupOld
    expr: ((time() - max by (namespace, service, cluster) (max_over_time(pontoon_backup_last_success_timestamp_seconds[360h]))) > 172800) and on (namespace, service, cluster) ((max by (namespace, service, cluster) (max_over_time(pontoon_backup_last_success_timestamp_seconds[360h])) + sum by (namespace, service, cluster) (increase(pontoon_backup_failures_total[48h]))) > 0)
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: Cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} has no recent backup.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/BackupOld?viewPanel=29305
      runbook: ops/docs/runbooks/BackupOld.md
  - alert: PontoonArchiveBehind
    expr: (max by (namespace, service, cluster) (pontoon_archive_lag_seconds)) > 60
    for: 1m
    labels:
      severity: warning
    annotations:
      summary: The archive of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} is {{ $value | humanizeDuration }} behind.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/ArchiveBehind?viewPanel=93831
      runbook: ops/docs/runbooks/ArchiveBehind.md
  - alert: PontoonArchiveGap
    expr: (max by (namespace, service, cluster) (increase(pontoon_archive_gaps_total[1h]))) > 0
    labels:
      severity: warning
    annotations:
      summary: The archive of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} has a new gap; times inside it cannot be restored.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/ArchiveGap?viewPanel=14590
      runbook: ops/docs/runbooks/ArchiveGap.md
  - alert: PontoonArchiveBaseOld
    expr: (max by (namespace, service, cluster) (pontoon_archive_base_age_seconds)) > 172800
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: The archive of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} has no recent base.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/ArchiveBaseOld?viewPanel=52465
      runbook: ops/docs/runbooks/ArchiveBaseOld.md
  - alert: PontoonStandbyBehind
    expr: (max by (namespace, service, cluster) (pontoon_health_problem{runbook="StandbyBehind"})) > 0
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: The standby cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} is more than two minutes behind its source.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/StandbyBehind?viewPanel=90032
      runbook: ops/docs/runbooks/StandbyBehind.md
  - alert: PontoonArchiveVerifyFailed
    expr: (max by (namespace, service, cluster) (pontoon_archive_enabled) > 0) and on (namespace, service) (max by (namespace, service) (label_replace(kube_job_status_start_time{job_name=~".+-verify-.+"} and on (namespace, job_name) kube_job_failed{condition="true"} == 1, "service", "$1-metrics", "job_name", "(.+)-verify-.+")) >= max by (namespace, service) (label_replace(kube_job_status_start_time{job_name=~".+-verify-.+"}, "service", "$1-metrics", "job_name", "(.+)-verify-.+")))
    labels:
      severity: warning
    annotations:
      summary: The verification of the archive of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} has failed.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/ArchiveVerifyFailed?viewPanel=66039
      runbook: ops/docs/runbooks/ArchiveVerifyFailed.md
  - alert: PontoonArchiverMissing
    expr: (max by (namespace, service, cluster) (pontoon_archive_enabled) == 0) and on (namespace, service) (label_replace(kube_deployment_spec_replicas{deployment=~".+-archiver"} > 0, "service", "$1-metrics", "deployment", "(.+)-archiver"))
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: Cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} should be archived, but its archiver has not started.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/ArchiverMissing?viewPanel=276
      runbook: ops/docs/runbooks/ArchiverMissing.md
  - alert: PontoonMirrorBehind
    expr: group by (namespace, service, cluster, mirror) ((last_over_time(pontoon_mirror_ready[24h])) unless on (namespace, service, cluster, mirror) (pontoon_mirror_ready)) * 1 or group by (namespace, service, cluster, mirror) (pontoon_mirror_disk_full > 0 or increase(pontoon_mirror_dump_errors_total[2m]) > 0) * 2 or group by (namespace, service, cluster, mirror) ((max by (namespace, service, cluster, mirror) (max_over_time(pontoon_mirror_ready[1h])) == 0) and on (namespace, service, cluster, mirror) (last_over_time(pontoon_mirror_ready[24h] offset 1h))) * 3 or group by (namespace, service, cluster, mirror) (pontoon_mirror_lag_seconds > 120 and pontoon_mirror_ready == 1) * 4
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: The mirror of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} {{ if eq $value 1.0 }}is down or cannot be scraped{{ else if eq $value 2.0 }}is out of disk{{ else if eq $value 3.0 }}has been loading for over an hour{{ else }}is more than two minutes behind{{ end }}.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/MirrorBehind?viewPanel=57994
      runbook: ops/docs/runbooks/MirrorBehind.md
  - alert: PontoonCertificateEnds
    expr: (min by (namespace, service, cluster, use) (pontoon_certificate_expiry_timestamp_seconds != 0) - time()) < 86400
    for: 10m
    labels:
      severity: critical
    annotations:
      summary: A TLS certificate for {{ $labels.use }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} expires within 24 hours, or has expired.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/CertificateEnds?viewPanel=11681
      runbook: ops/docs/runbooks/CertificateEnds.md
  - alert: PontoonCertificateEnds
    expr: (min by (namespace, service, cluster, use) (pontoon_certificate_expiry_timestamp_seconds != 0) - time()) < 604800
    for: 1h
    labels:
      severity: warning
    annotations:
      summary: A TLS certificate for {{ $labels.use }} of cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} expires within 7 days.
      runbook_url: http://localhost:3000/d/pontoon-runbooks/CertificateEnds?viewPanel=11681
      runbook: ops/docs/runbooks/CertificateEnds.md
  - alert: PontoonLoginsRefused
    expr: (sum by (namespace, service, cluster) (increase(pontoon_auth_failures_total[5m]))) > 10
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: 'Authentication to cluster {{ $labels.cluster }}{{ with $labels.namespace }} in namespace {{ . }}{{ end }} keeps failing: an outdated password or a brute-force attempt.'
      runbook_url: http://localhost:3000/d/pontoon-runbooks/LoginsRefused?viewPanel=52035
      runbook: ops/docs/runbooks/LoginsRefused.md
