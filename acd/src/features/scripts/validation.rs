//! Validation of a script's steps and of its graph.
//!
//! A valid script is a directed acyclic graph in which every step is reachable and every path
//! reaches an ending. A contact therefore has at most one answer per step.

use alloc::collections::BTreeSet;

use prost::Message;
use proto::stored::v1;

use super::limits;
use super::script::{Script, ScriptStep, Transition};
use crate::apply::unknown_object;
use crate::codec::stored::Stored;
use crate::config::limit;
use crate::features::ivr::StepId;
use crate::rejection::Rejection;

/// Why a script is invalid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScriptError {
    /// The step at fault, or `None` if the error concerns the whole script.
    pub step: Option<StepId>,
    /// The reason.
    pub why: Rejection,
}

fn require(condition: bool, what: &'static str) -> Result<(), Rejection> {
    if condition { Ok(()) } else { Err(Rejection::InvalidConfig { what }) }
}

fn at(step: &ScriptStep) -> impl Fn(Rejection) -> ScriptError {
    |why| ScriptError { step: Some(step.id.clone()), why }
}

impl Script {
    /// Checks the script's size, steps and graph, and returns the first error.
    pub fn validate(&self) -> Result<(), ScriptError> {
        self.check_size().map_err(|why| ScriptError { step: None, why })?;
        for step in &self.steps {
            self.check_step(step).map_err(at(step))?;
        }
        let mut reached = BTreeSet::new();
        self.visit(&self.steps[0], &mut BTreeSet::new(), &mut reached)?;
        self.steps.iter().try_for_each(|step| {
            require(reached.contains(&step.id), "no answer leads to this step").map_err(at(step))
        })
    }

    fn check_size(&self) -> Result<(), Rejection> {
        require(!self.steps.is_empty(), "a script needs at least one step")?;
        limit("steps per script", self.steps.len(), limits::STEPS_MAX)?;
        let stored: v1::Script = self.to_stored();
        limit("bytes per script", stored.encoded_len(), limits::SCRIPT_BYTES_MAX)
    }

    fn check_step(&self, step: &ScriptStep) -> Result<(), Rejection> {
        let namesakes = self.steps.iter().filter(|other| other.id == step.id).count();
        require(namesakes == 1, "two steps of the script have the same id")?;
        require(!step.say.as_str().trim().is_empty(), "a step needs a text to say")?;
        limit("choices per step", step.choices.len(), limits::CHOICES_MAX)?;
        let ids: BTreeSet<_> = step.choices.iter().map(|choice| &choice.id).collect();
        require(ids.len() == step.choices.len(), "two choices of the step have the same id")?;
        match step.field {
            Some(_) => require(ids.is_empty(), "a step has either a field or choices")?,
            None => require(
                !step.is_optional && step.prefill.is_none(),
                "only a field can be optional or prefilled",
            )?,
        }
        for Transition { next, end } in step.transitions() {
            require(
                next.is_some() || end.is_some(),
                "the step is a dead end, because an answer has no next step or ending",
            )?;
            require(
                next.is_none() || end.is_none(),
                "an answer has either a next step or an ending",
            )?;
            if let Some(next) = next.filter(|next| self.step(next).is_none()) {
                return Err(unknown_object("step", next.as_str()));
            }
        }
        Ok(())
    }

    /// Searches depth first for a cycle. The recursion is at most `STEPS_MAX` deep.
    fn visit<'a>(
        &'a self,
        step: &'a ScriptStep,
        path: &mut BTreeSet<&'a StepId>,
        reached: &mut BTreeSet<&'a StepId>,
    ) -> Result<(), ScriptError> {
        if !reached.insert(&step.id) {
            return Ok(());
        }
        path.insert(&step.id);
        for next in step.transitions().filter_map(|it| self.step(it.next?)) {
            require(!path.contains(&next.id), "the step leads back to an answered step")
                .map_err(at(step))?;
            self.visit(next, path, reached)?;
        }
        path.remove(&step.id);
        Ok(())
    }
}
