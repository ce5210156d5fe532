//! Each test changes one fact of a correct run, and expects exactly the matching violations.

use serde_json::{Value, json};

use super::Guarantee::{self, Accounted, Counts, Once, Position, Prediction, Recovery, Rescued};
use super::{Evidence, check, compare_row};
use crate::layer3::ledger::{
    Call, Delivery, Ending, InjectedFault, Ledger, Line, Objection, Request, RequestChannel,
    Restore,
};
use crate::layer3::plan::Site::{self, Kyiv, Lviv};
use crate::layer3::reports::Reports;

const RESTORE: Restore = Restore {
    backup_ms: 190_000,
    backup_done_ms: 191_000,
    list_saved_ms: 220_000,
    lost_ms: 230_000,
    released_ms: 250_000,
};

struct Run {
    ledger: Ledger,
    reports: Reports,
}

/// Returns a call that was answered a second before its end if it is complete. Times are seconds.
fn call(site: Site, line: Line, [start, end]: [u64; 2], ending: Ending) -> Call {
    let answered_ms = (ending == Ending::Completed).then_some((end - 1) * 1_000);
    Call { answered_ms, ended_ms: end * 1_000, ending, ..Call::new(site, line, start * 1_000) }
}

fn push(list: &mut Value, item: Value) {
    list.as_array_mut().unwrap().push(item);
}

impl Run {
    /// Kyiv has no power from 100 to 130 s. One caller redials, and another is called back at 120 s.
    /// An e-mail and a campaign call follow at 200 s.
    fn correct() -> Self {
        let mut ledger = Ledger::default();
        let cut = call(Kyiv, Line::Expert, [95, 100], Ending::Cut);
        let served = |line, times| call(Lviv, line, times, Ending::Completed);
        ledger.customer("redialler").calls = vec![cut.clone(), served(Line::Expert, [103, 108])];
        ledger.customer("newcomer").calls = vec![served(Line::Expert, [101, 110])];
        ledger.customer("rescued").calls = vec![cut, served(Line::Outbound, [119, 121])];
        ledger.customer("prospect").calls = vec![served(Line::Outbound, [200, 202])];
        ledger.customer("prospect").is_in_campaign = true;
        let (channel, accepted_ms) = (RequestChannel::Mail, Some(200_000));
        ledger.customer("writer").request =
            Some(Request { channel, sent_ms: 200_000, accepted_ms });
        ledger.faults.push(InjectedFault {
            fault: "power-cut:kyiv:30".parse().unwrap(),
            started_ms: 100_000,
            repair_ms: 130_000,
            recovered_ms: 135_000,
            expert_ready_ms: Some(106_000),
        });
        let record = |id: &String| json!({ "contact": id, "customer": id, "answered_ms": 1 });
        let mut records: Vec<_> = ledger.customers.keys().map(record).collect();
        records.push(json!({ "contact": "cut", "customer": "redialler" }));
        let continuity = json!({
            "disruptions": [{
                "failures": [
                    { "site": "kyiv", "started_ms": 100_000, "recovery_time": { "value_ms": 20_000 } },
                ],
                "contacts": [
                    { "contact": "cut", "outcome": "redialled" },
                    { "contact": "rescued", "outcome": "called-back", "served_ms": 120_000 },
                ],
            }],
            "totals": { "contacts": 2 },
            "unknown_intervals": [{ "site": "kyiv", "from_ms": 100_000, "to_ms": 132_000 }],
        });
        let queues = json!({ "rows": [{ "id": "expert", "contacts": { "answered": 3 } }] });
        let closed = json!({ "contacts": records });
        let mut run =
            Self { ledger, reports: Reports { continuity, closed, queues, ..Reports::default() } };
        run.deliver(201, true);
        run.deliver(202, false);
        run
    }

    fn deliver(&mut self, second: u64, is_acknowledgement: bool) {
        let delivery = Delivery { at_ms: second * 1_000, id: "same".into(), is_acknowledgement };
        self.ledger.customer("writer").received.push(delivery);
    }

    fn ring(&mut self, id: &str, second: u64) {
        let call = call(Lviv, Line::Outbound, [second, second + 2], Ending::Completed);
        self.ledger.customer(id).calls.push(call);
    }

    fn object(&mut self, id: &str, second: u64, is_erasure: bool) {
        self.ledger.customer(id).objection =
            Some(Objection { is_erasure, confirmed_ms: second * 1_000 });
    }

    fn outage(&mut self) -> &mut Value {
        &mut self.reports.continuity["disruptions"][0]
    }

    fn set_answered(&mut self, count: u64) {
        self.reports.queues["rows"][0]["contacts"]["answered"] = json!(count);
    }

    #[track_caller]
    fn expect(&self, expected: &[Guarantee]) {
        let violations = check(&self.ledger, &self.reports);
        let mut broken: Vec<_> = violations.iter().map(|it| it.guarantee).collect();
        broken.dedup();
        assert_eq!(broken, expected, "{violations:#?}");
    }
}

#[track_caller]
fn expect_after(change: impl FnOnce(&mut Run), expected: &[Guarantee]) {
    let mut run = Run::correct();
    run.expect(&[]);
    change(&mut run);
    run.expect(expected);
}

/// Adds a matrix from `now_ms`, whose row for the power cut has the given weaknesses.
fn add_matrix(run: &mut Run, now_ms: u64, weaknesses: Value) {
    let row = json!({
        "kind": "site", "sites": ["kyiv"], "keeps_quorum": true, "callers_to_rescue": 0,
        "weaknesses": weaknesses,
    });
    let matrix = json!({ "freshness": { "now_ms": now_ms }, "failures": [row] });
    run.ledger.matrices.insert(100_000, matrix);
}

#[test]
fn served_queue_contradicts_only_an_earlier_matrix() {
    let unserved = || json!([{ "kind": "queue", "subject": "expert" }]);
    expect_after(|run| add_matrix(run, 99_000, json!([])), &[]);
    expect_after(|run| add_matrix(run, 99_000, unserved()), &[Prediction]);
    expect_after(|run| add_matrix(run, 101_000, unserved()), &[]);
}

#[test]
fn idle_queue_and_miscounted_callers_confirm_nothing() {
    let mut run = Run::correct();
    add_matrix(&mut run, 99_000, json!([]));
    let row = compare_row(&run.ledger, &run.ledger.faults[0]).unwrap();
    let evidence =
        |start| row.statements.iter().find(|(text, _)| text.starts_with(start)).unwrap().1;
    assert_eq!(["the quorum", "queue expert"].map(evidence), [Evidence::Confirmed; 2]);
    assert_eq!(["queue sales", "0 callers"].map(evidence), [Evidence::Unconfirmed; 2]);
}

#[test]
fn missing_reports_fail() {
    let violations = check(&Run::correct().ledger, &Reports::default());
    for guarantee in [Accounted, Counts, Recovery] {
        assert!(violations.iter().any(|it| it.guarantee == guarantee), "{guarantee:?}");
    }
}

#[test]
fn cut_caller_must_be_counted_listed_and_called_back() {
    for (start, expected) in [(96, &[Rescued, Accounted, Counts, Recovery][..]), (99, &[])] {
        let cut = call(Kyiv, Line::Ivr, [start, 100], Ending::Cut);
        expect_after(|run| run.ledger.customer("other").calls.push(cut), expected);
    }
}

#[test]
fn rejected_caller_counts_even_in_unknown_interval() {
    let mut run = Run::correct();
    run.ledger.customer("other").calls.push(call(
        Kyiv,
        Line::Support,
        [10, 25],
        Ending::Disconnected,
    ));
    run.expect(&[Accounted, Counts]);
    push(
        &mut run.reports.continuity["unknown_intervals"],
        json!({ "from_ms": 0, "to_ms": 50_000 }),
    );
    run.expect(&[Accounted, Counts]);
}

#[test]
fn caller_who_abandons_during_a_partition_must_be_listed() {
    for (site, expected) in [(Kyiv, &[Accounted][..]), (Lviv, &[])] {
        let mut run = Run::correct();
        run.ledger.faults[0].fault = "partition:kyiv:30".parse().unwrap();
        run.ledger.customer("other").calls.push(call(
            site,
            Line::Support,
            [101, 108],
            Ending::Abandoned,
        ));
        push(&mut run.reports.closed["contacts"], json!({ "customer": "other" }));
        run.expect(expected);
    }
}

#[test]
fn caller_held_by_the_dial_plan_counts_from_its_next_retry() {
    for (start, ended_ms, expected) in
        [(125, 134_999, &[][..]), (125, 135_000, &[Counts]), (133, 134_999, &[Counts])]
    {
        let mut run = Run::correct();
        run.outage()["failures"][0]["recovery_time"]["basis"] = json!("called-back");
        run.ledger.customer("newcomer").calls[0] =
            call(Kyiv, Line::Expert, [133, 135], Ending::Completed);
        let held =
            Call { ended_ms, ..call(Kyiv, Line::Support, [start, start], Ending::Abandoned) };
        run.ledger.customer("other").calls.push(held);
        run.expect(expected);
    }
}

#[test]
fn unanswered_mail_must_still_wait() {
    let mut run = Run::correct();
    run.ledger.customer("writer").received.pop();
    run.expect(&[Accounted]);
    run.reports.live.push(run.reports.closed["contacts"].as_array_mut().unwrap().remove(4));
    run.expect(&[]);
}

#[test]
fn request_that_is_never_accepted_fails() {
    let request = Request { channel: RequestChannel::Chat, sent_ms: 200_000, accepted_ms: None };
    expect_after(|run| run.ledger.customer("visitor").request = Some(request), &[Accounted]);
}

#[test]
fn only_an_outage_of_the_callers_site_excuses_a_long_wait() {
    for (site, times, expected) in [
        (Kyiv, [110, 150], &[][..]),
        (Kyiv, [110, 151], &[Recovery]),
        (Lviv, [110, 126], &[Recovery]),
        (Kyiv, [200, 216], &[Recovery]),
    ] {
        let call = call(site, Line::Ivr, times, Ending::Abandoned);
        expect_after(|run| run.ledger.customer("other").calls.push(call), expected);
    }
}

#[test]
fn island_must_answer_within_fifteen_seconds() {
    for (second, expected) in [(115, &[][..]), (116, &[Recovery])] {
        let mut run = Run::correct();
        run.ledger.faults[0].fault = "partition:kyiv:30".parse().unwrap();
        run.ledger.customer("newcomer").calls[0] =
            call(Kyiv, Line::Expert, [second, second + 1], Ending::Completed);
        run.outage()["failures"][0]["recovery_time"] = json!({ "value_ms": 15_000 });
        run.expect(expected);
    }
}

#[test]
fn overtaken_redial_and_idle_expert_fail() {
    expect_after(
        |run| run.ledger.customer("newcomer").calls[0].answered_ms = Some(106_500),
        &[Position],
    );
    expect_after(|run| run.ledger.faults[0].expert_ready_ms = Some(104_000), &[Position]);
    // A rescue callback occupies the expert until 108 s.
    let mut run = Run::correct();
    run.ledger.faults[0].expert_ready_ms = Some(104_000);
    let rescue = call(Lviv, Line::Outbound, [104, 108], Ending::Completed);
    run.ledger.customer("rescued").calls[1] = Call { answered_ms: Some(105_000), ..rescue };
    assert!(check(&run.ledger, &run.reports).iter().all(|it| it.guarantee != Position));
}

#[test]
fn contact_or_data_after_an_objection_fails() {
    expect_after(|run| run.object("prospect", 190, false), &[Guarantee::Objection]);
    expect_after(|run| run.object("prospect", 199, false), &[]);
    let mut run = Run::correct();
    run.object("writer", 210, true);
    run.expect(&[Guarantee::Objection]);
    run.reports.closed["contacts"][4] = json!({});
    run.expect(&[]);
    run.reports.messages = json!([{ "text": "Question from writer" }]);
    run.expect(&[Guarantee::Objection]);
}

#[test]
fn only_saved_objections_bind_after_a_restore() {
    for (second, expected) in [(210, &[Guarantee::Objection][..]), (225, &[])] {
        let mut run = Run::correct();
        run.ledger.restore = Some(RESTORE);
        run.object("prospect", second, false);
        run.ring("prospect", 260);
        run.expect(expected);
    }
}

#[test]
fn second_call_must_be_reported() {
    let mut run = Run::correct();
    run.ring("redialler", 118);
    run.set_answered(4);
    run.outage()["contacts"][0]["outcome"] = json!("called-back");
    run.expect(&[Once]);
    run.outage()["contacts"][0]["outcome"] = json!("called-despite-island");
    run.expect(&[]);
}

#[test]
fn restore_repeats_only_released_work() {
    expect_after(|run| run.deliver(260, false), &[Once]);
    for (second, is_acknowledgement, expected) in
        [(260, false, &[][..]), (240, false, &[Once]), (260, true, &[Once])]
    {
        let mut run = Run::correct();
        run.ledger.restore = Some(RESTORE);
        run.deliver(second, is_acknowledgement);
        run.expect(expected);
    }
    let mut run = Run::correct();
    run.ledger.restore = Some(RESTORE);
    run.ledger.customer("prospect").calls.clear();
    run.ring("prospect", 240);
    run.expect(&[Once]);
}

#[test]
fn wrong_counts_and_outcomes_fail() {
    for count in [2, 4] {
        expect_after(|run| run.set_answered(count), &[Counts]);
    }
    for customer in ["newcomer", "stranger"] {
        let record = json!({ "customer": customer });
        expect_after(|run| push(&mut run.reports.closed["contacts"], record), &[Counts]);
    }
    for outcome in ["redialled", "turned-away", "abandoned"] {
        expect_after(|run| run.outage()["contacts"][1]["outcome"] = json!(outcome), &[Counts]);
    }
    expect_after(|run| run.reports.closed["contacts"][0]["answered_ms"] = Value::Null, &[Counts]);
    expect_after(|run| run.reports.continuity["totals"]["contacts"] = json!(1), &[Counts]);
}

#[test]
fn recovery_time_must_agree_within_two_seconds() {
    for (value_ms, expected) in
        [(17_999, &[Recovery][..]), (18_000, &[]), (22_000, &[]), (22_001, &[Recovery])]
    {
        let time = json!({ "value_ms": value_ms });
        expect_after(|run| run.outage()["failures"][0]["recovery_time"] = time, expected);
    }
    expect_after(|run| run.outage()["failures"][0]["started_ms"] = json!(103_000), &[Recovery]);
    expect_after(|run| run.outage()["failures"] = json!([]), &[Recovery]);
}

#[test]
fn unknown_interval_must_match_the_outage() {
    for to_ms in [json!(110_000), Value::Null] {
        expect_after(
            |run| run.reports.continuity["unknown_intervals"][0]["to_ms"] = to_ms,
            &[Recovery],
        );
    }
}

#[test]
fn later_unknown_interval_is_not_attributed_to_the_outage() {
    let mut run = Run::correct();
    let from_ms = run.ledger.faults[0].recovered_ms + 100;
    let later = json!({ "from_ms": from_ms, "to_ms": from_ms + 5_000 });
    push(&mut run.reports.continuity["unknown_intervals"], later);
    run.expect(&[]);
}

#[test]
fn recovery_ends_at_the_event_that_the_report_names() {
    for (basis, value_ms, expected) in [
        ("called-back", 20_000, &[][..]),
        ("first-answer", 33_000, &[]),
        ("failover", 20_000, &[Recovery]),
    ] {
        let mut run = Run::correct();
        run.ledger.customer("other").calls.push(call(
            Kyiv,
            Line::Expert,
            [131, 134],
            Ending::Completed,
        ));
        push(&mut run.reports.closed["contacts"], json!({ "customer": "other", "answered_ms": 1 }));
        run.set_answered(4);
        run.outage()["failures"][0]["recovery_time"] =
            json!({ "basis": basis, "value_ms": value_ms });
        run.expect(expected);
    }
}

#[test]
fn pickup_and_rescue_are_separate_answers() {
    let mut run = Run::correct();
    run.ledger.pickups.push((99_900, "<sip:rescued@pbx>".into()));
    run.set_answered(4);
    run.expect(&[]);
    run.set_answered(5);
    run.expect(&[Counts]);
}
