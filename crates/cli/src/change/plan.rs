//! Plans: a change's preconditions and consequences, and how to check its outcome.

use i18n::tr;
use serde::Serialize;

use super::outcome::Outcome;
use crate::failure::{ErrorCode, Failure};
use crate::output::Printable;
use crate::text::sanitise;

#[derive(Clone, Debug, Serialize)]
pub(crate) struct Precondition {
    /// Whether the precondition holds.
    pub holds: bool,
    /// A description of the current state.
    pub text: String,
}

/// Formats preconditions and consequences for display.
pub(crate) fn format_outline(preconditions: &[Precondition], consequences: &[String]) -> String {
    let (ok, no) = (tr!("plan-check-ok"), tr!("plan-check-failed"));
    let width = ok.chars().count().max(no.chars().count());
    let mut text = String::new();
    let mut line =
        |word: &str, what: &str| text += &format!("  {word:width$}  {}\n", sanitise(what));
    for Precondition { holds, text } in preconditions {
        line(if *holds { ok } else { no }, text);
    }
    for what in consequences {
        line("→", what);
    }
    text
}

/// Returns a stale-plan failure if `expected` is set and differs from `revision`.
pub(crate) fn stale_plan(object: &str, revision: u64, expected: Option<u64>) -> Option<Failure> {
    expected.filter(|expected| *expected != revision).map(|expected| {
        Failure::new(
            ErrorCode::StalePlan,
            tr!("plan-revision-stale", object),
            tr!("plan-revision-stale-cause", revision, expected),
            tr!("plan-revision-stale-remedy"),
        )
    })
}

pub(crate) trait Plan: Serialize {
    /// Names the change and its target, such as `close billing`.
    fn name(&self) -> String;

    /// Returns the whole plan in human-readable form.
    fn text(&self) -> String;

    /// Returns the command that shows the current state, such as `quorumcall queue show billing`.
    fn inspect_command(&self) -> String;

    /// Returns a hint on how the output of [`inspect_command`](Self::inspect_command) reveals
    /// whether the change was made, such as ` has revision 3 as long as it was not`.
    fn success_hint(&self) -> String {
        String::new()
    }

    fn preconditions(&self) -> &[Precondition] {
        &[]
    }

    /// Returns the first failed precondition, if any.
    fn failed_precondition(&self) -> Option<Failure> {
        let first = self.preconditions().iter().find(|precondition| !precondition.holds)?;
        Some(Failure::new(
            ErrorCode::Precondition,
            tr!("plan-not-possible", name = self.name()),
            sanitise(&first.text).into_owned(),
            tr!("remedy-check-current-state", command = self.inspect_command()),
        ))
    }

    /// Returns the log time of the state that the plan is based on. If `None`, a conflict is not
    /// attributed to a user.
    fn planned_at_ms(&self) -> Option<u64> {
        None
    }

    /// Returns the message for a conflicting concurrent change, or `None` to use the rejection's
    /// own message.
    fn conflict_message(&self) -> Option<String> {
        Some(tr!("plan-concurrent-change", name = self.name()))
    }

    /// Describes what is uncertain if no reply arrives, such as `whether lviv was drained`.
    fn uncertainty(&self) -> String {
        tr!("plan-outcome-unknown", name = self.name())
    }

    /// Formats the outcome for display.
    fn format_outcome(&self, outcome: &Outcome) -> String {
        format!("{}: {}\n", sanitise(&self.name()), outcome.describe())
    }
}

/// A plan and its outcome.
#[derive(Debug, Serialize)]
pub(crate) struct PlanReport<P> {
    pub plan: P,
    pub outcome: Outcome,
}

impl<P: Plan> PlanReport<P> {
    /// Creates a report for a plan that has not been executed yet.
    pub(crate) fn planned(plan: P) -> Self {
        Self { plan, outcome: Outcome::planned() }
    }
}

impl<P: Plan> Printable for PlanReport<P> {
    fn table(&self) -> String {
        self.plan.format_outcome(&self.outcome)
    }
}
