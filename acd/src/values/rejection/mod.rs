//! Command rejections, by the state machine or by a node before the command reaches the log. A
//! rejected command changes nothing.
//!
//! Each rejection is declared once with its code and message template, either here or in a
//! [feature](crate::features). Client-facing errors, translations and the error reference are
//! derived from these declarations.

pub(crate) mod macros;

use alloc::{boxed::Box, string::String, vec::Vec};
use core::fmt;

use self::macros::{FREE_FORM_TEMPLATE, named, refusals};
use crate::ids::{ContactId, NodeId, Revision};
use crate::roles::Roles;
use crate::time::LogTime;

/// The current state of a contact, reported to a client whose command carried an outdated offer
/// token.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "CurrentContactState")]
pub enum ContactNow {
    /// The contact is waiting in a queue, scheduled as a callback, or stranded by a disconnected
    /// ingress.
    Waiting,
    /// The contact is assigned to an agent under a different offer token.
    WithAgent,
    /// The contact is closed.
    Closed,
}

impl fmt::Display for ContactNow {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Waiting => "waits",
            Self::WithAgent => "is with an agent under another token",
            Self::Closed => "is closed",
        })
    }
}

crate::features::with_feature_rejections! {{
    /// Reason why a command was rejected.
    #[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
    #[non_exhaustive]
    pub enum Rejection {
        /// The bytes do not decode to a command of a supported version.
        #[error("malformed: {what}")]
        Malformed {
            /// Why the command could not be decoded.
            what: String,
        } = "malformed",
        /// An id is invalid.
        #[error("{text:?} is not a {kind} id")]
        InvalidId {
            /// The kind of object that the invalid id was meant to identify, such as `queue`.
            kind: &'static str,
            /// The beginning of the invalid id.
            text: String,
        } = "invalid-id",
        /// A label, such as a display name or reason, is empty, exceeds 200 bytes or contains
        /// control characters.
        #[error("text must have 1 to 200 bytes and no control characters: {text:?}")]
        InvalidLabel {
            /// The beginning of the invalid label.
            text: String,
        } = "invalid-label",
        /// A node address is not of the form `host:port`.
        #[error("{text:?} is not host:port")]
        InvalidAddress {
            /// The beginning of the invalid node address.
            text: String,
        } = "invalid-address",
        /// A contact's attributes are invalid.
        #[error("attributes refused: {what}")]
        InvalidAttributes {
            /// Why the attributes are invalid.
            what: String,
        } = "invalid-attributes",
        /// A value is out of range.
        #[error("{what} is {value}, must be {min} to {max}")]
        OutOfRange {
            /// Name of the value that is out of range.
            what: &'static str,
            /// The value that is out of range.
            value: u64,
            /// The lowest value allowed.
            min: u64,
            /// The highest value allowed.
            max: u64,
        } = "out-of-range",
        /// A list in the command names the same item twice.
        #[error("{kind} {text} is named twice", kind = .what, text = .id)]
        NamedTwice {
            /// Kind of item that is listed twice.
            what: &'static str,
            /// The duplicate id.
            id: String,
        } = "named-twice",
        /// The principal name is reserved, because names that start with `node-` belong to nodes.
        #[error("{name} is reserved: names that start with node- belong to nodes")]
        ReservedName {
            /// The reserved name that the command tried to use.
            name: String,
        } = "reserved-name",
        /// The configuration is inconsistent.
        #[error("configuration refused: {what}")]
        InvalidConfig {
            /// The validation rule that the configuration violates.
            what: &'static str,
        } = "invalid-config",
        /// The command requires a reason for the audit log.
        #[error("a reason is needed")]
        ReasonMissing = "reason-missing",
        /// The principal has none of the required roles.
        #[error("{principal} may not do this; it takes one of the roles: {roles}", roles = .needed)]
        NotPermitted {
            /// The requesting principal.
            principal: String,
            /// The roles that permit the command. Any one of them suffices.
            needed: Roles,
        } = "not-permitted",
        /// The principal tried to act on behalf of another principal.
        #[error("{principal} may not act for {owner}")]
        NotYours {
            /// The requesting principal.
            principal: String,
            /// The principal on whose behalf the requester tried to act.
            owner: String,
        } = "not-yours",
        /// The command concerns a team, queue or site outside those to which the principal's access
        /// is restricted.
        #[error("this is beyond the teams, queues and cities of {principal}")]
        OutOfScope {
            /// The requesting principal.
            principal: String,
        } = "out-of-scope",
        /// The cluster is already initialised.
        #[error("the cluster has been initialised")]
        AlreadyInitialised = "already-initialised",
        /// The cluster is not initialised yet.
        #[error("the cluster has not been initialised")]
        NotInitialised = "not-initialised",
        /// A referenced object does not exist.
        #[error("there is no {kind} {id}")]
        Unknown {
            /// Kind of the object that does not exist, such as `queue`.
            kind: &'static str,
            /// The unknown id.
            id: String,
        } = "unknown",
        /// The configured object to be changed is not at the revision that the command expects.
        #[error("{id} is at revision {actual}, not {expected}; look again")]
        StaleRevision {
            /// Id of the object whose revision differs from the expected one.
            id: String,
            /// The revision that the command expected the configuration object to have.
            expected: Revision,
            /// The configuration object's actual revision, or 0 if it does not exist.
            actual: Revision,
        } = "stale-revision",
        /// A configured object cannot be deleted because another object uses it.
        #[error("{id} is used by {what}", what = .by)]
        InUse {
            /// Id of the object that is still in use.
            id: String,
            /// The kind and id of the object that still refers to the one being deleted.
            by: String,
        } = "in-use",
        /// A limit on the number of objects has been reached.
        #[error("no more than {max} {what}")]
        LimitReached {
            /// Name of the limited resource.
            what: &'static str,
            /// The limit that has been reached.
            max: u64,
        } = "limit-reached",
        /// The id of the contact being enqueued is already in use by a different contact.
        #[error("contact id {contact} is another contact's")]
        ContactIdReused {
            /// The contact id that is already in use.
            contact: ContactId,
        } = "contact-id-reused",
        /// The queue does not accept the contact's channel.
        #[error("queue {queue} does not take this channel")]
        ChannelNotTaken {
            /// The queue that does not accept the contact's channel.
            queue: String,
        } = "channel-not-taken",
        /// The queue is closed and rejects new contacts.
        #[error("queue {queue} is closed")]
        QueueClosed {
            /// The queue that is closed.
            queue: String,
        } = "queue-closed",
        /// No PBX connector of the site is connected to the cluster, so no phone can be rung there.
        #[error("no connector of {site} is connected with the cluster")]
        NoConnector {
            /// The site that has no connected PBX connector.
            site: String,
        } = "no-connector",
        /// Neither the contact nor its ingress specifies a site.
        #[error("neither the contact nor its ingress names a site")]
        NoSite = "no-site",
        /// The offer token does not match the contact's current offer.
        #[error("contact {contact}: the offer is over; the contact {state}", state = .now)]
        StaleToken {
            /// The contact for which the command carried an outdated offer token.
            contact: ContactId,
            /// The contact's current state.
            now: ContactNow,
        } = "stale-token",
        /// The command is not valid in the contact's current state.
        #[error("contact {contact} is {state}")]
        WrongState {
            /// The contact whose state does not allow the command.
            contact: ContactId,
            /// Name of the contact's current state.
            state: &'static str,
        } = "wrong-state",
        /// The agent session named in the command has ended or been replaced by a newer login.
        #[error("the session of {agent} is over")]
        StaleSession {
            /// The agent whose session is no longer current.
            agent: String,
        } = "stale-session",
        /// The agent is busy with contacts, which prevents the command, such as a logout or an
        /// outbound call.
        #[error("{agent} still has contacts")]
        AgentBusy {
            /// The agent who still has contacts.
            agent: String,
        } = "agent-busy",
        /// The customer is already on a call.
        #[error("the customer is on the line already, in contact {contact}")]
        CustomerBusy {
            /// Id of the contact in which the customer is already on a call.
            contact: ContactId,
        } = "customer-busy",
        /// The command is not valid in the site's current state.
        #[error("site {site} is {state}")]
        WrongSiteState {
            /// The site whose state does not allow the command.
            site: String,
            /// Name of the site's current state.
            state: &'static str,
        } = "wrong-site-state",
        /// The feature level can be raised by only one step at a time.
        #[error("the cluster is at version {now}; it can be raised to {next}, not to {to}")]
        WrongVersion {
            /// The current feature level.
            now: u32,
            /// The only feature level to which the cluster can be raised now, one above the current
            /// level.
            next: u32,
            /// The requested feature level.
            to: u32,
        } = "wrong-version",
        /// The command requires a higher feature level.
        #[error(
            "this needs version {needs} of the rules, and the cluster goes by version {now}; finish the \
             upgrade: `quorumcall cluster finalize-upgrade`"
        )]
        NeedsUpgrade {
            /// The current feature level.
            now: u32,
            /// The required feature level.
            needs: u32,
        } = "needs-upgrade",
        /// The leader declined to transfer leadership.
        #[error("the leader stays: {why}")]
        LeaderStays {
            /// Why the leader declined to transfer leadership.
            why: Box<str>,
        } = "leader-stays",
        /// The command would move log time backwards.
        #[error("log time never goes back")]
        TimeGoesBack = "time-goes-back",
        /// Clients cannot set log time, because the cluster was not initialised for replay.
        #[error("this cluster was not initialised for replay; its leader owns log time")]
        NotAReplay = "not-a-replay",
        /// A command that advances log time is not the first in its log entry. A deadline set in an
        /// entry must not fire in the same entry.
        #[error("a command that moves time must lead its entry")]
        NotFirst = "not-first",
        /// The join token was never issued, or expired long ago.
        #[error("there is no such token; it may be of another cluster, or long over")]
        TokenUnknown = "token-unknown",
        /// The join token has expired.
        #[error("the token has expired")]
        TokenExpired {
            /// Time at which the join token expired.
            at: LogTime,
        } = "token-expired",
        /// Another node has already used the join token.
        #[error("the token has been used: node {node} joined by it")]
        TokenUsed {
            /// The node that used the token.
            node: NodeId,
        } = "token-used",
        /// The join token was revoked.
        #[error("the token has been revoked")]
        TokenRevoked = "token-revoked",
        /// A join token with this secret already exists.
        #[error("there is a token with this secret already")]
        TokenKnown = "token-known",
        /// Another node already uses the requested peer address.
        #[error("node {node} has this address; retire it first, or choose another")]
        AddressTaken {
            /// The node that already uses the requested peer address.
            node: NodeId,
        } = "address-taken",
        /// The command is not allowed because the node that it names is being retired.
        #[error("node {node} is being retired")]
        NodeLeaving {
            /// The retiring node.
            node: NodeId,
        } = "node-leaving",
        /// The node cannot be removed because it is not being retired.
        #[error("node {node} is not being retired")]
        NodeStays {
            /// The node whose removal was requested.
            node: NodeId,
        } = "node-stays",
        /// The command would leave the cluster without any voter.
        #[error("nobody would be left to vote")]
        LastVoter = "last-voter",
        /// The command would reduce the number of voters, and did not explicitly allow this.
        #[error(
            "{count} nodes would vote instead of {now}; say that fewer will do if that is meant",
            count = .then
        )]
        FewerVoters {
            /// The number of voters that the cluster is meant to have before the command.
            now: u64,
            /// The number of voters that would remain after the command.
            then: u64,
        } = "fewer-voters",
        /// The node cannot host agent sessions or ingress streams.
        #[error("node {node} takes nobody in: {why}")]
        WrongNode {
            /// The node that cannot host agent sessions or ingress streams.
            node: NodeId,
            /// Why the node cannot host sessions or streams: it is a witness, or it is being
            /// retired.
            why: &'static str,
        } = "wrong-node",
        /// A certificate command names a node. A node's identity is valid for as long as it is a
        /// member, so it is revoked by removing the node.
        #[error(
            "{name} is a name of nodes: a node is who it is as long as it is a member; to revoke one, \
             remove it with `node remove`"
        )]
        NodeIdentity {
            /// The node's principal name, which the certificate command specified.
            name: String,
        } = "node-identity",
        /// The principal has no valid certificate left.
        #[error("the identity of {principal} was revoked")]
        IdentityRevoked {
            /// The requesting principal.
            principal: String,
        } = "identity-revoked",
        /// The command would leave no admin with a valid certificate, so nobody could issue
        /// certificates or grant roles.
        #[error(
            "no admin would be left with a certificate that is good; issue one to another admin first"
        )]
        LastAdmin = "last-admin",
    }
    // The features' rejections are inserted here.
    {
        /// The request is older than the deduplication window.
        #[error(
            "the request is too old to be told apart from a repeat; look up what is true and ask anew"
        )]
        RequestTooOld = "request-too-old",
        /// The request's timestamp is in the future.
        #[error("the request is issued in the future; check the clock")]
        RequestFromFuture = "request-from-future",
        /// The request id was already used for a different command.
        #[error("the request id belongs to another command")]
        RequestReused = "request-reused",
        /// An agent's command does not specify the agent's session. This rejection comes from the
        /// receiving node, not from the state machine, as do all variants from `SessionMissing` to
        /// `PhoneSilent`.
        #[error("{why}")]
        SessionMissing {
            /// Explanation of what an agent command must specify.
            why: &'static str,
        } = "session-missing",
        /// An administrative command has no request id, so retries could not be detected.
        #[error("{why}")]
        RequestMissing {
            /// Explanation of the request id that the command needs.
            why: &'static str,
        } = "request-missing",
        /// The command must be sent through another RPC method, or may be written only by nodes.
        #[error("{why}")]
        WrongMethod {
            /// Explanation of which RPC method or sender the command requires.
            why: &'static str,
        } = "wrong-method",
        /// The upgrade cannot be finalised, because a node does not support the next feature level
        /// or has not reported whether it does.
        #[error("{why}")]
        UpgradeWaits {
            /// The nodes that block the upgrade, and the status of each.
            why: Box<str>,
        } = "upgrade-waits",
        /// The command is unavailable because the node's site is partitioned from the cluster and,
        /// in island mode, only serves its own callers.
        #[error(
            "{site} is cut off from the other cities, and only serves its own callers: ask again when it is back"
        )]
        CutOff {
            /// The site that is partitioned from the cluster.
            site: String,
        } = "cut-off",
        /// The site has left island mode and is part of the cluster again.
        #[error("{site} is no longer cut off: ask the cluster")]
        IslandOver {
            /// The site that has left island mode.
            site: String,
        } = "island-over",
        /// A batch of an island merge arrived out of order.
        #[error("part {next} is the next that the island hands back")]
        PartMissing {
            /// Index of the next expected merge batch.
            next: u32,
        } = "part-missing",
        /// No node holds the private key of the cluster's certificate authority (CA), so none can
        /// sign certificates.
        #[error("no node keeps the key of the cluster's authority")]
        AuthorityElsewhere = "authority-elsewhere",
        /// The node is no longer a member and is about to be removed. Its machine may rejoin with
        /// an empty data directory.
        #[error(
            "node {node} is no member any more: it is removed in a moment, and its machine may join \
             anew with an empty folder"
        )]
        NodeDropped {
            /// The node that is no longer a member.
            node: NodeId,
        } = "node-dropped",
        /// A contact that has already ended was enqueued again.
        #[error(
            "contact {contact} is over. If this repeats a request, all is done; if the customer wants \
             something again, put that in under another id"
        )]
        ContactOver {
            /// The contact that has already ended.
            contact: ContactId,
        } = "contact-over",
        /// The phone cannot be used for monitoring because it cannot be rung.
        #[error("{phone} does not ring: {why}")]
        PhoneSilent {
            /// The phone that cannot be rung.
            phone: String,
            /// Why the phone cannot be rung, in human-readable form.
            why: &'static str,
        } = "phone-silent",
        /// The snapshot is at a feature level that this binary does not support.
        #[error(
            "the cluster goes by version {version} of the rules, this program knows version {known}: \
             install the newer program"
        )]
        RulesUnknown {
            /// The cluster's feature level.
            version: u32,
            /// The highest feature level that this binary supports.
            known: u32,
        } = "rules-unknown",
        /// The snapshot cannot be read.
        #[error("snapshot refused: {what}")]
        BadSnapshot {
            /// Why the snapshot cannot be read.
            what: Box<str>,
        } = "bad-snapshot",
    }
}}

#[cfg(test)]
mod tests {
    use alloc::string::ToString;

    use super::*;

    #[test]
    fn rejection_exposes_raw_template_values() {
        let message = |rejection: Rejection| {
            let values = rejection.values().into_iter();
            values.map(|(name, value)| alloc::format!("{name}={value}")).collect::<Vec<_>>()
        };
        let id = String::from("account number");
        let twice = Rejection::NamedTwice { what: "attribute", id };
        assert_eq!(twice.to_string(), "attribute account number is named twice");
        assert_eq!(message(twice), ["kind=attribute", "text=account number"]);
        let bad = Rejection::InvalidId { kind: "queue", text: "a \"b\"".into() };
        assert_eq!(bad.to_string(), r#""a \"b\"" is not a queue id"#);
        assert_eq!(message(bad), ["text=a \"b\"", "kind=queue"]);
        assert_eq!(message(Rejection::NodeStays { node: NodeId(3) }), ["node=3"]);
        assert!(Rejection::LastVoter.values().is_empty());
    }
}
