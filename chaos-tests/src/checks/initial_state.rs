//! Initialises a ledger from an existing state, as needed for an island's log.

use std::collections::BTreeSet;

use acd::Tables;
use acd::agent;
use acd::channel::{Channel, Medium};
use acd::config::AgentConfig;
use acd::contact::{self, Engagement};
use acd::time::LogTime;

use super::entities::{
    Agent, AgentOffer, Contact, PastOffer, Presence, Session, Stage, TransferWrapUp,
};
use super::ledger::Ledger;
use crate::history::InitialState;

impl Ledger {
    pub(crate) fn of(InitialState { centre, closed }: &InitialState) -> Self {
        let tables = centre.tables();
        let mut ledger = Self::default();
        (ledger.clocks, ledger.previous_time) = (centre.clocks(), centre.now());
        ledger.settings = centre.settings().clone();
        ledger.closed = closed.clone();
        ledger.sites = tables.sites().map(|site| (site.id().clone(), site.state)).collect();
        let queues = tables.queues().map(|queue| (queue.id().clone(), (*queue.config).clone()));
        ledger.queues = queues.collect();
        for live in tables.contacts() {
            ledger.contacts.insert(live.id.clone(), contact_of(tables, live));
            if let Some(preferred) = &live.preferred {
                let preferred_agents = BTreeSet::from([preferred.agent.clone()]);
                ledger.preferred_agents.insert(live.id.clone(), preferred_agents);
            }
        }
        for source in tables.agents() {
            ledger.agents.insert(source.id().clone(), agent_of(tables, source));
            for wraps_up in &source.passed_on {
                let wrap_up = TransferWrapUp {
                    contact: wraps_up.contact.clone(),
                    agent: source.id().clone(),
                    medium: wraps_up.medium,
                    due: wraps_up.deadline.0,
                    ended_index: None,
                };
                ledger.transfer_wrap_ups.insert(wraps_up.token, wrap_up);
            }
        }
        ledger
    }
}

fn contact_of(tables: Tables<'_>, live: &contact::Contact) -> Contact {
    let with = |with: Engagement| AgentOffer {
        token: with.token,
        agent: tables.agent(with.agent).id().clone(),
    };
    let stage = match live.stage {
        contact::Stage::Scheduled { until } => Stage::Scheduled { until },
        contact::Stage::Queued => Stage::Queued,
        contact::Stage::Stranded { .. } => Stage::Stranded,
        contact::Stage::Offered { with: offer, .. } => Stage::Offered(with(offer)),
        contact::Stage::Accepted { with: offer, .. } => Stage::Accepted(with(offer)),
        contact::Stage::Connected { with: offer, .. } => Stage::Connected(with(offer)),
        contact::Stage::Held { with: offer, .. } => Stage::Held(with(offer)),
        contact::Stage::WrapUp { with: offer, .. } => Stage::WrapUp(with(offer)),
    };
    let past = live.past_offers.iter().map(|past| PastOffer {
        offer: AgentOffer { token: past.token, agent: past.agent.clone() },
        end: past.end,
        excluded_until: past.excluded_until.unwrap_or(LogTime(0)),
        may_be_waived: false,
    });
    // Once reached, a customer is treated as an inbound caller.
    let is_called = live.is_outgoing() && !live.stage.is_live();
    Contact {
        seq: live.seq.0,
        queue: tables.queue(live.queue).id().clone(),
        previous_queue: None,
        channel: if is_called { Channel::Outgoing } else { live.waits_as() },
        effective: live.effective,
        site: tables.site(live.site).id().clone(),
        requirements: live.requirements.clone(),
        step: live.step,
        spilled: live.spilled,
        entered: live.entered_queue,
        stage,
        due: live.stage.deadline().map_or(0, |deadline| deadline.0),
        wait_due: live.wait_deadline.0,
        past_offers: past.collect(),
    }
}

fn agent_of(tables: Tables<'_>, source: &agent::Agent) -> Agent {
    let id = source.id().clone();
    let config = AgentConfig {
        skills: source.skills().to_vec(),
        queues: source.queues().to_vec(),
        capacity: *source.capacity(),
        ..AgentConfig::new(id, source.name().clone(), source.home_site().clone())
    };
    let (presence, offline_due) = match &source.presence {
        agent::Presence::Offline => (Presence::Offline, 0),
        agent::Presence::Ready => (Presence::Ready, 0),
        agent::Presence::NotReady(_) => (Presence::NotReady, 0),
        agent::Presence::Unreachable { deadline, .. } => (Presence::Unreachable, deadline.0),
    };
    let mut load = [0; Medium::COUNT];
    let work = tables.work_of(source).map(|contact| contact.channel.medium());
    let wraps_up = source.passed_on.iter().map(|wrap_up| wrap_up.medium);
    work.chain(wraps_up).for_each(|medium| load[medium.index()] += 1);
    let session = source.session.map(|session| Session {
        epoch: session.epoch,
        site: tables.site(session.site).id().clone(),
        host: tables.site(session.host).id().clone(),
    });
    Agent {
        session,
        presence,
        break_pending: source.pending.is_some(),
        closed_media: source.closed_media,
        load,
        offline_due,
        ..Agent::new(config)
    }
}
