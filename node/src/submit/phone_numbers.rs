//! Completes and screens customers' telephone numbers before a command is proposed.

use std::collections::BTreeMap;

use acd::Centre;
use acd::command::{CallPurpose, CompletedNumber, NumberKind, OutboundCall, Screening, Submission};
use acd::config::PhoneNumber;
use acd::features::do_not_call::DoNotCallEntry;
use acd::level;
use acd::limits::COMPLETED_NUMBERS_MAX;
use acd::text::Label;
use dialler::do_not_call::DoNotCallIndex;
use i18n::numbers::{classify, readings, to_e164};
use proto::api::v1::CheckDoNotCallResponse;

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
    let screening =
        screen(state, |centre| centre.outbound_call(&submission.principal, &submission.command));
    // This also discards a lookup that a client has supplied.
    (screening != submission.screening).then(|| Submission { screening, ..submission.clone() })
}

/// Returns the do-not-call entry that forbids a call to `number`. A number without a country code
/// is listed if any of its E.164 candidates is.
pub(crate) fn find_listed(
    index: &DoNotCallIndex,
    recent: &BTreeMap<u64, DoNotCallEntry>,
    number: &str,
    is_marketing: bool,
) -> Option<CheckDoNotCallResponse> {
    let candidates = if number.starts_with('+') { vec![number.into()] } else { readings(number) };
    candidates.iter().map(|it| index.check_call(it, recent, is_marketing)).find(|it| it.listed)
}

/// Looks up the number of the call that `find_call` returns, if there is one.
pub(crate) fn screen(
    state: &ReplicaState,
    find_call: impl FnOnce(&Centre) -> Option<OutboundCall>,
) -> Option<Screening> {
    // The view is released first, as above.
    let (call, has_gate, recent, allowed, index) = {
        let view = state.view();
        let centre = view.centre();
        let call = find_call(centre)?;
        let has_gate = centre.version() >= level::OUTBOUND_GATE;
        // A lagging index may lack the hash key. If the list has assets, the state machine rejects
        // the stale lookup; otherwise a current index costs nothing to build.
        let index = state.do_not_call_index();
        let list = centre.do_not_call().filter(|it| !index.is_current(Some(it)));
        let current = list.and_then(|it| DoNotCallIndex::new(it.clone(), BTreeMap::new()).ok());
        let (recent, allowed) = (centre.recent_do_not_call(), centre.allowed_prefixes());
        (call, has_gate, recent.clone(), allowed.clone(), current.map_or(index, Into::into))
    };
    let is_marketing = call.purpose == CallPurpose::Marketing;
    let mut dialled = classify(call.plan.as_ref(), &call.written);
    // An allowed prefix may be the PBX's trunk access code, followed by a public number.
    let is_matched_by_digits = |kind: NumberKind, number: &str| {
        kind == NumberKind::Incomplete
            || kind == NumberKind::Impossible
                && call.purpose.is_screened()
                && allowed.covers(number)
    };
    if let Some(dialled) = &mut dialled
        && is_matched_by_digits(dialled.kind, dialled.number.as_str())
        && let Some(listed) = find_listed(&index, &recent, dialled.number.as_str(), is_marketing)
        && let Ok(listed) = PhoneNumber::new(&listed.number)
    {
        (dialled.number, dialled.kind) = (listed, NumberKind::Public);
    }
    let number = dialled.as_ref().map_or(call.written.as_str(), |it| it.number.as_str());
    let lookup = index.screen(number, is_marketing);
    Some(Screening { dialled: dialled.filter(|_| has_gate), ..lookup })
}
