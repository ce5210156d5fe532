//! The model's entities: plain values, keyed by id.

use acd::agent::{SessionPhone, StatePeriod, TransferWrapUp};
use acd::channel::{Channel, Media, Medium};
use acd::command::{Enqueue, Submission, TransferTarget};
use acd::config::{
    AgentConfig, AgentOptions, Assignment, Calendar, CallbackRules, Capacity, Grade, Phone,
    PhoneNumber, Priority, QueueConfig, QueueOptions, RecordingRules, Requirement, ScreenPopRules,
    SiteConfig, SkillLevel,
};
use acd::contact::{Callback, ContactSegment, Origin, PastOffer};
use acd::event::{NotReadyReason, OfferReason, SiteState};
use acd::event_history::HistoryEntry;
use acd::ids::{
    AgentId, ContactId, NodeId, OfferToken, PrincipalId, QueueId, SiteId, SkillId, TeamId,
};
use acd::metrics::{AgentCounters, Block, OutgoingCounters, QueueCounters};
use acd::record::Outcome as Ending;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::Roles;
use acd::scope::Scope;
use acd::site::{CutOff, Drain, NodeHome, NodeRole};
use acd::text::{Address, Attributes, Label, Notes};
use acd::time::{AttendedTime, LogTime};

/// The request that created a contact, used to distinguish a retry from id reuse.
#[derive(Clone, PartialEq)]
pub enum CreateRequest {
    Enqueue(PrincipalId, Enqueue),
    Consult(ContactId, TransferTarget),
    Call(Box<(AgentId, QueueId, PhoneNumber, Attributes)>),
    AgentCallback(ContactId, LogTime, Option<PhoneNumber>),
}

/// A contact's assignment to an agent.
#[derive(Clone, Debug, PartialEq)]
pub struct Engagement {
    pub token: OfferToken,
    pub agent: AgentId,
    pub site: SiteId,
    pub offered: LogTime,
    pub reason: OfferReason,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Stage {
    Scheduled { until: LogTime },
    Queued,
    Stranded,
    Offered,
    Accepted,
    Connected,
    Held { since: LogTime },
    WrapUp { since: LogTime },
}

#[derive(Clone)]
pub struct Contact {
    pub id: ContactId,
    pub seq: u64,
    pub channel: Channel,
    pub priority: Priority,
    pub queue: QueueId,
    pub site: SiteId,
    pub ingress: PrincipalId,
    pub requirements: Vec<Requirement>,
    pub attributes: Attributes,
    pub request: CreateRequest,
    pub arrived: LogTime,
    pub effective_arrival: i64,
    pub entered_queue: LogTime,
    pub step: usize,
    pub spilled: bool,
    pub orphaned: bool,
    pub preferred: Option<(AgentId, LogTime)>,
    pub wait_deadline: AttendedTime,
    pub review: Option<LogTime>,
    pub stage: Stage,
    /// The deadline of the contact's current stage. `None` while queued or scheduled.
    pub deadline: Option<AttendedTime>,
    pub with: Option<Engagement>,
    pub past_offers: Vec<PastOffer>,
    pub failed_offers: u32,
    pub answered: Option<LogTime>,
    pub talk: u64,
    pub hold: u64,
    pub talk_here: u64,
    pub hold_here: u64,
    pub transfers: u8,
    pub disposition: Option<Label>,
    pub resolved: Option<bool>,
    pub recording: Option<Label>,
    pub consult_of: Option<ContactId>,
    pub consults: Vec<ContactId>,
    pub callback: Option<Callback>,
    pub earlier: Vec<ContactSegment>,
    pub muted: bool,
    pub in_conference: bool,
    pub transferred_out: bool,
    pub notes: Option<Notes>,
    pub origin: Option<Origin>,
    pub about: Attributes,
    /// The hash of the customer's id, if the customer's personal data was erased after the contact
    /// arrived.
    pub erased: Option<u128>,
    /// The contact's complete event history.
    pub history: Vec<HistoryEntry>,
    /// Number of events at the start of `history` that have already been written out as history
    /// chunk records.
    pub recorded: usize,
}

impl Contact {
    /// Returns the notes of all agents who have handled this contact, merged into one text.
    pub fn all_notes(&self) -> Notes {
        let mut all = self.notes.clone().unwrap_or_default();
        for later in self.earlier.iter().filter_map(|earlier| earlier.notes.as_ref()) {
            all = all.and(later);
        }
        all
    }

    /// Returns the identifiers of this contact's customer as `customer` attributes, to be attached
    /// to a consultation about the contact.
    pub fn named(&self) -> Attributes {
        if self.consult_of.is_some() {
            return self.about.clone();
        }
        let names = acd::record::customers(self.channel, &self.attributes);
        let add =
            |all: Attributes, name| all.with_prepended("customer", name).expect("the name fits");
        names.iter().map(String::as_str).fold(Attributes::default(), add)
    }

    pub fn is_live(&self) -> bool {
        matches!(self.stage, Stage::Connected | Stage::Held { .. } | Stage::WrapUp { .. })
    }

    pub fn is_before_answer(&self) -> bool {
        matches!(self.stage, Stage::Offered | Stage::Accepted)
    }

    pub fn is_talking(&self) -> bool {
        matches!(self.stage, Stage::Connected | Stage::Held { .. })
    }

    /// Returns whether this is an outbound call that has not been transferred.
    pub fn is_outbound(&self) -> bool {
        self.channel == Channel::Outgoing && self.transfers == 0
    }

    /// Returns whether this is a consultation with an external party.
    pub fn is_external_consultation(&self) -> bool {
        self.channel == Channel::Outgoing && self.consult_of.is_some()
    }

    /// Returns the channel on which the contact queues. A customer who is already connected through
    /// an outbound call or a callback waits as a voice caller.
    pub fn queueing_channel(&self) -> Channel {
        if self.channel == Channel::Outgoing {
            return Channel::Voice;
        }
        let on_the_line = self.callback.is_some_and(|callback| callback.on_the_line);
        if on_the_line { Channel::Voice } else { self.channel }
    }

    /// Returns the scheduled retry time if this is a callback whose latest dial attempt has no
    /// reported result, so that the call may still be in progress.
    pub fn unreported_retry_time(&self) -> Option<LogTime> {
        let callback = self.callback.filter(|callback| !callback.held)?;
        match self.stage {
            Stage::Scheduled { until } if callback.called_until.0 > 0 => Some(until),
            _ => None,
        }
    }

    pub fn is_accepted_by(&self, config: &QueueConfig) -> bool {
        [self.channel, self.queueing_channel()]
            .iter()
            .any(|channel| config.channels.contains(*channel))
    }

    pub fn queue_position(&self) -> (i64, u64) {
        (self.effective_arrival, self.seq)
    }

    pub fn excludes(&self, agent: &AgentId, now: LogTime) -> bool {
        let still = |o: &PastOffer| o.excluded_until.is_some_and(|until| now < until);
        self.past_offers.iter().any(|o| o.agent == *agent && still(o))
    }

    pub fn word(&self) -> &'static str {
        match self.stage {
            Stage::Scheduled { .. } => "scheduled",
            Stage::Queued => "queued",
            Stage::Stranded => "stranded",
            Stage::Offered => "offered",
            Stage::Accepted => "accepted",
            Stage::Connected => "connected",
            Stage::Held { .. } => "held",
            Stage::WrapUp { .. } => "wrap-up",
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub enum Presence {
    Offline,
    Ready,
    NotReady(NotReadyReason),
    Unreachable { deadline: AttendedTime, before: Option<NotReadyReason> },
}

#[derive(Clone, Debug, PartialEq)]
pub struct Session {
    pub epoch: u64,
    pub node: NodeId,
    /// Where the agent works.
    pub site: SiteId,
    /// The site whose servers carry the session.
    pub host: SiteId,
}

#[derive(Clone)]
pub struct TemporaryMove {
    pub queues: Vec<Assignment>,
    pub home_site: SiteId,
    pub until: LogTime,
}

/// The properties of an agent that determine which contacts the agent may take, regardless of
/// current load.
#[derive(Clone, PartialEq)]
pub struct Eligibility {
    pub site: SiteId,
    pub local_only: Option<SiteId>,
    pub queues: Vec<(QueueId, Grade)>,
    pub skills: Vec<(SkillId, SkillLevel)>,
    pub capacity: Capacity,
}

#[derive(Clone)]
pub struct Agent {
    pub config: AgentConfig,
    pub seq: u64,
    pub revision: u64,
    pub moved: Option<TemporaryMove>,
    pub session: Option<Session>,
    pub presence: Presence,
    pub pending: Option<NotReadyReason>,
    pub closed_media: Media,
    pub idle: u64,
    pub idle_since: LogTime,
    pub occupancy_ppm: u32,
    pub last_offer: u64,
    pub activity_since: LogTime,
    pub metrics: Block<AgentCounters>,
    pub transferred: Vec<TransferWrapUp>,
    pub phone: Option<Phone>,
    pub session_phone: Option<SessionPhone>,
    pub outbound: Option<Block<OutgoingCounters>>,
    pub period: Option<StatePeriod>,
    pub phone_in_use: bool,
    /// The previous phone, if the agent changed phones during a call.
    pub previous_phone: Option<Phone>,
    pub teams: Vec<TeamId>,
    pub options: AgentOptions,
    /// Which contacts the agent could take, and for which media the agent had free capacity, when
    /// contacts were last matched to agents. Used to detect that the agent has become available.
    pub last_matched: Option<(Eligibility, Media)>,
}

impl Agent {
    /// Creates an offline agent.
    pub fn new(config: AgentConfig, seq: u64, now: LogTime) -> Self {
        Self {
            config,
            seq,
            revision: 1,
            moved: None,
            session: None,
            presence: Presence::Offline,
            pending: None,
            closed_media: Media::NONE,
            idle: seq,
            idle_since: now,
            occupancy_ppm: 0,
            last_offer: 0,
            activity_since: now,
            metrics: Block::default(),
            transferred: Vec::new(),
            phone: None,
            session_phone: None,
            outbound: None,
            period: None,
            phone_in_use: false,
            previous_phone: None,
            teams: Vec::new(),
            options: AgentOptions::default(),
            last_matched: None,
        }
    }

    pub fn queues(&self) -> &[Assignment] {
        self.moved.as_ref().map_or(&self.config.queues, |m| &m.queues)
    }

    pub fn home_site(&self) -> &SiteId {
        self.moved.as_ref().map_or(&self.config.home_site, |m| &m.home_site)
    }

    /// Returns the site at which the agent is logged in, or `None` if the agent has no connected
    /// session.
    pub fn works_at(&self) -> Option<&SiteId> {
        match self.presence {
            Presence::Ready | Presence::NotReady(_) => self.session.as_ref().map(|s| &s.site),
            _ => None,
        }
    }

    /// Returns the site whose servers carry the agent's connected session.
    pub fn hosted_at(&self) -> Option<&SiteId> {
        self.works_at().and(self.session.as_ref()).map(|session| &session.host)
    }

    pub fn grade(&self, queue: &QueueId) -> Option<Grade> {
        self.queues().iter().find(|a| a.queue == *queue).map(|a| a.grade)
    }

    pub fn level(&self, skill: &SkillId) -> Option<SkillLevel> {
        self.config.skills.iter().find(|(s, _)| s == skill).map(|(_, level)| *level)
    }

    /// Returns whether a contact of `medium` that prefers this agent should keep waiting for the
    /// agent. The agent must take that medium and be ready, or be not ready only because the phone
    /// is in use.
    pub fn can_be_waited_for(&self, medium: Medium) -> bool {
        let passes = |reason: &NotReadyReason| *reason == NotReadyReason::OtherCall;
        let is_ready = match &self.presence {
            Presence::NotReady(reason) => passes(reason),
            presence => *presence == Presence::Ready,
        };
        is_ready
            && self.pending.as_ref().is_none_or(passes)
            && self.config.capacity.max[medium as usize] > 0
            && !self.closed_media.contains(medium)
            && self.is_equipped_for(medium)
    }

    /// Returns whether the agent has the desktop that every medium but voice needs.
    pub fn is_equipped_for(&self, medium: Medium) -> bool {
        medium == Medium::Voice || self.session_phone.as_ref().is_none_or(|it| !it.lacks_desktop)
    }
}

#[derive(Clone)]
pub struct Queue {
    pub config: QueueConfig,
    pub seq: u64,
    pub revision: u64,
    pub closed_until: Option<LogTime>,
    pub credits: Vec<(SiteId, i64)>,
    pub current_site: Option<SiteId>,
    pub callbacks: CallbackRules,
    pub recording: Option<RecordingRules>,
    pub screen_pop: ScreenPopRules,
    pub options: QueueOptions,
    pub metrics: Block<QueueCounters>,
    pub outbound: Option<Block<OutgoingCounters>>,
}

impl Queue {
    /// Creates a queue with default callback, recording and screen pop settings and zeroed
    /// counters.
    pub fn new(config: QueueConfig, seq: u64) -> Self {
        Self {
            config,
            seq,
            revision: 1,
            closed_until: None,
            credits: Vec::new(),
            current_site: None,
            callbacks: CallbackRules::default(),
            recording: None,
            screen_pop: ScreenPopRules::default(),
            options: QueueOptions::default(),
            metrics: Block::default(),
            outbound: None,
        }
    }
}

#[derive(Clone)]
pub struct Site {
    pub config: SiteConfig,
    pub seq: u64,
    pub revision: u64,
    pub state: SiteState,
    pub silent: bool,
    pub drain: Option<Drain>,
    pub failed_links: Vec<CutOff>,
    pub calls_over: Option<LogTime>,
    pub metrics: Block<QueueCounters>,
}

#[derive(Clone)]
pub struct Node {
    pub site: SiteId,
    pub role: NodeRole,
    pub leaving: bool,
    pub home: Option<NodeHome>,
    pub moved_to: Option<Address>,
}

impl Node {
    /// Returns the address at which peers should reach the node, or `None` for a bootstrap node
    /// whose address has never been changed.
    pub fn address(&self) -> Option<&Address> {
        let joined_at = self.home.as_ref().map(|home| &home.address);
        self.moved_to.as_ref().or(joined_at)
    }
}

#[derive(Clone)]
pub struct CalendarEntry {
    pub config: Calendar,
    pub seq: u64,
    pub revision: u64,
    pub alarm: Option<LogTime>,
}

#[derive(Clone)]
pub struct Principal {
    pub roles: Roles,
    pub site: Option<SiteId>,
    pub revision: u64,
    pub scope: Option<Scope>,
}

#[derive(Clone)]
pub struct ClosedEntry {
    pub id: ContactId,
    pub seq: u64,
    pub ingress: PrincipalId,
    pub arrived: LogTime,
    pub closed: LogTime,
    pub request: CreateRequest,
    pub channel: Channel,
    pub outcome: Ending,
    pub token: Option<OfferToken>,
    pub agent: Option<AgentId>,
}

#[derive(Clone)]
pub struct AnsweredRequest {
    pub submission: Submission,
    pub answer: Result<Reply, Rejection>,
}
