//! Deadline checks: no deadline fires early, and leaderless time does not count.

use acd::channel::{Channel, Channels};
use acd::command::{
    AgentCommand, BridgeFailure, ClusterCommand, ConfigCommand, ContactCommand, Enqueue,
    HeldContact, WorkCommand,
};
use acd::config::{Phone, PhoneName, QueueConfig};
use acd::event::{ContactEvent, Event, OfferEnd};
use acd::ids::{NodeId, QueueId, SiteId};
use acd::roles::{Role, Roles};
use acd::time::LogTime;
use chaos_tests::checks::Invariant;

use super::BOTH;
use crate::story::{
    Story, agent, assert_bad, assert_good, call, change, contact, label, principal,
};

#[test]
fn detects_rona_during_leaderless_gap() {
    let mut story = Story::new();
    story.ready("ada");
    story.call("c-1");
    let token = story.token("c-1");
    story.pass(1_000);
    story.silence(5_000);
    let term = story.index;
    story.must("ada", WorkCommand::Accept { contact: contact("c-1"), token });
    let mut history = story.end();
    assert_good(&history);

    // The next leader does not announce the gap.
    let mut silent = history.clone();
    change(&mut silent, term, &BOTH, |entry| entry.events.clear());
    assert_bad(&silent, Invariant::I11);

    // The leader announces the gap, but the deadline fires anyway.
    change(&mut history, term, &BOTH, |entry| {
        let ended = ContactEvent::OfferEnded { token, agent: agent("ada"), end: OfferEnd::Rona };
        entry.events.insert(0, Event::Contact { contact: contact("c-1"), what: ended });
    });
    assert_bad(&history, Invariant::I11);
}

/// Returns a history in which a call is offered to a phone-only agent.
fn offered_by_phone() -> Story {
    let mut story = Story::new();
    for to in 2..=acd::limits::CLUSTER_VERSION_MAX {
        story.must("olena", ClusterCommand::RaiseVersion { to });
    }
    let epoch = story.ready("ada");
    let name = PhoneName::new("201").expect("a valid phone name");
    let phone = Some(Phone { name, site: SiteId::new("kyiv").expect("a slug") });
    story.must("ada", AgentCommand::UsePhone { agent: agent("ada"), epoch, phone, alone: true });
    story.call("c-1");
    story
}

#[test]
fn busy_phone_ends_offer_by_decline() {
    let mut story = offered_by_phone();
    let (contact, token) = (contact("c-1"), story.token("c-1"));
    let (principal, roles) = (principal("desk"), Roles::of(&[Role::Gateway]));
    story.must(
        "olena",
        ConfigCommand::PutPrincipal { principal, roles, site: None, expected: None },
    );
    story.must("desk", AgentCommand::PhoneInUse { agent: agent("ada"), in_use: true });
    story.must("ada", WorkCommand::Decline { contact, token });
    let declined = story.index;
    let mut history = story.end();
    assert_good(&history);
    change(&mut history, declined, &BOTH, |entry| {
        entry.submissions[0].command = ClusterCommand::Tick.into();
    });
    assert_bad(&history, Invariant::I8);
}

#[test]
fn offer_ends_early_only_on_reported_no_answer() {
    let mut story = offered_by_phone();
    let (contact, token) = (contact("c-1"), story.token("c-1"));
    story.pass(500);
    let why = BridgeFailure::AgentNoAnswer;
    let rang = ContactCommand::BridgeFailedBecause { contact, token, why };
    story.must("edge", rang.clone());
    let reported = story.index;
    story.must("edge", rang);
    let mut history = story.end();
    assert_good(&history);
    change(&mut history, reported, &BOTH, |entry| {
        entry.submissions[0].command = ClusterCommand::Tick.into();
    });
    assert_bad(&history, Invariant::I11);
}

#[test]
fn stranded_call_closes_early_only_if_customer_is_talking() {
    let mut story = Story::new();
    for to in 2..=acd::limits::CLUSTER_VERSION_MAX {
        story.must("olena", ClusterCommand::RaiseVersion { to });
    }
    let (ingress, node) = (principal("edge"), NodeId(1));
    story.must("edge", ContactCommand::Attach { ingress: ingress.clone(), node });
    let epoch = story.ready("ada");
    story.call("c-1");
    let (contact, token) = (contact("c-1"), story.token("c-1"));
    story.must("ada", WorkCommand::Accept { contact: contact.clone(), token });
    // The ingress bridges the call, but the cluster never learns of it.
    story.must("node-1", AgentCommand::SessionLost { agent: agent("ada"), epoch });
    story.must("node-1", ContactCommand::Detach { ingress, node });
    let talks = vec![HeldContact { contact, token: Some(token) }];
    story.must("edge", ContactCommand::Reattach { contacts: talks });
    let said = story.index;
    let mut history = story.end();
    assert_good(&history);
    change(&mut history, said, &BOTH, |entry| {
        entry.submissions[0].command = ClusterCommand::Tick.into();
    });
    assert_bad(&history, Invariant::I11);
}

#[test]
fn detects_email_taken_from_agent_early() {
    let mut story = Story::new();
    for to in 2..=acd::limits::CLUSTER_VERSION_MAX {
        story.must("olena", ClusterCommand::RaiseVersion { to });
    }
    let sales = QueueId::new("sales").expect("a slug");
    let mut config = QueueConfig::new(sales.clone(), label("Sales"));
    config.channels = Channels::of(&[Channel::Email]);
    story.must("olena", ConfigCommand::PutQueue { config, expected: None });
    let epoch = story.ready("ada");
    let mail = Enqueue::new(contact("m-1"), sales, Channel::Email);
    story.must("edge", ContactCommand::Enqueue(mail));
    let (contact, token) = (contact("m-1"), story.token("m-1"));
    story.must("ada", WorkCommand::Accept { contact: contact.clone(), token });
    story.must("node-1", AgentCommand::SessionLost { agent: agent("ada"), epoch });
    // Wait for the configured timeout.
    story.pass(600_000);
    story.tick();
    let lost = story.index;
    story.must("ada", WorkCommand::End { contact, token });
    let mut history = story.end();
    assert_good(&history);
    change(&mut history, lost, &BOTH, |entry| entry.stamp = LogTime(0));
    assert_bad(&history, Invariant::I8);
}

#[test]
fn detects_gap_after_entry_committed_by_next_leader() {
    for gap_ms in [5_000, 0] {
        let mut story = Story::new();
        story.ready("ada");
        story.pass(1_000);
        story.in_flight("edge", call("c-1"), 5_000);
        story.term(gap_ms);
        let history = story.end();
        match gap_ms {
            0 => assert_bad(&history, Invariant::I11),
            _ => assert_good(&history),
        }
    }
}

#[test]
fn short_gaps_add_up() {
    let mut story = Story::new();
    for _ in 0..4 {
        let from = story.recorder().now();
        story.pass(400);
        story.recorder().leaderless(from, story.recorder().now());
        story.pass(100);
    }
    story.term(0);
    assert_bad(&story.end(), Invariant::I11);
}
