//! Random commands and faults around ring-all, checked against a ledger of the emitted events.
//!
//! The centre is restored from its snapshot at random, and must stay equal to a replica that never is.

use std::collections::{BTreeMap, BTreeSet};

use acd::channel::Medium;
use acd::command::{
    AgentCommand, BridgeFailure, Command, ConfigCommand, ContactCommand, HeldContact, Put,
    SiteCommand, WorkCommand,
};
use acd::config::{CallTreatment, Overflow, QueueConfig, QueueOptions, WholeQueue};
use acd::event::{ContactEvent, Event, OfferEnd};
use acd::event_history::{HistoryEvent, SimpleEvent};
use acd::ids::{ContactId, OfferToken};

use super::{AGENTS, billing, centre, ringing_call};
use crate::adversarial::rng::TestRng;
use crate::cluster::islands::{connect_site, merge, partition};
use crate::contacts::histories::restore;
use crate::scene::*;

const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];

/// The offers that an ingress would consider open, according to the events alone.
#[derive(Default)]
struct Ledger {
    events_read: usize,
    open: BTreeMap<ContactId, BTreeSet<OfferToken>>,
    /// Every offer so far, in order.
    offers: Vec<(ContactId, OfferToken)>,
    declared: BTreeSet<ContactId>,
    /// The number of accepted offers that had competitors.
    contested: u32,
}

impl Ledger {
    fn check(&mut self, s: &Scene) {
        let mut withdrawn = 0;
        for event in &s.events[self.events_read..] {
            let Event::Contact { contact, what } = event else { continue };
            let open = self.open.entry(contact.clone()).or_default();
            match what {
                ContactEvent::Offered { token, .. } => {
                    assert!(open.is_empty() || self.declared.contains(contact), "{contact}");
                    open.insert(*token);
                    self.offers.push((contact.clone(), *token));
                }
                ContactEvent::OfferEnded { token, end, .. } => {
                    assert!(open.remove(token), "{contact}: {token:?} ended twice");
                    withdrawn += u32::from(*end == OfferEnd::Withdrawn);
                }
                ContactEvent::Accepted { token, .. } | ContactEvent::Connected { token, .. } => {
                    assert_eq!(*open, BTreeSet::from([*token]), "{contact} has a second agent");
                    self.contested += u32::from(withdrawn > 0);
                }
                ContactEvent::Closed(record) => {
                    let mut offered = None;
                    for entry in &record.way {
                        match &entry.what {
                            HistoryEvent::Offered { agent, .. } => offered = Some(agent),
                            HistoryEvent::OfferEnded(_) => assert!(offered.take().is_some()),
                            HistoryEvent::Plain(SimpleEvent::Connected) => {
                                assert!(offered.is_some())
                            }
                            _ => {}
                        }
                    }
                    assert!(
                        record.agent.is_none() || record.agent.as_ref() == offered,
                        "{contact}"
                    );
                    assert!(open.iter().all(|token| record.token == Some(*token)), "{contact}");
                    open.clear();
                }
                _ => {}
            }
        }
        self.events_read = s.events.len();
        for live in s.centre.tables().contacts() {
            let tokens: BTreeSet<_> = live.engagements().map(|with| with.token).collect();
            assert_eq!(Some(&tokens), self.open.get(&live.id), "{}", live.id);
        }
    }
}

/// Returns a random command and its sender. Most refer to one of the latest offers.
fn random_command(s: &Scene, ledger: &mut Ledger, rng: &mut TestRng) -> (String, Command) {
    let latest = &ledger.offers[ledger.offers.len().saturating_sub(8)..];
    let (id, token) = rng.maybe(latest).cloned().unwrap_or((contact("none"), OfferToken(0)));
    let (site_name, (name, home)) = (rng.name(&SITES), *rng.of(&AGENTS));
    let (connector, node) = (format!("edge-{site_name}"), Scene::node_of(site_name));
    let (who, site) = (agent(name), site(site_name));
    let epoch = s.centre.agent(&who).and_then(|it| it.session).map(|session| session.epoch);
    let login = AgentCommand::LogIn { agent: who.clone(), node: Scene::node_of(home) };
    let failures = [
        BridgeFailure::AgentNoAnswer,
        BridgeFailure::AgentPhoneOff,
        BridgeFailure::AgentSiteUnreachable,
        BridgeFailure::NoLine,
    ];
    let (sender, command): (&str, Command) = match (rng.below(100), epoch) {
        (0..12, _) => {
            let mut call = ringing_call(&format!("c{}", s.index));
            call.can_ring_all = rng.percent(85);
            ledger.declared.extend(call.can_ring_all.then(|| call.contact.clone()));
            (&connector, ContactCommand::Enqueue(call).into())
        }
        (12..24, _) => ("desk", WorkCommand::Accept { contact: id, token }.into()),
        (24..29, _) => ("desk", WorkCommand::Decline { contact: id, token }.into()),
        (29..37, _) => ("desk", ContactCommand::Bridged { contact: id, token }.into()),
        (37..41, _) => {
            let why = *rng.of(&failures);
            ("desk", ContactCommand::BridgeFailedBecause { contact: id, token, why }.into())
        }
        (41..49, _) => ("desk", ContactCommand::HangUp { contact: id }.into()),
        (49..51, _) => {
            let to = if rng.percent(50) { to_queue("billing") } else { to_agent(name) };
            ("desk", WorkCommand::Transfer { contact: id, token, to }.into())
        }
        (51..53, _) => ("desk", ContactCommand::PickUp { contact: id, token, agent: who }.into()),
        (53, _) => {
            ("desk", ContactCommand::RequestCallback { contact: id, not_before: None }.into())
        }
        (54, _) => ("desk", ContactCommand::Interrupted { contact: id }.into()),
        (55, _) => ("olena", ContactCommand::Move { contact: id, to: queue("sales") }.into()),
        (56, _) => ("olena", billing(rng.below(6) as u8 + 1).into()),
        (57, _) => {
            ("node-1", ContactCommand::Detach { ingress: principal(&connector), node }.into())
        }
        (58..62, _) => {
            ("node-1", ContactCommand::Attach { ingress: principal(&connector), node }.into())
        }
        (62..66, _) => {
            let live = s.centre.tables().contacts();
            let mut contacts: Vec<_> =
                live.map(|it| HeldContact { contact: it.id.clone(), token: None }).collect();
            contacts.sort_by(|a, b| a.contact.cmp(&b.contact));
            ("desk", ContactCommand::Reattach { contacts }.into())
        }
        (66, _) => {
            let (deadline, expiry) = (seconds(2), seconds(30));
            let (callback, force) = (rng.percent(50), rng.percent(50));
            (
                "olena",
                SiteCommand::Drain { site, deadline, expiry, callback, force, expected: None }
                    .into(),
            )
        }
        (67, _) => ("node-1", SiteCommand::Lost { site }.into()),
        (68..72, _) => ("node-1", SiteCommand::CaughtUp { site }.into()),
        (72..76, _) => ("olena", SiteCommand::Return { site, expected: None }.into()),
        (76, Some(epoch)) => ("node-1", AgentCommand::SessionLost { agent: who, epoch }.into()),
        (77, _) => ("olena", AgentCommand::ForceLogOut { agent: who }.into()),
        (78..81, Some(epoch)) => {
            let (phone, alone) = (Some(phone(rng.name(&[name, "shared"]), home)), rng.percent(80));
            ("desk", AgentCommand::UsePhone { agent: who, epoch, phone, alone }.into())
        }
        (81, _) => {
            ("desk", AgentCommand::PhoneInUse { agent: who, in_use: rng.percent(30) }.into())
        }
        (82, _) => {
            let mut config = roster_entry(name, home, &[("billing", 1), ("sales", 1)]);
            config.capacity.max[Medium::Voice.index()] = 2;
            ("olena", ConfigCommand::PutAgent { config, expected: None }.into())
        }
        (83..94, Some(epoch)) => ("desk", AgentCommand::Ready { agent: who, epoch }.into()),
        _ => ("desk", login.into()),
    };
    (sender.to_owned(), command)
}

fn run(s: &mut Scene, ledger: &mut Ledger, rng: &mut TestRng, steps: u32) {
    let (mut replica, mut applied) = (s.centre.clone(), s.log.len());
    for _ in 0..steps {
        let (sender, command) = random_command(s, ledger, rng);
        // Stale and misplaced commands are part of the test.
        let _ = s.try_as(&sender, command);
        if rng.percent(15) {
            s.advance(rng.seconds(&[1, 1, 3, 21]));
        }
        s.centre.check_invariants().unwrap();
        ledger.check(s);
        if rng.percent(10) {
            restore(s);
        }
    }
    let mut index = s.index - (s.log.len() - applied) as u64;
    while let Some((stamp, submissions)) = s.log.get(applied) {
        (index, applied) = (index + 1, applied + 1);
        let _ = replica.apply(index, *stamp, submissions[0].clone(), &mut Vec::new());
    }
    assert_eq!(replica.state_hash(), s.centre.state_hash());
}

#[test]
#[allow(clippy::disallowed_methods, reason = "a test may be told how long to run")]
fn at_most_one_offer_is_accepted_under_random_faults() {
    let cases = std::env::var("QUORUMCALL_CASES").ok().and_then(|n| n.parse().ok()).unwrap_or(20);
    let mut contested = 0;
    for seed in 0..cases {
        println!("seed {seed}");
        let (mut s, mut ledger, mut rng) = (centre(5), Ledger::default(), TestRng::new(seed));
        let options = QueueOptions { ring_all: 2, ..QueueOptions::default() };
        let treatment = CallTreatment { empty: Some(Overflow::Reject), ..Default::default() };
        let config = QueueConfig { wrap_up: seconds(0), ..queue_config("sales") };
        s.apply_ok("olena", Put::new(WholeQueue { options, treatment, ..config.into() }));
        run(&mut s, &mut ledger, &mut rng, 200);
        contested += ledger.contested;

        if s.site_state("kyiv") == "active" {
            let mut island = partition(&mut s);
            ledger.check(&s);
            connect_site(&mut island, &["anna", "boris"], &[]);
            island.enqueue(ringing_call("on-island"), "kyiv");
            island.centre.check_invariants().unwrap();
            restore(&mut island);
            merge(&mut s, &mut island);
            s.centre.check_invariants().unwrap();
            restore(&mut s);
        }
    }
    assert!(u64::from(contested) >= cases, "only {contested} offers had competitors");
}
