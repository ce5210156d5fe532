# Unit tests for the gateway alerts. Run: promtool test rules gateways.tests.yml
#
# In each test, a fault begins after ten minutes. No alert is active before it, and exactly one after it.
# The nodes' rules are loaded too, because they must not mistake a gateway for a node.

rule_files:
  - gateways.rules.yml
  - quorumcall.rules.yml

evaluation_interval: 1m

tests:
  - name: a gateway is down or unreachable
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'up{job="quorumcall-gateway",instance="kyiv"}', values: "1x9 0x50" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayDown",alertstate="firing"}', value: 1 }

  - name: a gateway is not ready
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_ready{job="quorumcall-gateway",instance="kyiv"}', values: "1x9 0x50" }
      - { series: 'quorumcall_gateway_quorum{job="quorumcall-gateway",instance="kyiv"}', values: "1x9 0x50" }
      - { series: 'quorumcall_gateway_reachable_nodes{job="quorumcall-gateway",instance="kyiv"}', values: "3x9 0x50" }
      - { series: 'quorumcall_gateway_island{job="quorumcall-gateway",instance="kyiv"}', values: "0x60" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayNotReady",alertstate="firing"}', value: 1 }

  - name: a gateway reaches no quorum
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_quorum{job="quorumcall-gateway",instance="kyiv"}', values: "1x9 0x50" }
      - { series: 'quorumcall_gateway_reachable_nodes{job="quorumcall-gateway",instance="kyiv"}', values: "3x9 1x50" }
      - { series: 'quorumcall_gateway_island{job="quorumcall-gateway",instance="kyiv"}', values: "0x60" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayNoQuorum",alertstate="firing"}', value: 1 }

  - name: a gateway is in island mode
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_quorum{job="quorumcall-gateway",instance="kyiv"}', values: "1x9 0x50" }
      - { series: 'quorumcall_gateway_reachable_nodes{job="quorumcall-gateway",instance="kyiv"}', values: "3x9 1x50" }
      - { series: 'quorumcall_gateway_island{job="quorumcall-gateway",instance="kyiv"}', values: "0x9 1x50" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayIsland",alertstate="firing"}', value: 1 }

  - name: a gateway has no connection to Asterisk
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_asterisk_connected{job="quorumcall-gateway",instance="kyiv"}', values: "1x9 0x50" }
      - { series: 'quorumcall_gateway_ready{job="quorumcall-gateway",instance="kyiv"}', values: "1x9 0x50" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayAsteriskDown",alertstate="firing"}', value: 1 }

  - name: a gateway fails over 5 % of HTTP requests
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_http_requests_total{job="quorumcall-gateway",instance="kyiv",status="200"}', values: "0+100x60" }
      - { series: 'quorumcall_gateway_http_requests_total{job="quorumcall-gateway",instance="kyiv",status="503"}', values: "0+1x9 20+10x50" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayHttpErrors",alertstate="firing"}', value: 1 }

  - name: a gateway fails to connect over 25 % of softphone calls
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_softphone_invites_total{job="quorumcall-gateway",instance="kyiv",outcome="connected"}', values: "0+10x60" }
      - { series: 'quorumcall_gateway_softphone_invites_total{job="quorumcall-gateway",instance="kyiv",outcome="failed"}', values: "0+1x9 20+10x50" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewaySoftphonesFailing",alertstate="firing"}', value: 1 }

  - name: a gateway has a median response time above 1 s
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_http_request_seconds_bucket{job="quorumcall-gateway",instance="kyiv",le="1.0"}', values: "0+10x9 90x50" }
      - { series: 'quorumcall_gateway_http_request_seconds_bucket{job="quorumcall-gateway",instance="kyiv",le="5.0"}', values: "0+10x60" }
      - { series: 'quorumcall_gateway_http_request_seconds_bucket{job="quorumcall-gateway",instance="kyiv",le="+Inf"}', values: "0+10x60" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayHttpSlow",alertstate="firing"}', value: 1 }

  - name: a gateway rejects HTTP connections
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_http_connections_rejected_total{job="quorumcall-gateway",instance="kyiv"}', values: "0x9 1+1x50" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayRejectsConnections",alertstate="firing"}', value: 1 }

  - name: a gateway is above 80 % of its limit on event streams
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_http_streams{job="quorumcall-gateway",instance="kyiv",route="/v1/events"}', values: "10x9 170x50" }
      - { series: 'quorumcall_gateway_http_streams{job="quorumcall-gateway",instance="kyiv",route="/seat/events"}', values: "2500x60" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayStreamsNearLimit",alertstate="firing"}', value: 1 }

  - name: a gateway fails most webhook deliveries
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_webhook_attempts_total{job="quorumcall-gateway",instance="kyiv"}', values: "0+5x60" }
      - { series: 'quorumcall_gateway_webhook_failures_total{job="quorumcall-gateway",instance="kyiv"}', values: "0x9 5+5x50" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayWebhooksFailing",alertstate="firing"}', value: 1 }

  - name: a gateway has a certificate that expires within 7 days
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_certificate_expiry_timestamp_seconds{job="quorumcall-gateway",instance="kyiv",kind="https"}', values: "605400x60" }
      - { series: 'quorumcall_gateway_certificate_expiry_timestamp_seconds{job="quorumcall-gateway",instance="kyiv",kind="client"}', values: "7776000x60" }
      # A fresh 24-hour certificate is not overdue.
      - { series: 'quorumcall_gateway_certificate_expiry_timestamp_seconds{job="quorumcall-gateway",instance="kyiv",kind="chat"}', values: "86400x60" }
      - { series: 'quorumcall_gateway_certificate_lifetime_seconds{job="quorumcall-gateway",instance="kyiv",kind="chat"}', values: "86400x60" }
      - { series: 'quorumcall_gateway_certificate_lifetime_seconds{job="quorumcall-gateway",instance="kyiv",kind="https"}', values: "7776000x60" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayCertificateExpiring",alertstate="firing"}', value: 1 }

  - name: no gateway reads an inbox
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_inbox_up{job="quorumcall-gateway",instance="kyiv",inbox="bot"}', values: "1x9 0x50" }
      - { series: 'quorumcall_gateway_inbox_up{job="quorumcall-gateway",instance="lviv",inbox="bot"}', values: "0x60" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayInboxDown",alertstate="firing"}', value: 1 }

  - name: another program competes for a bot
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_inbox_up{job="quorumcall-gateway",instance="kyiv",inbox="bot"}', values: "1x60" }
      - { series: 'quorumcall_gateway_inbox_read_failures_total{job="quorumcall-gateway",instance="kyiv",inbox="bot"}', values: "0x9 20+20x50" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayInboxDown",alertstate="firing"}', value: 1 }

  - name: a gateway keeps retrying replies
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_inbox_deliveries_total{job="quorumcall-gateway",instance="kyiv",inbox="bot",result="deferred"}', values: "0x9 1+1x50" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 45m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayRepliesDelayed",alertstate="firing"}', value: 1 }

  - name: transcription fails once in Lviv and persistently in Kyiv
    interval: 1m
    input_series:
      - { series: 'up{job="quorumcall",instance="kyiv-1"}', values: "1x60" }
      - { series: 'quorumcall_gateway_transcriptions_total{job="quorumcall-gateway",instance="kyiv",result="deferred"}', values: "0x9 1+1x50" }
      - { series: 'quorumcall_gateway_transcriptions_total{job="quorumcall-gateway",instance="lviv",result="deferred"}', values: "0x9 1x50" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 9m }
      - expr: 'count by (alertname, alertstate) (ALERTS)'
        eval_time: 58m
        exp_samples:
          - { labels: '{alertname="QuorumcallGatewayTranscriptionFailing",alertstate="firing"}', value: 1 }
