//! Rescues without a lost site, duplicate callbacks and the do-not-call list.

use acd::channel::Channel;
use acd::command::{ContactCommand, Enqueue};
use acd::event_history::{HistoryEvent, SimpleEvent};
use acd::features::do_not_call::{DoNotCallCommand, hash_number};
use acd::features::restores::RestoreCommand;
use acd::ids::{ImportId, Revision};
use acd::limits::RESCUE_GRACE;
use acd::record::Outcome;
use acd::reply::Verdict;
use acd::time::Millis;

use super::rescue::{never_rescuing, rescuing_after};
use super::{call_from, centre, dial, has_event, number, rescue, serve_all};
use crate::cluster::recovery::recovered;
use crate::contacts::histories::restore;
use crate::scene::*;

fn interrupt(s: &mut Scene, id: &str) {
    s.apply_ok("edge-kyiv", ContactCommand::Interrupted { contact: contact(id) });
}

fn is_rescued(s: &Scene, id: &str) -> bool {
    s.contact(id).callback().rescued
}

fn reboot(s: &mut Scene) {
    s.lose("kyiv");
    s.advance(seconds(10));
    s.caught_up("kyiv");
    s.attach("edge-kyiv", "kyiv");
    s.log_in("anna", "kyiv");
    interrupt(s, "talking");
    interrupt(s, "waiting");
}

fn add_two_callers(s: &mut Scene) {
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    dial(s, "talking", 1, "kyiv");
    s.connect("talking");
    dial(s, "waiting", 2, "kyiv");
}

#[test]
fn rescue_is_timed_from_the_interruption_in_every_failure() {
    let failures: [fn(&mut Scene); 4] = [
        reboot,
        |s| s.detach("edge-kyiv", "kyiv"),
        |s| ["talking", "waiting"].into_iter().for_each(|id| interrupt(s, id)),
        |s| {
            reboot(s);
            s.lose("kyiv");
        },
    ];
    for (n, fail) in failures.into_iter().enumerate() {
        // Longer than `stranded_for` and `orphan_after`.
        let delay = Millis::minutes(20);
        let mut s = rescuing_after(delay);
        add_two_callers(&mut s);
        let due = s.now + delay.0;
        fail(&mut s);
        s.advance(Millis(due - s.now - 1));
        restore(&mut s);
        assert!(!is_rescued(&s, "talking") && !is_rescued(&s, "waiting"), "failure {n}");
        s.advance(Millis(1));
        assert!(is_rescued(&s, "talking") && is_rescued(&s, "waiting"), "failure {n}");
    }
}

#[test]
fn claim_cancels_the_rescue_and_a_later_loss_starts_anew() {
    let mut s = rescuing_after(seconds(60));
    dial(&mut s, "cut", 1, "kyiv");
    s.detach("edge-kyiv", "kyiv");
    s.attach("edge-kyiv", "kyiv");
    s.reattach("edge-kyiv", &["cut"]);
    s.advance(seconds(50));
    s.detach("edge-kyiv", "kyiv");
    s.advance(seconds(59));
    assert!(!is_rescued(&s, "cut"));
    s.advance(seconds(1));
    assert!(is_rescued(&s, "cut"));
}

#[test]
fn operator_rescues_the_callers_of_a_rebooted_site() {
    let mut s = never_rescuing();
    add_two_callers(&mut s);
    reboot(&mut s);
    s.advance(Millis::minutes(30));
    assert!(!is_rescued(&s, "waiting"), "the site has opted out");
    dial(&mut s, "new", 3, "kyiv");
    rescue(&mut s, "kyiv");
    assert_eq!(["talking", "waiting", "new"].map(|id| is_rescued(&s, id)), [true, true, false]);
    assert_eq!(s.site_state("kyiv"), "active");
}

#[test]
fn only_connector_cancels_the_rescue_only_with_the_original_call() {
    for has_call in [false, true] {
        let mut s = rescuing_after(seconds(5));
        dial(&mut s, "cut", 1, "kyiv");
        for site in ["kyiv", "lviv", "dnipro"] {
            s.detach(&format!("edge-{site}"), site);
        }
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        s.advance(seconds(5));
        s.attach("edge-kyiv", "kyiv");
        if !has_call {
            s.advance(RESCUE_GRACE);
            assert_eq!(s.state("cut"), "offered");
        }
        s.reattach("edge-kyiv", &["cut"]);
        assert_eq!((s.state("cut"), is_rescued(&s, "cut")), ("offered", !has_call));
    }
}

#[test]
fn rescued_caller_keeps_their_wait_when_the_connector_returns() {
    let mut s = rescuing_after(seconds(5));
    dial(&mut s, "cut", 1, "kyiv");
    for site in ["kyiv", "lviv", "dnipro"] {
        s.detach(&format!("edge-{site}"), site);
    }
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.advance(seconds(30));
    s.attach("edge-kyiv", "kyiv");
    assert_eq!(s.state("cut"), "scheduled");
    s.advance(RESCUE_GRACE);
    // Reports restart a wait at this event.
    assert!(!has_event(&s, "cut", &HistoryEvent::Plain(SimpleEvent::Due)));
    s.connect("cut");
    let today = s.centre.board().queue_rows(None)[0].metrics.today;
    assert_eq!((today.answered, today.answered_in_target, today.wait_ms), (1, 0, 40_000));
}

#[test]
fn requested_callback_absorbs_a_rescue_and_takes_its_place() {
    for is_requested_first in [false, true] {
        let mut s = centre();
        dial(&mut s, "cut", 1, "kyiv");
        dial(&mut s, "other", 2, "lviv");
        s.lose("kyiv");
        if !is_requested_first {
            rescue(&mut s, "kyiv");
        }
        s.enqueue(Enqueue { channel: Channel::Callback, ..call_from("asked", &number(1)) }, "lviv");
        rescue(&mut s, "kyiv");
        s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
        assert_eq!(serve_all(&mut s, "lesia"), ["asked", "other"]);
        assert_eq!(s.record("cut").outcome, Outcome::Redialled);
    }
}

#[test]
fn number_with_two_interrupted_calls_is_called_once() {
    let mut s = centre();
    dial(&mut s, "first", 1, "kyiv");
    dial(&mut s, "second", 1, "kyiv");
    s.lose("kyiv");
    rescue(&mut s, "kyiv");
    assert!(is_rescued(&s, "first"));
    assert_eq!(s.record("second").outcome, Outcome::Redialled);
}

#[test]
fn listed_numbers_are_not_rescued() {
    let mut s = centre();
    s.apply_ok("node-1", DoNotCallCommand::SetKey { key: 7 });
    s.apply_ok("olena", DoNotCallCommand::Add { hash: hash_number(7, &number(1)) });
    let parts = vec![acd::asset::Asset { id: acd::asset::AssetId([1; 32]), bytes: 8 }];
    s.apply_ok("olena", DoNotCallCommand::Import { list: ImportId::new("law").unwrap(), parts });
    for (n, id) in (1..).zip(["added", "imported", "allowed"]) {
        dial(&mut s, id, n, "kyiv");
    }
    s.lose("kyiv");
    s.add_ready_agent("lesia", "lviv", &[("billing", 1)]);
    rescue(&mut s, "kyiv");
    s.advance(Millis::hours(13));
    restore(&mut s);
    let held = [(contact("imported"), number(2)), (contact("allowed"), number(3))];
    assert_eq!(s.centre.unscreened_rescues(), held);
    let screen = |assets_revision| ContactCommand::ScreenRescues {
        assets_revision,
        allowed: vec![contact("allowed")],
        listed: vec![contact("imported")],
    };
    assert_eq!(s.refused("node-2", screen(Revision(0))).code(), "do-not-call-stale");
    s.apply_ok("node-2", screen(s.centre.do_not_call().unwrap().assets_revision));
    assert_eq!(serve_all(&mut s, "lesia"), ["allowed"]);
    assert_eq!(["added", "imported"].map(|id| s.record(id).outcome), [Outcome::Withdrawn; 2]);
}

#[test]
fn rescue_without_a_connector_goes_to_the_first_that_attaches() {
    let mut s = rescuing_after(seconds(5));
    dial(&mut s, "cut", 1, "kyiv");
    ["kyiv", "lviv", "dnipro"].iter().for_each(|site| s.detach(&format!("edge-{site}"), site));
    s.advance(seconds(5));
    s.attach("edge-lviv", "lviv");
    assert_eq!((s.state("cut"), s.contact("cut").ingress.as_str()), ("queued", "edge-lviv"));
}

/// Restores a backup in which the rescue of Kyiv's two callers is not yet due. A third caller,
/// `live`, is still on the line.
fn restore_before_rescue() -> Scene {
    let mut s = rescuing_after(Millis::minutes(1));
    add_two_callers(&mut s);
    reboot(&mut s);
    dial(&mut s, "live", 3, "kyiv");
    let taken = s.centre.now();
    s.advance(seconds(1));
    let node = Scene::node_of("kyiv").0;
    let sender = format!("node-{node}");
    s.apply_ok(&sender, recovered(77, node, "kyiv"));
    s.apply_ok(&sender, RestoreCommand::Restored { taken, restored: s.centre.now() });
    restore(&mut s);
    s
}

#[test]
fn restore_holds_rescues_that_were_not_yet_due() {
    let mut s = restore_before_rescue();
    s.attach("edge-kyiv", "kyiv");
    s.add_ready_agent("lesia", "kyiv", &[("billing", 1)]);
    s.advance(Millis::minutes(2));
    let mut held: Vec<_> = s.centre.held_callbacks().map(|it| it.id.as_str()).collect();
    held.sort_unstable();
    assert_eq!(held, ["talking", "waiting"]);
    assert!(serve_all(&mut s, "lesia").is_empty());

    s.apply_ok("olena", RestoreCommand::Resume);
    s.advance(seconds(1));
    assert_eq!(serve_all(&mut s, "lesia"), ["talking", "waiting"]);
}

#[test]
fn held_rescue_ends_if_the_caller_is_still_on_the_line() {
    let mut s = restore_before_rescue();
    s.attach("edge-kyiv", "kyiv");
    assert_eq!(s.reattach("edge-kyiv", &["waiting"]), [Verdict::Waiting]);
    let held: Vec<_> = s.centre.held_callbacks().map(|it| it.id.as_str()).collect();
    assert_eq!(held, ["talking"]);
    assert_eq!(s.contact("waiting").channel, Channel::Voice);
    s.add_ready_agent("lesia", "kyiv", &[("billing", 1)]);
    assert_eq!(serve_all(&mut s, "lesia"), ["waiting"]);

    s.apply_ok("olena", RestoreCommand::Resume);
    s.advance(seconds(1));
    assert_eq!(serve_all(&mut s, "lesia"), ["talking"]);
}
