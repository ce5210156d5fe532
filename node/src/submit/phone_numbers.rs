//! Completes and screens customers' telephone numbers before a command is proposed.

use acd::Centre;
use acd::command::Command;
use acd::command::{CompletedNumber, Submission};
use acd::config::PhoneNumber;
use acd::features::campaigns::CampaignCommand;
use acd::limits::COMPLETED_NUMBERS_MAX;
use acd::text::Label;
use i18n::numbers::to_e164;

use crate::replica::ReplicaState;

/// Returns a copy of `submission` annotated with libphonenumber's E.164 form of each telephone
/// number for which the state machine's own rule would give a different result.
///
/// Returns `None` if the submission can be proposed as it is, which is the usual case.
pub(super) fn with_completed_numbers(
    state: &ReplicaState,
    submission: &Submission,
) -> Option<Submission> {
    // The view is released first: it holds up the state machine, and the first completion loads
    // libphonenumber's data.
    let copy = |centre: &Centre| {
        let (plan, texts) = centre.numbers_to_complete(submission)?;
        let texts =
            texts.into_iter().filter_map(|(text, source)| Some((Label::new(text).ok()?, source)));
        Some((plan.clone(), texts.take(COMPLETED_NUMBERS_MAX).collect::<Vec<_>>()))
    };
    let found = copy(state.view().centre());
    let mut numbers = Vec::new();
    if let Some((plan, texts)) = found {
        for (at, (written, source)) in texts.iter().enumerate() {
            if texts[..at].iter().any(|(earlier, _)| earlier == written) {
                continue;
            }
            let full = to_e164(&plan, written.as_str(), *source);
            if full != plan.in_full(written.as_str()) {
                let full = full.and_then(|full| PhoneNumber::new(&full).ok());
                numbers.push(CompletedNumber { written: written.clone(), full });
            }
        }
    }
    // This also discards numbers that a client has supplied.
    (numbers != submission.numbers).then(|| Submission { numbers, ..submission.clone() })
}

/// Returns a copy of `submission` annotated with the do-not-call lookup of the number that it may
/// cause to be dialled, or `None` if it can be proposed as it is.
pub(super) fn with_screening(state: &ReplicaState, submission: &Submission) -> Option<Submission> {
    let number = state.view().centre().number_to_screen(submission);
    let is_marketing =
        matches!(submission.command, Command::Campaign(CampaignCommand::Dial { .. }));
    let screening = number.map(|number| state.do_not_call_index().screen(&number, is_marketing));
    // This also discards a lookup that a client has supplied.
    (screening != submission.screening).then(|| Submission { screening, ..submission.clone() })
}
