//! Tests of queue closures against an in-process node.

use acd::channel::{Channel, Channels};
use acd::command::{Command, ConfigCommand, ContactCommand, Enqueue};
use acd::config::{Overflow, QueueConfig};
use acd::ids::{ContactId, NodeId, QueueId};
use acd::text::Label;
use acd::time::{LogTime, Millis};
use language::Language;
use proto::api::v1 as api;

use crate::cli::tests::is_documented;
use crate::testing::{ADMIN, Fault, Node, principal, wall_time};

const CLOSE: [&str; 5] = ["queue", "close", "billing", "--for", "2h"];
const AGREED: [&str; 3] = ["--reason", "fire drill", "--yes"];

fn closed_until(node: &Node) -> Option<LogTime> {
    let inside = node.inside();
    let queue = inside.centre.queue(&QueueId::new("billing").expect("a slug")).expect("there");
    queue.closure.map(|closure| closure.until)
}

#[test]
fn closure_keeps_positions_of_waiting_contacts() {
    let node = Node::at_work();
    let ran = node.run(&[&CLOSE[..], &AGREED].concat()).ok();
    for part in [
        "plan: close billing\n",
        "closed until ",
        "new contacts are REJECTED",
        "1 waiting contact keeps its position",
        "agents keep their current contacts",
        "close billing: done, revision 2",
    ] {
        assert!(ran.out.contains(part), "{part}: {}", ran.out);
    }
    let until = closed_until(&node).expect("closed");
    let left = until.since(wall_time());
    assert!(left > Millis::minutes(119) && left <= Millis::hours(2), "{left:?}");
    assert_eq!(node.inside().centre.counts().0, 3, "no contact is rejected");

    node.show();
    let json = node.run(&["queue", "reopen", "billing", "--yes", "-o", "json"]).ok().json();
    is_documented(&json);
    assert_eq!(
        (&json["plan"]["action"], &json["outcome"]["outcome"]),
        (&"reopen".into(), &"done".into())
    );
    assert_eq!(closed_until(&node), None);
    node.show();
    let again = node.run(&["queue", "reopen", "billing", "--yes"]);
    assert_eq!(again.error(), "E-PRECONDITION");
    assert!(again.out.contains("NO  the queue has not been closed manually"), "{}", again.out);
}

#[test]
fn plan_warns_when_overflow_target_is_closed() {
    let node = Node::at_work();
    let [billing, sales] = ["billing", "sales"].map(|id| QueueId::new(id).expect("a slug"));
    let mut config = QueueConfig::new(sales, Label::new("Sales").expect("a label"));
    config.closed = Overflow::Queue(billing);
    node.inside().must(ADMIN, ConfigCommand::PutQueue { config, expected: None });
    let tells = |args: &[&str], words: &str| {
        node.show();
        let out = node.run(args).ok().out;
        assert!(out.contains(words), "{words}: {out}");
    };
    let close_sales = [&["queue", "close", "sales", "--for", "1h"][..], &AGREED].concat();
    tells(&close_sales, "new contacts overflow to billing");
    tells(&[&CLOSE[..], &AGREED].concat(), "sales: new contacts are REJECTED");
    tells(&close_sales, "new contacts are REJECTED");
    tells(&["queue", "reopen", "billing", "--yes"], "sales: new contacts overflow to billing");
}

#[test]
fn plan_is_localised() {
    let node = Node::at_work();
    let plan = || node.run(&[&CLOSE[..], &["--dry-run"]].concat()).ok().out;
    let ukrainian = Language::Ukrainian.within(plan);
    assert!(ukrainian.starts_with("план: закрити billing\n"), "{ukrainian}");
    assert!(ukrainian.contains("1 звернення чекає і збереже своє місце"), "{ukrainian}");
}

#[test]
fn flush_rejects_waiting_contacts() {
    let node = Node::at_work();
    let flush = [&CLOSE[..], &["--flush"]].concat();
    let plan = node.run(&[&flush[..], &["--dry-run", "-o", "json"]].concat()).ok().json();
    is_documented(&plan);
    assert_eq!(
        (&plan["plan"]["flush"], &plan["plan"]["impact"]["waiting"]),
        (&true.into(), &1.into())
    );
    assert_eq!(node.sent(), []);
    let ran = node.run(&[&flush[..], &AGREED].concat()).ok();
    assert!(ran.out.contains("1 contact is REJECTED"), "{}", ran.out);
    assert_eq!(node.inside().centre.counts().0, 2, "contacts offered to agents remain");
}

/// The ingress is gone, and with it the other callers' channels.
#[test]
fn callbacks_are_not_counted_as_rejected() {
    let node = Node::at_work();
    let billing = QueueId::new("billing").expect("a slug");
    let mut inside = node.inside();
    let mut config = QueueConfig::new(billing.clone(), Label::new("Billing").expect("a label"));
    config.channels = Channels::of(&[Channel::Voice, Channel::Callback]);
    inside.must(ADMIN, ConfigCommand::PutQueue { config, expected: None });
    let callback = ContactId::new("callback").expect("a valid ID");
    let callback = Enqueue::new(callback, billing, Channel::Callback);
    inside.must("edge", ContactCommand::Enqueue(callback));
    let (ingress, at) = (principal("edge"), NodeId(1));
    inside.must("node-1", ContactCommand::Attach { ingress: ingress.clone(), node: at });
    inside.must("node-1", ContactCommand::Detach { ingress, node: at });
    drop(inside);
    node.show();
    let ran = node.run(&[&CLOSE[..], &["--flush"], &AGREED].concat()).ok();
    assert!(ran.out.contains("3 contacts are REJECTED"), "{}", ran.out);
    assert_eq!(node.inside().centre.counts().0, 1, "the callback stays");
}

#[test]
fn closure_ends_at_given_time() {
    let node = Node::at_work();
    let at = wall_time().0 / 1_000 * 1_000 + 3_600_000;
    let text = jiff::Timestamp::from_millisecond(at as i64).expect("a time").to_string();
    let until = ["queue", "close", "billing", "--until", &text];
    node.run(&[&until[..], &AGREED].concat()).ok();
    assert_eq!(closed_until(&node), Some(LogTime(at)));
    let passed = ["queue", "close", "billing", "--until", "2001-01-01T00:00:00Z"];
    assert_eq!(node.run(&[&passed[..], &AGREED].concat()).error(), "E-PRECONDITION");
}

#[test]
fn time_of_day_uses_centre_zone_with_older_nodes() {
    let node = Node::at_work();
    // Nodes of the previous release report the time zone only in the cluster status.
    let time_zone = "Europe/Kyiv".to_owned();
    node.inside().boards.cluster = Some(api::ClusterStatus { time_zone, ..Default::default() });
    let until = ["queue", "close", "billing", "--until", "12:00"];
    node.run(&[&until[..], &AGREED].concat()).ok();
    let until = closed_until(&node).expect("closed").0;
    let until = jiff::Timestamp::from_millisecond(until as i64).expect("a time");
    let there =
        until.to_zoned(jiff::tz::TimeZone::get("Europe/Kyiv").expect("the time zone is built in"));
    assert_eq!((there.hour(), there.minute()), (12, 0));
}

#[test]
fn stale_plan_closes_nothing() {
    let node = Node::at_work();
    let late = node.run(&[&CLOSE[..], &AGREED, &["--expected", "7"]].concat());
    assert_eq!(late.error(), "E-STALE-PLAN");
    assert!(late.err.contains("current revision is 1, not 7"), "{}", late.err);
    assert_eq!(node.sent(), []);
    // Another operator changes the queue before the dashboard snapshots show it.
    let reopen = ConfigCommand::CloseQueue {
        queue: QueueId::new("billing").expect("a slug"),
        until: wall_time().plus(Millis::hours(1)),
        flush: false,
        expected: None,
    };
    node.inside().configure(Command::Config(reopen)).expect("closed");
    let ran = node.run(&[&CLOSE[..], &AGREED].concat());
    assert_eq!(ran.error(), "E-STALE-PLAN");
    assert!(ran.err.contains("quorumcall queue show billing"), "{}", ran.err);
}

#[test]
fn missing_queue_and_unknown_outcome_are_reported() {
    let node = Node::at_work();
    let nothing = ["queue", "close", "nothing", "--for", "2h"];
    assert_eq!(node.run(&nothing).error(), "E-NOT-FOUND");
    node.inside().fault = Fault::Unsure;
    let ran = node.run(&[&CLOSE[..], &AGREED, &["--timeout", "300ms"]].concat());
    assert_eq!(ran.error(), "E-OUTCOME-UNKNOWN");
    assert!(ran.err.contains("`quorumcall audit list --request "), "{}", ran.err);
}
