//! Invariants that hold after every command. The check scans the whole state and is meant for
//! tests.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::apply::settle::availability;
use crate::channel::Medium;
use crate::contact::{Contact, Stage};
use crate::features::dispatch;
use crate::roles::{Principal, Role, Roles};
use crate::state::centre::Centre;
use crate::state::matching::Availability;
use crate::{level, limits};

impl Centre {
    /// Checks all invariants, and describes the first violation.
    ///
    /// - The incremental state hash equals the hash of the whole state.
    /// - An agent's work is exactly the contacts engaged with that agent, and wrap-ups of
    ///   transferred contacts add to the load.
    /// - A contact has at most one agent, except for the open offers of a ring-all: up to 10, to
    ///   different agents, and only if the ingress supports them.
    /// - A queued contact is in exactly one place: a demand class or a preferred agent's list.
    /// - An agent who is disconnected, or whose site takes no offers, is unavailable in the
    ///   matcher.
    /// - Phones are at existing sites, an offline agent has no session phone, and an agent with a
    ///   previous phone has a call on it.
    /// - No waiting contact matches an available agent.
    /// - A contact that needs its ingress is not queued while the ingress is gone, and no contact
    ///   waits for an agent who is not on duty for it.
    /// - Derived counts agree with the contacts.
    /// - Every non-terminal stage has a deadline.
    /// - No certificate is listed twice or for a node, and an admin with a valid certificate
    ///   remains.
    /// - Each feature's own invariants hold.
    /// - The matcher's classes, lists and ranks follow from the current agents and contacts, so
    ///   that a restore reproduces them.
    pub fn check_invariants(&self) -> Result<(), String> {
        if self.state_hash() != self.recompute_state_hash() {
            return Err("the incremental hash differs from the full state hash".into());
        }
        self.check_agents()?;
        self.check_contacts()?;
        self.check_counts()?;
        self.check_certificate_subjects()?;
        dispatch::check_invariants(self)?;
        self.check_matcher_state()
    }

    fn check_agents(&self) -> Result<(), String> {
        for slot in self.agents.slots() {
            let agent = self.agents.get(slot);
            let mut load = [0u8; Medium::COUNT];
            let mut tokens = Vec::new();
            for contact in &agent.work {
                let contact = self.contacts.get(*contact);
                let Some(with) = contact.engagement_of(slot) else {
                    return Err(format!(
                        "{} holds {}, which is not assigned to that agent",
                        agent.id(),
                        contact.id
                    ));
                };
                load[contact.channel.medium().index()] += 1;
                tokens.push(with.token);
                let is_offered = match contact.stage {
                    Stage::Offered { .. } => true,
                    // The phone may outlive the session.
                    Stage::Accepted { .. } => !self.supports_level(level::AGENT_PHONES),
                    _ => false,
                };
                if is_offered && agent.live_session().is_none() {
                    return Err(format!(
                        "{} is offered {} but has no live session",
                        agent.id(),
                        contact.id
                    ));
                }
            }
            for transferred in &agent.passed_on {
                load[transferred.medium.index()] += 1;
                if self.transfer_wrap_ups.get(&transferred.token) != Some(&slot) {
                    return Err(format!(
                        "{}: wrap-up of {:?} is not tracked",
                        agent.id(),
                        transferred.token
                    ));
                }
            }
            if load != agent.load {
                return Err(format!("{}: load is {:?}, expected {load:?}", agent.id(), agent.load));
            }
            let mut phones = agent.phones().chain(agent.left_phone.as_deref());
            if phones.any(|phone| self.sites.find(phone.site.as_str()).is_none()) {
                return Err(format!("{}: phone has no site", agent.id()));
            }
            if agent.left_phone.is_some() && !self.has_call_or_offer(slot) {
                return Err(format!("{} released a phone but has no call", agent.id()));
            }
            if agent.session.is_none() && agent.session_phone.is_some() {
                return Err(format!("{} is offline but still has a phone", agent.id()));
            }
            if !tokens.is_sorted() {
                return Err(format!("{}: work is not in arrival order", agent.id()));
            }
            let takes_offers =
                agent.live_session().is_some_and(|session| self.session_takes_offers(session));
            let open = if takes_offers { agent.open_media() } else { crate::channel::Media::NONE };
            if self.matcher.availability_of(slot).media != open {
                return Err(format!("{}: the matcher's agent state is out of date", agent.id()));
            }
            if let Some(contact) = self.matcher.best_contact(slot, self.match_view()) {
                let contact = &self.contacts.get(contact).id;
                return Err(format!("{contact} is waiting although {} is available", agent.id()));
            }
        }
        Ok(())
    }

    fn check_contacts(&self) -> Result<(), String> {
        for slot in self.contacts.slots() {
            let contact = self.contacts.get(slot);
            let places = self.matcher.count_list_entries(slot, contact.place());
            let expected = usize::from(contact.stage == Stage::Queued);
            if places != expected {
                return Err(format!(
                    "{} is {} but appears in {places} waiting lists",
                    contact.id,
                    contact.stage.word()
                ));
            }
            check_parallel_offers(contact)?;
            for with in contact.engagements() {
                let work = &self.agents.get(with.agent).work;
                if work.iter().filter(|c| **c == slot).count() != 1 {
                    return Err(format!("{} is not listed exactly once by its agent", contact.id));
                }
            }
            let ends = contact.deadline().is_some()
                || matches!(contact.stage, Stage::Scheduled { .. }) && contact.review.is_some();
            if !ends {
                return Err(format!("{} is {} with no deadline", contact.id, contact.stage.word()));
            }
            if contact.stage == Stage::Queued {
                if let Some(choice) = self.matcher.best_agent(slot, self.match_view()) {
                    let agent = self.agents.get(choice.agent).id();
                    return Err(format!("{} is waiting although {agent} is available", contact.id));
                }
                if self.lacks_ingress(slot) {
                    return Err(format!("{} is waiting without an ingress", contact.id));
                }
                if let Some(agent) = self.matcher.waits_for(slot)
                    && !self.can_wait_for(contact, agent)
                {
                    let agent = self.agents.get(agent).id();
                    return Err(format!(
                        "{} is waiting for {agent}, who cannot take it",
                        contact.id
                    ));
                }
                if self.closed.find(&contact.id).is_some() {
                    return Err(format!("{} is both live and closed", contact.id));
                }
            }
        }
        Ok(())
    }

    fn check_counts(&self) -> Result<(), String> {
        for slot in self.queues.slots() {
            let queue = self.queues.get(slot);
            let all: Vec<_> = self.contacts.iter().filter(|c| c.queue == slot).collect();
            let in_line = all.iter().filter(|c| c.is_queued(self.feature_level)).count();
            if (queue.contacts as usize, queue.length as usize) != (all.len(), in_line) {
                return Err(format!("queue {}: counts are inconsistent", queue.id()));
            }
        }
        for slot in self.sites.slots() {
            let site = self.sites.get(slot);
            let engaged = self.contacts.iter().flat_map(Contact::engagements);
            if engaged.filter(|with| with.site == slot).count() != site.engaged as usize {
                return Err(format!("site {}: engaged count is inconsistent", site.id()));
            }
        }
        let mut numbers = BTreeSet::new();
        if !self.contacts.iter().all(|c| numbers.insert(c.seq)) {
            return Err("two contacts have the same sequence number".into());
        }
        Ok(())
    }

    fn check_certificate_subjects(&self) -> Result<(), String> {
        for subject in self.subjects.iter() {
            let listed = subject.certificates.iter().map(|certificate| certificate.serial);
            let revoked = subject.unlisted.iter().flat_map(|unlisted| unlisted.revoked.clone());
            let mut serials = BTreeSet::new();
            if !listed.chain(revoked).all(|serial| serials.insert(serial)) {
                return Err(format!("{}: a certificate is listed twice", subject.id));
            }
            if subject.id.as_str().starts_with("node-") {
                return Err(format!("{} must not have listed certificates", subject.id));
            }
        }
        let admin = Roles::of(&[Role::Admin]);
        let is_admin = |p: &Principal| p.roles.any_of(admin) && !self.is_revoked(&p.id);
        if self.cluster.is_some() && !self.principals.iter().any(is_admin) {
            return Err("no admin has a valid certificate".into());
        }
        Ok(())
    }

    fn check_matcher_state(&self) -> Result<(), String> {
        for slot in self.agents.slots() {
            let agent = self.agents.get(slot);
            let (class, stands) = match agent.live_session() {
                Some(session) => {
                    let takes_offers = self.session_takes_offers(session);
                    let standing = availability(
                        agent,
                        takes_offers,
                        self.supports_level(level::LOAD_BALANCING),
                    );
                    (Some(self.supply_key(slot)), standing)
                }
                None => (None, Availability::default()),
            };
            if self.matcher.supply_key_of(slot) != class.as_ref() {
                return Err(format!("{} is in the wrong routing class", agent.id()));
            }
            if self.matcher.availability_of(slot) != stands {
                return Err(format!(
                    "{} is at the wrong position in its routing class",
                    agent.id()
                ));
            }
        }
        for slot in self.contacts.slots() {
            let contact = self.contacts.get(slot);
            if contact.stage != Stage::Queued {
                continue;
            }
            let preferred = contact.preferred.as_ref();
            let line = preferred.and_then(|p| self.agents.find(p.agent.as_str()));
            if self.matcher.waits_for(slot) != line {
                return Err(format!("{} is in the wrong waiting line", contact.id));
            }
            let class = preferred.is_none().then(|| self.demand_key(contact));
            if self.matcher.demand_key_of(slot) != class.as_ref() {
                return Err(format!("{} is in the wrong routing class", contact.id));
            }
        }
        Ok(())
    }
}

fn check_parallel_offers(contact: &Contact) -> Result<(), String> {
    if contact.parallel_offers.is_empty() {
        return Ok(());
    }
    if !contact.can_ring_all || !matches!(contact.stage, Stage::Offered { .. }) {
        return Err(format!("{} is {} with parallel offers", contact.id, contact.stage.word()));
    }
    let count = contact.engagements().count();
    let agents: BTreeSet<_> = contact.engagements().map(|with| with.agent).collect();
    let tokens: BTreeSet<_> = contact.engagements().map(|with| with.token).collect();
    if count > usize::from(limits::RING_ALL_MAX) || [agents.len(), tokens.len()] != [count; 2] {
        return Err(format!("{} has too many or duplicate offers", contact.id));
    }
    Ok(())
}
