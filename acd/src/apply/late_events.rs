//! Backdating of events that an ingress reports late, for example after a partition.
//!
//! The command carries the [age](crate::command::Submission::age) of its event. Only the contact's own times are backdated:
//! arrival, answer, hold, transfer and end. Deadlines, offers and agent states always use the time of the log entry.

use crate::centre::Centre;
use crate::command::{Command, ContactCommand, WorkCommand};
use crate::contact::Contact;
use crate::event_history::{HistoryEvent, SimpleEvent};
use crate::table::Slot;
use crate::time::{LogTime, Millis};
use crate::{level, limits};

/// How late the ingress reported the event in the command being applied. The default means on time.
#[derive(Clone, Copy, Default)]
pub(crate) struct LateEvent {
    age: Millis,
    /// The contact that the event belongs to, and the event's time.
    backdated: Option<(Slot<Contact>, LogTime)>,
}

impl Centre {
    /// Returns the backdating state for a command whose event happened `age` ago.
    pub(super) fn late_event(&self, command: &Command, age: Option<Millis>) -> LateEvent {
        use ContactCommand as C;
        use WorkCommand as W;
        let reports_event = matches!(
            command,
            Command::Contact(C::Enqueue(_) | C::Bridged { .. } | C::HangUp { .. })
                | Command::Work(
                    W::Hold { .. } | W::Retrieve { .. } | W::End { .. } | W::Transfer { .. }
                )
        );
        // In a replay, log time is unrelated to the client's clock.
        let applies = reports_event && self.supports_level(level::EVENT_AGE) && !self.replay;
        let age = age.filter(|_| applies).unwrap_or_default().min(limits::EVENT_AGE_MAX);
        LateEvent { age, backdated: None }
    }

    /// Returns the time at which the sender of the current command saw its event.
    pub(super) fn reported_time(&self) -> LogTime {
        LogTime(self.clocks.now.0.saturating_sub(self.entry.late.age.0))
    }

    /// Dates the current command's changes to this contact at the reported time, but not before `earliest` or before the
    /// contact's previous event. Changes no state, so the command may still be rejected.
    pub(super) fn backdate(&mut self, slot: Slot<Contact>, earliest: Option<LogTime>) {
        if self.entry.late.age == Millis::ZERO {
            return;
        }
        let contact = self.contacts.get(slot);
        let previous = contact.way.entries().iter().rfind(|event| !is_routing_event(&event.what));
        let previous = previous.map(|event| contact.arrived.plus(event.after));
        let bounds = [Some(contact.entered_queue), previous, earliest].into_iter().flatten();
        let at = bounds.fold(self.reported_time(), LogTime::max).min(self.clocks.now);
        self.entry.late.backdated = Some((slot, at));
    }

    /// Returns the time of the current command's event if it is [backdated](Self::backdate) for this contact.
    pub(super) fn backdated_time(&self, slot: Slot<Contact>) -> Option<LogTime> {
        self.entry.late.backdated.filter(|(contact, _)| *contact == slot).map(|(_, at)| at)
    }

    /// Returns the time to record for a change to this contact.
    pub(super) fn event_time(&self, slot: Slot<Contact>) -> LogTime {
        self.backdated_time(slot).unwrap_or(self.clocks.now)
    }
}

/// Returns whether the cluster generates this history event itself, possibly before it learned of
/// an earlier event on the call.
fn is_routing_event(event: &HistoryEvent) -> bool {
    use SimpleEvent::{Adopted, Orphaned, Resumed, Stranded};
    matches!(
        event,
        HistoryEvent::Offered { .. }
            | HistoryEvent::OfferEnded(_)
            | HistoryEvent::Plain(Stranded | Resumed | Orphaned | Adopted)
    )
}
