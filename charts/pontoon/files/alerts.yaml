# Made from the code: see ops/docs/metrics.md.
groups:
- name: pontoon
  rules:
  - alert: PontoonNoLeader
    expr: ((sum by (cluster) (pontoon_raft_groups_without_leader > bool 0)) >= 2) or ((avg by (cluster) (pontoon_raft_groups_without_leader > bool 0)) > 0.5)
    for: 30s
    labels:
      severity: critical
    annotations:
      summary: 'Cluster {{ $labels.cluster }} has groups without a leader: their keys can be neither read nor written.'
      runbook_url: ops/docs/runbooks/NoLeader.md
  - alert: PontoonNodeAlone
    expr: ((avg by (cluster, node) (pontoon_peer_heard)) < 0.5) or (((pontoon_raft_groups_without_leader) > 0) and on (cluster) ((sum by (cluster) (pontoon_raft_groups_without_leader > bool 0)) == 1))
    for: 2m
    labels:
      severity: warning
    annotations:
      summary: Node {{ $labels.node }} of cluster {{ $labels.cluster }} does not hear most of the others.
      runbook_url: ops/docs/runbooks/NodeAlone.md
  - alert: PontoonNextFailureStops
    expr: (sum by (cluster) (max_over_time(pontoon_raft_groups_critical[2m]))) > 0
    for: 15m
    labels:
      severity: critical
    annotations:
      summary: Groups of cluster {{ $labels.cluster }} stop when one more node fails.
      runbook_url: ops/docs/runbooks/NextFailureStops.md
  - alert: PontoonElections
    expr: ((sum by (cluster) (increase(pontoon_raft_elections_total[15m])) / clamp_min(sum by (cluster) (pontoon_raft_groups_led), 1)) > 3) and on (cluster) ((time() - max by (cluster) (process_start_time_seconds)) > 1200)
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: Groups of cluster {{ $labels.cluster }} have elected {{ $value | humanize }} leaders each in 15 minutes, though nothing was restarted.
      runbook_url: ops/docs/runbooks/Elections.md
  - alert: PontoonNodeDown
    expr: (max by (cluster) (pontoon_map_nodes) - count by (cluster) (pontoon_raft_groups)) > 0
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: '{{ $value }} nodes of cluster {{ $labels.cluster }} are down, or not scraped.'
      runbook_url: ops/docs/runbooks/NodeDown.md
  - alert: PontoonRestarts
    expr: (changes(process_start_time_seconds[15m])) >= 3
    labels:
      severity: warning
    annotations:
      summary: '{{ $labels.process }} of cluster {{ $labels.cluster }} was restarted {{ $value }} times in 15 minutes.'
      runbook_url: ops/docs/runbooks/Restarts.md
  - alert: PontoonWritesUnknown
    expr: (sum by (cluster) (increase(pontoon_router_indeterminate_total[5m])) / sum by (cluster) (increase(pontoon_commands_total[5m]))) > 0.001
    for: 2m
    labels:
      severity: critical
    annotations:
      summary: Cluster {{ $labels.cluster }} could not tell clients what became of their writes.
      runbook_url: ops/docs/runbooks/WritesUnknown.md
  - alert: PontoonWritesUnknown
    expr: (sum by (cluster) (increase(pontoon_router_indeterminate_total[5m]))) > 0
    for: 2m
    labels:
      severity: warning
    annotations:
      summary: Cluster {{ $labels.cluster }} could not tell clients what became of their writes.
      runbook_url: ops/docs/runbooks/WritesUnknown.md
  - alert: PontoonFailures
    expr: ((sum by (cluster) (rate(pontoon_command_failures_total[5m])) / sum by (cluster) (rate(pontoon_commands_total[5m]))) > 0.01) and on (cluster) ((sum by (cluster) (rate(pontoon_commands_total[5m]))) > 1)
    for: 5m
    labels:
      severity: critical
    annotations:
      summary: '{{ $value | humanizePercentage }} of the commands to cluster {{ $labels.cluster }} fail by its own fault.'
      runbook_url: ops/docs/runbooks/Failures.md
  - alert: PontoonSlow
    expr: ((histogram_quantile(0.99, sum by (cluster, le) (rate(pontoon_command_seconds_bucket{command!~"blmove|blmpop|blpop|brpop|brpoplpush|bzmpop|bzpopmax|bzpopmin|xread|xreadgroup"}[5m])))) > 0.1) and on (cluster) ((sum by (cluster) (rate(pontoon_commands_total[5m]))) > 1)
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: One in a hundred commands to cluster {{ $labels.cluster }} takes longer than {{ $value | humanizeDuration }}.
      runbook_url: ops/docs/runbooks/Slow.md
  - alert: PontoonClientsRefused
    expr: (increase(pontoon_clients_refused_total[5m])) > 0
    labels:
      severity: warning
    annotations:
      summary: Router {{ $labels.instance }} of cluster {{ $labels.cluster }} is at its limit and refuses clients.
      runbook_url: ops/docs/runbooks/ClientsRefused.md
  - alert: PontoonCrossGroupCommands
    expr: ((sum by (cluster) (rate(pontoon_cross_group_commands_total[5m])) / sum by (cluster) (rate(pontoon_commands_total[5m]))) > 0.1) and on (cluster) ((sum by (cluster) (rate(pontoon_cross_group_commands_total[5m]))) > 100)
    for: 15m
    labels:
      severity: warning
    annotations:
      summary: '{{ $value | humanizePercentage }} of the commands to cluster {{ $labels.cluster }} span shard groups and are slow; add a prefix rule or a hash tag for their keys.'
      runbook_url: ops/docs/runbooks/CrossGroupCommands.md
  - alert: PontoonLogSyncSlow
    expr: (histogram_quantile(0.99, sum by (cluster, node, le) (rate(pontoon_wal_fsync_seconds_bucket[5m])))) > 0.5
    for: 10m
    labels:
      severity: critical
    annotations:
      summary: One in a hundred syncs of node {{ $labels.node }}'s log takes longer than {{ $value | humanizeDuration }}; cluster {{ $labels.cluster }}.
      runbook_url: ops/docs/runbooks/LogSyncSlow.md
  - alert: PontoonLogSyncSlow
    expr: (histogram_quantile(0.99, sum by (cluster, node, le) (rate(pontoon_wal_fsync_seconds_bucket[5m])))) > 0.1
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: One in a hundred syncs of node {{ $labels.node }}'s log takes longer than {{ $value | humanizeDuration }}; cluster {{ $labels.cluster }}.
      runbook_url: ops/docs/runbooks/LogSyncSlow.md
  - alert: PontoonDiskFull
    expr: (min by (cluster, node) (pontoon_disk_free_bytes) / max by (cluster, node) (pontoon_disk_size_bytes)) < 0.07
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: The disk of node {{ $labels.node }} of cluster {{ $labels.cluster }} is full, or will be.
      runbook_url: ops/docs/runbooks/DiskFull.md
  - alert: PontoonDiskFull
    expr: ((min by (cluster, node) (pontoon_disk_free_bytes) / max by (cluster, node) (pontoon_disk_size_bytes)) < 0.2) or ((min by (cluster, node) (predict_linear(pontoon_disk_free_bytes[3h], 14400))) < 0 and on (cluster, node) (min by (cluster, node) (pontoon_disk_free_bytes) / max by (cluster, node) (pontoon_disk_size_bytes)) < 0.5)
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: The disk of node {{ $labels.node }} of cluster {{ $labels.cluster }} is full, or will be.
      runbook_url: ops/docs/runbooks/DiskFull.md
  - alert: PontoonMemoryFull
    expr: (sum by (cluster) (increase(pontoon_command_failures_total{reason="oom"}[5m]))) > 0
    for: 1m
    labels:
      severity: critical
    annotations:
      summary: Cluster {{ $labels.cluster }} refuses writes, as its memory is full.
      runbook_url: ops/docs/runbooks/MemoryFull.md
  - alert: PontoonMemoryFull
    expr: (max by (cluster, node) (pontoon_memory_data_bytes) / (max by (cluster, node) (pontoon_memory_limit_bytes) > 0)) > 0.85
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: The data of node {{ $labels.node }} of cluster {{ $labels.cluster }} takes {{ $value | humanizePercentage }} of what it may.
      runbook_url: ops/docs/runbooks/MemoryFull.md
  - alert: PontoonClock
    expr: (pontoon_raft_lease_trusted) == 0
    for: 5m
    labels:
      severity: warning
    annotations:
      summary: 'The clock of node {{ $labels.node }} of cluster {{ $labels.cluster }} runs slower than most others: reads take longer.'
      runbook_url: ops/docs/runbooks/Clock.md
  - alert: PontoonReplicaBehind
    expr: (pontoon_raft_follower_lag_max_seconds) > 60
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: A group that node {{ $labels.node }} of cluster {{ $labels.cluster }} leads has a replica that is {{ $value | humanizeDuration }} behind.
      runbook_url: ops/docs/runbooks/ReplicaBehind.md
  - alert: PontoonReplicasDiffer
    expr: (sum by (cluster) (increase(pontoon_raft_checksum_mismatches_total[1h]))) > 0
    labels:
      severity: critical
    annotations:
      summary: Replicas of a group of cluster {{ $labels.cluster }} hold different data; the nodes' logs name it.
      runbook_url: ops/docs/runbooks/ReplicasDiffer.md
  - alert: PontoonMoveStuck
    expr: ((max by (cluster) (sum by (cluster, node) (pontoon_placement_pending))) > 0) and on (cluster) ((sum by (cluster) (increase(pontoon_slots_migrated_total[30m])) + sum by (cluster) (changes(pontoon_raft_replicas_joining[30m]))) == 0)
    for: 30m
    labels:
      severity: warning
    annotations:
      summary: Cluster {{ $labels.cluster }} has {{ $value }} slots and replicas to move, and none moves.
      runbook_url: ops/docs/runbooks/MoveStuck.md
  - alert: PontoonMixedVersions
    expr: (count by (cluster) (count by (cluster, version) (pontoon_build_info))) > 1
    for: 2h
    labels:
      severity: warning
    annotations:
      summary: 'Cluster {{ $labels.cluster }} runs {{ $value }} versions: an upgrade was not finished.'
      runbook_url: ops/docs/runbooks/MixedVersions.md
  - alert: PontoonBackupOld
    expr: ((time() - max by (cluster) (max_over_time(pontoon_backup_last_success_timestamp_seconds[360h]))) > 172800) and on (cluster) ((max by (cluster) (max_over_time(pontoon_backup_last_success_timestamp_seconds[360h])) + sum by (cluster) (increase(pontoon_backup_failures_total[48h]))) > 0)
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: Cluster {{ $labels.cluster }} has no recent backup.
      runbook_url: ops/docs/runbooks/BackupOld.md
  - alert: PontoonCertificateEnds
    expr: (min by (cluster, use) (pontoon_certificate_expiry_timestamp_seconds != 0) - time()) < 86400
    for: 10m
    labels:
      severity: critical
    annotations:
      summary: A certificate for the {{ $labels.use }} of cluster {{ $labels.cluster }} ends within a day, or has ended.
      runbook_url: ops/docs/runbooks/CertificateEnds.md
  - alert: PontoonCertificateEnds
    expr: (min by (cluster, use) (pontoon_certificate_expiry_timestamp_seconds != 0) - time()) < 604800
    for: 1h
    labels:
      severity: warning
    annotations:
      summary: A certificate for the {{ $labels.use }} of cluster {{ $labels.cluster }} ends within a week.
      runbook_url: ops/docs/runbooks/CertificateEnds.md
  - alert: PontoonLoginsRefused
    expr: (sum by (cluster) (increase(pontoon_auth_failures_total[5m]))) > 10
    for: 10m
    labels:
      severity: warning
    annotations:
      summary: 'Cluster {{ $labels.cluster }} keeps refusing logins: a client has an old password, or somebody guesses.'
      runbook_url: ops/docs/runbooks/LoginsRefused.md
