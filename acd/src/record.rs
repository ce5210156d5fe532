//! Records outlive the state: one for each contact that is closed, for each state of an agent, for each act of
//! administration; what becomes known of contacts beside their own; and what all of it adds up to.

use alloc::borrow::Cow;
use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;

use crate::centre::Centre;
use crate::channel::Channel;
use crate::command::{Command, Request};
use crate::config::{PhoneNumber, Priority, ServiceTarget};
use crate::contact::Origin;
use crate::event::{AgentEvent, ContactEvent, Event, NotReadyReason};
use crate::ids::{AgentId, ContactId, OfferToken, PrincipalId, QueueId, Seq, SiteId};
use crate::limits;
use crate::naming::{canonical, is_withheld, plain};
use crate::rejection::Rejection;
use crate::report::Tally;
use crate::text::{Attributes, Label, Notes};
use crate::time::{LogTime, Millis};
use crate::trail::AuditLink;
use crate::way::{Happened, Moment, Part, Passage, Passages};

/// Reason for which a contact was not let in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum TurnedAway {
    /// The queue is closed.
    Closed = 0,
    /// The queue is full.
    Full = 1,
}

/// Outcome of a contact.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum Outcome {
    /// An agent handled it.
    Handled = 0,
    /// The customer left before it was answered.
    Abandoned = 1,
    /// It waited too long and was turned away.
    WaitedTooLong = 2,
    /// It was turned away on arrival: the queue was closed.
    TurnedAwayClosed = 3,
    /// It was turned away on arrival: the queue was full.
    TurnedAwayFull = 4,
    /// A closure turned away those who waited.
    Flushed = 5,
    /// Its ingress did not come back in time.
    LostIngress = 6,
    /// Its agent or ingress was gone for too long in the middle of the conversation.
    Orphaned = 7,
    /// A supervisor removed it.
    Removed = 8,
    /// The contact it was a consultation for ended first.
    ConsultOver = 9,
    /// A drain with force cut it.
    Cut = 10,
    /// The customer was called back as often as the queue says, and could not be reached; or an agent called them, and
    /// it came to nothing before their telephone could be answered.
    Unreached = 11,
    /// The customer did not want to be called back any more, or was erased.
    Withdrawn = 12,
    /// An agent called the customer, who did not answer.
    NoAnswer = 13,
    /// An agent called the customer, who was busy.
    Busy = 14,
    /// An agent called a number that is wrong.
    WrongNumber = 15,
    /// An agent passed the customer on to a number outside.
    PassedOut = 16,
}

/// Everything a report needs of a closed contact.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContactRecord {
    /// Id from the ingress.
    pub contact: ContactId,
    /// Number drawn at its arrival.
    pub seq: Seq,
    /// Its kind at the end.
    pub channel: Channel,
    /// Priority, as enqueued.
    pub priority: Priority,
    /// The front end that enqueued it, its owner.
    pub ingress: PrincipalId,
    /// The site where its media was.
    pub site: SiteId,
    /// The queue it was in last.
    pub queue: QueueId,
    /// The agent it was with last.
    pub agent: Option<AgentId>,
    /// The site that agent worked at.
    pub agent_site: Option<SiteId>,
    /// The offer it was with that agent by.
    pub token: Option<OfferToken>,
    /// Outcome: handled, abandoned …
    pub outcome: Outcome,
    /// Time of its arrival.
    pub arrived: LogTime,
    /// Time at which it entered its last queue.
    pub entered_queue: LogTime,
    /// Time of the last answer.
    pub answered: Option<LogTime>,
    /// Time of its end.
    pub closed: LogTime,
    /// Conversation without hold, over all agents.
    pub talk: Millis,
    /// Hold, over all agents.
    pub hold: Millis,
    /// Wrap-up, over all agents. That of an agent who passed it on and still wraps up counts until it was closed; the
    /// [`Tally`] has all of it.
    pub wrap_up: Millis,
    /// Number of transfers by agents.
    pub transfers: u8,
    /// Offers that came to nothing.
    pub failed_offers: u32,
    /// Subject of the conversation, as the last agent noted it who said anything of it.
    pub disposition: Option<Label>,
    /// Whether the customer was helped, as the last agent sees it who said so.
    pub resolved: Option<bool>,
    /// Reference to the recording.
    pub recording: Option<Label>,
    /// The contact it was a consultation for.
    pub consult_of: Option<ContactId>,
    /// Attributes, as enqueued, with the numbers that the centre [completes](crate::config::NumberPlan).
    pub attributes: Attributes,
    /// The part before `way`, which is in [passages](Passage). None: there is none.
    pub passages: Option<Box<Passages>>,
    /// What happened to it, in its order. Empty: it waited in its queue until it was closed; or it is older than
    /// version 3 of the rules.
    pub way: Vec<Moment>,
    /// Notes of its agents.
    pub notes: Option<Notes>,
    /// Its first channel and site; none: those that it had at the end.
    pub origin: Option<Origin>,
    /// The service targets that it was counted by when it was closed, one for each of its [queues](Self::queues). Empty:
    /// it is older than version 3 of the rules.
    pub targets: Vec<ServiceTarget>,
    /// Further names of the customer, each as an attribute `customer`: for a consultation those of whom it is about, otherwise
    /// those for which the attributes had no room. Empty: there are none, or it is older than version 3 of the rules.
    pub about: Attributes,
}

impl ContactRecord {
    /// The service target that it was counted by in a queue; none: the record does not tell.
    pub fn target(&self, queue: &QueueId) -> Option<ServiceTarget> {
        match self.targets[..] {
            [] => None,
            // Most contacts were in one queue.
            [only] => (self.queue == *queue).then_some(only),
            _ => {
                let at = self.queues().iter().position(|other| *other == queue)?;
                self.targets.get(at).copied()
            }
        }
    }

    /// The last part of its way.
    fn part(&self) -> Part<'_> {
        Part::of(self.passages.as_deref(), &self.way)
    }

    /// Whether it was in no other queue than the last one, as most are.
    pub(crate) fn was_in_one_queue(&self) -> bool {
        self.passages.is_none() && queues_on(&self.way).all(|queue| *queue == self.queue)
    }

    /// The queues it was in, each once, in the order in which it came to them.
    pub fn queues(&self) -> Vec<&QueueId> {
        let passed = self.passages.iter().flat_map(|passages| &passages.queues);
        each_once(passed.chain(self.part().queues()).chain([&self.queue]))
    }

    /// The sites that count it, each once: where its media was, and where its agents worked.
    pub fn sites(&self) -> Vec<&SiteId> {
        let came_to = self.origin.iter().map(|origin| &origin.site).chain([&self.site]);
        let passed = self.passages.iter().flat_map(|passages| &passages.sites);
        each_once(came_to.chain(passed).chain(self.part().sites()).chain(&self.agent_site))
    }

    /// The [names](customers) of its customer, and [further](Self::about) ones.
    pub fn customers(&self) -> Vec<String> {
        somebody(&self.names())
    }

    /// The same, and each as it was written. Earlier releases erased customers by that.
    pub fn customers_as_written(&self) -> Vec<String> {
        self.erasure_names(limits::CLUSTER_VERSION_MAX)
    }

    /// The names whose hashes an erasure matches at a feature level.
    pub(crate) fn erasure_names(&self, level: u32) -> Vec<String> {
        erasure_names(self.names(), level)
    }

    /// What its customer is called, as it was written.
    fn names(&self) -> Vec<String> {
        as_written(self.channel, &self.attributes, Some(&self.about))
    }

    /// The [name](customer) by which its customer is told from others.
    pub fn customer(&self) -> Option<String> {
        customer(self.channel, &self.attributes)
    }

    /// The agents to whom it was offered in vain after its [passages](Self::passages), each once, in their order.
    pub fn offered_in_vain(&self) -> Vec<&AgentId> {
        each_once(self.part().offered_in_vain())
    }

    /// The agents who answered it, or had it last, each once, in their order.
    pub fn agents(&self) -> Vec<&AgentId> {
        let passed = self.passages.iter().flat_map(|passages| &passages.agents);
        each_once(passed.chain(self.part().agents()).chain(&self.agent))
    }
}

/// The sites where agents worked to whom a contact was offered.
pub fn sites_on(way: &[Moment]) -> impl Iterator<Item = &SiteId> {
    way.iter().filter_map(|moment| match &moment.what {
        Happened::Offered { site, .. } => Some(site),
        _ => None,
    })
}

/// The queues that a contact came to on its way.
pub fn queues_on(way: &[Moment]) -> impl Iterator<Item = &QueueId> {
    way.iter().filter_map(|moment| match &moment.what {
        Happened::Enqueued(queue)
        | Happened::Transferred(queue)
        | Happened::Overflowed { to: queue, .. } => Some(queue),
        _ => None,
    })
}

/// The agents who answered a contact on its way. For programs that read records.
pub fn agents_on(way: &[Moment]) -> impl Iterator<Item = &AgentId> {
    Part::of(None, way).agents()
}

/// By what the customer of a contact is known: the attributes `customer` and `from`, `to` if an agent called them, and
/// `callback`, the number that they left. Each is in its [canonical] form.
pub fn customers(channel: Channel, attributes: &Attributes) -> Vec<String> {
    somebody(&as_written(channel, attributes, None))
}

/// The names among these that are somebody's, in their [canonical] form.
pub(crate) fn somebody(written: &[String]) -> Vec<String> {
    let names = written.iter().filter(|name| !is_withheld(name));
    each_once(names.map(|name| canonical(name).into_owned()))
}

/// Every form of these names that an erasure may have hashed: plain, as written, and from feature level 5 canonical.
pub(crate) fn erasure_names(written: Vec<String>, level: u32) -> Vec<String> {
    let canonical = if level >= crate::rules::LEVEL_5 { somebody(&written) } else { Vec::new() };
    let names = written.iter().filter(|name| !is_withheld(name));
    let plain: Vec<_> = names.map(|name| plain(name).into_owned()).collect();
    each_once(plain.into_iter().chain(written).chain(canonical))
}

/// The names of a contact's customer as they were written, with [further](ContactRecord::about) ones.
pub(crate) fn as_written(
    channel: Channel,
    attributes: &Attributes,
    about: Option<&Attributes>,
) -> Vec<String> {
    let further = about.into_iter().flat_map(|about| names(Channel::Voice, about));
    each_once(names(channel, attributes).chain(further).map(String::from))
}

fn names(channel: Channel, attributes: &Attributes) -> impl Iterator<Item = &str> {
    named(channel, attributes).map(|(_, value)| value)
}

/// The same, each behind its attribute.
fn named(channel: Channel, attributes: &Attributes) -> impl Iterator<Item = (&str, &str)> {
    let is_name = move |name: &str| match name {
        "customer" | "callback" => true,
        "from" => channel != Channel::Outgoing,
        "to" => channel == Channel::Outgoing,
        _ => false,
    };
    attributes.items(is_name).filter(|(_, value)| can_name(value))
}

/// The names of a contact's customer that no other customer has: a number that is withheld is everybody's. Whoever left a
/// number for a callback is called there, and others may have the one from which they called, as in a company.
pub(crate) fn own_names(
    channel: Channel,
    attributes: &Attributes,
) -> impl Iterator<Item = Cow<'_, str>> {
    let called = match channel {
        Channel::Callback => attributes.items(|name| name == "callback").next(),
        _ => None,
    };
    let is_own = move |(name, value): &(&str, &str)| {
        let is_reached = || called.is_none_or(|(_, number)| plain(number) == plain(value));
        !is_withheld(value) && (*name == "customer" || !is_word(value) && is_reached())
    };
    named(channel, attributes).filter(is_own).map(|(_, value)| plain(value))
}

/// Whether an address has neither a digit nor an `@`. People and telephone systems write such words in any language instead of a
/// number, and many customers have the same.
fn is_word(address: &str) -> bool {
    address.bytes().all(|byte| !byte.is_ascii_digit() && byte != b'@')
}

/// Whether a text can name a customer. Longer ones than [`limits::CUSTOMER_BYTES_MAX`] are no names of anybody.
pub(crate) fn can_name(text: &str) -> bool {
    (1..=limits::CUSTOMER_BYTES_MAX).contains(&text.len()) && !text.contains('\0')
}

/// By what the customer of a contact is told from others: the attribute `customer`, or else the number or the address, or the
/// number that they left, in its [canonical] form. None: nothing is known, as of who withholds the number.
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
    let name = customer.or(address.filter(|address| !is_word(address))).or(left)?;
    Some(canonical(name).into_owned())
}

pub(crate) fn each_once<T: PartialEq>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut once = Vec::new();
    for item in items {
        if !once.contains(&item) {
            once.push(item);
        }
    }
    once
}

/// One act of administration, whatever came of it.
#[derive(Clone, Debug, PartialEq)]
pub struct AuditRecord {
    /// Log time of the act.
    pub at: LogTime,
    /// The principal who asked.
    pub principal: PrincipalId,
    /// Under which request.
    pub request: Option<Request>,
    /// Reason, as they gave it.
    pub reason: Option<Label>,
    /// The command that was asked.
    pub command: Command,
    /// The refusal; none: it was carried out.
    pub refused: Option<Rejection>,
    /// The command that takes it back, where there is one.
    pub inverse: Option<Box<Command>>,
    /// How they had come in, and from where; none: nobody said so, or it is older than version 4 of the rules.
    pub way: Option<Label>,
    /// Its place in the trail; none: it is older than version 4 of the rules.
    pub link: Option<AuditLink>,
    /// The command that had made a webhook that it changes or removes, without its secrets; none: it is about something else,
    /// or older than version 4 of the rules.
    pub before: Option<Box<Command>>,
}

impl AuditRecord {
    /// A command that was carried out, of which nothing else is known.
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
}

/// What is kept of a contact beside its own record: what became known later, and the first parts of a long way.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Amendment {
    /// Id of the contact.
    pub contact: ContactId,
    /// The addition.
    pub what: Amended,
}

/// Something that is kept of a contact beside its record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Amended {
    /// Satisfaction of the customer, 0–100.
    Csat(u8),
    /// Subject of the conversation, as an agent noted it who had passed the customer on or whose wrap-up was over.
    Disposition {
        /// The subject.
        disposition: Label,
        /// Whether the customer was helped; none: the agent did not say.
        resolved: Option<bool>,
    },
    /// Whether the customer was helped, as an agent noted it without a subject.
    Resolved(bool),
    /// The number outside to which an agent passed the customer on.
    PassedOut(PhoneNumber),
    /// Reference to the recording, as a front end told it after the contact was closed.
    Recording(Label),
    /// Notes that an agent wrote after it was closed, to be [added](Notes::and) to those that are there.
    Notes(Notes),
    /// A part of its way, recorded while it was live.
    Passage(Box<Passage>),
    /// This agent, who had passed it on, wrapped up after it was closed.
    WrappedUp(AgentId),
}

/// State of an agent who is logged in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AgentState {
    /// Can be offered contacts, or has some.
    Ready,
    /// Is not offered any.
    NotReady(NotReadyReason),
    /// The session was lost.
    Unreachable,
}

/// A state in which an agent was.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgentRecord {
    /// Id of the agent.
    pub agent: AgentId,
    /// The site the agent worked at.
    pub site: SiteId,
    /// The state.
    pub state: AgentState,
    /// Time at which it began.
    pub began: LogTime,
    /// Time at which it was over.
    pub ended: LogTime,
    /// The principal who set it; none: the agent, or nobody.
    pub set_by: Option<PrincipalId>,
}

/// A record of any kind: what is stored of what happened.
#[derive(Clone, Debug, PartialEq)]
pub enum Record {
    /// Of a contact that is closed.
    Contact(Box<ContactRecord>),
    /// Of an act of administration.
    Audit(Box<AuditRecord>),
    /// Of what became known of a contact beside its own record.
    Amendment(Box<Amendment>),
    /// Of a state of an agent that is over.
    Agent(Box<AgentRecord>),
    /// Of what others add up to.
    Tally(Box<Tally>),
}

impl Record {
    /// The contact whose record or amendment it is. None: it is something else.
    pub fn contact(&self) -> Option<&ContactId> {
        match self {
            Self::Contact(record) => Some(&record.contact),
            Self::Amendment(amendment) => Some(&amendment.contact),
            Self::Audit(_) | Self::Agent(_) | Self::Tally(_) => None,
        }
    }

    /// The part of a contact's way that it is, with the id of the contact. None: it is something else.
    pub fn passage(&self) -> Option<(&ContactId, &Passage)> {
        let Self::Amendment(amendment) = self else { return None };
        match &amendment.what {
            Amended::Passage(passage) => Some((&amendment.contact, passage)),
            _ => None,
        }
    }
}

/// The records that an entry's events leave, in their order. `centre`: the state after the entry.
pub fn of_entry(centre: &Centre, events: &[Event]) -> Vec<Record> {
    let mut records = Vec::new();
    for (at, event) in events.iter().enumerate() {
        // The record of a contact has what was noted before it was closed.
        let is_late = |contact: &ContactId| !was_live(contact, &events[at..], centre);
        let (contact, what) = match event {
            Event::Contact { what: ContactEvent::Closed(record), .. } => {
                // An agent knows that it is over, also without its front end.
                let is_handled = record.outcome == Outcome::Handled;
                if is_handled || centre.has_calls_of(&record.ingress) {
                    // A copy, as programs may own the event and the record.
                    records.push(Record::Contact(record.clone()));
                }
                continue;
            }
            Event::Audit(record) => {
                records.push(Record::Audit(record.clone()));
                continue;
            }
            Event::Agent { what: AgentEvent::StateEnded(record), .. } => {
                records.push(Record::Agent(record.clone()));
                continue;
            }
            Event::Agent { agent, what: AgentEvent::WrapUpEnded { contact } }
                if centre.goes_by(3) && is_late(contact) =>
            {
                let (contact, what) = (contact.clone(), Amended::WrappedUp(agent.clone()));
                records.push(Record::Amendment(Box::new(Amendment { contact, what })));
                continue;
            }
            Event::Contact { contact, what } if centre.goes_by(3) => (contact, what),
            _ => continue,
        };
        let is_late = || is_late(contact);
        let what = match what {
            ContactEvent::CsatReceived { score } => Amended::Csat(*score),
            ContactEvent::DispositionSet { disposition, resolved } if is_late() => {
                let (disposition, resolved) = (disposition.clone(), Some(*resolved));
                Amended::Disposition { disposition, resolved }
            }
            ContactEvent::SubjectSet { disposition } if is_late() => {
                Amended::Disposition { disposition: disposition.clone(), resolved: None }
            }
            ContactEvent::ResolvedSet { resolved } if is_late() => Amended::Resolved(*resolved),
            ContactEvent::PassedOut { number, .. } => Amended::PassedOut(number.clone()),
            ContactEvent::RecordingSet { reference } if is_late() => {
                Amended::Recording(reference.clone())
            }
            ContactEvent::NotesSet { notes } if is_late() => Amended::Notes(notes.clone()),
            _ => continue,
        };
        records.push(Record::Amendment(Box::new(Amendment { contact: contact.clone(), what })));
    }
    let passages = centre.passages.iter().cloned();
    records.extend(passages.map(|passage| Record::Amendment(Box::new(passage))));
    let tallies = centre.tallied.iter().flat_map(|tally| tally.split(centre.now()));
    let tallies = tallies.filter(|tally| !tally.is_empty());
    records.extend(tallies.map(|tally| Record::Tally(Box::new(tally))));
    records
}

/// Whether a contact was live before these events, the last ones of an entry that left `centre`. Its id may have been taken
/// again since.
fn was_live(id: &ContactId, events: &[Event], centre: &Centre) -> bool {
    let live = centre.contact(id);
    // Most came before the entry, which may have thousands of events.
    if live.is_some_and(|contact| contact.arrived < centre.entry.previous) {
        return true;
    }
    let next = events.iter().find_map(|event| match event {
        Event::Contact { contact, what } if contact == id => match what {
            ContactEvent::Closed(_) => Some(true),
            ContactEvent::Enqueued { .. } => Some(false),
            _ => None,
        },
        _ => None,
    });
    next.unwrap_or(live.is_some())
}
