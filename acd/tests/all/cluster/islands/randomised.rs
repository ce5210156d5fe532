//! Randomised tests in which both sides of a partition act independently.
//!
//! After the merge, each call must exist exactly once, no conversation may be disconnected, and
//! nothing else may have changed. Deliberately injected bugs must be detected.

use std::collections::{BTreeMap, BTreeSet};

use acd::event::{AgentEvent, ContactEvent, Event};
use acd::record::Record;
use prost::Message;
use proto::stored::v1;
use v1::snapshot_item::Item;

use super::{
    centre, closed_contacts, connect_site, heal, merge_commands, offered_by_interval, partition,
};
use crate::generator::CommandGenerator;
use crate::scene::*;

/// Number of randomised partition scenarios to run.
const RUNS: u64 = 30;

/// One side of a simulated network partition: its site, agents, queue and call counter.
struct Side {
    site: &'static str,
    agents: &'static [&'static str],
    queue: &'static str,
    calls: u32,
}

impl Side {
    const KYIV: Self =
        Self { site: "kyiv", agents: &["anna", "borys"], queue: "billing", calls: 0 };
    const LVIV: Self = Self { site: "lviv", agents: &["lesia"], queue: "sales", calls: 0 };

    /// Returns the sorted ids of the calls from this side's site whose stage is one of `stages`.
    fn calls_in(&self, s: &Scene, stages: &[&str]) -> Vec<String> {
        let ingress = format!("edge-{}", self.site);
        let calls = s.centre.tables().contacts();
        let calls = calls.filter(|call| call.ingress.as_str() == ingress);
        let calls = calls.filter(|call| stages.contains(&call.stage.word()));
        let mut calls: Vec<_> = calls.map(|call| call.id.to_string()).collect();
        calls.sort();
        calls
    }

    fn step(&mut self, s: &mut Scene, chance: &mut CommandGenerator) {
        let some = |calls: Vec<String>, chance: &mut CommandGenerator| {
            let count = calls.len() as u64;
            (count > 0).then(|| calls[chance.below(count) as usize].clone())
        };
        match chance.below(7) {
            0 | 1 => {
                self.calls += 1;
                s.call(&format!("{}-{}-{}", self.site, s.index, self.calls), self.queue, self.site);
            }
            2 | 3 => {
                if let Some(call) = some(self.calls_in(s, &["offered"]), chance) {
                    s.connect(&call);
                }
            }
            4 => {
                if let Some(call) = some(self.calls_in(s, &["connected"]), chance) {
                    if chance.one_in(2) { s.hold(&call) } else { s.complete(&call) }
                }
            }
            5 => {
                let stages = ["queued", "offered", "connected", "held"];
                if let Some(call) = some(self.calls_in(s, &stages), chance) {
                    s.hang_up(&call, self.site);
                }
            }
            _ => s.advance(seconds(chance.below(15))),
        }
    }
}

/// Returns the snapshot items that must not change when Kyiv's island-mode state is merged into the
/// cluster. Omits Kyiv's calls and agents, closed contacts, statistics, merge progress and
/// cluster-wide data.
fn unrelated_items(s: &Scene) -> Vec<Item> {
    let mut bytes = Vec::new();
    s.centre.snapshot().write(&mut |chunk| bytes.extend_from_slice(chunk));
    let (mut rest, mut items) = (&bytes[..], Vec::new());
    while !rest.is_empty() {
        let item = v1::SnapshotItem::decode_length_delimited(&mut rest).unwrap().item.unwrap();
        let is_other = match &item {
            Item::Centre(_) | Item::Trailer(_) | Item::Tally(_) | Item::GivenBack(_) => false,
            Item::ClosedContact(_) | Item::Incident(_) | Item::IncidentTracker(_) => false,
            Item::Contact(contact) => contact.ingress != "edge-kyiv",
            Item::Agent(agent) => agent.config.as_ref().is_some_and(|agent| agent.id == "lesia"),
            _ => true,
        };
        if is_other {
            items.push(item);
        }
    }
    items
}

/// Returns the offer tokens and session epochs allocated in `events`.
fn allocated_numbers(events: &[Event]) -> BTreeSet<u64> {
    let numbers = events.iter().filter_map(|event| match event {
        Event::Contact { what: ContactEvent::Offered { token, .. }, .. } => Some(token.0),
        Event::Agent { what: AgentEvent::LoggedIn { epoch, .. }, .. } => Some(epoch.0),
        _ => None,
    });
    numbers.collect()
}

/// Returns how often each contact id occurs among the live and closed contacts.
fn occurrences(s: &Scene) -> BTreeMap<String, u32> {
    let live = s.centre.tables().contacts().map(|contact| contact.id.to_string());
    let mut places = BTreeMap::new();
    closed_contacts(s).into_iter().chain(live).for_each(|id| *places.entry(id).or_default() += 1);
    places
}

/// Checks that no agent's handling and available time in the interval statistics adds up to more
/// than the test's elapsed time.
pub(super) fn check_time(s: &Scene) -> Result<(), String> {
    let recorded = s.records.iter().filter_map(|record| match record {
        Record::Tally(stats) => Some(&**stats),
        _ => None,
    });
    let mut spent = BTreeMap::new();
    for stats in recorded.chain([&**s.centre.interval_stats()]) {
        for ((_, agent), time) in stats.times.iter() {
            *spent.entry(agent).or_insert(0) += time.handling.0 + time.available.0;
        }
    }
    match spent.into_iter().find(|(_, spent)| *spent > s.now - MORNING_MS) {
        Some((agent, _)) => Err(format!("{agent} worked longer than there was time")),
        None => Ok(()),
    }
}

/// Runs one random scenario in which Kyiv is partitioned, works in island mode and is merged back.
/// `change` modifies the state machine just before the partition. An error describes the violated
/// invariant.
fn run_scenario(seed: u64, change: impl FnOnce(&mut acd::Centre)) -> Result<(), String> {
    let (mut chance, mut kyiv, mut lviv) = (CommandGenerator::new(seed), Side::KYIV, Side::LVIV);
    let mut s = centre();
    s.put_queue(queue_config("sales"));
    for side in [&kyiv, &lviv] {
        side.agents
            .iter()
            .for_each(|agent| s.add_ready_agent(agent, side.site, &[(side.queue, 1)]));
    }
    s.advance(seconds(600));
    for _ in 0..chance.below(30) {
        kyiv.step(&mut s, &mut chance);
        lviv.step(&mut s, &mut chance);
    }
    change(&mut s.centre);
    let mut island = partition(&mut s);
    let connected = kyiv.calls_in(&island, &["connected", "held"]);
    let held: Vec<_> = connected.iter().map(|id| (id.as_str(), Some(island.token(id)))).collect();
    let waits = kyiv.calls_in(&island, &["stranded"]);
    let all: Vec<_> = held.iter().copied().chain(waits.iter().map(|id| (&**id, None))).collect();
    connect_site(&mut island, kyiv.agents, &all);
    let mut acknowledged: BTreeSet<String> = connected.iter().chain(&waits).cloned().collect();
    for _ in 0..10 + chance.below(40) {
        kyiv.step(&mut island, &mut chance);
        lviv.step(&mut s, &mut chance);
    }
    acknowledged.extend(island.events.iter().filter_map(|event| match event {
        Event::Contact { contact, what: ContactEvent::Enqueued { .. } } => {
            Some(contact.to_string())
        }
        _ => None,
    }));
    if allocated_numbers(&island.events).first() <= allocated_numbers(&s.events).last() {
        return Err("both sides draw the same numbers".into());
    }

    heal(&mut s, &mut island);
    let (unchanged, parts) = (unrelated_items(&s), merge_commands(&island));
    for (number, part) in parts.iter().enumerate() {
        // Also send parts out of order and repeatedly.
        let other = chance.below(parts.len() as u64) as usize;
        if other != number {
            let _ = s.try_as("node-1", parts[other].clone());
        }
        s.apply_ok("node-1", part.clone());
        s.apply_ok("node-1", part.clone());
    }
    if unrelated_items(&s) != unchanged {
        return Err("something else was changed".into());
    }
    let places = occurrences(&s);
    if let Some(id) = acknowledged.iter().find(|id| places.get(*id) != Some(&1)) {
        return Err(format!("{id} is there {:?} times", places.get(id)));
    }
    let closed = closed_contacts(&s).len() as u32;
    let ended: u32 = offered_by_interval(&s).into_iter().map(|(_, ended)| ended).sum();
    if ended != closed {
        return Err(format!("{ended} were counted of {closed}"));
    }
    check_time(&s)?;
    for on_island in island.centre.tables().contacts() {
        let Some(in_cluster) = s.centre.contact(&on_island.id) else {
            return Err(format!("{} does not go on", on_island.id));
        };
        let is_same =
            (in_cluster.place(), in_cluster.arrived, in_cluster.entered_queue, in_cluster.answered)
                == (
                    on_island.place(),
                    on_island.arrived,
                    on_island.entered_queue,
                    on_island.answered,
                )
                && s.with(on_island.id.as_str()) == island.with(on_island.id.as_str());
        if !is_same {
            return Err(format!("{} is not as it was", on_island.id));
        }
    }
    s.centre.check_invariants()
}

#[test]
fn merge_keeps_each_call_once_and_changes_nothing_else() {
    for seed in 0..RUNS {
        run_scenario(seed, |_| {}).unwrap_or_else(|why| panic!("seed {seed}: {why}"));
    }
}

#[cfg(debug_assertions)]
#[test]
fn injected_bugs_on_either_side_are_detected() {
    use acd::Mutation as Bug;
    for bug in [Bug::IslandNumbers, Bug::IslandTally, Bug::OtherCalls, Bug::AdoptRepeats] {
        // The scene also checks the state's invariants, and panics on a violation.
        let play = |seed| {
            std::panic::catch_unwind(|| run_scenario(seed, |centre| centre.mutate(Some(bug))))
        };
        let is_found = |seed| !matches!(play(seed), Ok(Ok(())));
        assert!((0..RUNS).any(is_found), "{bug:?}");
    }
}
