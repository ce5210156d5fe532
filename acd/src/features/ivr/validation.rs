//! Validation of a flow's steps and of its graph.
//!
//! In a valid flow, the transitions that need no key form no cycle, and every step but an exit has
//! such a transition. A caller who presses nothing therefore always reaches an exit.

use alloc::collections::BTreeMap;
use alloc::vec;
use alloc::vec::Vec;

use prost::Message;
use proto::stored::v1;

use super::flow::{Action, Flow, FlowCase, FlowStep, InputRetry, StepId};
use super::limits;
use super::session::{FLOW_ATTRIBUTE, PATH_ATTRIBUTE};
use crate::codec::stored::Stored;
use crate::config::{in_range, limit};
use crate::rejection::Rejection;

/// The attributes that the ingress sets, which a caller's input must not replace.
const RESERVED_ATTRIBUTES: [&str; 5] = ["from", "to", "name", FLOW_ATTRIBUTE, PATH_ATTRIBUTE];

/// Why a flow is invalid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FlowError {
    /// The flow has no steps, or is too large.
    Size(Rejection),
    /// A step has an invalid value.
    InvalidStep {
        /// The invalid step.
        step: StepId,
        /// The reason.
        why: Rejection,
    },
    /// Two steps have this id.
    DuplicateStep(StepId),
    /// A step leads to a step that does not exist.
    UnknownStep {
        /// The step with the reference.
        step: StepId,
        /// The missing step.
        target: StepId,
    },
    /// These steps follow each other for ever if the caller presses no key. The last is the first.
    Loop(Vec<StepId>),
}

impl FlowError {
    pub(super) fn into_rejection(self) -> Rejection {
        match self {
            Self::Size(why) | Self::InvalidStep { why, .. } => why,
            Self::DuplicateStep(_) => {
                Rejection::InvalidConfig { what: "two steps of the flow have the same id" }
            }
            Self::UnknownStep { target, .. } => {
                Rejection::Unknown { kind: "step", id: target.as_str().into() }
            }
            Self::Loop(_) => Rejection::InvalidConfig { what: "the flow has a loop without input" },
        }
    }
}

impl Flow {
    /// Checks everything about the flow except its references to other objects.
    pub fn validate(&self) -> Result<(), FlowError> {
        self.check_size().map_err(FlowError::Size)?;
        let mut positions = BTreeMap::new();
        for (position, step) in self.steps.iter().enumerate() {
            if positions.insert(&step.id, position).is_some() {
                return Err(FlowError::DuplicateStep(step.id.clone()));
            }
            check_step(step)
                .map_err(|why| FlowError::InvalidStep { step: step.id.clone(), why })?;
        }
        for FlowStep { id, action, .. } in &self.steps {
            if let Some(target) =
                action.targets().into_iter().find(|to| !positions.contains_key(to))
            {
                return Err(FlowError::UnknownStep { step: id.clone(), target: target.clone() });
            }
        }
        let successors = self.steps.iter().map(|step| {
            step.action.targets_without_input().into_iter().map(|to| positions[to]).collect()
        });
        match find_cycle(&successors.collect::<Vec<_>>()) {
            Some(cycle) => Err(FlowError::Loop(
                cycle.into_iter().map(|at| self.steps[at].id.clone()).collect(),
            )),
            None => Ok(()),
        }
    }

    /// Returns the steps that no session can reach.
    pub fn unreachable_steps(&self) -> Vec<&StepId> {
        let mut is_reached = vec![false; self.steps.len()];
        let mut pending: Vec<usize> = (0..self.steps.len().min(1)).collect();
        while let Some(at) = pending.pop() {
            if !core::mem::replace(&mut is_reached[at], true) {
                let targets = self.steps[at].action.targets();
                pending.extend(targets.into_iter().filter_map(|to| self.position(to)));
            }
        }
        let steps = self.steps.iter().zip(is_reached);
        steps.filter(|(_, is_reached)| !is_reached).map(|(step, _)| &step.id).collect()
    }

    fn check_size(&self) -> Result<(), Rejection> {
        if self.steps.is_empty() {
            return Err(Rejection::InvalidConfig { what: "a flow needs at least one step" });
        }
        limit("steps per flow", self.steps.len(), limits::STEPS_MAX)?;
        let stored: v1::Flow = self.to_stored();
        limit("bytes per flow", stored.encoded_len(), limits::FLOW_BYTES_MAX)
    }
}

fn check_step(FlowStep { play, action, .. }: &FlowStep) -> Result<(), Rejection> {
    limit("parts of a step's speech", play.len(), limits::SPEECH_PARTS_MAX)?;
    if let Some(retry) = action.retry() {
        check_retry(retry)?;
    }
    match action {
        Action::Menu { keys, .. } => {
            if !keys.iter().all(|key| super::is_key(key.value.as_str())) {
                return Err(Rejection::InvalidConfig { what: "a menu's keys are 0 to 9, * and #" });
            }
            check_cases(keys)
        }
        Action::Branch { cases, .. } => check_cases(cases),
        Action::DialExtension { first, last, .. } => {
            let (first, last) = (first.as_str(), last.as_str());
            let is_numeric = first.bytes().chain(last.bytes()).all(|it| it.is_ascii_digit());
            if is_numeric
                && first.len() == last.len()
                && first.len() <= limits::EXTENSION_DIGITS_MAX
                && first <= last
            {
                return Ok(());
            }
            Err(Rejection::InvalidConfig {
                what: "a range needs two ascending extensions of equal length, up to 8 digits",
            })
        }
        Action::Input { attribute, digits_min, digits_max, .. } => {
            if RESERVED_ATTRIBUTES.contains(&attribute.as_str()) {
                return Err(Rejection::InvalidConfig {
                    what: "an input cannot set the attributes from, to, name, flow and ivr",
                });
            }
            in_range("maximum number of digits", *digits_max, 1, limits::DIGITS_MAX)?;
            in_range("minimum number of digits", *digits_min, 1, *digits_max).map(drop)
        }
        _ => Ok(()),
    }
}

fn check_retry(InputRetry { attempts, timeout, invalid }: &InputRetry) -> Result<(), Rejection> {
    limit("parts of a step's speech", invalid.len(), limits::SPEECH_PARTS_MAX)?;
    in_range("number of attempts at a step", *attempts, 1, limits::ATTEMPTS_MAX)?;
    if !(limits::TIMEOUT_MIN..=limits::TIMEOUT_MAX).contains(timeout) {
        return Err(Rejection::InvalidConfig { what: "a step's timeout must be from 1s to 60s" });
    }
    Ok(())
}

fn check_cases(cases: &[FlowCase]) -> Result<(), Rejection> {
    limit("values per branch", cases.len(), limits::CASES_MAX)?;
    if cases.is_empty() || !cases.is_sorted_by(|a, b| a.value.as_str() < b.value.as_str()) {
        return Err(Rejection::InvalidConfig {
            what: "a menu or branch needs distinct choices, and at least one",
        });
    }
    Ok(())
}

/// Returns a cycle of a graph, with its first node repeated at the end. `successors` lists each
/// node's edges.
fn find_cycle(successors: &[Vec<usize>]) -> Option<Vec<usize>> {
    let mut is_acyclic = vec![false; successors.len()];
    for start in 0..successors.len() {
        // A depth-first search: each node on the path, with its unvisited edges.
        let mut path = vec![(start, successors[start].iter())];
        while let Some((node, edges)) = path.last_mut() {
            let Some(&next) = edges.find(|next| !is_acyclic[**next]) else {
                is_acyclic[*node] = true;
                path.pop();
                continue;
            };
            if let Some(from) = path.iter().position(|(node, _)| *node == next) {
                return Some(path[from..].iter().map(|(node, _)| *node).chain([next]).collect());
            }
            path.push((next, successors[next].iter()));
        }
    }
    None
}
