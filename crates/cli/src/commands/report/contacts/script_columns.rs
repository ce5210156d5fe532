//! The columns for the answers to agent scripts.

use std::collections::BTreeSet;

use client::record::ScriptResult;

use crate::output::{Cell, ColumnType, Heading, Sheet};

/// Appends the script, the step at which it stopped, and a column per answered step, unless no row
/// has a script. `results` has one item per row. Steps with the same id share a column.
pub(super) fn append(sheet: &mut Sheet, results: &[Option<&ScriptResult>]) {
    if results.iter().all(Option::is_none) {
        return;
    }
    let steps: BTreeSet<_> = results.iter().flatten().flat_map(|it| it.answers.keys()).collect();
    let fixed = ["script", "stopped_at_step"].map(String::from);
    let names = fixed.into_iter().chain(steps.iter().map(|step| format!("answer_{step}")));
    sheet.columns.extend(names.map(|name| Heading::new(name, ColumnType::Text)));
    for (row, result) in sheet.rows.iter_mut().zip(results) {
        let fixed = [result.map(|it| &it.id), result.and_then(|it| it.stopped_at_step.as_ref())];
        let answers = steps.iter().map(|step| result.and_then(|it| it.answers.get(*step)));
        row.extend(fixed.into_iter().chain(answers).map(|it| Cell::text(it.map(String::as_str))));
    }
}
