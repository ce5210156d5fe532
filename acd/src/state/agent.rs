//! Agent state: roster entry, session, presence and current work.

use alloc::{boxed::Box, vec::Vec};

use crate::channel::{Media, Medium};
use crate::collections::digest::Digest;
use crate::config::{
    AgentConfig, AgentOptions, Assignment, Capacity, Phone, SkillLevel, WholeAgent,
};
use crate::contact::Contact;
use crate::event::NotReadyReason;
use crate::ids::{
    AgentId, ContactId, NodeId, OfferToken, PrincipalId, QueueId, Revision, Seq, SessionEpoch,
    SiteId, SkillId, TeamId,
};
use crate::level;
use crate::metrics::{AgentCounters, Block, OutgoingCounters};
use crate::queue::Queue;
use crate::record::{AgentState, digest_not_ready, digest_state};
use crate::site::Site;
pub use crate::state::offer_block::{BlockCause, OfferBlock};
use crate::state::roster::Profiles;
pub use crate::state::roster::RosterEntry;
use crate::table::{Entity, Fork, KeyHashes, Slot};
use crate::text::Label;
use crate::time::{AttendedTime, LogTime, Millis};

released_names!(agent);

/// Whether an agent can be offered contacts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Presence {
    /// Not logged in.
    #[default]
    Offline,
    /// The agent is logged in and can be offered contacts.
    Ready,
    /// Logged in, and not offered any contacts.
    NotReady(NotReadyReason),
    /// The agent's session has lost its connection. The agent keeps their conversations because the
    /// talk path may still be up.
    Unreachable {
        /// The time at which the unreachable agent goes offline unless they reconnect.
        deadline: AttendedTime,
        /// The not-ready reason that the agent resumes with on reconnecting, or `None` to resume as
        /// ready.
        before: Option<NotReadyReason>,
    },
}

impl Presence {
    /// Returns the name of this presence state.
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
    /// Fencing token of the session. Commands with an older epoch are rejected.
    pub epoch: SessionEpoch,
    /// The node that the agent is connected to.
    pub node: NodeId,
    /// The site at which the agent works, which site policies, counts and reports use. Below
    /// feature level 7, and on an island, it is `host`.
    pub site: Slot<Site>,
    /// The site whose servers carry the session: the node's site, or the site for which the node
    /// relays it. The session gets offers only while this site's state allows.
    pub host: Slot<Site>,
}

impl Session {
    /// Returns whether the states of the session's sites allow offers of any site's contacts. `site`
    /// looks up a site.
    pub fn is_in_service<'a>(self, site: impl Fn(Slot<Site>) -> &'a Site) -> bool {
        site(self.host).state.takes_offers() && !site(self.site).is_off_duty()
    }

    /// Returns whether the states of the session's sites let its agent count as on duty at feature
    /// level `level`.
    pub(crate) fn is_staffed<'a>(self, site: impl Fn(Slot<Site>) -> &'a Site, level: u32) -> bool {
        site(self.host).is_staffed(level) && !site(self.site).is_off_duty()
    }
}

/// A temporary reassignment of an agent to other queues.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TemporaryMove {
    /// The queues that the agent serves during the temporary move.
    pub queues: Vec<Assignment>,
    /// The agent's home site during the temporary move.
    pub home_site: SiteId,
    /// The time at which the agent returns to their roster queues.
    pub until: LogTime,
}

/// The phone settings that an agent has selected for their session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionPhone {
    /// The phone that the agent selected for the session, or `None` to use the phone configured in
    /// the roster.
    pub phone: Option<Phone>,
    /// Whether the agent is phone-only and accepts offers by answering the phone.
    pub alone: bool,
    /// Whether a connector holds the session, so that the agent can take only calls. `alone` does not
    /// imply this, because a workspace can select that mode too.
    pub lacks_desktop: bool,
}

/// The period that an agent has spent in the current state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StatePeriod {
    /// The agent's state during the period.
    pub state: AgentState,
    /// The site the agent works at.
    pub site: SiteId,
    /// The time at which the agent's state period began.
    pub began: LogTime,
    /// The time at which the agent entered the state, as shown to users. Neither a lost session nor
    /// a change of site resets it. While the session is lost, this is the start of the state that
    /// the loss interrupted.
    pub since: LogTime,
    /// The state that the agent was in when their session was lost, or `None` if the session is not
    /// lost.
    pub interrupted: Option<AgentState>,
    /// The principal, such as a supervisor, that set the agent's state. `None` if the agent or the
    /// system set it.
    pub set_by: Option<PrincipalId>,
    /// The principal that requested a state change that takes effect once the agent is free.
    pub asked_by: Option<PrincipalId>,
}

/// Wrap-up of a contact that the agent has transferred.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TransferWrapUp {
    /// The id of the transferred contact, which may be closed by now.
    pub contact: ContactId,
    /// The token of the offer under which the agent handled the transferred contact.
    pub token: OfferToken,
    /// The queue from which the contact was answered.
    pub queue: QueueId,
    /// The site at which the agent handled the transferred contact.
    pub site: SiteId,
    /// The medium of the transferred contact. The wrap-up occupies one unit of the agent's capacity
    /// in that medium.
    pub medium: Medium,
    /// The time at which the agent transferred the contact and the wrap-up began.
    pub since: LogTime,
    /// Time at which the wrap-up ends automatically.
    pub deadline: AttendedTime,
    /// Whether the transferred contact was an outbound call.
    pub outgoing: bool,
}

/// An agent's roster entry, session and current work.
#[derive(Clone, Debug)]
pub struct Agent {
    /// The agent's configuration in the roster.
    pub config: RosterEntry,
    /// Cached hash of `config`, so that a state change does not rehash the whole entry.
    pub(crate) config_hash: u64,
    /// The sequence number assigned when the agent was added to the roster. Used to process agents
    /// in a deterministic order.
    pub seq: Seq,
    /// Revision of the roster entry.
    pub revision: Revision,
    /// The agent's temporary reassignment to other queues, if one is in effect.
    pub moved: Option<Box<TemporaryMove>>,
    /// The agent's session, or `None` if the agent is offline. The session is kept while the agent
    /// is unreachable.
    pub session: Option<Session>,
    /// Whether the agent can be offered contacts.
    pub presence: Presence,
    /// The not-ready reason that was requested while the agent was busy and takes effect once they
    /// are free. While it is set, the agent gets no new offers.
    pub pending: Option<NotReadyReason>,
    /// The media (such as voice or chat) in which the agent gets no offers because they missed one
    /// (RONA).
    pub closed_media: Media,
    /// Sequence number assigned whenever the agent becomes ready or releases a contact. The
    /// longest-idle agent has the smallest.
    pub idle: Seq,
    /// Log time at which [`Agent::idle`] was assigned.
    pub idle_since: LogTime,
    /// The agent's occupancy for the day as of `idle_since`, in parts per million.
    pub occupancy_ppm: u32,
    /// The sequence number of the last offer made to the agent.
    pub last_offer: Seq,
    /// The time since which the agent has been handling contacts, available or neither, without
    /// that time having been added to their counters.
    pub activity_since: LogTime,
    /// The agent's wrap-ups of transferred contacts, in transfer order.
    pub passed_on: Vec<TransferWrapUp>,
    /// The agent's performance counters for the current statistics interval, the previous interval
    /// and the day.
    pub metrics: Block<AgentCounters>,
    /// The phone configured for the agent in the roster.
    pub phone: Option<Box<Phone>>,
    /// The phone settings that the agent has selected for the session, if any. Cleared when the
    /// agent goes offline.
    pub session_phone: Option<Box<SessionPhone>>,
    /// Outbound call counters, or `None` if the agent has never made an outbound call.
    pub outgoing: Option<Box<Block<OutgoingCounters>>>,
    /// The period that the agent has spent in their current state, which becomes an agent state
    /// record when it ends. `None` if the agent is offline or the period predates such records.
    pub stretch: Option<Box<StatePeriod>>,
    /// Whether the connector reports the phone as busy with a non-ACD call.
    pub phone_in_use: bool,
    /// The agent's previous phone, if a call is still in progress on it.
    pub left_phone: Option<Box<Phone>>,
    /// The agent's teams, sorted by id and without duplicates.
    pub teams: Vec<TeamId>,
    /// The optional settings of the agent's roster entry, such as the agent's own wrap-up time.
    pub options: AgentOptions,

    /// The agent's offers and contacts, in arrival order. Derived from the contacts; neither hashed
    /// nor stored.
    pub(crate) work: Vec<Slot<Contact>>,
    /// The number of the agent's offers, contacts and transfer wrap-ups in each medium.
    pub(crate) load: [u8; Medium::COUNT],
    /// Whether another agent has a call on this agent's phone. Derived from the contacts.
    pub(crate) phone_taken: bool,
    /// Whether the agent's phone is on the PBX of a site with a drain. Derived from the sites while
    /// the agent is connected.
    pub(crate) is_phone_drained: bool,
    /// Whether a campaign has reserved the agent for its ringing lines. Derived from the campaigns.
    pub(crate) is_reserved: bool,
    /// The row of the interval statistics in which this agent's time was last counted. Local to
    /// this replica; neither hashed nor stored.
    pub(crate) stats_row: u32,
}

impl Agent {
    /// Returns the wrap-up time for a contact of `queue`. The agent's setting overrides the
    /// queue's.
    pub(crate) fn wrap_up_for(&self, queue: &Queue) -> Millis {
        self.options.wrap_up.unwrap_or(queue.config.wrap_up)
    }

    /// Creates an offline agent.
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
            is_phone_drained: false,
            is_reserved: false,
            stats_row: 0,
        }
    }

    /// Replaces the agent's roster entry and increments its revision.
    pub(crate) fn set_config(&mut self, config: AgentConfig, profiles: &mut Profiles) {
        self.config_hash = config_hash(&config);
        self.config = RosterEntry::new(config, profiles);
        self.revision.0 += 1;
    }

    /// Returns the agent's complete roster configuration, including the phone, teams and options.
    pub(crate) fn whole(&self) -> WholeAgent {
        WholeAgent {
            config: self.config.to_config(),
            phone: self.phone.as_deref().cloned(),
            teams: self.teams.clone(),
            options: self.options.clone(),
        }
    }

    /// Returns the agent's id.
    pub fn id(&self) -> &AgentId {
        &self.config.id
    }

    /// Returns the agent's display name.
    pub fn name(&self) -> &Label {
        &self.config.name
    }

    /// Returns the agent's skills and their levels, sorted by id and without duplicates.
    pub fn skills(&self) -> &[(SkillId, SkillLevel)] {
        &self.config.profile.skills
    }

    /// Returns the limits on how many contacts the agent handles concurrently in each medium.
    pub fn capacity(&self) -> &Capacity {
        &self.config.profile.capacity
    }

    /// Returns the queues that the agent currently serves: those of a temporary move if one is in
    /// effect, otherwise those in the roster.
    pub fn queues(&self) -> &[Assignment] {
        self.moved.as_ref().map_or(&self.config.profile.queues, |m| &m.queues)
    }

    /// Returns the current home site, taking a temporary move into account.
    pub fn home_site(&self) -> &SiteId {
        self.moved.as_ref().map_or(&self.config.home_site, |m| &m.home_site)
    }

    /// Returns the queues that the agent is temporarily moved to, if any, followed by the agent's
    /// queues in the roster.
    pub(crate) fn all_queues(&self) -> impl Iterator<Item = &Assignment> {
        let meanwhile = self.moved.iter().flat_map(|moved| &moved.queues);
        meanwhile.chain(&self.config.profile.queues)
    }

    /// Returns the agent's home site during a temporary move, if any, followed by the agent's home
    /// site in the roster.
    pub(crate) fn home_sites(&self) -> impl Iterator<Item = &SiteId> {
        self.moved.iter().map(|moved| &moved.home_site).chain([&self.config.home_site])
    }

    /// Returns the phone that the agent selected for the session, followed by the phone configured
    /// in the roster. Either may be absent.
    pub(crate) fn phones(&self) -> impl Iterator<Item = &Phone> {
        let of_session = self.session_phone.as_deref().and_then(|at| at.phone.as_ref());
        of_session.into_iter().chain(self.phone.as_deref())
    }

    /// Returns the phone to ring for the agent: the one selected for the session, or else the one
    /// configured in the roster.
    pub fn effective_phone(&self) -> Option<&Phone> {
        self.phones().next()
    }

    /// Returns whether the roster assigns the agent a softphone that no page has selected since the
    /// agent logged in. Such an agent cannot take calls.
    pub(crate) fn is_softphone_missing(&self) -> bool {
        self.phone.as_deref().is_some_and(Phone::is_softphone)
            && self.session_phone.as_deref().is_none_or(|selected| selected.phone.is_none())
    }

    /// Returns whether the agent's phone cannot be rung at all.
    pub(crate) fn lacks_working_phone(&self) -> bool {
        self.is_phone_drained || self.is_softphone_missing()
    }

    /// Returns the phone that the agent selected for the session, if any.
    pub(crate) fn selected_phone(&self) -> Option<&Phone> {
        self.session_phone.as_deref()?.phone.as_ref()
    }

    /// Returns the site of the softphone that the agent selected, if voice links lead there rather
    /// than to the agent's own site at feature level `level`.
    pub(crate) fn softphone_site(&self, level: u32) -> Option<&SiteId> {
        let phone = self.selected_phone().filter(|phone| phone.is_softphone())?;
        (level >= level::WORK_SITES).then_some(&phone.site)
    }

    /// Returns whether the agent's phone can be rung for another call.
    pub(crate) fn is_phone_available(&self) -> bool {
        !self.phone_taken && !self.lacks_working_phone()
    }

    /// Applies `change` to the agent. If that changes the agent's phone, clears `phone_in_use`,
    /// since it is unknown whether the new phone is busy.
    pub(crate) fn change_phone(&mut self, change: impl FnOnce(&mut Self)) {
        let before = self.effective_phone().cloned();
        change(self);
        self.phone_in_use &= self.effective_phone() == before.as_ref();
    }

    /// Returns whether the agent is phone-only and accepts offers by answering the phone.
    #[doc(alias = "is_phone_only")]
    pub fn has_phone_alone(&self) -> bool {
        self.session_phone.as_deref().is_some_and(|at| at.alone)
    }

    /// Returns the number of the agent's offers, contacts and transfer wrap-ups in each medium.
    pub fn load(&self) -> [u8; Medium::COUNT] {
        self.load
    }

    /// Returns whether the agent has a contact or an offer, or is in wrap-up.
    pub fn is_busy(&self) -> bool {
        !self.work.is_empty() || !self.passed_on.is_empty()
    }

    /// Returns the agent's session, or `None` if the agent is offline or unreachable.
    pub fn live_session(&self) -> Option<Session> {
        match self.presence {
            Presence::Offline | Presence::Unreachable { .. } => None,
            Presence::Ready | Presence::NotReady(_) => self.session,
        }
    }

    /// Returns whether the agent is on duty through a site that takes offers and, from feature level
    /// 7, has a working phone or takes other media.
    ///
    /// Other agents count neither as available nor towards occupancy. Dashboards, plans, the web app
    /// and metrics all use this definition.
    pub(crate) fn is_in_service(&self, sites: &Fork<Site>, level: u32) -> bool {
        let is_equipped = level < level::WORK_SITES
            || !self.lacks_working_phone()
            || !self.media_when_ready().without(Medium::Voice).is_empty();
        is_equipped && self.live_session().is_some_and(|it| it.is_in_service(|at| sites.get(at)))
    }

    /// Returns the media in which the agent can take another contact, ignoring site state.
    pub fn open_media(&self) -> Media {
        if self.presence != Presence::Ready || self.pending.is_some() {
            return Media::NONE;
        }
        let mut open = Media::NONE;
        for medium in Medium::ALL {
            let closed = self.closed_media.contains(medium);
            if !closed && self.has_capacity(medium) {
                open = open.with(medium);
            }
        }
        open
    }

    /// Returns whether the agent has capacity for another contact in `medium` and, for voice, the
    /// phone is free.
    pub(crate) fn has_capacity(&self, medium: Medium) -> bool {
        let lacks_phone = medium == Medium::Voice && !self.is_phone_available();
        !lacks_phone
            && !self.is_reserved
            && self.takes_medium(medium)
            && self.capacity().allows(medium, &self.load)
    }

    /// Returns whether the agent's capacity and session allow contacts of `medium` at all.
    pub(crate) fn takes_medium(&self, medium: Medium) -> bool {
        let lacks_desktop = || self.session_phone.as_deref().is_some_and(|at| at.lacks_desktop);
        self.capacity().max[medium.index()] > 0 && (medium == Medium::Voice || !lacks_desktop())
    }

    /// Returns the media that the agent takes now or as soon as capacity frees up, ignoring site
    /// state.
    pub(crate) fn media_on_duty(&self) -> Media {
        let media = self.media_on_duty_with_phone();
        if self.lacks_working_phone() { media.without(Medium::Voice) } else { media }
    }

    /// Returns what [`Self::media_on_duty`] would be if the agent's phone worked.
    pub(crate) fn media_on_duty_with_phone(&self) -> Media {
        // A non-ACD call is transient, and may be a consultation about a customer.
        let passes = |reason: &NotReadyReason| *reason == NotReadyReason::OtherCall;
        let is_ready = match &self.presence {
            Presence::NotReady(reason) => passes(reason),
            presence => *presence == Presence::Ready,
        };
        if !is_ready || !self.pending.as_ref().is_none_or(passes) {
            return Media::NONE;
        }
        Media(self.media_when_ready().0 & !self.closed_media.0)
    }

    /// Returns the media that the agent takes when ready.
    pub(crate) fn media_when_ready(&self) -> Media {
        let taken = |medium: &Medium| self.takes_medium(*medium);
        Medium::ALL.into_iter().filter(taken).fold(Media::NONE, Media::with)
    }

    /// Returns the handling time and the available time, in that order, since the agent's activity
    /// last changed.
    #[doc(alias = "elapsed")]
    pub fn spent(&self, now: LogTime) -> (Millis, Millis) {
        let spent = now.since(self.activity_since);
        match (self.is_busy(), &self.presence) {
            (true, _) => (spent, Millis::ZERO),
            (false, Presence::Ready) => (Millis::ZERO, spent),
            (false, _) => (Millis::ZERO, Millis::ZERO),
        }
    }

    /// Returns the earliest time at which an unreachable agent goes offline or a transferred
    /// contact's wrap-up ends.
    pub(crate) fn next_deadline(&self) -> Option<AttendedTime> {
        let unreachable = match self.presence {
            Presence::Unreachable { deadline, .. } => Some(deadline),
            _ => None,
        };
        self.passed_on.iter().map(|transferred| transferred.deadline).chain(unreachable).min()
    }

    /// Returns the time at which the agent's temporary move to other queues ends, if there is one.
    pub(crate) fn next_review(&self) -> Option<LogTime> {
        self.moved.as_ref().map(|m| m.until)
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
    /// The maximum number of changed agents whose contribution to the state hash may be left to
    /// compute later.
    ///
    /// Available agents get offers in rotation, so a smaller value would rehash each agent before
    /// their next change. With up to this many agents, hashing happens only on demand.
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
            passed_on: transferred,
            metrics,
            phone,
            session_phone,
            outgoing,
            stretch: period,
            phone_in_use,
            left_phone,
            teams,
            options,
            work: _,
            load: _,
            phone_taken: _,
            is_phone_drained: _,
            is_reserved: _,
            stats_row: _,
        } = self;
        out.u64s([*config_hash, seq.0, revision.0]);
        out.option(moved.as_deref(), |out, m| {
            digest_assignments(out, &m.queues);
            out.str(m.home_site.as_str()).u64(m.until.0);
        });
        out.option(*session, |out, Session { epoch, node, site, host: _ }| {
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
        // Appended last and omitted when empty, so that hashes stay compatible with older states.
        for transferred in transferred {
            let TransferWrapUp { contact, token, queue, site, medium, since, deadline, outgoing } =
                transferred;
            out.str(contact.as_str()).u64(token.0).str(queue.as_str()).str(site.as_str());
            out.u8(*medium as u8).u64(since.0).u64(deadline.0).u8(u8::from(*outgoing));
        }
        // No contact id is long enough to begin with these bytes.
        if let Some(phone) = phone {
            digest_phone(out.u8(254), phone);
        }
        if let Some(SessionPhone { phone, alone, lacks_desktop }) = session_phone.as_deref() {
            let flags = u8::from(*alone) | (u8::from(*lacks_desktop) << 1);
            out.u8(255).u8(flags).option(phone.as_ref(), digest_phone);
        }
        if let Some(outgoing) = outgoing {
            outgoing.digest(out.u8(253));
        }
        if let Some(period) = period.as_deref() {
            let StatePeriod { state, site, began, since, interrupted, set_by, asked_by } = period;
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
        if let Some(session) = session.filter(|session| session.host != session.site) {
            out.u8(247).u64(sites.key_hash(session.host));
        }
    }
}
