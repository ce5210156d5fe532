//! Agents' phones.

use acd::agent::SessionPhone;
use acd::channel::Medium;
use acd::command::MonitorMode;
use acd::config::{Phone, PhoneName};
use acd::event::{ContactEvent, NotReadyReason, ObjectKind, SiteState};
use acd::ids::{AgentId, ContactId, PrincipalId, Revision};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::text::Label;

use super::config::check_revision;
use super::double_calls::phone_key;
use super::entities::{Agent, Presence, Stage};
use super::{Model, Outcome};

impl Model {
    pub fn put_phone(
        &mut self,
        id: &AgentId,
        phone: Option<Phone>,
        expected: Option<Revision>,
    ) -> Outcome {
        check_revision(id.as_str(), expected, Some(self.find_agent(id)?.revision))?;
        if let Some(phone) = &phone {
            self.find_site(&phone.site)?;
        }
        self.change_phone(id, |agent| agent.phone = phone);
        let agent = self.am(id);
        agent.revision += 1;
        let revision = agent.revision;
        self.emit_revised(ObjectKind::Agent, id.as_str(), revision)
    }

    pub fn use_phone(
        &mut self,
        id: &AgentId,
        phone: Option<Phone>,
        phone_only: bool,
        is_by_connector: bool,
    ) -> Outcome {
        if let Some(phone) = &phone {
            self.find_site(&phone.site)?;
        }
        let agent = &self.agents[id];
        if phone_only && phone.is_none() && agent.phone.is_none() {
            return Err(Rejection::InvalidConfig { what: "there is no phone" });
        }
        let offers = self.work_of(id).into_iter().filter(|c| self.c(c).stage == Stage::Offered);
        let mut calls = offers.filter(|c| self.c(c).channel.medium() == Medium::Voice);
        if phone_only != self.is_phone_only(id) && calls.next().is_some() {
            return Err(Rejection::AgentBusy { agent: id.as_str().into() });
        }
        let lacks_desktop = phone_only && is_by_connector && self.feature_level >= 7;
        let session_phone = SessionPhone { phone, alone: phone_only, lacks_desktop };
        let nothing = SessionPhone { phone: None, alone: false, lacks_desktop: false };
        let session_phone = Some(session_phone).filter(|session_phone| *session_phone != nothing);
        self.change_phone(id, |agent| agent.session_phone = session_phone);
        self.update_work_site(id);
        Ok(Reply::Done)
    }

    /// Returns the phone chosen for the agent's session or, failing that, the one in the agent's
    /// configuration.
    pub fn phone_of(&self, id: &AgentId) -> Option<Phone> {
        let agent = &self.agents[id];
        let own =
            agent.session_phone.as_ref().and_then(|session_phone| session_phone.phone.clone());
        own.or(agent.phone.clone())
    }

    /// Returns the agent's phone. If none is set, returns the phone whose name is the agent's id,
    /// at the site where the agent is logged in.
    pub fn own_phone(&self, id: &AgentId) -> Option<Phone> {
        let by_name = || {
            let site = self.agents[id].session.as_ref()?.site.clone();
            Some(Phone { name: PhoneName::new(id.as_str()).expect("a name"), site })
        };
        self.phone_of(id).or_else(by_name)
    }

    /// Returns whether an agent whose session was lost can still be on a call: the agent has a
    /// phone, and the agent's site is not lost.
    pub fn has_phone_left(&self, id: &AgentId) -> bool {
        let agent = &self.agents[id];
        let session = agent.session.as_ref();
        self.feature_level >= 3
            && self.phone_of(id).is_some()
            && session.is_none_or(|s| self.sites[&s.host].state != SiteState::Lost)
    }

    pub fn change_phone(&mut self, id: &AgentId, change: impl FnOnce(&mut Agent)) {
        let (named, before) = (self.phone_of(id), self.own_phone(id));
        let is_rung = self.feature_level >= 4 && self.is_phone_rung(id);
        change(self.am(id));
        if self.phone_of(id) != named {
            self.am(id).phone_in_use = false;
        }
        let now = self.own_phone(id);
        if now != before {
            let left = self.am(id).previous_phone.take().or(before.filter(|_| is_rung));
            let now = now.map(phone_key);
            self.am(id).previous_phone = left.filter(|left| now != Some(phone_key(left.clone())));
        }
    }

    fn is_phone_rung(&self, id: &AgentId) -> bool {
        self.work_of(id).iter().map(|contact| self.c(contact)).any(|contact| {
            let is_rung = match contact.stage {
                Stage::Offered => self.is_phone_only(id),
                Stage::WrapUp { .. } => false,
                _ => true,
            };
            contact.channel.medium() == Medium::Voice && is_rung
        })
    }

    /// Returns whether the agent's phone is busy with a call that the cluster is not tracking, and
    /// a connected PBX connector will report when that call ends.
    pub fn is_on_other_call(&self, id: &AgentId) -> bool {
        let phone = self.phone_of(id);
        if self.feature_level >= 4
            && phone.is_some_and(|phone| phone.name.as_str().starts_with('+'))
        {
            return false;
        }
        let session = self.agents[id].session.as_ref();
        let site = self.phone_of(id).map(|phone| phone.site).or(session.map(|s| s.site.clone()));
        let has_connector = |site: acd::ids::SiteId| {
            self.ingresses.iter().any(|(name, nodes)| {
                !nodes.is_empty() && self.connector_site(name).as_ref() == Some(&site)
            })
        };
        self.agents[id].phone_in_use && site.is_some_and(has_connector)
    }

    /// Returns whether the agent is, or is about to become, not ready because the agent's phone is
    /// busy with a call that the cluster is not tracking.
    pub fn is_away_for_call(&self, id: &AgentId) -> bool {
        self.not_ready_reasons(id).contains(&NotReadyReason::OtherCall)
    }

    /// Returns the reason for which the agent is not ready, if any, followed by the reason that
    /// will apply once the agent's contacts end, if any.
    pub fn not_ready_reasons(&self, id: &AgentId) -> Vec<NotReadyReason> {
        let agent = &self.agents[id];
        let now = match agent.presence.clone() {
            Presence::NotReady(reason) => Some(reason),
            Presence::Unreachable { before, .. } => before,
            _ => None,
        };
        now.into_iter().chain(agent.pending.clone()).collect()
    }

    pub fn is_phone_only(&self, id: &AgentId) -> bool {
        self.agents[id].session_phone.as_ref().is_some_and(|session_phone| session_phone.alone)
    }

    /// Rings the agent's phone for a voice contact. Called both on offer and on acceptance
    /// (`is_accepted`): a phone-only agent is rung on offer, and an agent with a desktop on
    /// acceptance.
    pub fn ring(&mut self, id: &ContactId, is_accepted: bool) {
        let contact = self.c(id);
        let with = contact.with.clone().expect("an offer");
        let answers = self.is_phone_only(&with.agent);
        if let Some(phone) = self.phone_of(&with.agent)
            && contact.channel.medium() == Medium::Voice
            && !contact.is_external_consultation()
            && answers != is_accepted
        {
            self.emit_contact_event(
                id,
                ContactEvent::Ring {
                    token: with.token,
                    agent: with.agent,
                    phone,
                    answers,
                    parallel: false,
                },
            );
        }
    }

    pub fn set_phone_in_use(&mut self, id: &AgentId, in_use: bool) -> Outcome {
        let agent = self.find_agent(id)?.clone();
        self.am(id).phone_in_use = in_use;
        let other_call = || Some(NotReadyReason::OtherCall);
        // The agent's current and pending not-ready reasons.
        let (now, later) = match &agent.presence {
            Presence::Offline => return Ok(Reply::Done),
            Presence::Ready => (None, agent.pending.clone()),
            Presence::NotReady(reason) => (Some(reason.clone()), agent.pending.clone()),
            Presence::Unreachable { before, .. } => (before.clone(), agent.pending.clone()),
        };
        if in_use {
            if now.is_none() && later.is_none() {
                self.request_not_ready(id, NotReadyReason::OtherCall);
            }
            return Ok(Reply::Done);
        }
        if now != other_call() && later != other_call() {
            return Ok(Reply::Done);
        }
        let others =
            |reason: Option<NotReadyReason>| reason.filter(|r| Some(r) != other_call().as_ref());
        let (now, later) = (others(now), others(later));
        if let Presence::Unreachable { before, .. } = &mut self.am(id).presence {
            *before = now;
            self.am(id).pending = later;
            return Ok(Reply::Done);
        }
        match now.or(later) {
            // The other call was only pending, and a different reason is already in effect.
            Some(_) if agent.presence != Presence::NotReady(NotReadyReason::OtherCall) => {}
            Some(reason) => self.set_not_ready(id, reason),
            None => self.set_ready(id),
        }
        Ok(Reply::Done)
    }

    pub fn monitor(
        &mut self,
        who: &PrincipalId,
        reason: Option<&Label>,
        id: &ContactId,
        phone: Phone,
        how: MonitorMode,
    ) -> Outcome {
        if reason.is_none() {
            return Err(Rejection::ReasonMissing);
        }
        self.find_site(&phone.site)?;
        self.fire_overdue_contact(id);
        if !self.contacts.contains_key(id) {
            return Err(self.closed_or_unknown(id));
        }
        if !self.c(id).is_talking() {
            return Err(self.wrong_state(id));
        }
        self.check_free(&phone)?;
        self.emit_contact_event(id, ContactEvent::Overheard { principal: who.clone(), phone, how });
        Ok(Reply::Done)
    }
}
