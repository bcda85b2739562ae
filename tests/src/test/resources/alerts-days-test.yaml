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
        runbook: ops/docs/runbooks/BackupOld.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/BackupOld?viewPanel=29305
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
        summary: A TLS certificate for peers of cluster c expires within 7 days.
        runbook: ops/docs/runbooks/CertificateEnds.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/CertificateEnds?viewPanel=11681
  - alertname: PontoonCertificateEnds
    eval_time: 170h
    exp_alerts:
    - *week
    - exp_labels: {cluster: c, use: peers, severity: critical}
      exp_annotations:
        summary: A TLS certificate for peers of cluster c expires within 24 hours, or has expired.
        runbook: ops/docs/runbooks/CertificateEnds.md
        runbook_url: http://localhost:3000/d/pontoon-runbooks/CertificateEnds?viewPanel=11681
