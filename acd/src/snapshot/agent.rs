//! Snapshot encoding of agents.

use alloc::{boxed::Box, vec::Vec};

use proto::stored::v1;

use super::{bad, decode_unbounded_time};
use crate::agent::{
    Agent, Presence, RosterEntry, Session, SessionPhone, StatePeriod as Stretch, TemporaryMove,
    TransferWrapUp as PassedOn, config_hash,
};
use crate::catalogue::Skill;
use crate::channel::Medium;
use crate::codec::stored::{Stored, missing_oneof, required, stored_messages};
use crate::config::agent::{check_unique, normalise_teams};
use crate::config::{AgentConfig, Assignment, Phone, limit};
use crate::event::NotReadyReason;
use crate::ids::{NodeId, Revision, Seq, SessionEpoch};
use crate::limits;
use crate::queue::Queue;
use crate::record::AgentState;
use crate::rejection::Rejection;
use crate::site::Site;
use crate::state::roster::Profiles;
use crate::table::{Fork, Table};
use crate::text::Label;
use crate::time::{AttendedTime, LogTime};

/// The restored tables, used to look up the ids in a stored agent when reading a snapshot.
#[derive(Clone, Copy)]
pub(super) struct Tables<'a> {
    pub(super) queues: &'a Table<Queue>,
    pub(super) sites: &'a Table<Site>,
    pub(super) skills: &'a Table<Skill>,
}

impl Tables<'_> {
    /// Replaces the ids in `config` with clones of the ids in the restored tables, so that equal
    /// ids share storage, as they do in a running centre's roster.
    fn intern_ids(self, config: &mut AgentConfig) {
        if let Some(site) = self.sites.by_key(config.home_site.as_str()) {
            config.home_site = site.id().clone();
        }
        for (id, _) in &mut config.skills {
            if let Some(skill) = self.skills.by_key(id.as_str()) {
                *id = skill.id.clone();
            }
        }
        for Assignment { queue: id, .. } in &mut config.queues {
            if let Some(queue) = self.queues.by_key(id.as_str()) {
                *id = queue.id().clone();
            }
        }
    }
}

pub(super) fn write(agent: &Agent, sites: &Fork<Site>) -> v1::Agent {
    // No `..`, so that a new field must be explicitly stored or rebuilt.
    let Agent {
        config,
        config_hash: _,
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
        is_phone_drained: _,
        is_reserved: _,
        stats_row: _,
    } = agent;
    v1::Agent {
        config: config.to_config().to_stored(),
        seq: seq.0,
        revision: revision.0,
        moved: moved.as_deref().map(Stored::to_stored),
        session: session.map(|session| write_session(session, sites)),
        presence: presence.to_stored(),
        pending: pending.to_stored(),
        closed_media: closed_media.to_stored(),
        idle: idle.0,
        idle_since_ms: idle_since.0,
        occupancy_ppm: *occupancy_ppm,
        last_offer: last_offer.0,
        activity_since_ms: activity_since.0,
        metrics: metrics.to_stored(),
        passed_on: passed_on.to_stored(),
        phone: phone.to_stored(),
        at: session_phone.to_stored(),
        outgoing: outgoing.to_stored(),
        stretch: stretch.to_stored(),
        phone_in_use: *phone_in_use,
        teams: teams.to_stored(),
        options: options.to_stored(),
        left_phone: left_phone.to_stored(),
    }
}

pub(super) fn read(
    stored: v1::Agent,
    tables: Tables<'_>,
    profiles: &mut Profiles,
) -> Result<Agent, Rejection> {
    let v1::Agent {
        config,
        seq,
        revision,
        moved,
        session,
        presence,
        pending,
        closed_media,
        idle,
        idle_since_ms,
        occupancy_ppm,
        last_offer,
        activity_since_ms,
        metrics,
        passed_on,
        phone,
        at,
        outgoing,
        stretch,
        phone_in_use,
        teams,
        options,
        left_phone,
    } = stored;
    let config: AgentConfig = Stored::from_stored(config, "Agent.config")?;
    let moved: Option<TemporaryMove> = Stored::from_stored(moved, "Agent.moved")?;
    let session = session.map(|session| read_session(session, tables.sites)).transpose()?;
    let mut config = config.normalise()?;
    tables.intern_ids(&mut config);
    let mut phone: Option<Box<Phone>> = Stored::from_stored(phone, "Agent.phone")?;
    let mut session_phone: Option<Box<SessionPhone>> = Stored::from_stored(at, "Agent.at")?;
    let mut left_phone: Option<Box<Phone>> = Stored::from_stored(left_phone, "Agent.left_phone")?;
    let of_session = session_phone.as_deref_mut().and_then(|at| at.phone.as_mut());
    let named = phone.as_deref_mut().into_iter().chain(of_session);
    for Phone { site, .. } in named.chain(left_phone.as_deref_mut()) {
        let existing = tables.sites.by_key(site.as_str());
        *site = existing.ok_or_else(|| bad("a phone at a site that is not there"))?.id().clone();
    }
    Ok(Agent {
        config_hash: config_hash(&config),
        config: RosterEntry::new(config, profiles),
        seq: Seq(seq),
        revision: Revision(revision),
        moved: moved.map(Box::new),
        session,
        presence: Stored::from_stored(presence, "Agent.presence")?,
        pending: Stored::from_stored(pending, "Agent.pending")?,
        closed_media: Stored::from_stored(closed_media, "Agent.closed_media")?,
        idle: Seq(idle),
        idle_since: LogTime(idle_since_ms),
        occupancy_ppm,
        last_offer: Seq(last_offer),
        activity_since: LogTime(activity_since_ms),
        passed_on: Stored::from_stored(passed_on, "Agent.passed_on")?,
        metrics: Stored::from_stored(metrics, "Agent.metrics")?,
        phone,
        session_phone,
        outgoing: Stored::from_stored(outgoing, "Agent.outgoing")?,
        stretch: Stored::from_stored(stretch, "Agent.stretch")?,
        phone_in_use,
        left_phone,
        teams: normalise_teams(Stored::from_stored(teams, "Agent.teams")?)?,
        options: Stored::from_stored(options, "Agent.options")?,
        work: Vec::new(),
        load: [0; Medium::COUNT],
        phone_taken: false,
        is_phone_drained: false,
        is_reserved: false,
        stats_row: 0,
    })
}

pub(super) fn write_session(session: Session, sites: &Fork<Site>) -> v1::Session {
    crate::codec::session_to_stored(&session, |site| sites.get(site).id())
}

pub(super) fn read_session(stored: v1::Session, sites: &Table<Site>) -> Result<Session, Rejection> {
    let v1::Session { epoch, node, site, host } = stored;
    let find =
        |id: &str| sites.find(id).ok_or_else(|| bad("a session at a site that is not there"));
    let (site, host) = (find(&site)?, find(host.as_ref().unwrap_or(&site))?);
    Ok(Session { epoch: SessionEpoch(epoch), node: NodeId(node), site, host })
}

stored_messages! {
    SessionPhone { phone, alone, lacks_desktop }
    Stretch {
        state, site, interrupted, set_by, asked_by;
        began as began_ms => decode_unbounded_time,
        since as since_ms => decode_unbounded_time,
    }
    TemporaryMove { queues => limited_queues, home_site; until as until_ms => decode_unbounded_time }
    PassedOn {
        contact, token, queue, site, medium, outgoing;
        since as since_ms => decode_unbounded_time,
        deadline as deadline_ms,
    }
}

fn limited_queues(queues: Vec<Assignment>) -> Result<Vec<Assignment>, Rejection> {
    limit("queues of an agent", queues.len(), limits::QUEUES_PER_AGENT_MAX)?;
    check_unique("queue", queues.iter().map(|a| a.queue.as_str()))?;
    Ok(queues)
}

impl Stored<v1::Presence> for Presence {
    fn to_stored(&self) -> v1::Presence {
        use v1::presence as wire;
        let presence = match self {
            Self::Offline => wire::Presence::Offline(wire::Offline {}),
            Self::Ready => wire::Presence::Ready(wire::Ready {}),
            Self::NotReady(reason) => wire::Presence::NotReady(reason.to_stored()),
            Self::Unreachable { deadline, before } => {
                wire::Presence::Unreachable(wire::Unreachable {
                    deadline_ms: deadline.0,
                    before: before.to_stored(),
                })
            }
        };
        v1::Presence { presence: Some(presence) }
    }

    fn from_stored(stored: v1::Presence, at: &'static str) -> Result<Self, Rejection> {
        use v1::presence as wire;
        Ok(match stored.presence.ok_or_else(|| missing_oneof("Presence.presence"))? {
            wire::Presence::Offline(wire::Offline {}) => Self::Offline,
            wire::Presence::Ready(wire::Ready {}) => Self::Ready,
            wire::Presence::NotReady(reason) => Self::NotReady(Stored::from_stored(reason, at)?),
            wire::Presence::Unreachable(wire::Unreachable { deadline_ms, before }) => {
                Self::Unreachable {
                    deadline: AttendedTime(deadline_ms),
                    before: Stored::from_stored(before, at)?,
                }
            }
        })
    }
}

impl Stored<v1::NotReadyReason> for NotReadyReason {
    fn to_stored(&self) -> v1::NotReadyReason {
        use v1::not_ready_reason as wire;
        let reason = match self {
            Self::LoggedIn => wire::Reason::LoggedIn(wire::LoggedIn {}),
            Self::Rona => wire::Reason::Rona(wire::Rona {}),
            Self::Said(label) => wire::Reason::Said(label.to_stored()),
            Self::Supervisor(label) => wire::Reason::Supervisor(label.to_stored()),
            Self::PhoneOff => wire::Reason::PhoneOff(wire::PhoneOff {}),
            Self::OtherCall => wire::Reason::OtherCall(wire::OtherCall {}),
        };
        v1::NotReadyReason { reason: Some(reason) }
    }

    fn from_stored(stored: v1::NotReadyReason, _: &'static str) -> Result<Self, Rejection> {
        use v1::not_ready_reason as wire;
        Ok(match stored.reason.ok_or_else(|| missing_oneof("NotReadyReason.reason"))? {
            wire::Reason::LoggedIn(wire::LoggedIn {}) => Self::LoggedIn,
            wire::Reason::Rona(wire::Rona {}) => Self::Rona,
            wire::Reason::Said(label) => Self::Said(Label::new(&label)?),
            wire::Reason::Supervisor(label) => Self::Supervisor(Label::new(&label)?),
            wire::Reason::PhoneOff(wire::PhoneOff {}) => Self::PhoneOff,
            wire::Reason::OtherCall(wire::OtherCall {}) => Self::OtherCall,
        })
    }
}

impl Stored<v1::AgentState> for AgentState {
    fn to_stored(&self) -> v1::AgentState {
        use v1::agent_state as wire;
        let state = match self {
            Self::Ready => wire::State::Ready(wire::Nothing {}),
            Self::NotReady(reason) => wire::State::NotReady(reason.to_stored()),
            Self::Unreachable => wire::State::Unreachable(wire::Nothing {}),
        };
        v1::AgentState { state: Some(state) }
    }

    fn from_stored(stored: v1::AgentState, at: &'static str) -> Result<Self, Rejection> {
        use v1::agent_state as wire;
        Ok(match stored.state.ok_or_else(|| missing_oneof("AgentState.state"))? {
            wire::State::Ready(wire::Nothing {}) => Self::Ready,
            wire::State::NotReady(reason) => Self::NotReady(Stored::from_stored(reason, at)?),
            wire::State::Unreachable(wire::Nothing {}) => Self::Unreachable,
        })
    }
}

required!(Presence, AgentState);
