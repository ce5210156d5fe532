//! Site states, driven by the leader's failure detector and by operators.
//!
//! ```text
//! Active ⇄ Suspect → Lost → Returning → Active
//! Active → Draining → Drained → Active
//! ```
//!
//! Loss overrides every other state. A drain survives a loss, so that a site that should be empty
//! does not take work when it returns.

use alloc::vec::Vec;

use crate::apply::Outcome;
use crate::apply::cluster::joining::JoiningNode;
use crate::apply::configuration::objects::check_revision;
use crate::command::SiteCommand;
use crate::config::ReturnMode;
use crate::contact::{Contact, Stage};
use crate::event::{Alarm, Event, ObjectKind, OfferEnd, OverflowCause, SiteState};
use crate::ids::{NodeId, PrincipalId, Revision, SiteId};
use crate::members::TokenKind;
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::site::{Drain, Site};
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::Millis;
use crate::{level, limits};

impl Centre {
    pub(crate) fn site_command(
        &mut self,
        principal: &PrincipalId,
        command: SiteCommand,
    ) -> Outcome {
        let off_duty = matches!(command, SiteCommand::DrainOffDuty { .. });
        match command {
            SiteCommand::Put { config, expected } => self.put_site(0, config.into(), expected),
            SiteCommand::Delete { site, expected } => self.delete_site(&site, expected),
            SiteCommand::AddNode { site } => self.add_node(&site),
            SiteCommand::IssueToken { hash, site, role, ttl } => {
                self.issue_token(principal, hash, site, role, ttl, TokenKind::SingleUse)
            }
            SiteCommand::IssueSiteToken { hash, site, role, ttl } => {
                self.issue_token(principal, hash, site, role, ttl, TokenKind::Site)
            }
            SiteCommand::RedeemSiteToken { hash, key, incarnation, address, replaces } => {
                self.redeem_token(hash, JoiningNode { key, incarnation, address }, replaces)
            }
            SiteCommand::AnnounceAddress { node, address } => self.move_node(node, address, None),
            SiteCommand::IssueReplacementToken { hash, node, ttl } => {
                self.issue_replacement_token(principal, hash, node, ttl)
            }
            SiteCommand::RevokeToken { token } => self.revoke_token(token),
            SiteCommand::RedeemToken { hash, key, incarnation, address } => {
                self.redeem_token(hash, JoiningNode { key, incarnation, address }, None)
            }
            SiteCommand::SetNodeRole { node, role, fewer, expected } => {
                self.set_node_role(node, role, fewer, expected)
            }
            SiteCommand::RetireNode { node, fewer, expected } => {
                self.retire_node(node, fewer, expected)
            }
            SiteCommand::KeepNode { node, expected } => self.cancel_retirement(node, expected),
            SiteCommand::MoveNode { node, address, expected } => {
                self.move_node(node, address, expected)
            }
            SiteCommand::RemoveNode { node } => self.remove_node(node),
            SiteCommand::NodeLost { node } => {
                self.find_node_site(node)?;
                self.on_node_lost(node);
                Ok(Reply::Done)
            }
            SiteCommand::Suspect { site } => {
                self.record_site_reachability(&site, true, SiteState::Active, SiteState::Suspect)
            }
            SiteCommand::Heard { site } => {
                self.record_site_reachability(&site, false, SiteState::Suspect, SiteState::Active)
            }
            SiteCommand::Lost { site } => {
                let slot = self.find_site(&site)?;
                // Includes a drained site that was shut down: its cordon must not lift
                // automatically.
                if self.sites.get(slot).state != SiteState::Lost {
                    self.on_site_lost(slot);
                }
                Ok(Reply::Done)
            }
            SiteCommand::CaughtUp { site } => self.on_site_caught_up(&site),
            SiteCommand::DeclareLost { site, expected } => {
                self.declare_lost(&site, expected, false)
            }
            SiteCommand::Rescue { site, expected } => self.declare_lost(&site, expected, true),
            SiteCommand::Drain { site, deadline, expiry, callback, force, expected }
            | SiteCommand::DrainOffDuty { site, deadline, expiry, callback, force, expected } => {
                crate::config::queue::check_timeout(deadline)?;
                crate::config::queue::check_timeout(expiry)?;
                let slot = self.check_site_change(&site, expected, |state| {
                    !matches!(state, SiteState::Lost | SiteState::Draining | SiteState::Drained)
                })?;
                let now = self.clocks.now;
                let has_island_mode = self.island_delay(self.sites.get(slot)).is_some();
                let at = self.sites.get_mut(slot);
                if has_island_mode {
                    // The site may already be partitioned and never see the drain.
                    at.island_until = at.island_until.max(Some(now));
                }
                let drain = Drain {
                    deadline: now.plus(deadline),
                    expiry: now.plus(expiry),
                    callback,
                    force,
                    deadline_passed: false,
                    expired: false,
                    off_duty,
                    finished: false,
                    has_pbx: self.supports_level(level::WORK_SITES) && self.has_pbx(&site),
                };
                self.set_drain(slot, Some(drain));
                self.enter_site_state(slot, SiteState::Draining);
                self.drains_to_check.push(slot);
                Ok(self.bump_site_revision(slot))
            }
            SiteCommand::CancelDrain { site, expected } => {
                let slot = self.find_site(&site)?;
                if self.sites.get(slot).drain.is_none() {
                    let state = self.sites.get(slot).state.word();
                    return Err(Rejection::WrongSiteState { site: site.as_str().into(), state });
                }
                let slot = self.check_site_change(&site, expected, |_| true)?;
                self.lift_drain(slot);
                Ok(self.bump_site_revision(slot))
            }
            SiteCommand::Return { site, expected } => {
                let slot = self.check_site_change(&site, expected, |state| {
                    matches!(
                        state,
                        SiteState::Returning { .. } | SiteState::Drained | SiteState::Draining
                    )
                })?;
                self.set_drain(slot, None);
                self.enter_site_state(slot, SiteState::Active);
                Ok(self.bump_site_revision(slot))
            }
        }
    }

    /// Handles an operator's confirmation that a site is down. Only an operator can distinguish a
    /// failed site from a partitioned one. If `rescue` is set, its callers are called back.
    fn declare_lost(&mut self, site: &SiteId, expected: Option<Revision>, rescue: bool) -> Outcome {
        let slot = self.check_site_change(site, expected, |state| {
            state != SiteState::Lost || self.supports_level(level::INGRESS_FAILOVER)
        })?;
        // Attached connectors report their own calls.
        let gone = self.detached_connectors(site);
        let interrupted = rescue.then(|| self.rescue_candidates(slot));
        let Site { state, silent, drain, .. } = self.sites.get(slot);
        let is_in_service = *state != SiteState::Lost && !silent && drain.is_none();
        if let Some(calls) =
            interrupted.as_ref().filter(|_| is_in_service && self.tracks_continuity())
        {
            // Only the PBX was lost, or the nodes have restarted.
            self.rescue_calls(calls);
            return Ok(self.bump_site_revision(slot));
        }
        if self.sites.get(slot).state != SiteState::Lost {
            self.on_site_lost(slot);
        }
        // The operator's decision overrides the default, but not the site's `rescue_after`.
        let is_default = self.has_default_rescue(slot);
        let lost = self.sites.get_mut(slot);
        lost.island_until = None;
        lost.rescue = lost.rescue.filter(|it| it.started || it.due.is_some() && !is_default);
        self.abort_callback_attempts(&gone);
        if self.supports_level(level::INGRESS_FAILOVER) {
            // Nodes may take 20 s to detect a lost connector, and a live connector as long to fail
            // over.
            let failover_at = self.clocks.now.plus(limits::CALLBACKS_LEFT_AFTER);
            self.sites.get_mut(slot).calls_over = Some(failover_at);
        }
        if let Some(calls) = interrupted {
            self.start_rescue(slot, &calls);
        }
        Ok(self.bump_site_revision(slot))
    }

    fn detached_connectors(&self, site: &SiteId) -> Vec<PrincipalId> {
        let gone = self.gone_connectors().filter(|(_, at)| *at == site);
        gone.map(|(id, _)| id.clone()).collect()
    }

    /// Ends the callback attempts of the disconnected connectors at a site that an operator
    /// declared lost, once the grace period for those connectors to reconnect has elapsed. Returns
    /// whether it had elapsed.
    fn end_lost_site_calls(&mut self, slot: Slot<Site>) -> bool {
        let site = self.sites.get(slot);
        if site.calls_over.is_none_or(|at| at > self.clocks.now) {
            return false;
        }
        // A drained site whose nodes respond does not stay in the lost state.
        let gone = match site.state.is_out() {
            true => self.detached_connectors(site.id()),
            false => Vec::new(),
        };
        self.sites.get_mut(slot).calls_over = None;
        self.abort_callback_attempts(&gone);
        true
    }

    /// Looks up a site for an operator's action, such as a drain. Fails if `expected` is not the
    /// site's current revision or `allowed` rejects the site's state.
    fn check_site_change(
        &self,
        id: &SiteId,
        expected: Option<Revision>,
        allowed: impl Fn(SiteState) -> bool,
    ) -> Result<Slot<Site>, Rejection> {
        let slot = self.find_site(id)?;
        let site = self.sites.get(slot);
        check_revision(id.as_str(), expected, Some(site.revision))?;
        if !allowed(site.state) {
            let state = site.state.word();
            return Err(Rejection::WrongSiteState { site: id.as_str().into(), state });
        }
        Ok(slot)
    }

    fn bump_site_revision(&mut self, slot: Slot<Site>) -> Reply {
        let site = self.sites.get_mut(slot);
        site.revision.0 += 1;
        let (id, revision) = (site.id().clone(), site.revision);
        self.emit_revision(ObjectKind::Site, id.as_str(), revision);
        Reply::Revised { revision }
    }

    /// Records that the leader's failure detector has lost or regained its connection to a site.
    /// The `unreachable` flag is always stored, but the site moves to state `to` only if it is
    /// currently in state `from`.
    fn record_site_reachability(
        &mut self,
        id: &SiteId,
        unreachable: bool,
        from: SiteState,
        to: SiteState,
    ) -> Outcome {
        let slot = self.find_site(id)?;
        self.sites.get_mut(slot).silent = unreachable;
        if self.sites.get(slot).state == from {
            self.enter_site_state(slot, to);
        } else if self.sites.get(slot).is_local_only(self.feature_level) {
            self.reclassify_site(slot);
        }
        Ok(Reply::Done)
    }

    /// Moves a site to `state` and updates the availability of its agents.
    pub(crate) fn enter_site_state(&mut self, slot: Slot<Site>, state: SiteState) {
        let site = self.sites.get(slot);
        let (before, was_local_only) = (site.state, site.is_local_only(self.feature_level));
        let silent = site.silent && state == SiteState::Active;
        let state = if silent { SiteState::Suspect } else { state };
        self.set_site_state(slot, state);
        if state != SiteState::Lost {
            self.end_site_rescue(slot);
            if before == SiteState::Lost {
                self.await_cut_off_visitors(slot);
            }
        }
        let is_local_only = self.sites.get(slot).is_local_only(self.feature_level);
        // When a lost site returns, the sessions at its own nodes start to take offers.
        if was_local_only != is_local_only || is_local_only && before == SiteState::Lost {
            self.reclassify_site(slot);
        }
        if matches!(state, SiteState::Active | SiteState::Draining) {
            // Its ingresses rejoin the cluster as soon as the island is fully merged.
            let soon = self.clocks.now.plus(limits::ISLAND_BACK_WITHIN);
            let is_back = matches!(before, SiteState::Lost | SiteState::Returning { .. });
            let site = self.sites.get_mut(slot);
            site.island_until =
                site.island_until.map(|until| if is_back { soon } else { until.min(soon) });
            self.review_default_rescues(slot);
        }
        if !before.is_out() && state.is_out() && self.supports_level(level::SAFE_DRAINS) {
            self.bump_other_site_revisions(slot);
        }
        if (before.takes_offers(), before.is_out()) == (state.takes_offers(), state.is_out()) {
            return;
        }
        let agents = &self.agents;
        let site_agents = agents.slots().filter(|agent| {
            agents.get(*agent).live_session().is_some_and(|session| session.host == slot)
        });
        self.touched.extend(site_agents.map(|agent| (agent, false)));
        if !before.is_out() && state.is_out() {
            self.spill_from(slot);
        }
    }

    /// Increments the revisions of all other sites when one site goes out of service. This makes
    /// pending operator actions on those sites, such as drains, fail their revision check, since
    /// they were planned with that site's capacity in mind.
    fn bump_other_site_revisions(&mut self, out_of_service: Slot<Site>) {
        let mut others: Vec<Slot<Site>> =
            self.sites.slots().filter(|slot| *slot != out_of_service).collect();
        others.sort_by(|a, b| self.sites.get(*a).id().cmp(self.sites.get(*b).id()));
        for slot in others {
            self.bump_site_revision(slot);
        }
    }

    /// Makes the contacts that were waiting only for agents at `site` eligible for agents at other
    /// sites, because `site` has gone out of service.
    fn spill_from(&mut self, site: Slot<Site>) {
        let mut contacts: Vec<Slot<Contact>> = self.contacts.slots().collect();
        contacts.retain(|slot| {
            let contact = self.contacts.get(*slot);
            contact.site == site && !contact.spilled && contact.stage == Stage::Queued
        });
        contacts.sort_unstable_by_key(|slot| self.contacts.get(*slot).place());
        for slot in contacts {
            if self.demand_key(self.contacts.get(slot)).scope.is_some() {
                self.refresh_demand(slot);
            }
        }
    }

    /// Marks a site as lost, along with its agents' sessions and the ingress streams to its nodes.
    /// The site may only be partitioned, and may still serve its own callers in island mode.
    fn on_site_lost(&mut self, slot: Slot<Site>) {
        let (is_island, now) = (self.island.is_some(), self.clocks.now);
        let has_island_mode = self.island_delay(self.sites.get(slot)).is_some();
        let site = self.sites.get_mut(slot);
        // A drained site starts no island unless it was partitioned before it learned of the drain.
        // It may have an earlier one.
        let island_deadline = site.island_until.map(|until| until.plus(limits::DRAIN_HEARD_WITHIN));
        let may_begin = site.drain.is_none()
            || island_deadline.is_some_and(|island_deadline| now < island_deadline);
        let may_serve = !is_island && has_island_mode && may_begin;
        site.island_until = may_serve.then_some(now.plus(limits::ISLAND_FOR));
        site.silent = false; // `CaughtUp` reports its return.
        self.enter_site_state(slot, SiteState::Lost);
        self.prepare_rescue(slot);
        self.mark_sessions_lost(|agent| agent.live_session().is_some_and(|s| s.host == slot));
        self.on_phones_lost(slot);
        self.keep_chats_of_lost_site(slot);
        let nodes: Vec<NodeId> =
            self.nodes.values().filter(|n| n.site == slot).map(|n| n.id).collect();
        for node in nodes {
            self.mark_streams_lost(node);
        }
    }

    /// Moves a lost site that has reconnected and caught up with the log out of the lost state. It
    /// becomes active or returning according to its return mode, or draining if a drain is still in
    /// effect.
    fn on_site_caught_up(&mut self, id: &SiteId) -> Outcome {
        let slot = self.find_site(id)?;
        let site = self.sites.get(slot);
        if site.state != SiteState::Lost {
            return Ok(Reply::Done);
        }
        let state = match (site.drain, site.config.return_mode) {
            // Includes a drain that has since expired: the alarm is raised, and the cordon stays
            // until an operator lifts it.
            (Some(_), _) => SiteState::Draining,
            (_, ReturnMode::After(Millis::ZERO)) => SiteState::Active,
            (_, ReturnMode::After(hold)) => {
                SiteState::Returning { until: Some(self.clocks.now.plus(hold)) }
            }
            (_, ReturnMode::ByHand) => SiteState::Returning { until: None },
        };
        if state == SiteState::Draining {
            self.drains_to_check.push(slot);
        }
        self.enter_site_state(slot, state);
        // Apply a drain deadline that passed while the site was lost.
        if let Some(drain) =
            self.sites.get(slot).drain.filter(|d| d.is_at_deadline(self.clocks.now))
        {
            self.on_drain_deadline(slot, drain);
        }
        Ok(Reply::Done)
    }

    /// Handles whichever of a site's timers is due: retrying a failed voice link, ending callback
    /// attempts after the site was declared lost, rescuing its callers, returning the site to
    /// service, or a drain's deadline or expiry.
    pub(crate) fn on_site_timer(&mut self, slot: Slot<Site>) {
        if self.retry_failed_links(slot)
            || self.end_lost_site_calls(slot)
            || self.rescue_if_due(slot)
        {
            return;
        }
        let now = self.clocks.now;
        let site = self.sites.get(slot);
        if let SiteState::Returning { until: Some(until) } = site.state
            && until <= now
        {
            return self.enter_site_state(slot, SiteState::Active);
        }
        let Some(drain) = site.drain else {
            return;
        };
        // The deadline precedes the expiry even if time has jumped past both. For a lost site, it
        // is deferred until the site returns.
        if site.state != SiteState::Lost && drain.is_at_deadline(now) {
            self.on_drain_deadline(slot, drain);
        } else if drain.expiry <= now {
            if site.state == SiteState::Lost || site.silent {
                let site = site.id().clone();
                self.sites.get_mut(slot).drain = Some(Drain { expired: true, ..drain });
                self.events.push(Event::Alarm(Alarm::DrainExpiredUnwell { site }));
            } else {
                self.lift_drain(slot);
            }
        }
    }

    fn lift_drain(&mut self, slot: Slot<Site>) {
        self.set_drain(slot, None);
        if site_is_draining(self.sites.get(slot).state) {
            self.enter_site_state(slot, SiteState::Active);
        } else if self.sites.get(slot).can_be_relayed(self.feature_level) {
            self.reclassify_site(slot);
        }
    }

    /// Handles the work that remains at a draining site when the drain's deadline is reached. Runs
    /// once per drain.
    ///
    /// Contacts that are on offer and that the drain covers are requeued. If `drain.callback` is set,
    /// contacts waiting at the site become callbacks. If `drain.force` is set, conversations are
    /// disconnected, except that those from an inbox are requeued.
    fn on_drain_deadline(&mut self, site: Slot<Site>, drain: Drain) {
        self.sites.get_mut(site).drain = Some(Drain { deadline_passed: true, ..drain });
        let mut withdrawn = self.withdraw_ring_all_offers(site);
        let mut contacts: Vec<Slot<Contact>> = self.contacts.slots().collect();
        contacts.retain(|slot| {
            let contact = self.contacts.get(*slot);
            let with = contact.stage.engagement();
            with.is_some_and(|with| self.drain_covers(site, contact, with))
                || (contact.site == site && contact.stage.is_waiting())
        });
        contacts.sort_unstable_by_key(|slot| self.contacts.get(*slot).seq);
        let (mut live, mut waiting) = (0, 0);
        for slot in contacts {
            // Closing a contact also closes its consultations.
            let Some(contact) = self.contacts.try_get(slot) else { continue };
            let callback = drain.callback && self.is_callback_eligible(slot);
            match contact.stage {
                // Bridging is in progress and will succeed or fail within seconds.
                Stage::Accepted { .. }
                    if !drain.force && self.supports_level(level::SAFE_DRAINS) =>
                {
                    live += 1
                }
                Stage::Accepted { .. } if contact.is_outgoing() => {
                    live += 1;
                    self.close(slot, Ending::Cut);
                }
                Stage::Offered { with, .. } | Stage::Accepted { with, .. } => {
                    withdrawn += 1;
                    if callback && contact.site == site {
                        self.convert_to_callback(slot, Some(OverflowCause::Drained));
                    } else {
                        self.end_offer(slot, with, OfferEnd::Withdrawn);
                    }
                    self.return_to_queue(slot);
                }
                Stage::Connected { with, .. } | Stage::Held { with, .. } => {
                    live += 1;
                    if drain.force && self.is_conversation(slot) {
                        self.reassign_from_lost_agent(slot, with);
                    } else if drain.force {
                        self.finish_talk(slot);
                        self.close(slot, Ending::Cut);
                    }
                }
                Stage::WrapUp { .. } => {
                    live += 1;
                    if drain.force {
                        self.close(slot, Ending::Handled);
                    }
                }
                Stage::Queued => {
                    waiting += 1;
                    if callback {
                        self.convert_to_callback(slot, Some(OverflowCause::Drained));
                        self.return_to_queue(slot);
                    }
                }
                Stage::Stranded { .. } | Stage::Scheduled { .. } => waiting += 1,
            }
        }
        let site = self.sites.get(site).id().clone();
        self.events.push(Event::DrainDeadline { site, withdrawn, live, waiting });
    }
}

fn site_is_draining(state: SiteState) -> bool {
    matches!(state, SiteState::Draining | SiteState::Drained)
}
