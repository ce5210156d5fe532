//! An agent: a person who takes contacts.

use alloc::{boxed::Box, vec::Vec};

use crate::channel::{Media, Medium};
use crate::config::{
    AgentConfig, AgentOptions, Assignment, Capacity, Phone, SkillLevel, WholeAgent,
};
use crate::contact::Contact;
use crate::digest::Digest;
use crate::event::NotReadyReason;
use crate::ids::{
    AgentId, ContactId, NodeId, OfferToken, PrincipalId, QueueId, Revision, Seq, SessionEpoch,
    SiteId, SkillId, TeamId,
};
use crate::metrics::{AgentCounters, Block, OutgoingCounters};
use crate::queue::Queue;
use crate::record::AgentState;
use crate::roster::Profiles;
pub use crate::roster::RosterEntry;
use crate::site::Site;
use crate::table::{Entity, Fork, KeyHashes, Slot};
use crate::text::Label;
use crate::time::{AttendedTime, LogTime, Millis};

/// Whether an agent can be offered contacts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Presence {
    /// Not logged in.
    #[default]
    Offline,
    /// Can be offered contacts.
    Ready,
    /// Logged in, and not offered any contacts.
    NotReady(NotReadyReason),
    /// The session is lost. Live contacts are kept, for the talk path may be up.
    Unreachable {
        /// Time at which the agent counts as offline.
        deadline: AttendedTime,
        /// Reason for not being ready that a new session goes on with; none: ready.
        before: Option<NotReadyReason>,
    },
}

impl Presence {
    /// The word for it.
    pub fn word(&self) -> &'static str {
        match self {
            Self::Offline => "offline",
            Self::Ready => "ready",
            Self::NotReady(_) => "not-ready",
            Self::Unreachable { .. } => "unreachable",
        }
    }
}

/// A session of an agent on a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Session {
    /// The session's number, its fence: commands that carry an older one are refused.
    pub epoch: SessionEpoch,
    /// The node that the agent is connected to.
    pub node: NodeId,
    /// The node's site: where the agent works.
    pub site: Slot<Site>,
}

/// Other queues for a while.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TemporaryMove {
    /// The queues served meanwhile.
    pub queues: Vec<Assignment>,
    /// The home site meanwhile.
    pub home_site: SiteId,
    /// Time at which the move ends.
    pub until: LogTime,
}

/// The phone of a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionPhone {
    /// The phone; none: that of the roster.
    pub phone: Option<Phone>,
    /// Whether the agent works with it alone, and accepts offers by picking it up.
    pub alone: bool,
}

/// The state of an agent that goes on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stretch {
    /// The state.
    pub state: AgentState,
    /// The site the agent works at.
    pub site: SiteId,
    /// Time at which it began.
    pub began: LogTime,
    /// Since when the agent is in this state as people count it: neither a lost session nor another site ends it.
    /// While the session is lost, that of the state before.
    pub since: LogTime,
    /// The state in which the session was lost; none: it is not lost.
    pub interrupted: Option<AgentState>,
    /// The principal who set it; none: the agent, or nobody.
    pub set_by: Option<PrincipalId>,
    /// The principal who wants another state as soon as the agent is free.
    pub asked_by: Option<PrincipalId>,
}

/// Wrap-up of a contact that the agent has passed on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PassedOn {
    /// Id of the contact, which may be closed by now.
    pub contact: ContactId,
    /// The offer it came by.
    pub token: OfferToken,
    /// The queue it was answered from.
    pub queue: QueueId,
    /// The site the agent worked at.
    pub site: SiteId,
    /// The medium of which it takes one place.
    pub medium: Medium,
    /// Time at which it was passed on.
    pub since: LogTime,
    /// Time at which the wrap-up ends by itself.
    pub deadline: AttendedTime,
    /// Whether the agent had called the customer.
    pub outgoing: bool,
}

/// An agent: the roster entry, the session, and the work at hand.
#[derive(Clone, Debug)]
pub struct Agent {
    /// The roster entry.
    pub config: RosterEntry,
    /// Hash of it, so that a change of state does not read all of it.
    pub(crate) config_hash: u64,
    /// Number drawn when the agent was put on the roster; it orders agents.
    pub seq: Seq,
    /// Revision of the roster entry.
    pub revision: Revision,
    /// Other queues for a while.
    pub moved: Option<Box<TemporaryMove>>,
    /// The session; kept while unreachable.
    pub session: Option<Session>,
    /// Whether the agent can be offered contacts.
    pub presence: Presence,
    /// Asked for while busy, applied when free; no new offers meanwhile.
    pub pending: Option<NotReadyReason>,
    /// Media that were closed because the agent let one ring.
    pub closed_media: Media,
    /// Drawn each time the agent becomes ready or gets rid of a contact: who has the smallest is
    /// idle for longest.
    pub idle: Seq,
    /// Log time at which [`Agent::idle`] was drawn.
    pub idle_since: LogTime,
    /// Occupancy of the day in millionths, as it was then.
    pub occupancy_ppm: u32,
    /// Number of the last offer.
    pub last_offer: Seq,
    /// Since when the agent does what the agent does now: handles, is available, or neither.
    pub activity_since: LogTime,
    /// Wrap-up of contacts that the agent has passed on, in the order in which they were.
    pub passed_on: Vec<PassedOn>,
    /// Counters of the running interval, the one before, and the day.
    pub metrics: Block<AgentCounters>,
    /// The phone on the roster.
    pub phone: Option<Box<Phone>>,
    /// The phone named since the agent was offline last.
    pub session_phone: Option<Box<SessionPhone>>,
    /// Counters of the customers whom the agent called; none: never one.
    pub outgoing: Option<Box<Block<OutgoingCounters>>>,
    /// The state that goes on, for the record of it; none: offline, or it began before there were such records.
    pub stretch: Option<Box<Stretch>>,
    /// Whether the phone is in a call that is no contact, as its connector has said.
    pub phone_in_use: bool,
    /// The phone at which a call goes on, since the agent has moved to another one; none: there is no such call.
    pub left_phone: Option<Box<Phone>>,
    /// Teams, by id, each once.
    pub teams: Vec<TeamId>,
    /// The latest fields of the roster entry.
    pub options: AgentOptions,

    /// Offers and contacts, in the order they came. Follows from the contacts: neither hashed
    /// nor stored.
    pub(crate) work: Vec<Slot<Contact>>,
    /// Number of contacts in `work` and `passed_on` by medium.
    pub(crate) load: [u8; Medium::COUNT],
    /// Whether somebody else has a call at the phone. Follows from the contacts, too.
    pub(crate) phone_taken: bool,
    /// The row in which the tally of the agents' time counted this agent last. Only of this
    /// replica: neither hashed nor stored.
    pub(crate) tallied: u32,
}

impl Agent {
    /// The time for the wrap-up of a contact of this queue: the agent's own, or else that of the queue.
    pub(crate) fn wrap_up_in(&self, queue: &Queue) -> Millis {
        self.options.wrap_up.unwrap_or(queue.config.wrap_up)
    }

    /// A new agent, offline.
    pub(crate) fn new(
        config: AgentConfig,
        profiles: &mut Profiles,
        seq: Seq,
        now: LogTime,
    ) -> Self {
        Self {
            config_hash: config_hash(&config),
            config: RosterEntry::new(config, profiles),
            seq,
            revision: Revision(1),
            moved: None,
            session: None,
            presence: Presence::Offline,
            pending: None,
            closed_media: Media::NONE,
            idle: seq,
            idle_since: now,
            occupancy_ppm: 0,
            last_offer: Seq(0),
            activity_since: now,
            passed_on: Vec::new(),
            metrics: Block::default(),
            phone: None,
            session_phone: None,
            outgoing: None,
            stretch: None,
            phone_in_use: false,
            left_phone: None,
            teams: Vec::new(),
            options: AgentOptions::default(),
            work: Vec::new(),
            load: [0; Medium::COUNT],
            phone_taken: false,
            tallied: 0,
        }
    }

    /// Replaces the roster entry.
    pub(crate) fn set_config(&mut self, config: AgentConfig, profiles: &mut Profiles) {
        self.config_hash = config_hash(&config);
        self.config = RosterEntry::new(config, profiles);
        self.revision.0 += 1;
    }

    /// All that the roster has.
    pub(crate) fn whole(&self) -> WholeAgent {
        WholeAgent {
            config: self.config.to_config(),
            phone: self.phone.as_deref().cloned(),
            teams: self.teams.clone(),
            options: self.options.clone(),
        }
    }

    /// The agent's id, from the roster entry.
    pub fn id(&self) -> &AgentId {
        &self.config.id
    }

    /// The name people see.
    pub fn name(&self) -> &Label {
        &self.config.name
    }

    /// Skills, by id, each once.
    pub fn skills(&self) -> &[(SkillId, SkillLevel)] {
        &self.config.profile.skills
    }

    /// Contacts the agent may have at once.
    pub fn capacity(&self) -> &Capacity {
        &self.config.profile.capacity
    }

    /// The queues served now.
    pub fn queues(&self) -> &[Assignment] {
        self.moved.as_ref().map_or(&self.config.profile.queues, |m| &m.queues)
    }

    /// The home site now.
    pub fn home_site(&self) -> &SiteId {
        self.moved.as_ref().map_or(&self.config.home_site, |m| &m.home_site)
    }

    /// The queues served now, and those that the agent goes back to.
    pub(crate) fn all_queues(&self) -> impl Iterator<Item = &Assignment> {
        let meanwhile = self.moved.iter().flat_map(|moved| &moved.queues);
        meanwhile.chain(&self.config.profile.queues)
    }

    /// The home site now, and the one that the agent goes back to.
    pub(crate) fn home_sites(&self) -> impl Iterator<Item = &SiteId> {
        self.moved.iter().map(|moved| &moved.home_site).chain([&self.config.home_site])
    }

    /// The agent's phones: that of the session, then that of the roster.
    pub(crate) fn phones(&self) -> impl Iterator<Item = &Phone> {
        let of_session = self.session_phone.as_deref().and_then(|at| at.phone.as_ref());
        of_session.into_iter().chain(self.phone.as_deref())
    }

    /// The phone that rings: of the session, or else of the roster.
    pub fn rings(&self) -> Option<&Phone> {
        self.phones().next()
    }

    /// Changes which phone rings. Of another one it is not known whether it is in use.
    pub(crate) fn change_phone(&mut self, change: impl FnOnce(&mut Self)) {
        let before = self.rings().cloned();
        change(self);
        self.phone_in_use &= self.rings() == before.as_ref();
    }

    /// Whether the agent works with the phone alone, and accepts offers by picking it up.
    pub fn has_phone_alone(&self) -> bool {
        self.session_phone.as_deref().is_some_and(|at| at.alone)
    }

    /// Number of contacts by medium, offers included.
    pub fn load(&self) -> [u8; Medium::COUNT] {
        self.load
    }

    /// Whether the agent has any contact or offer, or wraps up.
    pub fn is_busy(&self) -> bool {
        !self.work.is_empty() || !self.passed_on.is_empty()
    }

    /// The session, if it is connected.
    pub fn live_session(&self) -> Option<Session> {
        match self.presence {
            Presence::Offline | Presence::Unreachable { .. } => None,
            Presence::Ready | Presence::NotReady(_) => self.session,
        }
    }

    /// Whether contacts are offered where the agent works. Whoever works at a site that is drained, lost or returning counts
    /// neither as free nor in the share of agents who are busy: boards, plans, pages and metrics all go by this.
    pub(crate) fn is_in_service(&self, sites: &Fork<Site>) -> bool {
        self.live_session().is_some_and(|session| sites.get(session.site).state.takes_offers())
    }

    /// Media of which the agent could take one more, sites apart.
    pub fn open_media(&self) -> Media {
        if self.presence != Presence::Ready || self.pending.is_some() {
            return Media::NONE;
        }
        let mut open = Media::NONE;
        for medium in Medium::ALL {
            let closed = self.closed_media.contains(medium);
            if !closed && self.has_room(medium) {
                open = open.with(medium);
            }
        }
        open
    }

    /// Whether the agent could have one more of a medium, and the phone is free for a call.
    pub(crate) fn has_room(&self, medium: Medium) -> bool {
        let is_taken = medium == Medium::Voice && self.phone_taken;
        !is_taken && self.capacity().allows(medium, &self.load)
    }

    /// Media that the agent takes now, or as soon as there is room, sites apart.
    pub(crate) fn media_on_duty(&self) -> Media {
        // Another call of the agent's phone ends by itself. It may be a question about a customer.
        let passes = |reason: &NotReadyReason| *reason == NotReadyReason::OtherCall;
        let is_ready = match &self.presence {
            Presence::NotReady(reason) => passes(reason),
            presence => *presence == Presence::Ready,
        };
        if !is_ready || !self.pending.as_ref().is_none_or(passes) {
            return Media::NONE;
        }
        Media(self.media_taken().0 & !self.closed_media.0)
    }

    /// Media that the agent takes when ready.
    pub(crate) fn media_taken(&self) -> Media {
        let taken = |medium: &Medium| self.capacity().max[medium.index()] > 0;
        Medium::ALL.into_iter().filter(taken).fold(Media::NONE, Media::with)
    }

    /// Time since the agent's activity changed last, as time of handling and time of being available.
    pub fn spent(&self, now: LogTime) -> (Millis, Millis) {
        let spent = now.since(self.activity_since);
        match (self.is_busy(), &self.presence) {
            (true, _) => (spent, Millis::ZERO),
            (false, Presence::Ready) => (Millis::ZERO, spent),
            (false, _) => (Millis::ZERO, Millis::ZERO),
        }
    }

    /// Time at which an unreachable agent counts as offline, or the wrap-up of a contact that was passed on
    /// ends.
    pub(crate) fn deadline(&self) -> Option<AttendedTime> {
        let unreachable = match self.presence {
            Presence::Unreachable { deadline, .. } => Some(deadline),
            _ => None,
        };
        self.passed_on.iter().map(|passed_on| passed_on.deadline).chain(unreachable).min()
    }

    /// Time at which a temporary move ends.
    pub(crate) fn review(&self) -> Option<LogTime> {
        self.moved.as_ref().map(|m| m.until)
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

fn digest_phone(out: &mut Digest, Phone { name, site }: &Phone) {
    out.str(name.as_str()).str(site.as_str());
}

fn digest_assignments(out: &mut Digest, queues: &[Assignment]) {
    out.list(queues.iter(), |out, a| {
        out.str(a.queue.as_str()).u8(a.grade.get());
    });
}

pub(crate) fn config_hash(config: &AgentConfig) -> u64 {
    let mut out = Digest::default();
    let AgentConfig { id, name, home_site, skills, queues, capacity } = config;
    out.str(id.as_str()).str(name.as_str()).str(home_site.as_str());
    out.list(skills.iter(), |out, (skill, level)| {
        out.str(skill.as_str()).u8(level.get());
    });
    digest_assignments(&mut out, queues);
    for (max, by) in capacity.max.iter().zip(capacity.interruptible_by) {
        out.u8(*max).u8(by.0);
    }
    out.finish() as u64
}

impl Entity for Agent {
    type Names<'a> = &'a dyn KeyHashes<Site>;
    const KIND: u8 = 2;
    /// Free agents take turns, so with a smaller number each would be hashed before its next
    /// change. Where there are no more agents than this, none is hashed before somebody asks.
    const UNHASHED_MAX: usize = 10_240;

    fn key(&self) -> &str {
        self.config.id.as_str()
    }

    fn digest(&self, sites: &dyn KeyHashes<Site>, out: &mut Digest) {
        let Self {
            config: _,
            config_hash,
            seq,
            revision,
            moved,
            session,
            presence,
            pending,
            closed_media,
            idle,
            idle_since,
            occupancy_ppm,
            last_offer,
            activity_since,
            passed_on,
            metrics,
            phone,
            session_phone,
            outgoing,
            stretch,
            phone_in_use,
            left_phone,
            teams,
            options,
            work: _,
            load: _,
            phone_taken: _,
            tallied: _,
        } = self;
        out.u64s([*config_hash, seq.0, revision.0]);
        out.option(moved.as_deref(), |out, m| {
            digest_assignments(out, &m.queues);
            out.str(m.home_site.as_str()).u64(m.until.0);
        });
        out.option(*session, |out, Session { epoch, node, site }| {
            out.u64s([epoch.0, node.0, sites.key_hash(site)]);
        });
        match presence {
            Presence::Offline => {
                out.u8(0);
            }
            Presence::Ready => {
                out.u8(1);
            }
            Presence::NotReady(reason) => digest_not_ready(out.u8(2), reason),
            Presence::Unreachable { deadline, before } => {
                out.u8(3).u64(deadline.0).option(before.as_ref(), digest_not_ready);
            }
        }
        out.option(pending.as_ref(), digest_not_ready).u8(closed_media.0);
        out.u64s([idle.0, idle_since.0]).u32(*occupancy_ppm);
        out.u64s([last_offer.0, activity_since.0]);
        metrics.digest(out);
        // Last of all, and nothing where there is none: as before there was such a thing.
        for passed_on in passed_on {
            let PassedOn { contact, token, queue, site, medium, since, deadline, outgoing } =
                passed_on;
            out.str(contact.as_str()).u64(token.0).str(queue.as_str()).str(site.as_str());
            out.u8(*medium as u8).u64(since.0).u64(deadline.0).u8(u8::from(*outgoing));
        }
        // No contact id is long enough to begin with these bytes.
        if let Some(phone) = phone {
            digest_phone(out.u8(254), phone);
        }
        if let Some(SessionPhone { phone, alone }) = session_phone.as_deref() {
            out.u8(255).u8(u8::from(*alone)).option(phone.as_ref(), digest_phone);
        }
        if let Some(outgoing) = outgoing {
            outgoing.digest(out.u8(253));
        }
        if let Some(stretch) = stretch.as_deref() {
            let Stretch { state, site, began, since, interrupted, set_by, asked_by } = stretch;
            digest_state(out.u8(252), state);
            out.str(site.as_str()).u64(began.0).u64(since.0);
            out.option(interrupted.as_ref(), digest_state);
            for principal in [set_by, asked_by] {
                out.option(principal.as_ref(), |out, principal| {
                    out.str(principal.as_str());
                });
            }
        }
        if *phone_in_use {
            out.u8(251);
        }
        if !teams.is_empty() {
            out.u8(250).list(teams.iter(), |out, team| {
                out.str(team.as_str());
            });
        }
        if let Some(options) = options.to_bytes() {
            out.u8(249).bytes(&options);
        }
        if let Some(phone) = left_phone {
            digest_phone(out.u8(248), phone);
        }
    }
}
