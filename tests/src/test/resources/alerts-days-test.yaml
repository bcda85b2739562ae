# As alerts-test.yaml, for what takes days.
rule_files: [alerts.yaml]
evaluation_interval: 30m
tests:
# The router that took the last backup of c was replaced; of d nobody takes any.
- interval: 1h
  input_series:
  - {series: 'pontoon_backup_last_success_timestamp_seconds{cluster="c",router="a"}', values: '1 1'}
  - {series: 'pontoon_backup_last_success_timestamp_seconds{cluster="c",router="b"}', values: '0x50'}
  - {series: 'pontoon_backup_failures_total{cluster="c",router="b"}', values: '0x50'}
  - {series: 'pontoon_backup_last_success_timestamp_seconds{cluster="d",router="b"}', values: '0x50'}
  - {series: 'pontoon_backup_failures_total{cluster="d",router="b"}', values: '0x50'}
  alert_rule_test:
  - {alertname: PontoonBackupOld, eval_time: 47h}
  - alertname: PontoonBackupOld
    eval_time: 49h
    exp_alerts:
    - exp_labels: {cluster: c, severity: warning}
      exp_annotations:
        summary: Cluster c has no recent backup.
        runbook_url: ops/docs/runbooks/BackupOld.md
# The peers' certificate of c ends on the eighth day; its clients have no TLS.
- interval: 5m
  input_series:
  - {series: 'pontoon_certificate_expiry_timestamp_seconds{cluster="c",use="peers"}', values: '691200x2100'}
  - {series: 'pontoon_certificate_expiry_timestamp_seconds{cluster="c",use="clients"}', values: '0x2100'}
  alert_rule_test:
  - {alertname: PontoonCertificateEnds, eval_time: 23h}
  - alertname: PontoonCertificateEnds
    eval_time: 26h
    exp_alerts:
    - &week
      exp_labels: {cluster: c, use: peers, severity: warning}
      exp_annotations:
        summary: A certificate for the peers of cluster c ends within a week.
        runbook_url: ops/docs/runbooks/CertificateEnds.md
  - alertname: PontoonCertificateEnds
    eval_time: 170h
    exp_alerts:
    - *week
    - exp_labels: {cluster: c, use: peers, severity: critical}
      exp_annotations:
        summary: A certificate for the peers of cluster c ends within a day, or has ended.
        runbook_url: ops/docs/runbooks/CertificateEnds.md
