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
    /// Adds the columns that `result` needs, and appends it to `row` in a form that does not depend
    /// on the final columns: the script, the step at which it stopped, and pairs of step and answer.
    pub(super) fn pack(&mut self, result: ScriptResult, row: &mut Vec<Cell>) {
        self.steps.get_or_insert_default().extend(result.answers.keys().cloned());
        row.extend([Cell::Text(result.id), Cell::text(result.stopped_at_step)]);
        row.extend(result.answers.into_iter().flat_map(<[String; 2]>::from).map(Cell::Text));
    }

    pub(super) fn headings(&self) -> Vec<Heading> {
        let Some(steps) = &self.steps else { return Vec::new() };
        let fixed = ["script", "stopped_at_step"].map(String::from);
        let names = fixed.into_iter().chain(steps.iter().map(|step| format!("answer_{step}")));
        names.map(|name| Heading::new(name, ColumnType::Text)).collect()
    }

    /// Replaces the [packed](Self::pack) cells of `row`, from index `start`, with one per column.
    pub(super) fn unpack(&self, row: &mut Vec<Cell>, start: usize) {
        let Some(steps) = &self.steps else { return };
        let mut packed = row.split_off(start).into_iter().peekable();
        row.extend([packed.next(), packed.next()].map(|cell| cell.unwrap_or(Cell::Empty)));
        // Both lists are sorted by step.
        row.extend(steps.iter().map(|step| {
            let answered = packed.next_if(|cell| matches!(cell, Cell::Text(id) if id == step));
            answered.and_then(|_| packed.next()).unwrap_or(Cell::Empty)
        }));
    }
}
