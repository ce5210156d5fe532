//! Tests of agents: presence, sessions, missed offers (RONA) and temporary moves.

use acd::agent::Presence;
use acd::channel::{Channel, Medium};
use acd::command::{AgentCommand, ConfigCommand, Submission, WorkCommand};
use acd::config::{Assignment, QueueConfig};
use acd::event::{AgentEvent, NotReadyReason, OfferEnd};
use acd::ids::NodeId;
use acd::record::{AgentState, Outcome};
use acd::reply::{Reply, WorkState};
use acd::time::{LogTime, Millis};

use crate::scene::*;

/// Creates a test centre with a queue for all channels, served by the agent Anna in Kyiv, and a
/// `loans` queue.
fn scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { channels: all_channels(), ..queue_config("billing") });
    s.put_queue(queue_config("loans"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s
}

fn agent_reason(reason: &str) -> NotReadyReason {
    NotReadyReason::Said(label(reason))
}

fn anna() -> acd::ids::AgentId {
    agent("anna")
}

// -- Roster ---------------------------------------------------------------------------------------

#[test]
fn changing_agent_queues_does_not_affect_identical_agents() {
    let mut s = scene();
    s.add_ready_agent("ben", "kyiv", &[("billing", 1)]);
    s.put_agent(roster_entry("anna", "kyiv", &[("loans", 1)]));
    s.call("c1", "loans", "kyiv");
    s.call("c2", "billing", "kyiv");
    assert_eq!((s.with("c1").as_deref(), s.with("c2").as_deref()), (Some("anna"), Some("ben")));
}

// -- Presence -------------------------------------------------------------------------------------

#[test]
fn agent_is_not_ready_after_login() {
    let mut s = scene();
    s.log_out("anna");
    assert_eq!(*s.presence("anna"), Presence::Offline);
    s.log_in("anna", "kyiv");
    assert_eq!(*s.presence("anna"), Presence::NotReady(NotReadyReason::LoggedIn));
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.state("c1"), "queued");
    s.set_ready("anna");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn presence_requested_while_busy_applies_when_free() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.not_ready("anna", "lunch");
    assert_eq!(*s.presence("anna"), Presence::Ready);
    let pending = AgentEvent::NotReadyWhenFree { reason: agent_reason("lunch") };
    assert_eq!(s.agent_history("anna").last(), Some(&&pending));
    s.call("c2", "billing", "kyiv");
    s.end("c1");
    assert_eq!(*s.presence("anna"), Presence::Ready, "an agent in wrap-up is not available");
    s.complete("c1");
    assert_eq!(*s.presence("anna"), Presence::NotReady(agent_reason("lunch")));
    assert_eq!(s.state("c2"), "queued");
}

#[test]
fn agent_with_pending_break_gets_no_offers() {
    let mut s = scene();
    s.enqueue(on_channel(Channel::Email, "m1", "billing"), "kyiv");
    s.accept("m1");
    s.not_ready("anna", "lunch");
    s.enqueue(on_channel(Channel::Email, "m2", "billing"), "kyiv");
    assert_eq!(s.state("m2"), "queued");
    s.set_ready("anna");
    assert_eq!(s.with("m2").as_deref(), Some("anna"), "the agent reverted her presence change");
    s.accept("m2");
    s.complete("m1");
    s.complete("m2");
    assert_eq!(*s.presence("anna"), Presence::Ready);
}

#[test]
fn supervisor_changes_agent_presence() {
    let mut s = scene();
    s.apply_ok("olena", AgentCommand::SetNotReady { agent: anna(), reason: label("training") });
    let by_supervisor = NotReadyReason::Supervisor(label("training"));
    assert_eq!(*s.presence("anna"), Presence::NotReady(by_supervisor));
    s.apply_ok("olena", AgentCommand::SetReady { agent: anna() });
    assert_eq!(*s.presence("anna"), Presence::Ready);
}

#[test]
fn forced_logout_keeps_conversation() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.apply_ok("olena", AgentCommand::ForceLogOut { agent: anna() });
    assert_eq!((s.presence("anna"), s.state("c1")), (&Presence::Offline, "connected"));
    s.advance(Millis::minutes(10));
    s.hang_up("c1", "kyiv");
    assert_eq!(s.record("c1").outcome, Outcome::Handled);
}

// -- RONA -----------------------------------------------------------------------------------------

#[test]
fn missed_call_sets_agent_not_ready() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.advance(Millis(19_999));
    assert_eq!(s.state("c1"), "offered");
    s.advance(Millis(1));
    assert_eq!(s.offer_ends("c1"), [OfferEnd::Rona]);
    assert_eq!(*s.presence("anna"), Presence::NotReady(NotReadyReason::Rona));
    s.call("c2", "billing", "kyiv");
    assert_eq!(s.state("c2"), "queued");
    s.set_ready("anna");
    assert_eq!(s.with("c2").as_deref(), Some("anna"), "not c1, for a while");
}

#[test]
fn pending_break_also_starts_after_missed_call() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.not_ready("anna", "lunch");
    s.advance(seconds(20));
    assert_eq!(s.offer_ends("c1"), [OfferEnd::Rona]);
    assert_eq!(*s.presence("anna"), Presence::NotReady(agent_reason("lunch")));
    // The same applies while the agent has other work.
    s.hang_up("c1", "kyiv");
    s.set_ready("anna");
    s.enqueue(on_channel(Channel::Email, "m1", "billing"), "kyiv");
    s.accept("m1");
    s.call("c2", "billing", "kyiv");
    s.apply_ok("olena", AgentCommand::SetNotReady { agent: anna(), reason: label("training") });
    s.advance(seconds(20));
    assert_eq!(s.offer_ends("c2"), [OfferEnd::Rona]);
    s.complete("m1");
    let training = NotReadyReason::Supervisor(label("training"));
    assert_eq!(*s.presence("anna"), Presence::NotReady(training));
}

#[test]
fn medium_is_closed_once_for_several_missed_offers() {
    let mut s = scene();
    let mut entry = roster_entry("anna", "kyiv", &[("billing", 1)]);
    entry.capacity.max = [1, 2, 0, 0];
    s.put_agent(entry);
    s.enqueue(on_channel(Channel::Chat, "t1", "billing"), "kyiv");
    s.enqueue(on_channel(Channel::Chat, "t2", "billing"), "kyiv");
    assert_eq!((s.state("t1"), s.state("t2")), ("offered", "offered"));
    s.advance(seconds(20));
    assert_eq!(s.offer_ends("t1"), [OfferEnd::Rona]);
    assert_eq!(s.offer_ends("t2"), [OfferEnd::Rona]);
    let closed = AgentEvent::MediumClosed { medium: Medium::Chat };
    let events = s.agent_history("anna").into_iter().filter(|event| **event == closed).count();
    assert_eq!(events, 1);
}

#[test]
fn missed_chat_blocks_only_chats() {
    let mut s = scene();
    s.enqueue(on_channel(Channel::Chat, "t1", "billing"), "kyiv");
    s.advance(seconds(20));
    assert_eq!(*s.presence("anna"), Presence::Ready);
    let closed = AgentEvent::MediumClosed { medium: Medium::Chat };
    assert_eq!(s.agent_history("anna").last(), Some(&&closed));
    s.enqueue(on_channel(Channel::Chat, "t2", "billing"), "kyiv");
    assert_eq!(s.state("t2"), "queued");
    s.enqueue(on_channel(Channel::Email, "m1", "billing"), "kyiv");
    assert_eq!(s.with("m1").as_deref(), Some("anna"));
    let (epoch, medium) = (s.epoch("anna"), Medium::Chat);
    s.apply_ok("anna", AgentCommand::OpenMedium { agent: anna(), epoch, medium });
    assert_eq!(s.with("t2").as_deref(), Some("anna"));
}

#[test]
fn rona_state_is_deferred_until_email_is_done() {
    let mut s = scene();
    s.enqueue(on_channel(Channel::Email, "m1", "billing"), "kyiv");
    s.accept("m1");
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(20));
    assert_eq!((s.state("c1"), s.presence("anna")), ("queued", &Presence::Ready));
    s.call("c2", "billing", "kyiv");
    assert_eq!(s.state("c2"), "queued", "no new offers meanwhile");
    s.complete("m1");
    assert_eq!(*s.presence("anna"), Presence::NotReady(NotReadyReason::Rona));
}

// -- Sessions -------------------------------------------------------------------------------------

#[test]
fn new_session_takes_over_offers_and_contacts() {
    let mut s = scene();
    s.enqueue(on_channel(Channel::Email, "m1", "billing"), "kyiv");
    s.accept("m1");
    s.call("c1", "billing", "kyiv");
    let (mail, ringing) = (s.token("m1"), s.token("c1"));
    let old = s.epoch("anna");
    let deadline = s.contact("c1").stage.deadline().unwrap();
    let reply = s.apply_ok("anna", AgentCommand::LogIn { agent: anna(), node: NodeId(2) });
    let Reply::LoggedIn { epoch, work } = reply else { panic!("{reply:?}") };
    assert!(epoch > old);
    let reported: Vec<_> = work.iter().map(|w| (w.contact.as_str(), w.token, w.state)).collect();
    let offered = WorkState::Offered(deadline);
    assert_eq!(reported, [("m1", mail, WorkState::Connected), ("c1", ringing, offered)]);
    assert_eq!(s.offer_ends("c1"), [], "nothing was withdrawn");
    let ready = AgentCommand::Ready { agent: anna(), epoch: old };
    assert_eq!(s.refused("anna", ready).code(), "stale-session");
    s.accept("c1");
    assert_eq!(s.state("c1"), "accepted");
}

#[test]
fn loss_of_old_session_does_not_affect_new_one() {
    let mut s = scene();
    let old = s.epoch("anna");
    s.log_in("anna", "lviv");
    let lost = AgentCommand::SessionLost { agent: anna(), epoch: old };
    assert_eq!(s.refused("node-1", lost).code(), "stale-session");
    assert_eq!(*s.presence("anna"), Presence::Ready, "a takeover keeps the presence");
}

#[test]
fn unreachable_agent_gets_no_offers_and_goes_offline() {
    let mut s = scene();
    s.lose_session("anna");
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.state("c1"), "queued");
    s.advance(Millis(Millis::minutes(2).0 - 1));
    assert!(matches!(s.presence("anna"), Presence::Unreachable { .. }));
    s.advance(Millis(1));
    assert_eq!(*s.presence("anna"), Presence::Offline);
}

#[test]
fn agent_reconnecting_in_time_keeps_presence() {
    let mut s = scene();
    s.lose_session("anna");
    s.advance(seconds(100));
    s.call("c1", "billing", "kyiv");
    s.log_in("anna", "kyiv");
    assert_eq!(s.with("c1").as_deref(), Some("anna"), "a ready agent stays ready");
    s.decline("c1");
    s.not_ready("anna", "lunch");
    s.lose_session("anna");
    s.log_in("anna", "kyiv");
    assert_eq!(*s.presence("anna"), Presence::NotReady(agent_reason("lunch")));
}

#[test]
fn displayed_state_duration_survives_brief_session_loss() {
    let mut s = scene();
    let since = |s: &Scene| {
        let board = s.centre.board();
        let anna = s.centre.agent(&anna()).unwrap();
        (anna.stretch.as_ref().unwrap().since, board.activity(anna).1)
    };
    let ready = since(&s);
    s.advance(Millis::hours(2));
    s.lose_session("anna");
    s.advance(seconds(12));
    s.log_in("anna", "lviv");
    assert_eq!(since(&s), ready);
    // The records still show the interruption.
    let states = s.agent_history("anna").into_iter().filter_map(|event| match event {
        AgentEvent::StateEnded(record) => Some((&record.state, record.ended.since(record.began))),
        _ => None,
    });
    let states: Vec<_> = states.skip(1).collect();
    assert_eq!(
        states,
        [(&AgentState::Ready, Millis::hours(2)), (&AgentState::Unreachable, seconds(12))]
    );
    // A break requested in the meantime starts now.
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.not_ready("anna", "lunch");
    s.lose_session("anna");
    s.complete("c1");
    s.advance(seconds(12));
    s.log_in("anna", "kyiv");
    assert_eq!(*s.presence("anna"), Presence::NotReady(agent_reason("lunch")));
    assert_eq!(since(&s).0, LogTime(s.now));
}

#[test]
fn agent_reconnecting_late_keeps_conversation() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.lose_session("anna");
    s.advance(Millis::minutes(5));
    assert_eq!(*s.presence("anna"), Presence::Offline);
    s.log_in("anna", "lviv");
    assert_eq!(*s.presence("anna"), Presence::NotReady(NotReadyReason::LoggedIn));
    s.complete("c1");
    assert_eq!(s.record("c1").outcome, Outcome::Handled);
}

#[test]
fn agent_can_end_conversation_while_session_is_lost() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.lose_session("anna");
    s.work("c1", |contact, token| WorkCommand::End { contact, token });
    assert_eq!(s.record("c1").outcome, Outcome::Handled);
}

#[test]
fn logout_returns_offer_but_is_rejected_while_busy() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    let log_out = AgentCommand::LogOut { agent: anna(), epoch: s.epoch("anna") };
    assert_eq!(s.refused("anna", log_out.clone()).code(), "agent-busy");
    s.end("c1");
    assert_eq!(s.refused("anna", log_out).code(), "agent-busy");
    s.complete("c1");
    s.call("c2", "billing", "kyiv");
    s.log_out("anna");
    assert_eq!((s.state("c2"), s.offer_ends("c2")), ("queued", vec![OfferEnd::AgentLost]));
}

// -- Temporary moves ------------------------------------------------------------------------------

fn move_to(queue_id: &str, duration: Option<Millis>) -> ConfigCommand {
    ConfigCommand::MoveAgent {
        agent: anna(),
        queues: vec![Assignment { queue: queue(queue_id), grade: grade(1) }],
        home_site: None,
        duration,
        expected: None,
    }
}

#[test]
fn temporary_move_reverts_automatically() {
    let mut s = scene();
    s.call("c1", "loans", "kyiv");
    s.apply_ok("olena", move_to("loans", Some(Millis::hours(2))));
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
    s.connect("c1");
    s.complete("c1");
    s.call("c2", "billing", "kyiv");
    s.advance(Millis(Millis::hours(2).0 - 1));
    assert_eq!(s.state("c2"), "queued");
    s.advance(Millis(1));
    assert_eq!(s.with("c2").as_deref(), Some("anna"));
    assert!(s.agent_history("anna").contains(&&AgentEvent::MoveEnded));
}

#[test]
fn move_keeps_current_contacts() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.apply_ok("olena", move_to("loans", Some(Millis::hours(2))));
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
    s.connect("c1");
    s.complete("c1");
    assert_eq!(s.record("c1").outcome, Outcome::Handled);
}

#[test]
fn temporary_move_can_be_ended_early() {
    let mut s = scene();
    s.apply_ok("olena", move_to("loans", Some(Millis::hours(2))));
    s.apply_ok("olena", ConfigCommand::EndMove { agent: anna(), expected: None });
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
    let again = ConfigCommand::EndMove { agent: anna(), expected: None };
    assert_eq!(s.refused("olena", again).code(), "invalid-config");
}

#[test]
fn permanent_move_does_not_revert() {
    let mut s = scene();
    s.apply_ok("olena", move_to("loans", None));
    s.advance(Millis::days(30));
    s.call("c1", "loans", "kyiv");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn old_session_cannot_act_on_contacts() {
    let mut s = scene();
    let old = s.epoch("anna");
    s.call("c1", "billing", "kyiv");
    let new = s.log_in("anna", "lviv");
    let accept = |session| {
        let command = WorkCommand::Accept { contact: contact("c1"), token: s.token("c1") };
        Submission { session: Some(session), ..Submission::new(principal("anna"), command.into()) }
    };
    let (from_old, from_new) = (accept(old), accept(new));
    assert_eq!(s.submit(from_old).unwrap_err().code(), "stale-session");
    assert_eq!(s.state("c1"), "offered");
    s.submit(from_new).unwrap();
    assert_eq!(s.state("c1"), "accepted");
}

#[test]
fn transferred_call_does_not_return_to_same_agent() {
    let mut s = scene();
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1), ("loans", 1)]));
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.transfer("c1", to_queue("loans"));
    assert_eq!(s.state("c1"), "queued");
    s.add_ready_agent("boris", "kyiv", &[("loans", 2)]);
    assert_eq!(s.with("c1").as_deref(), Some("boris"));
}
