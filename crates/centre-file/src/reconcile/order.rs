//! The order in which a plan is applied.
//!
//! ```text
//! sites, skills, calendars
//!   → new queues, without references to other new ones
//!     → queues in their final form, those that do not overflow into another first
//!       → agents, breaks and dispositions, principals, settings → the features' kinds in turn
//!         → deletions: the features' kinds, agents, breaks and dispositions, principals, queues,
//!           calendars and skills, sites
//!           → the principal who applies the plan, whose roles may be needed until then
//! ```
//!
//! Each step refers only to objects created by earlier steps. If both configurations are acyclic,
//! no step creates an overflow cycle: a queue gets its new overflow target only after all queues
//! downstream have theirs.

use std::collections::{BTreeMap, BTreeSet};

use acd::command::Command;
use acd::config::{Object, Overflow, QueueConfig, WholeQueue};
use acd::ids::{PrincipalId, Revision};

use super::difference::{ChangeKind, ObjectChange, is_self};
use super::object::ObjectKind;
use super::running::RunningConfig;
use crate::{next_command, referenced_queues, without_queue_references};

/// One object's creation, update or deletion within a configuration plan.
#[derive(Clone, Debug)]
pub struct Step {
    /// Index of the change that this step belongs to.
    pub change: usize,
    /// The object after this step. `None` if it is deleted.
    pub wanted: Option<Object>,
}

impl Step {
    /// Returns the step's next command at `feature_level` and the resulting object, or `None` if
    /// the step is complete.
    pub fn next_command(
        &self,
        feature_level: u32,
        existing: Option<&Object>,
        expected: Option<Revision>,
    ) -> Option<(Command, Option<Object>)> {
        let Some(wanted) = &self.wanted else {
            return Some((existing?.deletion(expected)?, None));
        };
        let (command, left) = next_command(feature_level, existing, wanted, expected)?;
        Some((command, Some(left)))
    }
}

/// A batch of mutually independent steps of a configuration plan.
pub type Wave = Vec<Step>;

/// Queues that form an overflow cycle.
#[derive(Debug, PartialEq, Eq)]
pub struct OverflowCycle(pub Vec<String>);

/// Groups the steps of a configuration plan into batches of independent steps, to be sent in
/// sequence.
pub(super) fn plan_waves(
    changes: &[ObjectChange],
    running: &RunningConfig,
    caller: &PrincipalId,
) -> Result<Vec<Wave>, OverflowCycle> {
    let of = |kinds: &[ObjectKind], removed: bool| -> Wave {
        let wanted = |(_, change): &(usize, &ObjectChange)| {
            kinds.contains(&change.object.kind)
                && (change.kind == ChangeKind::Removed) == removed
                && !is_self(&change.object, caller)
        };
        let changes = changes.iter().enumerate().filter(wanted);
        changes.map(|(change, of)| Step { change, wanted: of.after.clone() }).collect()
    };
    let mut waves = vec![of(&[ObjectKind::Site, ObjectKind::Skill, ObjectKind::Calendar], false)];
    waves.extend(queue_waves(of(&[ObjectKind::Queue], false), changes, running)?);
    let rest = [
        ObjectKind::Agent,
        ObjectKind::Break,
        ObjectKind::Disposition,
        ObjectKind::Principal,
        ObjectKind::Settings,
    ];
    waves.push(of(&rest, false));
    waves.extend(ObjectKind::FEATURES.iter().map(|(kind, _)| of(&[*kind], false)));
    waves.extend(ObjectKind::FEATURES.iter().rev().map(|(kind, _)| of(&[*kind], true)));
    waves.push(of(&[ObjectKind::Agent, ObjectKind::Break, ObjectKind::Disposition], true));
    waves.push(of(&[ObjectKind::Principal], true));
    waves.extend(queue_deletions(of(&[ObjectKind::Queue], true), changes));
    waves.push(of(&[ObjectKind::Calendar, ObjectKind::Skill], true));
    waves.push(of(&[ObjectKind::Site], true));
    let own = changes.iter().enumerate().filter(|(_, change)| is_self(&change.object, caller));
    waves.push(own.map(|(change, own)| Step { change, wanted: own.after.clone() }).collect());
    waves.retain(|wave| !wave.is_empty());
    Ok(waves)
}

/// Returns all commands of a plan, without expected revisions, each with the index of its change.
pub fn commands(
    changes: &[ObjectChange],
    feature_level: u32,
    waves: &[Wave],
) -> Vec<(usize, Command)> {
    let mut objects: Vec<_> = changes.iter().map(|change| change.before.clone()).collect();
    let mut commands = Vec::new();
    for step in waves.iter().flatten() {
        let object = &mut objects[step.change];
        while let Some((command, left)) = step.next_command(feature_level, object.as_ref(), None) {
            commands.push((step.change, command));
            *object = left;
        }
    }
    commands
}

fn queue_in(object: Option<&Object>) -> Option<&WholeQueue> {
    match object? {
        Object::Queue(queue) => Some(queue),
        _ => None,
    }
}

fn config_in(object: Option<&Object>) -> Option<&QueueConfig> {
    queue_in(object).map(|queue| &queue.config)
}

/// Returns batches of steps that first create new queues and then update all queues to their final
/// configuration.
fn queue_waves(
    puts: Wave,
    changes: &[ObjectChange],
    running: &RunningConfig,
) -> Result<Vec<Wave>, OverflowCycle> {
    let depths = overflow_depths(changes, running)?;
    let is_new = |step: &Step| changes[step.change].kind == ChangeKind::Added;
    let new: BTreeSet<_> = puts
        .iter()
        .filter(|step| is_new(step))
        .filter_map(|step| Some(config_in(step.wanted.as_ref())?.id.clone()))
        .collect();
    let mut created = Vec::new();
    let mut by_depth: BTreeMap<usize, Wave> = BTreeMap::new();
    for step in puts {
        // Every step here puts a queue.
        let Some(queue) = queue_in(step.wanted.as_ref()) else { continue };
        let config = &queue.config;
        if is_new(&step) {
            if !referenced_queues(queue).any(|queue| new.contains(queue)) {
                created.push(step);
                continue;
            }
            let wanted = Some(without_queue_references(queue.clone()).into());
            created.push(Step { change: step.change, wanted });
        }
        let depth = depths.get(config.id.as_str()).copied().unwrap_or(0);
        by_depth.entry(depth).or_default().push(step);
    }
    Ok([created].into_iter().chain(by_depth.into_values()).collect())
}

/// Returns the length of each queue's overflow chain in the final configuration.
fn overflow_depths(
    changes: &[ObjectChange],
    running: &RunningConfig,
) -> Result<BTreeMap<String, usize>, OverflowCycle> {
    let mut next: BTreeMap<&str, Option<&str>> = BTreeMap::new();
    let existing = running.objects.values().map(|existing| Some(&existing.whole));
    let wanted = changes.iter().map(|change| change.after.as_ref());
    for config in existing.chain(wanted).filter_map(config_in) {
        let overflow = match &config.overflow {
            Overflow::Queue(queue) => Some(queue.as_str()),
            Overflow::Reject | Overflow::Callback => None,
        };
        next.insert(config.id.as_str(), overflow);
    }
    let mut depths: BTreeMap<String, usize> = BTreeMap::new();
    for start in next.keys() {
        let mut path: Vec<&str> = Vec::new();
        let mut at = Some(*start);
        let base_depth = loop {
            let Some(queue) = at else { break 0 };
            if let Some(depth) = depths.get(queue) {
                break depth + 1;
            }
            if let Some(from) = path.iter().position(|passed| *passed == queue) {
                path.push(queue);
                return Err(OverflowCycle(
                    path[from..].iter().map(|id| (*id).to_owned()).collect(),
                ));
            }
            path.push(queue);
            at = next.get(queue).copied().flatten();
        };
        for (passed, queue) in path.iter().rev().enumerate() {
            depths.insert((*queue).to_owned(), base_depth + passed);
        }
    }
    Ok(depths)
}

/// Orders queue deletions so that unreferenced queues go first. Queues that reference each other
/// have their references removed before deletion.
fn queue_deletions(deletions: Wave, changes: &[ObjectChange]) -> Vec<Wave> {
    let queue = |step: &Step| queue_in(changes[step.change].before.as_ref());
    let config = |step: &Step| queue(step).map(|queue| &queue.config);
    let mut left = deletions;
    let mut waves = Vec::new();
    while !left.is_empty() {
        let is_named = |step: &Step| {
            let others = left.iter().filter(|other| other.change != step.change);
            let id = config(step).map(|config| &config.id);
            others.filter_map(queue).any(|other| referenced_queues(other).any(|q| Some(q) == id))
        };
        let (stay, go): (Wave, Wave) = left.iter().cloned().partition(is_named);
        if !go.is_empty() {
            waves.push(go);
            left = stay;
            continue;
        }
        // Every remaining queue is referenced by another.
        let freed = stay.iter().filter_map(|step| {
            let wanted = Some(without_queue_references(queue(step)?.clone()).into());
            Some(Step { change: step.change, wanted })
        });
        waves.push(freed.collect());
        waves.push(stay);
        break;
    }
    waves
}
