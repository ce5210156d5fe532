//! A contact's answers, and their validation against a script.

use alloc::format;
use alloc::vec::Vec;
use core::ops::RangeInclusive;

use super::ScriptRevision;
use super::limits::{ANSWERS_BYTES_MAX, STEPS_MAX};
use super::script::{ScriptField, ScriptId, ScriptStep, ScriptText, Transition};
use crate::codec::stored::malformed;
use crate::config::limit;
use crate::features::ivr::StepId;
use crate::ids::Revision;
use crate::rejection::Rejection;
use crate::text::Label;

/// The answer to one step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScriptAnswer {
    /// The answered step.
    pub step: StepId,
    /// The field's value or the choice's id. Empty if the step records nothing or was skipped.
    pub value: ScriptText,
}

/// A contact's path through a script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScriptProgress {
    /// The script's id.
    pub script: ScriptId,
    /// The script's revision.
    pub revision: Revision,
    /// The completed steps, in order.
    pub answers: Vec<ScriptAnswer>,
    /// The first unanswered step, or `None` if the script has ended.
    pub step: Option<StepId>,
    /// The disposition of the ending, if the script has ended.
    pub ending: Option<Label>,
}

fn check_size<'a>(values: impl ExactSizeIterator<Item = &'a ScriptText>) -> Result<(), Rejection> {
    limit("steps per script", values.len(), STEPS_MAX)?;
    let bytes = values.map(|value| value.as_str().len()).sum();
    limit("bytes of script answers", bytes, ANSWERS_BYTES_MAX)
}

pub(crate) fn limited_values(values: Vec<ScriptText>) -> Result<Vec<ScriptText>, Rejection> {
    check_size(values.iter())?;
    Ok(values)
}

pub(super) fn limited_answers(answers: Vec<ScriptAnswer>) -> Result<Vec<ScriptAnswer>, Rejection> {
    check_size(answers.iter().map(|answer| &answer.value))?;
    Ok(answers)
}

impl ScriptRevision {
    /// Answers one step with each of `values`, from the first step on.
    pub(super) fn follow(&self, values: Vec<ScriptText>) -> Result<ScriptProgress, Rejection> {
        let (script, mut answers) = (&self.script, Vec::new());
        let mut at = Transition { next: script.steps.first().map(|step| &step.id), end: None };
        for value in values {
            let current = at.next.and_then(|id| script.step(id));
            let current =
                current.ok_or_else(|| malformed("the script has already ended".into()))?;
            let (step, next) = (current.id.clone(), current.transition_for(value.as_str()));
            // The message omits the value, which is customer data.
            at = next.ok_or_else(|| malformed(format!("invalid answer to script step {step}")))?;
            answers.push(ScriptAnswer { step, value });
        }
        let answers = limited_answers(answers)?;
        let (step, ending) = (at.next.cloned(), at.end.cloned());
        let (script, revision) = (script.id.clone(), self.revision);
        Ok(ScriptProgress { script, revision, answers, step, ending })
    }
}

impl ScriptStep {
    /// Returns what follows the answer `value`, or `None` if the step does not accept it.
    fn transition_for(&self, value: &str) -> Option<Transition<'_>> {
        let choice = self.choices.iter().find(|choice| choice.id.as_str() == value);
        let is_valid = match self.field {
            Some(_) if value.is_empty() => self.is_optional,
            Some(field) => field.accepts(value),
            None => choice.is_some() || self.choices.is_empty() && value.is_empty(),
        };
        is_valid.then(|| self.transition(choice))
    }
}

impl ScriptField {
    fn accepts(self, value: &str) -> bool {
        match self {
            Self::Text => !value.contains('\n'),
            Self::Number => {
                let mut parts = value.strip_prefix('-').unwrap_or(value).splitn(2, '.');
                parts.all(|part| is_digits(part, 1..=15))
            }
            Self::Date => is_date(value),
            Self::Phone => is_digits(value.strip_prefix('+').unwrap_or(value), 3..=15),
        }
    }
}

fn is_digits(text: &str, length: RangeInclusive<usize>) -> bool {
    length.contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns whether `text` is a date of the Gregorian calendar, written as `YYYY-MM-DD`.
fn is_date(text: &str) -> bool {
    let mut parts = text.splitn(3, '-');
    let numbers = [4, 2, 2].map(|digits| {
        parts.next().filter(|part| is_digits(part, digits..=digits))?.parse::<u32>().ok()
    });
    let [Some(year), Some(month @ 1..=12), Some(day)] = numbers else { return false };
    let is_leap = year.is_multiple_of(4) && !year.is_multiple_of(100) || year.is_multiple_of(400);
    let days = match month {
        2 => 28 + u32::from(is_leap),
        4 | 6 | 9 | 11 => 30,
        _ => 31,
    };
    (1..=days).contains(&day)
}
