//! Dismissal of closed contacts from the list of unserved customers.

use alloc::vec::Vec;

use crate::apply::Outcome;
use crate::ids::ContactId;
use crate::record::{Amended, Amendment, DISMISSALS_MAX};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;

impl Centre {
    /// Amends the records of closed contacts, whose existence the receiving node has checked.
    pub(super) fn dismiss_contacts(&mut self, contacts: Vec<ContactId>) -> Outcome {
        let (value, max) = (contacts.len() as u64, DISMISSALS_MAX as u64);
        if !(1..=max).contains(&value) {
            return Err(Rejection::OutOfRange { what: "contacts", value, min: 1, max });
        }
        if let Some(live) = contacts.iter().find_map(|id| self.find_contact(id)) {
            return Err(self.wrong_state(live));
        }
        for contact in contacts {
            if !self.erasures.has_contact(&contact) {
                self.history_chunks.push(Amendment { contact, what: Amended::Dismissed });
            }
        }
        Ok(Reply::Done)
    }
}
