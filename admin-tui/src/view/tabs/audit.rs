//! The audit log view, newest first, with the undo command for each entry.

use std::borrow::Cow;

use centre_file::reconcile::FieldChange;
use cli::audit_log::AuditRow;
use cli::output::time;
use i18n::tr;

use super::local_list::{ListSpec, SortKey};
use crate::components::columns::{Column, text, wide};
use crate::components::list::{Cell, ListState, Listing, cell, styled_cell};
use crate::components::theme::Tone;
use crate::data::format::clock_seconds;

/// Returns an audit row's id: the id shared by all commands of its action, or else its log
/// position.
pub(crate) fn id(entry: &AuditRow) -> String {
    entry.action_id().map_or_else(|| format!("{}.{}", entry.index, entry.ordinal), str::to_owned)
}

/// Returns the id by which the CLI finds the action, if it has one.
pub(crate) fn request_id(entry: &AuditRow) -> Option<&str> {
    if entry.others.is_empty() { entry.request.as_deref() } else { entry.action_id() }
}

/// Returns the undo command, including the binary name, or `None` if the action cannot be undone.
pub(crate) fn undo_command(entry: &AuditRow) -> Option<String> {
    match entry.others.is_empty() {
        true => entry.undo_line(),
        false => {
            let can_be_undone = entry.commands().any(|one| one.undo_line().is_some());
            can_be_undone
                .then(|| format!("quorumcall audit undo {}", entry.action_id().unwrap_or_default()))
        }
    }
}

/// Returns the action's subject, such as `anna to support for 2h` or `6 agents to support for 2h`.
fn subject(entry: &AuditRow) -> Cow<'_, str> {
    match entry.others.len() {
        0 => Cow::Borrowed(&entry.subject),
        others if !entry.command.starts_with("agent ") => {
            format!("{} +{others}", entry.subject).into()
        }
        others => {
            let all = tr!("agent-count", count = others + 1);
            entry.subject.replacen(&entry.about, &all, 1).into()
        }
    }
}

fn outcome(entry: &AuditRow) -> Cell<'_> {
    let all = entry.others.len() + 1;
    match (&entry.refused, entry.commands().filter(|one| one.refused.is_none()).count()) {
        (_, done) if done == all => cell(tr!("word-done")),
        (Some(refused), 0) => styled_cell(&refused.code, Tone::Warning),
        (_, done) => styled_cell(tr!("console-audit-done-of-all", done, all), Tone::Warning),
    }
}

/// Formats the old and new value of every changed field, such as `wrap_up: "20s" → "45s"`.
fn changes(entry: &AuditRow) -> String {
    let fields = entry.commands().flat_map(|one| &one.changes.entered);
    fields.map(FieldChange::to_string).collect::<Vec<_>>().join(", ")
}

/// The minimum screen width for the date of an entry as well as its time.
const DATE_WIDTH_MIN: u16 = 110;

const COLUMNS: &[Column] = &[
    text("WHEN", 22, 0),
    wide("USER", 9, 1).with_max_width(14),
    wide("ACTION", 14, 0).with_max_width(20),
    wide("OBJECT", 12, 0).with_max_width(40),
    wide("OUTCOME", 8, 3).with_max_width(14),
    wide("REASON", 12, 2).with_max_width(40),
    wide("CHANGES", 30, 4),
    wide("ORIGIN", 16, 6).with_max_width(24),
    wide("UNDO WITH", 16, 5).with_max_width(30),
];

const SPEC: ListSpec<AuditRow> = ListSpec {
    columns: [COLUMNS; 2],
    empty_text: "no changes since yesterday",
    id,
    search_text: |act| {
        let reason = act.reason.as_deref().unwrap_or_default();
        let all = act
            .commands()
            .map(|one| format!("{} {}", one.subject, one.request.as_deref().unwrap_or_default()));
        let all: Vec<_> = all.collect();
        format!("{} {} {reason} {}", act.principal, act.command, all.join(" "))
    },
    sortable_columns: &[1, 2, 3, 4, 5, 6, 7, 8],
    sort_key: |act, column| match column {
        1 => SortKey::Text(act.principal.clone()),
        2 => SortKey::Text(act.command.into()),
        3 => SortKey::Text(act.subject.clone()),
        4 => SortKey::Text(outcome(act).text.into_owned()),
        5 => SortKey::Text(act.reason.clone().unwrap_or_default()),
        6 => SortKey::Text(changes(act)),
        7 => SortKey::Text(act.way.clone().unwrap_or_default()),
        8 => SortKey::Text(undo_command(act).unwrap_or_default()),
        _ => SortKey::Number(act.at_ms),
    },
};

pub(crate) fn listing<'a>(entries: &'a [AuditRow], place: &ListState, width: u16) -> Listing<'a> {
    let has_date = width >= DATE_WIDTH_MIN;
    let mut listing = SPEC.build_listing(entries, place, move |entry| {
        vec![
            styled_cell(
                if has_date { time(entry.at_ms) } else { clock_seconds(entry.at_ms) },
                Tone::Dim,
            ),
            cell(&entry.principal),
            cell(entry.command),
            cell(subject(entry)),
            outcome(entry),
            cell(entry.reason.as_deref().unwrap_or_default()),
            cell(changes(entry)),
            cell(entry.way.as_deref().unwrap_or_default()),
            cell(
                undo_command(entry)
                    .map(|line| line.replacen("quorumcall ", "", 1))
                    .unwrap_or_default(),
            ),
        ]
    });
    if !has_date {
        listing.columns[0] = text("WHEN", 8, 0);
    }
    listing
}
