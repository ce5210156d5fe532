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

use super::{centre, closed, come, counted, cut, mend, parts};
use crate::chance::Chance;
use crate::scene::*;

/// Number of random runs.
const TIMES: u64 = 30;

/// One side of the partition: its site, agents, queue and call counter.
struct Side {
    city: &'static str,
    agents: &'static [&'static str],
    queue: &'static str,
    calls: u32,
}

impl Side {
    const KYIV: Self =
        Self { city: "kyiv", agents: &["anna", "borys"], queue: "billing", calls: 0 };
    const LVIV: Self = Self { city: "lviv", agents: &["lesia"], queue: "sales", calls: 0 };

    /// Returns the ids of this site's calls that are in one of `stages`.
    fn calls_in(&self, s: &Scene, stages: &[&str]) -> Vec<String> {
        let ingress = format!("edge-{}", self.city);
        let calls = s.centre.tables().contacts();
        let calls = calls.filter(|call| call.ingress.as_str() == ingress);
        let calls = calls.filter(|call| stages.contains(&call.stage.word()));
        let mut calls: Vec<_> = calls.map(|call| call.id.to_string()).collect();
        calls.sort();
        calls
    }

    fn act(&mut self, s: &mut Scene, chance: &mut Chance) {
        let some = |calls: Vec<String>, chance: &mut Chance| {
            let count = calls.len() as u64;
            (count > 0).then(|| calls[chance.below(count) as usize].clone())
        };
        match chance.below(7) {
            0 | 1 => {
                self.calls += 1;
                s.call(&format!("{}-{}-{}", self.city, s.index, self.calls), self.queue, self.city);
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
                    s.hang_up(&call, self.city);
                }
            }
            _ => s.pass(seconds(chance.below(15))),
        }
    }
}

/// Returns all snapshot items except this site's calls and agents.
fn others(s: &Scene) -> Vec<Item> {
    let mut bytes = Vec::new();
    s.centre.snapshot().write(&mut |chunk| bytes.extend_from_slice(chunk));
    let (mut rest, mut items) = (&bytes[..], Vec::new());
    while !rest.is_empty() {
        let item = v1::SnapshotItem::decode_length_delimited(&mut rest).unwrap().item.unwrap();
        let is_other = match &item {
            Item::Centre(_) | Item::Trailer(_) | Item::Tally(_) | Item::GivenBack(_) => false,
            Item::ClosedContact(_) => false,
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

/// Returns the offer tokens and session epochs that a side has allocated.
fn drawn(events: &[Event]) -> BTreeSet<u64> {
    let numbers = events.iter().filter_map(|event| match event {
        Event::Contact { what: ContactEvent::Offered { token, .. }, .. } => Some(token.0),
        Event::Agent { what: AgentEvent::LoggedIn { epoch, .. }, .. } => Some(epoch.0),
        _ => None,
    });
    numbers.collect()
}

/// Returns how often each contact occurs, live or closed.
fn places(s: &Scene) -> BTreeMap<String, u32> {
    let live = s.centre.tables().contacts().map(|contact| contact.id.to_string());
    let mut places = BTreeMap::new();
    closed(s).into_iter().chain(live).for_each(|id| *places.entry(id).or_default() += 1);
    places
}

/// Checks that the agent time in the statistics does not exceed the elapsed time.
pub(super) fn check_time(s: &Scene) -> Result<(), String> {
    let recorded = s.records.iter().filter_map(|record| match record {
        Record::Tally(tally) => Some(&**tally),
        _ => None,
    });
    let mut spent = BTreeMap::new();
    for tally in recorded.chain([&**s.centre.tally()]) {
        for ((_, agent), time) in tally.times.iter() {
            *spent.entry(agent).or_insert(0) += time.handling.0 + time.available.0;
        }
    }
    match spent.into_iter().find(|(_, spent)| *spent > s.now - MORNING) {
        Some((agent, _)) => Err(format!("{agent} worked longer than there was time")),
        None => Ok(()),
    }
}

/// Runs one scenario after applying `change` to the state machine. An error describes the violated
/// invariant.
fn play(seed: u64, change: impl FnOnce(&mut acd::Centre)) -> Result<(), String> {
    let (mut chance, mut kyiv, mut lviv) = (Chance::new(seed), Side::KYIV, Side::LVIV);
    let mut s = centre();
    s.put_queue(queue_config("sales"));
    for side in [&kyiv, &lviv] {
        side.agents.iter().for_each(|agent| s.staff(agent, side.city, &[(side.queue, 1)]));
    }
    s.pass(seconds(600));
    for _ in 0..chance.below(30) {
        kyiv.act(&mut s, &mut chance);
        lviv.act(&mut s, &mut chance);
    }
    change(&mut s.centre);
    let mut island = cut(&mut s);
    let talks = kyiv.calls_in(&island, &["connected", "held"]);
    let held: Vec<_> = talks.iter().map(|id| (id.as_str(), Some(island.token(id)))).collect();
    let waits = kyiv.calls_in(&island, &["stranded"]);
    let all: Vec<_> = held.iter().copied().chain(waits.iter().map(|id| (&**id, None))).collect();
    come(&mut island, kyiv.agents, &all);
    let mut acknowledged: BTreeSet<String> = talks.iter().chain(&waits).cloned().collect();
    for _ in 0..10 + chance.below(40) {
        kyiv.act(&mut island, &mut chance);
        lviv.act(&mut s, &mut chance);
    }
    acknowledged.extend(island.events.iter().filter_map(|event| match event {
        Event::Contact { contact, what: ContactEvent::Enqueued { .. } } => {
            Some(contact.to_string())
        }
        _ => None,
    }));
    if drawn(&island.events).first() <= drawn(&s.events).last() {
        return Err("both sides draw the same numbers".into());
    }

    mend(&mut s, &mut island);
    let (unchanged, parts) = (others(&s), parts(&island));
    for (number, part) in parts.iter().enumerate() {
        // Also send parts out of order and repeatedly.
        let other = chance.below(parts.len() as u64) as usize;
        if other != number {
            let _ = s.try_as("node-1", parts[other].clone());
        }
        s.must("node-1", part.clone());
        s.must("node-1", part.clone());
    }
    if others(&s) != unchanged {
        return Err("something else was changed".into());
    }
    let places = places(&s);
    if let Some(id) = acknowledged.iter().find(|id| places.get(*id) != Some(&1)) {
        return Err(format!("{id} is there {:?} times", places.get(id)));
    }
    let closed = closed(&s).len() as u32;
    let ended: u32 = counted(&s).into_iter().map(|(_, ended)| ended).sum();
    if ended != closed {
        return Err(format!("{ended} were counted of {closed}"));
    }
    check_time(&s)?;
    for there in island.centre.tables().contacts() {
        let Some(here) = s.centre.contact(&there.id) else {
            return Err(format!("{} does not go on", there.id));
        };
        let is_same = (here.place(), here.arrived, here.entered_queue, here.answered)
            == (there.place(), there.arrived, there.entered_queue, there.answered)
            && s.with(there.id.as_str()) == island.with(there.id.as_str());
        if !is_same {
            return Err(format!("{} is not as it was", there.id));
        }
    }
    s.centre.check_invariants()
}

#[test]
fn merge_keeps_each_call_once_and_changes_nothing_else() {
    for seed in 0..TIMES {
        play(seed, |_| {}).unwrap_or_else(|why| panic!("seed {seed}: {why}"));
    }
}

#[cfg(debug_assertions)]
#[test]
fn injected_bugs_on_either_side_are_detected() {
    use acd::Mutation as Bug;
    for bug in [Bug::IslandNumbers, Bug::IslandTally, Bug::OtherCalls, Bug::AdoptRepeats] {
        // The scene also checks the state's invariants, and panics on a violation.
        let play =
            |seed| std::panic::catch_unwind(|| play(seed, |centre| centre.mutate(Some(bug))));
        let is_found = |seed| !matches!(play(seed), Ok(Ok(())));
        assert!((0..TIMES).any(is_found), "{bug:?}");
    }
}
