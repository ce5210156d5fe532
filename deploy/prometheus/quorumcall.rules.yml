# Alert rules. Validate with: promtool check rules FILE, and promtool test rules quorumcall.tests.yml.
#
# severity: page     act now: calls are not being answered, or one more failure would stop them
#           ticket   act during office hours
# runbook            the section of the operations guide to follow
#
# Contact-centre metrics are identical on all nodes apart from replication lag, so the rules use `max`.
# A node without a quorum keeps serving its last values, so the rules exclude it: `quorumcall:node_frozen`.
# The `job` label identifies the cluster: use one job per cluster.
# A site that was drained before shutdown does not page: it is `off_as_planned`.

groups:
  - name: quorumcall-members
    rules:
      # Nodes whose contact-centre metrics are stale: they have not confirmed a quorum for 5 s or since
      # startup, or they are still catching up.
      - record: quorumcall:node_frozen
        expr: >-
          group by (job, instance) (
            quorumcall_raft_heard_seconds >= 5
            or (quorumcall_raft_applied_index unless quorumcall_raft_heard_seconds)
            or quorumcall_raft_lag_entries > 1000
          )

      # The leader's view of the other voters: 1 if the voter is reachable. A member that is down counts
      # as a voter unless it was last seen as a learner.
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
        # Does not fire if the leader is unreachable only from Prometheus: its followers still confirm a quorum.
        expr: >-
          count by (job) (quorumcall_raft_leader)
          unless on (job) (quorumcall_raft_leader == 1 unless on (job, instance) quorumcall:node_frozen)
          unless on (job) min by (job) (quorumcall_raft_heard_seconds) < 5
        for: 30s
        labels: { severity: page }
        annotations:
          summary: "Cluster {{ $labels.job }} has no leader"
          description: >-
            No contacts are offered to agents, and no changes are accepted. Conversations continue.
            Either more than half of the voters are down, or they cannot reach each other. Start the
            nodes that are down; do not remove or wipe any.
          runbook: docs/operations.md#no-leader

      - alert: QuorumcallNoNodeAnswers
        expr: >-
          sum by (job) (up{job=~"quorumcall.*",job!~".*gateway"}) == 0
          or absent(up{job=~"quorumcall.*",job!~".*gateway"})
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "No node of {{ $labels.job }} can be scraped"
          description: >-
            All nodes are down, or Prometheus cannot reach them. Run quorumcall cluster status on
            another machine. If the cluster responds, repair the monitoring.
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
          summary: "{{ $labels.job }} loses quorum if one more voter fails"
          description: >-
            Only {{ $value }} voters are up, the minimum for a quorum. Service is not affected yet.
            Start the nodes that are down. Until then, avoid restarts, drains and network changes.
          runbook: docs/operations.md#quorum-at-risk

      - alert: QuorumcallLeadDoesNotSettle
        expr: max by (job) (increase(quorumcall_raft_leader_changes_total[1h])) > 5
        labels: { severity: ticket }
        annotations:
          summary: "The leader of {{ $labels.job }} changed {{ $value | printf \"%.0f\" }} times in an hour"
          description: >-
            Each leader change briefly pauses routing. Likely causes: CPU saturation, a failing link,
            round trips longer than the timing profile allows, or slow disks on most voters.
          runbook: docs/operations.md#frequent-leader-changes

      - alert: QuorumcallCommandsSlow
        expr: >-
          histogram_quantile(0.99,
            sum by (job, le) (rate(quorumcall_command_seconds_bucket[5m]))) > 1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "p99 command latency of {{ $labels.job }} is {{ $value | printf \"%.1f\" }} s"
          description: >-
            Agent desktops and ingresses are stalling. Check the leader's disk, the round trips between
            sites, and the load.
          runbook: docs/operations.md#slow-or-rejected-commands

      - alert: QuorumcallCommandsTurnedAway
        expr: >-
          sum by (job) (rate(quorumcall_commands_total{from="client",outcome=~"unavailable|unknown"}[5m])) > 0.1
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.job }} is rejecting {{ $value | printf \"%.1f\" }} commands per second"
          description: >-
            New contacts are rejected, or commands end with an unknown outcome. A node is overloaded or
            cannot find the leader.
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
          summary: "Site {{ $labels.site }} is lost"
          description: >-
            None of the site's nodes is reachable. The other sites continue: the lost site's callers
            keep their queue positions and are offered to agents elsewhere, and its agents should log in
            at another site. Find out whether the site is down or only partitioned.
          runbook: docs/operations.md#site-lost

      - alert: QuorumcallSiteSuspect
        expr: >-
          max by (job, site) (
            quorumcall_site_state{state="suspect"} unless on (job, instance) quorumcall:node_frozen) == 1
        for: 30s
        labels: { severity: page }
        annotations:
          summary: "Site {{ $labels.site }} has been suspect for 30 s"
          description: >-
            The site's nodes respond too slowly, so it gets no new offers. A suspect site normally
            becomes lost or active within seconds. If it does neither, its link is flapping.
          runbook: docs/operations.md#site-lost

      - alert: QuorumcallSiteWaitsToReturn
        expr: >-
          max by (job, site) (
            quorumcall_site_state{state="returning"} unless on (job, instance) quorumcall:node_frozen) == 1
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "Site {{ $labels.site }} has recovered but is not in service"
          description: >-
            The site is reachable and has caught up. Either its return_after is very long, or an
            operator must return it to service. Until then, its agents get no contacts from other sites.
          runbook: docs/operations.md#site-awaiting-return

      - alert: QuorumcallSiteDrained
        expr: >-
          max by (job, site) (
            quorumcall_site_state{state=~"draining|drained"} unless on (job, instance) quorumcall:node_frozen) == 1
        for: 12h
        labels: { severity: ticket }
        annotations:
          summary: "Site {{ $labels.site }} has been drained for 12 hours"
          description: >-
            If the maintenance is finished, return the site to service.
          runbook: docs/operations.md#site-awaiting-return

  - name: quorumcall-nodes
    rules:
      - alert: QuorumcallNodeDown
        expr: >-
          up{job=~"quorumcall.*",job!~".*gateway"} == 0
          unless on (job, instance) (
            label_replace(last_over_time(quorumcall_node_info[7d]), "peer", "$1", "node", "(.*)")
            and on (job, peer) quorumcall_peer_off_as_planned == 1
          )
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Node {{ $labels.instance }} in {{ $labels.city }} is down or unreachable"
          description: >-
            Run systemctl status quorumcall-node on its machine. After exit code 1 or 2 the node does
            not restart; do not force it. Its last journal lines give the remedy (for diverged state, a
            corrupt log, a full or failed disk, or a removed node).
          runbook: docs/operations.md#node-down

      - alert: QuorumcallPeerDown
        expr: >-
          max by (job, peer) (quorumcall_peer_up) == 0
          unless on (job, peer) quorumcall_peer_off_as_planned == 1
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "Node {{ $labels.peer }} of {{ $labels.job }} is unreachable from all peers"
          description: >-
            The node is down, or partitioned from all other nodes even if Prometheus can reach it.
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
            The link between two nodes is down: check firewalls, routes and DNS. This can affect
            failover if the leader is lost.
          runbook: docs/operations.md#node-down

      - alert: QuorumcallNodeHearsNobody
        expr: quorumcall_raft_heard_seconds > 10
        for: 15s
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has not confirmed a quorum for {{ $value | printf \"%.0f\" }} s"
          description: >-
            The node serves stale data, marked as such. The cluster has no leader, the node is
            partitioned, or its disk has stalled.
          runbook: docs/operations.md#replication-lag

      - alert: QuorumcallNodeBehind
        expr: quorumcall_raft_lag_entries > 1000
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} entries behind"
          description: >-
            The node's disk or CPU is too slow. Its dashboards are stale, and as a voter it does not
            help if the leader is lost.
          runbook: docs/operations.md#replication-lag

      - alert: QuorumcallNodeStartsAgainAndAgain
        expr: changes(process_start_time_seconds{job=~"quorumcall.*"}[30m]) > 3
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} restarted {{ $value }} times in 30 minutes"
          description: >-
            Likely causes: a bug, too little memory, or a dependency that keeps failing. The journal
            shows the reason before each restart.
          runbook: docs/operations.md#node-down

      - alert: QuorumcallClockWrong
        expr: abs(quorumcall_clock_error_seconds) > 0.25
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "The clock of {{ $labels.instance }} is {{ $value | printf \"%+.2f\" }} s off"
          description: >-
            A node with more than 0.5 s of clock skew cannot be the leader. Check its time service:
            chronyc tracking. Never step the leader's clock manually by a large amount.
          runbook: docs/operations.md#clock-skew

      - alert: QuorumcallCertificateEndsIn7Days
        expr: quorumcall_certificate_expiry_timestamp_seconds - time() < 7 * 86400
        labels: { severity: page }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: >-
            After that, other nodes reject this node. Automatic renewal is long overdue: check the
            node's log for renewal errors, and that a voter has the CA key.
          runbook: docs/operations.md#node-certificate-expiring

      # 90-day certificates are renewed 30 days before expiry. The alert allows one more day.
      - alert: QuorumcallCertificateEndsIn30Days
        expr: quorumcall_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        for: 1d
        labels: { severity: ticket }
        annotations:
          summary: "The certificate of {{ $labels.instance }} was not renewed"
          description: >-
            The certificate expires in {{ $value | humanizeDuration }}. After that, other nodes reject
            this node.
          runbook: docs/operations.md#node-certificate-expiring

      # Each node reports its automatic and manual backups. The range keeps the value of a node that is down.
      - alert: QuorumcallBackupTooOld
        expr: >-
          time() - max by (job) (max_over_time(quorumcall_backup_last_timestamp_seconds[26h])) > 26 * 3600
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.job }} has no backup from the last 26 hours"
          description: >-
            No backup has succeeded. Run quorumcall snapshot status.
          runbook: docs/operations.md#backup-overdue

      - alert: QuorumcallOffSiteBackupTooOld
        expr: time() - max by (job) (quorumcall_backup_off_site_last_timestamp_seconds) > 26 * 3600
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.job }} has no off-site backup from the last 26 hours"
          description: >-
            Uploads to the off-site destination are failing. Run quorumcall snapshot status.
          runbook: docs/operations.md#backup-overdue

      # A timer or CronJob that has stopped. A single manual backup raises no alert.
      - alert: QuorumcallBackupJobStopped
        expr: >-
          time() - max by (job) (max_over_time(quorumcall_backup_manual_last_timestamp_seconds[26h])) > 26 * 3600
          and sum by (job) (changes(quorumcall_backup_manual_last_timestamp_seconds[7d])) >= 3
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "The backup job of {{ $labels.job }} has not succeeded for 26 hours"
          description: >-
            Check journalctl -u quorumcall-backup, or the backup CronJob.
          runbook: docs/operations.md#backup-overdue

      - alert: QuorumcallRestoreCheckTooOld
        expr: >-
          time() - (max by (job) (max_over_time(quorumcall_restore_check_last_timestamp_seconds[8d])) > 0) > 8 * 86400
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.job }} has no successful restore check from the last 8 days"
          description: >-
            Restore checks have stopped or are failing. Run quorumcall snapshot status.
          runbook: docs/operations.md#backup-overdue

      - alert: QuorumcallExportTooOld
        expr: >-
          time() - (max by (job) (max_over_time(quorumcall_export_last_timestamp_seconds[26h])) > 0) > 26 * 3600
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.job }} has no successful contact export from the last 26 hours"
          description: >-
            The Parquet partitions are out of date, and may contain erased customers. Check
            journalctl -u quorumcall-export, or the export CronJob.
          runbook: docs/operations.md#export-overdue

      # Every node exports the same credentials; `max` ignores a node that has not applied a renewal yet.
      # The margins of an HTTPS certificate shrink with a lifetime below 90 days.
      - alert: QuorumcallCredentialExpiresIn7Days
        expr: >-
          max by (job, kind, principal) (quorumcall_credential_expiry_timestamp_seconds{kind=~".*certificate"})
          - time() < 7 * 86400
          unless on (job, kind, principal) quorumcall_credential_expiry_timestamp_seconds - time()
          > quorumcall_credential_lifetime_seconds * 7 / 90
        for: 15m
        labels: { severity: page }
        annotations:
          summary: "The {{ $labels.kind }} of {{ $labels.principal }} expires within 7 days, or has expired"
          description: "The principal cannot connect after expiry. Replace the credential, and revoke the old one."
          runbook: docs/operations.md#credential-expiring

      - alert: QuorumcallCredentialExpiresIn25Days
        expr: >-
          max by (job, kind, principal) (quorumcall_credential_expiry_timestamp_seconds) - time() < 25 * 86400
          unless on (job, kind, principal) quorumcall_credential_expiry_timestamp_seconds - time()
          > quorumcall_credential_lifetime_seconds * 25 / 90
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
          summary: "{{ $labels.instance }} is running out of file descriptors"
          description: >-
            At the limit, the node rejects connections. Raise the service's LimitNOFILE, and find the
            source of the connections (quorumcall_rpc_connections).
          runbook: docs/operations.md#rejected-connections

      - alert: QuorumcallStrangersKnock
        expr: >-
          sum by (job, instance, reason) (rate(quorumcall_rpc_connections_refused_total[5m])) > 1
        for: 5m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} is rejecting connections: {{ $labels.reason }}"
          description: >-
            full: the connection limit was reached. handshake: an expired certificate, clock skew, or a
            port scan. stranger: an identity from another cluster.
          runbook: docs/operations.md#rejected-connections

      - alert: QuorumcallClientsForbidden
        expr: >-
          sum by (job, method) (
            rate(quorumcall_rpc_requests_total{status=~"PERMISSION_DENIED|UNAUTHENTICATED"}[5m])) > 0.1
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.job }} is denying {{ $labels.method }} requests"
          description: >-
            The client lacks a role, has been revoked, or is an intruder. The audit log and the nodes'
            logs show its name.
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
          summary: "p99 log write latency of {{ $labels.instance }} is {{ $value | printf \"%.2f\" }} s"
          description: >-
            Commands wait for a quorum of disks. With the city profile, the leader loses leadership if
            most other voters take more than 0.25 s. Check for competing I/O: a backup, another virtual
            machine, or a RAID rebuild. If this node is the leader, transfer leadership.
          runbook: docs/operations.md#slow-disk

      - alert: QuorumcallDiskFull
        expr: quorumcall_data_free_bytes < 5e9
        for: 1m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of disk space left"
          description: >-
            A node that cannot write stops and does not restart. Free space by removing other data from
            the file system. Never delete anything under log or snapshots in the data directory.
          runbook: docs/operations.md#disk-full

      - alert: QuorumcallDiskFills
        expr: >-
          predict_linear(quorumcall_data_free_bytes[6h], 3 * 86400) < 0
          and quorumcall_data_free_bytes / quorumcall_data_size_bytes < 0.5
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "The disk of {{ $labels.instance }} will be full within three days"
          description: >-
            Contact records usually cause the growth: set keep in centre.toml, or use a larger disk.
          runbook: docs/operations.md#disk-full

      - alert: QuorumcallRecordingsFilling
        expr: quorumcall_recordings_full_in_seconds < 7 * 86400
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "The recordings volume of {{ $labels.instance }} will be full within a week"
          description: >-
            Extend the volume, or shorten the retention periods of the queues' recordings.
          runbook: docs/operations.md#recording-store

      - alert: QuorumcallRecordingsFull
        expr: quorumcall_recordings_available_bytes < 1e9 and quorumcall_recordings_holder == 1
        for: 30m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has less than 1 GB left for recordings"
          description: >-
            The recordings volume is nearly full, or its directory cannot be opened.
          runbook: docs/operations.md#recording-store

      - alert: QuorumcallRecordingsNotCopied
        expr: quorumcall_recordings_missing_parts > 0
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} lacks recordings that other holders have"
          description: >-
            This is expected while a new holder catches up. Otherwise, check its log, its volume and its links.
          runbook: docs/operations.md#recording-store

      # A node takes a snapshot and compacts its log after 64 MiB. This fires if the log grows by twice that in
      # an hour or a day without a snapshot. If you raise snapshot_after_bytes, raise this threshold too.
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
          summary: "The Raft log of {{ $labels.instance }} is not being compacted"
          description: >-
            The node is not taking snapshots, so its disk fills and its next startup takes longer. The
            node's journal shows the reason.
          runbook: docs/operations.md#log-not-compacted

      - alert: QuorumcallRecordsDamagedOrMissing
        # A node that has just joined or was offline may need hours to fetch the records.
        expr: >-
          quorumcall_records_damaged_segments > 0
          or
          (quorumcall_records_missing_entries > 0 and changes(quorumcall_records_missing_entries[15m]) == 0)
        for: 15m
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.instance }} has missing or corrupt contact records"
          description: >-
            Reports and the audit log are affected; routing is not. Either the node cannot fetch missing
            records from its peers, or it has a corrupt file that you must move away first.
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
          summary: "{{ $value }} contacts are waiting in {{ $labels.queue }} with no agent on duty"
          description: >-
            No eligible agent is ready, or will be after the current call. Set agents to ready, or move
            agents to this queue.
          runbook: docs/operations.md#unstaffed-queue

      - alert: QuorumcallOldestWaits
        expr: >-
          max by (job, queue) (
            quorumcall_queue_overdue_seconds
            unless on (job, instance) quorumcall:node_frozen) > 300
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: "A contact in {{ $labels.queue }} has waited {{ $value | humanizeDuration }} beyond its threshold"
          description: >-
            quorumcall contact list --queue {{ $labels.queue }} lists the waiting contacts, and
            quorumcall contact explain shows why a contact is waiting.
          runbook: docs/operations.md#long-waits

      # Covers contacts whose wait ended in the last 30 minutes. At the start of a reporting day the totals
      # reset and the deltas are negative, so the alert does not fire.
      - alert: QuorumcallQueueMissesTarget
        expr: >-
          max by (job, queue) (
            delta(quorumcall_queue_answered_in_target_today[30m])
            unless on (job, instance) quorumcall:node_frozen)
          / max by (job, queue) (
            delta(quorumcall_queue_offered_while_open_today[30m]) > 20
            unless on (job, instance) quorumcall:node_frozen)
          < 0.6
        for: 10m
        labels: { severity: ticket }
        annotations:
          summary: "The service level of {{ $labels.queue }} is {{ $value | humanizePercentage }}"
          description: >-
            In the last 30 minutes, fewer than 60 % of contacts were answered within the target time; 80
            % is typical. There are too few agents, or they serve the wrong queues.
          runbook: docs/operations.md#long-waits

      - alert: QuorumcallFrontEndGone
        expr: >-
          max by (job, queue) (
            quorumcall_queue_stranded unless on (job, instance) quorumcall:node_frozen) > 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} contacts in {{ $labels.queue }} have lost their ingress"
          description: >-
            Their SIP edge, PBX connector or chat server is not connected to any node. Start it. Calls
            and chats keep their queue positions for only a few minutes (stranded_for), and no callbacks
            are dialled meanwhile.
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
          summary: "Agents of {{ $labels.queue }} are missing many offers (RONA)"
          description: >-
            Agents have left without logging out, or their desktops do not show offers.
          runbook: docs/operations.md#long-waits

      - alert: QuorumcallSinglePointOfFailure
        expr: >-
          max by (job) (
            quorumcall_single_points_of_failure unless on (job, instance) quorumcall:node_frozen) > 0
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "{{ $value }} single points of failure"
          description: >-
            One failure would stop the quorum, a queue, a skill or a channel, or lose data. Run
            `quorumcall resilience` for the remedies.
          runbook: docs/operations.md#single-point-of-failure

      - alert: QuorumcallServiceFailing
        expr: >-
          max by (job) (
            quorumcall_services_failing unless on (job, instance) quorumcall:node_frozen) > 0
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} external services are failing"
          description: >-
            A PBX, trunk, inbox, CRM, webhook receiver or transcription service does not work. Run
            `quorumcall service list`.
          runbook: docs/operations.md#external-service-failing

      - alert: QuorumcallGatewaySilent
        expr: >-
          max by (job) (
            quorumcall_gateways_silent unless on (job, instance) quorumcall:node_frozen) > 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: "{{ $value }} gateways have stopped reporting"
          description: >-
            Run `quorumcall service list`. Start the gateway, or retire it if it was removed on purpose.
          runbook: docs/operations.md#gateway-silent
