//! Sessions and presence of agents.

use alloc::vec::Vec;

use crate::agent::{Agent, Presence, Session};
use crate::apply::Outcome;
use crate::apply::calls::outbound::OutboundCallRequest;
use crate::channel::{Media, Medium};
use crate::command::AgentCommand;
use crate::contact::{Contact, Stage};
use crate::event::{AgentEvent, NotReadyReason, OfferEnd, SiteState};
use crate::ids::{AgentId, NodeId, PrincipalId, SessionEpoch};
use crate::level;
use crate::rejection::Rejection;
use crate::reply::{Reply, WorkItem, WorkState};
use crate::site::Site;
use crate::state::centre::Centre;
use crate::table::Slot;

impl Centre {
    pub(crate) fn agent_command(
        &mut self,
        principal: &PrincipalId,
        command: AgentCommand,
    ) -> Outcome {
        match command {
            AgentCommand::LogIn { agent, node } => self.log_in(principal, &agent, node),
            AgentCommand::LogOut { agent, epoch } => {
                let slot = self.own_session(principal, &agent, epoch)?;
                self.log_out(slot)
            }
            AgentCommand::Ready { agent, epoch } => {
                let slot = self.own_session(principal, &agent, epoch)?;
                self.set_ready(slot);
                Ok(Reply::Done)
            }
            AgentCommand::NotReady { agent, epoch, reason } => {
                let slot = self.own_session(principal, &agent, epoch)?;
                self.request_not_ready(slot, NotReadyReason::Said(reason));
                Ok(Reply::Done)
            }
            AgentCommand::OpenMedium { agent, epoch, medium } => {
                let slot = self.own_session(principal, &agent, epoch)?;
                self.open_medium(slot, medium);
                Ok(Reply::Done)
            }
            AgentCommand::SessionLost { agent, epoch } => {
                let slot = self.live_session_of(&agent, epoch)?;
                self.on_session_lost(slot);
                Ok(Reply::Done)
            }
            AgentCommand::SetReady { agent } => {
                let slot = self.find_logged_in(&agent)?;
                self.set_ready(slot);
                Ok(Reply::Done)
            }
            AgentCommand::SetNotReady { agent, reason } => {
                let slot = self.find_logged_in(&agent)?;
                self.request_not_ready(slot, NotReadyReason::Supervisor(reason));
                Ok(Reply::Done)
            }
            AgentCommand::ForceLogOut { agent } => {
                let slot = self.find_agent(&agent)?;
                if self.agents.get(slot).session.is_none() {
                    return Err(Rejection::StaleSession { agent: agent.as_str().into() });
                }
                self.end_session(slot);
                Ok(Reply::Done)
            }
            AgentCommand::UsePhone { agent, epoch, phone, alone } => {
                let slot = self.own_session(principal, &agent, epoch)?;
                self.use_phone(principal, slot, phone, alone)
            }
            AgentCommand::PhoneInUse { agent, in_use } => {
                let slot = self.find_agent(&agent)?;
                match in_use {
                    true => self.begin_other_call(slot),
                    false => self.end_other_call(slot),
                }
                Ok(Reply::Done)
            }
            AgentCommand::Call { agent, epoch, contact, queue, number, attributes } => {
                let requested =
                    OutboundCallRequest { agent, epoch, contact, queue, number, attributes };
                self.place_outbound_call(principal, requested)
            }
        }
    }

    /// Looks up the agent, checking that `epoch` is its current, connected session.
    pub(crate) fn live_session_of(
        &self,
        agent: &AgentId,
        epoch: SessionEpoch,
    ) -> Result<Slot<Agent>, Rejection> {
        let slot = self.find_agent(agent)?;
        match self.agents.get(slot).live_session() {
            Some(session) if session.epoch == epoch || mutated!(self, FenceNotChecked) => Ok(slot),
            _ => Err(Rejection::StaleSession { agent: agent.as_str().into() }),
        }
    }

    fn own_session(
        &self,
        principal: &PrincipalId,
        agent: &AgentId,
        epoch: SessionEpoch,
    ) -> Result<Slot<Agent>, Rejection> {
        self.check_owner(principal, agent.as_str())?;
        self.live_session_of(agent, epoch)
    }

    pub(crate) fn find_logged_in(&self, agent: &AgentId) -> Result<Slot<Agent>, Rejection> {
        let slot = self.find_agent(agent)?;
        match self.agents.get(slot).live_session() {
            Some(_) => Ok(slot),
            None => Err(Rejection::StaleSession { agent: agent.as_str().into() }),
        }
    }

    fn log_in(&mut self, principal: &PrincipalId, id: &AgentId, node: NodeId) -> Outcome {
        self.check_owner(principal, id.as_str())?;
        let slot = self.find_agent(id)?;
        self.check_agent_active(id)?;
        let host = match self.relayed_site(principal, self.agents.get(slot), node) {
            Some(site) => site,
            None => self.find_host_site(node)?,
        };
        let site = self.work_site(slot, host);
        let epoch = SessionEpoch(self.next_seq().0);
        self.account_time(slot);
        let site_id = self.sites.get(site).id().clone();
        let instead_of = self.agents.get(slot).session.map(|s| s.epoch);
        self.change_phone(slot, |agent| agent.session = Some(Session { epoch, node, site, host }));
        let is_by_connector = self.site_of_connector(principal).is_some();
        let agent = self.agents.get_mut(slot);
        if let Some(selected) = &mut agent.session_phone {
            selected.lacks_desktop &= is_by_connector;
        }
        let (was_out, becomes_ready) = match &agent.presence {
            Presence::Offline => {
                agent.closed_media = Media::NONE;
                agent.presence = Presence::NotReady(NotReadyReason::LoggedIn);
                (false, false)
            }
            Presence::Unreachable { before, .. } => {
                let ready = before.is_none();
                agent.presence = before.clone().map_or(Presence::Ready, Presence::NotReady);
                (true, ready)
            }
            Presence::Ready | Presence::NotReady(_) => (false, false),
        };
        let host = (host != site).then(|| self.sites.get(host).id().clone());
        let event = AgentEvent::LoggedIn { epoch, node, site: site_id, host, instead_of };
        self.emit_agent_event(slot, event);
        if was_out {
            let presence = match &self.agents.get(slot).presence {
                Presence::NotReady(reason) => AgentEvent::NotReady { reason: reason.clone() },
                _ => AgentEvent::Ready,
            };
            self.emit_agent_event(slot, presence);
        }
        let period = self.agents.get(slot).stretch.as_deref();
        let is_continued = period.is_some_and(|period| period.since < period.began);
        if becomes_ready && !is_continued {
            self.become_idle(slot);
        }
        for contact in self.agents.get(slot).work.clone() {
            self.restore_orphan(contact);
        }
        self.reclassify(slot);
        Ok(Reply::LoggedIn { epoch, work: self.work_of(slot) })
    }

    /// Returns an agent's offers and contacts in arrival order.
    pub(crate) fn work_of(&self, slot: Slot<Agent>) -> Vec<WorkItem> {
        let agent = self.agents.get(slot);
        let transferred = agent.passed_on.iter().map(|transferred| WorkItem {
            contact: transferred.contact.clone(),
            token: transferred.token,
            state: WorkState::WrapUp,
        });
        let work = agent.work.iter().filter_map(|contact| {
            let contact = self.contacts.get(*contact);
            let state = match contact.stage {
                Stage::Offered { deadline, .. } => WorkState::Offered(deadline),
                Stage::Accepted { .. } => WorkState::Accepted,
                Stage::Connected { .. } => WorkState::Connected,
                Stage::Held { .. } => WorkState::Held,
                Stage::WrapUp { .. } => WorkState::WrapUp,
                _ => return None,
            };
            let token = contact.engagement_of(slot)?.token;
            Some(WorkItem { contact: contact.id.clone(), token, state })
        });
        let mut work: Vec<WorkItem> = work.chain(transferred).collect();
        // Tokens increase monotonically.
        work.sort_by_key(|item| item.token);
        work
    }

    fn log_out(&mut self, slot: Slot<Agent>) -> Outcome {
        let agent = self.agents.get(slot);
        let is_live = |contact: &Slot<Contact>| self.contacts.get(*contact).stage.is_live();
        if agent.work.iter().any(is_live) || !agent.passed_on.is_empty() {
            return Err(Rejection::AgentBusy { agent: agent.id().as_str().into() });
        }
        self.end_session(slot);
        Ok(Reply::Done)
    }

    /// Logs the agent out. Their offers are requeued, and their conversations become orphans.
    pub(crate) fn end_session(&mut self, slot: Slot<Agent>) {
        self.release_agent_work(slot, false);
        self.go_offline(slot, AgentEvent::LoggedOut);
    }

    /// Logs the agent out, ending the session permanently, and emits `event`.
    pub(crate) fn go_offline(&mut self, slot: Slot<Agent>, event: AgentEvent) {
        self.account_time(slot);
        let agent = self.agents.get_mut(slot);
        agent.presence = Presence::Offline;
        agent.pending = None;
        self.change_phone(slot, |agent| (agent.session, agent.session_phone) = (None, None));
        self.emit_agent_event(slot, event);
        self.touch(slot);
    }

    pub(crate) fn set_ready(&mut self, slot: Slot<Agent>) {
        let other_call = self.is_on_other_call(slot).then_some(NotReadyReason::OtherCall);
        let agent = self.agents.get(slot);
        if let Some(reason) = other_call.clone().filter(|_| !agent.is_busy()) {
            if agent.presence != Presence::NotReady(reason.clone()) {
                self.set_not_ready(slot, reason);
            }
            return;
        }
        let ready = agent.presence == Presence::Ready;
        if ready && agent.pending == other_call {
            return;
        }
        self.account_time(slot);
        let agent = self.agents.get_mut(slot);
        agent.pending = None;
        agent.presence = Presence::Ready;
        self.become_idle(slot);
        self.emit_agent_event(slot, AgentEvent::Ready);
        self.touch(slot);
        if let Some(reason) = other_call {
            self.request_not_ready(slot, reason);
        }
    }

    /// Sets the agent not ready, immediately if idle and otherwise once free.
    pub(crate) fn request_not_ready(&mut self, slot: Slot<Agent>, reason: NotReadyReason) {
        let agent = self.agents.get(slot);
        if !agent.is_busy() && !agent.is_reserved {
            self.set_not_ready(slot, reason);
            return;
        }
        self.agents.get_mut(slot).pending = Some(reason.clone());
        self.emit_agent_event(slot, AgentEvent::NotReadyWhenFree { reason });
        self.touch(slot);
    }

    pub(crate) fn set_not_ready(&mut self, slot: Slot<Agent>, reason: NotReadyReason) {
        self.account_time(slot);
        let agent = self.agents.get_mut(slot);
        agent.pending = None;
        match &mut agent.presence {
            // A disconnected agent is notified on reconnecting.
            Presence::Offline => return,
            Presence::Unreachable { before, .. } => {
                *before = Some(reason);
                return;
            }
            presence => *presence = Presence::NotReady(reason.clone()),
        }
        self.emit_agent_event(slot, AgentEvent::NotReady { reason });
        self.touch(slot);
    }

    fn open_medium(&mut self, slot: Slot<Agent>, medium: Medium) {
        let agent = self.agents.get(slot);
        if !agent.closed_media.contains(medium) {
            return;
        }
        let open = agent.closed_media.without(medium);
        self.agents.get_mut(slot).closed_media = open;
        self.emit_agent_event(slot, AgentEvent::MediumOpened { medium });
        self.touch(slot);
    }

    /// Marks an agent as unreachable after their session has lost its connection, node or site.
    /// Contacts offered to the agent are requeued immediately; conversations continue because the
    /// talk path may still be up.
    pub(crate) fn on_session_lost(&mut self, slot: Slot<Agent>) {
        self.account_time(slot);
        let deadline = self.attended_time_after(self.settings.unreachable_for);
        let agent = self.agents.get_mut(slot);
        let before = match &agent.presence {
            Presence::Offline | Presence::Unreachable { .. } => return,
            Presence::Ready => agent.pending.take(),
            Presence::NotReady(reason) => Some(agent.pending.take().unwrap_or(reason.clone())),
        };
        agent.presence = Presence::Unreachable { deadline, before };
        self.emit_agent_event(slot, AgentEvent::Unreachable);
        self.touch(slot);
        self.release_agent_work(slot, self.has_surviving_phone(slot));
    }

    /// Requeues the contacts offered to an agent who has logged out or become unreachable, and
    /// marks the agent's conversations as orphans.
    ///
    /// If `has_phone` is set, the agent's phone can still be rung, so an accepted inbound call
    /// stays with the agent.
    pub(crate) fn release_agent_work(&mut self, slot: Slot<Agent>, has_phone: bool) {
        for contact in self.agents.get(slot).work.clone() {
            // Closing a contact also closes its consultations.
            let Some(found) = self.contacts.try_get(contact) else { continue };
            match found.stage {
                Stage::Accepted { with, .. } if self.outlasts_session(found, with) => {}
                Stage::Accepted { with, .. } if found.is_outgoing() => {
                    self.give_up_outbound(contact, with);
                }
                // The call may already be connected. The ingress reports the outcome before the
                // deadline.
                Stage::Accepted { .. } if has_phone => {}
                Stage::Offered { with, .. } | Stage::Accepted { with, .. } => {
                    let with = found.engagement_of(slot).unwrap_or(with);
                    if !self.end_single_offer(contact, with, OfferEnd::AgentLost) {
                        self.return_to_queue(contact);
                    }
                }
                Stage::Connected { .. } | Stage::Held { .. } => self.orphan(contact),
                _ => {}
            }
        }
    }

    /// Requeues the calls that were kept for unreachable agents because their phones could still be
    /// rung, now that the agents' `site` is lost too.
    pub(crate) fn on_phones_lost(&mut self, site: Slot<Site>) {
        if !self.supports_level(level::AGENT_PHONES) {
            return;
        }
        let mut agents: Vec<Slot<Agent>> = self.agents.slots().collect();
        agents.retain(|slot| {
            let agent = self.agents.get(*slot);
            agent.live_session().is_none() && agent.session.is_some_and(|s| s.host == site)
        });
        agents.sort_unstable_by_key(|slot| self.agents.get(*slot).seq);
        for agent in agents {
            self.release_agent_work(agent, false);
        }
    }

    /// Returns whether the agent's phone can still be rung for accepted calls after their session
    /// is lost: the agent has a phone and their site is not lost.
    fn has_surviving_phone(&self, slot: Slot<Agent>) -> bool {
        let agent = self.agents.get(slot);
        let is_site_lost = agent
            .session
            .is_some_and(|session| self.sites.get(session.host).state == SiteState::Lost);
        self.supports_level(level::AGENT_PHONES)
            && agent.effective_phone().is_some()
            && !is_site_lost
    }
}
