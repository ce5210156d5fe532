//! Tests of queue closures against an in-process node.

use acd::channel::{Channel, Channels};
use acd::command::{Command, ConfigCommand, ContactCommand, Enqueue};
use acd::config::{Overflow, QueueConfig};
use acd::ids::{ContactId, NodeId, QueueId};
use acd::text::Label;
use acd::time::{LogTime, Millis};
use i18n::Language;
use proto::api::v1 as api;
use test_node::{ADMIN, Fault, TestNode, principal, wall_time};

use crate::commands::tests::assert_documented;
use crate::testing::RunCli;

const CLOSE: [&str; 5] = ["queue", "close", "billing", "--for", "2h"];
const CONSENT_ARGS: [&str; 3] = ["--reason", "fire drill", "--yes"];

fn closed_until(node: &TestNode) -> Option<LogTime> {
    let inside = node.state();
    let queue = inside.centre.queue(&QueueId::new("billing").expect("a slug")).expect("there");
    queue.closure.map(|closure| closure.until)
}

#[test]
fn closure_keeps_positions_of_waiting_contacts() {
    let node = TestNode::with_live_work();
    let output = node.run(&[&CLOSE[..], &CONSENT_ARGS].concat()).assert_ok();
    for part in [
        "plan: close billing\n",
        "closed until ",
        "new contacts are REJECTED",
        "1 waiting contact keeps its position",
        "agents keep their current contacts",
        "close billing: done, revision 2",
    ] {
        assert!(output.out.contains(part), "{part}: {}", output.out);
    }
    let until = closed_until(&node).expect("closed");
    let left = until.since(wall_time());
    assert!(left > Millis::minutes(119) && left <= Millis::hours(2), "{left:?}");
    assert_eq!(node.state().centre.counts().0, 3, "no contact is rejected");

    node.refresh_dashboard();
    let json = node.run(&["queue", "reopen", "billing", "--yes", "-o", "json"]).assert_ok().json();
    assert_documented(&json);
    assert_eq!(
        (&json["plan"]["action"], &json["outcome"]["outcome"]),
        (&"reopen".into(), &"done".into())
    );
    assert_eq!(closed_until(&node), None);
    node.refresh_dashboard();
    let again = node.run(&["queue", "reopen", "billing", "--yes"]);
    assert_eq!(again.error(), "E-PRECONDITION");
    assert!(again.out.contains("NO  the queue has not been closed manually"), "{}", again.out);
}

#[test]
fn plan_warns_when_overflow_target_is_closed() {
    let node = TestNode::with_live_work();
    let [billing, sales] = ["billing", "sales"].map(|id| QueueId::new(id).expect("a slug"));
    let mut config = QueueConfig::new(sales, Label::new("Sales").expect("a label"));
    config.closed = Overflow::Queue(billing);
    node.state().must_apply(ADMIN, ConfigCommand::PutQueue { config, expected: None });
    let tells = |args: &[&str], expected: &str| {
        node.refresh_dashboard();
        let out = node.run(args).assert_ok().out;
        assert!(out.contains(expected), "{expected}: {out}");
    };
    let close_sales = [&["queue", "close", "sales", "--for", "1h"][..], &CONSENT_ARGS].concat();
    tells(&close_sales, "new contacts overflow to billing");
    tells(&[&CLOSE[..], &CONSENT_ARGS].concat(), "sales: new contacts are REJECTED");
    tells(&close_sales, "new contacts are REJECTED");
    tells(&["queue", "reopen", "billing", "--yes"], "sales: new contacts overflow to billing");
}

#[test]
fn plan_is_localised() {
    let node = TestNode::with_live_work();
    let plan = || node.run(&[&CLOSE[..], &["--dry-run"]].concat()).assert_ok().out;
    let ukrainian = Language::Ukrainian.scope(plan);
    assert!(ukrainian.starts_with("план: закрити billing\n"), "{ukrainian}");
    assert!(ukrainian.contains("1 звернення чекає і збереже своє місце"), "{ukrainian}");
}

#[test]
fn flush_rejects_waiting_contacts() {
    let node = TestNode::with_live_work();
    let flush = [&CLOSE[..], &["--flush"]].concat();
    let plan = node.run(&[&flush[..], &["--dry-run", "-o", "json"]].concat()).assert_ok().json();
    assert_documented(&plan);
    assert_eq!(
        (&plan["plan"]["flush"], &plan["plan"]["impact"]["waiting"]),
        (&true.into(), &1.into())
    );
    assert_eq!(node.sent_commands(), []);
    let output = node.run(&[&flush[..], &CONSENT_ARGS].concat()).assert_ok();
    assert!(output.out.contains("1 contact is REJECTED"), "{}", output.out);
    assert_eq!(node.state().centre.counts().0, 2, "contacts offered to agents remain");
}

/// Checks that a callback, which stays in a flushed queue, is not counted as rejected. The other
/// callers are rejected because their ingress is disconnected.
#[test]
fn callbacks_are_not_counted_as_rejected() {
    let node = TestNode::with_live_work();
    let billing = QueueId::new("billing").expect("a slug");
    let mut inside = node.state();
    let mut config = QueueConfig::new(billing.clone(), Label::new("Billing").expect("a label"));
    config.channels = Channels::of(&[Channel::Voice, Channel::Callback]);
    inside.must_apply(ADMIN, ConfigCommand::PutQueue { config, expected: None });
    let callback = ContactId::new("callback").expect("a valid ID");
    let callback = Enqueue::new(callback, billing, Channel::Callback);
    inside.must_apply("edge", ContactCommand::Enqueue(callback));
    let (ingress, at) = (principal("edge"), NodeId(1));
    inside.must_apply("node-1", ContactCommand::Attach { ingress: ingress.clone(), node: at });
    inside.must_apply("node-1", ContactCommand::Detach { ingress, node: at });
    drop(inside);
    node.refresh_dashboard();
    let output = node.run(&[&CLOSE[..], &["--flush"], &CONSENT_ARGS].concat()).assert_ok();
    assert!(output.out.contains("3 contacts are REJECTED"), "{}", output.out);
    assert_eq!(node.state().centre.counts().0, 1, "the callback stays");
}

#[test]
fn closure_ends_at_given_time() {
    let node = TestNode::with_live_work();
    let at = wall_time().0 / 1_000 * 1_000 + 3_600_000;
    let text = jiff::Timestamp::from_millisecond(at as i64).expect("a time").to_string();
    let until = ["queue", "close", "billing", "--until", &text];
    node.run(&[&until[..], &CONSENT_ARGS].concat()).assert_ok();
    assert_eq!(closed_until(&node), Some(LogTime(at)));
    let passed = ["queue", "close", "billing", "--until", "2001-01-01T00:00:00Z"];
    assert_eq!(node.run(&[&passed[..], &CONSENT_ARGS].concat()).error(), "E-PRECONDITION");
}

#[test]
fn time_of_day_uses_centre_zone_with_older_nodes() {
    let node = TestNode::with_live_work();
    // Nodes of the previous release report the time zone only in the cluster status.
    let time_zone = "Europe/Kyiv".to_owned();
    node.state().canned.cluster = Some(api::ClusterStatus { time_zone, ..Default::default() });
    let until = ["queue", "close", "billing", "--until", "12:00"];
    node.run(&[&until[..], &CONSENT_ARGS].concat()).assert_ok();
    let until = closed_until(&node).expect("closed").0;
    let until = jiff::Timestamp::from_millisecond(until as i64).expect("a time");
    let local = until.to_zoned_datetime(
        jiff::tz::TimeZone::get("Europe/Kyiv").expect("the time zone is built in"),
    );
    assert_eq!((local.hour(), local.minute()), (12, 0));
}

#[test]
fn stale_plan_closes_nothing() {
    let node = TestNode::with_live_work();
    let late = node.run(&[&CLOSE[..], &CONSENT_ARGS, &["--expected", "7"]].concat());
    assert_eq!(late.error(), "E-STALE-PLAN");
    assert!(late.err.contains("current revision is 1, not 7"), "{}", late.err);
    assert_eq!(node.sent_commands(), []);
    // Another operator changes the queue before the dashboard snapshots show it.
    let reopen = ConfigCommand::CloseQueue {
        queue: QueueId::new("billing").expect("a slug"),
        until: wall_time().plus(Millis::hours(1)),
        flush: false,
        expected: None,
    };
    node.state().configure(Command::Config(reopen)).expect("closed");
    let output = node.run(&[&CLOSE[..], &CONSENT_ARGS].concat());
    assert_eq!(output.error(), "E-STALE-PLAN");
    assert!(output.err.contains("quorumcall queue show billing"), "{}", output.err);
}

#[test]
fn missing_queue_and_unknown_outcome_are_reported() {
    let node = TestNode::with_live_work();
    let nothing = ["queue", "close", "nothing", "--for", "2h"];
    assert_eq!(node.run(&nothing).error(), "E-NOT-FOUND");
    node.state().fault = Fault::UnknownOutcome;
    let output = node.run(&[&CLOSE[..], &CONSENT_ARGS, &["--timeout", "300ms"]].concat());
    assert_eq!(output.error(), "E-OUTCOME-UNKNOWN");
    assert!(output.err.contains("`quorumcall audit list --request "), "{}", output.err);
}
