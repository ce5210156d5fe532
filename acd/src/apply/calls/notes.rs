//! Notes that agents write on a contact.

use alloc::boxed::Box;

use crate::event::{ContactEvent, Event};
use crate::ids::{ContactId, OfferToken};
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::text::Notes;

impl Centre {
    /// Sets the notes that the agent with offer `token` has written on a contact.
    ///
    /// The contact's current agent replaces the whole text. An agent who has transferred the
    /// contact may not have seen later notes, so only the new part of their text is added. Notes on
    /// a closed contact are only emitted for its stored record.
    pub(crate) fn set_notes(
        &mut self,
        id: &ContactId,
        token: OfferToken,
        notes: Notes,
    ) -> Result<(), Rejection> {
        let Some(slot) = self.contact_for_token(id, token) else {
            // Keep nothing about an erased customer.
            if let Some(notes) = notes.written().filter(|_| !self.erasures.has_contact(id)) {
                self.emit_notes(id, notes);
            }
            return Ok(());
        };
        let contact = self.contacts.get(slot);
        let mut details = contact.details.as_deref().cloned().unwrap_or_default();
        if contact.stage.engagement().is_some_and(|with| with.token == token) {
            details.notes = notes.written();
        } else {
            details.segment_mut(token).notes = None;
            let others = details.all_notes();
            details.segment_mut(token).notes = notes.beyond(&others).written();
        }
        let all = details.all_notes();
        // The combined notes share one length limit.
        Notes::new(all.as_str())?;
        if all != contact.notes() {
            // Events outlive the contact.
            let emitted = if details.erased.is_some() { Notes::default() } else { all };
            self.contacts.get_mut(slot).details = Some(Box::new(details));
            self.emit_notes(id, emitted);
        }
        Ok(())
    }

    fn emit_notes(&mut self, id: &ContactId, notes: Notes) {
        let what = ContactEvent::NotesSet { notes };
        self.events.push(Event::Contact { contact: id.clone(), what });
    }
}
