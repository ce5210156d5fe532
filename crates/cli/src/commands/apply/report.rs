//! The output of `diff` and `apply`.

use std::collections::BTreeSet;

use centre_file::reconcile::{
    self, ChangeKind, FieldChange, Object, ObjectChange, ObjectKind, Removal, UndoneChange,
    WebChanges,
};
use i18n::{localise_static, tr};
use serde::Serialize;

use crate::change::outcome::{Outcome, OutcomeError};
use crate::output::{Freshness, Printable, time};
use crate::text::sanitise;

/// Width of the outcome column.
const OUTCOME_WIDTH: usize = 12;
/// Maximum number of unlisted accounts that the human-readable report names.
const UNLISTED_SHOWN: usize = 10;

/// The differences between a centre and a file, with the outcome of each.
#[derive(Debug, Serialize)]
pub(super) struct ApplyReport {
    freshness: Freshness,
    file: String,
    summary: Summary,
    /// The changes, sorted by object.
    changes: Vec<ChangeRow>,
    /// Human-readable effects of the plan on customers and agents.
    consequences: Vec<String>,
    /// Objects that `--prune` does not remove.
    kept: Vec<Object>,
    /// The agents and principals that the file omits, and that stay without `--prune`.
    unlisted: Vec<Object>,
    /// The kinds that the web app owns, which the plan leaves alone.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    web_owned: BTreeSet<ObjectKind>,
    /// A description of the object kinds of which the plan removes the majority. Empty if there are
    /// none.
    #[serde(skip)]
    most_go: String,
}

/// The number of changes of each kind.
#[derive(Debug, Default, Serialize)]
struct Summary {
    added: u64,
    changed: u64,
    renewed: u64,
    removed: u64,
    /// Changes that were applied.
    done: u64,
    /// Changes that were not applied or whose outcome is unknown.
    not_done: u64,
}

#[derive(Debug, Serialize)]
struct ChangeRow {
    kind: ObjectKind,
    id: String,
    /// One of `added`, `changed`, `renewed` or `removed`.
    change: ChangeKind,
    /// The revision that the plan is based on, or 0 if the object does not exist.
    revision: u64,
    fields: Vec<FieldChange>,
    /// The changes made in the web app that this change undoes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    undoes: Vec<UndoneChange>,
    #[serde(flatten)]
    outcome: Outcome,
}

impl ApplyReport {
    /// Creates the report for a plan that has not been applied yet.
    pub(super) fn planned(
        freshness: Freshness,
        file: String,
        changes: &[ObjectChange],
        removal: &Removal,
        consequences: Vec<String>,
        kept: Vec<Object>,
    ) -> Self {
        let mut summary = Summary::default();
        for change in changes {
            *match change.kind {
                ChangeKind::Added => &mut summary.added,
                ChangeKind::Changed => &mut summary.changed,
                ChangeKind::Renewed => &mut summary.renewed,
                ChangeKind::Removed => &mut summary.removed,
            } += 1;
        }
        let row = |change: &ObjectChange| ChangeRow {
            kind: change.object.kind,
            id: change.object.id.clone(),
            change: change.kind,
            revision: change.revision.0,
            fields: change.fields.clone(),
            undoes: Vec::new(),
            outcome: Outcome::planned(),
        };
        let (changes, most_go) = (changes.iter().map(row).collect(), removal.to_string());
        let (web_owned, unlisted) = (BTreeSet::new(), Vec::new());
        Self { freshness, file, summary, changes, consequences, kept, unlisted, web_owned, most_go }
    }

    /// Adds the agents and principals that keep their access although the file omits them.
    pub(super) fn with_unlisted(self, unlisted: Vec<Object>) -> Self {
        Self { unlisted, ..self }
    }

    /// Names the first unlisted accounts, and counts the rest.
    fn unlisted_text(&self) -> String {
        let shown = self.unlisted.iter().take(UNLISTED_SHOWN).map(ToString::to_string);
        let shown = sanitise(&shown.collect::<Vec<_>>().join(", ")).to_string();
        match self.unlisted.len().saturating_sub(UNLISTED_SHOWN) {
            0 => shown,
            more => tr!("apply-list-and-more", shown, more),
        }
    }

    /// Adds the kinds that the web app owns, and the web changes that the plan would undo.
    pub(super) fn with_web(
        mut self,
        web_owned: BTreeSet<ObjectKind>,
        changes: &[ObjectChange],
        web_changes: &WebChanges,
    ) -> Self {
        for (row, change) in self.changes.iter_mut().zip(changes) {
            row.undoes = web_changes.undone_by(change);
        }
        Self { web_owned, ..self }
    }

    pub(super) fn record_outcomes(&mut self, outcomes: &[reconcile::Outcome]) {
        for (row, outcome) in self.changes.iter_mut().zip(outcomes) {
            row.outcome = match outcome {
                reconcile::Outcome::Applied { request, revision } => {
                    Outcome::done(*request, *revision)
                }
                reconcile::Outcome::Partial { request } => Outcome::created(*request),
                reconcile::Outcome::Failed { request, error, .. } => {
                    Outcome::failed(*request, error)
                }
                reconcile::Outcome::Skipped => Outcome::skipped(),
            };
            match row.outcome.is_done() {
                true => self.summary.done += 1,
                false => self.summary.not_done += 1,
            }
        }
    }

    /// Returns whether the centre differs from the file, ignoring changes that only extend the
    /// horizon of precomputed times.
    pub(super) fn has_drifted(&self) -> bool {
        self.changes.iter().any(|row| row.change != ChangeKind::Renewed)
    }

    /// Summarises the changes, as in `2 added, 1 removed`.
    pub(super) fn summary(&self) -> String {
        let Summary { added, changed, renewed, removed, .. } = self.summary;
        let parts = [
            (added, tr!("apply-count-added", count = added)),
            (changed, tr!("apply-count-changed", count = changed)),
            (renewed, tr!("apply-count-renewed", count = renewed)),
            (removed, tr!("apply-count-removed", count = removed)),
        ];
        let parts = parts.into_iter().filter(|(count, _)| *count > 0);
        parts.map(|(_, part)| part).collect::<Vec<_>>().join(", ")
    }

    /// Returns the cluster's name.
    pub(super) fn cluster(&self) -> &str {
        &self.freshness.cluster
    }
}

impl ChangeRow {
    /// Returns the human-readable outcome, in upper case if it needs attention.
    fn outcome(&self) -> String {
        match self.outcome.as_str() {
            "planned" => String::new(),
            "done" => tr!("word-done").to_owned(),
            "not-tried" => tr!("apply-outcome-skipped").to_owned(),
            outcome => localise_static(outcome).to_uppercase(),
        }
    }

    /// Appends the row to `text`. `width` is the width of the outcome column.
    fn write(&self, text: &mut String, width: usize) {
        let sign = match self.change {
            ChangeKind::Added => '+',
            ChangeKind::Changed => '~',
            ChangeKind::Renewed => '>',
            ChangeKind::Removed => '-',
        };
        let object = Object { kind: self.kind, id: self.id.clone() };
        let at = match self.change {
            ChangeKind::Added => String::new(),
            _ => format!(" ({})", tr!("revision-numbered", revision = self.revision)),
        };
        let outcome = self.outcome();
        *text += &format!("{outcome:<width$}{sign} {}{at}\n", sanitise(&object.to_string()));
        if let Some(OutcomeError { code, told, .. }) = self.outcome.error() {
            let code = if code.is_empty() { String::new() } else { format!("{code}: ") };
            *text += &format!("    {}{told}\n", sanitise(&code));
        }
        for UndoneChange { principal, at_ms, reason, fields } in &self.undoes {
            let mut line = tr!("apply-undoes-web-change", principal, at = time(*at_ms));
            line.extend(reason.iter().map(|reason| format!(" ({reason})")));
            if !fields.is_empty() {
                line += &format!(": {}", fields.join(", "));
            }
            *text += &format!("    ! {}\n", sanitise(&line));
        }
        // Fields are shown only in a plan.
        if self.outcome.as_str() != "planned" {
            return;
        }
        for field in &self.fields {
            *text += &format!("    {}\n", sanitise(&field.to_string()));
        }
    }
}

impl Printable for ApplyReport {
    fn table(&self) -> String {
        let mut text = String::new();
        let planned = self.changes.iter().all(|row| row.outcome.as_str() == "planned");
        let longest = self.changes.iter().map(|row| row.outcome().chars().count()).max();
        let width = if planned { 0 } else { OUTCOME_WIDTH.max(longest.unwrap_or(0) + 1) };
        for row in &self.changes {
            row.write(&mut text, width);
        }
        let Summary { done, not_done, .. } = self.summary;
        text += &match (self.changes.is_empty(), planned) {
            (true, _) => {
                let file = sanitise(&self.file);
                match self.web_owned.is_empty() {
                    true if self.unlisted.is_empty() => {
                        format!("{}\n", tr!("apply-no-changes", file))
                    }
                    true => format!("{}\n", tr!("apply-no-listed-changes", file)),
                    false => format!("{}\n", tr!("apply-no-file-owned-changes", file)),
                }
            }
            (false, true) if self.most_go.is_empty() => format!("\n{}\n", self.summary()),
            (false, true) => {
                let (summary, most) = (self.summary(), &self.most_go);
                format!("\n{}\n", tr!("apply-summary-mass-removal", summary, most))
            }
            (false, false) if not_done == 0 => {
                let made = tr!("apply-changes-applied", count = done);
                format!("\n{made}\n")
            }
            (false, false) => {
                let made = tr!("apply-changes-partly-applied", count = done, not_done);
                format!("\n{made}\n")
            }
        };
        if planned {
            text.extend(
                self.consequences.iter().map(|consequence| format!("{}\n", sanitise(consequence))),
            );
        }
        let undone: usize = self.changes.iter().map(|row| row.undoes.len()).sum();
        if planned && undone > 0 {
            text += &format!("{}\n", tr!("apply-undoes-summary", count = undone));
        }
        if !self.web_owned.is_empty() {
            let kinds: Vec<_> = self.web_owned.iter().map(|kind| kind.plural()).collect();
            text += &format!("{}\n", tr!("apply-web-owned", kinds = kinds.join(", ")));
        }
        if !self.unlisted.is_empty() {
            text += &tr!("apply-unlisted-accounts", accounts = self.unlisted_text());
            text.push('\n');
        }
        for object in &self.kept {
            text += &tr!("apply-own-principal-kept", object);
            text.push('\n');
        }
        text.push('\n');
        text + &self.freshness.footer()
    }
}
