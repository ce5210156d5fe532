//! Offers, agents' idle state and time accounting.

use acd::channel::Medium;
use acd::contact::PastOffer;
use acd::event::{AgentEvent, ContactEvent, NotReadyReason, OfferEnd, OfferReason};
use acd::ids::{AgentId, ContactId, OfferToken, QueueId};
use acd::limits;

use super::Model;
use super::entities::{Engagement, Presence, Stage};

impl Model {
    pub fn offer(&mut self, id: &ContactId, agent: &AgentId, reason: OfferReason) {
        let token = OfferToken(self.next_seq());
        self.account_time(agent);
        self.am(agent).last_offer = token.0;
        let site = self.agents[agent].works_at().expect("only logged-in agents get offers").clone();
        let config = self.queues[&self.c(id).queue].config.clone();
        let deadline = self.attended_in(config.offer_timeout);
        let offered = self.now;
        let contact = self.cm(id);
        contact.stage = Stage::Offered;
        contact.deadline = Some(deadline);
        contact.review = None;
        let with = Engagement { token, agent: agent.clone(), site: site.clone(), offered, reason };
        contact.with = Some(with);
        let (queue, auto_answer) = (config.id, config.auto_answer);
        let agent = agent.clone();
        let event =
            ContactEvent::Offered { token, agent, site, queue, deadline, auto_answer, reason };
        self.emit_contact_event(id, event);
        self.ring(id, false);
    }

    /// Ends an agent's offer or conversation for a contact that stays live, leaving the contact
    /// unassigned.
    pub fn end_offer(&mut self, id: &ContactId, end: OfferEnd) {
        let now = self.now;
        let with = self.c(id).with.clone().expect("the contact has an agent");
        let queue = self.c(id).queue.clone();
        let cool_down = self.queues[&queue].config.cool_down;
        let personal = matches!(
            end,
            OfferEnd::Declined
                | OfferEnd::Rona
                | OfferEnd::BridgeFailed
                | OfferEnd::BridgeTimeout
                | OfferEnd::Transferred
        );
        let agent = &self.agents[&with.agent];
        let was_phone_busy = self.feature_level >= 5
            && end == OfferEnd::BridgeFailed
            && agent.presence == Presence::Ready
            && agent.pending == Some(NotReadyReason::OtherCall);
        let excluded_until =
            (personal && !was_phone_busy && cool_down.0 > 0).then(|| now.plus(cool_down));
        let Engagement { token, agent, site, offered, reason } = with;
        let past = PastOffer {
            token,
            agent: agent.clone(),
            offered,
            ended: now,
            end,
            reason,
            excluded_until,
        };
        let contact = self.cm(id);
        contact.past_offers.push(past);
        if contact.past_offers.len() > limits::PAST_OFFERS_MAX {
            contact.past_offers.remove(0);
        }
        if end != OfferEnd::Transferred {
            contact.failed_offers += 1;
        }
        self.emit_contact_event(id, ContactEvent::OfferEnded { token, agent: agent.clone(), end });
        let is_customer = self.is_customer(id);
        if end == OfferEnd::Declined && is_customer {
            self.count_queue(&queue, |c| c.declined += 1);
            self.count_site(&site, |c| c.declined += 1);
            self.count_agent(&agent, |c| c.declined += 1);
        }
        if end == OfferEnd::Rona && is_customer {
            self.count_queue(&queue, |c| c.rona += 1);
            self.count_site(&site, |c| c.rona += 1);
            self.count_agent(&agent, |c| c.rona += 1);
        }
        self.release(id);
        self.on_possible_hang_up(id);
    }

    /// Unassigns a contact from its agent, freeing the agent's capacity, and resets the contact's
    /// stage to queued.
    pub fn release(&mut self, id: &ContactId) {
        let agent = self.c(id).with.clone().expect("the contact has an agent").agent;
        self.account_time(&agent);
        let contact = self.cm(id);
        contact.with = None;
        contact.stage = Stage::Queued;
        contact.deadline = None;
        self.on_work_released(&agent);
    }

    pub fn on_work_released(&mut self, agent: &AgentId) {
        self.become_idle(agent);
        if !self.is_busy(agent)
            && let Some(reason) = self.am(agent).pending.take()
        {
            self.set_not_ready(agent, reason);
        }
    }

    /// Handles a missed offer (RONA). A missed call sets the agent not ready, unless the queue has
    /// `ring_again`. For other media, the agent stops receiving offers of that medium only.
    pub fn on_missed_offer(&mut self, agent: &AgentId, medium: Medium, queue: &QueueId) {
        if medium == Medium::Voice {
            if self.queues[queue].options.ring_again {
                return;
            }
            let persists = |reason: &NotReadyReason| {
                use NotReadyReason::{OtherCall, Said, Supervisor};
                matches!(reason, Said(_) | Supervisor(_) | OtherCall)
            };
            if self.feature_level < 4 || !self.not_ready_reasons(agent).iter().any(persists) {
                self.request_not_ready(agent, NotReadyReason::Rona);
            }
            return;
        }
        let closed = self.agents[agent].closed_media;
        let is_working = self.work_of(agent).iter().any(|id| self.contacts[id].is_live());
        if closed.contains(medium) || self.feature_level >= 6 && is_working {
            return;
        }
        self.am(agent).closed_media = closed.with(medium);
        self.emit_agent_event(agent, AgentEvent::MediumClosed { medium });
    }

    pub fn become_idle(&mut self, agent: &AgentId) {
        let (idle, now) = (self.next_seq(), self.now);
        let occupancy = self.occupancy_ppm(agent);
        let agent = self.am(agent);
        (agent.idle, agent.idle_since, agent.occupancy_ppm) = (idle, now, occupancy);
    }

    /// Adds the time since the agent's activity was last accounted to the agent's handling,
    /// available or working-break time.
    pub fn account_time(&mut self, agent: &AgentId) {
        let now = self.now;
        let busy = self.is_busy(agent);
        let ready = self.agents[agent].presence == Presence::Ready;
        let spent = now.since(self.agents[agent].activity_since).0;
        self.am(agent).activity_since = now;
        if spent == 0 {
            return;
        }
        if busy {
            self.count_span(agent, spent, |c, ms| c.handling_ms += ms);
        } else if ready {
            self.count_span(agent, spent, |c, ms| c.available_ms += ms);
        } else if self.is_on_work_break(agent) {
            self.count_span(agent, spent, |c, ms| c.at_work_ms += ms);
        }
    }
}
