//! Rarely used fields of a contact.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::collections::digest::Digest;
use crate::features::scripts::ScriptProgress;
use crate::ids::{ContactId, OfferToken};
use crate::limits;
use crate::rejection::Rejection;
use crate::text::{Attributes, Label, Notes};
use crate::time::{AttendedTime, Millis};
pub use crate::values::origin::Origin;

/// The token of the [`ContactSegment`] that holds the notes of integrations, where an agent's
/// edits cannot overwrite them. No offer has this token.
const INTEGRATION_SEGMENT: OfferToken = OfferToken(0);

/// Rarely used fields of a contact, stored separately to keep most contacts small.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Details {
    /// The disposition code set by the agent.
    pub disposition: Option<Label>,
    /// Whether the customer's issue was resolved.
    pub resolved: Option<bool>,
    /// The identifier of the contact's call recording, if it was recorded.
    pub recording: Option<Label>,
    /// If this contact is a consultation, the id of the contact that the consulting agent is
    /// handling.
    pub consult_of: Option<ContactId>,
    /// The ids of the consultations that agents started about this contact, oldest first.
    pub consults: Vec<ContactId>,
    /// If the contact is a callback, its progress, such as the number of failed attempts.
    pub callback: Option<Callback>,
    /// The disposition, wrap-up time and notes of each agent who transferred the contact, oldest
    /// first. At most [`limits::TRANSFERS_PER_CONTACT_MAX`].
    pub earlier: Vec<ContactSegment>,
    /// Whether the agent is muted.
    pub muted: bool,
    /// If this contact is a consultation, whether the consulted party has joined a conference with
    /// the customer.
    pub in_conference: bool,
    /// Whether the contact was transferred to an external number.
    pub passed_out: bool,
    /// The current agent's notes on the contact. After a transfer, the next agent continues editing
    /// them.
    pub notes: Option<Notes>,
    /// The contact's original channel and site if it became a callback, or `None` if they have not
    /// changed.
    pub origin: Option<Origin>,
    /// Additional customer ids, each stored as a `customer` attribute.
    ///
    /// For a consultation, they identify the customer being discussed; otherwise they are the ids
    /// that did not fit in the contact's attributes. Erasing that customer also erases this
    /// contact's notes and recordings.
    pub about: Attributes,
    /// The keyed hash of the customer's id, if the customer's data was erased while the contact was
    /// live. The contact's record must then be anonymised.
    pub erased: Option<u128>,
    /// The answers to the agent script. After a transfer, the next agent continues them.
    pub script: Option<Box<ScriptProgress>>,
}

impl Details {
    /// Returns the combined notes of all agents and integrations.
    pub(crate) fn all_notes(&self) -> Notes {
        let of_agents = self.earlier.iter().filter(|segment| segment.token != INTEGRATION_SEGMENT);
        let later = of_agents.filter_map(|earlier| earlier.notes.as_ref());
        let all = later.fold(self.notes.clone().unwrap_or_default(), |all, later| all.and(later));
        all.with_lines_of(&self.integration_notes().unwrap_or_default())
    }

    /// Returns the notes that integrations have added.
    pub(crate) fn integration_notes(&self) -> Option<Notes> {
        self.earlier.first().filter(|segment| segment.token == INTEGRATION_SEGMENT)?.notes.clone()
    }

    /// Merges an integration's `notes` into the contact's notes, and returns whether any line was
    /// new. Fails without a change if the combined notes would exceed their length limit.
    pub(crate) fn add_integration_notes(&mut self, notes: &Notes) -> Result<bool, Rejection> {
        let Some(new) = notes.without_lines_of(&self.all_notes()).written() else {
            return Ok(false);
        };
        let mut changed = self.clone();
        let own = &mut changed.segment_mut(INTEGRATION_SEGMENT).notes;
        *own = Some(own.take().unwrap_or_default().with_lines_of(&new));
        Notes::new(changed.all_notes().as_str())?;
        *self = changed;
        Ok(true)
    }

    /// Returns the disposition, wrap-up time and notes of the agent who handled the contact under
    /// offer `token` and transferred it. Creates an empty segment if there is none.
    pub(crate) fn segment_mut(&mut self, token: OfferToken) -> &mut ContactSegment {
        // Tokens increase monotonically.
        let mut at = self.earlier.partition_point(|earlier| earlier.token < token);
        if self.earlier.get(at).is_none_or(|earlier| earlier.token != token) {
            if self.earlier.len() >= usize::from(limits::TRANSFERS_PER_CONTACT_MAX) {
                self.merge_oldest_segments();
                at = at.saturating_sub(1);
            }
            let (disposition, resolved, notes) = (None, None, None);
            let wrap_up = Millis::ZERO;
            self.earlier
                .insert(at, ContactSegment { token, disposition, resolved, wrap_up, notes });
        }
        &mut self.earlier[at]
    }

    /// Merges the data of the two earliest agents who transferred the contact into one segment, so
    /// that another transfer fits within the limit.
    fn merge_oldest_segments(&mut self) {
        let ContactSegment { token: _, disposition, resolved, wrap_up, notes } =
            self.earlier.remove(0);
        if let Some(notes) = notes {
            self.notes = Some(self.notes.take().unwrap_or_default().and(&notes));
        }
        if let Some(next) = self.earlier.first_mut() {
            next.disposition = next.disposition.take().or(disposition);
            next.resolved = next.resolved.or(resolved);
            next.wrap_up.0 = next.wrap_up.0.saturating_add(wrap_up.0);
        }
    }

    pub(super) fn digest(&self, out: &mut Digest) {
        // No `..`, so that a new field cannot be omitted.
        let Self {
            disposition,
            resolved,
            recording,
            consult_of,
            consults,
            callback,
            earlier,
            muted,
            in_conference,
            passed_out,
            notes,
            origin,
            about,
            erased,
            script,
        } = self;
        for label in [disposition, recording] {
            out.option(label.as_ref(), |out, l| {
                out.str(l.as_str());
            });
        }
        out.option(*resolved, |out, r| {
            out.u8(u8::from(r));
        });
        out.option(consult_of.as_ref(), |out, id| {
            out.str(id.as_str());
        });
        out.list(consults.iter(), |out, id| {
            out.str(id.as_str());
        });
        // Appended last and omitted when absent, so that hashes stay compatible with older states.
        if let Some(callback) = callback {
            let Callback {
                had_called,
                held,
                attempts,
                on_the_line,
                hung_up,
                called_until,
                rescued,
            } = callback;
            out.u8(u8::from(*had_called)).u8(u8::from(*held)).u8(*attempts);
            out.u8(u8::from(*on_the_line)).u8(u8::from(*hung_up)).u64(called_until.0);
            if *rescued {
                out.str("rescued");
            }
        }
        for ContactSegment { token, disposition, resolved, wrap_up, notes } in earlier {
            out.u64(token.0).u64(wrap_up.0);
            out.option(notes.as_ref(), |out, notes| {
                out.str(notes.as_str());
            });
            out.option(disposition.as_ref(), |out, l| {
                out.str(l.as_str());
            });
            out.option(*resolved, |out, r| {
                out.u8(u8::from(r));
            });
        }
        let flags = [*muted, *in_conference, *passed_out];
        if flags.contains(&true) {
            for flag in flags {
                out.u8(u8::from(flag));
            }
        }
        if let Some(notes) = notes {
            out.str(notes.as_str());
        }
        if let Some(Origin { channel, site }) = origin {
            out.u8(*channel as u8).str(site.as_str());
        }
        if !about.as_bytes().is_empty() {
            out.u64(about.hash());
        }
        if let Some(customer) = erased {
            out.u128(*customer);
        }
        if let Some(progress) = script {
            progress.digest(out);
        }
    }
}

/// The segment of a contact that one agent handled before transferring it: their disposition,
/// wrap-up time and notes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContactSegment {
    /// The token of the offer under which the transferring agent handled the contact.
    pub token: OfferToken,
    /// The disposition code set by the agent who transferred the contact.
    pub disposition: Option<Label>,
    /// Whether the agent who transferred the contact considered the customer's issue resolved.
    pub resolved: Option<bool>,
    /// The time that the transferring agent spent in wrap-up. It is zero until that wrap-up ends.
    pub wrap_up: Millis,
    /// The notes that the transferring agent added after the transfer.
    pub notes: Option<Notes>,
}

/// The progress of a callback contact, such as its failed attempts and whether the customer has
/// been reached.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Callback {
    /// Whether the customer requested the callback during an inbound call. If so, hanging up that
    /// call does not cancel the callback.
    pub had_called: bool,
    /// Whether the callback is due but postponed, for example until its queue opens.
    pub held: bool,
    /// The number of failed attempts to call the customer back.
    pub attempts: u8,
    /// Whether the customer was reached and is still on the line.
    pub on_the_line: bool,
    /// Whether the ingress reported a hang-up during the current callback attempt, but has not yet
    /// reported why the attempt failed.
    pub hung_up: bool,
    /// The time until which the ingress may be dialling or talking to the customer, set when an
    /// agent accepts the callback. Reset to zero once the ingress reports that the attempt
    /// connected or failed.
    pub called_until: AttendedTime,
    /// Whether this is a rescue callback for a call that was lost with its site. It is dialled at
    /// most once.
    pub rescued: bool,
}
