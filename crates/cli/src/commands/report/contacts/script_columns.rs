//! The columns for the answers to agent scripts.

use std::collections::BTreeSet;

use client::record::ScriptResult;

use crate::output::{Cell, ColumnType, Heading};

/// The script, the step at which it stopped, and a column per answered step. Steps with the same id
/// share a column.
#[derive(Default)]
pub(super) struct ScriptColumns {
    /// The answered steps. `None` if no contact has a script, and there are no columns.
    steps: Option<BTreeSet<String>>,
}

impl ScriptColumns {
    /// Adds the columns that `result` needs.
    pub(super) fn add(&mut self, result: ScriptResult) {
        self.steps.get_or_insert_default().extend(result.answers.into_keys());
    }

    pub(super) fn headings(&self) -> Vec<Heading> {
        let Some(steps) = &self.steps else { return Vec::new() };
        let fixed = ["script", "stopped_at_step"].map(String::from);
        let names = fixed.into_iter().chain(steps.iter().map(|step| format!("answer_{step}")));
        names.map(|name| Heading::new(name, ColumnType::Text)).collect()
    }

    pub(super) fn cells(&self, result: Option<&ScriptResult>) -> Vec<Cell> {
        let Some(steps) = &self.steps else { return Vec::new() };
        let fixed = [result.map(|it| &it.id), result.and_then(|it| it.stopped_at_step.as_ref())];
        let answers = steps.iter().map(|step| result.and_then(|it| it.answers.get(step)));
        fixed.into_iter().chain(answers).map(|it| Cell::text(it.map(String::as_str))).collect()
    }
}
