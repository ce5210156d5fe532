//! The start of an attempt, and the answer of a predictive line.

use alloc::format;
use alloc::string::ToString;

use proto::stored::v1::{DialMode, RowResult};

use super::{
    ATTEMPT_ATTRIBUTE, CAMPAIGN_ATTRIBUTE, CONSENT_ATTRIBUTE, Campaign, CampaignCall, DialOrder,
    RowState, limits,
};
use crate::agent::Agent;
use crate::apply::Outcome;
use crate::apply::calls::outbound::failed_outcome;
use crate::apply::contacts::enqueue::NewContact;
use crate::apply::contacts::numbers::DIALLED_ATTRIBUTE;
use crate::channel::Channel;
use crate::command::BridgeFailure;
use crate::config::{Priority, Requirements};
use crate::contact::Contact;
use crate::event::SiteState;
use crate::ids::{CampaignId, ContactId, PrincipalId, SiteId};
use crate::level;
use crate::metrics::OutgoingCounters;
use crate::queue::Queue;
use crate::record::Outcome as Ending;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::state::matching::{AgentSelection, named};
use crate::table::Slot;
use crate::text::Attributes;
use crate::time::LogTime;

/// Returns the attributes of an attempt's contact, whose record is the evidence of that attempt.
fn attributes_of(
    campaign: &Campaign,
    order: &DialOrder,
    row: RowState,
) -> Result<Attributes, Rejection> {
    let attributes = order
        .attributes
        .with_prepended(ATTEMPT_ATTRIBUTE, &(row.attempts + 1).to_string())?
        .with_prepended(CAMPAIGN_ATTRIBUTE, campaign.id.as_str())?
        .with_prepended(DIALLED_ATTRIBUTE, order.number.as_str())?;
    match &campaign.settings.consent {
        Some(consent) if attributes.value(CONSENT_ATTRIBUTE).is_none() => {
            attributes.with_appended(CONSENT_ATTRIBUTE, consent)
        }
        _ => Ok(attributes),
    }
}

impl Centre {
    /// Returns the queue of `campaign` if that queue is open.
    pub fn open_campaign_queue(&self, campaign: &Campaign) -> Option<Slot<Queue>> {
        self.open_campaign_queue_at(campaign, self.now())
    }

    /// Like [`Self::open_campaign_queue`], at a time after the latest log entry.
    pub fn open_campaign_queue_at(&self, campaign: &Campaign, now: LogTime) -> Option<Slot<Queue>> {
        let queue = self.queues.find(&campaign.settings.queue)?;
        // Past the end of its calendar, a queue admits callers, but its hours are unknown.
        let calendar = self.queue_calendar(self.queues.get(queue));
        let has_expired = self.supports_level(level::CALENDAR_EXPIRY)
            && calendar.is_some_and(|it| it.covers_until <= now);
        (self.next_opening(queue, now) <= now && !has_expired).then_some(queue)
    }

    /// Returns whether `contact` is a row of a preview campaign, which its agent must accept by hand.
    pub fn is_campaign_preview(&self, contact: &Contact) -> bool {
        let call = self.features.campaigns.calls.get(&contact.id).filter(|_| contact.is_outgoing());
        let campaign = call.and_then(|call| self.campaign(&call.campaign));
        campaign.is_some_and(|campaign| campaign.settings.mode() == DialMode::Preview)
    }

    /// Iterates over the connectors that can make campaign calls now, in the order of their ids.
    pub fn campaign_connectors(&self) -> impl Iterator<Item = (&PrincipalId, &SiteId)> {
        self.campaign_connectors_at(self.now())
    }

    /// Like [`Self::campaign_connectors`], at a time after the latest log entry.
    pub fn campaign_connectors_at(
        &self,
        now: LogTime,
    ) -> impl Iterator<Item = (&PrincipalId, &SiteId)> {
        let backoffs = &self.features.campaigns.backoffs;
        self.connectors().filter(move |(_, site)| {
            self.sites.by_key(site.as_str()).is_some_and(|it| it.state == SiteState::Active)
                && backoffs.get(*site).is_none_or(|until| *until <= now)
        })
    }

    /// Chooses a connector for `row`: one that is due for a probe, then one at the site of
    /// `agent`'s phone, and otherwise each in turn.
    fn choose_connector(
        &self,
        campaign: &Campaign,
        agent: Option<Slot<Agent>>,
        row: u32,
    ) -> Option<(PrincipalId, Slot<Site>)> {
        let with_room =
            self.campaign_connectors().filter(|(id, _)| self.trunk_room(id, self.now()) > 0);
        let with_room = alloc::vec::Vec::from_iter(with_room);
        let working =
            || with_room.iter().copied().filter(|(_, at)| campaign.next_probe(at).is_none());
        let probing = with_room
            .iter()
            .copied()
            .find(|(_, at)| campaign.next_probe(at).is_some_and(|due| due <= self.now()))
            .filter(|_| !campaign.was_rejected(row) || working().next().is_none());
        let local = agent.map(|slot| self.agents.get(slot)).and_then(|agent| {
            let works_at = self.sites.get(agent.session?.site).id();
            let site = agent.effective_phone().map_or(works_at, |phone| &phone.site);
            working().find(|(_, at)| *at == site)
        });
        let in_turn = || working().nth((row as usize).checked_rem(working().count())?);
        let (connector, site) = probing.or(local).or_else(in_turn)?;
        Some((connector.clone(), self.sites.find(site.as_str())?))
    }

    /// Returns the queue and the row of `order`, and how many agents to reserve for it, if the
    /// campaign's status, the retry rules and the guard allow the attempt.
    fn admit_order(
        &self,
        campaign: &Campaign,
        order: &DialOrder,
    ) -> Option<(Slot<Queue>, RowState, usize)> {
        let (queue, row) = (self.open_campaign_queue(campaign)?, campaign.progress.get(order.row)?);
        let staffing = self.campaign_staffing(campaign);
        let is_paced = if order.predictive {
            !row.was_abandoned
                && staffing.allows_line(campaign.abandon_budget(order.campaign_day))
                && self.ringing_lines(&campaign.id).all(|line| line.day == order.campaign_day)
        } else {
            staffing.has_spare_agent()
        };
        let now = self.now();
        let is_current = order.revision == campaign.revision && now < order.expires;
        let is_dialling = campaign.is_running(now) && campaign.pending_erasure == 0;
        let unstaffed = (staffing.ringing + 1).saturating_sub(staffing.reserved);
        (is_paced && is_current && is_dialling && campaign.is_due(row, now, order.customer_day))
            .then_some((queue, row, unstaffed.min(staffing.available)))
    }

    pub(super) fn dial_row(&mut self, id: &CampaignId, order: &DialOrder) -> Outcome {
        let campaign = self.find_campaign(id)?;
        let (queue, row, to_reserve) =
            self.admit_order(campaign, order).ok_or(Rejection::DialRejected)?;
        self.check_marketing_call(order.number.as_str())?;
        if self
            .frequency_guard(self.now())
            .is_some_and(|it| !it.allows(it.hash(order.number.as_str())))
        {
            return Err(Rejection::DialRejected);
        }
        self.check_contact_limit()?;
        let idle = self.idle_agents(queue);
        let first = idle.first().copied();
        let (ingress, site) =
            self.choose_connector(campaign, first, order.row).ok_or(Rejection::DialRejected)?;
        let attributes = attributes_of(campaign, order, row)?;
        // Connectors recognise attempts by this form of id.
        let contact = ContactId::new(&format!("campaign-{}-{}", self.last_seq.0, order.row))?;
        if self.contact(&contact).is_some() || self.closed.find(&contact).is_some() {
            return Err(Rejection::ContactIdReused { contact });
        }
        let is_preview = campaign.settings.mode() == DialMode::Preview;
        let attempts_today = campaign.attempts_on(row, order.customer_day);
        let site_id = self.sites.get(site).id().clone();
        let (now, is_free) = (self.now(), self.check_customer_free(&order.number).is_ok());

        let campaign = self.campaign_mut(id)?;
        campaign.progress.update(order.row, |row| row.attempts_that_day = attempts_today);
        if !is_free {
            campaign.set_result(order.row, RowResult::Deferred, false, now);
            return Ok(Reply::Done);
        }
        campaign.set_result(order.row, RowResult::InProgress, false, now);
        campaign.progress.set_consent_index(order.row, campaign.former_consents.len() as u32);
        campaign.on_attempt_started(&site_id, order.row, now);
        self.record_attempt(order.number.as_str());
        self.index_dialled_row(id, order.row, order.number.as_str());
        self.book_trunk(&ingress);
        let call = CampaignCall {
            contact: contact.clone(),
            campaign: id.clone(),
            row: order.row,
            day: order.campaign_day,
            ringing: order.predictive,
            fallback: if order.predictive { RowResult::Abandoned } else { RowResult::Failed },
            closed: None,
            is_refused: false,
        };
        self.features.campaigns.calls.insert(contact.clone(), call);
        let (slot, reply) = self.create_contact(NewContact {
            id: contact,
            channel: Channel::Outgoing,
            priority: Priority::default(),
            queue,
            site,
            ingress,
            requirements: Requirements::default(),
            attributes,
            fingerprint: 0,
            effective_arrival: self.arrival_now(),
            consult_of: None,
        });
        self.on_customer_connected(slot);
        match first.filter(|_| !order.predictive) {
            Some(agent) => self.assign_campaign_call(slot, agent, !is_preview),
            None => {
                idle[..to_reserve].iter().for_each(|agent| self.reserve_agent(id, *agent));
                self.release_surplus_agents(id);
                self.schedule(slot, now.plus(limits::LINE_TIMEOUT));
            }
        }
        Ok(reply)
    }

    /// Offers a campaign's contact to `agent`, and accepts on the agent's behalf if `accepts` is set.
    fn assign_campaign_call(&mut self, slot: Slot<Contact>, agent: Slot<Agent>, accepts: bool) {
        // Later levels count a call with its result, when it is known to have been dialled.
        if !self.supports_level(level::DIAL_RESULTS) {
            self.count_outbound(self.contacts.get(slot).queue, agent, OutgoingCounters::count_call);
        }
        let reason = named(agent, slot, self.match_view());
        self.offer(slot, AgentSelection { agent, reason, site_state: None });
        if let Some(with) = self.contacts.get(slot).stage.engagement().filter(|_| accepts) {
            // Accepting never fails.
            let _ = self.accept(slot, with);
        }
        self.touch(agent);
    }

    pub(super) fn on_line_report(
        &mut self,
        connector: &PrincipalId,
        id: &ContactId,
        failure: Option<BridgeFailure>,
    ) -> Outcome {
        let slot =
            self.find_own_contact(connector, id)?.ok_or_else(|| self.closed_or_unknown(id))?;
        let Some(call) = self.features.campaigns.calls.get_mut(id).filter(|it| it.ringing) else {
            return Ok(Reply::Done); // A retry.
        };
        call.ringing = false;
        if failure.is_some() {
            call.fallback = RowResult::Failed;
            self.on_campaign_call_failure(slot, failure);
            self.close(slot, failed_outcome(failure));
            return Ok(Reply::Done);
        }
        let id = call.campaign.clone();
        self.note_call_through(slot);
        let contact = self.contacts.get(slot);
        let mut agents = self.reserved_agents(self.find_campaign(&id)?);
        agents.extend(self.idle_agents(contact.queue));
        let reachable =
            agents.into_iter().filter(|it| self.can_reach(contact, self.agents.get(*it)));
        match reachable.min_by_key(|agent| self.agents.get(*agent).pending.is_some()) {
            Some(agent) => {
                self.assign_campaign_call(slot, agent, true);
                let agent = self.agents.get(agent).id().clone();
                self.campaign_mut(&id)?.reserved.retain(|other| *other != agent);
                self.end_reservation(&agent);
                self.release_surplus_agents(&id);
            }
            None => self.close(slot, Ending::Abandoned),
        }
        Ok(Reply::Done)
    }
}
