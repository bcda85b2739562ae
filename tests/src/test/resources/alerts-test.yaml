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
        summary: Replicas of a group of cluster c hold different data; the nodes' logs name it.
        runbook_url: ops/docs/runbooks/ReplicasDiffer.md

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
        summary: 25% of the commands to cluster c span shard groups and are slow; add a prefix rule or a hash tag for their keys.
        runbook_url: ops/docs/runbooks/CrossGroupCommands.md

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
        summary: 'Cluster c runs 2 versions: an upgrade was not finished.'
        runbook_url: ops/docs/runbooks/MixedVersions.md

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
        summary: Node 3 of cluster c does not hear most of the others.
        runbook_url: ops/docs/runbooks/NodeAlone.md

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
        summary: 'Cluster c has groups without a leader: their keys can be neither read nor written.'
        runbook_url: ops/docs/runbooks/NoLeader.md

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
        summary: The disk of node 1 of cluster c is full, or will be.
        runbook_url: ops/docs/runbooks/DiskFull.md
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
        summary: 'Cluster c keeps refusing logins: a client has an old password, or somebody guesses.'
        runbook_url: ops/docs/runbooks/LoginsRefused.md
