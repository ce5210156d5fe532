# Separate from quorumcall.tests.yml, because nine days need a longer evaluation interval.
rule_files: [quorumcall.rules.yml]
evaluation_interval: 1h

tests:
  - name: restore checks alert only once they have been in use
    interval: 1h
    input_series:
      - { series: 'quorumcall_restore_check_last_timestamp_seconds{job="quorumcall",instance="kyiv-1"}', values: "0 3600x200" }
      - { series: 'quorumcall_restore_check_last_timestamp_seconds{job="unchecked",instance="kyiv-1"}', values: "0x201" }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="QuorumcallRestoreCheckTooOld"}', eval_time: 192h }
      - expr: 'count by (job, alertstate) (ALERTS{alertname="QuorumcallRestoreCheckTooOld"})'
        eval_time: 195h
        exp_samples:
          - { labels: '{alertstate="firing",job="quorumcall"}', value: 1 }

  # The nodes' own backups continue throughout. Uploads and the nightly job stop after three days.
  - name: local backups hide neither failing uploads nor a stopped job
    interval: 1h
    input_series:
      - { series: 'quorumcall_backup_last_timestamp_seconds{job="quorumcall",instance="kyiv-1"}', values: "0+3600x120" }
      - { series: 'quorumcall_backup_off_site_last_timestamp_seconds{job="quorumcall",instance="kyiv-1"}', values: "0+3600x72 259200x47" }
      - { series: 'quorumcall_backup_manual_last_timestamp_seconds{job="quorumcall",instance="kyiv-1"}', values: "0x23 86400x23 172800x23 259200x48" }
      - { series: 'quorumcall_backup_manual_last_timestamp_seconds{job="once",instance="kyiv-1"}', values: "0x23 86400x96" }
    promql_expr_test:
      - { expr: 'ALERTS{alertname=~".*Backup.*"}', eval_time: 97h }
      - expr: 'count by (alertname, job) (ALERTS{alertname=~".*Backup.*",alertstate="firing"})'
        eval_time: 101h
        exp_samples:
          - { labels: '{alertname="QuorumcallOffSiteBackupTooOld",job="quorumcall"}', value: 1 }
          - { labels: '{alertname="QuorumcallBackupJobStopped",job="quorumcall"}', value: 1 }
