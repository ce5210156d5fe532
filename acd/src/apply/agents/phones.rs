//! Agent phones: assignment, ringing and supervisor monitoring.

use alloc::boxed::Box;

use crate::agent::{Agent, Presence, SessionPhone};
use crate::apply::Outcome;
use crate::apply::configuration::objects::check_revision;
use crate::channel::Medium;
use crate::command::{ListenerPhone, MonitorMode};
use crate::config::Phone;
use crate::contact::{Contact, Engagement, Stage};
use crate::event::{ContactEvent, Event, NotReadyReason, ObjectKind};
use crate::ids::{AgentId, ContactId, PrincipalId, Revision};
use crate::level;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Label;

impl Centre {
    // -- Assignment -------------------------------------------------------------------------------

    /// Looks up a phone's site, and checks that the phone is not another person's softphone.
    pub(crate) fn find_phone_for(&self, user: &str, phone: Phone) -> Result<Phone, Rejection> {
        phone.check_user(user)?;
        self.find_phone(phone)
    }

    pub(crate) fn put_phone(
        &mut self,
        id: &AgentId,
        phone: Option<Phone>,
        expected: Option<Revision>,
    ) -> Outcome {
        let slot = self.find_agent(id)?;
        check_revision(id.as_str(), expected, Some(self.agents.get(slot).revision))?;
        let phone = phone.map(|phone| self.find_phone_for(id.as_str(), phone)).transpose()?;
        self.change_phone(slot, |agent| agent.phone = phone.map(Box::new));
        if self.supports_level(level::WORK_SITES) {
            self.reclassify(slot);
        }
        let agent = self.agents.get_mut(slot);
        agent.revision.0 += 1;
        let revision = agent.revision;
        self.emit_revised(ObjectKind::Agent, id.as_str(), revision)
    }

    pub(crate) fn use_phone(
        &mut self,
        sender: &PrincipalId,
        slot: Slot<Agent>,
        phone: Option<Phone>,
        phone_only: bool,
    ) -> Outcome {
        let agent = self.agents.get(slot);
        let phone =
            phone.map(|phone| self.find_phone_for(agent.id().as_str(), phone)).transpose()?;
        if phone_only && phone.is_none() && agent.phone.as_deref().is_none_or(Phone::is_softphone) {
            return Err(Rejection::InvalidConfig {
                what: "whoever works with a phone alone has one",
            });
        }
        // The mode must not change during an offer, or the phone would ring twice or not at all.
        let is_ringing = |contact: &Slot<Contact>| {
            let contact = self.contacts.get(*contact);
            let is_call = contact.channel.medium() == Medium::Voice;
            is_call && matches!(contact.stage, Stage::Offered { .. })
        };
        if phone_only != agent.has_phone_alone() && agent.work.iter().any(is_ringing) {
            return Err(Rejection::AgentBusy { agent: agent.id().as_str().into() });
        }
        let equipment = |agent: &Agent| (agent.is_softphone_missing(), agent.media_when_ready());
        let before = equipment(agent);
        let lacks_desktop = phone_only
            && self.supports_level(level::VOICE_ONLY_SESSIONS)
            && self.site_of_connector(sender).is_some();
        let softphone = phone.clone().filter(Phone::is_softphone);
        let is_special = phone_only || phone.is_some();
        let session_phone =
            is_special.then(|| Box::new(SessionPhone { phone, alone: phone_only, lacks_desktop }));
        self.change_phone(slot, |agent| agent.session_phone = session_phone);
        if self.supports_level(level::WORK_SITES) {
            self.update_work_site(slot);
        } else if before != equipment(self.agents.get(slot)) {
            self.touch(slot);
        }
        if let Some(softphone) = softphone {
            self.ring_again(slot, &softphone);
        }
        Ok(Reply::Done)
    }

    // -- Ringing ----------------------------------------------------------------------------------

    /// Asks the contact's ingress to ring the agent's phone.
    ///
    /// Called with `answer_accepts` set when the call is offered, and with it unset when the call
    /// is accepted. A phone-only agent is rung in the first case, and any other agent in the
    /// second.
    pub(crate) fn ring(
        &mut self,
        slot: Slot<Contact>,
        engagement: Engagement,
        answer_accepts: bool,
    ) {
        let (agent, contact) = (self.agents.get(engagement.agent), self.contacts.get(slot));
        // An agent in an external consultation is already on the phone.
        let is_call = contact.channel.medium() == Medium::Voice && !contact.asks_outside();
        if !is_call || agent.has_phone_alone() != answer_accepts {
            return;
        }
        let Some(phone) = agent.effective_phone().cloned() else { return };
        let (token, agent) = (engagement.token, agent.id().clone());
        if self.is_unverified_redial(slot) {
            self.emit_contact_event(slot, ContactEvent::UnverifiedCaller);
        }
        let parallel = answer_accepts && self.rings_all(slot);
        self.emit_contact_event(
            slot,
            ContactEvent::Ring { token, agent, phone, answers: answer_accepts, parallel },
        );
    }

    // -- Non-ACD calls ----------------------------------------------------------------------------

    /// Marks an agent's phone as busy with a non-ACD call (one that the contact centre did not
    /// route), and makes a ready agent not ready until that call ends.
    pub(crate) fn begin_other_call(&mut self, slot: Slot<Agent>) {
        let agent = self.agents.get_mut(slot);
        agent.phone_in_use = true;
        let is_ready =
            matches!(agent.presence, Presence::Ready | Presence::Unreachable { before: None, .. });
        if is_ready && agent.pending.is_none() {
            self.request_not_ready(slot, NotReadyReason::OtherCall);
        }
    }

    /// Records that a non-ACD call on an agent's phone has ended, and makes the agent ready again
    /// unless they are not ready for another reason.
    pub(crate) fn end_other_call(&mut self, slot: Slot<Agent>) {
        let other_call = Some(NotReadyReason::OtherCall);
        let agent = self.agents.get_mut(slot);
        agent.phone_in_use = false;
        let is_pending = agent.pending == other_call;
        match &agent.presence {
            Presence::Ready if is_pending => self.set_ready(slot),
            Presence::NotReady(NotReadyReason::OtherCall) => match agent.pending.clone() {
                Some(other) if !is_pending => self.set_not_ready(slot, other),
                _ => self.set_ready(slot),
            },
            // A disconnected agent is notified on reconnecting.
            Presence::Unreachable { before, .. } if is_pending || *before == other_call => {
                let agent = self.agents.get_mut(slot);
                agent.pending = agent.pending.take().filter(|_| !is_pending);
                if let Presence::Unreachable { before, .. } = &mut agent.presence {
                    *before = before.take().filter(|before| *before != NotReadyReason::OtherCall);
                }
            }
            _ => {}
        }
    }

    /// Returns whether a non-ACD call is the agent's current or pending not-ready reason.
    pub(crate) fn has_other_call_reason(&self, slot: Slot<Agent>) -> bool {
        self.not_ready_reasons(slot).contains(&Some(&NotReadyReason::OtherCall))
    }

    /// Returns an agent's current not-ready reason, and the reason that is pending until they
    /// finish their contacts, in that order.
    pub(crate) fn not_ready_reasons(&self, slot: Slot<Agent>) -> [Option<&NotReadyReason>; 2] {
        let agent = self.agents.get(slot);
        let now = match &agent.presence {
            Presence::NotReady(reason) => Some(reason),
            Presence::Unreachable { before, .. } => before.as_ref(),
            _ => None,
        };
        [now, agent.pending.as_ref()]
    }

    /// Returns whether the agent's phone is in a non-ACD call.
    ///
    /// Always `false` for an external number or a softphone, or if the connector of the phone's site
    /// is disconnected. The end of the call might not be reported then, so the status that the agent
    /// sets applies.
    pub(crate) fn is_on_other_call(&self, slot: Slot<Agent>) -> bool {
        let agent = self.agents.get(slot);
        if self.supports_level(level::BUSY_PHONES)
            && agent.effective_phone().is_some_and(|it| it.is_external() || it.is_softphone())
        {
            return false;
        }
        let works_at = || agent.session.map(|session| self.sites.get(session.site).id());
        let site = agent.effective_phone().map(|phone| &phone.site).or_else(works_at);
        agent.phone_in_use
            && self.connectors().any(|(_, connector_site)| Some(connector_site) == site)
    }

    // -- Supervisors --------------------------------------------------------------------------------

    /// Emits an event that asks the contact's ingress to connect a supervisor's `phone` to the
    /// call, to monitor, whisper or barge according to `mode`. Requires a `reason`. Changes no
    /// state.
    pub(crate) fn monitor(
        &mut self,
        principal: &PrincipalId,
        reason: Option<&Label>,
        id: &ContactId,
        phone: Phone,
        mode: MonitorMode,
    ) -> Outcome {
        if reason.is_none() {
            return Err(Rejection::ReasonMissing);
        }
        let phone = self.find_phone_for(principal.as_str(), phone)?;
        let Some(slot) = self.find_contact(id) else {
            return Err(self.closed_or_unknown(id));
        };
        if !matches!(self.contacts.get(slot).stage, Stage::Connected { .. } | Stage::Held { .. }) {
            return Err(self.wrong_state(slot));
        }
        self.check_phone_free(&phone)?;
        let principal = principal.clone();
        self.emit_contact_event(slot, ContactEvent::Overheard { principal, phone, how: mode });
        Ok(Reply::Done)
    }

    /// Asks a connector to play a contact's call recording on `phone`.
    ///
    /// The contact may have closed long ago, so the node that received the request has already
    /// looked up the `recording` reference. Its prefix before the colon names the site that holds
    /// the files.
    pub(crate) fn play_recording(
        &mut self,
        principal: &PrincipalId,
        reason: Option<&Label>,
        contact: ContactId,
        recording: Label,
        phone: Phone,
    ) -> Outcome {
        if reason.is_none() {
            return Err(Rejection::ReasonMissing);
        }
        let phone = self.find_phone_for(principal.as_str(), phone)?;
        let site = recording.as_str().split(':').next().unwrap_or_default();
        let ingress = self.connector_at(site, principal)?;
        self.check_phone_free(&phone)?;
        let principal = principal.clone();
        let what = ContactEvent::RecordingPlayed { ingress, principal, phone, recording };
        self.events.push(Event::Contact { contact, what });
        Ok(Reply::Done)
    }

    /// Notifies a supervisor who requested monitoring or playback of whether their phone is
    /// ringing. Changes no state.
    pub(crate) fn notify_listener(
        &mut self,
        contact: ContactId,
        phone: Phone,
        outcome: ListenerPhone,
    ) -> Outcome {
        let phone = self.find_phone(phone)?;
        let what = ContactEvent::ListenerCalled { phone, outcome };
        self.events.push(Event::Contact { contact, what });
        Ok(Reply::Done)
    }
}
