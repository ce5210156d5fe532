//! Derives `queue_log` lines from contact events. A *visit* is one call's stay in one queue.

use std::collections::HashMap;

use proto::stored::v1::contact_event::Event;
use proto::stored::v1::moment::What;
use proto::stored::v1::{Channel, ContactRecord, OfferEnd, Outcome, OverflowCause, Plain};

use super::field;

/// The placeholder for a missing agent.
const NONE: &str = "NONE";
/// The age at which a visit is forgotten, in case its contact's last event was missed.
const VISIT_MS_MAX: u64 = 24 * 3_600_000;

/// The visits of this site's calls, by contact id.
pub(super) struct Visits {
    /// Whether lines include phone numbers.
    has_numbers: bool,
    started_ms: u64,
    /// The time of the previous removal of old visits.
    pruned_ms: u64,
    visits: HashMap<String, Visit>,
}

struct Visit {
    queue: String,
    entered_ms: u64,
    /// The position on entry, among this site's waiting calls.
    position: usize,
    stage: Stage,
    /// When each open offer was made, by token.
    offers: HashMap<u64, u64>,
}

enum Stage {
    Waiting,
    Talking {
        agent: String,
        since_ms: u64,
    },
    /// The visit's last line is written.
    Ended,
}

/// The lines for one event.
struct Lines<'a> {
    now_ms: u64,
    contact: &'a str,
    has_numbers: bool,
    text: String,
}

impl Lines<'_> {
    /// Returns the field for a phone number, or `placeholder` if numbers are not logged.
    fn number(&self, number: &str, placeholder: &str) -> String {
        field(if self.has_numbers { number } else { placeholder })
    }

    fn push(&mut self, queue: &str, agent: &str, event: &str, data: &str) {
        let (time, call) = (self.now_ms / 1_000, field(self.contact));
        self.text.push_str(&format!("{time}|{call}|{queue}|{agent}|{event}|{data}\n"));
    }
}

fn seconds(from_ms: u64, to_ms: u64) -> u64 {
    (to_ms / 1_000).saturating_sub(from_ms / 1_000)
}

impl Visit {
    fn new(queue: &str, entered_ms: u64, position: usize) -> Self {
        let (queue, offers) = (queue.to_owned(), HashMap::new());
        Self { queue, entered_ms, position, stage: Stage::Waiting, offers }
    }

    /// Ends a visit that is still waiting with `event`. `prefix` precedes the common data fields.
    fn exit(&mut self, lines: &mut Lines<'_>, event: &str, prefix: &str) {
        if let Stage::Waiting = self.stage {
            let (position, waited) = (self.position, seconds(self.entered_ms, lines.now_ms));
            lines.push(
                &self.queue,
                NONE,
                event,
                &format!("{prefix}{position}|{position}|{waited}"),
            );
            self.stage = Stage::Ended;
        }
    }

    /// Ends a conversation with `event`. `prefix` precedes the common data fields.
    fn complete(&mut self, lines: &mut Lines<'_>, event: &str, prefix: &str) {
        if let Stage::Talking { agent, since_ms } = &self.stage {
            let waited = seconds(self.entered_ms, *since_ms);
            let (talked, position) = (seconds(*since_ms, lines.now_ms), self.position);
            lines.push(&self.queue, agent, event, &format!("{prefix}{waited}|{talked}|{position}"));
            self.stage = Stage::Ended;
        }
    }

    /// Ends the visit, if it is still open, according to its contact's record.
    fn close(&mut self, lines: &mut Lines<'_>, record: &ContactRecord) {
        let ended = Some(What::Plain(Plain::Ended.into()));
        let by_agent = record.way.iter().any(|entry| entry.what == ended);
        self.complete(lines, if by_agent { "COMPLETEAGENT" } else { "COMPLETECALLER" }, "");
        let event = match record.outcome() {
            Outcome::TurnedAwayClosed | Outcome::TurnedAwayFull | Outcome::Flushed => "EXITEMPTY",
            Outcome::WaitedTooLong | Outcome::Removed | Outcome::Discarded => "EXITWITHTIMEOUT",
            _ => "ABANDON",
        };
        self.exit(lines, event, "");
    }
}

impl Visits {
    pub fn new(now_ms: u64, has_numbers: bool) -> Self {
        Self { has_numbers, started_ms: now_ms, pruned_ms: now_ms, visits: HashMap::new() }
    }

    /// Returns the lines for an event of `contact`, which may be none. `caller` is the customer's
    /// number while they are on the line.
    pub fn on_event(
        &mut self,
        now_ms: u64,
        contact: &str,
        event: &Event,
        caller: Option<&str>,
    ) -> String {
        let mut lines =
            Lines { now_ms, contact, has_numbers: self.has_numbers, text: String::new() };
        match event {
            // The caller left an IVR flow, and never entered the queue.
            _ if contact.ends_with(acd::record::LEFT_FLOW_SUFFIX) => {}
            Event::Enqueued(new) if new.channel() == Channel::Voice => {
                self.enter(&mut lines, &new.queue, caller);
            }
            Event::Closed(record) => {
                if let Some(mut visit) =
                    self.visits.remove(contact).or_else(|| self.earlier(record))
                {
                    visit.close(&mut lines, record);
                }
            }
            // The call was enqueued before this connector started.
            Event::Offered(offered) if caller.is_some() && !self.visits.contains_key(contact) => {
                let mut visit = Visit::new(&offered.queue, self.started_ms, 1);
                visit.offers.insert(offered.token, now_ms);
                self.visits.insert(contact.to_owned(), visit);
            }
            _ => {
                let visit = self.visits.get_mut(contact);
                let is_callback = visit.as_ref().is_some_and(|it| matches!(it.stage, Stage::Ended));
                if let Some(visit) = visit {
                    update(visit, &mut lines, event, caller.is_some());
                }
                match event {
                    Event::Transferred(moved) => self.enter(&mut lines, &moved.to, caller),
                    Event::Overflowed(moved) if !is_callback && caller.is_some() => {
                        self.enter(&mut lines, &moved.to, caller)
                    }
                    _ => {}
                }
            }
        }
        lines.text
    }

    fn enter(&mut self, lines: &mut Lines<'_>, queue: &str, caller: Option<&str>) {
        let now_ms = lines.now_ms;
        if now_ms.abs_diff(self.pruned_ms) >= VISIT_MS_MAX {
            self.visits.retain(|_, visit| now_ms.abs_diff(visit.entered_ms) < VISIT_MS_MAX);
            self.pruned_ms = now_ms;
        }
        let is_ahead =
            |visit: &&Visit| matches!(visit.stage, Stage::Waiting) && visit.queue == queue;
        let position = self.visits.values().filter(is_ahead).count() + 1;
        let caller = lines.number(caller.unwrap_or_default(), "");
        lines.push(queue, NONE, "ENTERQUEUE", &format!("|{caller}|{position}"));
        self.visits.insert(lines.contact.to_owned(), Visit::new(queue, now_ms, position));
    }

    /// Rebuilds the visit of a call that began before this connector started. Returns `None` if the
    /// contact is no inbound call, or if the previous connector has logged its end.
    fn earlier(&self, record: &ContactRecord) -> Option<Visit> {
        let ended_ms = record.closed_ms.saturating_sub(record.wrap_up_ms);
        if record.channel() != Channel::Voice
            || record.consult_of.is_some()
            || ended_ms < self.started_ms
        {
            return None;
        }
        let mut visit = Visit::new(&record.queue, record.entered_queue_ms, 1);
        if let (Some(agent), Some(answered_ms)) = (&record.agent, record.answered_ms) {
            // The line is written after wrap-up, which is not talk time.
            visit.entered_ms += record.wrap_up_ms;
            visit.stage =
                Stage::Talking { agent: agent.clone(), since_ms: answered_ms + record.wrap_up_ms };
        }
        Some(visit)
    }
}

/// Applies an event to an open visit.
fn update(visit: &mut Visit, lines: &mut Lines<'_>, event: &Event, is_caller_on_line: bool) {
    let (now_ms, is_waiting) = (lines.now_ms, matches!(visit.stage, Stage::Waiting));
    match event {
        Event::Offered(offered) if is_waiting => drop(visit.offers.insert(offered.token, now_ms)),
        Event::OfferEnded(ended) => {
            let Some(offered_ms) = visit.offers.remove(&ended.token) else { return };
            let name = match ended.end() {
                OfferEnd::Rona | OfferEnd::Declined | OfferEnd::BridgeFailed => "RINGNOANSWER",
                OfferEnd::Abandoned => "RINGCANCELED",
                _ => return,
            };
            let rang_ms = now_ms.saturating_sub(offered_ms);
            lines.push(&visit.queue, &ended.agent, name, &rang_ms.to_string());
        }
        Event::Connected(connected) if is_waiting => {
            let (token, waited) = (connected.token, connected.waited_ms / 1_000);
            let rang = visit.offers.remove(&token).map_or(0, |at| seconds(at, now_ms));
            lines.push(
                &visit.queue,
                &connected.agent,
                "CONNECT",
                &format!("{waited}|qc-{token}|{rang}"),
            );
            visit.entered_ms = now_ms.saturating_sub(waited * 1_000);
            visit.stage = Stage::Talking { agent: connected.agent.clone(), since_ms: now_ms };
        }
        Event::WrapUpStarted(_) if is_caller_on_line => visit.complete(lines, "COMPLETEAGENT", ""),
        Event::WrapUpStarted(_) => visit.complete(lines, "COMPLETECALLER", ""),
        Event::Transferred(moved) => {
            visit.complete(lines, "BLINDTRANSFER", &format!("{}|quorumcall|", moved.to));
        }
        Event::PassedOut(out) => {
            let number = lines.number(&out.number, "external");
            visit.complete(lines, "BLINDTRANSFER", &format!("{number}|quorumcall|"));
        }
        Event::Overflowed(moved) => visit.exit(lines, exit_event(moved.cause()), ""),
        Event::BecameCallback(callback) if callback.cause.is_none() => {
            visit.exit(lines, "EXITWITHKEY", "callback|")
        }
        Event::BecameCallback(callback) => visit.exit(lines, exit_event(callback.cause()), ""),
        _ => {}
    }
}

fn exit_event(cause: OverflowCause) -> &'static str {
    match cause {
        OverflowCause::Closed | OverflowCause::Full => "EXITEMPTY",
        _ => "EXITWITHTIMEOUT",
    }
}
