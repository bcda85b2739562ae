# Unit tests of the archive's alerts for promtool.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
# The archiver of c dies after five minutes, and returns with a gap. That of d only pauses for a failover.
- interval: 1m
  input_series:
  - {series: 'pontoon_archive_lag_seconds{cluster="c",node="1"}', values: '1x4 60+60x9 1x80'}
  - {series: 'pontoon_archive_lag_seconds{cluster="d",node="1"}', values: '1x4 10 1x89'}
  - {series: 'pontoon_archive_gaps_total{cluster="c",node="1"}', values: '0x14 1x80'}
  - {series: 'pontoon_archive_gaps_total{cluster="c",node="2"}', values: '0x14 1x80'}
  - {series: 'pontoon_archive_gaps_total{cluster="d",node="1"}', values: '0x95'}
  - {series: 'pontoon_archive_base_age_seconds{cluster="c",node="1"}', values: '172000+60x40 60x54'}
  - {series: 'pontoon_archive_base_age_seconds{cluster="d",node="1"}', values: '0x95'}
  alert_rule_test:
  - {alertname: PontoonArchiveBehind, eval_time: 6m}
  - alertname: PontoonArchiveBehind
    eval_time: 8m
    exp_alerts:
    - exp_labels: {cluster: c, severity: warning}
      exp_annotations:
        summary: The archive of cluster c is 4m 0s behind.
        runbook: ops/docs/runbooks/ArchiveBehind.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/ArchiveBehind?viewPanel=93831
  - {alertname: PontoonArchiveBehind, eval_time: 16m}
  - {alertname: PontoonArchiveGap, eval_time: 14m}
  - alertname: PontoonArchiveGap
    eval_time: 16m
    exp_alerts:
    - exp_labels: {cluster: c, severity: warning}
      exp_annotations:
        summary: The archive of cluster c has a new gap; times inside it cannot be restored.
        runbook: ops/docs/runbooks/ArchiveGap.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/ArchiveGap?viewPanel=14590
  - {alertname: PontoonArchiveGap, eval_time: 80m}
  - {alertname: PontoonArchiveBaseOld, eval_time: 20m}
  - alertname: PontoonArchiveBaseOld
    eval_time: 30m
    exp_alerts:
    - exp_labels: {cluster: c, severity: warning}
      exp_annotations:
        summary: The archive of cluster c has no recent base.
        runbook: ops/docs/runbooks/ArchiveBaseOld.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/ArchiveBaseOld?viewPanel=52465
  - {alertname: PontoonArchiveBaseOld, eval_time: 45m}
# The second verification of release db fails, and a manual one succeeds. Release other shares the namespace.
- interval: 1m
  input_series:
  - {series: 'pontoon_archive_enabled{namespace="n",service="db-metrics",cluster="c",node="1"}', values: '1x30'}
  - {series: 'pontoon_archive_enabled{namespace="n",service="other-metrics",cluster="c",node="1"}', values: '1x30'}
  - {series: 'kube_job_status_start_time{namespace="n",service="ksm",job_name="db-verify-1"}', values: '1x30'}
  - {series: 'kube_job_status_start_time{namespace="n",service="ksm",job_name="other-verify-1"}', values: '1x30'}
  - {series: 'kube_job_status_start_time{namespace="n",service="ksm",job_name="db-verify-2"}', values: '_x5 300x25'}
  - {series: 'kube_job_failed{namespace="n",service="ksm",job_name="db-verify-2",condition="true"}', values: '_x10 1x20'}
  - {series: 'kube_job_status_start_time{namespace="n",service="ksm",job_name="db-verify-now"}', values: '_x20 1200x10'}
  alert_rule_test:
  - {alertname: PontoonArchiveVerifyFailed, eval_time: 8m}
  - alertname: PontoonArchiveVerifyFailed
    eval_time: 15m
    exp_alerts:
    - exp_labels: {namespace: "n", service: db-metrics, cluster: c, severity: warning}
      exp_annotations:
        summary: The verification of the archive of cluster c in namespace n has failed.
        runbook: ops/docs/runbooks/ArchiveVerifyFailed.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/ArchiveVerifyFailed?viewPanel=66039
  - {alertname: PontoonArchiveVerifyFailed, eval_time: 25m}
# The archiver of release db starts only after 20 minutes. Release other has none.
- interval: 1m
  input_series:
  - {series: 'pontoon_archive_enabled{namespace="n",service="db-metrics",cluster="c",node="1"}', values: '0x19 1x10'}
  - {series: 'pontoon_archive_enabled{namespace="n",service="other-metrics",cluster="c",node="1"}', values: '0x30'}
  - {series: 'kube_deployment_spec_replicas{namespace="n",service="ksm",deployment="db-archiver"}', values: '1x30'}
  alert_rule_test:
  - {alertname: PontoonArchiverMissing, eval_time: 8m}
  - alertname: PontoonArchiverMissing
    eval_time: 15m
    exp_alerts:
    - exp_labels: {namespace: "n", service: db-metrics, cluster: c, severity: warning}
      exp_annotations:
        summary: Cluster c in namespace n should be archived, but its archiver has not started.
        runbook: ops/docs/runbooks/ArchiverMissing.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/ArchiverMissing?viewPanel=276
  - {alertname: PontoonArchiverMissing, eval_time: 25m}
