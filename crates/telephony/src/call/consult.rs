//! Consultations: the agent talks to a colleague while the customer hears music. A consultation is
//! a separate contact, with the agent's phone as its calling party.
//!
//! When the agent transfers the customer to the colleague, the colleague's phone is already up. It
//! is kept as the spare leg until the cluster assigns the customer.

use acd::ids::OfferToken;
use acd::reply::Verdict;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Bridged, Command, HangUp};
use proto::stored::v1::contact_event::{Accepted, Event as Happened, Ring};
use proto::stored::v1::work_command as work;

use super::causes::hang_up_cause;
use super::leg::{Leg, LegStage};
use super::reconcile::ConsultAudio;
use super::{Call, CallAction};
use crate::ari::cause::{ANSWERED_ELSEWHERE, NORMAL};

/// A consultation with a colleague or an external party.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Consult {
    pub party: ConsultedParty,
    /// The leg to the consulted party.
    pub leg: Option<Leg>,
    pub audio: ConsultAudio,
}

/// The consulted party.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ConsultedParty {
    /// A colleague. `site` is the site of the agent to whom the consultation was last offered.
    Colleague { site: String },
    /// An external party, reached by phone number. `offer` is the consultation's offer token.
    External { offer: Option<u64> },
}

impl Default for ConsultedParty {
    fn default() -> Self {
        Self::Colleague { site: String::new() }
    }
}

impl Call {
    pub(super) fn on_consult_started(&mut self, contact: String) {
        self.actions.push(CallAction::RouteContactEvents(contact.clone()));
        self.consults.entry(contact).or_default();
    }

    /// Restores a consultation after a connector restart. `leg` is the existing leg to the
    /// consulted colleague.
    pub(super) fn restore_consultation(&mut self, contact: &str, leg: Leg, audio: ConsultAudio) {
        self.actions.push(CallAction::RouteContactEvents(contact.to_owned()));
        let consult = Consult { leg: Some(leg), audio, ..Consult::default() };
        self.consults.insert(contact.to_owned(), consult);
    }

    /// Reconciles a consultation with its authoritative state in the cluster (`verdict`), after
    /// events may have been missed.
    pub fn apply_consult_verdict(&mut self, contact: &str, verdict: Verdict) {
        let leg = self.consult_leg(contact).map(|leg| (leg.token, leg.stage));
        let contact = contact.to_owned();
        match (verdict, leg) {
            (Verdict::WithAgent(OfferToken(token)), Some((current, stage))) if current == token => {
                if stage == LegStage::Talking {
                    self.submit(Command::Bridged(Bridged { contact, token }));
                } else if stage == LegStage::Up {
                    self.actions.push(CallAction::SubmitWork(work::Command::Accept(
                        work::Accept { contact, token },
                    )));
                }
                return;
            }
            // The consultation was offered to another colleague, and this connector missed the
            // event.
            (Verdict::WithAgent(OfferToken(token)), _) => self.await_offer_event(token, contact),
            // The consultation has ended or has not been offered yet.
            _ => {}
        }
        if let Some((token, _)) = leg {
            self.drop_colleague(token, ANSWERED_ELSEWHERE);
        }
    }

    /// Hangs up the consulted colleague's leg for the offer `token`, with the Q.850 `cause`.
    pub(super) fn drop_colleague(&mut self, token: u64, cause: u32) {
        if let Some((_, leg)) = self.take_consult_leg(token) {
            self.hang_up_leg(leg, cause);
        }
    }

    pub(super) fn on_consult_event(&mut self, contact: &str, event: Happened) {
        match event {
            Happened::Enqueued(new) if new.channel() == stored::Channel::Outgoing => {
                self.consult(contact).party = ConsultedParty::External { offer: None };
            }
            Happened::Offered(offered) => {
                if let ConsultedParty::Colleague { site } = &mut self.consult(contact).party {
                    *site = offered.site;
                }
            }
            Happened::Ring(Ring { token, agent, phone: Some(phone), answers, .. }) => {
                self.ring_colleague(contact, token, &agent, &phone, answers);
            }
            Happened::RingAgain(event) => self.on_ring_again(event),
            Happened::Accepted(Accepted { token, agent }) => {
                let ConsultedParty::Colleague { site } = self.consult(contact).party.clone() else {
                    return self.consult_external(contact, token);
                };
                let phone = stored::Phone { name: agent.clone(), site };
                self.ring_colleague(contact, token, &agent, &phone, false);
                if let Some(leg) = self.consult_leg(contact) {
                    leg.accept();
                }
            }
            Happened::OfferEnded(ended) => {
                self.pickups.on_offer_ended(ended.token);
                self.drop_colleague(ended.token, hang_up_cause(ended.end()))
            }
            Happened::Held(_) => self.hold_colleague(contact, true),
            Happened::Retrieved(_) => self.hold_colleague(contact, false),
            Happened::Muted(is_muted) => self.mute(contact, is_muted),
            Happened::DtmfRequested(request) => self.send_dtmf(contact, &request),
            Happened::WrapUpStarted(_) | Happened::Closed(_) => {
                self.on_key_consult_ended(contact);
                if let Some(leg) = self.consults.remove(contact).and_then(|consult| consult.leg) {
                    self.hang_up_leg(leg, NORMAL);
                }
            }
            _ => {}
        }
    }

    pub(super) fn consult(&mut self, contact: &str) -> &mut Consult {
        self.consults.entry(contact.to_owned()).or_default()
    }

    pub(super) fn consult_leg(&mut self, contact: &str) -> Option<&mut Leg> {
        self.consults.get_mut(contact)?.leg.as_mut()
    }

    pub(super) fn ring_colleague(
        &mut self,
        contact: &str,
        token: u64,
        agent: &str,
        phone: &stored::Phone,
        answers: bool,
    ) {
        if self.consult_leg(contact).is_some_and(|leg| leg.token == token) {
            return; // Duplicate event.
        }
        let leg = self.create_leg(contact, token, agent, phone, answers);
        if let Some(before) = std::mem::replace(&mut self.consult(contact).leg, leg) {
            self.hang_up_leg(before, ANSWERED_ELSEWHERE);
        }
    }

    /// Finds the consultation with the offer `token`. Returns its contact id and the consulted
    /// party's leg.
    pub(super) fn consult_for_offer(&self, token: u64) -> Option<(&String, &Leg)> {
        let mut consults = self.consults.iter();
        consults.find_map(|(contact, consult)| {
            Some((contact, consult.leg.as_ref().filter(|leg| leg.token == token)?))
        })
    }

    /// Finds the consultation with the offer `token`, and removes the consulted party's leg from
    /// it. Returns the consultation's contact id and the leg.
    pub(super) fn take_consult_leg(&mut self, token: u64) -> Option<(String, Leg)> {
        self.consults.iter_mut().find_map(|(contact, consult)| {
            let leg = consult.leg.take_if(|leg| leg.token == token)?;
            Some((contact.clone(), leg))
        })
    }

    /// Returns whether the consulted colleague has been connected to the agent. `token` is the
    /// consultation's offer token.
    pub(super) fn asks(&self, token: u64) -> bool {
        self.consult_for_offer(token).is_some_and(|(_, leg)| leg.was_connected())
    }

    pub(super) fn on_colleague_gone(&mut self, channel: &str, cause: u32) {
        let mut consults = self.consults.values().filter_map(|consult| consult.leg.as_ref());
        let token = consults.find(|leg| leg.channel == channel).map(|leg| leg.token);
        let Some((contact, leg)) = token.and_then(|token| self.take_consult_leg(token)) else {
            return;
        };
        if leg.is_ready() {
            let token = leg.token;
            self.actions
                .push(CallAction::SubmitWork(work::Command::End(work::End { contact, token })));
        } else {
            self.refuse(&contact, leg, cause);
        }
    }

    /// Ends all of the call's consultations. Called when the consulting agent leaves the call.
    /// Otherwise the cluster would keep the colleagues busy, or offer the consultations to other
    /// agents.
    pub(super) fn end_consultations(&mut self) {
        for (contact, consult) in std::mem::take(&mut self.consults) {
            if let Some(leg) = consult.leg {
                self.hang_up_leg(leg, ANSWERED_ELSEWHERE);
            }
            self.submit(Command::HangUp(HangUp { contact }));
        }
    }

    // -- Transfer to the consulted colleague ------------------------------------------------------

    /// Keeps a consulted colleague on the line during a transfer, by moving their leg to
    /// `standby_leg`. If the colleague is the transfer target, their phone need not ring again.
    pub(super) fn keep_standby_leg(&mut self) {
        let is_talking =
            |leg: &Leg| leg.stage == LegStage::Talking && leg.external_number().is_none();
        let mut consults =
            self.consults.values_mut().filter(|consult| consult.audio != ConsultAudio::Nobody);
        let Some(consult) = consults.find(|consult| consult.leg.as_ref().is_some_and(is_talking))
        else {
            return;
        };
        // Outside a conference, the colleague does not have the customer yet.
        let stage =
            if consult.audio == ConsultAudio::Both { LegStage::Talking } else { LegStage::Up };
        self.standby_leg = consult.leg.take().map(|leg| Leg { stage, ..leg });
    }

    /// Hangs up on a consulted colleague who was kept on the line as a likely transfer target. This
    /// happens, for example, when the customer is routed to a different agent.
    pub(super) fn drop_standby_leg(&mut self) {
        if let Some(spare) = self.standby_leg.take() {
            self.hang_up_leg(spare, NORMAL);
        }
    }
}
