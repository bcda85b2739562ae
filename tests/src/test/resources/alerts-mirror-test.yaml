# Unit tests of the mirror's alert for promtool.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
# A cluster without a mirror.
- interval: 1m
  input_series:
  - {series: 'pontoon_raft_groups{cluster="c",node="1"}', values: '7x20'}
  alert_rule_test:
  - {alertname: PontoonMirrorBehind, eval_time: 20m}
# A mirror alone in its region follows an idle archive. It is neither a cluster nor a router.
- interval: 1m
  input_series:
  - {series: 'pontoon_mirror_ready{cluster="c",mirror="6390"}', values: '1x20'}
  - {series: 'pontoon_mirror_lag_seconds{cluster="c",mirror="6390"}', values: '62x20'}
  - {series: 'pontoon_mirror_disk_full{cluster="c",mirror="6390"}', values: '0x20'}
  - {series: 'pontoon_build_info{cluster="c",process="mirror6390"}', values: '1x20'}
  alert_rule_test:
  - {alertname: PontoonMirrorBehind, eval_time: 20m}
  promql_expr_test:
  - {expr: 'ALERTS{cluster="c"}', eval_time: 20m}
# The mirror stops after five minutes. Another pod replaces it, and loads for half an hour.
- interval: 1m
  input_series:
  - {series: 'pontoon_mirror_ready{cluster="c",mirror="6390",instance="a"}', values: '1x4 stale'}
  - {series: 'pontoon_mirror_ready{cluster="c",mirror="6390",instance="b"}', values: '_x15 0x29 1x30'}
  alert_rule_test:
  - {alertname: PontoonMirrorBehind, eval_time: 9m}
  - alertname: PontoonMirrorBehind
    eval_time: 11m
    exp_alerts:
    - exp_labels: {cluster: c, mirror: "6390", severity: warning}
      exp_annotations:
        summary: The mirror of cluster c is down or cannot be scraped.
        runbook: ops/docs/runbooks/MirrorBehind.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/MirrorBehind?viewPanel=57994
  - {alertname: PontoonMirrorBehind, eval_time: 16m}
  - {alertname: PontoonMirrorBehind, eval_time: 44m}
  - {alertname: PontoonMirrorBehind, eval_time: 70m}
# The replay stalls, and recovers.
- interval: 1m
  input_series:
  - {series: 'pontoon_mirror_ready{cluster="c",mirror="6390"}', values: '1x30'}
  - {series: 'pontoon_mirror_lag_seconds{cluster="c",mirror="6390"}', values: '1x4 60+60x14 1x10'}
  alert_rule_test:
  - {alertname: PontoonMirrorBehind, eval_time: 10m}
  - alertname: PontoonMirrorBehind
    eval_time: 13m
    exp_alerts:
    - exp_labels: {cluster: c, mirror: "6390", severity: warning}
      exp_annotations:
        summary: The mirror of cluster c is more than two minutes behind.
        runbook: ops/docs/runbooks/MirrorBehind.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/MirrorBehind?viewPanel=57994
  - {alertname: PontoonMirrorBehind, eval_time: 21m}
# The first load takes 80 minutes.
- interval: 1m
  input_series:
  - {series: 'pontoon_mirror_ready{cluster="c",mirror="6390"}', values: '0x79 1x10'}
  alert_rule_test:
  - {alertname: PontoonMirrorBehind, eval_time: 62m}
  - alertname: PontoonMirrorBehind
    eval_time: 66m
    exp_alerts:
    - exp_labels: {cluster: c, mirror: "6390", severity: warning}
      exp_annotations:
        summary: The mirror of cluster c has been loading for over an hour.
        runbook: ops/docs/runbooks/MirrorBehind.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/MirrorBehind?viewPanel=57994
  - {alertname: PontoonMirrorBehind, eval_time: 81m}
# A reload begins after ten minutes and never ends.
- interval: 1m
  input_series:
  - {series: 'pontoon_mirror_ready{cluster="c",mirror="6390"}', values: '1x9 0x80'}
  - {series: 'pontoon_mirror_lag_seconds{cluster="c",mirror="6390"}', values: '1x9 60+60x80'}
  alert_rule_test:
  - {alertname: PontoonMirrorBehind, eval_time: 60m}
  - alertname: PontoonMirrorBehind
    eval_time: 80m
    exp_alerts:
    - exp_labels: {cluster: c, mirror: "6390", severity: warning}
      exp_annotations:
        summary: The mirror of cluster c has been loading for over an hour.
        runbook: ops/docs/runbooks/MirrorBehind.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/MirrorBehind?viewPanel=57994
# The backlog fills the disk. Later only dumps find no room.
- interval: 1m
  input_series:
  - {series: 'pontoon_mirror_ready{cluster="c",mirror="6390"}', values: '1x50'}
  - {series: 'pontoon_mirror_disk_full{cluster="c",mirror="6390"}', values: '0x4 1x9 0x35'}
  - {series: 'pontoon_mirror_dump_errors_total{cluster="c",mirror="6390"}', values: '0x24 10+10x9 100x15'}
  alert_rule_test:
  - {alertname: PontoonMirrorBehind, eval_time: 8m}
  - alertname: PontoonMirrorBehind
    eval_time: 12m
    exp_alerts:
    - exp_labels: {cluster: c, mirror: "6390", severity: warning}
      exp_annotations:
        summary: The mirror of cluster c is out of disk.
        runbook: ops/docs/runbooks/MirrorBehind.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/MirrorBehind?viewPanel=57994
  - {alertname: PontoonMirrorBehind, eval_time: 20m}
  - alertname: PontoonMirrorBehind
    eval_time: 33m
    exp_alerts:
    - exp_labels: {cluster: c, mirror: "6390", severity: warning}
      exp_annotations:
        summary: The mirror of cluster c is out of disk.
        runbook: ops/docs/runbooks/MirrorBehind.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/MirrorBehind?viewPanel=57994
  - {alertname: PontoonMirrorBehind, eval_time: 45m}
# The import of the standby c stops for ten minutes. That of d only restarts.
- interval: 1m
  input_series:
  - {series: 'pontoon_health_problem{cluster="c",runbook="StandbyBehind"}', values: '0x4 1x10 0x10'}
  - {series: 'pontoon_health_problem{cluster="d",runbook="StandbyBehind"}', values: '0x4 1x2 0x18'}
  - {series: 'pontoon_health_problem{cluster="d",runbook="Slow"}', values: '1x26'}
  alert_rule_test:
  - {alertname: PontoonStandbyBehind, eval_time: 8m}
  - alertname: PontoonStandbyBehind
    eval_time: 12m
    exp_alerts:
    - exp_labels: {cluster: c, severity: warning}
      exp_annotations:
        summary: The standby cluster c is more than two minutes behind its source.
        runbook: ops/docs/runbooks/StandbyBehind.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/StandbyBehind?viewPanel=90032
  - {alertname: PontoonStandbyBehind, eval_time: 20m}
