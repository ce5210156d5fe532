//! Alarms for ongoing fault conditions.
//!
//! The leader raises and clears alarms. Acknowledgement and shelving end with the alarm. Alarms are
//! replicated state, so all consoles show the same alarms with the same start times.

use alloc::fmt::format;
use alloc::string::String;
use core::fmt::Display;

use crate::collections::digest::Digest;
use crate::ids::{AlarmId, PrincipalId};
pub use crate::metrics::JUDGED_MIN;
use crate::text::Label;
use crate::time::{LogTime, Millis};

/// Minimum free disk space, in percent. A disk with less may fill up overnight.
pub const DISK_FREE_PERCENT_MIN: u64 = 10;
/// Minimum remaining validity of a node certificate. Nodes renew 30 days before expiry, so less
/// means that renewal failed.
#[doc(alias = "CERTIFICATE_VALIDITY_MIN")]
pub const CERTIFICATE_LEFT_MIN: Millis = Millis::days(25);

/// Scales `margin`, a remaining validity chosen for 90-day certificates, to a shorter `lifetime`.
pub fn scale_to_lifetime(margin: Millis, lifetime: Millis) -> Millis {
    let full = Millis::days(90).0;
    let scaled = u128::from(margin.0) * u128::from(lifetime.0.min(full)) / u128::from(full);
    Millis(u64::try_from(scaled).unwrap_or(margin.0))
}

/// An active alarm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Alarm {
    /// The alarm's id, made of its kind and subject, such as `site-lost:lviv`.
    pub id: AlarmId,
    /// A human-readable description of the fault.
    pub text: Label,
    /// Whether the alarm requires immediate action.
    pub critical: bool,
    /// Log time at which the alarm was first raised.
    pub since: LogTime,
    /// The principal that last acknowledged the alarm and so owns it, or `None` if the alarm is
    /// unacknowledged.
    pub acknowledged_by: Option<PrincipalId>,
    /// The time at which the alarm was acknowledged. `None` if it is unacknowledged, or was
    /// acknowledged before feature level 4.
    pub acknowledged_since: Option<LogTime>,
    /// The latest note that an operator attached to the alarm, for example for a shift handover.
    pub note: Option<Label>,
    /// The time until which the alarm is shelved (temporarily suppressed), if it is.
    pub shelved_until: Option<LogTime>,
}

impl Alarm {
    /// Returns whether the alarm is shelved at `now`.
    pub fn is_shelved(&self, now: LogTime) -> bool {
        self.shelved_until.is_some_and(|until| now < until)
    }

    pub(crate) fn hash(&self, out: &mut Digest) -> u128 {
        let Self {
            id,
            text,
            critical,
            since,
            acknowledged_by,
            acknowledged_since,
            note,
            shelved_until,
        } = self;
        out.start(13);
        out.str(id.as_str()).str(text.as_str()).u8(u8::from(*critical)).u64(since.0);
        out.option(acknowledged_by.as_ref(), |out, by| {
            out.str(by.as_str());
        });
        out.option(*shelved_until, |out, until| {
            out.u64(until.0);
        });
        // Appended last and omitted when absent, so that hashes stay compatible with older states.
        if let Some(since) = acknowledged_since {
            out.u8(1).u64(since.0);
        }
        if let Some(note) = note {
            out.u8(2).str(note.as_str());
        }
        out.finish()
    }
}

/// Declares the alarm texts. Each template becomes a function that takes the template's
/// placeholders as arguments.
macro_rules! texts {
    ($($(#[doc = $doc:tt])+ $name:ident($($value:ident),*) = $sentence:literal;)+) => {
        /// The templates of all alarm texts, with placeholders in braces.
        pub const SENTENCES: &[&str] = &[$($sentence),+];

        $(
            $(#[doc = $doc])+
            pub fn $name($($value: impl Display),*) -> String {
                format(format_args!($sentence))
            }
        )+
    };
}

texts! {
    /// Alarm text for a condition that has cleared while its alarm is still shelved.
    over() = "it is over, and is listed until its shelving ends";
    /// Alarm text for a critical condition that has ended while its alarm is still shelved.
    critical_over() = "the critical condition has ended, and is listed until its shelving ends";
    /// Alarm text for a site that is down and receives no contacts.
    site_lost(site) = "site {site} is down: no contacts are routed there";
    /// Alarm text for a drained site that was shut down as planned.
    site_off(site) = "site {site} is drained and its nodes are shut down";
    /// Alarm text for a lost site that may only be partitioned and running in island mode.
    may_be_island(site) = "site {site} may be in island mode: its callers keep their queue positions until it \
         reconnects";
    /// Alarm text shown at a site that is partitioned from the cluster and in island mode.
    island(site) = "site {site} is partitioned and in island mode: it serves local callers only";
    /// Alarm text for a lost site whose waiting and talking callers can still be rescued.
    callers_interrupted(site) = "callers at {site} may have been disconnected: call them back if the site is down";
    /// Alarm text for a site that is unreachable but not yet declared lost.
    site_silent(site) = "all nodes at {site} are unreachable: no contacts are routed there";
    /// Alarm text for a failed link between two sites that both reach the leader.
    link_down(one, other) = "the link between sites {one} and {other} is down";
    /// Alarm text for a link between two sites that fails repeatedly or loses packets.
    link_unstable(one, other) = "the link between sites {one} and {other} is unstable";
    /// Alarm text for a site whose failover has not been rehearsed within the configured period.
    drill_overdue(site) = "site {site} is overdue for a failover drill";
    /// Alarm text for a campaign whose calls the carrier of a site rejects.
    campaign_suspended(campaign, site) = "campaign {campaign} is suspended at {site}: the carrier rejects its calls";
    /// Alarm text for a node that has not finished its first backup.
    backup_missing(node, site) = "node {node} at {site} has no backup yet";
    /// Alarm text for a node that has missed two backups.
    backup_old(node, site) = "the newest backup on node {node} at {site} is over a day old";
    /// Alarm text for a node whose disk has no room for a backup.
    backup_skipped(node, site) = "node {node} at {site} skips backups because its disk is nearly full";
    /// Alarm text for a node whose latest backup failed.
    backup_failed(node, site) = "the latest backup on node {node} at {site} failed";
    /// Alarm text for a node whose backup failed its restore check.
    backup_unrestorable(node, site) = "the backup on node {node} at {site} could not be restored";
    /// Alarm text for a node whose list of erasures, objections and revocations is outdated.
    backup_list_stale(node, site) = "a restore from node {node} at {site} would undo recent erasures, objections or revocations";
    /// Alarm text for an off-site destination that has not received its first backup.
    off_site_missing() = "the off-site destination has no backup yet";
    /// Alarm text for an off-site destination that has missed two backups.
    off_site_old() = "the newest off-site backup is over a day old";
    /// Alarm text for an off-site directory without room for a backup.
    off_site_skipped() = "off-site backups are skipped because the destination is nearly full";
    /// Alarm text for a failed upload.
    off_site_failed() = "the latest off-site backup failed";
    /// Alarm text for an off-site backup that failed its restore check.
    off_site_unrestorable() = "the off-site backup could not be restored";
    /// Alarm text for an outdated off-site list of erasures, objections and revocations.
    off_site_list_stale() = "a restore from the off-site backup would undo recent erasures, objections or revocations";
    /// Alarm text for a centre that would not survive the loss of one machine.
    backup_one_machine() = "all backups are on one machine";
    /// Alarm text for a node without the scratch space for its restore check.
    backup_check_skipped(node, site) = "node {node} at {site} lacks the space to test-restore its backup";
    /// Alarm text for an uploader without the scratch space for the off-site restore check.
    off_site_check_skipped() = "the uploading node lacks the space to test-restore the off-site backup";
    /// Alarm text for a former destination whose list or expiry fails.
    backup_former_failed() = "erasures, objections and revocations do not reach a former off-site destination";
    /// Alarm text for overdue restore checks.
    backup_unchecked() = "no backup has been test-restored for over a week";
    /// Alarm text for a recovery key that may exist only inside the cluster.
    recovery_key_unconfirmed() = "no copy of the recovery key is confirmed";
    /// Alarm text for outbound work that a restore holds back.
    restore_held() = "callbacks or replies from the restored backup are waiting for an operator";
    /// Alarm text for the last days in which a restore suspends the retention of recordings.
    retention_resumes(date) = "the restored retention periods will delete recordings from {date}";
    /// Alarm text for a running node that a recovery or restore left behind.
    old_node(node, at) = "node {node} of the old cluster is running at {at}: stop it to prevent split brain";
    /// Alarm text for a site that has lost all its nodes, as in a recovery or restore.
    site_without_nodes(site) = "site {site} has no node: replace its machine, or remove the site";
    /// Alarm text for a scheduled drill that failed.
    drill_failed(drill, site) = "scheduled drill {drill} at site {site} failed";
    /// Alarm text for a recovered site that is waiting for an operator to return it to service.
    site_returning(site) = "site {site} has recovered and is waiting for `quorumcall site return {site}`";
    /// Alarm text for a site that did not return to service when its drain expired.
    drain_expired(site) = "site {site} was unhealthy when its drain expired and remains out of service";
    /// Alarm text for a holder that has quarantined recordings, or cannot read their directory.
    recordings_damaged(node, site) = "node {node} at {site} has damaged or unreadable recordings";
    /// Alarm text for a node on which the contacts' files take most of their budget.
    files_filling(node, site) = "the contacts' files take over 80 % of their disk budget on node {node} at {site}";
    /// Alarm text for a node whose records keep a contact's file that no node has.
    files_lost(node, site) = "node {node} at {site} reports that some contacts' files are lost on all nodes";
    /// Alarm text for a holder whose volume is full, or forecast to be full soon.
    recordings_filling(node, site) = "the recordings volume of node {node} at {site} is full or will be within days";
    /// Alarm text for a removal that cannot finish, because no other holder can get the node's recordings.
    recordings_last_copy(node, site) = "the removal of node {node} at {site} waits, because it may have the last copy of recordings";
    /// Alarm text for recordings that cannot be copied to or from the off-site destination.
    recordings_backup_failed(node, site) = "node {node} at {site} cannot back up or restore recordings off-site";
    /// Alarm text for a node that cannot bind the socket through which sshd logs users in.
    ssh_unavailable(node, site) = "node {node} at {site} cannot accept SSH log-ins";
    /// Alarm text for a node whose disk is nearly full.
    disk_full(node, site, percent) = "the disk of node {node} at {site} is over {percent} % full";
    /// Alarm text for a node whose disk was rolled back and lacks log entries that the node had
    /// acknowledged.
    disk_went_back(node, site) = "disk rollback on node {node} at {site}: the node is treated as down until it catches up";
    /// Alarm text for a node that has caught up after a disk rollback.
    disk_caught_up(node, site) = "node {node} at {site} has caught up after a disk rollback: investigate the cause";
    /// Alarm text for a node whose data directory was cloned, with both copies running.
    disk_runs_twice(node, one, other) = "node {node} was cloned and is running at both {one} and {other}: stop the clone";
    /// Alarm text for a node that advertises a different address from the one that its peers use.
    node_elsewhere(node, at, says) = "node {node} advertises {says}, peers use {at}: see `quorumcall node address`";
    /// Alarm text for a node whose link is too slow for the Raft timing profile.
    node_far(node) = "latency to node {node} is too high for the profile in node.toml: set a slower profile \
         on every node";
    /// Alarm text for a node that can reach its peers but cannot be reached by them.
    node_unreachable(node, at) = "peers cannot reach node {node} at {at}: check firewalls, NAT and `quorumcall node \
         address`";
    /// Alarm text for a node certificate that expires soon and has not been renewed.
    certificate_ends(node, site) = "the certificate of node {node} at {site} expires soon and has not been renewed";
    /// Alarm text for an expired node certificate.
    node_certificate_expired(node, site) = "the certificate of node {node} at {site} has expired";
    /// Alarm text for a client certificate that expires soon.
    certificate_expires(principal, date) = "the certificate of {principal} expires on {date}";
    /// Alarm text for an expired client certificate.
    certificate_expired(principal, date) = "the certificate of {principal} expired on {date}";
    /// Alarm text for a gateway's HTTPS certificate that expires soon.
    https_certificate_expires(principal, date) = "the HTTPS certificate of {principal} expires on {date}";
    /// Alarm text for a host name that the CA does not certify.
    https_name_failing(site, name) = "the gateway at site {site} cannot obtain an HTTPS certificate for {name}";
    /// Alarm text for a gateway's expired HTTPS certificate.
    https_certificate_expired(principal, date) = "the HTTPS certificate of {principal} expired on {date}";
    /// Alarm text for an API key that expires soon.
    api_key_expires(principal, date) = "the API key of {principal} expires on {date}";
    /// Alarm text for an expired API key.
    api_key_expired(principal, date) = "the API key of {principal} expired on {date}";
    /// Alarm text for an SSH key that expires soon.
    ssh_key_expires(principal, date) = "the SSH key of {principal} expires on {date}";
    /// Alarm text for an expired SSH key.
    ssh_key_expired(principal, date) = "the SSH key of {principal} expired on {date}";
    /// Alarm text for a site's reusable join token that expires soon.
    join_token_expires(site, date) = "the join token of site {site} expires on {date}";
    /// Alarm text for a site's expired reusable join token.
    join_token_expired(site, date) = "the join token of site {site} expired on {date}";
    /// Alarm text for a cluster CA certificate that expires soon.
    ca_certificate_expires(date) = "the CA certificate expires on {date}";
    /// Alarm text for an expired cluster CA certificate.
    ca_certificate_expired(date) = "the CA certificate expired on {date}";
    /// Alarm text for further expiring credentials, when there are too many for individual alarms.
    more_credentials_expire() = "further credentials expire soon but are not listed individually";
    /// Alarm text that explains how to reissue an expiring client certificate when a node holds the
    /// CA key.
    issue_online(principal) = "run `quorumcall identity issue {principal} --out FILE`";
    /// Alarm text that explains how to reissue an expiring client certificate when the CA key is
    /// kept offline.
    issue_offline(principal) = "run `quorumcall node issue --authority ca.pem --principal {principal} --endpoint NODE --out FILE`";
    /// Alarm text that advises installing the offline CA key on a voter. Used for an expiring
    /// client certificate if the cluster would reject a replacement issued offline.
    install_ca_key() = "copy the CA key to a voter as authority.pem";
    /// Alarm text for a node that is unreachable while other nodes of its site respond.
    node_silent(node, site) = "node {node} at {site} is unreachable";
    /// Alarm text for a node whose clock is skewed.
    clock_off(node, site, ms) = "clock skew on node {node} at {site} exceeds {ms} ms";
    /// Alarm text for a disconnected Asterisk connector, whose site can take no new calls.
    connector_gone(id, site) = "connector {id} is disconnected: site {site} cannot take new calls";
    /// Alarm text for a gateway whose heartbeats have stopped.
    gateway_silent(gateway, site) = "gateway {gateway} at site {site} has stopped reporting";
    /// Alarm text for a PBX that its connector cannot use.
    pbx_failing(site, why) = "the PBX at site {site} is failing: {why}";
    /// Alarm text for a trunk whose outbound calls fail.
    trunk_failing(trunk, site, why) = "trunk {trunk} at site {site} is failing: {why}";
    /// Alarm text for a PBX that cannot call the PBX of the site `peer`.
    site_trunk_failing(site, peer, why) = "calls from site {site} to site {peer} are failing: {why}";
    /// Alarm text for a mailbox or bot that cannot be read.
    inbox_receive_failing(inbox, why) = "inbox {inbox} cannot receive messages: {why}";
    /// Alarm text for an inbox whose replies cannot be delivered.
    inbox_send_failing(inbox, why) = "inbox {inbox} cannot send replies: {why}";
    /// A mailbox's rule names a queue that cannot take its mail.
    inbox_rule_queue(inbox, queue) = "inbox {inbox} uses its own queue, because queue {queue} of a rule is missing or rejects the mail";
    /// A mailbox's rule names a skill that cannot be required.
    inbox_rule_skill(inbox, skill) = "inbox {inbox} uses its own queue, because skill {skill} of a rule is missing or cannot be required";
    /// A messenger's messages name a queue that cannot take them.
    inbox_rerouted(inbox, queue) = "inbox {inbox} uses another queue, because queue {queue} is missing or does not take messages";
    /// A new mailbox has unread mail whose import nobody has accepted or declined.
    inbox_import_offered(inbox) = "inbox {inbox} has unread mail from before it was added: import or skip it";
    /// A webhook's rejected events await a replay.
    webhook_rejected(webhook) = "webhook {webhook} rejected events, which can be replayed";
    /// Due conversations cannot return to their queues.
    conversations_overdue() = "pending conversations are due, but cannot return to their queues";
    /// A queue's exit leads nowhere.
    queue_exit_missing(queue, name) = "queue {queue} sends callers to {name}, which cannot take them";
    /// The PBX lacks a module or sounds that the configuration needs.
    pbx_feature_failing(site, name) = "the PBX at {site} lacks {name}";
    /// A trunk lacks the options of `gateway setup`.
    trunk_allows_transfers(trunk, site) = "trunk {trunk} at {site} lets customers transfer agents";
    /// The outbound gate rejected the number of a flow's `transfer` or `dial` step.
    flow_transfer_rejected(site) = "a flow at {site} transfers callers to a number that may not be called";
    /// A connector cannot use a file of its outbox.
    outbox_failing(site) = "the connector at site {site} cannot store an opt-out or a flow's result";
    /// A connector cannot use its caller journal.
    caller_journal_failing(site) = "the connector at site {site} cannot store unserved callers";
    /// Replies are delivered, but not copied to the mailbox's Sent folder.
    sent_folder_failing(inbox, why) = "inbox {inbox} cannot copy replies to its Sent folder: {why}";
    /// Alarm text for a CRM that does not answer a site's lookups.
    crm_failing(site, why) = "CRM lookups at site {site} are failing: {why}";
    /// Alarm text for a webhook whose receiver does not accept events.
    webhook_failing(webhook, why) = "deliveries to webhook {webhook} are failing: {why}";
    /// Alarm text for a transcription service that a site's gateway cannot use.
    transcription_failing(site, why) = "transcription at site {site} is failing: {why}";
    /// Alarm text for a PBX whose recording files its connector cannot change.
    recording_files_failing(site) = "the connector at site {site} cannot update the recording files of its PBX";
    /// Alarm text for a cluster that would lose quorum if `site` failed.
    no_spare_city(site) = "losing site {site} would break quorum: more voters are needed at other sites";
    /// Alarm text for a calendar whose opening hours run out soon.
    calendar_ends(calendar) = "calendar {calendar} expires soon; its queues will then be treated as open";
    /// Alarm text for a calendar whose opening hours have run out.
    calendar_expired(calendar) = "calendar {calendar} has expired; its queues are treated as open";
    /// Alarm text for a calendar that is no longer extended automatically and will run out.
    calendar_outdated(calendar) = "calendar {calendar} was changed without its recurrence rules and will expire";
    /// Alarm text for a list of reporting days that runs out soon.
    days_end() = "the list of reporting days runs out soon; later days may start an hour early or late";
    /// Alarm text for a list of reporting days that is no longer extended automatically and will
    /// run out.
    days_outdated() = "the list of reporting days was changed without its recurrence rules and will run out";
    /// Alarm text for a webhook whose deliveries are more than an hour behind.
    webhook_behind(webhook) = "deliveries to webhook {webhook} are more than an hour behind";
    /// Alarm text for a webhook whose receiver was down for so long that undelivered events
    /// expired.
    webhook_missed(webhook) = "webhook {webhook} missed events that expired before they could be delivered";
    /// Alarm text for a queue that has waiting contacts, and ready agents who cannot get offers.
    queue_blocked(queue) = "queue {queue} has waiting contacts, but its ready agents cannot get offers: \
        see why with `quorumcall agent list --queue {queue}`";
    /// Alarm text for a queue that has waiting contacts but no agent on duty.
    queue_unserved(queue) = "queue {queue} has waiting contacts but no agents on duty: set agents to ready or move \
         agents to it";
    /// Alarm text for a queue that is currently below its service level target.
    queue_behind(queue, percent, seconds) = "queue {queue} is below its service level target of {percent} % within {seconds} s (last 15 min)";
    /// Alarm text for a queue whose longest wait exceeds `seconds`.
    queue_waiting(queue, seconds) = "the longest wait in queue {queue} exceeds {seconds} s";
}
