//! A list of changes, and its output.

use std::path::{Path, PathBuf};

use cli::text::sanitise;
use cli::{Failure, Printable};
use i18n::tr;
use serde::Serialize;

use crate::change::{Action, Change};
use crate::console::CoreSettings;
use crate::layout::Layout;

/// The changes of one run, in the order in which they are applied.
#[derive(Debug, Serialize)]
pub(crate) struct Plan {
    /// Asterisk's version, if it is running and reports one.
    version: Option<String>,
    freepbx: bool,
    asterisk_dir: PathBuf,
    undo: bool,
    /// Sentences that describe the resulting installation.
    pub summary: Vec<String>,
    pub changes: Vec<Change>,
    /// Problems that the user must check or fix.
    pub warnings: Vec<String>,
    applied: bool,
    /// Whether Asterisk has already loaded the changes.
    #[serde(skip)]
    pub is_reloaded: bool,
}

impl Plan {
    pub fn new(core: &CoreSettings, layout: &Layout, undo: bool) -> Self {
        Self {
            version: core.version.clone(),
            freepbx: layout.is_freepbx,
            asterisk_dir: layout.asterisk_dir.clone(),
            undo,
            summary: Vec::new(),
            changes: Vec::new(),
            warnings: Vec::new(),
            applied: false,
            is_reloaded: false,
        }
    }

    pub fn push(&mut self, path: impl Into<PathBuf>, action: Action) {
        self.changes.push(Change { path: path.into(), action });
    }

    /// Plans the removal of a file. If it may hold the user's edits, a copy is kept in `copies_dir`.
    pub fn remove(&mut self, path: &Path, is_edited: bool, copies_dir: &Path) {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let mut copies =
            (1_u64..).map(|number| copies_dir.join(format!("{name}.removed-{number}")));
        match copies.find(|copy| copy.symlink_metadata().is_err()).filter(|_| is_edited) {
            Some(copy) => self.push(path, Action::Archive { copy }),
            None => self.push(path, Action::Remove),
        }
    }

    /// Applies the changes, and stops at the first failure.
    pub fn apply(&mut self) -> Result<(), Failure> {
        for change in &self.changes {
            change.apply().map_err(|error| Failure {
                remedy: tr!("setup-write-failed-remedy").to_owned(),
                ..Failure::write_failed(&change.path, &error)
            })?;
        }
        self.applied = true;
        Ok(())
    }

    /// Returns the closing lines of the output: the result and the next steps.
    pub fn outcome(&self) -> String {
        let (result, service) = match self.undo {
            _ if self.changes.is_empty() => return format!("{}\n", tr!("setup-up-to-date")),
            _ if !self.applied || self.is_reloaded => return String::new(),
            true => (tr!("setup-undone"), "disable --now"),
            false => (tr!("setup-done"), "restart"),
        };
        format!(
            "{result}\n  asterisk -rx \"core reload\"\n  systemctl {service} quorumcall-gateway\n"
        )
    }
}

impl Printable for Plan {
    fn table(&self) -> String {
        let mut pbx = ["Asterisk", self.version.as_deref().unwrap_or_default()].join(" ");
        pbx.truncate(pbx.trim_end().len());
        if self.freepbx {
            pbx += " (FreePBX)";
        }
        let heading = tr!("setup-heading", pbx, dir = self.asterisk_dir.display());
        let paragraphs: [Vec<String>; 3] = [
            std::iter::once(heading).chain(self.summary.iter().cloned()).collect(),
            self.changes.iter().map(|change| format!("  {}", change.describe())).collect(),
            self.warnings.iter().map(|warning| tr!("setup-warning", warning)).collect(),
        ];
        let join = |lines: Vec<String>| -> String {
            lines.iter().flat_map(|line| [sanitise(line), "\n".into()]).collect()
        };
        let paragraphs = paragraphs.into_iter().map(join).chain([self.outcome()]);
        paragraphs.filter(|text| !text.is_empty()).collect::<Vec<_>>().join("\n")
    }
}
