# Alert rules for gateways. Validate with: promtool test rules gateways.tests.yml
#
# The severities are those of quorumcall.rules.yml, whose alerts on restarts and file descriptors also
# cover gateways.

groups:
  - name: quorumcall-gateways
    rules:
      - alert: QuorumcallGatewayDown
        expr: >-
          up{job=~"quorumcall.*gateway"} == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Gateway {{ $labels.instance }} is down or unreachable"
          description: >-
            Run `systemctl status quorumcall-gateway`; the last log lines give the remedy. Silence
            this alert before a planned shutdown.
          runbook: docs/gateway-metrics.md#alerts

      - alert: QuorumcallGatewayNotReady
        expr: >-
          quorumcall_gateway_ready == 0
          unless on (job, instance) quorumcall_gateway_asterisk_connected == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Gateway {{ $labels.instance }} is not ready"
          description: >-
            Request `/readyz` for the reason. Check the network to the nodes, the gateway's identity
            and its HTTP address.
          runbook: docs/gateway-metrics.md#alerts

      - alert: QuorumcallGatewayNoQuorum
        expr: >-
          quorumcall_gateway_quorum == 0
          and quorumcall_gateway_reachable_nodes > 0
          and quorumcall_gateway_island == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Gateway {{ $labels.instance }} reaches no quorum"
          description: >-
            The gateway cannot enqueue contacts. Run `quorumcall cluster status` at another site, and
            check this site's links.
          runbook: docs/gateway-metrics.md#alerts

      - alert: QuorumcallGatewayIsland
        expr: >-
          quorumcall_gateway_island == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Gateway {{ $labels.instance }} is in island mode"
          description: >-
            The site serves only its own callers. Unless a drill is running, restore its links; the
            island then merges automatically.
          runbook: docs/gateway-metrics.md#alerts

      - alert: QuorumcallGatewayAsteriskDown
        expr: >-
          quorumcall_gateway_asterisk_connected == 0
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Gateway {{ $labels.instance }} has no connection to Asterisk"
          description: >-
            New calls do not reach the queues. Check that Asterisk is running, and the ARI address and
            password.
          runbook: docs/gateway-metrics.md#alerts

      - alert: QuorumcallGatewayHttpErrors
        expr: >-
          sum by (job, instance) (rate(quorumcall_gateway_http_requests_total{status=~"5.."}[5m]))
          / sum by (job, instance) (rate(quorumcall_gateway_http_requests_total[5m])) > 0.05
          unless on (job, instance) quorumcall_gateway_quorum == 0
        for: 10m
        labels: { severity: page }
        annotations:
          summary: "Gateway {{ $labels.instance }} fails over 5 % of HTTP requests"
          description: >-
            Search the log for `HTTP request failed`, and check the nodes for overload.
          runbook: docs/gateway-metrics.md#alerts

      - alert: QuorumcallGatewaySoftphonesFailing
        expr: >-
          (sum by (job, instance) (increase(quorumcall_gateway_softphone_invites_total{outcome="failed"}[10m])) > 5)
          / sum by (job, instance) (increase(quorumcall_gateway_softphone_invites_total{outcome=~"connected|failed"}[10m]))
          > 0.25
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "Gateway {{ $labels.instance }} fails to connect over 25 % of softphone calls"
          description: >-
            Run `quorumcall gateway check`, and check the firewall for Asterisk's RTP ports. The log
            names the affected users.
          runbook: docs/gateway-metrics.md#alerts

      - alert: QuorumcallGatewayHttpSlow
        expr: >-
          histogram_quantile(0.5, rate(quorumcall_gateway_http_request_seconds_bucket[5m])) > 1
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "Gateway {{ $labels.instance }} has a median response time above 1 s"
          description: >-
            Check the gateway's CPU usage and the nodes' command latency.
          runbook: docs/gateway-metrics.md#alerts

      - alert: QuorumcallGatewayRejectsConnections
        expr: >-
          rate(quorumcall_gateway_http_connections_rejected_total[5m]) > 0
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "Gateway {{ $labels.instance }} rejects HTTP connections"
          description: >-
            The log names the source address. If it is a reverse proxy, add it to
            `http.trusted_proxies`.
          runbook: docs/gateway-metrics.md#alerts

      - alert: QuorumcallGatewayStreamsNearLimit
        expr: >-
          quorumcall_gateway_http_streams{route="/v1/events"} > 0.8 * 200
          or quorumcall_gateway_http_streams{route=~"/seat/(events|softphone)"} > 0.8 * 6500
          or quorumcall_gateway_http_streams{route="/chat/events"} > 0.8 * 2000
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "Gateway {{ $labels.instance }} is above 80 % of its limit on event streams"
          description: >-
            Move integrations or agents to another gateway.
          runbook: docs/gateway-metrics.md#alerts

      - alert: QuorumcallGatewayWebhooksFailing
        expr: >-
          rate(quorumcall_gateway_webhook_failures_total[15m])
          / rate(quorumcall_gateway_webhook_attempts_total[15m]) > 0.5
        for: 20m
        labels: { severity: ticket }
        annotations:
          summary: "Gateway {{ $labels.instance }} fails most webhook deliveries"
          description: >-
            Run `quorumcall webhook list` to find the failing receiver. Deliveries are retried.
          runbook: docs/gateway-metrics.md#alerts

      - alert: QuorumcallGatewayCertificateExpiring
        expr: >-
          quorumcall_gateway_certificate_expiry_timestamp_seconds - time() < 7 * 86400
          unless quorumcall_gateway_certificate_expiry_timestamp_seconds - time()
          > quorumcall_gateway_certificate_lifetime_seconds * 7 / 90
        for: 15m
        labels: { severity: page }
        annotations:
          summary: "Gateway {{ $labels.instance }} has a certificate that expires within 7 days"
          description: >-
            For `client` and automatic certificates, the log shows why renewal fails. Otherwise,
            replace the certificate files.
          runbook: docs/gateway-metrics.md#alerts

      - alert: QuorumcallGatewayInboxDown
        expr: >-
          max by (job, inbox) (quorumcall_gateway_inbox_up) == 0
          or sum by (job, inbox) (rate(quorumcall_gateway_inbox_read_failures_total[2m])) > 0.1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "No gateway can read the inbox {{ $labels.inbox }}"
          description: >-
            Run `quorumcall gateway check`, and search the log for `inbox read failed`. Telegram
            discards unread messages after 24 hours.
          runbook: docs/gateway-metrics.md#alerts

      - alert: QuorumcallGatewayRepliesDelayed
        expr: >-
          sum by (job, inbox) (rate(quorumcall_gateway_inbox_deliveries_total{result="deferred"}[12m])) > 0
        for: 20m
        labels: { severity: ticket }
        annotations:
          summary: "Replies of the inbox {{ $labels.inbox }} are delayed"
          description: >-
            Search the log for `reply delivery deferred`. Replies are retried for 24 hours.
          runbook: docs/gateway-metrics.md#alerts

      - alert: QuorumcallGatewayTranscriptionFailing
        expr: rate(quorumcall_gateway_transcriptions_total{result="deferred"}[30m]) > 0
        for: 45m
        labels: { severity: ticket }
        annotations:
          summary: "Gateway {{ $labels.instance }} keeps failing to transcribe recordings"
          description: >-
            Run `quorumcall gateway check`, and search the log for `transcription deferred`.
          runbook: docs/gateway-metrics.md#alerts
