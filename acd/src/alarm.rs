//! Alarms: what is wrong, for as long as it is.
//!
//! The leader raises and clears them; what people say of them (they know, they need not see it for a
//! while) ends with the alarm. Alarms are state, so that all consoles show the same ones, with the same
//! beginning.

use alloc::fmt::format;
use alloc::string::String;
use core::fmt::Display;

use crate::digest::Digest;
use crate::ids::{AlarmId, PrincipalId};
use crate::text::Label;
use crate::time::{LogTime, Millis};

/// Contacts whose waiting must have ended before a service level says anything.
pub const JUDGED_MIN: u32 = 20;
/// A disk with less room than this, in percent, is full before somebody has slept.
pub const DISK_FREE_PERCENT_MIN: u64 = 10;
/// Nodes renew their certificates thirty days before they end: one that has less left could not.
pub const CERTIFICATE_LEFT_MIN: Millis = Millis::days(25);

/// Something that is wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Alarm {
    /// Kind and subject, as `site-lost:lviv`.
    pub id: AlarmId,
    /// Description for people.
    pub text: Label,
    /// Whether somebody has to act now.
    pub critical: bool,
    /// Log time at which it was raised first.
    pub since: LogTime,
    /// The last person who acknowledged it: who has it.
    pub acknowledged_by: Option<PrincipalId>,
    /// Since when that person has it. None: nobody does, or they acknowledged it before version 4 of the rules.
    pub acknowledged_since: Option<LogTime>,
    /// The last note that somebody left with it for the next shift.
    pub note: Option<Label>,
    /// Not to be seen until then.
    pub shelved_until: Option<LogTime>,
}

impl Alarm {
    /// Whether nobody needs to see it now.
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
        // Last of all, and nothing where there is none: as before there was such a thing.
        if let Some(since) = acknowledged_since {
            out.u8(1).u64(since.0);
        }
        if let Some(note) = note {
            out.u8(2).str(note.as_str());
        }
        out.finish()
    }
}

/// Declares the texts of alarms: each is a function of what it names.
macro_rules! texts {
    ($($(#[doc = $doc:tt])+ $name:ident($($value:ident),*) = $sentence:literal;)+) => {
        /// The sentences of all texts. What they name stands in braces.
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
    /// What was wrong is over, and the alarm is still shelved.
    over() = "it is over, and is listed until its shelving ends";
    /// A critical condition has ended, and its alarm is still shelved.
    critical_over() = "the critical condition has ended, and is listed until its shelving ends";
    /// A city is lost.
    site_lost(site) = "{site} is lost: nobody is offered anything there";
    /// A drained city was switched off, as planned.
    site_off(site) = "{site} is drained, and its nodes are off";
    /// A lost city may only be cut off.
    may_be_island(site) = "{site} may be serving its own callers: their places are kept until it is back";
    /// The city of this island is cut off.
    island(site) = "{site} is cut off from the other cities: it serves its own callers, and no others";
    /// A city does not answer, and is not lost yet.
    site_silent(site) = "no node of {site} answers: nobody is offered anything there";
    /// An operator has to return a city to service.
    site_returning(site) = "{site} is back and waits for `quorumcall site return {site}`";
    /// A drained city did not return to service.
    drain_expired(site) = "{site} was not well when its drain expired: it gets no work";
    /// A disk will soon be full.
    disk_full(node, site, percent) = "the disk of node {node} at {site} is over {percent} % full";
    /// A disk lacks what its node had acknowledged.
    disk_went_back(node, site) = "the disk of node {node} at {site} went back in time: the node counts as lost until it has caught up";
    /// A disk lacked it, and has it again.
    disk_caught_up(node, site) = "the disk of node {node} at {site} went back in time, and the node has caught up: look for the cause";
    /// The folder of a node was copied, and both run.
    disk_runs_twice(node, one, other) = "the disk of node {node} runs twice, at {one} and {other}: stop the copy";
    /// Others call a node elsewhere than its own configuration says.
    node_elsewhere(node, at, says) = "node {node} is at {says}, others call {at}: see `quorumcall node address`";
    /// The line to a node is too slow for Raft's timing.
    node_far(node) = "node {node} is further away than the profile in node.toml allows: choose a slower one on every node";
    /// A node calls others, and they cannot reach it.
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
    /// More credentials expire than get an alarm each.
    more_credentials_expire() = "more credentials expire soon than are listed here";
    /// The remedy for an expiring certificate while a node holds the CA key.
    issue_online(principal) = "run `quorumcall identity issue {principal} --out FILE`";
    /// The remedy while the CA key is offline.
    issue_offline(principal) = "run `quorumcall node issue --authority ca.pem --principal {principal} --endpoint NODE --out FILE`";
    /// The remedy while the CA key is offline, for a principal whose offline certificates are rejected.
    install_ca_key() = "copy the CA key to a voter as authority.pem";
    /// A node does not answer, and others of its city do.
    node_silent(node, site) = "node {node} at {site} does not answer";
    /// The clock of a node is wrong.
    clock_off(node, site, ms) = "the clock of node {node} at {site} is off by over {ms} ms";
    /// Nobody takes calls at an Asterisk.
    connector_gone(id, site) = "connector {id} is gone: no new calls at {site}";
    /// The cluster does not survive the loss of a city.
    no_spare_city(site) = "nothing goes on without {site}: more voters are needed elsewhere";
    /// Opening hours end.
    calendar_ends(calendar) = "calendar {calendar} ends soon; its queues count as open then";
    /// Opening hours will end, as they no longer extend themselves.
    calendar_outdated(calendar) = "calendar {calendar} was changed without its rules: it will end";
    /// The list of reporting days ends.
    days_end() = "reporting days end soon; later ones begin an hour early or late";
    /// It will end, as it no longer extends itself.
    days_outdated() = "reporting days were changed without their rules: they will end";
    /// The receiver of a webhook does not answer.
    webhook_behind(webhook) = "events for webhook {webhook} have been waiting for more than an hour";
    /// It has not answered for too long.
    webhook_missed(webhook) = "webhook {webhook} did not take some events in time: they are lost to it";
    /// Customers wait, and no agent is on duty for them.
    queue_unserved(queue) = "customers wait in {queue}, and nobody is there for them: get agents ready, or move some there";
    /// A queue does not reach its service level now.
    queue_behind(queue, percent, seconds) = "{queue} misses its target of {percent} % answered within {seconds} s";
    /// Somebody waits too long.
    queue_waiting(queue, seconds) = "somebody has been waiting in {queue} for more than {seconds} s";
}
