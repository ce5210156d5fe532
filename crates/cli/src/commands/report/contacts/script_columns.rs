//! The columns for the answers to agent scripts.

use std::collections::{BTreeMap, BTreeSet};

use client::record::ScriptResult;

use crate::output::{ColumnType, Heading};

const SCRIPT: &str = "script";
const STOPPED_AT_STEP: &str = "stopped_at_step";

/// The script, the step at which it stopped, and a column per answered step. Steps with the same id
/// share a column.
#[derive(Default)]
pub(super) struct ScriptColumns {
    /// The names of the answers' columns. `None` if no contact has a script, and there are no columns.
    answers: Option<BTreeSet<String>>,
}

impl ScriptColumns {
    /// Adds the columns that `result` needs, and returns its values by column name.
    pub(super) fn add(&mut self, result: ScriptResult) -> BTreeMap<String, String> {
        let answers = result.answers.into_iter();
        let mut values: BTreeMap<_, _> =
            answers.map(|(step, answer)| (format!("answer_{step}"), answer)).collect();
        self.answers.get_or_insert_default().extend(values.keys().cloned());
        values.insert(SCRIPT.into(), result.id);
        values.extend(result.stopped_at_step.map(|step| (STOPPED_AT_STEP.into(), step)));
        values
    }

    pub(super) fn headings(&self) -> Vec<Heading> {
        let Some(answers) = &self.answers else { return Vec::new() };
        let names = [SCRIPT, STOPPED_AT_STEP].into_iter().chain(answers.iter().map(String::as_str));
        names.map(|name| Heading::new(name, ColumnType::Text)).collect()
    }
}
