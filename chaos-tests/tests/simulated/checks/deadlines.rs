//! Deadline checks: no deadline fires early, and leaderless time does not count.

use acd::channel::{Channel, Channels};
use acd::command::{
    AgentCommand, BridgeFailure, ClusterCommand, ConfigCommand, ContactCommand, Enqueue,
    HeldContact, Put, SiteCommand, WorkCommand,
};
use acd::config::{Phone, PhoneName, QueueConfig, Settings, SiteConfig, SiteOptions, WholeSite};
use acd::event::{ContactEvent, Event, OfferEnd};
use acd::ids::{NodeId, QueueId, SiteId};
use acd::roles::{Role, Roles};
use acd::time::{LogTime, Millis};
use chaos_tests::checks::Invariant;

use super::BOTH_REPLICAS;
use crate::history_builder::{
    HistoryBuilder, agent, assert_all_hold, assert_violated, call, contact, label, modify_entry,
    principal,
};

#[test]
fn detects_rona_during_leaderless_gap() {
    let mut builder = HistoryBuilder::new();
    builder.ready("ada");
    builder.call("c-1");
    let token = builder.token("c-1");
    builder.advance_time(1_000);
    builder.advance_leaderless(5_000);
    let term = builder.index;
    builder.must_execute("ada", WorkCommand::Accept { contact: contact("c-1"), token });
    let mut history = builder.finish();
    assert_all_hold(&history);

    // The next leader does not announce the gap.
    let mut leaderless = history.clone();
    modify_entry(&mut leaderless, term, &BOTH_REPLICAS, |entry| entry.events.clear());
    assert_violated(&leaderless, Invariant::I11);

    // The leader announces the gap, but the deadline fires anyway.
    modify_entry(&mut history, term, &BOTH_REPLICAS, |entry| {
        let ended = ContactEvent::OfferEnded { token, agent: agent("ada"), end: OfferEnd::Rona };
        entry.events.insert(0, Event::Contact { contact: contact("c-1"), what: ended });
    });
    assert_violated(&history, Invariant::I11);
}

/// Returns a history in which a call is offered to a phone-only agent.
fn phone_only_offer_history() -> HistoryBuilder {
    let mut builder = HistoryBuilder::new();
    for to in 2..=acd::limits::CLUSTER_VERSION_MAX {
        builder.must_execute("olena", ClusterCommand::RaiseVersion { to });
    }
    let epoch = builder.ready("ada");
    let name = PhoneName::new("201").expect("a valid phone name");
    let phone = Some(Phone { name, site: SiteId::new("kyiv").expect("a slug") });
    builder.must_execute(
        "ada",
        AgentCommand::UsePhone { agent: agent("ada"), epoch, phone, alone: true },
    );
    builder.call("c-1");
    builder
}

#[test]
fn busy_phone_ends_offer_by_decline() {
    let mut builder = phone_only_offer_history();
    let (contact, token) = (contact("c-1"), builder.token("c-1"));
    let (principal, roles) = (principal("desk"), Roles::of(&[Role::Gateway]));
    builder.must_execute(
        "olena",
        ConfigCommand::PutPrincipal { principal, roles, site: None, expected: None },
    );
    builder.must_execute("desk", AgentCommand::PhoneInUse { agent: agent("ada"), in_use: true });
    builder.must_execute("ada", WorkCommand::Decline { contact, token });
    let declined = builder.index;
    let mut history = builder.finish();
    assert_all_hold(&history);
    modify_entry(&mut history, declined, &BOTH_REPLICAS, |entry| {
        entry.submissions[0].command = ClusterCommand::Tick.into();
    });
    assert_violated(&history, Invariant::I8);
}

#[test]
fn offer_ends_early_only_on_reported_no_answer() {
    let mut builder = phone_only_offer_history();
    let (contact, token) = (contact("c-1"), builder.token("c-1"));
    builder.advance_time(500);
    let why = BridgeFailure::AgentNoAnswer;
    let rang = ContactCommand::BridgeFailedBecause { contact, token, why };
    builder.must_execute("edge", rang.clone());
    let reported = builder.index;
    builder.must_execute("edge", rang);
    let mut history = builder.finish();
    assert_all_hold(&history);
    modify_entry(&mut history, reported, &BOTH_REPLICAS, |entry| {
        entry.submissions[0].command = ClusterCommand::Tick.into();
    });
    assert_violated(&history, Invariant::I11);
}

#[test]
fn stranded_call_closes_early_only_if_customer_is_talking() {
    let mut builder = HistoryBuilder::new();
    for to in 2..=acd::limits::CLUSTER_VERSION_MAX {
        builder.must_execute("olena", ClusterCommand::RaiseVersion { to });
    }
    let (ingress, node) = (principal("edge"), NodeId(1));
    builder.must_execute("edge", ContactCommand::Attach { ingress: ingress.clone(), node });
    let epoch = builder.ready("ada");
    builder.call("c-1");
    let (contact, token) = (contact("c-1"), builder.token("c-1"));
    builder.must_execute("ada", WorkCommand::Accept { contact: contact.clone(), token });
    // The ingress bridges the call, but the cluster never learns of it.
    builder.must_execute("node-1", AgentCommand::SessionLost { agent: agent("ada"), epoch });
    builder.must_execute("node-1", ContactCommand::Detach { ingress, node });
    let held = vec![HeldContact { contact, token: Some(token) }];
    builder.must_execute("edge", ContactCommand::Reattach { contacts: held });
    let claim_index = builder.index;
    let mut history = builder.finish();
    assert_all_hold(&history);
    modify_entry(&mut history, claim_index, &BOTH_REPLICAS, |entry| {
        entry.submissions[0].command = ClusterCommand::Tick.into();
    });
    assert_violated(&history, Invariant::I11);
}

#[test]
fn orphaned_call_is_split_only_at_its_deadline() {
    let mut builder = HistoryBuilder::new();
    for to in 2..=acd::limits::CLUSTER_VERSION_MAX {
        builder.must_execute("olena", ClusterCommand::RaiseVersion { to });
    }
    let site = SiteId::new("lviv").expect("a slug");
    let config = SiteConfig::new(site.clone(), label("Lviv"));
    let options = SiteOptions { island: Some(Millis::seconds(10)), ..SiteOptions::default() };
    builder.must_execute("olena", Put::new(WholeSite { config, options }));
    let (ingress, node) = (principal("edge"), NodeId(1));
    let connector = ConfigCommand::PutPrincipal {
        principal: ingress.clone(),
        roles: Roles::of(&[Role::Ingress, Role::Gateway]),
        site: Some(site.clone()),
        expected: None,
    };
    builder.must_execute("olena", connector);
    builder.must_execute("edge", ContactCommand::Attach { ingress: ingress.clone(), node });
    builder.ready("ada");
    builder.call("c-1");
    let (contact, token) = (contact("c-1"), builder.token("c-1"));
    builder.must_execute("ada", WorkCommand::Accept { contact: contact.clone(), token });
    builder.must_execute("edge", ContactCommand::Bridged { contact, token });
    builder.must_execute("node-1", SiteCommand::Lost { site });
    builder.must_execute("node-1", ContactCommand::Detach { ingress, node });
    builder.advance_time(Settings::default().orphan_after.0);
    builder.tick();
    let split = builder.index;
    let mut history = builder.finish();
    assert_all_hold(&history);
    modify_entry(&mut history, split, &BOTH_REPLICAS, |entry| entry.stamp.0 -= 1);
    assert_violated(&history, Invariant::I8);
}

#[test]
fn detects_email_taken_from_agent_early() {
    let mut builder = HistoryBuilder::new();
    for to in 2..=acd::limits::CLUSTER_VERSION_MAX {
        builder.must_execute("olena", ClusterCommand::RaiseVersion { to });
    }
    let sales = QueueId::new("sales").expect("a slug");
    let mut config = QueueConfig::new(sales.clone(), label("Sales"));
    config.channels = Channels::of(&[Channel::Email]);
    builder.must_execute("olena", ConfigCommand::PutQueue { config, expected: None });
    let epoch = builder.ready("ada");
    let mail = Enqueue::new(contact("m-1"), sales, Channel::Email);
    builder.must_execute("edge", ContactCommand::Enqueue(mail));
    let (contact, token) = (contact("m-1"), builder.token("m-1"));
    builder.must_execute("ada", WorkCommand::Accept { contact: contact.clone(), token });
    builder.must_execute("node-1", AgentCommand::SessionLost { agent: agent("ada"), epoch });
    // Wait for the configured timeout.
    builder.advance_time(600_000);
    builder.tick();
    let lost = builder.index;
    builder.must_execute("ada", WorkCommand::End { contact, token });
    let mut history = builder.finish();
    assert_all_hold(&history);
    modify_entry(&mut history, lost, &BOTH_REPLICAS, |entry| entry.stamp = LogTime(0));
    assert_violated(&history, Invariant::I8);
}

#[test]
fn detects_gap_after_entry_committed_by_next_leader() {
    for gap_ms in [5_000, 0] {
        let mut builder = HistoryBuilder::new();
        builder.ready("ada");
        builder.advance_time(1_000);
        builder.submit_across_election("edge", call("c-1"), 5_000);
        builder.start_term(gap_ms);
        let history = builder.finish();
        match gap_ms {
            0 => assert_violated(&history, Invariant::I11),
            _ => assert_all_hold(&history),
        }
    }
}

#[test]
fn short_gaps_add_up() {
    let mut builder = HistoryBuilder::new();
    for _ in 0..4 {
        let from = builder.recorder().now();
        builder.advance_time(400);
        builder.recorder().record_leaderless(from, builder.recorder().now());
        builder.advance_time(100);
    }
    builder.start_term(0);
    assert_violated(&builder.finish(), Invariant::I11);
}
