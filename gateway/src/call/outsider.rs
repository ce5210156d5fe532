//! Consultations with external parties, who are dialled by number and then treated like colleagues.
//! The customer may stay with them when the agent leaves.

use proto::stored::v1 as stored;

use super::consult::ConsultedParty;
use super::customer::{Customer, UNATTENDED_TALK_MAX};
use super::leg::{AcceptStage, Leg, Place, Stage};
use super::there::ChannelAudio;
use super::{Act, Asked, Call};
use crate::ari::Request;
use crate::numbers::is_dialable;

/// Prefix, followed by the number, that marks an external party's leg. Agent ids never contain a
/// colon.
const OUTSIDE: &str = "tel:";

impl Leg {
    /// Returns the number if this leg leads to an external party.
    pub fn outsider(&self) -> Option<&str> {
        self.agent.strip_prefix(OUTSIDE)
    }
}

impl Call {
    /// Starts an external consultation for this offer by looking up its number.
    pub(super) fn ask_outside(&mut self, question: &str, token: u64) {
        let whom = ConsultedParty::Outsider { offer: Some(token) };
        if std::mem::replace(&mut self.consult(question).whom, whom.clone()) != whom {
            self.acts.push(Act::LookUpExternalNumber(question.to_owned()));
        }
    }

    /// Dials the consultation's number.
    pub fn dial_external_party(&mut self, question: &str, number: Option<&str>) {
        let consult = self.consults.get(question).filter(|consult| consult.leg.is_none());
        let Some(ConsultedParty::Outsider { offer: Some(token) }) =
            consult.map(|consult| &consult.whom)
        else {
            return;
        };
        let token = *token;
        let config = &self.shared.config;
        let number = number.map(|number| config.numbers.complete(number));
        let number = number.filter(|number| is_dialable(number)).unwrap_or_default();
        let Some(endpoint) = config.phones.outside(&number) else {
            let why = stored::BridgeFailure::CustomerWrongNumber;
            return self.report_offer_failure(question, token, why);
        };
        let (channel, who) = (format!("qc-{token}"), format!("{OUTSIDE}{number}"));
        let shown = config.phones.caller_id.clone().map(|shown| ("CONNECTEDLINE(all)", shown));
        let variables: Vec<_> = shown.into_iter().collect();
        let application = config.asterisk.application.clone();
        let queue = &self.arrival.queue;
        let args = format!("agent,{question},{token},{who},{},{queue}", self.contact);
        let of = self.leg.as_ref().map(|leg| leg.channel.clone());
        let made =
            Request::create(&channel, &endpoint, &application, &args, of.as_deref(), &variables);
        self.acts.push(Act::Own(channel.clone()));
        self.request_with_reply(made, Asked::Line(token));
        let leg = Leg::new(token, &who, &channel);
        if let Some(consult) = self.consults.get_mut(question) {
            consult.leg =
                Some(Leg { agreed: AcceptStage::Accepted, place: Place::External, ..leg });
        }
    }

    /// Completes an external transfer by bridging the customer with the party already consulted at
    /// `number`. Returns `false` if there is no such party.
    pub(super) fn complete_external_transfer(&mut self, number: &str) -> bool {
        let number = self.shared.config.numbers.complete(number);
        let is_there =
            |leg: &mut Leg| leg.outsider() == Some(number.as_str()) && leg.stage == Stage::Talks;
        let Some(line) = self.line() else { return false };
        let mut asked = self.consults.values_mut();
        let Some(outsider) = asked.find_map(|consult| consult.leg.take_if(is_there)) else {
            return false;
        };
        let lines = [line, outsider.channel];
        for line in &lines {
            self.stop_audio(line, &ChannelAudio::Silence);
        }
        // Extend the time limit for the conversation.
        self.end_after(UNATTENDED_TALK_MAX);
        let bridge = self.new_id("pair");
        self.ask(Request::bridge(&bridge));
        self.ask(Request::join(&bridge, &lines.each_ref().map(String::as_str)));
        lines.iter().for_each(|line| self.there.forget(line));
        self.customer = Customer::Away;
        self.acts.push(Act::Pair { bridge, lines });
        self.drop_agents();
        true
    }
}
