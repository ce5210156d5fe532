//! Derives the records of a log entry from its events and the resulting state.

use alloc::boxed::Box;
use alloc::vec::Vec;

use crate::event::{AgentEvent, ContactEvent, Event};
use crate::ids::ContactId;
use crate::level;
use crate::record::{Amended, Amendment, Outcome, Record};
use crate::state::centre::Centre;

/// Returns the records produced by the events of a log entry, in order. `centre` is the state after
/// the entry.
pub fn of_entry(centre: &Centre, events: &[Event]) -> Vec<Record> {
    // Messages come first, so that they precede the record of a contact that closes in this entry.
    let messages = centre.message_records().iter().cloned();
    let mut records: Vec<_> = messages.map(|message| Record::Message(Box::new(message))).collect();
    records.extend(centre.file_records().into_iter().map(|file| Record::File(Box::new(file))));
    for (at, event) in events.iter().enumerate() {
        // Updates made before the contact closed are already in its record.
        let is_late = |contact: &ContactId| !was_live(contact, &events[at..], centre);
        let (contact, what) = match event {
            Event::Contact { what: ContactEvent::Closed(record), .. } => {
                // A handled contact is known to be over from its agent, even without its ingress.
                let is_handled = record.outcome == Outcome::Handled;
                if is_handled || centre.has_calls_of(&record.ingress) {
                    // Cloned because callers may own both the event and the record.
                    records.push(Record::Contact(record.clone()));
                }
                continue;
            }
            Event::Audit(record) => {
                records.push(Record::Audit(record.clone()));
                continue;
            }
            Event::Agent { what: AgentEvent::StateEnded(record), .. } => {
                records.push(Record::Agent(record.clone()));
                continue;
            }
            Event::Agent { agent, what: AgentEvent::WrapUpEnded { contact } }
                if centre.supports_level(level::LATE_INPUT) && is_late(contact) =>
            {
                let (contact, what) = (contact.clone(), Amended::WrappedUp(agent.clone()));
                records.push(Record::Amendment(Box::new(Amendment { contact, what })));
                continue;
            }
            Event::Contact { contact, what } if centre.supports_level(level::CONTACT_HISTORY) => {
                (contact, what)
            }
            _ => continue,
        };
        let is_late = || is_late(contact);
        let what = match what {
            ContactEvent::CsatReceived { score } => Amended::Csat(*score),
            ContactEvent::NpsReceived { score } => Amended::Nps(*score),
            ContactEvent::DispositionSet { disposition, resolved } if is_late() => {
                let (disposition, resolved) = (disposition.clone(), Some(*resolved));
                Amended::Disposition { disposition, resolved }
            }
            ContactEvent::SubjectSet { disposition } if is_late() => {
                Amended::Disposition { disposition: disposition.clone(), resolved: None }
            }
            ContactEvent::ResolvedSet { resolved } if is_late() => Amended::Resolved(*resolved),
            ContactEvent::PassedOut { number, .. } => Amended::PassedOut(number.clone()),
            ContactEvent::RecordingSet { reference } if is_late() => {
                Amended::Recording(reference.clone())
            }
            ContactEvent::NotesSet { notes } if is_late() => Amended::Notes(notes.clone()),
            _ => continue,
        };
        records.push(Record::Amendment(Box::new(Amendment { contact: contact.clone(), what })));
    }
    records.extend(centre.review_records().iter().cloned());
    let chunks = centre.history_chunks.iter().cloned();
    records.extend(chunks.map(|chunk| Record::Amendment(Box::new(chunk))));
    let tallies = centre.completed_stats.iter().flat_map(|stats| stats.split(centre.now()));
    let tallies = tallies.filter(|stats| !stats.is_empty());
    records.extend(tallies.map(|stats| Record::Tally(Box::new(stats))));
    records
}

/// Returns whether contact `id` was live just before the first of `events`. `events` are the
/// remaining events of a log entry, and `centre` is the state after that entry, in which a new
/// contact may have reused the id.
fn was_live(id: &ContactId, events: &[Event], centre: &Centre) -> bool {
    let live = centre.contact(id);
    // Fast path: most contacts arrived before the entry, which may have thousands of events.
    if live.is_some_and(|contact| contact.arrived < centre.entry.previous) {
        return true;
    }
    let next = events.iter().find_map(|event| match event {
        Event::Contact { contact, what } if contact == id => match what {
            ContactEvent::Closed(_) => Some(true),
            ContactEvent::Enqueued { .. } => Some(false),
            _ => None,
        },
        _ => None,
    });
    next.unwrap_or(live.is_some())
}
