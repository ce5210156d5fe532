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
use i18n::tr;
use serde::Serialize;

use crate::decimal::localise_decimal;
use crate::replay::calls::format_clock_time;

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
    /// The routing criteria by which the agent was selected, if the event is an offer.
    #[serde(skip_serializing_if = "Option::is_none")]
    why_this_agent: Option<String>,
    /// Why no agent was selected: the number of agents excluded by each routing rule. Each agent
    /// counts under the first rule that excludes them.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    why_it_waits: BTreeMap<String, u32>,
}

impl Timeline {
    /// Creates an empty timeline.
    pub fn new(contact: ContactId) -> Self {
        Self { contact: contact.as_str().into(), chapters: Vec::new() }
    }

    /// Returns the timeline's contact if `event` starts a wait for it, in which case the caller of
    /// this method must query why the contact is waiting.
    pub fn starts_wait<'a>(&self, event: &'a Event) -> Option<&'a ContactId> {
        match event {
            Event::Contact {
                contact,
                what: ContactEvent::Enqueued { .. } | ContactEvent::Queued { .. },
            } if contact.as_str() == self.contact => Some(contact),
            _ => None,
        }
    }

    /// Adds an event to the timeline. `exclusions` counts agents by the first routing rule that
    /// excludes them.
    pub fn record(&mut self, now: LogTime, event: &Event, exclusions: BTreeMap<String, u32>) {
        let Event::Contact { contact, what } = event else {
            return;
        };
        if contact.as_str() != self.contact {
            return;
        }
        self.chapters.push(TimelineEntry {
            at: format_clock_time(now),
            what: describe(what),
            why_this_agent: match what {
                ContactEvent::Offered { reason, .. } => Some(describe_reason(reason)),
                _ => None,
            },
            why_it_waits: exclusions,
        });
    }

    /// Writes the timeline as text.
    pub fn write(&self, text: &mut String) -> std::fmt::Result {
        writeln!(text, "{}", tr!("timeline-contact-heading", contact = self.contact))?;
        for TimelineEntry { at, what, why_this_agent, why_it_waits } in &self.chapters {
            writeln!(text, "  {at}  {what}")?;
            if let Some(why) = why_this_agent {
                writeln!(text, "            {}", tr!("timeline-agent-reason", why))?;
            }
            if !why_it_waits.is_empty() {
                let describe_rule = |(rule, agents): (&String, &u32)| {
                    tr!("timeline-excluded-agents", agents, rule = i18n::text(rule))
                };
                let rules = why_it_waits.iter().map(describe_rule).collect::<Vec<_>>().join(", ");
                writeln!(text, "            {}", tr!("timeline-wait-reason", rules))?;
            }
        }
        Ok(())
    }
}

/// Returns the number of agents that each routing rule excludes from taking a contact. Each agent
/// counts under the first rule that excludes them.
pub(super) fn count_exclusions_by_rule(explanation: &Explanation) -> BTreeMap<String, u32> {
    let mut rules = BTreeMap::new();
    for (rule, count) in &explanation.excluded {
        *rules.entry(rule.code().to_owned()).or_default() += count;
    }
    rules
}

fn describe(what: &ContactEvent) -> String {
    match what {
        ContactEvent::Enqueued { queue, priority, site, .. } => {
            tr!("timeline-arrived", queue, site, priority = priority.get())
        }
        ContactEvent::Queued { queue } => tr!("contact-event-queued", queue),
        ContactEvent::Scheduled { until } => {
            tr!("timeline-scheduled", time = format_clock_time(*until))
        }
        ContactEvent::StepReached { step } => {
            tr!("timeline-step-reached", step = step_number(*step))
        }
        ContactEvent::PlaceChanged { from, to, step } => {
            let gained = seconds(Millis(from.saturating_sub(*to).unsigned_abs()));
            let step = step_number(*step);
            tr!("timeline-head-start", gained, step)
        }
        ContactEvent::Spilled => tr!("timeline-spilled").into(),
        ContactEvent::PreferredGivenUp { agent } => tr!("timeline-preferred-expired", agent),
        ContactEvent::Offered { agent, site, token, .. } => {
            tr!("timeline-offered", agent, site, token = token.0)
        }
        ContactEvent::OfferEnded { agent, end, .. } => {
            tr!("timeline-offer-ended", agent, why = describe_end(*end))
        }
        ContactEvent::Accepted { agent, .. } => tr!("timeline-accepted", agent),
        ContactEvent::Connected { agent, waited, .. } => {
            tr!("timeline-answered", agent, wait = seconds(*waited))
        }
        ContactEvent::Held => tr!("contact-event-held").into(),
        ContactEvent::Retrieved => tr!("contact-event-retrieved").into(),
        ContactEvent::WrapUpStarted { agent } => tr!("timeline-wrap-up", agent),
        ContactEvent::Transferred { agent, from, to } => {
            tr!("timeline-transferred", agent, from, to)
        }
        ContactEvent::Overflowed { from, to, cause } => {
            tr!("timeline-overflowed", from, to, why = describe_cause(*cause))
        }
        ContactEvent::BecameCallback { cause: None } => tr!("timeline-callback-requested").into(),
        ContactEvent::BecameCallback { cause: Some(cause) } => {
            tr!("timeline-callback-converted", why = describe_cause(*cause))
        }
        ContactEvent::Stranded { .. } => tr!("timeline-stranded").into(),
        ContactEvent::Resumed => tr!("timeline-resumed").into(),
        ContactEvent::Orphaned { .. } => tr!("timeline-orphaned").into(),
        ContactEvent::PriorityChanged { from, to, .. } if to.get() > from.get() => {
            tr!("contact-event-priority-raised").into()
        }
        ContactEvent::PriorityChanged { .. } => tr!("contact-event-priority-lowered").into(),
        ContactEvent::AttributesChanged => tr!("contact-event-attributes-changed").into(),
        ContactEvent::Annotated => tr!("contact-event-annotated").into(),
        ContactEvent::UnverifiedCaller => tr!("timeline-unverified-caller").into(),
        ContactEvent::Adopted => tr!("timeline-adopted").into(),
        ContactEvent::ConsultStarted { consult } => {
            tr!("timeline-consult-started", consult)
        }
        ContactEvent::DispositionSet { disposition, resolved } => {
            let resolved =
                if *resolved { tr!("contact-resolved") } else { tr!("contact-not-resolved") };
            tr!("timeline-disposition-and-resolution", disposition, resolved)
        }
        ContactEvent::SubjectSet { disposition } => tr!("timeline-disposition", disposition),
        ContactEvent::ResolvedSet { resolved: true } => tr!("timeline-marked-resolved").into(),
        ContactEvent::ResolvedSet { resolved: false } => tr!("timeline-marked-unresolved").into(),
        ContactEvent::RecordingSet { reference } => tr!("timeline-recording", reference),
        ContactEvent::NotesSet { .. } => tr!("timeline-notes-added").into(),
        ContactEvent::CsatReceived { score } => tr!("timeline-csat", score),
        ContactEvent::NpsReceived { score } => tr!("survey-timeline-nps", score),
        ContactEvent::Reviewed(notice) => tr!("review-timeline-scored", score = notice.score),
        ContactEvent::Closed(record) => {
            tr!("timeline-closed", how = describe_outcome(record.outcome))
        }
        ContactEvent::Ring { agent, phone, .. } | ContactEvent::RingAgain { agent, phone, .. } => {
            tr!("timeline-phone-ringing", phone = phone.name, agent)
        }
        ContactEvent::Overheard { principal, .. } => tr!("timeline-monitored", principal),
        ContactEvent::ConferenceStarted { consult } => {
            tr!("timeline-conference", consult)
        }
        ContactEvent::Muted { muted: true } => tr!("timeline-muted").into(),
        ContactEvent::Muted { muted: false } => tr!("timeline-unmuted").into(),
        ContactEvent::RecordingAsked { on: true } => tr!("timeline-recording-requested").into(),
        ContactEvent::RecordingAsked { on: false } => tr!("timeline-recording-paused").into(),
        ContactEvent::ControlsRequested(_) => tr!("timeline-controls-reported").into(),
        ContactEvent::DtmfRequested { .. } => tr!("timeline-dtmf-sent").into(),
        ContactEvent::PassedOut { agent, number } => {
            tr!("timeline-transferred-external", agent, number)
        }
        ContactEvent::RecordingPlayed { principal, .. } => {
            tr!("timeline-recording-played", principal)
        }
        ContactEvent::ListenerCalled { phone, outcome } => {
            let phone = &phone.name;
            match outcome {
                ListenerPhone::Rings => tr!("timeline-listener-ringing", phone),
                ListenerPhone::Busy => tr!("timeline-listener-busy", phone),
                ListenerPhone::Unreachable => {
                    tr!("timeline-listener-unreachable", phone)
                }
            }
        }
    }
}

/// Converts the zero-based index of a routing step to its one-based display number.
fn step_number(step: u8) -> u32 {
    u32::from(step) + 1
}

fn seconds(duration: Millis) -> String {
    tr!(
        "unit-decimal-seconds",
        seconds = localise_decimal((duration.0 as f64 / 1_000.0).to_string())
    )
}

fn describe_reason(reason: &OfferReason) -> String {
    let OfferReason { preferred, step, grade, site, strategy, key } = reason;
    let site = match site {
        SiteChoice::Any => tr!("timeline-site-any"),
        SiteChoice::Local => tr!("timeline-site-local"),
        SiteChoice::Spilled => tr!("timeline-site-spilled"),
        SiteChoice::Share => tr!("timeline-site-share"),
        SiteChoice::FreeCapacity => tr!("timeline-site-capacity"),
    };
    let strategy = match strategy {
        Strategy::LongestIdle => tr!("timeline-strategy-longest-idle", key),
        Strategy::LeastOccupied => {
            let percent = localise_decimal((*key as f64 / 10_000.0).to_string());
            tr!("timeline-strategy-least-occupied", percent)
        }
        Strategy::MostSkilled => tr!("timeline-strategy-most-skilled", key),
        Strategy::RoundRobin => tr!("timeline-strategy-round-robin", key),
    };
    let step = tr!("timeline-step", step = step_number(*step));
    let grade = tr!("timeline-grade", grade = grade.get());
    let all = format!("{step}, {grade}, {site}, {strategy}");
    if *preferred { format!("{}, {all}", tr!("contact-preferred-agent")) } else { all }
}

fn describe_end(end: OfferEnd) -> &'static str {
    match end {
        OfferEnd::Declined => tr!("offer-end-declined"),
        OfferEnd::Rona => tr!("offer-end-missed"),
        OfferEnd::AgentLost => tr!("timeline-end-agent-lost"),
        OfferEnd::BridgeFailed => tr!("offer-end-bridge-failed"),
        OfferEnd::BridgeTimeout => tr!("offer-end-bridge-timeout"),
        OfferEnd::Abandoned => tr!("offer-end-abandoned"),
        OfferEnd::IngressLost => tr!("timeline-end-ingress-lost"),
        OfferEnd::Withdrawn => tr!("offer-end-withdrawn"),
        OfferEnd::Transferred => tr!("timeline-end-transferred"),
    }
}

fn describe_cause(cause: OverflowCause) -> &'static str {
    match cause {
        OverflowCause::Closed => tr!("timeline-overflow-closed"),
        OverflowCause::Full => tr!("timeline-overflow-full"),
        OverflowCause::WaitedTooLong => tr!("overflow-cause-waited-too-long"),
        OverflowCause::Moved => tr!("overflow-cause-moved"),
        OverflowCause::Deleted => tr!("overflow-cause-deleted"),
        OverflowCause::SiteLost => tr!("overflow-cause-site-lost"),
        OverflowCause::Drained => tr!("overflow-cause-drained"),
    }
}

fn describe_outcome(outcome: Outcome) -> &'static str {
    match outcome {
        Outcome::Handled => tr!("outcome-handled"),
        Outcome::Abandoned => tr!("outcome-abandoned-detail"),
        Outcome::WaitedTooLong => tr!("outcome-waited-too-long-detail"),
        Outcome::TurnedAwayClosed => tr!("outcome-queue-closed-detail"),
        Outcome::TurnedAwayFull => tr!("outcome-queue-full-detail"),
        Outcome::Flushed => tr!("outcome-flushed-detail"),
        Outcome::LostIngress => tr!("outcome-lost-ingress-detail"),
        Outcome::Orphaned => tr!("outcome-orphaned-detail"),
        Outcome::Removed => tr!("outcome-removed-detail"),
        Outcome::ConsultOver => tr!("outcome-consult-over-detail"),
        Outcome::Cut => tr!("outcome-cut-detail"),
        Outcome::Unreached => tr!("outcome-unreached-detail"),
        Outcome::NoAnswer => tr!("outcome-no-answer-detail"),
        Outcome::Busy => tr!("outcome-busy-detail"),
        Outcome::WrongNumber => tr!("outcome-wrong-number-detail"),
        Outcome::PassedOut => tr!("contact-event-transferred-external"),
        Outcome::Discarded => tr!("outcome-discarded-detail"),
        Outcome::Redialled => tr!("outcome-redialled-detail"),
        Outcome::Withdrawn => tr!("outcome-withdrawn-detail"),
    }
}

#[cfg(test)]
mod tests {
    use acd::config::Grade;
    use acd::ids::{AgentId, OfferToken};

    use super::*;

    #[test]
    fn deciding_keys_are_described() {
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
            "preferred, step 1, grade 2, local site, least occupied, 41.25 %"
        );
    }

    #[test]
    fn events_have_readable_descriptions() {
        let agent = AgentId::new("anna").expect("a slug");
        let ended = ContactEvent::OfferEnded { token: OfferToken(7), agent, end: OfferEnd::Rona };
        assert_eq!(describe(&ended), "released from anna: missed (RONA)");
        let moved = ContactEvent::PlaceChanged { from: 90_000, to: 60_000, step: 1 };
        assert_eq!(describe(&moved), "gained a head start of 30 s at step 2");
        let cause = Some(OverflowCause::WaitedTooLong);
        let callback = ContactEvent::BecameCallback { cause };
        assert_eq!(describe(&callback), "converted to a callback: maximum wait exceeded");
    }
}
