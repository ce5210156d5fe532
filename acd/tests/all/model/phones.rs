//! Agents' phones.

use acd::agent::SessionPhone;
use acd::channel::Medium;
use acd::command::Overhearing;
use acd::config::{Phone, PhoneName};
use acd::event::{ContactEvent, NotReadyReason, ObjectKind, SiteState};
use acd::ids::{AgentId, ContactId, PrincipalId, Revision};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::text::Label;

use super::config::revision_is;
use super::lines::line;
use super::things::{Agent, Presence, Stage};
use super::{Model, Outcome};

impl Model {
    pub fn put_phone(
        &mut self,
        id: &AgentId,
        phone: Option<Phone>,
        expected: Option<Revision>,
    ) -> Outcome {
        revision_is(id.as_str(), expected, Some(self.find_agent(id)?.revision))?;
        if let Some(phone) = &phone {
            self.find_site(&phone.site)?;
        }
        self.change_phone(id, |agent| agent.phone = phone);
        let agent = self.am(id);
        agent.revision += 1;
        let revision = agent.revision;
        self.revised(ObjectKind::Agent, id.as_str(), revision)
    }

    pub fn use_phone(&mut self, id: &AgentId, phone: Option<Phone>, alone: bool) -> Outcome {
        if let Some(phone) = &phone {
            self.find_site(&phone.site)?;
        }
        let agent = &self.agents[id];
        if alone && phone.is_none() && agent.phone.is_none() {
            return Err(Rejection::InvalidConfig { what: "there is no phone" });
        }
        let offers = self.work_of(id).into_iter().filter(|c| self.c(c).stage == Stage::Offered);
        let mut calls = offers.filter(|c| self.c(c).channel.medium() == Medium::Voice);
        if alone != self.is_by_phone_alone(id) && calls.next().is_some() {
            return Err(Rejection::AgentBusy { agent: id.as_str().into() });
        }
        let said = SessionPhone { phone, alone };
        let nothing = SessionPhone { phone: None, alone: false };
        let said = Some(said).filter(|said| *said != nothing);
        self.change_phone(id, |agent| agent.session_phone = said);
        Ok(Reply::Done)
    }

    /// Returns the agent's explicitly set phone, if any.
    pub fn phone_of(&self, id: &AgentId) -> Option<Phone> {
        let agent = &self.agents[id];
        let own = agent.session_phone.as_ref().and_then(|said| said.phone.clone());
        own.or(agent.phone.clone())
    }

    /// Returns the agent's phone, defaulting to the one named after the agent at the session's
    /// site.
    pub fn own_phone(&self, id: &AgentId) -> Option<Phone> {
        let by_name = || {
            let site = self.agents[id].session.as_ref()?.site.clone();
            Some(Phone { name: PhoneName::new(id.as_str()).expect("a name"), site })
        };
        self.phone_of(id).or_else(by_name)
    }

    /// Returns whether an agent with a lost session still has a phone and a site that is not lost.
    pub fn has_phone_left(&self, id: &AgentId) -> bool {
        let agent = &self.agents[id];
        let session = agent.session.as_ref();
        self.version >= 3
            && self.phone_of(id).is_some()
            && session.is_none_or(|s| self.sites[&s.site].state != SiteState::Lost)
    }

    pub fn change_phone(&mut self, id: &AgentId, change: impl FnOnce(&mut Agent)) {
        let (named, before) = (self.phone_of(id), self.own_phone(id));
        let is_rung = self.version >= 4 && self.is_phone_rung(id);
        change(self.am(id));
        if self.phone_of(id) != named {
            self.am(id).phone_in_use = false;
        }
        let now = self.own_phone(id);
        if now != before {
            let left = self.am(id).left_phone.take().or(before.filter(|_| is_rung));
            let now = now.map(line);
            self.am(id).left_phone = left.filter(|left| now != Some(line(left.clone())));
        }
    }

    fn is_phone_rung(&self, id: &AgentId) -> bool {
        self.work_of(id).iter().map(|contact| self.c(contact)).any(|contact| {
            let is_rung = match contact.stage {
                Stage::Offered => self.is_by_phone_alone(id),
                Stage::WrapUp { .. } => false,
                _ => true,
            };
            contact.channel.medium() == Medium::Voice && is_rung
        })
    }

    /// Returns whether the phone is in another call whose end a connector will report.
    pub fn is_on_other_call(&self, id: &AgentId) -> bool {
        let phone = self.phone_of(id);
        if self.version >= 4 && phone.is_some_and(|phone| phone.name.as_str().starts_with('+')) {
            return false;
        }
        let session = self.agents[id].session.as_ref();
        let site = self.phone_of(id).map(|phone| phone.site).or(session.map(|s| s.site.clone()));
        let there = |site: acd::ids::SiteId| {
            self.ingresses.iter().any(|(name, nodes)| {
                !nodes.is_empty() && self.connectors_city(name).as_ref() == Some(&site)
            })
        };
        self.agents[id].phone_in_use && site.is_some_and(there)
    }

    /// Returns whether another call is the agent's current or pending not-ready reason.
    pub fn is_kept_by_call(&self, id: &AgentId) -> bool {
        self.away_for(id).contains(&NotReadyReason::OtherCall)
    }

    /// Returns the agent's current and pending not-ready reasons.
    pub fn away_for(&self, id: &AgentId) -> Vec<NotReadyReason> {
        let agent = &self.agents[id];
        let now = match agent.presence.clone() {
            Presence::NotReady(reason) => Some(reason),
            Presence::Unreachable { before, .. } => before,
            _ => None,
        };
        now.into_iter().chain(agent.pending.clone()).collect()
    }

    pub fn is_by_phone_alone(&self, id: &AgentId) -> bool {
        self.agents[id].session_phone.as_ref().is_some_and(|said| said.alone)
    }

    /// Rings the agent's phone if due. Called on both offer and acceptance; the phone rings on only
    /// one of them.
    pub fn ring(&mut self, id: &ContactId, is_accepted: bool) {
        let contact = self.c(id);
        let with = contact.with.clone().expect("an offer");
        let answers = self.is_by_phone_alone(&with.agent);
        if let Some(phone) = self.phone_of(&with.agent)
            && contact.channel.medium() == Medium::Voice
            && !contact.asks_outside()
            && answers != is_accepted
        {
            self.tell(
                id,
                ContactEvent::Ring { token: with.token, agent: with.agent, phone, answers },
            );
        }
    }

    pub fn phone_in_use(&mut self, id: &AgentId, in_use: bool) -> Outcome {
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
                self.ask_not_ready(id, NotReadyReason::OtherCall);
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

    pub fn overhear(
        &mut self,
        who: &PrincipalId,
        reason: Option<&Label>,
        id: &ContactId,
        phone: Phone,
        how: Overhearing,
    ) -> Outcome {
        if reason.is_none() {
            return Err(Rejection::ReasonMissing);
        }
        self.find_site(&phone.site)?;
        self.fire_left_over_of_contact(id);
        if !self.contacts.contains_key(id) {
            return Err(self.closed_or_unknown(id));
        }
        if !self.c(id).is_talking() {
            return Err(self.wrong_state(id));
        }
        self.check_free(&phone)?;
        self.tell(id, ContactEvent::Overheard { principal: who.clone(), phone, how });
        Ok(Reply::Done)
    }
}
