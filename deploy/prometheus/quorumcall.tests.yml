# Unit tests for the alert rules. Run: promtool test rules quorumcall.tests.yml
#
# Each test lists the samples, scraped every 15 s (40 samples are ten minutes), and the alerts that fire
# at given times. No other alert may fire.

rule_files:
  - quorumcall.rules.yml

evaluation_interval: 1m

tests:
  # Voters 1 in Kyiv (leader), 2 in Lviv, 3 in Dnipro; node 4 in Lviv is a learner.
  # 10 m: the learner fails. 20 m: it recovers. 30 m: Dnipro fails. 40 m: Lviv fails, leaving no leader.
  - name: a learner is lost, then a site, then the quorum
    interval: 15s
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1",city="kyiv"}', values: "1x199" }
      - { series: 'up{job="quorumcall",instance="lviv-1",city="lviv"}', values: "1x159 0x39" }
      - { series: 'up{job="quorumcall",instance="dnipro-1",city="dnipro"}', values: "1x119 0x79" }
      - { series: 'up{job="quorumcall",instance="lviv-2",city="lviv"}', values: "1x39 0x39 1x79 0x39" }
      - { series: 'quorumcall_node_info{job="quorumcall",instance="kyiv-1",node="1"}', values: "1x199" }
      - { series: 'quorumcall_node_info{job="quorumcall",instance="lviv-1",node="2"}', values: "1x159 stale" }
      - { series: 'quorumcall_node_info{job="quorumcall",instance="dnipro-1",node="3"}', values: "1x119 stale" }
      - { series: 'quorumcall_node_info{job="quorumcall",instance="lviv-2",node="4"}', values: "1x39 stale _x38 1x79 stale" }
      - { series: 'quorumcall_raft_leader{job="quorumcall",instance="kyiv-1"}', values: "1x159 0x39" }
      - { series: 'quorumcall_raft_leader{job="quorumcall",instance="lviv-1"}', values: "0x159 stale" }
      - { series: 'quorumcall_raft_leader{job="quorumcall",instance="dnipro-1"}', values: "0x119 stale" }
      - { series: 'quorumcall_raft_leader{job="quorumcall",instance="lviv-2"}', values: "0x39 stale _x38 0x79 stale" }
      - { series: 'quorumcall_raft_voter{job="quorumcall",instance="kyiv-1"}', values: "1x199" }
      - { series: 'quorumcall_raft_voter{job="quorumcall",instance="lviv-1"}', values: "1x159 stale" }
      - { series: 'quorumcall_raft_voter{job="quorumcall",instance="dnipro-1"}', values: "1x119 stale" }
      - { series: 'quorumcall_raft_voter{job="quorumcall",instance="lviv-2"}', values: "0x39 stale _x38 0x79 stale" }
      - { series: 'quorumcall_raft_heard_seconds{job="quorumcall",instance="kyiv-1"}', values: "0x159 15+15x38" }
      - { series: 'quorumcall_peer_up{job="quorumcall",instance="kyiv-1",peer="2"}', values: "1x159 0x39" }
      - { series: 'quorumcall_peer_up{job="quorumcall",instance="kyiv-1",peer="3"}', values: "1x119 0x79" }
      - { series: 'quorumcall_peer_up{job="quorumcall",instance="kyiv-1",peer="4"}', values: "1x39 0x39 1x79 0x39" }
      - { series: 'quorumcall_peer_up{job="quorumcall",instance="lviv-1",peer="3"}', values: "1x119 0x39 stale" }
      - { series: 'quorumcall_site_state{job="quorumcall",instance="kyiv-1",site="dnipro",state="lost"}', values: "0x119 1x79" }
      - { series: 'quorumcall_site_state{job="quorumcall",instance="kyiv-1",site="lviv",state="lost"}', values: "0x199" }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 9m }
      - { expr: 'sum(quorumcall:voter_up)', eval_time: 9m, exp_samples: [{ labels: '{}', value: 2 }] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="QuorumcallNodeDown"}', value: 1 }
          - { labels: '{alertname="QuorumcallPeerDown"}', value: 1 }
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 25m }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 35m
        exp_samples:
          - { labels: '{alertname="QuorumcallNodeDown"}', value: 1 }
          - { labels: '{alertname="QuorumcallPeerDown"}', value: 1 }
          - { labels: '{alertname="QuorumcallSiteLost"}', value: 1 }
          - { labels: '{alertname="QuorumcallQuorumAtRisk"}', value: 1 }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallNoLeader"}', value: 1 }
          - { labels: '{alertname="QuorumcallNodeHearsNobody"}', value: 1 }
          - { labels: '{alertname="QuorumcallNodeDown"}', value: 3 }
          - { labels: '{alertname="QuorumcallPeerDown"}', value: 3 }

  # Kyiv leads and is partitioned at 5 m, with its metrics frozen. Lviv takes over and clears the queue.
  # Dnipro has restarted without reaching a leader, and serves stale state.
  - name: stale metrics of a partitioned node raise no alert
    interval: 15s
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_raft_leader{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_raft_leader{job="quorumcall",instance="lviv-1"}', values: "0x19 1x40" }
      - { series: 'quorumcall_raft_heard_seconds{job="quorumcall",instance="kyiv-1"}', values: "0x19 15+15x40" }
      - { series: 'quorumcall_raft_heard_seconds{job="quorumcall",instance="lviv-1"}', values: "0x60" }
      - { series: 'quorumcall_raft_applied_index{job="quorumcall",instance="dnipro-1"}', values: "7x60" }
      - { series: 'quorumcall_queue_unserved{job="quorumcall",instance="kyiv-1",queue="sales"}', values: "4x60" }
      - { series: 'quorumcall_queue_unserved{job="quorumcall",instance="lviv-1",queue="sales"}', values: "4x19 0x40" }
      - { series: 'quorumcall_queue_overdue_seconds{job="quorumcall",instance="kyiv-1",queue="sales"}', values: "0x19 400x40" }
      - { series: 'quorumcall_queue_stranded{job="quorumcall",instance="dnipro-1",queue="sales"}', values: "2x60" }
      - { series: 'quorumcall_site_state{job="quorumcall",instance="kyiv-1",site="lviv",state="suspect"}', values: "0x19 1x40" }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples: [{ labels: '{alertname="QuorumcallNobodyServesQueue"}', value: 1 }]
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 14m
        exp_samples: [{ labels: '{alertname="QuorumcallNodeHearsNobody"}', value: 1 }]

  - name: a leader without a quorum counts as no leader
    interval: 15s
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x40" }
      - { series: 'quorumcall_raft_leader{job="quorumcall",instance="kyiv-1"}', values: "1x40" }
      - { series: 'quorumcall_raft_heard_seconds{job="quorumcall",instance="kyiv-1"}', values: "0+15x40" }
    promql_expr_test:
      - expr: 'count(ALERTS{alertname="QuorumcallNoLeader",alertstate="firing"})'
        eval_time: 5m
        exp_samples: [{ labels: '{}', value: 1 }]

  # The same three voters. Lviv is drained, and shut down at 10 m. 20 m: Dnipro fails unexpectedly.
  - name: a planned site shutdown does not page, but the next failure does
    interval: 15s
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1",city="kyiv"}', values: "1x119" }
      - { series: 'up{job="quorumcall",instance="lviv-1",city="lviv"}', values: "1x39 0x79" }
      - { series: 'up{job="quorumcall",instance="dnipro-1",city="dnipro"}', values: "1x79 0x39" }
      - { series: 'quorumcall_node_info{job="quorumcall",instance="kyiv-1",node="1"}', values: "1x119" }
      - { series: 'quorumcall_node_info{job="quorumcall",instance="lviv-1",node="2"}', values: "1x39 stale" }
      - { series: 'quorumcall_node_info{job="quorumcall",instance="dnipro-1",node="3"}', values: "1x79 stale" }
      - { series: 'quorumcall_raft_leader{job="quorumcall",instance="kyiv-1"}', values: "1x119" }
      - { series: 'quorumcall_peer_up{job="quorumcall",instance="kyiv-1",peer="2"}', values: "1x39 0x79" }
      - { series: 'quorumcall_peer_up{job="quorumcall",instance="kyiv-1",peer="3"}', values: "1x79 0x39" }
      - { series: 'quorumcall_peer_off_as_planned{job="quorumcall",instance="kyiv-1",peer="2"}', values: "0x39 1x79" }
      - { series: 'quorumcall_peer_off_as_planned{job="quorumcall",instance="kyiv-1",peer="3"}', values: "0x119" }
      - { series: 'quorumcall_site_state{job="quorumcall",instance="kyiv-1",site="lviv",state="lost"}', values: "0x39 1x79" }
      - { series: 'quorumcall_site_state{job="quorumcall",instance="kyiv-1",site="dnipro",state="lost"}', values: "0x79 1x39" }
      - { series: 'quorumcall_site_off_as_planned{job="quorumcall",instance="kyiv-1",site="lviv"}', values: "0x39 1x79" }
      - { series: 'quorumcall_site_off_as_planned{job="quorumcall",instance="kyiv-1",site="dnipro"}', values: "0x119" }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 19m }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="QuorumcallNodeDown"}', value: 1 }
          - { labels: '{alertname="QuorumcallPeerDown"}', value: 1 }
          - { labels: '{alertname="QuorumcallSiteLost"}', value: 1 }
          - { labels: '{alertname="QuorumcallQuorumAtRisk"}', value: 1 }

  # Five voters, 2 + 2 + 1, the leader in Kyiv. 10 m: one voter fails. 20 m: a second one fails.
  - name: quorum of five voters is at risk after two failures, not one
    interval: 15s
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x119" }
      - { series: 'quorumcall_raft_leader{job="quorumcall",instance="kyiv-1"}', values: "1x119" }
      - { series: 'quorumcall_peer_up{job="quorumcall",instance="kyiv-1",peer="2"}', values: "1x119" }
      - { series: 'quorumcall_peer_up{job="quorumcall",instance="kyiv-1",peer="3"}', values: "1x119" }
      - { series: 'quorumcall_peer_up{job="quorumcall",instance="kyiv-1",peer="4"}', values: "1x39 0x79" }
      - { series: 'quorumcall_peer_up{job="quorumcall",instance="kyiv-1",peer="5"}', values: "1x79 0x39" }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="QuorumcallQuorumAtRisk",alertstate="firing"}', eval_time: 9m }
      - { expr: 'ALERTS{alertname="QuorumcallQuorumAtRisk",alertstate="firing"}', eval_time: 19m }
      - expr: 'count(ALERTS{alertname="QuorumcallQuorumAtRisk",alertstate="firing"})'
        eval_time: 29m
        exp_samples: [{ labels: '{}', value: 1 }]

  # Prometheus is partitioned from the leader's site, but the other nodes are not.
  - name: a leader that cannot be scraped does not count as no leader
    interval: 15s
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "0x39" }
      - { series: 'up{job="quorumcall",instance="lviv-1"}', values: "1x39" }
      - { series: 'quorumcall_raft_leader{job="quorumcall",instance="lviv-1"}', values: "0x39" }
      - { series: 'quorumcall_raft_heard_seconds{job="quorumcall",instance="lviv-1"}', values: "0.1x39" }
      - { series: 'quorumcall_peer_up{job="quorumcall",instance="lviv-1",peer="1"}', values: "1x39" }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="QuorumcallNodeDown"}', value: 1 }

  - name: one of several links is down
    interval: 15s
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x39" }
      - { series: 'quorumcall_peer_up{job="quorumcall",instance="kyiv-1",peer="3"}', values: "0x39" }
      - { series: 'quorumcall_peer_up{job="quorumcall",instance="lviv-1",peer="3"}', values: "1x39" }
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 9m
        exp_samples:
          - { labels: 'ALERTS{alertname="QuorumcallLineBroken",alertstate="firing",job="quorumcall",instance="kyiv-1",peer="3",severity="ticket"}', value: 1 }

  - name: all targets are down or absent
    interval: 15s
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x39 0x39 stale" }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="QuorumcallNoNodeAnswers",alertstate="firing"}', eval_time: 9m }
      - expr: 'count(ALERTS{alertname="QuorumcallNoNodeAnswers",alertstate="firing"})'
        eval_time: 19m
        exp_samples: [{ labels: '{}', value: 1 }]
      - expr: 'count(ALERTS{alertname="QuorumcallNoNodeAnswers",alertstate="firing"})'
        eval_time: 30m
        exp_samples: [{ labels: '{}', value: 1 }]

  # Kyiv writes 2 MB a minute and takes snapshots; Lviv has taken none for an hour.
  - name: the log is not compacted
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x120" }
      - { series: 'quorumcall_log_bytes{job="quorumcall",instance="kyiv-1"}', values: "0+4000000x120" }
      - { series: 'quorumcall_raft_snapshot_index{job="quorumcall",instance="kyiv-1"}', values: "0+1000x120" }
      - { series: 'quorumcall_log_bytes{job="quorumcall",instance="lviv-1"}', values: "0+4000000x120" }
      - { series: 'quorumcall_raft_snapshot_index{job="quorumcall",instance="lviv-1"}', values: "5000x120" }
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 110m
        exp_samples:
          - { labels: 'ALERTS{alertname="QuorumcallLogNotCompacted",alertstate="firing",job="quorumcall",instance="lviv-1",severity="ticket"}', value: 1 }

  # Time starts at 0. Lviv's certificate expires after 6 days. Dnipro's expires after 20, and has a
  # one-day grace period for renewal.
  - name: certificates that were not renewed
    interval: 15s
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x40" }
      - { series: 'quorumcall_certificate_expiry_timestamp_seconds{instance="kyiv-1"}', values: "7776000x40" }
      - { series: 'quorumcall_certificate_expiry_timestamp_seconds{instance="lviv-1"}', values: "518400x40" }
      - { series: 'quorumcall_certificate_expiry_timestamp_seconds{instance="dnipro-1"}', values: "1728000x40" }
    promql_expr_test:
      - expr: 'count by (alertname, instance, alertstate) (ALERTS)'
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="QuorumcallCertificateEndsIn7Days",instance="lviv-1",alertstate="firing"}', value: 1 }
          - { labels: '{alertname="QuorumcallCertificateEndsIn30Days",instance="lviv-1",alertstate="pending"}', value: 1 }
          - { labels: '{alertname="QuorumcallCertificateEndsIn30Days",instance="dnipro-1",alertstate="pending"}', value: 1 }

  # Lviv sends a backup at 10 h and goes down at 12 h. Kyiv never sends one.
  - name: the last backup ages, although its node is down
    interval: 5m
    input_series:
      - { series: 'quorumcall_backup_last_timestamp_seconds{job="quorumcall",instance="kyiv-1"}', values: "0x460" }
      - { series: 'quorumcall_backup_last_timestamp_seconds{job="quorumcall",instance="lviv-1"}', values: "0x119 36000x24 stale" }
    promql_expr_test:
      - expr: 'ALERTS{alertname="QuorumcallBackupTooOld"}'
        eval_time: 35h
        exp_samples: []
      - expr: 'count by (alertstate) (ALERTS{alertname="QuorumcallBackupTooOld"})'
        eval_time: 38h
        exp_samples:
          - { labels: '{alertstate="firing"}', value: 1 }

  # Both queues get 10 contacts a minute; billing answers 4 of them within target, sales 9. At 60 m
  # a new reporting day resets both totals.
  - name: a queue misses its target until the daily reset
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x120" }
      - { series: 'quorumcall_queue_offered_while_open_today{job="quorumcall",queue="billing"}', values: "0+10x59 0+10x60" }
      - { series: 'quorumcall_queue_answered_in_target_today{job="quorumcall",queue="billing"}', values: "0+4x59 0+4x60" }
      # Sales also rejects callers while it is closed.
      - { series: 'quorumcall_queue_offered_today{job="quorumcall",queue="sales"}', values: "0+30x59 0+30x60" }
      - { series: 'quorumcall_queue_offered_while_open_today{job="quorumcall",queue="sales"}', values: "0+10x59 0+10x60" }
      - { series: 'quorumcall_queue_answered_in_target_today{job="quorumcall",queue="sales"}', values: "0+9x59 0+9x60" }
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 55m
        exp_samples:
          - { labels: 'ALERTS{alertname="QuorumcallQueueMissesTarget",alertstate="firing",job="quorumcall",queue="billing",severity="ticket"}', value: 1 }
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 70m }

  - name: an unserved queue pages, and only waits beyond their threshold open a ticket
    interval: 15s
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x40" }
      - { series: 'quorumcall_queue_unserved{job="quorumcall",queue="sales"}', values: "3x40" }
      - { series: 'quorumcall_queue_unserved{job="quorumcall",queue="billing"}', values: "0x40" }
      - { series: 'quorumcall_queue_oldest_wait_seconds{job="quorumcall",queue="support"}', values: "9000x40" }
      - { series: 'quorumcall_queue_overdue_seconds{job="quorumcall",queue="support"}', values: "0x40" }
      - { series: 'quorumcall_queue_overdue_seconds{job="quorumcall",queue="mail"}', values: "400x40" }
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 1m
        exp_samples:
          - { labels: 'ALERTS{alertname="QuorumcallOldestWaits",alertstate="firing",job="quorumcall",queue="mail",severity="ticket"}', value: 1 }
          - { labels: 'ALERTS{alertname="QuorumcallNobodyServesQueue",alertstate="firing",job="quorumcall",queue="sales",severity="page"}', value: 1 }

  # A disk on which one write in a hundred takes between 0.1 and 1 s.
  - name: a slow disk
    interval: 15s
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x40" }
      - { series: 'quorumcall_log_flush_seconds_bucket{job="quorumcall",instance="kyiv-1",le="0.1"}', values: "0+95x40" }
      - { series: 'quorumcall_log_flush_seconds_bucket{job="quorumcall",instance="kyiv-1",le="1"}', values: "0+100x40" }
      - { series: 'quorumcall_log_flush_seconds_bucket{job="quorumcall",instance="kyiv-1",le="+Inf"}', values: "0+100x40" }
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="QuorumcallDiskSlow",instance="kyiv-1"}', value: 1 }

  # Both nodes joined late. Kyiv fetches older records for an hour; Lviv makes no progress.
  - name: missing records alert only if the fetch stalls
    interval: 15s
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x240" }
      - { series: 'up{job="quorumcall",instance="lviv-1"}', values: "1x240" }
      - { series: 'quorumcall_records_missing_entries{job="quorumcall",instance="kyiv-1"}', values: "240000-1000x240" }
      - { series: 'quorumcall_records_missing_entries{job="quorumcall",instance="lviv-1"}', values: "240000x240" }
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 50m
        exp_samples:
          - { labels: '{alertname="QuorumcallRecordsDamagedOrMissing",instance="lviv-1"}', value: 1 }

  # The gateway's certificate expires in 3 days, the CRM's in 20 and the wallboard's in 100. The CRM's API key
  # expires in 3 days.
  - name: expiring credentials raise a ticket, and certificates page in their last week
    interval: 1m
    input_series:
      - { series: 'quorumcall_credential_expiry_timestamp_seconds{job="quorumcall",kind="certificate",principal="web"}', values: "259200x70" }
      - { series: 'quorumcall_credential_expiry_timestamp_seconds{job="quorumcall",kind="certificate",principal="crm"}', values: "1728000x70" }
      - { series: 'quorumcall_credential_expiry_timestamp_seconds{job="quorumcall",kind="certificate",principal="lobby"}', values: "8640000x70" }
      - { series: 'quorumcall_credential_expiry_timestamp_seconds{job="quorumcall",kind="api-key",principal="crm"}', values: "259200x70" }
      # A fresh 24-hour certificate is not overdue.
      - { series: 'quorumcall_credential_expiry_timestamp_seconds{job="quorumcall",kind="https-certificate",principal="lobby"}', values: "86400x70" }
      - { series: 'quorumcall_credential_lifetime_seconds{job="quorumcall",kind="https-certificate",principal="lobby"}', values: "86400x70" }
    promql_expr_test:
      - expr: 'count by (alertname, principal) (ALERTS{alertname=~"QuorumcallCredential.*",alertstate="firing"})'
        eval_time: 65m
        exp_samples:
          - { labels: '{alertname="QuorumcallCredentialExpiresIn7Days",principal="web"}', value: 1 }
          - { labels: '{alertname="QuorumcallCredentialExpiresIn25Days",principal="web"}', value: 1 }
          - { labels: '{alertname="QuorumcallCredentialExpiresIn25Days",principal="crm"}', value: 2 }

  # Kyiv's recordings volume is full, Lviv's has space, and Dnipro holds no recordings.
  - name: only a holder without space alerts about recordings
    interval: 1m
    input_series:
      - { series: 'quorumcall_recordings_holder{instance="kyiv-1"}', values: "1x70" }
      - { series: 'quorumcall_recordings_holder{instance="lviv-1"}', values: "1x70" }
      - { series: 'quorumcall_recordings_holder{instance="dnipro-1"}', values: "0x70" }
      - { series: 'quorumcall_recordings_available_bytes{instance="kyiv-1"}', values: "0x70" }
      - { series: 'quorumcall_recordings_available_bytes{instance="lviv-1"}', values: "5000000000x70" }
      - { series: 'quorumcall_recordings_available_bytes{instance="dnipro-1"}', values: "0x70" }
      - { series: 'quorumcall_recordings_full_in_seconds{instance="kyiv-1"}', values: "0x70" }
      - { series: 'quorumcall_recordings_full_in_seconds{instance="lviv-1"}', values: "604800x70" }
      - { series: 'quorumcall_recordings_missing_parts{instance="kyiv-1"}', values: "1+5x70" }
      - { series: 'quorumcall_recordings_missing_parts{instance="lviv-1"}', values: "0x60 3x9" }
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertname=~"QuorumcallRecordings.*",alertstate="firing"})'
        eval_time: 65m
        exp_samples:
          - { labels: '{alertname="QuorumcallRecordingsFilling",instance="kyiv-1"}', value: 1 }
          - { labels: '{alertname="QuorumcallRecordingsFull",instance="kyiv-1"}', value: 1 }
          - { labels: '{alertname="QuorumcallRecordingsNotCopied",instance="kyiv-1"}', value: 1 }

  - name: only a lasting single point of failure alerts
    interval: 1m
    input_series:
      - { series: 'quorumcall_single_points_of_failure{job="lasting",instance="kyiv-1"}', values: "2x70" }
      - { series: 'quorumcall_single_points_of_failure{job="brief",instance="kyiv-1"}', values: "0x40 1x30" }
    promql_expr_test:
      - expr: 'count by (job) (ALERTS{alertname="QuorumcallSinglePointOfFailure",alertstate="firing"})'
        eval_time: 65m
        exp_samples:
          - { labels: '{job="lasting"}', value: 1 }

  - name: a service fails and a gateway stops reporting
    interval: 1m
    input_series:
      - { series: 'quorumcall_services_failing{job="quorumcall",instance="kyiv-1"}', values: "0x9 2x20" }
      - { series: 'quorumcall_gateways_silent{job="quorumcall",instance="kyiv-1"}', values: "0x9 1x20" }
    promql_expr_test:
      - { expr: 'ALERTS{alertname=~"Quorumcall(ServiceFailing|GatewaySilent)"}', eval_time: 9m }
      - expr: 'count by (alertname) (ALERTS{alertname=~"Quorumcall(ServiceFailing|GatewaySilent)",alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="QuorumcallServiceFailing"}', value: 1 }
          - { labels: '{alertname="QuorumcallGatewaySilent"}', value: 1 }
