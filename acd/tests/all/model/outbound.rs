//! Outbound calls.

use acd::channel::{Channel, Medium};
use acd::command::{AgentCommand, BridgeFailure};
use acd::event::NotReadyReason;
use acd::ids::{AgentId, ContactId, PrincipalId, QueueId, SiteId};
use acd::metrics::OutgoingCounters;
use acd::record::Outcome as Ending;
use acd::rejection::Rejection;
use acd::roles::Role;
use acd::text::Attributes;
use prost::Message;
use proto::stored::v1;

use super::entities::{Contact, CreateRequest, Stage};
use super::sites::is_out_of_service;
use super::{Model, Outcome};

/// Returns `attributes` with the callback number prepended.
pub fn with_callback(attributes: &Attributes, number: &str) -> Result<Attributes, Rejection> {
    let mut all = v1::Attributes::decode(attributes.as_bytes()).expect("attributes");
    let number = v1::Attribute { name: "callback".into(), value: number.into() };
    all.items.insert(0, number);
    Attributes::new(&all.encode_to_vec())
}

impl Model {
    pub fn place_outbound_call(&mut self, who: &PrincipalId, command: AgentCommand) -> Outcome {
        let AgentCommand::Call { agent, epoch, contact: id, queue, number, attributes } = command
        else {
            panic!("{command:?} is not a call command");
        };
        self.check_owner(who, agent.as_str())?;
        let what = (agent.clone(), queue.clone(), number.clone(), attributes.clone());
        let request = CreateRequest::Call(Box::new(what));
        if let Some(repeat) = self.retry_reply(&id, &request)? {
            return Ok(repeat);
        }
        self.check_session(&agent, epoch)?;
        if !self.find_queue(&queue)?.config.channels.contains(Channel::Voice) {
            return Err(Rejection::ChannelNotTaken { queue: queue.as_str().into() });
        }
        let found = &self.agents[&agent];
        let works_at = found.works_at().expect("a session").clone();
        let host = found.hosted_at().filter(|host| is_out_of_service(self.sites[*host].state));
        let out = self.is_off_duty(found).then_some(&works_at).or(host).cloned();
        if let Some(site) = out.or(self.drained_pbx(found)) {
            let (site, state) = (site.as_str().into(), self.sites[&site].state.word());
            return Err(Rejection::WrongSiteState { site, state });
        }
        let (load, capacity) = (self.load_of(&agent), &found.config.capacity);
        let has_others = Medium::ALL.into_iter().any(|busy| {
            let lets = capacity.interruptible_by[busy as usize].contains(Medium::Voice);
            busy != Medium::Voice && load[busy as usize] > 0 && !lets
        });
        if has_others || load[0] >= capacity.max[0] || self.is_phone_taken(&agent) {
            return Err(Rejection::AgentBusy { agent: agent.as_str().into() });
        }
        let of_session =
            found.session_phone.as_ref().and_then(|session_phone| session_phone.phone.clone());
        let phone = of_session.or(found.phone.clone());
        let site = phone.map_or(works_at, |phone| phone.site);
        let ingress = self.connector_at(site.as_str(), who)?;
        self.check_number_free(&number)?;
        let mut all = v1::Attributes::decode(attributes.as_bytes()).expect("attributes");
        let to = v1::Attribute { name: "to".into(), value: number.as_str().into() };
        all.items.insert(0, to);
        let attributes = Attributes::new(&all.encode_to_vec())?;
        with_callback(&attributes, number.as_str())?;
        let reply = self.create(Contact {
            attributes,
            ..self.blank_contact(
                id.clone(),
                Channel::Outgoing,
                queue.clone(),
                site,
                ingress,
                request,
            )
        });
        self.count_outbound(&queue, &agent, |c| c.calls += 1);
        self.on_customer_connected(&id);
        let reason = self.reason_preferred(self.c(&id), &self.agents[&agent]);
        self.offer(&id, &agent, reason);
        self.accept(&id);
        Ok(reply)
    }

    /// Returns a connected PBX connector at `site`, preferring `who` if it is one. Fails if the
    /// site has none.
    pub fn connector_at(&self, site: &str, who: &PrincipalId) -> Result<PrincipalId, Rejection> {
        let mut found = Vec::new();
        for (id, nodes) in &self.ingresses {
            let is_at_site = self.connector_site(id).as_ref().map(SiteId::as_str) == Some(site);
            if is_at_site && !nodes.is_empty() {
                found.push(id.clone());
            }
        }
        match found.contains(who) {
            true => Ok(who.clone()),
            false => found.into_iter().next().ok_or(Rejection::NoConnector { site: site.into() }),
        }
    }

    /// Returns the site of `id` if it is a PBX connector, that is, a principal with both the
    /// ingress and gateway roles.
    pub fn connector_site(&self, id: &PrincipalId) -> Option<SiteId> {
        let principal = self.principals.get(id)?;
        let mut roles = [Role::Ingress, Role::Gateway].into_iter();
        roles.all(|role| principal.roles.contains(role)).then(|| principal.site.clone())?
    }

    /// Returns whether the contact is an outbound call that is not answered yet.
    pub fn is_calling(&self, id: &ContactId) -> bool {
        self.c(id).is_outbound() && self.c(id).stage == Stage::Accepted
    }

    pub fn end_call(&mut self, id: &ContactId, why: Option<BridgeFailure>) {
        let (agent, queue) =
            (self.c(id).with.clone().expect("an agent").agent, self.c(id).queue.clone());
        let outcome = match why {
            Some(BridgeFailure::CustomerNoAnswer) => Ending::NoAnswer,
            Some(BridgeFailure::CustomerBusy) => Ending::Busy,
            Some(BridgeFailure::CustomerWrongNumber) => Ending::WrongNumber,
            _ => Ending::Unreached,
        };
        self.close(id, outcome);
        match why {
            Some(BridgeFailure::AgentNoAnswer) => {
                self.on_missed_offer(&agent, Medium::Voice, &queue)
            }
            Some(BridgeFailure::AgentPhoneOff) => {
                self.request_not_ready(&agent, NotReadyReason::PhoneOff);
            }
            _ => {}
        }
    }

    pub fn count_outbound(
        &mut self,
        queue: &QueueId,
        agent: &AgentId,
        add: impl Fn(&mut OutgoingCounters),
    ) {
        let (now, settings) = (self.now, self.settings.clone());
        let of_queue = self.qm(queue).outbound.get_or_insert_default();
        super::metrics::count(of_queue, now, &settings, &add);
        let of_agent = self.am(agent).outbound.get_or_insert_default();
        super::metrics::count(of_agent, now, &settings, &add);
    }
}
