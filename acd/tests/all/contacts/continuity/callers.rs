//! Callers in an IVR flow, and callers whom a connector turned away.

use acd::command::{ClusterCommand, ContactCommand};
use acd::features::continuity::{CallerReport, CallerState};
use acd::limits::OPEN_LINE_FOR;
use acd::record::Outcome;
use acd::time::Millis;

use super::rescue::rescuing_after;
use super::{call_from, centre, dial, number, rescue, serve_all};
use crate::cluster::islands::{connect_site, enable_island_mode, merge, partition};
use crate::contacts::histories::restore;
use crate::scene::*;

fn caller(id: &str, n: u64, state: CallerState) -> Box<CallerReport> {
    CallerReport::new(contact(id), call_from(id, &number(n)).attributes, state).into()
}

pub fn present(id: &str, n: u64) -> ContactCommand {
    ContactCommand::ReportCaller { report: caller(id, n, CallerState::Present) }
}

/// Reports the state of `call`, from customer 1 at Kyiv.
fn report(s: &mut Scene, state: CallerState) {
    s.apply_ok("edge-kyiv", ContactCommand::ReportCaller { report: caller("call", 1, state) });
}

fn live(s: &Scene) -> Vec<String> {
    s.centre.tables().contacts().map(|it| it.id.to_string()).collect()
}

pub fn erase(s: &mut Scene) {
    let customers = vec![proto::erased::hashed(7, &number(1))];
    s.apply_ok(
        "olena",
        ClusterCommand::Erase { key: 7, customers, recordings: vec![], contacts: vec![] },
    );
}

#[test]
fn ivr_caller_is_called_back_in_order_of_arrival() {
    let failures: [fn(&mut Scene); 2] =
        [|s| s.lose("kyiv"), |s| report(s, CallerState::Interrupted)];
    for fail in failures {
        let mut s = rescuing_after(seconds(5));
        report(&mut s, CallerState::Present);
        dial(&mut s, "later", 2, "lviv");
        restore(&mut s);
        assert_eq!(live(&s), ["later"]);
        assert!(s.centre.ivr_caller_sites().map(|site| site.as_str()).eq(["kyiv"]));
        fail(&mut s);
        assert_eq!(s.centre.ivr_caller_sites().count(), 0);
        report(&mut s, CallerState::Interrupted);
        s.advance(seconds(5));
        s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
        let served = serve_all(&mut s, "lesia");
        assert!(served[0].starts_with("call.ivr-") && served[1..] == ["later"], "{served:?}");
    }
}

#[test]
fn ended_or_expired_registration_leaves_nothing() {
    let endings: [fn(&mut Scene); 3] = [
        |s| report(s, CallerState::Left),
        |s| s.advance(OPEN_LINE_FOR),
        |s| {
            dial(s, "call", 1, "kyiv");
            report(s, CallerState::Present);
            s.hang_up("call", "kyiv");
        },
    ];
    for end in endings {
        let mut s = centre();
        report(&mut s, CallerState::Present);
        end(&mut s);
        s.lose("kyiv");
        assert_eq!(live(&s), [""; 0]);
    }
}

#[test]
fn surviving_ivr_call_cancels_its_rescue_each_time() {
    let mut s = rescuing_after(seconds(5));
    for _ in 0..2 {
        report(&mut s, CallerState::Present);
        s.detach("edge-kyiv", "kyiv");
        s.advance(seconds(5));
        assert_eq!(live(&s).len(), 1);
        s.attach("edge-kyiv", "kyiv");
    }
    dial(&mut s, "call", 1, "kyiv");
    assert_eq!(live(&s), ["call"]);
    assert_eq!(s.centre.queue(&queue("billing")).unwrap().metrics.today.lost, 0);
}

#[test]
fn ivr_caller_who_was_enqueued_on_an_island_is_not_called() {
    let mut s = centre();
    enable_island_mode(&mut s);
    report(&mut s, CallerState::Present);
    let mut island = partition(&mut s);
    rescue(&mut s, "kyiv");
    connect_site(&mut island, &[], &[]);
    assert_eq!(island.refused("edge-kyiv", present("other", 2)).code(), "cut-off");
    dial(&mut island, "call", 1, "kyiv");
    merge(&mut s, &mut island);
    assert_eq!(live(&s), ["call"]);
}

#[test]
fn ivr_caller_can_redial_early() {
    let mut s = centre();
    report(&mut s, CallerState::Present);
    dial(&mut s, "again", 1, "lviv");
    s.lose("kyiv");
    assert_eq!(live(&s), ["again"]);
}

#[test]
fn ivr_caller_whose_early_redial_has_ended_is_not_rescued() {
    let mut s = rescuing_after(seconds(5));
    report(&mut s, CallerState::Present);
    dial(&mut s, "again", 1, "lviv");
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    serve_all(&mut s, "lesia");
    s.lose("kyiv");
    assert_eq!(live(&s), [""; 0]);
}

#[test]
fn rescue_waits_while_the_redial_is_in_the_ivr() {
    let mut s = centre();
    dial(&mut s, "cut", 1, "kyiv");
    s.lose("kyiv");
    s.apply_ok("edge-dnipro", present("again", 1));
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    rescue(&mut s, "kyiv");
    assert_eq!(s.state("cut"), "scheduled");
    dial(&mut s, "again", 1, "dnipro");
    assert_eq!(live(&s), ["again"]);
}

#[test]
fn erased_ivr_caller_is_counted_but_not_called() {
    for is_renewed in [false, true] {
        let mut s = rescuing_after(seconds(5));
        report(&mut s, CallerState::Present);
        erase(&mut s);
        if is_renewed {
            report(&mut s, CallerState::Present);
        }
        s.lose("kyiv");
        let id = live(&s).remove(0);
        assert_eq!(s.contact(&id).attributes.value("from"), None);
        s.advance(Millis::minutes(5));
        assert_eq!(s.record(&id).outcome, Outcome::LostIngress);
    }
}

#[test]
fn turned_away_caller_is_recorded_once_with_the_real_times() {
    for is_erased in [false, true] {
        let mut s = centre();
        let (arrived, mut report) = (s.now, caller("call", 1, CallerState::TurnedAway));
        (report.duration, report.age) = (seconds(30), Millis::hours(2));
        s.advance(Millis(report.duration.0 + report.age.0));
        if is_erased {
            erase(&mut s);
        }
        for report in [report.clone(), report] {
            s.apply_ok("edge-kyiv", ContactCommand::ReportCaller { report });
        }
        let record = s.record("call");
        assert_eq!((record.arrived.0, record.closed.0), (arrived, arrived + 30_000));
        assert_eq!(record.attributes.value("from").is_none(), is_erased);
        assert_eq!(s.centre.queue(&queue("billing")).unwrap().metrics.today.lost, 1);
    }
}

#[test]
fn caller_who_leaves_a_flow_unserved_gets_one_record_from_level_7() {
    use acd::record::{LEFT_FLOW_ABANDONED, LEFT_FLOW_ATTRIBUTE, Record};
    use acd::report::Sums;
    use acd::roles::Role;
    for (level, ending, duration, expected) in [
        (7, Some(LEFT_FLOW_ABANDONED), 5, 1),
        // A misdial.
        (7, Some(LEFT_FLOW_ABANDONED), 4, 0),
        (7, Some("disconnected"), 4, 1),
        // The flow served the caller.
        (7, None, 30, 0),
        (6, Some(LEFT_FLOW_ABANDONED), 30, 0),
    ] {
        let mut s = Scene::at_level(level);
        let mut menu = queue_config("menu");
        menu.target.short_abandon = seconds(5);
        s.put_queue(menu);
        s.grant("edge-kyiv", &[Role::Ingress, Role::Gateway], Some("kyiv"));
        s.attach("edge-kyiv", "kyiv");
        s.advance(seconds(60));
        let mut report = caller("call", 1, CallerState::Left);
        (report.queue, report.duration) = (Some(queue("menu")), seconds(duration));
        if let Some(ending) = ending {
            report.attributes =
                report.attributes.with_prepended(LEFT_FLOW_ATTRIBUTE, ending).unwrap();
        }
        // The second report is a retry.
        for _ in 0..2 {
            s.apply_ok("edge-kyiv", ContactCommand::ReportCaller { report: report.clone() });
        }
        let mut count = 0;
        for record in &s.records {
            let Record::Contact(record) = record else { continue };
            assert_eq!(
                (record.contact.as_str(), record.outcome),
                ("call.flow", Outcome::Discarded)
            );
            assert_eq!(Sums::of(record), Sums::default());
            count += 1;
        }
        assert_eq!((count, live(&s).len()), (expected, 0), "{level}, {ending:?}, {duration} s");
    }
}

#[test]
fn hang_up_in_a_greeting_counts_once_from_level_7() {
    use acd::command::ConfigCommand;
    use acd::record::LEFT_GREETING_ATTRIBUTE;
    use acd::roles::Role;
    use acd::time::LogTime;
    // Offered, short abandons, and arrivals while closed.
    for (level, is_closed, expected) in
        [(7, false, (1, 1, 0)), (7, true, (1, 0, 1)), (6, false, (0, 0, 0))]
    {
        let mut s = Scene::at_level(level);
        let mut greeted = queue_config("greeted");
        greeted.target.short_abandon = seconds(5);
        s.put_queue(greeted);
        s.grant("edge-kyiv", &[Role::Ingress, Role::Gateway], Some("kyiv"));
        s.attach("edge-kyiv", "kyiv");
        s.advance(seconds(60));
        if is_closed {
            let (queue, until) = (queue("greeted"), LogTime(s.now + 60_000));
            let close = ConfigCommand::CloseQueue { queue, until, flush: false, expected: None };
            s.apply_ok("olena", close);
        }
        let mut report = caller("call", 1, CallerState::Left);
        (report.queue, report.duration) = (Some(queue("greeted")), seconds(20));
        report.attributes =
            report.attributes.with_prepended(LEFT_GREETING_ATTRIBUTE, "abandoned").unwrap();
        // The second report is a retry.
        for _ in 0..2 {
            s.apply_ok("edge-kyiv", ContactCommand::ReportCaller { report: report.clone() });
        }
        let today = &s.centre.queue(&queue("greeted")).unwrap().metrics.today;
        assert_eq!((today.offered, today.short_abandons, today.closed), expected, "{level}");
        assert!(live(&s).is_empty());
    }
}

#[test]
fn caller_reports_wait_for_the_upgrade() {
    assert_eq!(Scene::at_level(5).refused("desk", present("call", 1)).code(), "needs-upgrade");
}

#[test]
fn late_enqueue_of_a_rejected_caller_is_recorded_as_rejected() {
    use acd::event_history::{HistoryEvent, SimpleEvent};
    for (state, outcome) in [
        (CallerState::TurnedAway, Outcome::LostIngress),
        (CallerState::Abandoned, Outcome::Abandoned),
    ] {
        let mut s = centre();
        dial(&mut s, "call", 1, "kyiv");
        report(&mut s, state);
        s.hang_up("call", "kyiv");
        let record = s.record("call");
        assert_eq!(record.outcome, outcome);
        assert!(
            record.way.iter().any(|it| it.what == HistoryEvent::Plain(SimpleEvent::TurnedAway))
        );
    }
}
