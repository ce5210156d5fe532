//! Records that outlive the state: closed contacts, agent states, audit entries, amendments to
//! contact records and interval statistics.

use alloc::borrow::Cow;
use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use super::message_record::ConversationSummary;
use crate::audit_log::AuditLink;
use crate::channel::Channel;
use crate::collections::digest::Digest;
use crate::collections::lists::deduplicated;
use crate::command::{Command, ConfigCommand, Request};
use crate::config::{PhoneNumber, Priority, ServiceTarget};
use crate::customer_id::{canonical, is_withheld, plain};
use crate::event::NotReadyReason;
use crate::event_history::{ChunkSummary, HistoryChunk, HistoryEntry, HistoryEvent, HistorySlice};
use crate::features::scripts::ScriptProgress;
use crate::ids::{AgentId, ContactId, OfferToken, PrincipalId, QueueId, Seq, SiteId};
use crate::rejection::Rejection;
use crate::report::IntervalStats;
use crate::text::{Attributes, Label, Notes};
use crate::time::{LogTime, Millis};
use crate::values::origin::Origin;
use crate::{level, limits};

released_names!(record);

/// The maximum number of contacts in one dismissal.
pub const DISMISSALS_MAX: usize = 500;
/// The contact attribute that marks a caller who left an IVR flow unserved. Such a call never
/// entered its queue, so its outcome is [`Outcome::Discarded`], which no statistics count.
pub const LEFT_FLOW_ATTRIBUTE: &str = "left_flow";
/// The value of [`LEFT_FLOW_ATTRIBUTE`] if the caller hung up, rather than the flow.
pub const LEFT_FLOW_ABANDONED: &str = "abandoned";
/// The suffix that makes a call's id the id of its record with [`LEFT_FLOW_ATTRIBUTE`].
pub const LEFT_FLOW_SUFFIX: &str = ".flow";
/// The contact attribute that marks a caller who hung up during a queue's greeting.
pub const LEFT_GREETING_ATTRIBUTE: &str = "left_greeting";

/// Reason why a contact was rejected on arrival.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum RejectReason {
    /// The queue is closed.
    Closed = 0,
    /// The queue is full.
    Full = 1,
}

/// Outcome of a contact.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum Outcome {
    /// An agent handled the contact.
    Handled = 0,
    /// The customer abandoned the contact before it was answered.
    Abandoned = 1,
    /// Rejected after exceeding the maximum wait.
    WaitedTooLong = 2,
    /// Rejected on arrival because the queue was closed.
    TurnedAwayClosed = 3,
    /// Rejected on arrival because the queue was full.
    TurnedAwayFull = 4,
    /// The contact was waiting when its queue was closed, and the closure rejected the waiting
    /// contacts.
    Flushed = 5,
    /// The contact's ingress did not reconnect in time.
    LostIngress = 6,
    /// The agent or ingress was unreachable for too long during the conversation.
    Orphaned = 7,
    /// A supervisor removed the contact.
    Removed = 8,
    /// The contact was a consultation, and ended because the customer's contact that it concerned
    /// ended first.
    ConsultOver = 9,
    /// The contact was terminated by a forced drain of a site.
    Cut = 10,
    /// The queue's callback attempts were exhausted, or an outbound call failed before the customer
    /// could answer.
    Unreached = 11,
    /// The customer cancelled the callback or was erased.
    Withdrawn = 12,
    /// An outbound call was not answered.
    NoAnswer = 13,
    /// An outbound call reached a busy number.
    Busy = 14,
    /// An outbound call was made to a wrong number.
    WrongNumber = 15,
    /// An agent transferred the customer to an external number.
    PassedOut = 16,
    /// The call was interrupted, and the customer dialled again. Another contact took its place.
    Redialled = 17,
    /// An integration discarded the contact, for example as spam. Its wait is not counted.
    Discarded = 18,
}

/// The detail record of a closed contact, with everything that reports need.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContactRecord {
    /// The contact's id, as assigned by its ingress.
    pub contact: ContactId,
    /// The sequence number assigned to the contact on arrival.
    pub seq: Seq,
    /// The contact's channel when it closed. It differs from the initial channel if, for example, a
    /// call became a callback.
    pub channel: Channel,
    /// The contact's last priority.
    pub priority: Priority,
    /// The ingress that enqueued and owns the contact.
    pub ingress: PrincipalId,
    /// The site that hosted the contact's media.
    pub site: SiteId,
    /// The contact's last queue.
    pub queue: QueueId,
    /// The contact's last agent.
    pub agent: Option<AgentId>,
    /// The site of the contact's last agent.
    pub agent_site: Option<SiteId>,
    /// The fencing token of the contact's offer to its last agent.
    pub token: Option<OfferToken>,
    /// How the contact ended.
    pub outcome: Outcome,
    /// The time at which the contact arrived.
    pub arrived: LogTime,
    /// Time at which the contact entered its last queue.
    pub entered_queue: LogTime,
    /// Time at which an agent last answered the contact, or `None` if none did.
    pub answered: Option<LogTime>,
    /// Time at which the contact was closed.
    pub closed: LogTime,
    /// Talk time across all agents, excluding hold.
    pub talk: Millis,
    /// Hold time across all agents.
    pub hold: Millis,
    /// Wrap-up time across all agents. For an agent still wrapping up after a transfer, this counts
    /// only until the contact closed; the [`IntervalStats`] has the full duration.
    pub wrap_up: Millis,
    /// Number of transfers by agents.
    pub transfers: u8,
    /// The number of the contact's offers to agents that failed, for example because they were
    /// declined or missed.
    pub failed_offers: u32,
    /// The disposition most recently set by an agent.
    pub disposition: Option<Label>,
    /// Whether the contact was resolved, according to the last agent who set this flag.
    pub resolved: Option<bool>,
    /// A reference to the contact's call recording, if any.
    pub recording: Option<Label>,
    /// If this contact is a consultation between agents, the customer's contact that it concerned.
    pub consult_of: Option<ContactId>,
    /// The last attributes, with phone numbers completed by the [number
    /// plan](crate::config::NumberPlan).
    pub attributes: Attributes,
    /// A summary of the older events of a long contact history, which are stored separately as
    /// [history chunks](HistoryChunk). `None` if the `way` field holds the complete history.
    pub passages: Option<Box<ChunkSummary>>,
    /// The contact's history, in order. Empty if the contact only waited in its queue until it was
    /// closed, or if the record predates feature level 3.
    pub way: Vec<HistoryEntry>,
    /// The notes that agents wrote on the contact.
    pub notes: Option<Notes>,
    /// The channel and site at which the contact first arrived, or `None` if they equal `channel`
    /// and `site`.
    pub origin: Option<Origin>,
    /// The service level targets in force at closing, one for each of the contact's
    /// [queues](Self::queues). Empty if the record predates feature level 3.
    pub targets: Vec<ServiceTarget>,
    /// Additional customer identifiers, each as a `customer` attribute. For a consultation, these
    /// identify the customer under discussion; otherwise they are the identifiers that did not fit
    /// in `attributes`. Empty if there are none or the record predates feature level 3.
    pub about: Attributes,
    /// The figures of the written conversation, if the contact came from an inbox.
    pub conversation: Option<Box<ConversationSummary>>,
    /// The answers to the agent script, if an agent gave any.
    pub script: Option<Box<ScriptProgress>>,
}

impl ContactRecord {
    /// Returns the service level target that applied in `queue`, or `None` if it was not recorded.
    pub fn target(&self, queue: &QueueId) -> Option<ServiceTarget> {
        match self.targets[..] {
            [] => None,
            // Fast path: most contacts visit only one queue.
            [only] => (self.queue == *queue).then_some(only),
            _ => {
                let at = self.queues().iter().position(|other| *other == queue)?;
                self.targets.get(at).copied()
            }
        }
    }

    /// Returns the part of the contact's history that is stored in this record. Older events may be
    /// stored separately as history chunks.
    fn last_history_slice(&self) -> HistorySlice<'_> {
        HistorySlice::of(self.passages.as_deref(), &self.way)
    }

    /// Returns whether the contact visited only its last queue, which is the common case.
    pub(crate) fn was_in_one_queue(&self) -> bool {
        self.passages.is_none() && queues_on(&self.way).all(|queue| *queue == self.queue)
    }

    /// Returns the distinct queues that the contact visited, in order.
    pub fn queues(&self) -> Vec<&QueueId> {
        let passed = self.passages.iter().flat_map(|chunks| &chunks.queues);
        deduplicated(passed.chain(self.last_history_slice().queues()).chain([&self.queue]))
    }

    /// Returns the distinct sites whose statistics include the contact: those of its media and
    /// those of its agents.
    pub fn sites(&self) -> Vec<&SiteId> {
        let came_to = self.origin.iter().map(|origin| &origin.site).chain([&self.site]);
        let passed = self.passages.iter().flat_map(|chunks| &chunks.sites);
        deduplicated(
            came_to.chain(passed).chain(self.last_history_slice().sites()).chain(&self.agent_site),
        )
    }

    /// Returns the customer's [identifiers](customers), including [additional](Self::about) ones.
    pub fn customers(&self) -> Vec<String> {
        canonical_identifiers(&self.raw_identifiers())
    }

    /// Returns the customer's identifiers in both canonical and original form. Earlier releases
    /// erased customers by the original form.
    pub fn customers_as_written(&self) -> Vec<String> {
        self.erasure_identifiers(limits::CLUSTER_VERSION_MAX)
    }

    /// Returns every form of the customer's identifiers that is compared, by hash, with the erased
    /// customers at feature level `level`.
    pub(crate) fn erasure_identifiers(&self, level: u32) -> Vec<String> {
        erasure_identifiers(self.raw_identifiers(), level)
    }

    /// Returns the customer's identifiers, such as phone numbers, as they appear in the contact's
    /// attributes, without normalisation.
    fn raw_identifiers(&self) -> Vec<String> {
        raw_identifiers(self.channel, &self.attributes, Some(&self.about))
    }

    /// Returns the customer's [primary identifier](customer).
    pub fn customer(&self) -> Option<String> {
        customer(self.channel, &self.attributes)
    }

    /// Returns the distinct agents whose offer of the contact failed, in order. Covers only the
    /// history in this record, not the earlier [history chunks](Self::passages).
    #[doc(alias = "failed_offer_agents")]
    pub fn offered_in_vain(&self) -> Vec<&AgentId> {
        deduplicated(self.last_history_slice().offered_in_vain())
    }

    /// Returns the distinct agents who answered the contact or had it last, in order.
    pub fn agents(&self) -> Vec<&AgentId> {
        let passed = self.passages.iter().flat_map(|chunks| &chunks.agents);
        deduplicated(passed.chain(self.last_history_slice().agents()).chain(&self.agent))
    }
}

/// Returns the sites of the agents to whom a contact was offered, according to its `history`.
#[doc(alias = "sites_in_history")]
pub fn sites_on(history: &[HistoryEntry]) -> impl Iterator<Item = &SiteId> {
    history.iter().filter_map(|event| match &event.what {
        HistoryEvent::Offered { site, .. } => Some(site),
        _ => None,
    })
}

/// Returns the queues that a contact entered, according to its `history`.
#[doc(alias = "queues_in_history")]
pub fn queues_on(history: &[HistoryEntry]) -> impl Iterator<Item = &QueueId> {
    history.iter().filter_map(|event| match &event.what {
        HistoryEvent::Enqueued(queue)
        | HistoryEvent::Transferred(queue)
        | HistoryEvent::Overflowed { to: queue, .. } => Some(queue),
        _ => None,
    })
}

/// Returns the agents who answered a contact, according to its `history`. Intended for clients that
/// read records.
#[doc(alias = "agents_in_history")]
pub fn agents_on(history: &[HistoryEntry]) -> impl Iterator<Item = &AgentId> {
    HistorySlice::of(None, history).agents()
}

/// Returns the identifiers of a contact's customer, in [canonical] form.
///
/// These are the attributes `customer`, `from` (`to` for outbound calls) and `callback`.
pub fn customers(channel: Channel, attributes: &Attributes) -> Vec<String> {
    canonical_identifiers(&raw_identifiers(channel, attributes, None))
}

/// Returns the customer identifiers in [canonical] form, omitting withheld numbers.
pub(crate) fn canonical_identifiers(raw: &[String]) -> Vec<String> {
    let names = raw.iter().filter(|name| !is_withheld(name));
    deduplicated(names.map(|name| canonical(name).into_owned()))
}

/// Returns every form of the `raw` customer identifiers under which the customer may have been
/// erased: as written, with formatting removed and, from feature level 5, canonical.
pub(crate) fn erasure_identifiers(raw: Vec<String>, level: u32) -> Vec<String> {
    let canonical =
        if level >= level::CANONICAL_CUSTOMERS { canonical_identifiers(&raw) } else { Vec::new() };
    let names = raw.iter().filter(|name| !is_withheld(name));
    let plain: Vec<_> = names.map(|name| plain(name).into_owned()).collect();
    deduplicated(plain.into_iter().chain(raw).chain(canonical))
}

/// Returns the identifiers of a contact's customer in their original form, including
/// [additional](ContactRecord::about) ones.
pub(crate) fn raw_identifiers(
    channel: Channel,
    attributes: &Attributes,
    additional: Option<&Attributes>,
) -> Vec<String> {
    let further = additional.into_iter().flat_map(|additional| names(Channel::Voice, additional));
    deduplicated(names(channel, attributes).chain(further).map(String::from))
}

fn names(channel: Channel, attributes: &Attributes) -> impl Iterator<Item = &str> {
    identifier_attributes(channel, attributes).map(|(_, value)| value)
}

/// Returns the customer's identifiers as pairs of attribute name and value.
fn identifier_attributes(
    channel: Channel,
    attributes: &Attributes,
) -> impl Iterator<Item = (&str, &str)> {
    let is_name = move |name: &str| match name {
        "customer" | "callback" => true,
        "from" => channel != Channel::Outgoing,
        "to" => channel == Channel::Outgoing,
        _ => false,
    };
    attributes.items(is_name).filter(|(_, value)| is_valid_identifier(value))
}

/// Returns the identifiers that are unique to a contact's customer.
///
/// Withheld numbers are excluded. For a callback only the callback number counts, because the
/// originating number may be shared, for example within a company.
pub(crate) fn unique_identifiers(
    channel: Channel,
    attributes: &Attributes,
) -> impl Iterator<Item = Cow<'_, str>> {
    let called = match channel {
        Channel::Callback => attributes.items(|name| name == "callback").next(),
        _ => None,
    };
    let is_own = move |(name, value): &(&str, &str)| {
        let is_reached = || called.is_none_or(|(_, number)| plain(number) == plain(value));
        !is_withheld(value)
            && (*name == "customer" || !is_placeholder_address(value) && is_reached())
    };
    identifier_attributes(channel, attributes).filter(is_own).map(|(_, value)| plain(value))
}

/// Returns whether a customer's address has neither a digit nor an `@`, and so is a placeholder
/// such as "anonymous". Users and PBXs enter such text, in any language, instead of a number, so
/// many customers share it.
fn is_placeholder_address(address: &str) -> bool {
    address.bytes().all(|byte| !byte.is_ascii_digit() && byte != b'@')
}

/// Returns whether `text` is a valid customer identifier: 1 to [`limits::CUSTOMER_BYTES_MAX`]
/// bytes, without NUL.
pub(crate) fn is_valid_identifier(text: &str) -> bool {
    (1..=limits::CUSTOMER_BYTES_MAX).contains(&text.len()) && !text.contains('\0')
}

/// Returns the primary identifier of a contact's customer, in [canonical] form.
///
/// Prefers the `customer` attribute, then the number or address, then the callback number. Returns
/// `None` for an anonymous customer, such as one who withholds the number.
pub fn customer(channel: Channel, attributes: &Attributes) -> Option<String> {
    let number = if channel == Channel::Outgoing { "to" } else { "from" };
    let (mut customer, mut address, mut left) = (None, None, None);
    let names = |name: &str| name == "customer" || name == "callback" || name == number;
    for (name, value) in attributes.items(names) {
        if (1..=limits::CUSTOMER_BYTES_MAX).contains(&value.len()) && !is_withheld(value) {
            match name {
                "customer" => customer = customer.or(Some(value)),
                "callback" => left = left.or(Some(value)),
                _ => address = address.or(Some(value)),
            }
        }
    }
    let name = customer.or(address.filter(|address| !is_placeholder_address(address))).or(left)?;
    Some(canonical(name).into_owned())
}

/// An audit entry for one administrative command, whether applied or rejected.
#[derive(Clone, Debug, PartialEq)]
pub struct AuditRecord {
    /// Log time of the command.
    pub at: LogTime,
    /// The principal who sent the command.
    pub principal: PrincipalId,
    /// The id and timestamp of the client request that carried the command, if any.
    pub request: Option<Request>,
    /// The reason given by the principal.
    pub reason: Option<Label>,
    /// The requested command.
    pub command: Command,
    /// The rejection, or `None` if the command was applied.
    pub refused: Option<Rejection>,
    /// The command that undoes this one, if any.
    pub inverse: Option<Box<Command>>,
    /// How and from where the principal authenticated. `None` if not reported, or if the entry
    /// predates feature level 4.
    pub way: Option<Label>,
    /// The entry's link in the audit log's hash chain. `None` if the entry predates feature
    /// level 4.
    pub link: Option<AuditLink>,
    /// If the audited command changes or deletes a webhook, the webhook's previous definition, as a
    /// command without secrets. `None` for other commands, or if the entry predates feature
    /// level 4.
    pub before: Option<Box<Command>>,
}

impl AuditRecord {
    /// Creates an entry for an applied command, with all optional fields unset.
    pub fn new(at: LogTime, principal: PrincipalId, command: Command) -> Self {
        Self {
            at,
            principal,
            request: None,
            reason: None,
            command,
            refused: None,
            inverse: None,
            way: None,
            link: None,
            before: None,
        }
    }

    /// Returns whether the entry records a lasting change to an object of `centre.toml`, made in a
    /// session of the web app. Temporary moves and closures do not count.
    pub fn is_web_change(&self) -> bool {
        use ConfigCommand as C;
        /// How [`Self::way`] begins for other credentials than a password or single sign-on.
        const OTHER_CREDENTIALS: [&str; 4] = ["certificate ", "key ", "SSH ", "ssh "];

        let is_of_feature =
            matches!(self.command, Command::Config(_)) && self.command.feature_object().is_some();
        let is_lasting = is_of_feature
            || matches!(
                self.command,
                Command::Config(
                    C::Put(_)
                        | C::PutPrincipal { .. }
                        | C::PutQueue { .. }
                        | C::MoveAgent { duration: None, .. }
                        | C::DeleteSkill { .. }
                        | C::DeleteCalendar { .. }
                        | C::DeleteQueue { .. }
                        | C::DeleteAgent { .. }
                        | C::DeleteChoice { .. }
                        | C::DeletePrincipal { .. }
                )
            );
        let is_web_session =
            |way: &Label| !OTHER_CREDENTIALS.iter().any(|start| way.as_str().starts_with(start));
        is_lasting && self.refused.is_none() && self.way.as_ref().is_some_and(is_web_session)
    }
}

/// Data stored alongside a contact's record: late updates, and the early chunks of a long history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Amendment {
    /// Id of the contact.
    pub contact: ContactId,
    /// The data added to the contact's record.
    pub what: Amended,
}

/// The data that an amendment adds to a contact's record, such as a late disposition or a
/// satisfaction score.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "AmendmentKind")]
pub enum Amended {
    /// Customer satisfaction score, 0–100.
    Csat(u8),
    /// A disposition set by an agent after a transfer or after wrap-up ended.
    Disposition {
        /// The disposition code.
        disposition: Label,
        /// Whether the contact was resolved, or `None` if the agent did not say.
        resolved: Option<bool>,
    },
    /// Whether the contact was resolved, set by an agent without a disposition.
    Resolved(bool),
    /// The external number to which an agent transferred the customer.
    PassedOut(PhoneNumber),
    /// A recording reference reported by an ingress after the contact closed.
    Recording(Label),
    /// Notes written after the contact closed, to be [merged](Notes::and) with the existing notes.
    Notes(Notes),
    /// A chunk of older events from a long contact history, recorded while the contact was still
    /// live.
    Passage(Box<HistoryChunk>),
    /// The given agent, who had transferred the contact, finished wrap-up after the contact had
    /// closed.
    WrappedUp(AgentId),
    /// An island served the customer, but the cluster had already closed its own version of the
    /// contact.
    ServedOnIsland,
    /// The answer to the Net Promoter Score (NPS) question, 0–10.
    Nps(u8),
    /// Script answers given after the contact closed, which replace those in its record.
    Script(Box<ScriptProgress>),
    /// A supervisor dismissed the contact from the list of unserved customers.
    Dismissed,
}

/// State of a logged-in agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AgentState {
    /// Available for offers, or handling contacts.
    Ready,
    /// Not available for offers.
    NotReady(NotReadyReason),
    /// The agent's session was lost.
    Unreachable,
}

/// A period that an agent spent in one state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgentRecord {
    /// Id of the agent.
    pub agent: AgentId,
    /// The agent's site.
    pub site: SiteId,
    /// The agent's state during the period.
    pub state: AgentState,
    /// The time at which the agent entered the state.
    pub began: LogTime,
    /// The time at which the agent left the state.
    pub ended: LogTime,
    /// The principal who set the state, or `None` if it was set by the agent or automatically.
    pub set_by: Option<PrincipalId>,
}

macro_rules! record {
    ($($(#[$doc:meta])+ $variant:ident($type:ty) = $at:literal,)+) => {
        /// A stored record of any kind.
        #[derive(Clone, Debug, PartialEq)]
        pub enum Record {
            /// A closed contact.
            Contact(Box<ContactRecord>),
            /// An audit entry.
            Audit(Box<AuditRecord>),
            /// An amendment to a contact's record.
            Amendment(Box<Amendment>),
            /// A completed period that an agent spent in one state, such as ready or not ready.
            Agent(Box<AgentRecord>),
            /// Interval statistics.
            Tally(Box<IntervalStats>),
            $($(#[$doc])+ $variant(Box<$type>),)+
        }
    };
}
crate::features::with_record_kinds!(record);

impl Record {
    /// Returns the contact's id if this is a contact record, or is erased with one.
    pub fn contact(&self) -> Option<&ContactId> {
        match self {
            Self::Contact(record) => Some(&record.contact),
            Self::Amendment(amendment) => Some(&amendment.contact),
            _ => self.as_feature()?.1.contact(),
        }
    }

    /// Returns the contact with whose record this one is erased. `None` for the contact's own record.
    pub fn parent_contact(&self) -> Option<&ContactId> {
        self.contact().filter(|_| !matches!(self, Self::Contact(_)))
    }

    /// Returns the contact's id and the chunk if this is a history chunk.
    pub fn history_chunk(&self) -> Option<(&ContactId, &HistoryChunk)> {
        let Self::Amendment(amendment) = self else { return None };
        match &amendment.what {
            Amended::Passage(chunk) => Some((&amendment.contact, chunk)),
            _ => None,
        }
    }
}

pub(crate) fn digest_not_ready(out: &mut Digest, reason: &NotReadyReason) {
    match reason {
        NotReadyReason::LoggedIn => out.u8(0),
        NotReadyReason::Rona => out.u8(1),
        NotReadyReason::Said(label) => out.u8(2).str(label.as_str()),
        NotReadyReason::Supervisor(label) => out.u8(3).str(label.as_str()),
        NotReadyReason::PhoneOff => out.u8(4),
        NotReadyReason::OtherCall => out.u8(5),
    };
}

pub(crate) fn digest_state(out: &mut Digest, state: &AgentState) {
    match state {
        AgentState::Ready => {
            out.u8(0);
        }
        AgentState::NotReady(reason) => digest_not_ready(out.u8(1), reason),
        AgentState::Unreachable => {
            out.u8(2);
        }
    }
}
