//! Rings an agent's phone for an offer, until customer and agent are bridged.

use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{BridgeFailed, Bridged, Command};
use proto::stored::v1::work_command as work;

use crate::ari::cause::{ANSWERED_ELSEWHERE, NORMAL};
use crate::ari::{Request, auto_answer_header};
use crate::call::hold::Hold;
use crate::call::leg::{AcceptStage, Leg, LegStage, PhoneLocation};
use crate::call::{Call, CallAction, CallKind, RequestPurpose};
use crate::{site_trunks, softphone};

/// The offer and the phone for which a channel is created.
pub(super) struct LegTarget<'a> {
    pub contact: &'a str,
    pub token: u64,
    pub agent: &'a str,
    pub phone: &'a stored::Phone,
    /// Whether answering accepts the offer. Otherwise the phone is asked to auto-answer.
    pub accept_on_answer: bool,
}

impl Call {
    /// Rings an agent's phone for an offer.
    pub(in crate::call) fn ring(
        &mut self,
        token: u64,
        agent: &str,
        phone: &stored::Phone,
        accept_on_answer: bool,
    ) {
        if self.has_leg(token) {
            return; // Duplicate event.
        }
        if self.is_hang_up_due() {
            return; // The cluster does not know yet that the customer has hung up.
        }
        if self.is_outbound_abandoned() {
            let contact = self.contact.clone();
            return self
                .actions
                .push(CallAction::SubmitWork(work::Command::End(work::End { contact, token })));
        }
        if self.withdraw_if_served() {
            return;
        }
        self.drop_leg(ANSWERED_ELSEWHERE);
        let contact = self.contact.clone();
        // The customer of a predictive line is waiting, so every agent's phone must auto-answer.
        let accept_on_answer = accept_on_answer && !self.is_predictive_line();
        if self.is_trunk_missing() || !accept_on_answer && self.is_attempt_without_trunk() {
            // Do not ring the agent. The cluster has another site's connector place the call.
            return self.report_offer_failure(&contact, token, self.no_line_failure());
        }
        if let Some(spare) = self.standby_leg.take_if(|spare| spare.agent == agent) {
            // The consulted colleague is already on the line.
            let leg = Leg { token, acceptance: AcceptStage::Unconfirmed, hold: Hold::No, ..spare };
            // Transfers from the phone identify the contact by these variables.
            self.request(Request::set_variable(&leg.channel, "QC_CONTACT", &contact));
            self.request(Request::set_variable(&leg.channel, "QC_TOKEN", &token.to_string()));
            let is_muted = leg.is_muted;
            self.leg = Some(leg);
            if is_muted {
                self.mute(&contact, false);
            }
            return;
        }
        self.leg = self.create_leg(&contact, token, agent, phone, accept_on_answer);
    }

    /// Creates the leg that rings `agent` on `phone` for the offer `token`. If there is no route to
    /// the phone, reports the failure to the cluster and returns `None`.
    pub(in crate::call) fn create_leg(
        &mut self,
        contact: &str,
        token: u64,
        agent: &str,
        phone: &stored::Phone,
        accept_on_answer: bool,
    ) -> Option<Leg> {
        let channel = self.pickups.channel_id(token);
        self.create_leg_on(channel, contact, token, agent, phone, accept_on_answer)
    }

    /// Like [`Self::create_leg`], with the id of the new `channel`.
    pub(in crate::call) fn create_leg_on(
        &mut self,
        channel: String,
        contact: &str,
        token: u64,
        agent: &str,
        phone: &stored::Phone,
        accept_on_answer: bool,
    ) -> Option<Leg> {
        let target = LegTarget { contact, token, agent, phone, accept_on_answer };
        self.create_channel(channel, target, RequestPurpose::AgentChannel(token))
    }

    /// Requests the creation of `channel`, and returns its leg. `purpose` determines how Asterisk's
    /// response is handled.
    pub(super) fn create_channel(
        &mut self,
        channel: String,
        target: LegTarget<'_>,
        purpose: RequestPurpose,
    ) -> Option<Leg> {
        let LegTarget { contact, token, agent, phone, accept_on_answer } = target;
        let config = &self.context.config;
        let own = config.site.as_str();
        // External phones are dialled over this site's trunk, whatever the agent's site.
        let location = match phone.site == own {
            _ if phone.name.starts_with('+') => PhoneLocation::External,
            true => PhoneLocation::Local,
            false => PhoneLocation::Remote,
        };
        let Some(endpoint) = config.phones.endpoint(own, &phone.name, &phone.site) else {
            tracing::warn!(
                agent,
                phone = phone.name,
                "no trunk in `phones.outside` can reach this phone"
            );
            self.report_offer_failure(contact, token, stored::BridgeFailure::AgentPhoneOff);
            return None;
        };
        let mut variables = vec![
            ("QC_CONTACT", contact.to_owned()),
            ("QC_TOKEN", token.to_string()),
            // Have Asterisk report the phone's transfers and leave them to the connector.
            ("PJSIP_TRANSFER_HANDLING()", "ari-only".to_owned()),
            ("CONNECTEDLINE(all)", self.arrival.caller_id()),
        ];
        let is_remote = location == PhoneLocation::Remote;
        let is_softphone = softphone::is_softphone(&phone.name);
        variables.extend(softphone::variables(&phone.name, is_remote));
        if endpoint_of(&endpoint) == site_trunks::ENDPOINT {
            variables.push((site_trunks::SITE_VARIABLE, phone.site.clone()));
        }
        if is_remote || is_softphone {
            variables.push(("PJSIP_HEADER(add,X-QC-Contact)", contact.to_owned()));
            variables.push(("PJSIP_HEADER(add,X-QC-Token)", token.to_string()));
        }
        if !accept_on_answer {
            // The agent has accepted on the desktop, so ask the phone to auto-answer.
            variables.push(auto_answer_header(is_remote));
        }
        // After a restart, these arguments identify the customer that a consultation is about, and
        // the queue whose rules apply.
        let about = if contact == self.contact { "" } else { &self.contact };
        let args = format!("agent,{contact},{token},{agent},{about},{}", self.arrival.queue);
        let application = config.asterisk.application.clone();
        let of = self.customer.channel().map(str::to_owned);
        let request =
            Request::create(&channel, &endpoint, &application, &args, of.as_deref(), &variables);
        self.actions.push(CallAction::OwnChannel(channel.clone()));
        self.request_with_reply(request, purpose);
        let endpoint = match endpoint_of(&endpoint) {
            softphone::ENDPOINT => phone.name.clone(),
            site_trunks::ENDPOINT => phone.site.clone(),
            endpoint => endpoint.to_owned(),
        };
        let acceptance =
            if accept_on_answer { AcceptStage::NotAccepted } else { AcceptStage::Unconfirmed };
        let phone = Some(phone.clone());
        Some(Leg {
            acceptance,
            location,
            endpoint,
            phone,
            is_softphone,
            ..Leg::new(token, agent, &channel)
        })
    }

    /// Returns the default phone for an agent who has none configured. It has the agent's name and
    /// is at the agent's site. Returns `None` if the offer `token` already has a call leg.
    pub fn default_phone(&self, token: u64, agent: &str) -> Option<stored::Phone> {
        if self.has_leg(token) {
            return None;
        }
        let own = || self.context.config.site.as_str().to_owned();
        let site = self.offer_sites.get(&token).cloned().unwrap_or_else(own);
        Some(stored::Phone { name: agent.to_owned(), site })
    }

    /// Handles the cluster's confirmation that `agent` has accepted the offer `token`.
    pub(in crate::call) fn on_accepted(&mut self, token: u64, agent: &str) {
        self.select_parallel_leg(token);
        self.ring_all.early_winner = None;
        self.drop_parallel_legs();
        if let Some(phone) = self.default_phone(token, agent) {
            self.ring(token, agent, &phone, false);
        }
        let Some(leg) = &mut self.leg else { return };
        if leg.accept() && leg.was_connected() {
            // A conference has become a two-party conversation.
            return self.on_bridged(token, true);
        }
        // A previously consulted colleague is not getting the customer.
        self.drop_standby_leg();
        self.call_customer();
    }

    /// Handles an agent or consulted colleague answering the phone on `channel`. Answering accepts
    /// the offer, unless it was already accepted on the desktop.
    pub(in crate::call) fn on_phone_answered(&mut self, channel: &str) {
        let Some((contact, leg)) = self.offers().find(|(_, leg)| leg.channel == channel) else {
            return;
        };
        if leg.acceptance == AcceptStage::NotAccepted {
            let (contact, token) = (contact.to_owned(), leg.token);
            self.actions.push(CallAction::SubmitWork(work::Command::Accept(work::Accept {
                contact,
                token,
            })));
        } else if contact == self.contact {
            self.call_customer();
        }
    }

    /// Reports to the cluster whether Asterisk bridged the parties of the offer `token`. `is_done`
    /// is `true` on success.
    pub(in crate::call) fn on_bridged(&mut self, token: u64, is_done: bool) {
        let is_own = self.leg.as_ref().is_some_and(|leg| leg.token == token);
        let contact = match self.consult_for_offer(token) {
            _ if is_own => self.contact.clone(),
            Some((consultation, _)) => consultation.clone(),
            None => return, // The offer has since ended.
        };
        if !is_done {
            // One party has just hung up. A later event shows which.
            self.submit(Command::BridgeFailed(BridgeFailed { contact, token }));
            return match is_own {
                true => self.drop_leg(NORMAL),
                false => self.drop_colleague(token, NORMAL),
            };
        }
        self.submit(Command::Bridged(Bridged { contact, token }));
        if is_own {
            self.unreported_bridge = Some(token);
            self.on_line_bridged();
            if self.kind.is_callback() {
                self.kind = CallKind::CallbackServed;
            }
            self.leave_inherited_part();
            self.request_recording();
        }
    }

    // -- Phones that do not ring ------------------------------------------------------------------------

    pub(in crate::call) fn on_no_channel(&mut self, token: u64) {
        self.fail_offer(token, Leg::unreachable_failure);
    }

    /// Fails an offer whose phone has not started ringing in time.
    pub(in crate::call) fn on_ring_timeout(&mut self, token: u64) {
        let is_silent = |leg: &&Leg| leg.token == token && leg.stage < LegStage::Ringing;
        let stage = self.legs().find(is_silent).map(|leg| leg.stage);
        match stage {
            None => {}
            // The phone was never dialled, so the agent is not at fault.
            Some(LegStage::Creating) => self.fail_offer(token, |_| stored::BridgeFailure::NoLine),
            Some(_) => self.on_no_channel(token),
        }
    }

    /// Fails the offer ringing on `channel_id` because its agent is in another call. Returns the
    /// offer's token, or `None` if the phone has been answered or is no longer ringing.
    pub fn fail_busy_offer(&mut self, channel_id: &str) -> Option<u64> {
        let rings = |leg: &Leg| leg.channel == channel_id && leg.stage <= LegStage::Ringing;
        let token = self.offers().find(|(_, leg)| rings(leg))?.1.token;
        self.fail_offer(token, |_| stored::BridgeFailure::NoLine);
        Some(token)
    }

    fn fail_offer(&mut self, token: u64, why: impl Fn(&Leg) -> stored::BridgeFailure) {
        let Some((contact, leg)) = self.take_leg(token) else { return };
        let why = why(&leg);
        self.hang_up_leg(leg, ANSWERED_ELSEWHERE);
        self.report_offer_failure(&contact, token, why);
    }

    /// Removes the leg of the offer `token` from the call, and returns it with its contact id.
    pub(in crate::call) fn take_leg(&mut self, token: u64) -> Option<(String, Leg)> {
        match self.leg.take_if(|leg| leg.token == token).or_else(|| self.ring_all.take(token)) {
            Some(leg) => Some((self.contact.clone(), leg)),
            None => self.take_consult_leg(token),
        }
    }
}

/// Extracts the endpoint from a dial string: `kyiv` from `PJSIP/201@kyiv`, `201` from `PJSIP/201`.
fn endpoint_of(dialled: &str) -> &str {
    let dialled = dialled.strip_prefix("PJSIP/").unwrap_or(dialled);
    match (dialled.split_once('/'), dialled.rsplit_once('@')) {
        (Some((endpoint, _uri)), _) => endpoint,
        (None, Some((_user, endpoint))) => endpoint,
        (None, None) => dialled,
    }
}
