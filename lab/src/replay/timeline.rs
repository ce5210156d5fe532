//! The timeline of one contact: its events, with the reason each time it began to wait.

use std::collections::BTreeMap;
use std::fmt::Write;

use acd::command::ListenerPhone;
use acd::config::Strategy;
use acd::event::{ContactEvent, Event, OfferEnd, OfferReason, OverflowCause, SiteChoice};
use acd::explain::Explanation;
use acd::ids::ContactId;
use acd::record::Outcome;
use acd::time::{LogTime, Millis};
use language::tr;
use serde::Serialize;

use super::calls::clock_time;
use crate::decimal::decimal;

#[derive(Clone, Debug, Serialize)]
pub struct Timeline {
    contact: String,
    /// The events, in order.
    chapters: Vec<TimelineEntry>,
}

/// One event in the timeline.
#[derive(Clone, Debug, Serialize)]
struct TimelineEntry {
    /// The time, formatted as in the log.
    at: String,
    what: String,
    /// The routing keys that selected this agent.
    #[serde(skip_serializing_if = "Option::is_none")]
    why_this_agent: Option<String>,
    /// Why no agent was selected, as agent counts by the first rule that excludes them.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    why_it_waits: BTreeMap<String, u32>,
}

impl Timeline {
    /// Creates an empty timeline.
    pub fn new(contact: ContactId) -> Self {
        Self { contact: contact.as_str().into(), chapters: Vec::new() }
    }

    /// Returns whether the contact has no events.
    pub fn is_empty(&self) -> bool {
        self.chapters.is_empty()
    }

    /// Returns the contact if this event starts a wait, in which case the caller must query the
    /// reason.
    pub fn asks_why<'a>(&self, event: &'a Event) -> Option<&'a ContactId> {
        match event {
            Event::Contact {
                contact,
                what: ContactEvent::Enqueued { .. } | ContactEvent::Queued { .. },
            } if contact.as_str() == self.contact => Some(contact),
            _ => None,
        }
    }

    /// Adds an event. `why_it_waits` holds agent counts by the first rule that excludes them.
    pub fn hear(&mut self, now: LogTime, event: &Event, why_it_waits: BTreeMap<String, u32>) {
        let Event::Contact { contact, what } = event else {
            return;
        };
        if contact.as_str() != self.contact {
            return;
        }
        self.chapters.push(TimelineEntry {
            at: clock_time(now),
            what: describe(what),
            why_this_agent: match what {
                ContactEvent::Offered { reason, .. } => Some(describe_reason(reason)),
                _ => None,
            },
            why_it_waits,
        });
    }

    /// Writes the timeline as text.
    pub fn write(&self, text: &mut String) -> std::fmt::Result {
        writeln!(text, "{}", tr!("contact {contact}", contact = self.contact))?;
        for TimelineEntry { at, what, why_this_agent, why_it_waits } in &self.chapters {
            writeln!(text, "  {at}  {what}")?;
            if let Some(why) = why_this_agent {
                writeln!(text, "            {}", tr!("this agent because: {why}", why))?;
            }
            if !why_it_waits.is_empty() {
                let told = |(rule, agents): (&String, &u32)| {
                    tr!("{agents} {rule}", agents, rule = language::text(rule))
                };
                let rules = why_it_waits.iter().map(told).collect::<Vec<_>>().join(", ");
                writeln!(
                    text,
                    "            {}",
                    tr!("waits because of all agents: {rules}", rules)
                )?;
            }
        }
        Ok(())
    }
}

/// Returns agent counts by the first rule that excludes them.
pub(super) fn by_rule(explanation: &Explanation) -> BTreeMap<String, u32> {
    let mut rules = BTreeMap::new();
    for (rule, count) in &explanation.excluded {
        *rules.entry(rule.code().to_owned()).or_default() += count;
    }
    rules
}

fn describe(what: &ContactEvent) -> String {
    match what {
        ContactEvent::Enqueued { queue, priority, site, .. } => {
            tr!(
                "arrived in {queue} by {site}, priority {priority}",
                queue,
                site,
                priority = priority.get()
            )
        }
        ContactEvent::Queued { queue } => tr!("waits in {queue}", queue),
        ContactEvent::Scheduled { until } => {
            tr!("will wait from {time}", time = clock_time(*until))
        }
        ContactEvent::StepReached { step } => tr!("reached step {step}", step = step_number(*step)),
        ContactEvent::PlaceChanged { from, to, step } => {
            let gained = seconds(Millis(from.saturating_sub(*to).unsigned_abs()));
            let step = step_number(*step);
            tr!("moved up by {gained} on reaching step {step}", gained, step)
        }
        ContactEvent::Spilled => tr!("need not stay at its own site any longer").into(),
        ContactEvent::PreferredGivenUp { agent } => tr!("waits no longer for {agent} alone", agent),
        ContactEvent::Offered { agent, site, token, .. } => {
            tr!("offered to {agent} in {site} (token {token})", agent, site, token = token.0)
        }
        ContactEvent::OfferEnded { agent, end, .. } => {
            tr!("no longer with {agent}: {why}", agent, why = describe_end(*end))
        }
        ContactEvent::Accepted { agent, .. } => tr!("accepted by {agent}", agent),
        ContactEvent::Connected { agent, waited, .. } => {
            tr!("answered by {agent} after {wait}", agent, wait = seconds(*waited))
        }
        ContactEvent::Held => tr!("on hold").into(),
        ContactEvent::Retrieved => tr!("off hold").into(),
        ContactEvent::WrapUpStarted { agent } => tr!("{agent} wraps up", agent),
        ContactEvent::Transferred { agent, from, to } => {
            tr!("passed on by {agent} from {from} to {to}", agent, from, to)
        }
        ContactEvent::Overflowed { from, to, cause } => {
            tr!("moved from {from} to {to}: {why}", from, to, why = describe_cause(*cause))
        }
        ContactEvent::BecameCallback { cause: None } => {
            tr!("will be called back, as the customer asked").into()
        }
        ContactEvent::BecameCallback { cause: Some(cause) } => {
            tr!("will be called back: {why}", why = describe_cause(*cause))
        }
        ContactEvent::Stranded { .. } => tr!("its ingress is gone; it keeps its place").into(),
        ContactEvent::Resumed => tr!("its ingress is back").into(),
        ContactEvent::Orphaned { .. } => tr!("its agent or ingress is gone while they talk").into(),
        ContactEvent::Adopted => tr!("its agent or ingress is back").into(),
        ContactEvent::ConsultStarted { consult } => {
            tr!("a colleague is asked (contact {consult})", consult)
        }
        ContactEvent::DispositionSet { disposition, resolved } => {
            let resolved = if *resolved { tr!("resolved") } else { tr!("not resolved") };
            tr!("noted: {disposition}, {resolved}", disposition, resolved)
        }
        ContactEvent::SubjectSet { disposition } => tr!("noted: {disposition}", disposition),
        ContactEvent::ResolvedSet { resolved: true } => tr!("noted: resolved").into(),
        ContactEvent::ResolvedSet { resolved: false } => tr!("noted: not resolved").into(),
        ContactEvent::RecordingSet { reference } => tr!("recorded: {reference}", reference),
        ContactEvent::NotesSet { .. } => tr!("its agent wrote notes").into(),
        ContactEvent::CsatReceived { score } => tr!("the customer gave {score} of 100", score),
        ContactEvent::Closed(record) => {
            tr!("closed: {how}", how = describe_outcome(record.outcome))
        }
        ContactEvent::Ring { agent, phone, .. } => {
            tr!("the phone {phone} of {agent} rings", phone = phone.name, agent)
        }
        ContactEvent::Overheard { principal, .. } => tr!("{principal} listens in", principal),
        ContactEvent::ConferenceStarted { consult } => {
            tr!("the colleague of {consult} joins", consult)
        }
        ContactEvent::Muted { muted: true } => tr!("the agent is muted").into(),
        ContactEvent::Muted { muted: false } => tr!("the agent is heard again").into(),
        ContactEvent::RecordingAsked { on: true } => tr!("the agent wants it recorded").into(),
        ContactEvent::RecordingAsked { on: false } => tr!("the agent pauses the recording").into(),
        ContactEvent::PassedOut { agent, number } => {
            tr!("{agent} passed it on to {number}", agent, number)
        }
        ContactEvent::RecordingPlayed { principal, .. } => {
            tr!("{principal} hears the recording", principal)
        }
        ContactEvent::ListenerCalled { phone, outcome } => {
            let phone = &phone.name;
            match outcome {
                ListenerPhone::Rings => tr!("the phone {phone} rings, to listen", phone),
                ListenerPhone::Busy => tr!("{phone} does not ring: it is in a call", phone),
                ListenerPhone::Unreachable => {
                    tr!("{phone} does not ring: it is off, or no line leads to it", phone)
                }
            }
        }
    }
}

/// Converts a zero-based step to its one-based display number.
fn step_number(step: u8) -> u32 {
    u32::from(step) + 1
}

fn seconds(duration: Millis) -> String {
    tr!("{seconds} s", seconds = decimal((duration.0 as f64 / 1_000.0).to_string()))
}

fn describe_reason(reason: &OfferReason) -> String {
    let OfferReason { preferred, step, grade, site, strategy, key } = reason;
    let site = match site {
        SiteChoice::Any => tr!("any site"),
        SiteChoice::Local => tr!("own site"),
        SiteChoice::Spilled => tr!("another site after waiting for its own"),
        SiteChoice::Share => tr!("site furthest behind its share"),
        SiteChoice::FreeCapacity => tr!("site with the most free agents"),
    };
    let strategy = match strategy {
        Strategy::LongestIdle => tr!("longest idle, since {key}", key),
        Strategy::LeastOccupied => {
            let percent = decimal((*key as f64 / 10_000.0).to_string());
            tr!("least occupied, {percent} %", percent)
        }
        Strategy::MostSkilled => tr!("most skilled, levels sum to {key}", key),
        Strategy::RoundRobin => tr!("round robin, last offer {key}", key),
    };
    let step = tr!("step {step}", step = step_number(*step));
    let grade = tr!("grade {grade}", grade = grade.get());
    let all = format!("{step}, {grade}, {site}, {strategy}");
    if *preferred { format!("{}, {all}", tr!("preferred")) } else { all }
}

fn describe_end(end: OfferEnd) -> &'static str {
    match end {
        OfferEnd::Declined => tr!("declined"),
        OfferEnd::Rona => tr!("rang in vain"),
        OfferEnd::AgentLost => tr!("the agent is gone"),
        OfferEnd::BridgeFailed => tr!("the two could not be connected"),
        OfferEnd::BridgeTimeout => tr!("the two were not connected in time"),
        OfferEnd::Abandoned => tr!("the customer left"),
        OfferEnd::IngressLost => tr!("its ingress is gone"),
        OfferEnd::Withdrawn => tr!("taken back"),
        OfferEnd::Transferred => tr!("passed on"),
    }
}

fn describe_cause(cause: OverflowCause) -> &'static str {
    match cause {
        OverflowCause::Closed => tr!("the queue is closed"),
        OverflowCause::Full => tr!("the queue is full"),
        OverflowCause::WaitedTooLong => tr!("it waited too long"),
        OverflowCause::Moved => tr!("a supervisor moved it"),
        OverflowCause::Deleted => tr!("the queue was deleted"),
        OverflowCause::Drained => tr!("its site is being drained"),
    }
}

fn describe_outcome(outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Handled => tr!("handled"),
        Outcome::Abandoned => tr!("the customer left before an answer"),
        Outcome::WaitedTooLong => tr!("turned away after waiting too long"),
        Outcome::TurnedAwayClosed => tr!("turned away, the queue was closed"),
        Outcome::TurnedAwayFull => tr!("turned away, the queue was full"),
        Outcome::Flushed => tr!("turned away when the queue closed"),
        Outcome::LostIngress => tr!("its ingress did not come back in time"),
        Outcome::Orphaned => tr!("its agent or ingress was gone for too long"),
        Outcome::Removed => tr!("a supervisor removed it"),
        Outcome::ConsultOver => tr!("the contact it was a consultation for ended first"),
        Outcome::Cut => tr!("a drain cut it"),
        Outcome::Unreached => tr!("called, and not reached"),
        Outcome::NoAnswer => tr!("an agent called, and the customer did not answer"),
        Outcome::Busy => tr!("an agent called, and the customer was busy"),
        Outcome::WrongNumber => tr!("an agent called a number that is wrong"),
        Outcome::PassedOut => tr!("passed on to a number outside"),
        Outcome::Withdrawn => tr!("the customer did not want to be called back any more"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use acd::config::Grade;
    use acd::ids::{AgentId, OfferToken};

    #[test]
    fn the_keys_that_won_are_told_in_words() {
        let grade = Grade::new(2).expect("in range");
        let reason = |preferred, site, strategy, key| {
            describe_reason(&OfferReason { preferred, step: 0, grade, site, strategy, key })
        };
        assert_eq!(
            reason(false, SiteChoice::Any, Strategy::LongestIdle, 36_834),
            "step 1, grade 2, any site, longest idle, since 36834"
        );
        assert_eq!(
            reason(true, SiteChoice::Local, Strategy::LeastOccupied, 412_500),
            "preferred, step 1, grade 2, own site, least occupied, 41.25 %"
        );
    }

    #[test]
    fn events_have_readable_descriptions() {
        let agent = AgentId::new("anna").expect("a slug");
        let ended = ContactEvent::OfferEnded { token: OfferToken(7), agent, end: OfferEnd::Rona };
        assert_eq!(describe(&ended), "no longer with anna: rang in vain");
        let moved = ContactEvent::PlaceChanged { from: 90_000, to: 60_000, step: 1 };
        assert_eq!(describe(&moved), "moved up by 30 s on reaching step 2");
        let cause = Some(OverflowCause::WaitedTooLong);
        let callback = ContactEvent::BecameCallback { cause };
        assert_eq!(describe(&callback), "will be called back: it waited too long");
    }
}
