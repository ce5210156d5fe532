# Separate from quorumcall.tests.yml, because two days need a longer evaluation interval.
rule_files: [quorumcall.rules.yml]
evaluation_interval: 1h

tests:
  - name: exports alert only once they have been in use
    interval: 1h
    input_series:
      - { series: 'quorumcall_export_last_timestamp_seconds{job="stopped",instance="kyiv-1"}', values: "0 3600x40" }
      - { series: 'quorumcall_export_last_timestamp_seconds{job="moved",instance="kyiv-1"}', values: "0 3600x40" }
      - { series: 'quorumcall_export_last_timestamp_seconds{job="moved",instance="lviv-1"}', values: "0x24 90000x16" }
      - { series: 'quorumcall_export_last_timestamp_seconds{job="unused",instance="kyiv-1"}', values: "0x41" }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="QuorumcallExportTooOld"}', eval_time: 27h }
      - expr: 'count by (job, alertstate) (ALERTS{alertname="QuorumcallExportTooOld"})'
        eval_time: 30h
        exp_samples:
          - { labels: '{alertstate="firing",job="stopped"}', value: 1 }
