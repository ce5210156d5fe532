//! Brute-force matching as specified in `acd::matching`: every agent is compared with every
//! contact.
//!
//! Agents who gained capacity since the last matching go first, longest idle first, and each takes
//! contacts while there are any. Then come the contacts that started waiting or whose demand
//! changed, in queue order.

use acd::channel::{Media, Medium};
use acd::config::{Grade, Requirement, SitePolicy, Strategy};
use acd::event::{OfferReason, SiteChoice, SiteState};
use acd::ids::{AgentId, ContactId, QueueId, SiteId};

use super::Model;
use super::entities::{Agent, Contact, Eligibility, Stage};

/// How well an agent matches a waiting contact, by routing step, grade, site and skill. A smaller
/// value is a better match.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Fit {
    step: usize,
    grade: Grade,
    remote: bool,
    /// The sum of the agent's skill levels, negated so that more skill sorts first. Zero unless the
    /// queue's strategy is most skilled.
    skill: i32,
}

/// An available agent who is eligible for the contact being routed, with the values by which such
/// agents are ranked.
#[derive(Clone)]
struct Candidate {
    fit: Fit,
    /// The agent's rank among equally qualified agents; smaller is better. Compares the number of
    /// current contacts, then the queue strategy's metric (such as occupancy), then the order of
    /// becoming idle.
    key: (u8, u64, u64),
    agent: AgentId,
    site: SiteId,
}

/// The state that a queue's site policy keeps between offers in order to distribute contacts across
/// sites.
enum SitePolicyState {
    Nothing,
    Credits(Vec<(SiteId, i64)>),
    Current(SiteId),
}

impl Model {
    pub fn settle(&mut self) {
        self.withdraw_duplicate_callbacks();
        loop {
            let freed = self.take_newly_available();
            if freed.is_empty() && self.to_match.is_empty() {
                break;
            }
            for agent in freed {
                while let Some(contact) = self.best_contact(&agent) {
                    self.offer_to_best(&contact);
                }
            }
            let mut waiting = std::mem::take(&mut self.to_match);
            waiting.retain(|id| self.contacts.contains_key(id));
            waiting.sort_by_key(|id| self.c(id).queue_position());
            for contact in waiting {
                if self.c(&contact).stage == Stage::Queued {
                    self.offer_to_best(&contact);
                }
            }
        }
        for site in self.sites_by_seq() {
            if self.contacts.values().any(|contact| self.drain_covers(&site, contact)) {
                continue;
            }
            if self.feature_level >= 7
                && let Some(drain) = &mut self.sm(&site).drain
            {
                drain.finished = true;
            }
            if self.sites[&site].state == SiteState::Draining {
                self.set_site_state(&site, SiteState::Drained);
            }
        }
    }

    fn offer_to_best(&mut self, contact: &ContactId) {
        let Some((agent, reason, memory)) = self.best_agent(contact) else { return };
        if self.hold_if_on_call(contact) {
            return;
        }
        let queue = self.c(contact).queue.clone();
        match memory {
            SitePolicyState::Nothing => {}
            SitePolicyState::Credits(credits) => self.qm(&queue).credits = credits,
            SitePolicyState::Current(site) => self.qm(&queue).current_site = Some(site),
        }
        self.offer(contact, &agent, reason);
    }

    /// Returns the agents who have gained free capacity since contacts were last matched, longest
    /// idle first. Contacts that were waiting for a preferred agent who is now absent are opened to
    /// other agents.
    fn take_newly_available(&mut self) -> Vec<AgentId> {
        self.release_previous_phones();
        for agent in self.agents_by_seq() {
            let wants = |c: &Contact| {
                let wanted = c.preferred.as_ref().is_some_and(|(who, _)| *who == agent);
                wanted && c.stage == Stage::Queued && !self.can_wait_for(&agent, &c.id)
            };
            for contact in self.select_contacts(wants, Contact::queue_position) {
                self.start_waiting(&contact);
            }
        }
        let mut freed = Vec::new();
        for id in self.agents_by_seq() {
            let agent = &self.agents[&id];
            let sees = agent.works_at().map(|site| {
                (eligibility(agent, site, self.only_site(agent).cloned()), self.free_media(agent))
            });
            let before = match (&agent.last_matched, &sees) {
                (Some((was, media)), Some((is, _))) if was == is => *media,
                _ => Media::NONE,
            };
            if sees.as_ref().is_some_and(|(_, media)| media.iter().any(|m| !before.contains(m))) {
                freed.push((agent.idle, id.clone()));
            }
            self.am(&id).last_matched = sees;
        }
        freed.sort();
        freed.into_iter().map(|(_, id)| id).collect()
    }

    /// Returns whether the agents at `site` may be offered only contacts from that same site,
    /// because it is returning to service, or is lost but can be relayed.
    pub fn is_local_only(&self, site: &SiteId) -> bool {
        self.feature_level >= 5 && matches!(self.sites[site].state, SiteState::Returning { .. })
            || self.can_be_relayed(site)
    }

    /// Returns the only site whose contacts an agent may be offered, if there is such a restriction.
    fn only_site<'a>(&self, agent: &'a Agent) -> Option<&'a SiteId> {
        agent.hosted_at().filter(|host| self.is_local_only(host))
    }

    pub fn can_be_relayed(&self, site: &SiteId) -> bool {
        let site = self.sites.get(site);
        self.feature_level >= 5
            && site.is_some_and(|it| it.state == SiteState::Lost && it.drain.is_none())
    }

    /// Returns the media for which an agent can take another offer now.
    pub fn free_media(&self, agent: &Agent) -> Media {
        let Some(site) = agent.hosted_at().filter(|_| !self.is_off_duty(agent)) else {
            return Media::NONE;
        };
        let ready = agent.presence == super::entities::Presence::Ready && agent.pending.is_none();
        let node = agent.session.as_ref().and_then(|session| self.nodes.get(&session.node));
        let is_behind =
            self.sites[site].state == SiteState::Lost && node.is_none_or(|node| node.site == *site);
        let serves_locally = self.is_local_only(site) && !self.sites[site].silent && !is_behind;
        if !ready || !(self.sites[site].state.takes_offers() || serves_locally) {
            return Media::NONE;
        }
        let (load, capacity) = (self.load_of(&agent.config.id), &agent.config.capacity);
        let has_room = |medium: Medium| {
            let others = Medium::ALL.into_iter().filter(|busy| *busy != medium);
            load[medium as usize] < capacity.max[medium as usize]
                && others
                    .filter(|busy| load[*busy as usize] > 0)
                    .all(|busy| capacity.interruptible_by[busy as usize].contains(medium))
        };
        let is_taken = self.is_phone_taken(&agent.config.id) || self.drained_pbx(agent).is_some();
        let is_closed =
            |m: &Medium| agent.closed_media.contains(*m) || *m == Medium::Voice && is_taken;
        let free = Medium::ALL.into_iter().filter(|m| !is_closed(m) && agent.is_equipped_for(*m));
        free.filter(|m| has_room(*m)).fold(Media::NONE, Media::with)
    }

    /// Returns how well an agent at `site` fits a contact, or `None` if the agent is not eligible.
    fn fit(&self, contact: &Contact, agent: &Agent, site: &SiteId) -> Option<Fit> {
        let config = &self.queues[&contact.queue].config;
        let local_first = matches!(config.site_policy, SitePolicy::LocalFirst { .. });
        if self.needs_failed_link(contact, site) {
            return None;
        }
        if self.only_site(agent).is_some_and(|only| contact.site != *only) {
            return None;
        }
        let remote = local_first && contact.site != *site;
        if remote && !contact.spilled {
            return None;
        }
        // Returns the sum of levels if all requirements are met.
        let meets = |list: &[Requirement]| {
            let levels = list.iter().map(|r| agent.level(&r.skill).filter(|held| *held >= r.level));
            levels.map(|level| level.map(|l| i32::from(l.get()))).sum::<Option<i32>>()
        };
        let own = meets(&contact.requirements)?;
        for (number, step) in config.steps.iter().enumerate().take(contact.step + 1) {
            let is_site_allowed = step.sites.is_empty() || step.sites.contains(site);
            let extra = || step.extra_queues.iter().filter_map(|queue| agent.grade(queue)).min();
            let grade = agent.grade(&contact.queue).or_else(extra);
            if let (true, Some(grade), Some(sum)) = (is_site_allowed, grade, meets(&step.skills)) {
                let skill = if config.strategy == Strategy::MostSkilled { -(own + sum) } else { 0 };
                return Some(Fit { step: number, grade, remote, skill });
            }
        }
        None
    }

    fn key(&self, queue: &QueueId, agent: &Agent) -> (u8, u64, u64) {
        let load =
            if self.feature_level < 3 { 0 } else { self.load_of(&agent.config.id).iter().sum() };
        let value = match self.queues[queue].config.strategy {
            Strategy::LongestIdle | Strategy::MostSkilled => agent.idle,
            Strategy::LeastOccupied => u64::from(agent.occupancy_ppm),
            Strategy::RoundRobin => agent.last_offer,
        };
        (load, value, agent.idle)
    }

    fn reason(
        &self,
        queue: &QueueId,
        fit: Fit,
        key: (u8, u64, u64),
        site: SiteChoice,
    ) -> OfferReason {
        let strategy = self.queues[queue].config.strategy;
        let key = if strategy == Strategy::MostSkilled { (-fit.skill) as u64 } else { key.1 };
        let (step, grade) = (fit.step as u8, fit.grade);
        OfferReason { preferred: false, step, grade, site, strategy, key }
    }

    pub fn reason_preferred(&self, contact: &Contact, agent: &Agent) -> OfferReason {
        OfferReason {
            preferred: true,
            step: contact.step as u8,
            grade: agent.grade(&contact.queue).unwrap_or(Grade::NAMED),
            site: SiteChoice::Any,
            strategy: Strategy::LongestIdle,
            key: agent.idle,
        }
    }

    fn local_choice(&self, queue: &QueueId, fit: Fit) -> SiteChoice {
        match (&self.queues[queue].config.site_policy, fit.remote) {
            (SitePolicy::LocalFirst { .. }, false) => SiteChoice::Local,
            (SitePolicy::LocalFirst { .. }, true) => SiteChoice::Spilled,
            _ => SiteChoice::Any,
        }
    }

    /// Returns the best contact for an available agent, by queue grade, effective arrival and
    /// sequence number.
    fn best_contact(&self, agent: &AgentId) -> Option<ContactId> {
        let agent = &self.agents[agent];
        let site = agent.works_at()?;
        let media = self.free_media(agent);
        let mut best: Option<((Grade, i64, u64), ContactId)> = None;
        for contact in self.contacts.values() {
            let waits = contact.stage == Stage::Queued;
            let excluded = contact.excludes(&agent.config.id, self.now);
            if !waits || excluded || !media.contains(contact.channel.medium()) {
                continue;
            }
            let grade = match &contact.preferred {
                Some((wanted, _)) if *wanted == agent.config.id => {
                    agent.grade(&contact.queue).unwrap_or(Grade::NAMED)
                }
                Some(_) => continue,
                None => {
                    let Some(fit) = self.fit(contact, agent, site) else { continue };
                    fit.grade
                }
            };
            let rank = (grade, contact.effective_arrival, contact.seq);
            if best.as_ref().is_none_or(|(least, _)| rank < *least) {
                best = Some((rank, contact.id.clone()));
            }
        }
        best.map(|(_, contact)| contact)
    }

    /// Returns the best available agent for a waiting contact, the reason for the choice, and the
    /// site policy's updated state. The contact's preferred agent comes first; otherwise agents
    /// rank by routing step, grade, site and the queue's strategy.
    fn best_agent(&self, contact: &ContactId) -> Option<(AgentId, OfferReason, SitePolicyState)> {
        let contact = self.c(contact);
        let medium = contact.channel.medium();
        if let Some((wanted, _)) = &contact.preferred {
            let agent = &self.agents[wanted];
            let free = self.free_media(agent).contains(medium);
            let reason = self.reason_preferred(contact, agent);
            return free.then(|| (wanted.clone(), reason, SitePolicyState::Nothing));
        }
        let mut candidates: Vec<Candidate> = Vec::new();
        for agent in self.agents.values() {
            let id = &agent.config.id;
            if let Some(site) = agent.works_at()
                && self.free_media(agent).contains(medium)
                && !contact.excludes(id, self.now)
                && let Some(fit) = self.fit(contact, agent, site)
            {
                let key = self.key(&contact.queue, agent);
                candidates.push(Candidate { fit, key, agent: id.clone(), site: site.clone() });
            }
        }
        // Step and grade take precedence over the site.
        let best_rank = candidates.iter().map(|c| (c.fit.step, c.fit.grade)).min()?;
        candidates.retain(|c| (c.fit.step, c.fit.grade) == best_rank);
        let (site, choice, memory) = self.choose_site(&contact.queue, &candidates);
        if let Some(site) = &site {
            candidates.retain(|c| c.site == *site);
        }
        let best = candidates.into_iter().min_by_key(|c| (c.fit, c.key))?;
        let choice = choice.unwrap_or_else(|| self.local_choice(&contact.queue, best.fit));
        let reason = self.reason(&contact.queue, best.fit, best.key, choice);
        Some((best.agent, reason, memory))
    }

    /// Applies the queue's site policy to choose the site whose `candidates` get the offer. Returns
    /// the site (`None` if the policy does not choose one), the reason and the policy's updated
    /// state.
    fn choose_site(
        &self,
        queue: &QueueId,
        candidates: &[Candidate],
    ) -> (Option<SiteId>, Option<SiteChoice>, SitePolicyState) {
        let queue = &self.queues[queue];
        // Free capacity is measured among the least-loaded agents only.
        let least = candidates.iter().map(|c| c.key.0).min();
        let by_room = matches!(queue.config.site_policy, SitePolicy::FreeCapacity { .. });
        let counts = |c: &&Candidate| !by_room || Some(c.key.0) == least;
        let free_at =
            |site: &SiteId| candidates.iter().filter(counts).filter(|c| c.site == *site).count();
        let mut sites: Vec<SiteId> =
            candidates.iter().filter(counts).map(|c| c.site.clone()).collect();
        sites.sort();
        sites.dedup();
        match &queue.config.site_policy {
            SitePolicy::Any | SitePolicy::LocalFirst { .. } => {
                (None, None, SitePolicyState::Nothing)
            }
            SitePolicy::Shares(shares) => {
                // Each listed site with an available agent is credited its share. The site with the
                // most credit is chosen and debited the total.
                let free: Vec<&(SiteId, u32)> =
                    shares.iter().filter(|(site, _)| sites.contains(site)).collect();
                if free.is_empty() {
                    // No listed site has an available agent, so use the first other site.
                    return (
                        sites.first().cloned(),
                        Some(SiteChoice::Any),
                        SitePolicyState::Nothing,
                    );
                }
                let mut credits = queue.credits.clone();
                for (site, share) in &free {
                    match credits.iter_mut().find(|(s, _)| s == site) {
                        Some((_, credit)) => *credit += i64::from(*share),
                        None => credits.push((site.clone(), i64::from(*share))),
                    }
                }
                credits.sort();
                let of = |site: &SiteId| {
                    credits.iter().find(|(s, _)| s == site).map_or(0, |(_, credit)| *credit)
                };
                let most = free.iter().map(|(site, _)| of(site)).max().unwrap_or(0);
                let chosen = free.iter().map(|(site, _)| site).filter(|s| of(s) == most).min();
                let chosen = chosen.cloned().expect("one candidate has the largest deficit");
                let total: i64 = free.iter().map(|(_, share)| i64::from(*share)).sum();
                for (site, credit) in &mut credits {
                    if *site == chosen {
                        *credit -= total;
                    }
                }
                (Some(chosen), Some(SiteChoice::Share), SitePolicyState::Credits(credits))
            }
            SitePolicy::FreeCapacity { hysteresis } => {
                let most = sites.iter().map(free_at).max().unwrap_or(0);
                let first = sites.iter().find(|site| free_at(site) == most).cloned();
                // Keep the current site until another has at least `hysteresis` more available
                // agents.
                let more = (*hysteresis).max(1) as usize;
                let retained = queue
                    .current_site
                    .clone()
                    .filter(|site| sites.contains(site) && free_at(site) + more > most);
                let chosen = retained.or(first).expect("there are candidates");
                (
                    Some(chosen.clone()),
                    Some(SiteChoice::FreeCapacity),
                    SitePolicyState::Current(chosen),
                )
            }
        }
    }
}

fn eligibility(agent: &Agent, site: &SiteId, local_only: Option<SiteId>) -> Eligibility {
    let mut queues: Vec<_> = agent.queues().iter().map(|a| (a.queue.clone(), a.grade)).collect();
    let mut skills = agent.config.skills.clone();
    queues.sort();
    skills.sort();
    Eligibility { site: site.clone(), local_only, queues, skills, capacity: agent.config.capacity }
}
