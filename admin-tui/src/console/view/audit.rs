//! The audit log view, newest first, with the undo command for each entry.

use std::borrow::Cow;

use language::tr;

use super::shape::{Key, Shape};
use crate::cli::Act;
use crate::console::list::{Cell, Column, Listing, Place, cell, styled_cell, text, wide};
use crate::console::theme::Tone;
use crate::output::time;
use crate::reconcile::Field;

/// Returns the id shared by all commands of the action, or else its log position.
pub(super) fn id(act: &Act) -> String {
    act.act().map_or_else(|| format!("{}.{}", act.index, act.ordinal), str::to_owned)
}

/// Returns the id by which the CLI finds the action, if it has one.
pub(super) fn request(act: &Act) -> Option<&str> {
    if act.others.is_empty() { act.request.as_deref() } else { act.act() }
}

/// Returns the undo command, including the binary name, or `None` if the action cannot be undone.
pub(super) fn undo(act: &Act) -> Option<String> {
    match act.others.is_empty() {
        true => act.undo.clone(),
        false => {
            let can_be_undone = act.all().any(|one| one.undo.is_some());
            can_be_undone
                .then(|| format!("quorumcall audit undo {}", act.act().unwrap_or_default()))
        }
    }
}

/// Returns the action's subject, such as `anna to support for 2h` or `6 agents to support for 2h`.
fn subject(act: &Act) -> Cow<'_, str> {
    match act.others.len() {
        0 => Cow::Borrowed(&act.subject),
        others => {
            let all = tr!("agent-count", count = others + 1);
            act.subject.replacen(&act.about, &all, 1).into()
        }
    }
}

fn outcome(act: &Act) -> Cell<'_> {
    let all = act.others.len() + 1;
    match (&act.refused, act.all().filter(|one| one.refused.is_none()).count()) {
        (_, done) if done == all => cell(tr!("word-done")),
        (Some(refused), 0) => styled_cell(&refused.code, Tone::Warning),
        (_, done) => styled_cell(tr!("console-audit-done-of-all", done, all), Tone::Warning),
    }
}

/// Formats the old and new value of every changed field, such as `wrap_up: "20s" → "45s"`.
fn changes(act: &Act) -> String {
    let fields = act.all().flat_map(|one| &one.changes);
    fields.map(Field::to_string).collect::<Vec<_>>().join(", ")
}

const COLUMNS: &[Column] = &[
    text("WHEN", 22, 3),
    text("USER", 12, 0),
    text("ACTION", 16, 0),
    wide("OBJECT", 14, 0),
    wide("OUTCOME", 10, 2).up_to(14),
    wide("REASON", 12, 1),
    // Fits an old and a new value. With the preceding columns, it exactly fills a 130-cell
    // terminal.
    wide("CHANGES", 30, 4),
    wide("ORIGIN", 16, 6),
    wide("UNDO WITH", 16, 5),
];

const SHAPE: Shape<Act> = Shape {
    columns: [COLUMNS; 2],
    nothing: "no changes since yesterday",
    id,
    words: |act| {
        let reason = act.reason.as_deref().unwrap_or_default();
        let all = act
            .all()
            .map(|one| format!("{} {}", one.subject, one.request.as_deref().unwrap_or_default()));
        let all: Vec<_> = all.collect();
        format!("{} {} {reason} {}", act.principal, act.command, all.join(" "))
    },
    orders: &[1, 2, 3, 4, 5, 6, 7, 8],
    key: |act, column| match column {
        1 => Key::Text(act.principal.clone()),
        2 => Key::Text(act.command.into()),
        3 => Key::Text(act.subject.clone()),
        4 => Key::Text(outcome(act).text.into_owned()),
        5 => Key::Text(act.reason.clone().unwrap_or_default()),
        6 => Key::Text(changes(act)),
        7 => Key::Text(act.way.clone().unwrap_or_default()),
        8 => Key::Text(undo(act).unwrap_or_default()),
        _ => Key::Number(act.at_ms),
    },
};

pub(super) fn listing<'a>(acts: &'a [Act], place: &Place) -> Listing<'a> {
    SHAPE.list(acts, place, |act| {
        vec![
            cell(time(act.at_ms)),
            cell(&act.principal),
            cell(act.command),
            cell(subject(act)),
            outcome(act),
            cell(act.reason.as_deref().unwrap_or_default()),
            cell(changes(act)),
            cell(act.way.as_deref().unwrap_or_default()),
            cell(undo(act).map(|line| line.replacen("quorumcall ", "", 1)).unwrap_or_default()),
        ]
    })
}
