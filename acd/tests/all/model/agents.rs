//! Sessions and presence.

use acd::channel::Media;
use acd::command::AgentCommand;
use acd::event::{AgentEvent, NotReadyReason, OfferEnd};
use acd::ids::{AgentId, NodeId, PrincipalId, SessionEpoch, SiteId};
use acd::rejection::Rejection;
use acd::reply::{Reply, WorkItem, WorkState};

use super::entities::{Presence, Session, Stage};
use super::{Model, Outcome};

impl Model {
    pub fn agent_command(&mut self, who: &PrincipalId, command: AgentCommand) -> Outcome {
        match command {
            AgentCommand::LogIn { agent, node } => return self.log_in(who, &agent, node),
            AgentCommand::LogOut { agent, epoch } => {
                self.own_session(who, &agent, epoch)?;
                let wraps_up = !self.agents[&agent].transferred.is_empty();
                if wraps_up || self.work_of(&agent).iter().any(|c| self.c(c).is_live()) {
                    return Err(Rejection::AgentBusy { agent: agent.as_str().into() });
                }
                self.lose_work(&agent, false);
                self.go_offline(&agent, AgentEvent::LoggedOut);
            }
            AgentCommand::Ready { agent, epoch } => {
                self.own_session(who, &agent, epoch)?;
                self.set_ready(&agent);
            }
            AgentCommand::NotReady { agent, epoch, reason } => {
                self.own_session(who, &agent, epoch)?;
                self.request_not_ready(&agent, NotReadyReason::Said(reason));
            }
            AgentCommand::OpenMedium { agent, epoch, medium } => {
                self.own_session(who, &agent, epoch)?;
                if self.agents[&agent].closed_media.contains(medium) {
                    let left = self.agents[&agent].closed_media.without(medium);
                    self.am(&agent).closed_media = left;
                    self.emit_agent_event(&agent, AgentEvent::MediumOpened { medium });
                }
            }
            AgentCommand::SessionLost { agent, epoch } => {
                self.check_session(&agent, Some(epoch))?;
                self.lose_session(&agent);
            }
            AgentCommand::SetReady { agent } => {
                self.check_session(&agent, None)?;
                self.set_ready(&agent);
            }
            AgentCommand::SetNotReady { agent, reason } => {
                self.check_session(&agent, None)?;
                self.request_not_ready(&agent, NotReadyReason::Supervisor(reason));
            }
            AgentCommand::ForceLogOut { agent } => {
                if self.find_agent(&agent)?.session.is_none() {
                    return Err(Rejection::StaleSession { agent: agent.as_str().into() });
                }
                self.lose_work(&agent, false);
                self.go_offline(&agent, AgentEvent::LoggedOut);
            }
            AgentCommand::UsePhone { agent, epoch, phone, alone } => {
                self.own_session(who, &agent, epoch)?;
                let is_by_connector = self.connector_site(who).is_some();
                return self.use_phone(&agent, phone, alone, is_by_connector);
            }
            AgentCommand::PhoneInUse { agent, in_use } => {
                return self.set_phone_in_use(&agent, in_use);
            }
            AgentCommand::Call { .. } => return self.place_outbound_call(who, command),
        }
        Ok(Reply::Done)
    }

    /// Checks that the agent has a connected session, with `epoch` if given.
    pub fn check_session(
        &self,
        agent: &AgentId,
        epoch: Option<SessionEpoch>,
    ) -> Result<(), Rejection> {
        let found = self.find_agent(agent)?;
        let session = found.session.as_ref().filter(|_| found.works_at().is_some());
        if session.is_some_and(|s| epoch.is_none_or(|e| e.0 == s.epoch)) {
            return Ok(());
        }
        Err(Rejection::StaleSession { agent: agent.as_str().into() })
    }

    fn own_session(
        &self,
        who: &PrincipalId,
        agent: &AgentId,
        epoch: SessionEpoch,
    ) -> Result<(), Rejection> {
        self.check_owner(who, agent.as_str())?;
        self.check_session(agent, Some(epoch))
    }

    fn log_in(&mut self, who: &PrincipalId, id: &AgentId, node: NodeId) -> Outcome {
        self.check_owner(who, id.as_str())?;
        self.find_agent(id)?;
        if self.is_agent_revoked(id) {
            return Err(Rejection::IdentityRevoked { principal: id.to_string() });
        }
        let own = self.principals.get(who).and_then(|known| known.site.clone());
        let own = own.or(self.phone_of(id).map(|phone| phone.site));
        let own = own.unwrap_or(self.agents[id].home_site().clone());
        let has_connector = self.ingresses.iter().any(|(ingress, nodes)| {
            !nodes.is_empty() && self.connector_site(ingress).as_ref() == Some(&own)
        });
        let host = match has_connector && self.is_relay(node, &own) {
            true => own,
            false => self.find_host(node)?.site.clone(),
        };
        let epoch = self.next_seq();
        self.account_time(id);
        let before = self.agents[id].clone();
        let site = self.work_site(id, &host);
        let session = Session { epoch, node, site: site.clone(), host: host.clone() };
        let host = Some(host).filter(|host| *host != site);
        self.change_phone(id, |agent| agent.session = Some(session));
        if self.connector_site(who).is_none()
            && let Some(selected) = &mut self.am(id).session_phone
        {
            selected.lacks_desktop = false;
        }
        let instead_of = before.session.map(|s| SessionEpoch(s.epoch));
        let session_epoch = SessionEpoch(epoch);
        self.am(id).presence = match before.presence.clone() {
            Presence::Offline => Presence::NotReady(NotReadyReason::LoggedIn),
            Presence::Unreachable { before: None, .. } => Presence::Ready,
            Presence::Unreachable { before: Some(reason), .. } => Presence::NotReady(reason),
            as_before => as_before,
        };
        self.emit_agent_event(
            id,
            AgentEvent::LoggedIn { epoch: session_epoch, node, site, host, instead_of },
        );
        match before.presence {
            Presence::Offline => self.am(id).closed_media = Media::NONE,
            Presence::Unreachable { before: Some(reason), .. } => {
                self.emit_agent_event(id, AgentEvent::NotReady { reason });
            }
            Presence::Unreachable { before: None, .. } => {
                self.emit_agent_event(id, AgentEvent::Ready);
                let period = self.agents[id].period.as_ref();
                if period.is_none_or(|period| period.since == period.began) {
                    self.become_idle(id);
                }
            }
            Presence::Ready | Presence::NotReady(_) => {}
        }
        for contact in self.work_of(id) {
            self.restore_orphan(&contact);
        }
        let item = |contact: acd::ids::ContactId| {
            let contact = self.c(&contact);
            let state = match contact.stage {
                Stage::Offered => WorkState::Offered(contact.deadline.expect("a deadline")),
                Stage::Accepted => WorkState::Accepted,
                Stage::Connected => WorkState::Connected,
                Stage::Held { .. } => WorkState::Held,
                _ => WorkState::WrapUp,
            };
            let token = contact.with.as_ref().expect("an agent").token;
            WorkItem { contact: contact.id.clone(), token, state }
        };
        let transferred = self.agents[id].transferred.iter().map(|transferred| WorkItem {
            contact: transferred.contact.clone(),
            token: transferred.token,
            state: WorkState::WrapUp,
        });
        let mut work: Vec<_> = self.work_of(id).into_iter().map(item).chain(transferred).collect();
        work.sort_by_key(|item| item.token);
        Ok(Reply::LoggedIn { epoch: session_epoch, work })
    }

    pub fn go_offline(&mut self, id: &AgentId, event: AgentEvent) {
        self.account_time(id);
        let agent = self.am(id);
        agent.presence = Presence::Offline;
        agent.pending = None;
        self.change_phone(id, |agent| (agent.session, agent.session_phone) = (None, None));
        self.emit_agent_event(id, event);
    }

    pub fn set_ready(&mut self, id: &AgentId) {
        let is_on_other_call = self.is_on_other_call(id);
        let other_call = || NotReadyReason::OtherCall;
        let agent = &self.agents[id];
        if is_on_other_call && !self.is_busy(id) {
            if agent.presence != Presence::NotReady(other_call()) {
                self.set_not_ready(id, other_call());
            }
            return;
        }
        let as_asked = agent.pending == is_on_other_call.then(other_call);
        if agent.presence == Presence::Ready && as_asked {
            return;
        }
        self.account_time(id);
        self.am(id).pending = None;
        self.am(id).presence = Presence::Ready;
        self.become_idle(id);
        self.emit_agent_event(id, AgentEvent::Ready);
        if is_on_other_call {
            self.request_not_ready(id, other_call());
        }
    }

    /// Sets the agent not ready: immediately if idle, otherwise when the agent's current contacts
    /// end.
    pub fn request_not_ready(&mut self, id: &AgentId, reason: NotReadyReason) {
        if !self.is_busy(id) {
            return self.set_not_ready(id, reason);
        }
        self.am(id).pending = Some(reason.clone());
        self.emit_agent_event(id, AgentEvent::NotReadyWhenFree { reason });
    }

    pub fn set_not_ready(&mut self, id: &AgentId, reason: NotReadyReason) {
        self.account_time(id);
        let agent = self.am(id);
        agent.pending = None;
        match &mut agent.presence {
            Presence::Offline => {}
            Presence::Unreachable { before, .. } => *before = Some(reason),
            Presence::Ready | Presence::NotReady(_) => {
                agent.presence = Presence::NotReady(reason.clone());
                self.emit_agent_event(id, AgentEvent::NotReady { reason });
            }
        }
    }

    /// Handles the loss of an agent's session: offered contacts are requeued immediately, and
    /// conversations continue.
    pub fn lose_session(&mut self, id: &AgentId) {
        self.account_time(id);
        let deadline = self.attended_in(self.settings.unreachable_for);
        let agent = self.am(id);
        let before = match (agent.presence.clone(), agent.pending.take()) {
            (_, Some(pending)) => Some(pending),
            (Presence::NotReady(reason), None) => Some(reason),
            (_, None) => None,
        };
        agent.presence = Presence::Unreachable { deadline, before };
        self.emit_agent_event(id, AgentEvent::Unreachable);
        self.lose_work(id, self.has_phone_left(id));
    }

    /// Handles the loss of `site` for agents there who had already lost their sessions. Their calls
    /// had been kept because their phones were still connected; they are now released.
    pub fn lose_phones(&mut self, site: &SiteId) {
        for id in self.agents_by_seq() {
            let agent = &self.agents[&id];
            let was_there = agent.session.as_ref().is_some_and(|session| session.host == *site);
            if self.feature_level >= 3 && was_there && agent.works_at().is_none() {
                self.lose_work(&id, false);
            }
        }
    }

    pub fn lose_work(&mut self, id: &AgentId, has_phone: bool) {
        for contact in self.work_of(id) {
            // Ending an earlier contact may also have ended this one.
            if self.contacts.get(&contact).is_none_or(|c| c.with.is_none()) {
                continue;
            }
            if self.outlasts_session(&contact) {
                continue;
            }
            if self.is_calling(&contact) {
                self.give_up_call(&contact);
            } else if has_phone && self.c(&contact).stage == Stage::Accepted {
                // The ingress that rings the phone reports the result.
            } else if self.c(&contact).is_before_answer() {
                self.end_offer(&contact, OfferEnd::AgentLost);
                self.return_to_queue(&contact);
            } else if self.c(&contact).is_talking() {
                self.orphan(&contact);
            }
        }
    }
}
