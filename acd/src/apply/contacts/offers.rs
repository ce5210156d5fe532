//! Offers of a contact to an agent, each with a fencing token.

use alloc::sync::Arc;

use crate::agent::{Agent, Presence};
use crate::channel::Medium;
use crate::contact::{Contact, Engagement, PastOffer, Stage};
use crate::event::{AgentEvent, ContactEvent, NotReadyReason, OfferEnd, OfferReason};
use crate::event_history::HistoryEvent;
use crate::ids::OfferToken;
use crate::report::AgentTime;
use crate::state::centre::Centre;
use crate::state::matching::{AgentSelection, SiteSelectionState};
use crate::table::Slot;
use crate::time::{AttendedTime, Millis};
use crate::{level, limits};

/// The properties of a missed offer (RONA) that determine its effect on the agent.
#[derive(Clone, Copy)]
pub(crate) struct MissedOffer {
    medium: Medium,
    /// Whether the agent stays available for the next call after missing this offer.
    ring_again: bool,
}

impl Centre {
    /// Offers a waiting contact to an agent.
    pub(crate) fn offer(&mut self, slot: Slot<Contact>, selection: AgentSelection) {
        let AgentSelection { agent, reason, site_state } = selection;
        self.stop_waiting(slot);
        let queue_slot = self.contacts.get(slot).queue;
        match site_state {
            None => {}
            Some(SiteSelectionState::Credits(credits)) => {
                self.queues.get_mut(queue_slot).credits = credits
            }
            Some(SiteSelectionState::Current(site)) => {
                self.queues.get_mut(queue_slot).current_site = Some(site);
            }
        }
        let deadline = self.attended_time_after(self.queues.get(queue_slot).config.offer_timeout);
        let (with, event) = self.engage(slot, agent, reason, deadline);
        self.contacts.get_mut(slot).stage = Stage::Offered { with, deadline };
        self.emit_contact_event(slot, event);
        self.ring(slot, with, true);
    }

    /// Adds a new offer of a contact to an agent's work, and returns the offer with its event. The
    /// calling function must store the offer in the contact and emit the event.
    #[inline]
    pub(super) fn engage(
        &mut self,
        slot: Slot<Contact>,
        agent: Slot<Agent>,
        reason: OfferReason,
        deadline: AttendedTime,
    ) -> (Engagement, ContactEvent) {
        let contact = self.contacts.get(slot);
        let (queue_slot, medium) = (contact.queue, contact.channel.medium());
        let seq = self.next_seq();
        let token = OfferToken(seq.0);
        let with_agent = self.account_time(agent);
        with_agent.work.push(slot);
        with_agent.load[medium.index()] += 1;
        with_agent.last_offer = seq;
        let (agent_id, session) = (with_agent.id().clone(), with_agent.session);
        let Some(site) = session.map(|s| s.site) else {
            unreachable!("a matched agent must have a session");
        };
        let at_site = self.sites.get_mut(site);
        at_site.engaged += 1;
        let site_id = at_site.id().clone();

        let config = &self.queues.get(queue_slot).config;
        let (queue, auto_answer) = (
            config.id.clone(),
            config.auto_answer && !self.is_campaign_preview(self.contacts.get(slot)),
        );
        let with = Engagement { token, agent, site, offered: self.clocks.now, reason };
        let (agent, site) = (agent_id, site_id);
        (with, ContactEvent::Offered { token, agent, site, queue, deadline, auto_answer, reason })
    }

    /// Takes a contact that stays open away from its agent, and records the offer in the contact's
    /// past offers with reason `end`. The calling function must then requeue, reschedule or offer
    /// the contact. The other offers of a ring-all end too.
    pub(crate) fn end_offer(&mut self, slot: Slot<Contact>, engagement: Engagement, end: OfferEnd) {
        let queue = self.contacts.get(slot).queue;
        // The agent must not get the same contact straight back.
        let excludes = matches!(
            end,
            OfferEnd::Declined
                | OfferEnd::Rona
                | OfferEnd::BridgeFailed
                | OfferEnd::BridgeTimeout
                | OfferEnd::Transferred
        );
        // An agent whose phone is in another call is not at fault, and gets no offers until it ends.
        let agent = self.agents.get(engagement.agent);
        let was_phone_busy = self.supports_level(level::BUSY_PHONE_REOFFER)
            && end == OfferEnd::BridgeFailed
            && agent.presence == Presence::Ready
            && agent.pending == Some(NotReadyReason::OtherCall);
        let now = self.clocks.now;
        let cool_down = self.queues.get(queue).config.cool_down;
        let excluded_until =
            (excludes && !was_phone_busy && cool_down.0 > 0).then(|| now.plus(cool_down));
        let Engagement { token, offered, reason, agent, site: _ } = engagement;
        let agent = self.agents.get(agent).id().clone();
        let past = PastOffer { token, agent, offered, ended: now, end, reason, excluded_until };
        let contact = self.contacts.get_mut(slot);
        if contact.past_offers.len() == limits::PAST_OFFERS_MAX {
            contact.past_offers.remove(0);
        }
        contact.past_offers.push(past);
        self.end_last_offer(slot, engagement, end);
    }

    /// Takes a contact away from the agent that it was offered to, without adding the offer to the
    /// contact's past offers. Used directly only for a contact that is closed immediately
    /// afterwards.
    pub(crate) fn end_last_offer(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        end: OfferEnd,
    ) {
        self.on_campaign_offer_end(slot, end);
        self.end_parallel_offers(slot, end);
        let Engagement { token, agent, site, .. } = engagement;
        let contact = self.contacts.get_mut(slot);
        if end != OfferEnd::Transferred {
            contact.failed_offers = contact.failed_offers.saturating_add(1);
        }
        contact.stage = Stage::Queued;
        let queue = contact.queue;
        let agent_id = self.agents.get(agent).id().clone();
        self.emit_contact_event(slot, ContactEvent::OfferEnded { token, agent: agent_id, end });
        let now = self.clocks.now;
        let is_customer = self.is_customer(slot);
        let settings = &self.settings;
        match end {
            _ if !is_customer => {}
            OfferEnd::Declined => {
                self.queues.get_mut(queue).metrics.count(now, settings, |c| c.count_declined());
                self.sites.get_mut(site).metrics.count(now, settings, |c| c.count_declined());
                self.agents.get_mut(agent).metrics.count(now, settings, |c| c.count_declined());
            }
            OfferEnd::Rona => {
                self.queues.get_mut(queue).metrics.count(now, settings, |c| c.count_missed());
                self.sites.get_mut(site).metrics.count(now, settings, |c| c.count_missed());
                self.agents.get_mut(agent).metrics.count(now, settings, |c| c.count_missed());
            }
            _ => {}
        }
        self.release(slot, engagement);
        self.on_customer_disconnected(slot);
    }

    /// Withdraws the offer `with` in a contact's stage, and any parallel offers, because another agent
    /// has answered the call. The calling function must then assign the contact to that agent.
    pub(crate) fn withdraw_answered_offer(&mut self, slot: Slot<Contact>, with: Engagement) {
        self.end_parallel_offers(slot, OfferEnd::Withdrawn);
        self.contacts.get_mut(slot).stage = Stage::Queued;
        self.append_history(slot, None, HistoryEvent::OfferEnded(OfferEnd::Withdrawn));
        self.release_blameless(slot, with, OfferEnd::Withdrawn);
    }

    /// Ends an offer without any effect on the agent's statistics or on their position in the
    /// longest-idle order. Does not change the contact.
    pub(crate) fn release_blameless(
        &mut self,
        slot: Slot<Contact>,
        with: Engagement,
        end: OfferEnd,
    ) {
        let agent = self.agents.get(with.agent);
        let rank = (agent.idle, agent.idle_since, agent.occupancy_ppm);
        let event = ContactEvent::OfferEnded { token: with.token, agent: agent.id().clone(), end };
        self.emit_unrecorded_event(slot, event);
        self.release(slot, with);
        let agent = self.agents.get_mut(with.agent);
        (agent.idle, agent.idle_since, agent.occupancy_ppm) = rank;
    }

    /// Adds a contact with an existing engagement to its agent's work, in token order. The inverse
    /// of [`Self::release`]; the calling function must first account for the agent's time.
    pub(crate) fn assign_to_agent(&mut self, slot: Slot<Contact>, with: Engagement) {
        let token = |slot: &Slot<Contact>| {
            self.contacts.get(*slot).engagement_of(with.agent).map(|with| with.token)
        };
        let work = &self.agents.get(with.agent).work;
        let at = work.partition_point(|other| token(other) < Some(with.token));
        let medium = self.contacts.get(slot).channel.medium();
        let agent = self.agents.get_mut(with.agent);
        agent.work.insert(at, slot);
        agent.load[medium.index()] += 1;
        self.sites.get_mut(with.site).engaged += 1;
        self.touch(with.agent);
    }

    /// Removes a contact from its agent's list of offers and contacts, freeing the capacity that it
    /// occupied.
    pub(crate) fn release(&mut self, slot: Slot<Contact>, engagement: Engagement) {
        // The channel still gives the right medium, because it changes only while no agent has the
        // contact.
        let medium = self.contacts.get(slot).channel.medium();
        let agent = self.account_time(engagement.agent);
        agent.work.retain(|work| *work != slot);
        agent.load[medium.index()] -= 1;
        self.sites.get_mut(engagement.site).engaged -= 1;
        self.drains_to_check.push(engagement.site);
        self.on_contact_released(engagement.agent);
    }

    /// Updates an agent who has just finished with a contact: moves them to the back of the
    /// longest-idle order and, if they are now free, applies any pending not-ready request.
    pub(crate) fn on_contact_released(&mut self, slot: Slot<Agent>) {
        self.become_idle(slot);
        let agent = self.agents.get(slot);
        if !agent.is_busy()
            && let Some(reason) = agent.pending.clone()
        {
            self.set_not_ready(slot, reason);
        }
        self.touch(slot);
    }

    /// Returns the properties of this contact that determine how missing its offer (RONA) affects
    /// the agent.
    pub(crate) fn missed_offer(&self, slot: Slot<Contact>) -> MissedOffer {
        let contact = self.contacts.get(slot);
        let medium = contact.channel.medium();
        let of_queue = &self.queues.get(contact.queue).options;
        MissedOffer { medium, ring_again: medium == Medium::Voice && of_queue.ring_again }
    }

    /// Updates an agent who missed an offer (RONA). A missed call makes the agent not ready unless
    /// the queue sets `ring_again`. A missed contact in any other medium stops offers in that
    /// medium only.
    pub(crate) fn apply_rona(&mut self, slot: Slot<Agent>, missed: MissedOffer) {
        let MissedOffer { medium, ring_again } = missed;
        if ring_again {
            return;
        }
        if medium != Medium::Voice {
            let closed = self.agents.get(slot).closed_media;
            if closed.contains(medium) {
                return; // Already closed by an earlier miss.
            }
            self.agents.get_mut(slot).closed_media = closed.with(medium);
            self.emit_agent_event(slot, AgentEvent::MediumClosed { medium });
            self.touch(slot);
            return;
        }
        // Keep a requested break, or a non-ACD call after which the agent becomes ready again.
        let persists = |reason: &NotReadyReason| {
            use NotReadyReason::{OtherCall, Said, Supervisor};
            matches!(reason, Said(_) | Supervisor(_) | OtherCall)
        };
        if !(self.supports_level(level::RONA_OPTIONS)
            && self.not_ready_reasons(slot).into_iter().flatten().any(persists))
        {
            self.request_not_ready(slot, NotReadyReason::Rona);
        }
    }

    /// Assigns the agent a new idle sequence number, which determines the longest-idle order.
    pub(crate) fn become_idle(&mut self, slot: Slot<Agent>) {
        let idle = self.next_seq();
        let now = self.clocks.now;
        let agent = self.agents.get_mut(slot);
        agent.idle = idle;
        agent.idle_since = now;
        let today = agent.metrics.today_at(now, &self.settings);
        agent.occupancy_ppm = today.occupancy().scaled(1_000_000).unwrap_or(0) as u32;
    }

    /// Adds the time since the agent's last activity change to the statistics, and returns the
    /// agent so that it can be modified.
    pub(crate) fn account_time(&mut self, slot: Slot<Agent>) -> &mut Agent {
        let now = self.clocks.now;
        if self.is_counted_elsewhere(slot) {
            self.agents.get_mut(slot).activity_since = now;
        }
        let is_at_work = self.is_at_work(self.agents.get(slot));
        let is_tallied = self.supports_level(level::INTERVAL_STATISTICS);
        let agent = self.agents.get_mut(slot);
        let (handling, available) = agent.spent(now);
        let at_work = if is_at_work { now.since(agent.activity_since) } else { Millis::ZERO };
        agent.activity_since = now;
        if (handling, available, at_work) != (Millis::ZERO, Millis::ZERO, Millis::ZERO) {
            let spans = [handling, available, at_work];
            agent.metrics.count_spans(now, &self.settings, self.feature_level, spans);
        }
        let time = AgentTime { handling, available };
        if is_tallied && time != AgentTime::default() {
            let Agent { config, stats_row, .. } = &mut *agent;
            let stats = Arc::make_mut(&mut self.stats);
            stats.add_span(&config.id, now, time, self.feature_level, stats_row);
        }
        agent
    }
}
