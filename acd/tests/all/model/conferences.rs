//! Conferences of an agent, a customer and colleagues.

use acd::command::WorkCommand;
use acd::event::ContactEvent;
use acd::ids::{ContactId, PrincipalId};
use acd::record::Outcome as Ending;
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::text::Label;

use super::entities::Stage;
use super::{Model, Outcome, unknown_object};

impl Model {
    pub fn hold(&mut self, id: &ContactId) -> Outcome {
        match self.c(id).stage {
            Stage::Held { .. } => {}
            Stage::Connected => {
                if self.feature_level < 7 {
                    self.mute(id, false)?;
                }
                self.split_conference(id);
                self.cm(id).stage = Stage::Held { since: self.now };
                self.emit_contact_event(id, ContactEvent::Held);
            }
            _ => return Err(self.wrong_state(id)),
        }
        Ok(Reply::Done)
    }

    pub fn retrieve(&mut self, id: &ContactId) -> Outcome {
        match self.c(id).stage {
            Stage::Connected => {}
            Stage::Held { since } => {
                let held = self.now.since(since).0;
                self.cm(id).hold_here += held;
                self.cm(id).stage = Stage::Connected;
                self.emit_contact_event(id, ContactEvent::Retrieved);
            }
            _ => return Err(self.wrong_state(id)),
        }
        Ok(Reply::Done)
    }

    pub fn mute(&mut self, id: &ContactId, muted: bool) -> Outcome {
        let is_held = matches!(self.c(id).stage, Stage::Held { .. });
        let can_mute = self.c(id).stage == Stage::Connected || is_held && self.feature_level >= 7;
        if !can_mute {
            return Err(self.wrong_state(id));
        }
        if std::mem::replace(&mut self.cm(id).muted, muted) != muted {
            self.emit_contact_event(id, ContactEvent::Muted { muted });
        }
        Ok(Reply::Done)
    }

    pub fn request_recording(&mut self, id: &ContactId, on: bool) -> Outcome {
        if !self.c(id).is_talking() {
            return Err(self.wrong_state(id));
        }
        self.emit_contact_event(id, ContactEvent::RecordingAsked { on });
        Ok(Reply::Done)
    }

    pub fn request_dtmf(
        &mut self,
        id: &ContactId,
        digits: acd::text::DtmfDigits,
        request: u64,
    ) -> Outcome {
        if self.c(id).stage != Stage::Connected || !self.c(id).channel.needs_bridging() {
            return Err(self.wrong_state(id));
        }
        self.emit_contact_event(id, ContactEvent::DtmfRequested { digits, id: request });
        Ok(Reply::Done)
    }

    pub fn start_conference(&mut self, id: &ContactId, consult: ContactId) -> Outcome {
        if !self.c(id).is_talking() {
            return Err(self.wrong_state(id));
        }
        if !self.c(id).consults.contains(&consult) || !self.contacts.contains_key(&consult) {
            return Err(unknown_object("consultation", consult.as_str()));
        }
        if !self.c(&consult).is_talking() {
            return Err(self.wrong_state(&consult));
        }
        self.retrieve(id)?;
        self.retrieve(&consult)?;
        if !std::mem::replace(&mut self.cm(&consult).in_conference, true) {
            self.emit_contact_event(id, ContactEvent::ConferenceStarted { consult });
        }
        Ok(Reply::Done)
    }

    pub fn end_consult(&mut self, id: &ContactId, consult: &ContactId) -> Outcome {
        let is_asked = self.c(id).consults.contains(consult);
        match self.contacts.get(consult).filter(|_| is_asked) {
            Some(consultation) if consultation.is_live() => return self.end_conversation(consult),
            Some(_) => self.end_consultation(consult),
            None if self.find_closed(consult).is_some() => {}
            None => return Err(unknown_object("consultation", consult.as_str())),
        }
        Ok(Reply::Done)
    }

    pub fn conference_legs(&self, id: &ContactId) -> Vec<ContactId> {
        let mut found = self.c(id).consults.clone();
        found.retain(|consult| self.contacts.get(consult).is_some_and(|c| c.in_conference));
        found
    }

    pub fn split_conference(&mut self, id: &ContactId) {
        for consult in self.conference_legs(id) {
            self.cm(&consult).in_conference = false;
        }
        self.cm(id).in_conference = false;
    }

    pub fn end_conference(&mut self, id: &ContactId) {
        for consult in self.conference_legs(id) {
            self.finish_talk(&consult);
            self.close(&consult, Ending::Handled);
        }
    }

    /// Returns the consultation whose agent would take over contact `id` if the current agent left
    /// the conference: the first one with an agent who has a connected session.
    pub fn successor_leg(&self, id: &ContactId) -> Option<ContactId> {
        self.conference_legs(id).into_iter().find(|consult| {
            let with = self.c(consult).with.as_ref().expect("an agent");
            let is_connected = self.agents[&with.agent].works_at().is_some();
            is_connected && !self.c(consult).is_external_consultation()
        })
    }

    /// Handles an `End` or `Complete` command during a conference by transferring the customer to a
    /// consulted agent. Returns `None` for any other command, or if no consulted agent can take
    /// over.
    pub fn leave_conference(&mut self, id: &ContactId, command: &WorkCommand) -> Option<Outcome> {
        let (disposition, resolved, wraps_up) = match command {
            WorkCommand::End { .. } => (None, None, true),
            WorkCommand::Complete { disposition, resolved, .. } => {
                (disposition.clone(), *resolved, false)
            }
            _ => return None,
        };
        let Some(colleague) = self.successor_leg(id) else {
            self.leave_to_external(id);
            return None;
        };
        let with = self.c(id).with.clone().expect("an agent");
        self.complete_transfer(id, &colleague);
        self.set_disposition(id, with.token, disposition, resolved);
        let is_ongoing = |transferred: &acd::agent::TransferWrapUp| transferred.token == with.token;
        if !wraps_up && self.agents[&with.agent].transferred.iter().any(is_ongoing) {
            self.end_wrap_up(&with.agent, with.token);
        }
        Some(Ok(Reply::Done))
    }

    pub fn play_recording(
        &mut self,
        who: &PrincipalId,
        reason: Option<&Label>,
        contact: ContactId,
        recording: Label,
        phone: acd::config::Phone,
    ) -> Outcome {
        if reason.is_none() {
            return Err(Rejection::ReasonMissing);
        }
        self.find_site(&phone.site)?;
        let site = recording.as_str().split_once(':').map_or(recording.as_str(), |(site, _)| site);
        let ingress = self.connector_at(site, who)?;
        self.check_free(&phone)?;
        let principal = who.clone();
        self.emit_contact_event(
            &contact,
            ContactEvent::RecordingPlayed { ingress, principal, phone, recording },
        );
        Ok(Reply::Done)
    }
}
