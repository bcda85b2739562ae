# Unit tests of the alert rules for promtool: what cannot be brought about on real processes, and cases at the border.
rule_files: [alerts.yaml]
evaluation_interval: 15s
tests:
# One mismatch is one too many.
- interval: 1m
  input_series:
  - {series: 'pontoon_raft_checksum_mismatches_total{cluster="c",node="1"}', values: '0x9 1x80'}
  - {series: 'pontoon_raft_checksum_mismatches_total{cluster="c",node="2"}', values: '0x90'}
  alert_rule_test:
  - {alertname: PontoonReplicasDiffer, eval_time: 9m}
  - alertname: PontoonReplicasDiffer
    eval_time: 30m
    exp_alerts:
    - exp_labels: {cluster: c, severity: critical}
      exp_annotations:
        summary: Replicas in cluster c have different checksums; the node logs name the group.
        runbook: ops/docs/runbooks/ReplicasDiffer.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/ReplicasDiffer?viewPanel=63617

# A high share of commands that span groups matters only at a substantial rate.
- interval: 1m
  input_series:
  - {series: 'pontoon_commands_total{cluster="c",command="evalsha"}', values: '0+60000x30'}
  - {series: 'pontoon_cross_group_commands_total{cluster="c"}', values: '0+15000x30'}
  - {series: 'pontoon_commands_total{cluster="quiet",command="mset"}', values: '0+600x30'}
  - {series: 'pontoon_cross_group_commands_total{cluster="quiet"}', values: '0+600x30'}
  - {series: 'pontoon_commands_total{cluster="local",command="get"}', values: '0+600000x30'}
  - {series: 'pontoon_cross_group_commands_total{cluster="local"}', values: '0+15000x30'}
  alert_rule_test:
  - {alertname: PontoonCrossGroupCommands, eval_time: 14m}
  - alertname: PontoonCrossGroupCommands
    eval_time: 25m
    exp_alerts:
    - exp_labels: {cluster: c, severity: warning}
      exp_annotations:
        summary: 25% of the commands to cluster c span shard groups and are slow; add a prefix rule (LOCALITY SUGGESTIONS, LOCALITY ADD) or a hash tag.
        runbook: ops/docs/runbooks/CrossGroupCommands.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/CrossGroupCommands?viewPanel=45961

# An upgrade takes its time; one that was forgotten is told of.
- interval: 1m
  input_series:
  - {series: 'pontoon_build_info{cluster="c",process="node1",version="1.0"}', values: '1x150'}
  - {series: 'pontoon_build_info{cluster="c",process="node2",version="1.1"}', values: '1x150'}
  alert_rule_test:
  - {alertname: PontoonMixedVersions, eval_time: 1h}
  - alertname: PontoonMixedVersions
    eval_time: 121m
    exp_alerts:
    - exp_labels: {cluster: c, severity: warning}
      exp_annotations:
        summary: 'Cluster c runs 2 versions; finish or roll back the upgrade.'
        runbook: ops/docs/runbooks/MixedVersions.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/MixedVersions?viewPanel=14130

# One of three nodes that knows no leader is cut off; the cluster is well.
- interval: 15s
  input_series:
  - {series: 'pontoon_raft_groups_without_leader{cluster="c",node="1"}', values: '0x20'}
  - {series: 'pontoon_raft_groups_without_leader{cluster="c",node="2"}', values: '0x20'}
  - {series: 'pontoon_raft_groups_without_leader{cluster="c",node="3"}', values: '4x20'}
  alert_rule_test:
  - {alertname: PontoonNoLeader, eval_time: 4m}
  - alertname: PontoonNodeAlone
    eval_time: 4m
    exp_alerts:
    - exp_labels: {cluster: c, node: 3, severity: warning}
      exp_annotations:
        summary: Node 3 of cluster c cannot reach most other nodes.
        runbook: ops/docs/runbooks/NodeAlone.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/NodeAlone?viewPanel=61302

# The only one that is left knows no leader: there is none, though nobody else says so.
- interval: 15s
  input_series:
  - {series: 'pontoon_raft_groups_without_leader{cluster="c",node="1"}', values: '4x20'}
  alert_rule_test:
  - alertname: PontoonNoLeader
    eval_time: 1m
    exp_alerts:
    - exp_labels: {cluster: c, severity: critical}
      exp_annotations:
        summary: 'Cluster c has groups without a leader; their keys cannot be read or written.'
        runbook: ops/docs/runbooks/NoLeader.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/NoLeader?viewPanel=98620

# Less than a command a second: one error among them wakes nobody.
- interval: 15s
  input_series:
  - {series: 'pontoon_commands_total{cluster="c",command="get",router="1"}', values: '0+1x80'}
  - {series: 'pontoon_command_failures_total{cluster="c",reason="clusterdown",router="1"}', values: '0+1x80'}
  alert_rule_test:
  - {alertname: PontoonFailures, eval_time: 20m}

# A disk of 100 bytes that loses 10 an hour: told once it is half full and has less than four hours left.
- interval: 5m
  input_series:
  - {series: 'pontoon_disk_free_bytes{cluster="c",node="1"}', values: '80-0.8x120'}
  - {series: 'pontoon_disk_size_bytes{cluster="c",node="1"}', values: '100x120'}
  alert_rule_test:
  - {alertname: PontoonDiskFull, eval_time: 4h}
  - alertname: PontoonDiskFull
    eval_time: 5h
    exp_alerts:
    - exp_labels: {cluster: c, node: 1, severity: warning}
      exp_annotations:
        summary: The disk of node 1 of cluster c is nearly full, or will be full within 4 hours.
        runbook: ops/docs/runbooks/DiskFull.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/DiskFull?viewPanel=98300
# The volume of tiering.dir is full, while the data directory has room.
- interval: 1m
  input_series:
  - {series: 'pontoon_disk_free_bytes{cluster="c",node="1"}', values: '80x20'}
  - {series: 'pontoon_disk_size_bytes{cluster="c",node="1"}', values: '100x20'}
  - {series: 'pontoon_command_failures_total{cluster="c",reason="misconf",router="1"}', values: '0x9 5+5x10'}
  alert_rule_test:
  - {alertname: PontoonDiskFull, eval_time: 9m}
  - alertname: PontoonDiskFull
    eval_time: 13m
    exp_alerts:
    - exp_labels: {cluster: c, severity: critical}
      exp_annotations:
        summary: Cluster c lacks disk space and rejects writes.
        runbook: ops/docs/runbooks/DiskFull.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/DiskFull?viewPanel=98300
# Somebody tries again and again at c; at d somebody mistypes once, many times over.
- interval: 1m
  input_series:
  - {series: 'pontoon_auth_failures_total{cluster="c",router="a"}', values: '0+6x20'}
  - {series: 'pontoon_auth_failures_total{cluster="d",router="a"}', values: '0 0 50x18'}
  alert_rule_test:
  - {alertname: PontoonLoginsRefused, eval_time: 9m}
  - alertname: PontoonLoginsRefused
    eval_time: 15m
    exp_alerts:
    - exp_labels: {cluster: c, severity: warning}
      exp_annotations:
        summary: 'Authentication to cluster c keeps failing: an outdated password or a brute-force attempt.'
        runbook: ops/docs/runbooks/LoginsRefused.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/LoginsRefused?viewPanel=52035
# In c one group holds most of the data; in even all are large; in small none matters.
- interval: 1m
  input_series:
  - {series: 'pontoon_raft_group_data_bytes{cluster="c",node="1",group="1"}', values: '2048x40'}
  - {series: 'pontoon_raft_group_data_bytes{cluster="c",node="1",group="2"}', values: '100x40'}
  - {series: 'pontoon_raft_group_data_bytes{cluster="c",node="1",group="3"}', values: '100x40'}
  - {series: 'pontoon_raft_group_data_bytes{cluster="even",node="1",group="1"}', values: '2048x40'}
  - {series: 'pontoon_raft_group_data_bytes{cluster="even",node="1",group="2"}', values: '2000x40'}
  - {series: 'pontoon_raft_group_data_bytes{cluster="even",node="1",group="3"}', values: '1500x40'}
  - {series: 'pontoon_raft_group_data_bytes{cluster="small",node="1",group="1"}', values: '500x40'}
  - {series: 'pontoon_raft_group_data_bytes{cluster="small",node="1",group="2"}', values: '10x40'}
  - {series: 'pontoon_raft_group_data_bytes{cluster="small",node="1",group="3"}', values: '10x40'}
  - {series: 'pontoon_memory_limit_bytes{cluster="c",node="1"}', values: '6000x40'}
  - {series: 'pontoon_memory_limit_bytes{cluster="even",node="1"}', values: '6000x40'}
  - {series: 'pontoon_memory_limit_bytes{cluster="small",node="1"}', values: '6000x40'}
  alert_rule_test:
  - {alertname: PontoonGroupOversized, eval_time: 29m}
  - alertname: PontoonGroupOversized
    eval_time: 31m
    exp_alerts:
    - exp_labels: {cluster: c, group: 1, severity: warning}
      exp_annotations:
        summary: Group 1 of cluster c holds 2kiB, far more than the others; a prefix rule or hash tag may put too many keys into one slot.
        runbook: ops/docs/runbooks/GroupOversized.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/GroupOversized?viewPanel=24146
# Unused memory matters only if it is large, and large beside the data.
- interval: 1m
  input_series:
  - {series: 'pontoon_memory_slack_bytes{cluster="c",node="1"}', values: '536870912x15'}
  - {series: 'pontoon_memory_data_bytes{cluster="c",node="1"}', values: '70000000x15'}
  - {series: 'pontoon_memory_slack_bytes{cluster="c",node="2"}', values: '536870912x15'}
  - {series: 'pontoon_memory_data_bytes{cluster="c",node="2"}', values: '9000000000x15'}
  - {series: 'pontoon_memory_slack_bytes{cluster="c",node="3"}', values: '8000000x15'}
  - {series: 'pontoon_memory_data_bytes{cluster="c",node="3"}', values: '1000x15'}
  alert_rule_test:
  - {alertname: PontoonMemoryFragmented, eval_time: 9m}
  - alertname: PontoonMemoryFragmented
    eval_time: 11m
    exp_alerts:
    - exp_labels: {cluster: c, node: 1, severity: warning}
      exp_annotations:
        summary: The store of node 1 of cluster c keeps 512MiB of unused memory resident.
        runbook: ops/docs/runbooks/MemoryFragmented.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/MemoryFragmented?viewPanel=47017
# On tiered nodes, holes are compared with the hot data, and what cannot go cold with memory.max. Node 3 may evict any key.
- interval: 1m
  input_series:
  - {series: 'pontoon_memory_data_bytes{cluster="c",node="1"}', values: '8388608000x20'}
  - {series: 'pontoon_memory_limit_bytes{cluster="c",node="1"}', values: '10485760000x20'}
  - {series: 'pontoon_tiering_hot_bytes{cluster="c",node="1"}', values: '943718400x20'}
  - {series: 'pontoon_tiering_fixed_bytes{cluster="c",node="1"}', values: '314572800x20'}
  - {series: 'pontoon_tiering_memory_max_bytes{cluster="c",node="1"}', values: '1048576000x20'}
  - {series: 'pontoon_memory_slack_bytes{cluster="c",node="1"}', values: '629145600x20'}
  - {series: 'pontoon_tiering_wait_ratio{cluster="c",node="1"}', values: '0.2x20'}
  - {series: 'pontoon_memory_data_bytes{cluster="c",node="2"}', values: '4194304000x20'}
  - {series: 'pontoon_memory_limit_bytes{cluster="c",node="2"}', values: '10485760000x20'}
  - {series: 'pontoon_tiering_hot_bytes{cluster="c",node="2"}', values: '943718400x20'}
  - {series: 'pontoon_tiering_fixed_bytes{cluster="c",node="2"}', values: '943718400x20'}
  - {series: 'pontoon_tiering_memory_max_bytes{cluster="c",node="2"}', values: '1048576000x20'}
  - {series: 'pontoon_memory_slack_bytes{cluster="c",node="2"}', values: '10485760x20'}
  - {series: 'pontoon_tiering_wait_ratio{cluster="c",node="2"}', values: '0.75x20'}
  - {series: 'pontoon_memory_data_bytes{cluster="c",node="3"}', values: '4194304000x20'}
  - {series: 'pontoon_memory_limit_bytes{cluster="c",node="3"}', values: '0x20'}
  - {series: 'pontoon_tiering_hot_bytes{cluster="c",node="3"}', values: '943718400x20'}
  - {series: 'pontoon_tiering_fixed_bytes{cluster="c",node="3"}', values: '943718400x20'}
  - {series: 'pontoon_tiering_memory_max_bytes{cluster="c",node="3"}', values: '1048576000x20'}
  - {series: 'pontoon_memory_slack_bytes{cluster="c",node="3"}', values: '10485760x20'}
  - {series: 'pontoon_tiering_wait_ratio{cluster="c",node="3"}', values: '0x20'}
  alert_rule_test:
  - alertname: PontoonMemoryFragmented
    eval_time: 11m
    exp_alerts:
    - exp_labels: {cluster: c, node: 1, severity: warning}
      exp_annotations:
        summary: The store of node 1 of cluster c keeps 600MiB of unused memory resident.
        runbook: ops/docs/runbooks/MemoryFragmented.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/MemoryFragmented?viewPanel=47017
  - alertname: PontoonMemoryFull
    eval_time: 11m
    exp_alerts:
    - exp_labels: {cluster: c, node: 2, severity: warning}
      exp_annotations:
        summary: Data on node 2 of cluster c uses 90% of the memory limit.
        runbook: ops/docs/runbooks/MemoryFull.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/MemoryFull?viewPanel=81296
  - {alertname: PontoonColdReadsSlow, eval_time: 14m}
  - alertname: PontoonColdReadsSlow
    eval_time: 16m
    exp_alerts:
    - exp_labels: {cluster: c, node: 2, severity: warning}
      exp_annotations:
        summary: The lanes of node 2 of cluster c wait for cold values 75% of the time.
        runbook: ops/docs/runbooks/ColdReadsSlow.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/ColdReadsSlow?viewPanel=42109
# Only Pontoon's own processes count, and no node was ever scraped.
- interval: 1m
  input_series:
  - {series: 'process_start_time_seconds{namespace="a",cluster="c",process="router6379"}', values: '0 60 120 180x15'}
  - {series: 'process_start_time_seconds{namespace="a",cluster="c",job="other"}', values: '0+60x18'}
  alert_rule_test:
  - alertname: PontoonRestarts
    eval_time: 5m
    exp_alerts:
    - exp_labels: {namespace: a, cluster: c, process: router6379, severity: warning}
      exp_annotations:
        summary: Process router6379 of cluster c in namespace a restarted 3 times in 15 minutes.
        runbook: ops/docs/runbooks/Restarts.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/Restarts?viewPanel=99040
  - {alertname: PontoonClusterDown, eval_time: 14m}
  - alertname: PontoonClusterDown
    eval_time: 16m
    exp_alerts:
    - exp_labels: {severity: warning}
      exp_annotations:
        summary: Prometheus has no metrics from any Pontoon node.
        runbook: ops/docs/runbooks/ClusterDown.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/ClusterDown?viewPanel=51175

# A hot slot is named, unless its lane has time to spare.
- interval: 1m
  input_series:
  - {series: 'pontoon_placement_hot_slot_busy_ratio{cluster="c",node="1",slot="77"}', values: '0.8x15'}
  - {series: 'pontoon_placement_hot_slot_busy_ratio{cluster="c",node="1",slot="78"}', values: '0.2x15'}
  alert_rule_test:
  - {alertname: PontoonHotSlot, eval_time: 9m}
  - alertname: PontoonHotSlot
    eval_time: 11m
    exp_alerts:
    - exp_labels: {cluster: c, slot: 77, severity: warning}
      exp_annotations:
        summary: Slot 77 of cluster c takes more than half of a lane's time, and cannot be split.
        runbook: ops/docs/runbooks/HotSlot.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/HotSlot?viewPanel=17175

# Only the controller's node counts what is blocked, and the alert survives a change of controllers.
- interval: 1m
  input_series:
  - {series: 'pontoon_placement_blocked{cluster="c",node="1",kind="replica"}', values: '4x2 0x10'}
  - {series: 'pontoon_placement_blocked{cluster="c",node="2",kind="replica"}', values: '0x2 4x10'}
  - {series: 'pontoon_placement_blocked{cluster="roomy",node="1",kind="replica"}', values: '0x13'}
  alert_rule_test:
  - {alertname: PontoonNoRoom, eval_time: 4m}
  - alertname: PontoonNoRoom
    eval_time: 6m
    exp_alerts:
    - exp_labels: {cluster: c, severity: warning}
      exp_annotations:
        summary: No node of cluster c has room for 4 replicas and slots that have to move.
        runbook: ops/docs/runbooks/NoRoom.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/NoRoom?viewPanel=50828
