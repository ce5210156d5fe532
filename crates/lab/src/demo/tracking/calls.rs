//! Progress messages about real calls from the user's own phone.

use std::collections::BTreeMap;
use std::mem;
use std::sync::{Mutex, MutexGuard, PoisonError};

use i18n::tr;
use proto::stored::v1::ContactEvent;
use proto::stored::v1::contact_event::Event;
use tokio::time::Instant;

use crate::decimal::localise_decimal;

/// The contact id prefix of real phone calls, which is prepended to Asterisk's channel ids.
pub(crate) const PREFIX: &str = "phone";

/// The real phone calls made to the demo, and the progress messages about them that are waiting to
/// be shown.
#[derive(Default)]
pub struct RealCalls(Mutex<CallsState>);

#[derive(Default)]
struct CallsState {
    count: u64,
    /// Active calls by contact id.
    calls: BTreeMap<String, Call>,
    messages: Vec<(Instant, String)>,
}

struct Call {
    number: u64,
    /// The site of the agent who received the latest offer.
    site: String,
}

impl RealCalls {
    /// Processes a contact event, ignoring simulated contacts.
    pub fn on_contact_event(&self, ContactEvent { contact, event }: ContactEvent) {
        let is_call = contact.strip_prefix(PREFIX).is_some_and(|rest| rest.starts_with('-'));
        if let (true, Some(event)) = (is_call, event) {
            self.lock_state().on_contact_event(contact, event);
        }
    }

    /// Drains the pending messages, with their times.
    pub fn drain_messages(&self) -> Vec<(Instant, String)> {
        mem::take(&mut self.lock_state().messages)
    }

    fn lock_state(&self) -> MutexGuard<'_, CallsState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl CallsState {
    fn on_contact_event(&mut self, contact: String, event: Event) {
        if let Event::Enqueued(_) = event {
            self.count += 1;
            let call = Call { number: self.count, site: String::new() };
            self.calls.insert(contact.clone(), call);
        }
        let Some(call) = self.calls.get_mut(&contact) else { return };
        let number = call.number;
        let what = match event {
            Event::Enqueued(enqueued) => tr!("demo-call-waiting", queue = enqueued.queue),
            Event::Offered(offered) => {
                call.site = offered.site;
                return;
            }
            Event::Connected(connected) => {
                let (agent, site) = (capitalise(&connected.agent), capitalise(&call.site));
                let time = seconds(connected.waited_ms);
                tr!("demo-call-answered", agent, city = site, time)
            }
            Event::Closed(record) => {
                self.calls.remove(&contact);
                match record.answered_ms {
                    Some(_) => {
                        let time = seconds(record.talk_ms + record.hold_ms);
                        tr!("demo-call-ended", time)
                    }
                    None => {
                        let waited = record.closed_ms.saturating_sub(record.arrived_ms);
                        tr!("demo-call-unanswered", time = seconds(waited))
                    }
                }
            }
            _ => return,
        };
        self.messages.push((Instant::now(), tr!("demo-call-event", number, what)));
    }
}

/// Capitalises an agent or site id for display.
fn capitalise(id: &str) -> String {
    let mut letters = id.chars();
    letters.next().map_or(String::new(), |first| first.to_uppercase().chain(letters).collect())
}

fn seconds(ms: u64) -> String {
    let seconds = localise_decimal(format!("{}.{}", ms / 1_000, ms % 1_000 / 100));
    tr!("unit-decimal-seconds", seconds)
}

#[cfg(test)]
mod tests {
    use proto::stored::v1::ContactRecord;
    use proto::stored::v1::contact_event::{Connected, Enqueued, Offered};

    use super::*;

    fn emit(calls: &RealCalls, contact: &str, event: Event) {
        calls.on_contact_event(ContactEvent { contact: contact.into(), event: Some(event) });
    }

    fn messages_of(calls: &RealCalls) -> Vec<String> {
        calls.drain_messages().into_iter().map(|(_, what)| what).collect()
    }

    #[test]
    fn call_is_reported_from_start_to_end() {
        let calls = RealCalls::default();
        let queue = || Enqueued { queue: "sales".into(), ..Default::default() };
        let offered = |agent: &str, site: &str| {
            Event::Offered(Offered { agent: agent.into(), site: site.into(), ..Default::default() })
        };
        emit(&calls, "phone-17.0", Event::Enqueued(queue()));
        // A simulated customer.
        emit(&calls, "kyiv-1", Event::Enqueued(queue()));
        emit(&calls, "phone-17.0", offered("ihor", "kyiv"));
        emit(&calls, "phone-17.0", offered("olena", "lviv"));
        let connected = Connected { agent: "olena".into(), waited_ms: 2_345, token: 7 };
        emit(&calls, "phone-17.0", Event::Connected(connected));
        assert_eq!(
            messages_of(&calls),
            ["call 1: waiting in queue sales", "call 1: answered by Olena at Lviv after 2.3 s"]
        );
        let record = ContactRecord { answered_ms: Some(1), talk_ms: 61_000, ..Default::default() };
        emit(&calls, "phone-17.0", Event::Closed(record));
        emit(&calls, "phone-17.2", Event::Enqueued(queue()));
        let record = ContactRecord { arrived_ms: 500, closed_ms: 1_500, ..Default::default() };
        emit(&calls, "phone-17.2", Event::Closed(record));
        assert_eq!(
            messages_of(&calls),
            [
                "call 1: ended after 61.0 s",
                "call 2: waiting in queue sales",
                "call 2: ended unanswered after 1.0 s",
            ]
        );
    }
}
