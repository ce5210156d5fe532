//! Consultations with external parties, who are dialled by number and then treated like colleagues.
//! The customer may stay with them when the agent leaves.

use proto::stored::v1 as stored;
use upstream::numbers::is_dialable;

use super::consult::ConsultedParty;
use super::customer::{Customer, UNATTENDED_TALK_MAX};
use super::leg::{AcceptStage, Leg, LegStage, PhoneLocation};
use super::pbx_state::ChannelAudio;
use super::{Call, CallAction, RequestPurpose};
use crate::ari::Request;

/// The prefix of an external party's pseudo agent id, `tel:NUMBER`. It cannot clash with real agent
/// ids, which never contain a colon.
const EXTERNAL_PREFIX: &str = "tel:";

impl Leg {
    /// Returns the external party's phone number, or `None` if this leg leads to an agent.
    pub fn external_number(&self) -> Option<&str> {
        self.agent.strip_prefix(EXTERNAL_PREFIX)
    }
}

impl Call {
    /// Starts a consultation with an external party by looking up their phone number. `token` is
    /// the consultation's offer token.
    pub(super) fn consult_external(&mut self, consultation: &str, token: u64) {
        let party = ConsultedParty::External { offer: Some(token) };
        if std::mem::replace(&mut self.consult(consultation).party, party.clone()) != party {
            self.actions.push(CallAction::LookUpExternalNumber(consultation.to_owned()));
        }
    }

    /// Dials the external party of `consultation` at `number`. Reports a failure to the cluster if
    /// the number is missing or cannot be dialled.
    pub fn dial_external_party(&mut self, consultation: &str, number: Option<&str>) {
        let consult = self.consults.get(consultation).filter(|consult| consult.leg.is_none());
        let Some(ConsultedParty::External { offer: Some(token) }) =
            consult.map(|consult| &consult.party)
        else {
            return;
        };
        let token = *token;
        let config = &self.context.config;
        let number = number.map(|number| config.numbers.normalise_caller_id(number));
        let number = number.filter(|number| is_dialable(number)).unwrap_or_default();
        let Some(endpoint) = config.phones.external_endpoint(&number) else {
            let why = stored::BridgeFailure::CustomerWrongNumber;
            return self.report_offer_failure(consultation, token, why);
        };
        let (channel, who) = (format!("qc-{token}"), format!("{EXTERNAL_PREFIX}{number}"));
        let variables = config.phones.trunk.caller_id_variables(config.phones.caller_id.as_deref());
        let application = config.asterisk.application.clone();
        let queue = &self.arrival.queue;
        let args = format!("agent,{consultation},{token},{who},{},{queue}", self.contact);
        let of = self.leg.as_ref().map(|leg| leg.channel.clone());
        let request =
            Request::create(&channel, &endpoint, &application, &args, of.as_deref(), &variables);
        self.actions.push(CallAction::OwnChannel(channel.clone()));
        self.request_with_reply(request, RequestPurpose::AgentChannel(token));
        let leg = Leg::new(token, &who, &channel);
        if let Some(consult) = self.consults.get_mut(consultation) {
            consult.leg = Some(Leg {
                acceptance: AcceptStage::Confirmed,
                location: PhoneLocation::External,
                ..leg
            });
        }
    }

    /// Completes an external transfer by bridging the customer with the party already consulted at
    /// `number`. Returns `false` if there is no such party.
    pub(super) fn complete_external_transfer(&mut self, number: &str) -> bool {
        let number = self.context.config.numbers.normalise_caller_id(number);
        let is_on_line = |leg: &mut Leg| {
            leg.external_number() == Some(number.as_str()) && leg.stage == LegStage::Talking
        };
        let Some(line) = self.line() else { return false };
        let mut consults = self.consults.values_mut();
        let Some(outsider) = consults.find_map(|consult| consult.leg.take_if(is_on_line)) else {
            return false;
        };
        let channels = [line, outsider.channel];
        for line in &channels {
            self.stop_audio(line, &ChannelAudio::Silence);
        }
        // Extend the time limit for the conversation.
        self.set_time_limit(UNATTENDED_TALK_MAX);
        let bridge = self.new_id("pair");
        self.request(Request::create_bridge(&bridge));
        self.request(Request::join(&bridge, &channels.each_ref().map(String::as_str)));
        channels.iter().for_each(|line| self.pbx.remove(line));
        self.customer = Customer::Absent;
        self.actions.push(CallAction::Pair { bridge, channels });
        self.drop_agents();
        true
    }
}
