//! The causes of unanswered calls, suspensions, and the reset of rows.

use acd::report::Sums;
use proto::stored::v1::{DialCause, DialFault};

use super::*;
use crate::state_machine::snapshots::restored;

const NOT_FOUND: DialCause =
    DialCause { sip_status: 404, q850_cause: 1, fault: DialFault::Number as i32 };

fn reject(s: &mut Scene, row: u32) -> String {
    reject_with(s, row, BridgeFailure::CustomerWrongNumber, NOT_FOUND)
}

pub(super) fn reject_with(
    s: &mut Scene,
    row: u32,
    failure: BridgeFailure,
    cause: DialCause,
) -> String {
    let call = dial(s, row, false);
    s.accept(&call);
    let (contact, token) = (contact(&call), Some(s.token(&call)));
    s.apply_ok("edge-kyiv", CampaignCommand::ReportDial { contact, token, failure, cause });
    call
}

#[test]
fn suspended_site_returns_its_rows_and_makes_only_probes() {
    for mode in [DialMode::Preview, DialMode::Progressive] {
        let mut s = scene(mode);
        for at in 0..5 {
            reject(&mut s, at);
        }
        s.centre = restored(&s.centre);
        assert!((0..5).all(|at| row(&s, at) == (RowResult::Deferred, 0)));
        for (at, connector, suspensions) in [(5, "edge-lviv", 1), (6, "edge-kyiv", 0)] {
            let call = dial(&mut s, at, false);
            assert_eq!(s.contact(&call).ingress.as_str(), connector);
            s.connect(&call);
            assert_eq!(campaign(&s).suspensions().count(), suspensions);
            s.complete(&call);
            s.advance(seconds(15));
        }
    }
}

#[test]
fn one_number_out_of_order_does_not_stop_its_site() {
    let mut s = scene(DialMode::Progressive);
    let cause = DialCause { sip_status: 502, q850_cause: 27, ..NOT_FOUND };
    reject_with(&mut s, 0, BridgeFailure::NoLine, cause);
    let next = dial(&mut s, 1, false);
    assert_eq!(s.contact(&next).ingress.as_str(), "edge-kyiv");
}

#[test]
fn cause_is_recorded_until_the_row_is_reset() {
    let mut s = scene(DialMode::Progressive);
    let call = reject(&mut s, 2_000);
    let codes = ["dial.sip_status", "dial.q850_cause"]
        .map(|it| s.record(&call).attributes.value(it).unwrap());
    assert_eq!(codes, ["404", "1"]);
    s.centre = restored(&s.centre);
    assert_eq!(
        (row(&s, 2_000), campaign(&s).progress.cause(2_000)),
        ((RowResult::InvalidNumber, 1), Some(NOT_FOUND))
    );

    let reset = |result| CampaignCommand::ResetRows { campaign: id(), result };
    for result in
        [RowResult::DoNotCall, RowResult::Erased, RowResult::InProgress, RowResult::Reached]
    {
        assert_eq!(s.refused("olena", reset(result)).code(), "invalid-config");
    }
    assert_eq!(Scene::at_level(5).refused("olena", reset(RowResult::Busy)).code(), "needs-upgrade");
    s.apply_ok("olena", reset(RowResult::InvalidNumber));
    assert_eq!(
        (row(&s, 2_000), campaign(&s).progress.cause(2_000)),
        ((RowResult::Pending, 0), None)
    );
    reject(&mut s, 2_000);
    s.apply_ok("olena", reset(RowResult::InvalidNumber));
    assert_eq!(dial_error(&mut s, 2_000, false), "dial-rejected", "the daily limit is 2");
}

#[test]
fn queue_counts_the_calls_that_were_dialled() {
    let mut s = scene(DialMode::Predictive);
    for at in 0..20 {
        let call = dial(&mut s, at, false);
        s.bridge(&call);
        s.complete(&call);
    }
    for at in 20..23 {
        let (contact, failure) =
            (contact(&dial(&mut s, at, true)), Some(BridgeFailure::CustomerBusy));
        s.apply_ok("edge-kyiv", CampaignCommand::ReportLine { contact, failure });
    }
    let undialled = dial(&mut s, 23, false);
    fail(&mut s, &undialled, BridgeFailure::AgentNoAnswer);
    let counted = s.centre.queue(&queue("sales")).unwrap().outgoing.as_ref().unwrap().today;
    assert_eq!((counted.calls, counted.reached), (23, 20));
}

#[test]
fn report_counts_an_unanswered_predictive_call() {
    let mut s = scene(DialMode::Predictive);
    for at in 0..20 {
        let call = dial(&mut s, at, false);
        s.bridge(&call);
        s.complete(&call);
    }
    let call = dial(&mut s, 20, true);
    let (contact, failure) = (contact(&call), Some(BridgeFailure::CustomerBusy));
    s.apply_ok("edge-kyiv", CampaignCommand::ReportLine { contact, failure });
    let counted = Sums::of(s.record(&call)).outgoing;
    assert_eq!((counted.calls, counted.reached), (1, 0));
}

#[test]
fn run_of_busy_responses_costs_no_attempt_and_suspends_when_long() {
    let mut s = scene(DialMode::Progressive);
    for at in 0..40 {
        assert_eq!(campaign(&s).suspensions().count(), 0);
        let fault = if at < 4 { DialFault::Number } else { DialFault::Run };
        let cause = DialCause { sip_status: 486, q850_cause: 17, fault: fault.into() };
        reject_with(&mut s, at, BridgeFailure::CustomerBusy, cause);
        let expected = if at < 4 { (RowResult::Busy, 1) } else { (RowResult::Deferred, 0) };
        assert!((0..=at).all(|it| row(&s, it) == expected), "{at}");
    }
    assert_eq!(campaign(&s).suspensions().count(), 1);
}

#[test]
fn congestion_with_a_busy_status_suspends_like_any_carrier_fault() {
    let mut s = scene(DialMode::Progressive);
    let cause = DialCause { sip_status: 486, q850_cause: 34, fault: DialFault::Carrier.into() };
    for at in 0..5 {
        reject_with(&mut s, at, BridgeFailure::NoLine, cause);
    }
    assert_eq!(campaign(&s).suspensions().count(), 1);
}

#[test]
fn callback_that_completes_a_run_returns_the_rows_of_campaigns() {
    let mut s = scene(DialMode::Progressive);
    reject(&mut s, 0);
    let request = CampaignCommand::RequestCallback {
        contact: contact("web"),
        queue: queue("sales"),
        number: number(9),
        at: None,
        site: None,
        skills: Vec::new(),
        attributes: Attributes::default(),
    };
    s.apply_ok("edge-kyiv", request);
    s.accept("web");
    let (contact, token, failure) = (contact("web"), Some(s.token("web")), BridgeFailure::NoLine);
    let cause = DialCause { fault: DialFault::Run.into(), ..NOT_FOUND };
    s.apply_ok("edge-kyiv", CampaignCommand::ReportDial { contact, token, failure, cause });
    assert_eq!(row(&s, 0), (RowResult::Deferred, 0));
}
