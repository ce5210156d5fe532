//! Sites.

use acd::command::SiteCommand;
use acd::config::{ReturnMode, SiteConfig, SitePolicy};
use acd::event::{Alarm, Event, ObjectKind, OfferEnd, OverflowCause, SiteState};
use acd::ids::{NodeId, PrincipalId, Revision, SiteId};
use acd::limits;
use acd::metrics::Block;
use acd::record::Outcome as Ending;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::site::{Drain, NodeRole};
use acd::time::Millis;

use super::config::{check_revision, check_unused, within};
use super::entities::{Agent, Contact, Site, Stage};
use super::{Model, Outcome};

impl Model {
    pub fn site_command(&mut self, command: SiteCommand) -> Outcome {
        let off_duty = matches!(command, SiteCommand::DrainOffDuty { .. });
        match command {
            SiteCommand::Put { config, expected } => {
                let config = config.normalise()?;
                let id = config.id.clone();
                let old = self.sites.get(&id).map(|s| s.revision);
                check_revision(id.as_str(), expected, old)?;
                if old.is_some() {
                    let site = self.sm(&id);
                    site.config = config;
                    site.revision += 1;
                } else {
                    self.new_site(config);
                }
                self.emit_revised(ObjectKind::Site, id.as_str(), old.unwrap_or(0) + 1)
            }
            SiteCommand::Delete { site, expected } => self.delete_site(&site, expected),
            SiteCommand::AddNode { site } => {
                self.find_site(&site)?;
                Ok(Reply::NodeAdded { node: self.new_node(&site, NodeRole::Voter, None) })
            }
            SiteCommand::IssueToken { hash, site, role, ttl } => {
                self.issue_token(hash, site, role, ttl)
            }
            SiteCommand::IssueReplacementToken { hash, node, ttl } => {
                self.issue_replacement_token(hash, node, ttl)
            }
            SiteCommand::IssueSiteToken { .. }
            | SiteCommand::RedeemSiteToken { .. }
            | SiteCommand::AnnounceAddress { .. } => {
                unreachable!("site tokens and announced addresses are tested separately")
            }
            SiteCommand::RevokeToken { token } => self.revoke_token(token),
            SiteCommand::RedeemToken { hash, key, incarnation, address } => {
                self.redeem_token(hash, (key, incarnation), address)
            }
            SiteCommand::SetNodeRole { node, role, fewer, expected } => {
                self.set_node_role(node, role, fewer, expected)
            }
            SiteCommand::RetireNode { node, fewer, expected } => {
                self.retire_node(node, fewer, expected)
            }
            SiteCommand::KeepNode { node, expected } => self.keep_node(node, expected),
            SiteCommand::MoveNode { node, address, expected } => {
                self.move_node(node, address, expected)
            }
            SiteCommand::RemoveNode { node } => self.remove_node(node),
            SiteCommand::NodeLost { node } => self.lose_node(node).map(|()| Reply::Done),
            SiteCommand::Suspect { site } => {
                let was = self.find_site(&site)?.state;
                self.sm(&site).silent = true;
                if was == SiteState::Active {
                    self.enter_state(&site, SiteState::Suspect);
                }
                Ok(Reply::Done)
            }
            SiteCommand::Heard { site } => {
                let was = self.find_site(&site)?.state;
                self.sm(&site).silent = false;
                if was == SiteState::Suspect {
                    self.enter_state(&site, SiteState::Active);
                }
                Ok(Reply::Done)
            }
            SiteCommand::Lost { site } => {
                if self.find_site(&site)?.state != SiteState::Lost {
                    self.lose_site(&site);
                }
                Ok(Reply::Done)
            }
            SiteCommand::CaughtUp { site } => self.on_caught_up(&site),
            SiteCommand::Rescue { site, expected }
                if self.feature_level >= 6
                    && self.sites.get(&site).is_some_and(|it| {
                        it.state != SiteState::Lost && !it.silent && it.drain.is_none()
                    }) =>
            {
                self.check_site_state(&site, expected, |_| true)?;
                self.emit_site_revised(&site)
            }
            SiteCommand::DeclareLost { site, expected }
            | SiteCommand::Rescue { site, expected } => {
                self.check_site_state(&site, expected, |state| {
                    state != SiteState::Lost || self.feature_level >= 3
                })?;
                let gone = self.lost_connectors_of(&site);
                if self.sites[&site].state != SiteState::Lost {
                    self.lose_site(&site);
                }
                self.release_calls(&gone);
                if self.feature_level >= 3 {
                    let soon = self.now.plus(limits::CALLBACKS_LEFT_AFTER);
                    self.sm(&site).calls_over = Some(soon);
                }
                self.emit_site_revised(&site)
            }
            SiteCommand::Drain { site, deadline, expiry, callback, force, expected }
            | SiteCommand::DrainOffDuty { site, deadline, expiry, callback, force, expected } => {
                within(deadline, 1)?;
                within(expiry, 1)?;
                self.check_site_state(&site, expected, |state| {
                    matches!(
                        state,
                        SiteState::Active | SiteState::Suspect | SiteState::Returning { .. }
                    )
                })?;
                let (deadline, expiry) = (self.now.plus(deadline), self.now.plus(expiry));
                let (deadline_passed, expired) = (false, false);
                let has_pbx = self.feature_level >= 7 && self.had_connector(&site);
                self.sm(&site).drain = Some(Drain {
                    deadline,
                    expiry,
                    callback,
                    force,
                    deadline_passed,
                    expired,
                    off_duty,
                    finished: false,
                    has_pbx,
                });
                self.enter_state(&site, SiteState::Draining);
                self.emit_site_revised(&site)
            }
            SiteCommand::CancelDrain { site, expected } => {
                let found = self.find_site(&site)?;
                if found.drain.is_none() {
                    let state = found.state.word();
                    return Err(Rejection::WrongSiteState { site: site.as_str().into(), state });
                }
                self.check_site_state(&site, expected, |_| true)?;
                self.lift_drain(&site);
                self.emit_site_revised(&site)
            }
            SiteCommand::Return { site, expected } => {
                self.check_site_state(&site, expected, |state| {
                    matches!(
                        state,
                        SiteState::Returning { .. } | SiteState::Drained | SiteState::Draining
                    )
                })?;
                self.sm(&site).drain = None;
                self.enter_state(&site, SiteState::Active);
                self.emit_site_revised(&site)
            }
        }
    }

    fn lost_connectors_of(&self, site: &SiteId) -> Vec<PrincipalId> {
        let is_of_it = |id: &&PrincipalId| self.connector_site(id).as_ref() == Some(site);
        let gone = self.principals.keys().filter(|id| self.is_ingress_lost(id)).filter(is_of_it);
        gone.cloned().collect()
    }

    /// Checks the preconditions of an operator's command on a site: the site is at the `expected`
    /// revision, if given, and its state satisfies `allowed`.
    fn check_site_state(
        &self,
        id: &SiteId,
        expected: Option<Revision>,
        allowed: impl Fn(SiteState) -> bool,
    ) -> Result<(), Rejection> {
        let site = self.find_site(id)?;
        check_revision(id.as_str(), expected, Some(site.revision))?;
        if allowed(site.state) {
            return Ok(());
        }
        Err(Rejection::WrongSiteState { site: id.as_str().into(), state: site.state.word() })
    }

    fn emit_site_revised(&mut self, id: &SiteId) -> Outcome {
        self.sm(id).revision += 1;
        self.emit_revised(ObjectKind::Site, id.as_str(), self.sites[id].revision)
    }

    pub fn new_site(&mut self, config: SiteConfig) {
        let (seq, state) = (self.next_seq(), SiteState::Active);
        let metrics = Block::default();
        let id = config.id.clone();
        self.sites.insert(
            id,
            Site {
                config,
                seq,
                revision: 1,
                state,
                silent: false,
                drain: None,
                failed_links: Vec::new(),
                calls_over: None,
                metrics,
            },
        );
    }

    fn delete_site(&mut self, id: &SiteId, expected: Option<Revision>) -> Outcome {
        check_revision(id.as_str(), expected, Some(self.find_site(id)?.revision))?;
        let agent_uses = |a: &Agent| {
            let session = a.session.as_ref().is_some_and(|s| s.site == *id || s.host == *id);
            let of_session =
                a.session_phone.as_ref().and_then(|session_phone| session_phone.phone.as_ref());
            let mut phones = a.phone.iter().chain(of_session).chain(&a.previous_phone);
            a.config.home_site == *id
                || a.home_site() == id
                || session
                || phones.any(|phone| phone.site == *id)
        };
        let contact_uses = |c: &Contact| {
            c.site == *id && !self.can_leave_site(c)
                || c.with.as_ref().is_some_and(|w| w.site == *id)
        };
        let shares = |policy: &SitePolicy| match policy {
            SitePolicy::Shares(shares) => shares.iter().any(|(site, _)| site == id),
            _ => false,
        };
        let used = self.nodes.values().any(|node| node.site == *id)
            || self.agents.values().any(agent_uses)
            || self.principals.values().any(|p| p.site.as_ref() == Some(id))
            || self.queues.values().any(|q| {
                q.config.steps.iter().any(|s| s.sites.contains(id)) || shares(&q.config.site_policy)
            })
            || self.contacts.values().any(contact_uses);
        check_unused(id.as_str(), used)?;
        self.vacate_site(id);
        self.revoke_tokens_where(|model, token| model.feature_level >= 7 && token.site == *id);
        self.sites.remove(id);
        self.emit_deleted(ObjectKind::Site, id.as_str())
    }

    // -- Losses -----------------------------------------------------------------------------------

    pub fn lose_sessions(&mut self, which: impl Fn(&Agent) -> bool) {
        for agent in self.agents_by_seq() {
            if self.agents[&agent].works_at().is_some() && which(&self.agents[&agent]) {
                self.lose_session(&agent);
            }
        }
    }

    pub fn lose_streams(&mut self, node: NodeId) {
        for ingress in self.ingresses.keys().cloned().collect::<Vec<_>>() {
            self.lose_stream(&ingress, node);
        }
    }

    // -- States -----------------------------------------------------------------------------------

    pub fn set_site_state(&mut self, id: &SiteId, state: SiteState) {
        self.sm(id).state = state;
        self.events.push(Event::Site { site: id.clone(), state });
    }

    /// Sets a site's state. If this takes the site out of service, contacts that were waiting only
    /// for its agents may be offered at other sites.
    fn enter_state(&mut self, id: &SiteId, state: SiteState) {
        let site = &self.sites[id];
        let was_out = is_out_of_service(site.state);
        // An unreachable site cannot be in service.
        let silent = site.silent && state == SiteState::Active;
        let state = if silent { SiteState::Suspect } else { state };
        self.set_site_state(id, state);
        if !was_out && is_out_of_service(state) && self.feature_level >= 2 {
            for other in self.sites.keys().filter(|other| *other != id).cloned().collect::<Vec<_>>()
            {
                self.emit_site_revised(&other).expect("the entry exists");
            }
        }
        if !was_out && is_out_of_service(state) {
            // Contacts waiting for local agents may now spill to other sites.
            let stuck = |c: &Contact| {
                let policy = &self.queues[&c.queue].config.site_policy;
                let local = matches!(policy, SitePolicy::LocalFirst { .. });
                local && c.site == *id && !c.spilled && c.stage == Stage::Queued
            };
            for contact in self.select_contacts(stuck, Contact::queue_position) {
                self.start_waiting(&contact);
            }
        }
    }

    fn lose_site(&mut self, id: &SiteId) {
        self.sm(id).silent = false;
        self.enter_state(id, SiteState::Lost);
        self.lose_sessions(|a| a.session.as_ref().is_some_and(|s| s.host == *id));
        self.lose_phones(id);
        let nodes: Vec<NodeId> =
            self.nodes.iter().filter(|(_, node)| node.site == *id).map(|(id, _)| *id).collect();
        for node in nodes {
            self.lose_streams(node);
        }
    }

    fn on_caught_up(&mut self, id: &SiteId) -> Outcome {
        let site = self.find_site(id)?;
        if site.state != SiteState::Lost {
            return Ok(Reply::Done);
        }
        // A drain survives the loss, even if it expired meanwhile.
        if let Some(drain) = site.drain {
            self.enter_state(id, SiteState::Draining);
            // Catch up on a deadline that passed while the site was lost.
            let in_time = drain.deadline <= drain.expiry;
            if !drain.deadline_passed && drain.deadline <= self.now && in_time {
                self.on_drain_deadline(id, drain);
            }
            return Ok(Reply::Done);
        }
        let state = match site.config.return_mode {
            ReturnMode::After(Millis::ZERO) => SiteState::Active,
            ReturnMode::After(hold) => SiteState::Returning { until: Some(self.now.plus(hold)) },
            ReturnMode::ByHand => SiteState::Returning { until: None },
        };
        self.sm(id).drain = None;
        self.enter_state(id, state);
        Ok(Reply::Done)
    }

    pub fn review_site(&mut self, id: &SiteId) {
        if self.retry_links(id) {
            return;
        }
        let now = self.now;
        if self.sites[id].calls_over.is_some_and(|at| at <= now) {
            self.sm(id).calls_over = None;
            if is_out_of_service(self.sites[id].state) {
                self.release_calls(&self.lost_connectors_of(id));
            }
            return;
        }
        let site = &self.sites[id];
        match (site.state, site.drain) {
            (SiteState::Returning { until: Some(until) }, _) if until <= now => {
                self.enter_state(id, SiteState::Active);
            }
            (SiteState::Lost, Some(drain)) if drain.expiry <= now => {
                self.on_unhealthy_drain_expiry(id, drain);
            }
            (_, Some(drain))
                if site.silent
                    && drain.expiry <= now
                    && (drain.deadline_passed
                        || drain.deadline > now
                        || drain.deadline > drain.expiry) =>
            {
                self.on_unhealthy_drain_expiry(id, drain);
            }
            // The deadline and the expiry fire in order, however late they are noticed.
            (_, Some(drain))
                if !drain.deadline_passed
                    && drain.deadline <= now
                    && drain.deadline <= drain.expiry =>
            {
                self.on_drain_deadline(id, drain);
            }
            (_, Some(drain)) if drain.expiry <= now => self.lift_drain(id),
            other => panic!("nothing is due for {id}: {other:?}"),
        }
    }

    /// Handles a drain that expires while the site is unhealthy: keeps the site out of service and
    /// raises an alarm.
    fn on_unhealthy_drain_expiry(&mut self, id: &SiteId, drain: Drain) {
        self.sm(id).drain = Some(Drain { expired: true, ..drain });
        self.events.push(Event::Alarm(Alarm::DrainExpiredUnwell { site: id.clone() }));
    }

    fn lift_drain(&mut self, id: &SiteId) {
        self.sm(id).drain = None;
        if matches!(self.sites[id].state, SiteState::Draining | SiteState::Drained) {
            self.enter_state(id, SiteState::Active);
        }
    }

    fn on_drain_deadline(&mut self, site: &SiteId, drain: Drain) {
        self.sm(site).drain = Some(Drain { deadline_passed: true, ..drain });
        let concerned = |c: &Contact| match &c.with {
            Some(_) => self.drain_covers(site, c),
            None => c.site == *site,
        };
        let (mut withdrawn, mut live, mut waiting) = (0, 0, 0);
        for id in self.select_contacts(concerned, |c| c.seq) {
            // Terminating a contact also ends its consultations.
            if !self.contacts.contains_key(&id) {
                continue;
            }
            match self.c(&id).stage {
                Stage::Accepted if self.feature_level >= 2 && !drain.force => live += 1,
                _ if self.is_calling(&id) => {
                    live += 1;
                    self.close(&id, Ending::Cut);
                }
                Stage::Offered | Stage::Accepted => {
                    withdrawn += 1;
                    let media_is_there = self.c(&id).site == *site;
                    if drain.callback && media_is_there && self.may_become_callback(&id) {
                        self.convert_to_callback(&id, Some(OverflowCause::Drained));
                    } else {
                        self.end_offer(&id, OfferEnd::Withdrawn);
                    }
                    self.return_to_queue(&id);
                }
                Stage::Connected | Stage::Held { .. } => {
                    live += 1;
                    if drain.force {
                        self.finish_talk(&id);
                        self.close(&id, Ending::Cut);
                    }
                }
                Stage::WrapUp { .. } => {
                    live += 1;
                    if drain.force {
                        self.close(&id, Ending::Handled);
                    }
                }
                Stage::Queued => {
                    waiting += 1;
                    if drain.callback && self.may_become_callback(&id) {
                        self.convert_to_callback(&id, Some(OverflowCause::Drained));
                        self.return_to_queue(&id);
                    }
                }
                Stage::Stranded | Stage::Scheduled { .. } => waiting += 1,
            }
        }
        let site = site.clone();
        self.events.push(Event::DrainDeadline { site, withdrawn, live, waiting });
    }
}

/// Returns whether a site in `state` is out of service. A suspect site, which has only just stopped
/// responding, is still in service because it may recover.
pub fn is_out_of_service(state: SiteState) -> bool {
    match state {
        SiteState::Active | SiteState::Suspect => false,
        SiteState::Lost
        | SiteState::Returning { .. }
        | SiteState::Draining
        | SiteState::Drained => true,
    }
}
