//! Alarms for ongoing fault conditions.
//!
//! The leader raises and clears alarms. Acknowledgement and shelving end with the alarm. Alarms are
//! replicated state, so all consoles show the same alarms with the same start times.

use alloc::fmt::format;
use alloc::string::String;
use core::fmt::Display;

use crate::digest::Digest;
use crate::ids::{AlarmId, PrincipalId};
use crate::text::Label;
use crate::time::{LogTime, Millis};

/// Minimum number of contacts that must have finished waiting for a service level to be meaningful.
pub const JUDGED_MIN: u32 = 20;
/// Minimum free disk space, in percent. A disk with less may fill up overnight.
pub const DISK_FREE_PERCENT_MIN: u64 = 10;
/// Minimum remaining validity of a node certificate. Nodes renew 30 days before expiry, so less
/// means that renewal failed.
pub const CERTIFICATE_LEFT_MIN: Millis = Millis::days(25);

/// An active alarm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Alarm {
    /// Kind and subject, such as `site-lost:lviv`.
    pub id: AlarmId,
    /// Human-readable description.
    pub text: Label,
    /// Whether the alarm requires immediate action.
    pub critical: bool,
    /// Log time at which the alarm was first raised.
    pub since: LogTime,
    /// The last principal to acknowledge the alarm, who is its owner.
    pub acknowledged_by: Option<PrincipalId>,
    /// Time of the acknowledgement. `None` if unacknowledged, or acknowledged before feature
    /// level 4.
    pub acknowledged_since: Option<LogTime>,
    /// The latest handover note.
    pub note: Option<Label>,
    /// Time until which the alarm is shelved.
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

/// Declares alarm texts, each as a function of its placeholders.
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
    /// The condition has cleared, but the alarm is still shelved.
    over() = "it is over, and is listed until its shelving ends";
    /// A critical condition has ended, and its alarm is still shelved.
    critical_over() = "the critical condition has ended, and is listed until its shelving ends";
    /// A site is lost.
    site_lost(site) = "{site} is lost: nobody is offered anything there";
    /// A drained site was shut down as planned.
    site_off(site) = "{site} is drained, and its nodes are off";
    /// A lost site may only be partitioned and running in island mode.
    may_be_island(site) = "{site} may be serving its own callers: their places are kept until it is back";
    /// This island's site is partitioned from the cluster.
    island(site) = "{site} is cut off from the other cities: it serves its own callers, and no others";
    /// A site is unreachable but not yet declared lost.
    site_silent(site) = "no node of {site} answers: nobody is offered anything there";
    /// A site is waiting for an operator to return it to service.
    site_returning(site) = "{site} is back and waits for `quorumcall site return {site}`";
    /// A site did not return to service when its drain expired.
    drain_expired(site) = "{site} was not well when its drain expired: it gets no work";
    /// A disk will soon be full.
    disk_full(node, site, percent) = "the disk of node {node} at {site} is over {percent} % full";
    /// A disk was rolled back and lacks entries that its node had acknowledged.
    disk_went_back(node, site) = "the disk of node {node} at {site} went back in time: the node counts as lost until it has caught up";
    /// A node has caught up after a disk rollback.
    disk_caught_up(node, site) = "the disk of node {node} at {site} went back in time, and the node has caught up: look for the cause";
    /// A node's data directory was cloned, and both copies are running.
    disk_runs_twice(node, one, other) = "the disk of node {node} runs twice, at {one} and {other}: stop the copy";
    /// Peers use a different address for a node than the node's own configuration.
    node_elsewhere(node, at, says) = "node {node} is at {says}, others call {at}: see `quorumcall node address`";
    /// The link to a node is too slow for the Raft timing profile.
    node_far(node) = "node {node} is further away than the profile in node.toml allows: choose a slower one on every node";
    /// A node can reach its peers, but they cannot reach the node.
    node_unreachable(node, at) = "others cannot reach node {node} at {at}: see firewalls, NAT, and `quorumcall node address`";
    /// A node cannot renew its certificate.
    certificate_ends(node, site) = "the certificate of node {node} at {site} ends, and is not renewed";
    /// A node's certificate has expired.
    node_certificate_expired(node, site) = "the certificate of node {node} at {site} has expired";
    /// A client certificate expires soon.
    certificate_expires(principal, date) = "the certificate of {principal} expires on {date}";
    /// A client certificate has expired.
    certificate_expired(principal, date) = "the certificate of {principal} expired on {date}";
    /// A gateway's HTTPS certificate expires soon.
    https_certificate_expires(principal, date) = "the HTTPS certificate of {principal} expires on {date}";
    /// A gateway's HTTPS certificate has expired.
    https_certificate_expired(principal, date) = "the HTTPS certificate of {principal} expired on {date}";
    /// An API key expires soon.
    api_key_expires(principal, date) = "the API key of {principal} expires on {date}";
    /// An API key has expired.
    api_key_expired(principal, date) = "the API key of {principal} expired on {date}";
    /// An SSH key expires soon.
    ssh_key_expires(principal, date) = "the SSH key of {principal} expires on {date}";
    /// An SSH key has expired.
    ssh_key_expired(principal, date) = "the SSH key of {principal} expired on {date}";
    /// The cluster's CA certificate expires soon.
    ca_certificate_expires(date) = "the CA certificate expires on {date}";
    /// The cluster's CA certificate has expired.
    ca_certificate_expired(date) = "the CA certificate expired on {date}";
    /// More credentials are expiring than can have individual alarms.
    more_credentials_expire() = "more credentials expire soon than are listed here";
    /// The remedy for an expiring certificate while a node holds the CA key.
    issue_online(principal) = "run `quorumcall identity issue {principal} --out FILE`";
    /// The remedy while the CA key is offline.
    issue_offline(principal) = "run `quorumcall node issue --authority ca.pem --principal {principal} --endpoint NODE --out FILE`";
    /// The remedy while the CA key is offline, for a principal whose offline certificates are rejected.
    install_ca_key() = "copy the CA key to a voter as authority.pem";
    /// A node is unreachable while other nodes of its site respond.
    node_silent(node, site) = "node {node} at {site} does not answer";
    /// A node's clock is skewed.
    clock_off(node, site, ms) = "the clock of node {node} at {site} is off by over {ms} ms";
    /// An Asterisk connector is down, so its site takes no new calls.
    connector_gone(id, site) = "connector {id} is gone: no new calls at {site}";
    /// The cluster would lose quorum if a site failed.
    no_spare_city(site) = "nothing goes on without {site}: more voters are needed elsewhere";
    /// A calendar's opening hours run out soon.
    calendar_ends(calendar) = "calendar {calendar} ends soon; its queues count as open then";
    /// A calendar is no longer extended automatically and will run out.
    calendar_outdated(calendar) = "calendar {calendar} was changed without its rules: it will end";
    /// The list of reporting days runs out soon.
    days_end() = "reporting days end soon; later ones begin an hour early or late";
    /// The list of reporting days is no longer extended automatically and will run out.
    days_outdated() = "reporting days were changed without their rules: they will end";
    /// A webhook's receiver is not responding.
    webhook_behind(webhook) = "events for webhook {webhook} have been waiting for more than an hour";
    /// A webhook's receiver was down for so long that it missed events.
    webhook_missed(webhook) = "webhook {webhook} did not take some events in time: they are lost to it";
    /// Contacts are waiting in a queue that has no agent on duty.
    queue_unserved(queue) = "customers wait in {queue}, and nobody is there for them: get agents ready, or move some there";
    /// A queue is currently missing its service level target.
    queue_behind(queue, percent, seconds) = "{queue} misses its target of {percent} % answered within {seconds} s";
    /// A contact has been waiting for too long.
    queue_waiting(queue, seconds) = "somebody has been waiting in {queue} for more than {seconds} s";
}
