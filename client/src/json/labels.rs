//! Human-readable labels shared by all clients.

use proto::api::v1::CountedAs;
use proto::stored::v1 as stored;
use stored::drill_plan::Scenario;
use stored::not_ready_reason::Reason;
use stored::site_state::State;

/// The outcomes of unserved customers for nodes up to release 0.1.6. Send them with
/// `ListRecordsRequest::ignore_outcomes`, so that newer nodes apply their own definition.
pub const CALL_BACK_OUTCOMES: [stored::Outcome; 3] =
    [stored::Outcome::Abandoned, stored::Outcome::LostIngress, stored::Outcome::Orphaned];

/// Converts the name of a stored enum value to a label: `OUTCOME_TURNED_AWAY_FULL` becomes
/// `turned-away-full`. A value from a newer release yields `unspecified`.
#[doc(alias = "enum_label")]
pub fn word(name: &str, kind: &str) -> String {
    let name = name.strip_prefix(kind).unwrap_or(name);
    name.trim_start_matches('_').to_ascii_lowercase().replace('_', "-")
}

/// Returns all values of a stored enum that this release knows.
pub fn all<T: TryFrom<i32>>() -> impl Iterator<Item = T> {
    (1..).map_while(|number| T::try_from(number).ok())
}

/// Returns the label of a review's kind, such as `low-csat`.
pub fn review_kind(kind: stored::ReviewKind) -> String {
    word(kind.as_str_name(), "REVIEW_KIND")
}

/// Returns the label of a review's status, such as `pending`.
pub fn review_status(status: stored::ReviewStatus) -> String {
    word(status.as_str_name(), "REVIEW_STATUS")
}

/// Returns the label of a call's side: `customer`, `agent`, or `mixed` in a mono recording.
pub fn speaker(speaker: stored::Speaker) -> &'static str {
    match speaker {
        stored::Speaker::Unspecified => "mixed",
        stored::Speaker::Customer => "customer",
        stored::Speaker::Agent => "agent",
    }
}

/// Returns the label of a transcription's progress: `none`, `pending`, `failed` or `ready`.
pub fn transcript_state(state: proto::api::v1::TranscriptState) -> &'static str {
    use proto::api::v1::TranscriptState;
    match state {
        TranscriptState::Unspecified => "none",
        TranscriptState::Pending => "pending",
        TranscriptState::Failed => "failed",
        TranscriptState::Ready => "ready",
    }
}

/// Returns the label of a site's state: `active`, `suspect`, `lost`, `returning`, `draining` or
/// `drained`, or `unknown` for a state from a newer release.
pub fn site_state(state: Option<&stored::SiteState>) -> &'static str {
    match state.and_then(|state| state.state.as_ref()) {
        Some(State::Active(_)) => "active",
        Some(State::Suspect(_)) => "suspect",
        Some(State::Lost(_)) => "lost",
        Some(State::Returning(_)) => "returning",
        Some(State::Draining(_)) => "draining",
        Some(State::Drained(_)) => "drained",
        None => "unknown",
    }
}

/// Returns the drilled site, or the first end of the drilled link.
pub fn drilled_site(drill: &stored::Drill) -> &str {
    let scenario = drill.plan.as_ref().and_then(|plan| plan.scenario.as_ref());
    match scenario {
        Some(Scenario::SiteLoss(loss)) => &loss.site,
        Some(Scenario::PbxLoss(loss)) => &loss.site,
        Some(Scenario::LinkLoss(loss)) => &loss.site,
        None => "",
    }
}

/// Returns the site that a drill partitions at `now_ms` and the drill's id, or `None` if the
/// simulated failure is over.
pub fn drilled_now(drill: &stored::Drill, now_ms: u64) -> Option<(&str, u64)> {
    let fails = drill.aborted.is_none() && drill.until_ms > now_ms;
    fails.then(|| (drilled_site(drill), drill.id))
}

/// Returns the kind of a not-ready reason and any text given by the agent or a supervisor. Returns
/// `None` for a reason from a newer release.
pub fn not_ready(reason: &stored::NotReadyReason) -> Option<(&'static str, Option<&str>)> {
    Some(match reason.reason.as_ref()? {
        Reason::LoggedIn(_) => ("logged-in", None),
        Reason::Rona(_) => ("rona", None),
        Reason::PhoneOff(_) => ("phone-off", None),
        Reason::OtherCall(_) => ("other-call", None),
        Reason::Said(text) => ("said", Some(text.as_str())),
        Reason::Supervisor(text) => ("supervisor", Some(text.as_str())),
    })
}

/// Returns the label of a report figure that supports drill-down, or `unknown` for a figure from a
/// newer release.
pub fn counted_as(figure: CountedAs) -> &'static str {
    match figure {
        CountedAs::Offered => "offered",
        CountedAs::Answered => "answered",
        CountedAs::AnsweredInTarget => "in-target",
        CountedAs::Abandoned => "abandoned",
        CountedAs::AbandonedInTarget => "abandoned-in-target",
        CountedAs::ShortAbandon => "short-abandon",
        CountedAs::Overflowed => "overflowed",
        CountedAs::Rejected => "rejected",
        CountedAs::Callback => "callback",
        CountedAs::Lost => "lost",
        CountedAs::Transferred => "transferred",
        CountedAs::Declined => "declined",
        CountedAs::Rona => "rang-in-vain",
        CountedAs::Handled => "handled",
        CountedAs::Repeat => "repeat",
        CountedAs::Called => "called",
        CountedAs::Reached => "reached",
        CountedAs::FirstContact => "first-contact",
        CountedAs::Resolved => "resolved",
        CountedAs::TooEarly => "too-early",
        CountedAs::UnknownCustomer => "unknown-customer",
        CountedAs::Unspecified => "unknown",
    }
}

/// Returns whether a report figure depends on the repeat-contact window.
pub fn depends_on_days(figure: CountedAs) -> bool {
    matches!(
        figure,
        CountedAs::Repeat
            | CountedAs::FirstContact
            | CountedAs::Resolved
            | CountedAs::TooEarly
            | CountedAs::UnknownCustomer
    )
}
