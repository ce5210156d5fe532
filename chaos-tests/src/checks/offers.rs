//! I3: no offer exceeds an agent's capacity. I11: no offer starts or times out in violation of the
//! routing rules.

use acd::channel::{Channel, Medium};
use acd::command::{Command, ContactCommand};
use acd::config::{Assignment, Capacity, Requirements, SitePolicy};
use acd::event::{AgentEvent, ContactEvent, Event, OfferEnd, OfferReason, SiteState};
use acd::ids::{AgentId, ContactId, QueueId, SiteId};
use acd::record::Outcome;

use super::entities::{Agent, Contact, Presence, Stage};
use super::fencing::is_no_answer_report;
use super::ledger::{self, Ledger};
use super::{Bounds, Findings, Verdict};
use crate::history::{AgreedLog, AppliedEntry, History};

/// Checks that no offer exceeds an agent's capacity (invariant I3).
pub(super) fn check_capacity(log: &AgreedLog) -> Verdict {
    let mut findings = Findings::default();
    ledger::replay(log, |ledger, entry, event| {
        let Some(Event::Contact { contact: id, what: ContactEvent::Offered { agent, .. } }) = event
        else {
            return;
        };
        let (Some(contact), Some(free)) = (ledger.contacts.get(id), ledger.agents.get(agent))
        else {
            findings.report_at_index(entry.index, || {
                format!("{id} was offered to the unknown agent {agent}")
            });
            return;
        };
        let (medium, load) = (contact.channel.medium(), free.load);
        let is_chosen =
            !ledger.is_external_consult(id) && !ledger.completes_transfer(entry, id, agent);
        if is_chosen && !has_capacity(&free.config.capacity, medium, load) {
            findings.report_at_index(entry.index, || {
                format!("{id} ({medium:?}) was offered to {agent}, who had {load:?} already")
            });
        }
    });
    findings.verdict()
}

fn has_capacity(capacity: &Capacity, medium: Medium, load: [u8; Medium::COUNT]) -> bool {
    let others = Medium::ALL.into_iter().filter(|other| *other != medium);
    let mut busy = others.filter(|other| load[other.index()] > 0);
    load[medium.index()] < capacity.max[medium.index()]
        && busy.all(|other| capacity.interruptible_by[other.index()].contains(medium))
}

/// Checks that no offer starts or times out in violation of the routing rules (invariant I11).
pub(super) fn check_routing_rules(history: &History, log: &AgreedLog, bounds: Bounds) -> Verdict {
    let mut findings = Findings::default();
    let mut before = None;
    ledger::replay(log, |ledger, entry, event| {
        let now = ledger.clocks;
        let Some(event) = event else {
            if let Some((index, earlier)) = before.replace((entry.index, now)) {
                let counted = now.gaps.0 - earlier.gaps.0;
                let passed = now.now.since(earlier.now).0;
                let leaderless = leaderless_time(history, (index, entry.index), passed);
                if leaderless > counted + bounds.leaderless {
                    findings.report_at_index(entry.index, || {
                        format!("the log excludes {counted} ms of {leaderless} ms without a leader")
                    });
                }
            }
            return;
        };
        let verdict = match event {
            Event::Contact { contact, what: ContactEvent::Offered { .. } } => {
                check_offer(ledger, entry, contact, event)
            }
            Event::Contact { contact, what } => check_timeout(ledger, entry, contact, what),
            Event::Agent { agent, what: AgentEvent::Offline } => check_offline(ledger, agent),
            _ => Ok(()),
        };
        if let Err(why) = verdict {
            findings.report_at_index(entry.index, || why);
        }
    });
    findings.verdict()
}

/// Returns how much of `elapsed`, the log time between the entries at indexes `before` and `after`,
/// had no possible leader. That time must not count towards timeouts.
///
/// Entries are stamped when written, so the interval lies between the two writes, regardless of
/// when or where they commit. Log time may run slower than real time (a slow clock) or stop (the
/// whole cluster is down), so the result is scaled to `elapsed`. Log time never runs faster for
/// long: a jump means that the clock was set, and counts as a gap.
fn leaderless_time(history: &History, (before, after): (u64, u64), elapsed: u64) -> u64 {
    let written = |index| history.written_at.get(&index).copied();
    let (Some(start), Some(ended)) = (written(before), written(after)) else { return 0 };
    let within = |(from, to): &(u64, u64)| (*to).min(ended).saturating_sub((*from).max(start));
    let leaderless: u64 = history.leaderless.iter().map(within).sum();
    let all = ended.saturating_sub(start);
    if elapsed >= all { leaderless } else { leaderless * elapsed / all }
}

fn check_offer(
    ledger: &Ledger,
    entry: &AppliedEntry,
    id: &ContactId,
    event: &Event,
) -> Result<(), String> {
    let Event::Contact { what, .. } = event else { return Ok(()) };
    let ContactEvent::Offered { agent: agent_id, site, queue, deadline, reason, .. } = what else {
        return Ok(());
    };
    let (Some(contact), Some(agent)) = (ledger.contacts.get(id), ledger.agents.get(agent_id))
    else {
        return Err(format!("{id} or {agent_id} does not exist"));
    };
    let refuse = |why: &str| Err(format!("{id} was offered to {agent_id}: {why}"));
    if contact.stage != Stage::Queued {
        return refuse(&format!("the contact is {}", contact.stage.name()));
    }
    if contact.queue != *queue {
        return refuse(&format!("the contact waits in {}, not {queue}", contact.queue));
    }
    if ledger.completes_transfer(entry, id, agent_id) {
        return Ok(());
    }
    if contact.channel == Channel::Outgoing {
        let is_present = matches!(agent.presence, Presence::Ready | Presence::NotReady);
        return if is_present { Ok(()) } else { refuse("the calling agent is not logged in") };
    }
    if agent.presence != Presence::Ready || agent.break_pending {
        return refuse(&format!(
            "the agent is {:?}, pending: {}",
            agent.presence, agent.break_pending
        ));
    }
    let Some(host) = agent.session.as_ref().filter(|it| it.site == *site).map(|it| &it.host) else {
        return refuse("the agent does not work at that site");
    };
    if ledger.off_duty.contains(site) {
        return refuse("the site's agents are off duty");
    }
    let takes_offer = match ledger.sites.get(host) {
        Some(SiteState::Returning { .. } | SiteState::Lost) => contact.site == *host,
        state => state == Some(&SiteState::Active),
    };
    if !takes_offer {
        return refuse(&format!("site {host} is {:?}", ledger.sites.get(host)));
    }
    if agent.closed_media.contains(contact.channel.medium()) {
        return refuse("the agent does not take that medium");
    }
    let mut binding = contact.past_offers.iter().filter(|past| !past.may_be_waived);
    if binding.any(|past| ledger.clocks.now < past.excluded_until && past.offer.agent == *agent_id)
    {
        return refuse("the agent is in a cool-down for the contact");
    }
    let timeout = ledger.queues.get(queue).map(|config| config.offer_timeout.0);
    if timeout.is_none_or(|timeout| deadline.0 != ledger.attended() + timeout) {
        return refuse(&format!("{deadline:?} is not {timeout:?} from {}", ledger.attended()));
    }
    if reason.preferred {
        let wished =
            ledger.preferred_agents.get(id).is_some_and(|preferred| preferred.contains(agent_id));
        return if wished { Ok(()) } else { refuse("the contact did not request this agent") };
    }
    if is_eligible(ledger, contact, agent, site, reason) {
        Ok(())
    } else {
        refuse("the agent does not match the contact")
    }
}

/// Returns whether the agent is eligible for the contact at the routing step that the offer names.
fn is_eligible(
    ledger: &Ledger,
    contact: &Contact,
    agent: &Agent,
    site: &SiteId,
    reason: &OfferReason,
) -> bool {
    let Some(config) = ledger.queues.get(&contact.queue) else { return false };
    let Some(step) = config.steps.get(usize::from(reason.step)) else { return false };
    let serves = |queue: &QueueId| agent.queues().iter().any(|a: &Assignment| a.queue == *queue);
    let meets = |needed: &Requirements| {
        needed.iter().all(|r| {
            agent.config.skills.iter().any(|(id, level)| *id == r.skill && *level >= r.level)
        })
    };
    let local = matches!(config.site_policy, SitePolicy::LocalFirst { .. });
    reason.step <= contact.step
        && (serves(&contact.queue) || step.extra_queues.iter().any(serves))
        && (step.sites.is_empty() || step.sites.contains(site))
        && meets(&step.skills)
        && meets(&contact.requirements)
        && (!local || contact.spilled || contact.site == *site)
}

/// Checks that a contact event caused by a timeout did not occur before its deadline.
fn check_timeout(
    ledger: &Ledger,
    entry: &AppliedEntry,
    id: &ContactId,
    event: &ContactEvent,
) -> Result<(), String> {
    let Some(contact) = ledger.contacts.get(id) else { return Ok(()) };
    let is_reported = |token| {
        let mut answered = entry.submissions.iter().zip(&entry.results).filter(|(_, a)| a.is_ok());
        answered.any(|(submission, _)| is_no_answer_report(&submission.command, id, token))
    };
    let due = match event {
        ContactEvent::OfferEnded { token, end: OfferEnd::Rona, .. } if is_reported(*token) => {
            return Ok(());
        }
        ContactEvent::OfferEnded { end: OfferEnd::Rona | OfferEnd::BridgeTimeout, .. } => {
            contact.due
        }
        ContactEvent::Overflowed { cause, .. }
        | ContactEvent::BecameCallback { cause: Some(cause) }
            if *cause == acd::event::OverflowCause::WaitedTooLong =>
        {
            contact.wait_due
        }
        ContactEvent::Closed(record) => match record.outcome {
            Outcome::Orphaned if is_claimed_connected(contact, entry, id) => return Ok(()),
            // A rescue callback has one attempt, which an operator may end early.
            Outcome::LostIngress
                if contact.channel == Channel::Callback
                    && ledger::has_event(entry, id, |it| {
                        matches!(it, ContactEvent::OfferEnded { .. })
                    }) =>
            {
                return Ok(());
            }
            Outcome::LostIngress | Outcome::Orphaned => contact.due,
            Outcome::WaitedTooLong => contact.wait_due,
            _ => return Ok(()),
        },
        _ => return Ok(()),
    };
    let attended = ledger.attended();
    if attended < due {
        let early = due - attended;
        return Err(format!(
            "{event:?} happened to {id} {early} ms early, excluding leaderless time"
        ));
    }
    Ok(())
}

/// Returns whether an ingress claims that the customer is in a conversation although the offer
/// ended before the bridge was reported. Such a contact must not be offered again.
fn is_claimed_connected(contact: &Contact, entry: &AppliedEntry, id: &ContactId) -> bool {
    use OfferEnd::{AgentLost, BridgeTimeout, IngressLost};
    let claims = entry.submissions.iter().filter_map(|submission| match &submission.command {
        Command::Contact(ContactCommand::Reattach { contacts }) => Some(contacts),
        _ => None,
    });
    let mut matching = claims.flatten().filter(|held| held.contact == *id);
    matching.any(|held| {
        contact.past_offers.iter().any(|past| {
            Some(past.offer.token) == held.token
                && matches!(past.end, AgentLost | BridgeTimeout | IngressLost)
        })
    })
}

fn check_offline(ledger: &Ledger, agent: &AgentId) -> Result<(), String> {
    let due = ledger.agents.get(agent).map_or(0, |agent| agent.offline_due);
    if ledger.attended() < due {
        return Err(format!("{agent} went offline before the reconnection deadline"));
    }
    Ok(())
}
