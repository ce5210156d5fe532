//! Completes and screens customers' telephone numbers before a command is proposed.

use acd::Centre;
use acd::command::{CallPurpose, CompletedNumber, NumberKind, Screening, Submission};
use acd::config::PhoneNumber;
use acd::level;
use acd::limits::COMPLETED_NUMBERS_MAX;
use acd::text::Label;
use i18n::numbers::{classify, readings, to_e164};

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

/// Returns a copy of `submission` annotated with the lookups of the number that it may cause to be
/// dialled, or `None` if it can be proposed as it is.
pub(super) fn with_screening(state: &ReplicaState, submission: &Submission) -> Option<Submission> {
    let screening = screen(state, submission);
    // This also discards a lookup that a client has supplied.
    (screening != submission.screening).then(|| Submission { screening, ..submission.clone() })
}

fn screen(state: &ReplicaState, submission: &Submission) -> Option<Screening> {
    // The view is released first, as above.
    let (call, has_gate, recent) = {
        let view = state.view();
        let centre = view.centre();
        let call = centre.outbound_call(&submission.principal, &submission.command)?;
        (call, centre.version() >= level::OUTBOUND_GATE, centre.recent_do_not_call().clone())
    };
    let (index, is_marketing) = (state.do_not_call_index(), call.purpose == CallPurpose::Marketing);
    let mut dialled = classify(call.plan.as_ref(), &call.written);
    // Without a numbering plan, a national number is listed if any of its E.164 candidates is.
    if let Some(incomplete) = dialled.as_mut().filter(|it| it.kind == NumberKind::Incomplete)
        && let Some(listed) = readings(incomplete.number.as_str())
            .iter()
            .find(|it| index.check_call(it, &recent, is_marketing).listed)
        && let Ok(listed) = PhoneNumber::new(listed)
    {
        incomplete.number = listed;
    }
    let number = dialled.as_ref().map_or(call.written.as_str(), |it| it.number.as_str());
    let lookup = index.screen(number, is_marketing);
    Some(Screening { dialled: dialled.filter(|_| has_gate), ..lookup })
}
