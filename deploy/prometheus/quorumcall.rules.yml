# Alerts about a cluster. Check: promtool check rules FILE, and promtool test rules quorumcall.tests.yml.
#
# severity: page     act now: calls are not answered, or one more failure would have that effect
#           ticket   act in office hours
# runbook            the section of the operations guide to follow
#
# Figures of the centre are the same on all nodes except for a short delay, so the rules take the `max`.
# A node without a quorum keeps serving its last figures, so the rules exclude it: `quorumcall:node_frozen`.
# `job` separates clusters: one job per cluster.
# A city that was drained before it was switched off pages nobody: it is `off_as_planned`.

groups:
  - name: quorumcall-members
    rules:
      # Nodes whose figures of the centre are out of date: they have confirmed no quorum for 5 s, or
      # none since their start, or they are still catching up.
      - record: quorumcall:node_frozen
        expr: >-
          group by (job, instance) (
            quorumcall_raft_heard_seconds >= 5
            or (quorumcall_raft_applied_index unless quorumcall_raft_heard_seconds)
            or quorumcall_raft_lag_entries > 1000
          )

      # Which members vote, as the leader sees them: 1 if the voter answers. A member that is down
      # counts as a voter unless it was last known as a learner. The leader itself is not among them.
      - record: quorumcall:voter_up
        expr: >-
          max by (job, peer) (
            quorumcall_peer_up{job=~"quorumcall.*"}
            and on (job, instance) quorumcall_raft_leader == 1
            unless on (job, instance) quorumcall:node_frozen
          )
          unless on (job, peer)
          label_replace(
            last_over_time(quorumcall_node_info[7d])
            * on (job, instance) group_left ()
            (1 - max by (job, instance) (last_over_time(quorumcall_raft_voter[7d]))) == 1,
            "peer", "$1", "node", "(.*)"
          )

  - name: quorumcall-cluster
    rules:
      - alert: QuorumcallNoLeader
        # If only the monitoring cannot reach the leader, the other nodes still hear it.
        expr: >-
          count by (job) (quorumcall_raft_leader)
          unless on (job) (quorumcall_raft_leader == 1 unless on (job, instance) quorumcall:node_frozen)
          unless on (job) min by (job) (quorumcall_raft_heard_seconds) < 5
        for: 30s
        labels: { severity: page }
        annotations:
          summary: "The cluster {{ $labels.job }} has no leader"
          description: >-
            No caller is offered to an agent, and no change is accepted. Conversations continue.
            Either more than half of the voters are down, or they cannot reach each other. Start the
            nodes that are down; do not remove or wipe any.
          runbook: docs/operations.md#no-leader

      - alert: QuorumcallNoNodeAnswers
        expr: >-
          sum by (job) (up{job=~"quorumcall.*"}) == 0
          or absent(up{job=~"quorumcall.*"})
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "No node of {{ $labels.job }} answers the monitoring"
          description: >-
            All nodes are down, or the monitoring cannot reach them. Ask the cluster from another
            machine: quorumcall cluster status. If it answers, repair the monitoring.
          runbook: docs/operations.md#all-nodes-unreachable

      - alert: QuorumcallQuorumAtRisk
        expr: >-
          1 + sum by (job) (quorumcall:voter_up)
          <= floor((1 + count by (job) (quorumcall:voter_up)) / 2) + 1
          and 1 + count by (job) (quorumcall:voter_up) >= 3
          and on (job) (
            quorumcall:voter_up == 0
            unless on (job, peer) (quorumcall_peer_off_as_planned == 1 unless on (job, instance) quorumcall:node_frozen)
          )
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.job }} stops if it loses one more voter"
          description: >-
            Only {{ $value }} voters are left, just enough for a majority. Everything still works.
            Start the nodes that are down. Until then restart and drain nothing, and leave the
            network alone.
          runbook: docs/operations.md#quorum-at-risk

      - alert: QuorumcallLeadDoesNotSettle
        expr: max by (job) (increase(quorumcall_raft_leader_changes_total[1h])) > 5
        labels: { severity: ticket }
        annotations:
          summary: "The leader of {{ $labels.job }} changed {{ $value | printf \"%.0f\" }} times in an hour"
          description: >-
            Each change stops the centre for a moment. The cause is a busy processor, a broken line,
            round trips longer than the profile allows, or slow disks of most voters.
          runbook: docs/operations.md#frequent-leader-changes

      - alert: QuorumcallCommandsSlow
        expr: >-
          histogram_quantile(0.99,
            sum by (job, le) (rate(quorumcall_command_seconds_bucket[5m]))) > 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "Commands to {{ $labels.job }} take {{ $value | printf \"%.1f\" }} s"
          description: >-
            One command in a hundred takes that long or longer, so desktops and front ends hang.
            Check the leader's disk, the round trips between the cities, and the load.
          runbook: docs/operations.md#slow-or-rejected-commands

      - alert: QuorumcallCommandsTurnedAway
        expr: >-
          sum by (job) (rate(quorumcall_commands_total{from="client",outcome=~"unavailable|unknown"}[5m])) > 0.1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.job }} rejects {{ $value | printf \"%.1f\" }} commands a second"
          description: >-
            New callers are refused, or clients do not learn the outcome of their commands. A node
            is overloaded, or cannot find the leader.
          runbook: docs/operations.md#slow-or-rejected-commands

  - name: quorumcall-cities
    rules:
      - alert: QuorumcallSiteLost
        expr: >-
          max by (job, site) (
            quorumcall_site_state{state="lost"} unless on (job, instance) quorumcall:node_frozen) == 1
          unless on (job, site) (quorumcall_site_off_as_planned == 1 unless on (job, instance) quorumcall:node_frozen)
        for: 15s
        labels: { severity: page }
        annotations:
          summary: "City {{ $labels.site }} is lost"
          description: >-
            No node there answers. The other cities continue: callers of the lost city keep their
            places and are offered to agents elsewhere, and its agents should log in at another
            city. Find out whether the city is down or only its line.
          runbook: docs/operations.md#site-lost

      - alert: QuorumcallSiteSuspect
        expr: >-
          max by (job, site) (
            quorumcall_site_state{state="suspect"} unless on (job, instance) quorumcall:node_frozen) == 1
        for: 30s
        labels: { severity: page }
        annotations:
          summary: "City {{ $labels.site }} has been suspect for half a minute"
          description: >-
            Its nodes answer too late, and it gets no new offers. A city normally becomes lost or
            active within seconds. If it does neither, its line keeps failing and returning.
          runbook: docs/operations.md#site-lost

      - alert: QuorumcallSiteWaitsToReturn
        expr: >-
          max by (job, site) (
            quorumcall_site_state{state="returning"} unless on (job, instance) quorumcall:node_frozen) == 1
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "City {{ $labels.site }} is back, but not in service"
          description: >-
            It answers and has caught up. Its return_after is very long, or an operator has to
            return it. Its agents get no contacts until then.
          runbook: docs/operations.md#site-awaiting-return

      - alert: QuorumcallSiteDrained
        expr: >-
          max by (job, site) (
            quorumcall_site_state{state=~"draining|drained"} unless on (job, instance) quorumcall:node_frozen) == 1
        for: 12h
        labels: { severity: ticket }
        annotations:
          summary: "City {{ $labels.site }} has been drained for half a day"
          description: "Return it if the work there is over."
          runbook: docs/operations.md#site-awaiting-return

  - name: quorumcall-nodes
    rules:
      - alert: QuorumcallNodeDown
        expr: >-
          up{job=~"quorumcall.*"} == 0
          unless on (job, instance) (
            label_replace(last_over_time(quorumcall_node_info[7d]), "peer", "$1", "node", "(.*)")
            and on (job, peer) quorumcall_peer_off_as_planned == 1
          )
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Node {{ $labels.instance }} in {{ $labels.city }} is down or out of reach"
          description: >-
            On its machine: systemctl status quorumcall-node. After exit code 1 or 2 it does not
            restart, and you must not force it to: its last lines in the journal say what to do (a
            state that differs from the majority's, a damaged log, a full or broken disk, a removed
            node).
          runbook: docs/operations.md#node-down

      - alert: QuorumcallPeerDown
        expr: >-
          max by (job, peer) (quorumcall_peer_up) == 0
          unless on (job, peer) quorumcall_peer_off_as_planned == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Node {{ $labels.peer }} of {{ $labels.job }} answers no other node"
          description: >-
            It is down, or cut off from all other nodes, even if the monitoring can reach it.
          runbook: docs/operations.md#node-down

      - alert: QuorumcallLineBroken
        expr: >-
          quorumcall_peer_up == 0
          and on (job, peer) max by (job, peer) (quorumcall_peer_up) == 1
        for: 2m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} cannot reach node {{ $labels.peer }}, but other nodes can"
          description: >-
            One way between two nodes is broken: check firewalls, routes and names. It matters when
            the leader is lost.
          runbook: docs/operations.md#node-down

      - alert: QuorumcallNodeHearsNobody
        expr: quorumcall_raft_heard_seconds > 10
        for: 15s
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has confirmed no quorum for {{ $value | printf \"%.0f\" }} s"
          description: >-
            It serves old data, marked as such. There is no leader, its line to the other nodes
            is cut, or its disk does not answer.
          runbook: docs/operations.md#replication-lag

      - alert: QuorumcallNodeBehind
        expr: quorumcall_raft_lag_entries > 1000
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} entries behind"
          description: >-
            Its disk or its processor is too slow. Its boards are out of date, and as a voter it
            does not help if the leader is lost.
          runbook: docs/operations.md#replication-lag

      - alert: QuorumcallNodeStartsAgainAndAgain
        expr: changes(process_start_time_seconds{job=~"quorumcall.*"}[30m]) > 3
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} started {{ $value }} times in half an hour"
          description: >-
            The program has a fault, the memory is too small, or something that the node needs keeps
            failing. The journal has the reason before each start.
          runbook: docs/operations.md#node-down

      - alert: QuorumcallClockWrong
        expr: abs(quorumcall_clock_error_seconds) > 0.25
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "The clock of {{ $labels.instance }} is {{ $value | printf \"%+.2f\" }} s off"
          description: >-
            Beyond half a second the node does not lead. Look at its time service: chronyc
            tracking. Never set the clock by hand in one big step on the leader.
          runbook: docs/operations.md#clock-skew

      - alert: QuorumcallCertificateEndsIn7Days
        expr: quorumcall_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        labels: { severity: page }
        annotations:
          summary: "The certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          description: >-
            The other nodes refuse this one then. It should have renewed its certificate long ago:
            look for errors about renewal in its log, and check that a voter has the authority's
            key.
          runbook: docs/operations.md#node-certificate-expiring

      # Certificates of 90 days are renewed when 30 days are left. They get one more day.
      - alert: QuorumcallCertificateEndsIn30Days
        expr: quorumcall_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        for: 1d
        labels: { severity: ticket }
        annotations:
          summary: "The certificate of {{ $labels.instance }} was not renewed"
          description: "It ends in {{ $value | humanizeDuration }}. The other nodes refuse this one then."
          runbook: docs/operations.md#node-certificate-expiring

      # Each node reports the backups that it sent. The range keeps the value of a node that is down.
      - alert: QuorumcallBackupTooOld
        expr: >-
          time() - max by (job) (max_over_time(quorumcall_backup_last_timestamp_seconds[26h])) > 26 * 3600
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.job }} has no backup from the last 26 hours"
          description: >-
            No node has sent a complete backup. Check the backup job: journalctl -u quorumcall-backup.
          runbook: docs/operations.md#backup-overdue

      # Every node exports the same credentials; `max` ignores a node that has not applied a renewal yet.
      - alert: QuorumcallCredentialExpiresIn7Days
        expr: >-
          max by (job, kind, principal) (quorumcall_credential_expiry_timestamp_seconds{kind=~".*certificate"})
          - time() < 7 * 86400
        for: 15m
        labels: { severity: page }
        annotations:
          summary: "The {{ $labels.kind }} of {{ $labels.principal }} expires within 7 days, or has expired"
          description: "Its holder cannot connect afterwards. Replace it, and revoke the old one."
          runbook: docs/operations.md#credential-expiring

      - alert: QuorumcallCredentialExpiresIn25Days
        expr: max by (job, kind, principal) (quorumcall_credential_expiry_timestamp_seconds) - time() < 25 * 86400
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "The {{ $labels.kind }} of {{ $labels.principal }} expires within 25 days, or has expired"
          description: "Replace it, and revoke the old one. `quorumcall alarm list` shows the date and the command."
          runbook: docs/operations.md#credential-expiring

      - alert: QuorumcallFilesRunOut
        expr: process_open_fds{job=~"quorumcall.*"} / process_max_fds > 0.8
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} runs out of files"
          description: >-
            It refuses connections beyond the limit. Raise LimitNOFILE of the service, and find out
            who opens so many (quorumcall_rpc_connections).
          runbook: docs/operations.md#rejected-connections

      - alert: QuorumcallStrangersKnock
        expr: >-
          sum by (job, instance, reason) (rate(quorumcall_rpc_connections_refused_total[5m])) > 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} refuses connections: {{ $labels.reason }}"
          description: >-
            full: more connections than a node accepts. handshake: an expired certificate, a wrong
            clock, or a port scan. stranger: an identity of another cluster.
          runbook: docs/operations.md#rejected-connections

      - alert: QuorumcallClientsForbidden
        expr: >-
          sum by (job, method) (
            rate(quorumcall_rpc_requests_total{status=~"PERMISSION_DENIED|UNAUTHENTICATED"}[5m])) > 0.1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.job }} refuses calls of {{ $labels.method }}"
          description: >-
            The caller lacks a role, was revoked, or is an intruder. The audit trail and the logs of
            the nodes have the name.
          runbook: docs/operations.md#rejected-connections

  - name: quorumcall-disks
    rules:
      - alert: QuorumcallDiskSlow
        expr: >-
          histogram_quantile(0.99,
            sum by (job, instance, le) (rate(quorumcall_log_flush_seconds_bucket[5m]))) > 0.1
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "The disk of {{ $labels.instance }} takes {{ $value | printf \"%.2f\" }} s for a write"
          description: >-
            Commands wait for the disks of a majority. If most other voters need more than 0.25 s with
            the profile city, the leader loses leadership. Find out what else uses the disk: a backup,
            another virtual machine, a RAID that rebuilds. If this node leads, move leadership.
          runbook: docs/operations.md#slow-disk

      - alert: QuorumcallDiskFull
        expr: quorumcall_data_free_bytes < 5e9
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of disk left"
          description: >-
            A node that cannot write stops, and does not restart. Make room: what else is on that
            file system? Never delete anything in log or snapshots of the data folder.
          runbook: docs/operations.md#disk-full

      - alert: QuorumcallDiskFills
        expr: >-
          predict_linear(quorumcall_data_free_bytes[6h], 3 * 86400) < 0
          and quorumcall_data_free_bytes / quorumcall_data_size_bytes < 0.5
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full in three days"
          description: >-
            Mostly records of closed contacts grow: set keep in centre.toml, or use a larger disk.
          runbook: docs/operations.md#disk-full

      # After 64 MiB of log a node takes a snapshot and cuts the log. This log has grown by twice as much
      # without one, in an hour or in a day. If you raise snapshot_after_bytes, raise this, too.
      - alert: QuorumcallLogNotCompacted
        expr: >-
          (delta(quorumcall_log_bytes[1h]) > 134217728
            and changes(quorumcall_raft_snapshot_index[1h]) == 0)
          or
          (delta(quorumcall_log_bytes[1d]) > 134217728
            and changes(quorumcall_raft_snapshot_index[1d]) == 0)
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "The log of {{ $labels.instance }} grows and is not cut"
          description: >-
            The node takes no snapshots. Its disk fills, and its next start takes longer. Its log
            has the reason.
          runbook: docs/operations.md#log-not-compacted

      - alert: QuorumcallRecordsDamagedOrMissing
        # A node that joined or was away may need hours to fetch them.
        expr: >-
          quorumcall_records_damaged_segments > 0
          or
          (quorumcall_records_missing_entries > 0 and changes(quorumcall_records_missing_entries[15m]) == 0)
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} lacks records of closed contacts"
          description: >-
            Reports and the audit trail need them, routing does not. The node gets no missing
            records from other nodes, or has a damaged file that you must move away first.
          runbook: docs/operations.md#damaged-records

  - name: quorumcall-queues
    rules:
      - alert: QuorumcallNobodyServesQueue
        expr: >-
          max by (job, queue) (
            quorumcall_queue_unserved unless on (job, instance) quorumcall:node_frozen) > 0
        for: 30s
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} wait in {{ $labels.queue }}, and nobody is there for them"
          description: >-
            No agent who may take them is ready, or will be when a call is over. Get agents ready, or
            move some to this queue.
          runbook: docs/operations.md#unstaffed-queue

      # Mail waits for hours, and overnight: queues named mail or mail-… are left out.
      - alert: QuorumcallOldestWaits
        expr: >-
          max by (job, queue) (
            quorumcall_queue_oldest_wait_seconds{queue!~"mail|mail-.*"}
            unless on (job, instance) quorumcall:node_frozen) > 300
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "A contact has waited in {{ $labels.queue }} for {{ $value | humanizeDuration }}"
          description: >-
            quorumcall contact list --queue {{ $labels.queue }} shows who waits, and quorumcall
            contact explain why.
          runbook: docs/operations.md#long-waits

      # Contacts whose waiting ended in the last half hour. When a reporting day begins, the counts restart
      # and the differences are negative: the alert is off then.
      - alert: QuorumcallQueueMissesTarget
        expr: >-
          max by (job, queue) (
            delta(quorumcall_queue_answered_in_target_today[30m])
            unless on (job, instance) quorumcall:node_frozen)
          / max by (job, queue) (
            delta(quorumcall_queue_offered_today[30m]) > 20
            unless on (job, instance) quorumcall:node_frozen)
          < 0.6
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.queue }} answers {{ $value | humanizePercentage }} in time"
          description: >-
            In the last half hour, fewer than 60 % were answered within the service target; 80 % is
            usual. There are too few agents, or they are in the wrong queues.
          runbook: docs/operations.md#long-waits

      - alert: QuorumcallFrontEndGone
        expr: >-
          max by (job, queue) (
            quorumcall_queue_stranded unless on (job, instance) quorumcall:node_frozen) > 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} contacts of {{ $labels.queue }} have lost their front end"
          description: >-
            Their SIP edge, PBX adapter or chat server has no connection to any node. Start it.
            Calls and chats keep their places only for some minutes (stranded_for), and no customer
            is called back meanwhile.
          runbook: docs/operations.md#ingress-disconnected

      - alert: QuorumcallRingsInVain
        expr: >-
          max by (job, queue) (
            delta(quorumcall_queue_rona_today[15m])
            unless on (job, instance) quorumcall:node_frozen)
          / max by (job, queue) (
            delta(quorumcall_queue_offered_today[15m]) > 10
            unless on (job, instance) quorumcall:node_frozen)
          > 0.3
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "Many agents of {{ $labels.queue }} do not answer offers"
          description: >-
            They have left without logging out, or their desktops do not show offers.
          runbook: docs/operations.md#long-waits
