//! Plans the removal of everything that the setup, or the `set-up` script, has added.

use std::fs;
use std::path::Path;

use cli::Failure;
use i18n::tr;

use crate::change::Action;
use crate::console::{Console, CoreSettings};
use crate::layout::{Account, Layout, read_lossy};
use crate::plan::Plan;
use crate::record::{RECORD_FILE, Record};
use crate::samples::{self, Environment};
use crate::{SetupArgs, endpoints, includes};

pub(crate) fn plan(args: &SetupArgs, console: &dyn Console) -> Result<Plan, Failure> {
    // The undo must also work while Asterisk is down.
    let core = CoreSettings::query(console).unwrap_or_default();
    let saved = Record::load(&args.gateway_dir)?;
    let layout = Layout::new(args, saved.as_ref(), &core)?;
    let has_record = saved.is_some();
    let record = saved.map_or_else(|| discover(&layout), Ok)?;
    let mut plan = Plan::new(&core, &layout, true);

    // Includes go first: Asterisk rejects a file that includes a missing one.
    for (path, mut content) in layout.config_files()? {
        if record.files.contains_key(&path) {
            continue;
        }
        for include in samples::file_names() {
            if includes::contains(&content, include) {
                content = includes::without(&content, include);
                plan.push(&path, Action::RemoveInclude { include });
            }
        }
        if endpoints::without_added(&content) != content {
            plan.push(&path, Action::RemoveOptions);
        }
        if refers_to_setup(&content) {
            plan.warnings.push(tr!("setup-reference-remains", path = path.display()));
        }
    }
    for (path, uid) in &record.owners {
        let is_changed = Account::owning(path).is_some_and(|owner| owner.uid != *uid);
        if is_changed && !record.files.contains_key(path) {
            plan.push(path, Action::SetOwner { uid: *uid });
        }
    }
    for path in record.files.keys() {
        if let Some(text) = read_lossy(path)? {
            plan.remove(path, record.is_edited(path, &text), &layout.gateway_dir);
        }
    }
    if has_record {
        plan.push(layout.gateway_dir.join(RECORD_FILE), Action::Remove);
    }
    // Children sort after their parents.
    for dir in record.directories.iter().rev().filter(|dir| dir.exists()) {
        match is_emptied_by(&plan, dir) {
            true => plan.push(dir, Action::RemoveDirectory),
            false => plan.summary.push(tr!("setup-directory-kept", path = dir.display())),
        }
    }
    Ok(plan)
}

/// Reconstructs the record of an installation that has none. Files that differ from today's samples
/// count as edited.
fn discover(layout: &Layout) -> Result<Record, Failure> {
    let mut record = Record::discover(layout)?;
    // If the configuration cannot be parsed, every file counts as edited, and is archived.
    if let Ok(environment) = Environment::read(layout) {
        for (path, text) in samples::render(layout, &environment, &record.settings) {
            if record.files.contains_key(&path) {
                record.add_generated(&path, &text);
            }
        }
    }
    Ok(record)
}

/// Returns whether a configuration file uses one of the setup's contexts or templates.
fn refers_to_setup(content: &[u8]) -> bool {
    let text = String::from_utf8_lossy(content);
    text.lines().filter_map(|line| line.split(';').next()).any(|line| line.contains("quorumcall-"))
}

/// Returns whether `dir` is empty after `plan`.
fn is_emptied_by(plan: &Plan, dir: &Path) -> bool {
    let is_removed = |path: &Path| {
        plan.changes.iter().any(|change| {
            change.path == path && matches!(change.action, Action::Remove | Action::RemoveDirectory)
        })
    };
    let gains_copy = plan
        .changes
        .iter()
        .any(|change| matches!(&change.action, Action::Archive { copy } if copy.starts_with(dir)));
    !gains_copy
        && fs::read_dir(dir)
            .is_ok_and(|mut entries| entries.all(|it| it.is_ok_and(|it| is_removed(&it.path()))))
}
