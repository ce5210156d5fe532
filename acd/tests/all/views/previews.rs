//! Tests that a preview predicts the real effect of commands without changing the state.

use acd::board::AgentStateCounts;
use acd::channel::{Channel, Channels};
use acd::command::{
    AgentCommand, ClusterCommand, Command, ConfigCommand, ContactCommand, SiteCommand, Submission,
};
use acd::config::{Overflow, QueueConfig};
use acd::ids::ContactId;
use acd::preview::{
    AgentPrediction, ContactPrediction, Newcomers, PredictedState, Preview, Staffing,
};
use acd::record::Outcome;
use acd::rejection::Rejection;
use acd::time::{LogTime, Millis};

use crate::generator::CommandGenerator;
use crate::scene::*;

fn preview(s: &Scene, who: &str, command: impl Into<Command>) -> Preview {
    let submission = Submission::new(principal(who), command.into());
    s.centre.clone().preview(LogTime(s.now), [submission])
}

fn outcomes(preview: &Preview) -> Vec<(ContactPrediction, Vec<&str>)> {
    let outcomes = preview.fates().into_iter();
    outcomes
        .map(|(outcome, ids)| (outcome, ids.into_iter().map(ContactId::as_str).collect()))
        .collect()
}

fn contact_outcome(id: &str, is_callback: bool, state: PredictedState) -> ContactPrediction {
    ContactPrediction { queue: queue(id), is_callback, state }
}

#[test]
fn command_matches_its_preview() {
    for seed in 0..12 {
        let mut chance = CommandGenerator::new(seed);
        let mut s = chance.scene();
        for _ in 0..60 {
            s.now += chance.next_delay();
            let submission = chance.submission(&s.centre);
            let before = s.centre.state_hash();
            let predicted = s.centre.clone().preview(LogTime(s.now), [submission.clone()]);
            assert_eq!(s.centre.state_hash(), before, "a preview changes nothing");
            // Deadlines that are due fire regardless of the command.
            let index = s.index;
            while s.centre.now() < LogTime(s.now)
                || s.centre.next_deadline().is_some_and(|next| next <= s.centre.now())
            {
                s.apply_ok("node-1", ClusterCommand::Tick);
            }
            s.index = index;
            s.events.clear();
            let answer = s.submit(submission);
            assert_eq!(predicted.answers, [answer]);
            assert_eq!(predicted.events, s.events);
            assert_eq!(predicted.centre.state_hash(), s.centre.state_hash());
        }
    }
}

#[test]
fn closure_preview_covers_all_contacts_in_queue() {
    let mut s = Scene::new();
    let channels = Channels::of(&[Channel::Voice, Channel::Callback]);
    s.put_queue(QueueConfig { channels, ..queue_config("billing") });
    s.put_queue(queue_config("general"));
    s.call("other", "general", "kyiv");
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    for id in ["c0", "c1", "c2"] {
        s.call(id, "billing", "kyiv");
    }
    s.enqueue(on_channel(Channel::Callback, "c3", "billing"), "kyiv");
    let until = LogTime(s.now + 60_000);
    let close =
        |flush| ConfigCommand::CloseQueue { queue: queue("billing"), until, flush, expected: None };
    let kept = contact_outcome("billing", true, PredictedState::Live("scheduled"));
    let waits = contact_outcome("billing", false, PredictedState::Live("queued"));
    let rings = contact_outcome("billing", false, PredictedState::Live("offered"));
    let gone = contact_outcome("billing", false, PredictedState::Over(Outcome::Flushed));
    let (rings, kept) = ((rings, vec!["c0"]), (kept, vec!["c3"]));
    assert_eq!(
        outcomes(&preview(&s, "olena", close(false))),
        [rings.clone(), (waits, vec!["c1", "c2"]), kept.clone()]
    );
    assert_eq!(
        outcomes(&preview(&s, "olena", close(true))),
        [rings, (gone, vec!["c1", "c2"]), kept]
    );
    let refused = preview(&s, "edge-kyiv", close(true));
    assert!(matches!(refused.answers[..], [Err(Rejection::NotPermitted { .. })]));
    assert_eq!(outcomes(&refused), []);
}

#[test]
fn preview_predicts_fate_of_next_arrivals() {
    use Channel::{Callback, Chat, Email, Voice};
    let mut s = Scene::new();
    let config = |id, channels: &[Channel], closed| QueueConfig {
        channels: Channels::of(channels),
        closed,
        ..queue_config(id)
    };
    let to = |id| Overflow::Queue(queue(id));
    s.put_queue(config("general", &[Voice, Callback], Overflow::Callback));
    s.put_queue(config("billing", &[Voice, Chat, Email], to("general")));
    s.put_queue(config("returns", &[Callback], Overflow::Reject));
    let until = LogTime(s.now + 60_000);
    let close =
        |id| ConfigCommand::CloseQueue { queue: queue(id), until, flush: false, expected: None };
    let predicted = |s: &Scene, id| preview(s, "olena", close(id)).newcomers();
    let at = |id, channels: &[Channel], outcome| Newcomers {
        queue: queue(id),
        channels: channels.to_vec(),
        fate: outcome,
    };
    assert_eq!(
        predicted(&s, "billing"),
        [at("billing", &[Voice], to("general")), at("billing", &[Chat, Email], Overflow::Reject)]
    );
    assert_eq!(predicted(&s, "returns"), [at("returns", &[], Overflow::Callback)]);
    s.apply_ok("olena", close("billing"));
    assert_eq!(
        predicted(&s, "general"),
        [at("billing", &[], Overflow::Reject), at("general", &[], Overflow::Callback)]
    );
    assert_eq!(preview(&s, "edge-kyiv", close("general")).newcomers(), []);

    let reopened = |s: &Scene, id| {
        let reopen = ConfigCommand::ReopenQueue { queue: queue(id), expected: None };
        preview(s, "olena", reopen).newcomers()
    };
    assert_eq!(reopened(&s, "billing"), [at("billing", &[], to("billing"))]);
    s.put_queue(QueueConfig { length_max: 1, ..config("loans", &[Voice], Overflow::Reject) });
    s.call("c1", "loans", "kyiv");
    s.apply_ok("olena", close("loans"));
    assert_eq!(reopened(&s, "loans"), [at("loans", &[], Overflow::Reject)], "the queue is full");
}

#[test]
fn commands_are_previewed_in_sequence() {
    let mut s = Scene::new();
    s.put_queue(queue_config("sales"));
    s.put_queue(QueueConfig { closed: Overflow::Queue(queue("sales")), ..queue_config("billing") });
    s.put_queue(queue_config("general"));
    s.call("c1", "general", "kyiv");
    let until = LogTime(s.now + 60_000);
    let close =
        ConfigCommand::CloseQueue { queue: queue("billing"), until, flush: false, expected: None };
    let to_billing = ContactCommand::Move { contact: contact("c1"), to: queue("billing") };
    let submissions: [Command; 2] = [close.into(), to_billing.into()];
    let submissions = submissions.map(|command| Submission::new(principal("olena"), command));
    let predicted = s.centre.clone().preview(LogTime(s.now), submissions);
    assert!(predicted.answers.iter().all(Result::is_ok));
    assert_eq!(
        outcomes(&predicted),
        [(contact_outcome("sales", false, PredictedState::Live("queued")), vec!["c1"])]
    );
}

#[test]
fn preview_counts_agents_of_affected_queues() {
    let mut s = Scene::new();
    for id in ["billing", "loans", "sales"] {
        s.put_queue(queue_config(id));
    }
    s.add_ready_agent("anna", "lviv", &[("billing", 1), ("sales", 1)]);
    s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
    s.call("c1", "loans", "kyiv");
    let queues = roster_entry("anna", "lviv", &[("loans", 1), ("sales", 1)]).queues;
    let (agent, home_site) = (agent("anna"), None);
    let to_loans =
        ConfigCommand::MoveAgent { agent, queues, home_site, duration: None, expected: None };
    let predicted = preview(&s, "olena", to_loans);
    let agents = |free, busy| AgentStateCounts { free, busy, ..AgentStateCounts::default() };
    let staffing = |id, before, after| Staffing { queue: queue(id), before, after };
    assert_eq!(
        predicted.staffing(),
        [
            staffing("billing", agents(2, 0), agents(1, 0)),
            staffing("loans", agents(0, 0), agents(0, 1)),
        ]
    );
}

/// Tests that a preview can simulate time passing after its commands. An offer is predicted to
/// return to the queue once a drain's deadline passes, or once the agent has not answered for a
/// minute.
#[test]
fn preview_can_advance_time_after_commands() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    let drain = |deadline| SiteCommand::Drain {
        site: site("lviv"),
        deadline,
        expiry: Millis::hours(8),
        callback: false,
        force: false,
        expected: None,
    };
    let state = |predicted: Preview| outcomes(&predicted).first().map(|(outcome, _)| outcome.state);
    assert_eq!(state(preview(&s, "olena", drain(Millis(1)))), None);
    let queued = Some(PredictedState::Live("queued"));
    assert_eq!(state(preview(&s, "olena", drain(Millis(1))).after(Millis(1))), queued);
    assert_eq!(state(preview(&s, "olena", drain(Millis::hours(1))).after(Millis(1))), None);
    let predicted = preview(&s, "olena", drain(Millis::hours(1))).after(Millis::minutes(1));
    assert_eq!(predicted.centre.now(), LogTime(s.now + 60_000));
    assert_eq!(state(predicted), queued);
}

/// Tests the preview of a site's loss: its waiting callers are stranded without an ingress, but a
/// caller talking to an agent at another site stays connected.
#[test]
fn site_loss_strands_waiting_but_not_connected_contacts() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.attach("edge-kyiv", "kyiv");
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    for id in ["c1", "c2"] {
        s.call(id, "billing", "kyiv");
    }
    s.connect("c1");
    let lost = SiteCommand::DeclareLost { site: site("kyiv"), expected: None };
    let predicted = preview(&s, "olena", lost);
    let state = |word| contact_outcome("billing", false, PredictedState::Live(word));
    assert_eq!(
        outcomes(&predicted),
        [(state("connected"), vec!["c1"]), (state("stranded"), vec!["c2"])]
    );
}

#[test]
fn preview_predicts_fate_of_agents_and_their_contacts() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.add_ready_agent("borys", "lviv", &[]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    let agents = |s: &Scene, command: AgentCommand| preview(s, "olena", command).agents();
    let outcome = |id: &str, presence, once_free, left| {
        vec![AgentPrediction { agent: agent(id), presence, once_free, left }]
    };
    let log_out = |id| AgentCommand::ForceLogOut { agent: agent(id) };
    let rest = |id| AgentCommand::SetNotReady { agent: agent(id), reason: label("training") };
    assert_eq!(agents(&s, log_out("anna")), outcome("anna", "offline", false, 1));
    assert_eq!(agents(&s, log_out("borys")), outcome("borys", "offline", false, 0));
    assert_eq!(agents(&s, rest("anna")), outcome("anna", "ready", true, 0));
    assert_eq!(agents(&s, rest("borys")), outcome("borys", "not-ready", false, 0));
    assert_eq!(agents(&s, AgentCommand::SetReady { agent: agent("borys") }), []);
    s.lose_session("anna");
    assert_eq!(
        agents(&s, log_out("anna")),
        outcome("anna", "offline", false, 1),
        "the preview matches the current behaviour"
    );
}
