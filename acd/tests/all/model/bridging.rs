//! Ingress reports of attempts to bridge a customer and an agent.

use acd::channel::Channel;
use acd::command::BridgeFailure;
use acd::event::{ContactEvent, NotReadyReason, OfferEnd};
use acd::ids::{AgentId, ContactId, OfferToken, PrincipalId, SiteId};
use acd::limits;
use acd::metrics::QueueCounters;
use acd::record::Outcome as Ending;
use acd::reply::Reply;

use super::entities::{Engagement, Stage};
use super::metrics::count_answered;
use super::{Model, Outcome};

impl Model {
    /// Marks an accepted contact as connected to its agent, and counts it as answered.
    pub fn connect(&mut self, id: &ContactId) {
        let now = self.now;
        let contact = self.c(id).clone();
        let with = contact.with.expect("an accepted offer");
        let config = self.queues[&contact.queue].config.clone();
        let waited = now.since(contact.entered_queue);
        let deadline = Some(self.attended_in(config.handle_max));
        let target = self.queues[&contact.queue].target(contact.channel, self.feature_level);
        let add = |c: &mut QueueCounters| count_answered(c, waited, target.within);
        if self.is_customer(id) {
            self.count_queue(&contact.queue, add);
            self.count_site(&with.site, add);
            self.count_drill(add);
            self.count_agent(&with.agent, |c| c.answered += 1);
        } else if self.c(id).is_outbound() && !self.c(id).is_external_consultation() {
            self.count_outbound(&contact.queue, &with.agent, |c| c.reached += 1);
        }
        let contact = self.cm(id);
        (contact.stage, contact.deadline) = (Stage::Connected, deadline);
        contact.answered = Some(now);
        (contact.talk_here, contact.hold_here) = (0, 0);
        contact.preferred = None;
        if self.feature_level >= 3 && self.c(id).channel == Channel::Callback {
            let callback = self.cm(id).callback.get_or_insert_default();
            (callback.on_the_line, callback.called_until) = (true, Default::default());
        }
        self.emit_contact_event(
            id,
            ContactEvent::Connected { token: with.token, agent: with.agent, waited },
        );
    }

    pub fn on_bridged(&mut self, who: &PrincipalId, id: &ContactId, token: OfferToken) -> Outcome {
        if !self.check_contact_owner(who, id)? {
            let same = self.find_closed(id).is_some_and(|c| c.token == Some(token));
            return if same { Ok(Reply::Done) } else { Err(self.closed_or_unknown(id)) };
        }
        if self.c(id).with.as_ref().is_none_or(|with| with.token != token) {
            return Err(self.stale_token(id));
        }
        match self.c(id).stage {
            Stage::Accepted => self.connect(id),
            Stage::Offered => return Err(self.wrong_state(id)),
            _ => {}
        }
        Ok(Reply::Done)
    }

    /// Returns the reason to record for a failure to connect a call to `agent`. "Site unreachable"
    /// becomes "phone off" if the agent's phone is not at the agent's login site `works_at`,
    /// because the failure then says nothing about that site.
    fn adjust_failure(
        &self,
        agent: &AgentId,
        works_at: &SiteId,
        why: Option<BridgeFailure>,
    ) -> Option<BridgeFailure> {
        let agent = &self.agents[agent];
        let of_session = agent.session_phone.as_ref().and_then(|at| at.phone.as_ref());
        let is_elsewhere =
            of_session.or(agent.phone.as_ref()).is_some_and(|phone| phone.site != *works_at);
        let is_cut_off = why == Some(BridgeFailure::AgentSiteUnreachable);
        if is_cut_off && is_elsewhere { Some(BridgeFailure::AgentPhoneOff) } else { why }
    }

    pub fn on_bridge_failed(
        &mut self,
        who: &PrincipalId,
        id: &ContactId,
        token: OfferToken,
        why: Option<BridgeFailure>,
    ) -> Outcome {
        if !self.check_contact_owner(who, id)? {
            return Err(self.closed_or_unknown(id));
        }
        if self.is_foreign_report(who, id, token) {
            return Err(self.wrong_state(id));
        }
        let contact = self.c(id).clone();
        let present = contact.with.as_ref().is_some_and(|with| with.token == token);
        if present && self.is_calling(id) {
            self.end_call(id, why);
            return Ok(Reply::Done);
        }
        let is_by_phone = |with: &Engagement| self.is_phone_only(&with.agent);
        let fails = match contact.stage {
            Stage::Accepted => present,
            Stage::Offered => present && contact.with.as_ref().is_some_and(is_by_phone),
            _ => false,
        };
        if fails && let Some(callback) = &mut self.cm(id).callback {
            callback.called_until = Default::default();
        }
        if present && contact.stage == Stage::Accepted {
            use BridgeFailure as F;
            let unreached =
                matches!(why, Some(F::CustomerNoAnswer | F::CustomerBusy | F::CustomerWrongNumber));
            let is_called =
                self.feature_level >= 3 && contact.queueing_channel() == Channel::Callback;
            if is_called && (unreached || why.is_none()) {
                self.count_failed_attempt(id);
                return Ok(Reply::Done);
            }
            let with = contact.with.expect("an agent");
            let why = self.adjust_failure(&with.agent, &with.site, why);
            let was_rung = self.was_rung(&with.agent);
            self.end_offer(id, OfferEnd::BridgeFailed);
            if is_called && why == Some(F::NoLine) && was_rung {
                self.assign_next_connector(id);
                self.schedule(id, self.now.plus(limits::NO_LINE_FOR));
                return Ok(Reply::Done);
            }
            if why == Some(F::AgentNoAnswer) {
                self.on_missed_offer(&with.agent, contact.channel.medium(), &contact.queue);
            }
            if why == Some(F::AgentPhoneOff) {
                self.request_not_ready(&with.agent, NotReadyReason::PhoneOff);
            }
            self.return_to_queue(id);
            if why == Some(F::AgentSiteUnreachable) {
                self.mark_link_down(&contact.site, &with.site);
            }
            return Ok(Reply::Done);
        }
        let rang = why == Some(BridgeFailure::AgentNoAnswer);
        if present && contact.stage == Stage::Offered {
            let with = contact.with.clone().expect("an agent");
            if !self.is_phone_only(&with.agent) {
                return Err(self.stale_token(id));
            }
            let why = self.adjust_failure(&with.agent, &with.site, why);
            let was_rung = self.was_rung(&with.agent);
            self.end_offer(id, if rang { OfferEnd::Rona } else { OfferEnd::BridgeFailed });
            let is_called =
                self.feature_level >= 3 && contact.queueing_channel() == Channel::Callback;
            if is_called && why == Some(BridgeFailure::NoLine) && was_rung {
                self.assign_next_connector(id);
                self.schedule(id, self.now.plus(limits::NO_LINE_FOR));
                return Ok(Reply::Done);
            }
            if rang {
                self.on_missed_offer(&with.agent, contact.channel.medium(), &contact.queue);
            }
            if why == Some(BridgeFailure::AgentPhoneOff) {
                self.request_not_ready(&with.agent, NotReadyReason::PhoneOff);
            }
            self.return_to_queue(id);
            if why == Some(BridgeFailure::AgentSiteUnreachable) {
                self.mark_link_down(&contact.site, &with.site);
            }
            return Ok(Reply::Done);
        }
        let is_called = self.feature_level >= 3 && contact.queueing_channel() == Channel::Callback;
        let Some(at) = contact.past_offers.iter().position(|o| o.token == token) else {
            return Err(self.stale_token(id));
        };
        match contact.past_offers[at].end {
            OfferEnd::BridgeFailed => {}
            OfferEnd::Rona if rang && self.feature_level >= 3 => {}
            // The call's result is now known.
            OfferEnd::BridgeTimeout if self.feature_level >= 3 => {
                self.cm(id).past_offers[at].end = OfferEnd::BridgeFailed;
                let is_latest = at + 1 == contact.past_offers.len();
                if is_latest
                    && contact.stage != Stage::Accepted
                    && let Some(callback) = &mut self.cm(id).callback
                    && callback.called_until.0 > 0
                {
                    callback.called_until = Default::default();
                    self.on_possible_hang_up(id);
                }
                use BridgeFailure as F;
                let agent = &contact.past_offers[at].agent;
                if let Some(found) = self.agents.get(agent) {
                    let session = found.session.clone();
                    let works_at = session.as_ref().map(|session| session.site.clone());
                    match works_at.map_or(why, |site| self.adjust_failure(agent, &site, why)) {
                        Some(F::AgentNoAnswer) => {
                            self.on_missed_offer(agent, contact.channel.medium(), &contact.queue)
                        }
                        Some(F::AgentPhoneOff) => {
                            self.request_not_ready(agent, NotReadyReason::PhoneOff);
                        }
                        Some(F::AgentSiteUnreachable) => {
                            session
                                .iter()
                                .for_each(|s| self.mark_link_down(&contact.site, &s.site));
                        }
                        _ => {}
                    }
                }
                let has_counted = contact.callback.is_some_and(|callback| callback.hung_up);
                let pause = self.queues[&contact.queue].callbacks.pause;
                let until = contact.past_offers[at].ended.plus(pause);
                let again = contact.unreported_retry_time().filter(|_| is_latest);
                if is_called
                    && !has_counted
                    && matches!(
                        why,
                        None | Some(F::CustomerNoAnswer | F::CustomerBusy | F::CustomerWrongNumber)
                    )
                {
                    let most = self.queues[&contact.queue].callbacks.attempts;
                    let callback = self.cm(id).callback.get_or_insert_default();
                    callback.attempts += 1;
                    if callback.attempts < most {
                        // The retry had been brought forward because the connector returned.
                        if again.is_some_and(|again| again < until) {
                            self.schedule(id, until);
                        }
                    } else if !contact.is_live() {
                        self.close_before_answer(id, Ending::Unreached, OfferEnd::Withdrawn);
                    }
                }
                let waits = again.is_some() || is_latest && contact.stage == Stage::Stranded;
                if is_called && !has_counted && why == Some(F::NoLine) && waits {
                    self.assign_next_connector(id);
                    self.schedule(id, self.now.plus(limits::NO_LINE_FOR));
                }
                let of_agent =
                    [F::AgentNoAnswer, F::AgentPhoneOff, F::AgentSiteUnreachable].map(Some);
                if is_called
                    && !has_counted
                    && of_agent.contains(&why)
                    && contact.stage == (Stage::Scheduled { until })
                {
                    self.review_contact(id);
                }
            }
            _ => return Err(self.stale_token(id)),
        }
        Ok(Reply::Done)
    }
}
