//! Tests of accepted calls whose connector reports the result after an outage.

use acd::channel::Channel;
use acd::command::{BridgeFailure, ContactCommand, HeldContact, Submission, WorkCommand};
use acd::ids::OfferToken;
use acd::record::Outcome;
use acd::reply::{Reply, Verdict};
use acd::roles::Role;
use acd::time::{LogTime, Millis};

use crate::cluster::islands::{connect_site, enable_island_mode, merge, partition};
use crate::contacts::callbacks::fail;
use crate::contacts::outbound::outbound_call;
use crate::scene::*;

type Fault = fn(&mut Scene);

const SITE_LOSS: Fault = |s| s.lose("kyiv");
const STREAM_LOSS: Fault = |s| s.detach("edge-kyiv", "kyiv");

/// Adds the agent `anna` in Kyiv, who has accepted the call `c1`.
fn with_accepted_call(mut s: Scene, channel: Channel) -> Scene {
    s.put_queue(queue_config("support"));
    s.grant("edge-kyiv", &[Role::Ingress, Role::Gateway], Some("kyiv"));
    s.attach("edge-kyiv", "kyiv");
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    if channel == Channel::Outgoing {
        s.apply_ok("anna", outbound_call("anna", "c1"));
    } else {
        s.enqueue(on_channel(channel, "c1", "support"), "kyiv");
        s.accept("c1");
    }
    s
}

/// Reconnects Kyiv's connector, which claims `id` with the `bridged` offer.
pub fn claim(s: &mut Scene, id: &str, bridged: Option<OfferToken>) -> Verdict {
    s.caught_up("kyiv");
    s.attach("edge-kyiv", "kyiv");
    let contacts = vec![HeldContact { contact: contact(id), token: bridged }];
    match s.apply_ok("edge-kyiv", ContactCommand::Reattach { contacts }) {
        Reply::Verdicts(verdicts) => verdicts[0],
        other => panic!("{other:?}"),
    }
}

/// Reports that the customer of `id` answered at `answered`, and talked for one second.
pub fn report_conversation(s: &mut Scene, id: &str, token: OfferToken, answered: LogTime) {
    let bridged = ContactCommand::Bridged { contact: contact(id), token };
    let hang_up = ContactCommand::HangUp { contact: contact(id) };
    for (command, at) in [(bridged, answered), (hang_up, answered.plus(seconds(1)))] {
        let submission = Submission::new(principal("edge-kyiv"), command.into());
        s.submit(Submission { age: Some(LogTime(s.now).since(at)), ..submission }).unwrap();
    }
    s.advance(Millis::minutes(1));
}

#[test]
fn conversation_within_an_outage_is_recorded_and_counted() {
    use Channel::{Callback, Outgoing, Voice};
    for (channel, fault, gap_s) in [
        (Outgoing, SITE_LOSS, 5),
        (Outgoing, SITE_LOSS, 3_000),
        (Outgoing, STREAM_LOSS, 3_000),
        (Callback, SITE_LOSS, 5),
        (Callback, SITE_LOSS, 3_000),
        (Callback, STREAM_LOSS, 110),
        (Voice, SITE_LOSS, 25),
        (Voice, STREAM_LOSS, 25),
    ] {
        let case = format!("{channel:?} after {gap_s} s");
        let mut s = with_accepted_call(Scene::new(), channel);
        let (token, answered) = (s.token("c1"), LogTime(s.now + 2_000));
        s.advance(Millis(3_500));
        fault(&mut s);
        s.advance(seconds(gap_s));
        assert_eq!(claim(&mut s, "c1", Some(token)), Verdict::WithAgent(token), "{case}");
        report_conversation(&mut s, "c1", token, answered);
        let record = s.record("c1");
        assert_eq!(
            (record.outcome, record.answered, record.talk, record.agent.clone()),
            (Outcome::Handled, Some(answered), seconds(1), Some(agent("anna"))),
            "{case}"
        );
        let queue = s.centre.queue(&queue("support")).unwrap();
        let counted = match &queue.outgoing {
            Some(outgoing) => (outgoing.today.calls, outgoing.today.reached),
            None => (queue.metrics.today.answered, queue.metrics.today.handled),
        };
        assert_eq!(counted, (1, 1), "{case}");
    }
}

#[test]
fn failure_within_an_outage_keeps_its_cause() {
    let mut s = with_accepted_call(Scene::new(), Channel::Outgoing);
    s.lose("kyiv");
    s.advance(Millis::minutes(30));
    claim(&mut s, "c1", None);
    fail(&mut s, "c1", BridgeFailure::CustomerBusy);
    assert_eq!(s.record("c1").outcome, Outcome::Busy);
}

#[test]
fn outbound_call_without_a_report_is_not_unreached() {
    for fault in [SITE_LOSS, STREAM_LOSS] {
        let mut s = with_accepted_call(Scene::new(), Channel::Outgoing);
        fault(&mut s);
        s.advance(Millis::hours(13));
        assert_eq!(s.record("c1").outcome, Outcome::LostIngress);
    }
}

#[test]
fn outbound_call_that_its_agent_ends_still_awaits_the_connector() {
    for (was_bridged, outcome) in [(true, Outcome::Orphaned), (false, Outcome::Unreached)] {
        let mut s = with_accepted_call(Scene::new(), Channel::Outgoing);
        let token = s.token("c1");
        STREAM_LOSS(&mut s);
        for _ in 0..2 {
            s.apply_ok("anna", WorkCommand::End { contact: contact("c1"), token });
            assert_eq!(s.state("c1"), "stranded");
        }
        assert_eq!(claim(&mut s, "c1", was_bridged.then_some(token)), Verdict::Closed);
        assert_eq!(s.record("c1").outcome, outcome);
    }
}

#[test]
fn callback_releases_a_connected_agent_within_minutes() {
    let mut s = with_accepted_call(Scene::new(), Channel::Callback);
    STREAM_LOSS(&mut s);
    s.advance(Millis::minutes(3));
    assert_eq!(s.state("c1"), "scheduled");
}

#[test]
fn island_records_a_conversation_from_before_its_start() {
    for channel in [Channel::Outgoing, Channel::Callback, Channel::Voice] {
        let mut s = Scene::new();
        enable_island_mode(&mut s);
        let mut s = with_accepted_call(s, channel);
        let (token, answered) = (s.token("c1"), LogTime(s.now + 2_000));
        let mut island = partition(&mut s);
        connect_site(&mut island, &["anna"], &[("c1", Some(token))]);
        report_conversation(&mut island, "c1", token, answered);
        s.advance(Millis::hours(2));
        merge(&mut s, &mut island);
        let record = s.record("c1");
        assert_eq!((record.outcome, record.talk), (Outcome::Handled, seconds(1)), "{channel:?}");
    }
}

#[test]
fn site_loss_closes_an_outbound_call_below_level_7() {
    let mut s = with_accepted_call(Scene::at_level(6), Channel::Outgoing);
    s.lose("kyiv");
    assert_eq!(s.record("c1").outcome, Outcome::Unreached);
}
