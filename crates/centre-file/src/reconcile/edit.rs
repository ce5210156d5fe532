//! Plans for edits of single objects, as the web app makes them.

use std::collections::{BTreeMap, BTreeSet};

use acd::config::Object as Whole;
use acd::ids::{PrincipalId, Revision};
use i18n::tr;

use super::difference::{ChangeKind, ObjectChange, added, changed, removed};
use super::object::{Object, ObjectKind};
use super::order::OverflowCycle;
use super::plan::Plan;
use super::running::{Entry, RunningConfig};
use super::validation::Validator;
use crate::kinds::Conflict;

/// The most edits in one plan. A node previews up to 10,000 commands, and a new queue can take two.
pub const EDITS_MAX: usize = 5_000;
/// The number of errors after which validation stops.
const ERRORS_MAX: usize = 20;

/// The creation, replacement or removal of one object.
#[derive(Clone, Debug, PartialEq)]
pub struct Edit {
    pub object: Object,
    /// The revision on which the edit is based, or 0 for a new object.
    pub revision: Revision,
    /// The object's whole entry, or `None` to remove the object.
    pub entry: Option<Entry>,
}

/// An error in the edit of one object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EntryError {
    pub object: Object,
    /// The field at fault, dotted for nested tables. `None` if the error concerns the whole object.
    pub field: Option<String>,
    /// The localised description.
    pub message: String,
}

impl EntryError {
    pub fn new(object: &Object, field: Option<&str>, message: impl Into<String>) -> Self {
        Self { object: object.clone(), field: field.map(str::to_owned), message: message.into() }
    }
}

/// Why edits cannot be applied.
#[derive(Debug, PartialEq, Eq)]
pub enum EditError {
    /// Entries are invalid.
    Invalid(Vec<EntryError>),
    /// These objects have changed since the revisions on which their edits are based.
    Conflict(Vec<Object>),
    /// `centre.toml` owns this kind of object.
    FileOwned(ObjectKind),
}

impl Plan {
    /// Plans `edits` for `caller`. An edit whose result is already in place is omitted whatever its
    /// revision, so repeating a partly or wholly applied plan is safe.
    ///
    /// # Errors
    ///
    /// Fails if an entry is invalid, an object was changed concurrently, or the web app does not
    /// own an object that would change.
    pub fn for_edits(
        edits: &[Edit],
        running: &RunningConfig,
        caller: &PrincipalId,
    ) -> Result<Self, EditError> {
        let defined = referable_objects(edits, running);
        let validator = Validator { now: running.now, defined: &defined };
        let (mut changes, mut errors, mut conflicts) = (Vec::new(), Vec::new(), Vec::new());
        let mut seen = BTreeSet::new();
        for edit in edits {
            if !edit.object.kind.has_web_editor() {
                return Err(EditError::FileOwned(edit.object.kind));
            }
            let change = match seen.insert(&edit.object) {
                true => plan_edit(edit, running, &validator),
                false => Err(id_taken(&edit.object)),
            };
            match change {
                Ok(Some(change)) if change.revision == edit.revision => changes.push(change),
                Ok(Some(change)) => conflicts.push(change.object),
                Ok(None) => {}
                Err(invalid) => errors.extend(invalid),
            }
            if errors.len() >= ERRORS_MAX {
                break;
            }
        }
        errors.extend(duplicate_keys(&changes, running));
        errors.extend(feature_conflicts(&changes, running));
        let web_owned = running.web_owned();
        let is_locked = |kind: ObjectKind| kind.editable().is_some() && !web_owned.contains(&kind);
        if let Some(change) = changes.iter().find(|it| is_locked(it.object.kind)) {
            return Err(EditError::FileOwned(change.object.kind));
        }
        if !errors.is_empty() {
            return Err(EditError::Invalid(errors));
        }
        if !conflicts.is_empty() {
            return Err(EditError::Conflict(conflicts));
        }
        changes.sort_by(|a, b| a.object.cmp(&b.object));
        Self::of_changes(changes, running, caller).map_err(|OverflowCycle(queues)| {
            let mut objects = edits.iter().map(|edit| &edit.object);
            let in_cycle =
                objects.find(|it| it.kind == ObjectKind::Queue && queues.contains(&it.id));
            let message = tr!("apply-overflow-loop-cause", queues = queues.join(" → "));
            let error = in_cycle.map(|object| EntryError::new(object, Some("overflow"), message));
            EditError::Invalid(error.into_iter().collect())
        })
    }
}

/// Returns the change that `edit` makes to the current object, if any.
fn plan_edit(
    Edit { object, revision, entry }: &Edit,
    running: &RunningConfig,
    validator: &Validator<'_>,
) -> Result<Option<ObjectChange>, Vec<EntryError>> {
    let after = entry.as_ref().map(|entry| validator.validate(object, entry)).transpose()?;
    match (running.objects.get(object), after) {
        (None, None) => Ok(None),
        (None, Some(after)) => Ok(Some(added(object, &after))),
        (Some(existing), None) => Ok(Some(removed(object, existing))),
        (Some(existing), Some(after)) => {
            let change = changed(object, existing.revision, &existing.whole, &after, running.now);
            match change.filter(|change| change.kind != ChangeKind::Renewed) {
                Some(_) if *revision == Revision(0) => Err(id_taken(object)),
                change => Ok(change),
            }
        }
    }
}

fn id_taken(object: &Object) -> Vec<EntryError> {
    vec![EntryError::new(object, Some("id"), tr!("config-id-taken"))]
}

/// Returns the sites, skills, calendars, queues and flows that exist after `edits`.
fn referable_objects(edits: &[Edit], running: &RunningConfig) -> Vec<Object> {
    let is_referable =
        |object: &&Object| (ObjectKind::Site..=ObjectKind::Flow).contains(&object.kind);
    let mut objects: BTreeSet<_> = running.objects.keys().filter(is_referable).collect();
    for Edit { object, entry, .. } in edits.iter().filter(|edit| is_referable(&&edit.object)) {
        match entry {
            Some(_) => objects.insert(object),
            None => objects.remove(object),
        };
    }
    objects.into_iter().cloned().collect()
}

/// Returns an error for each changed object of a feature that conflicts with another of its kind.
fn feature_conflicts(changes: &[ObjectChange], running: &RunningConfig) -> Vec<EntryError> {
    let errors = ObjectKind::FEATURES.iter().flat_map(|(kind, feature)| {
        let changes = changes.iter().filter(move |change| change.object.kind == *kind);
        let existing = running.of_kind(*kind).map(|(id, it)| (id, Some(&it.whole)));
        let edited =
            changes.clone().map(|change| (change.object.id.as_str(), change.after.as_ref()));
        let result: BTreeMap<_, _> = existing.chain(edited).collect();
        changes.filter_map(move |ObjectChange { object, after, .. }| {
            let after = after.as_ref()?;
            let mut others = result.iter().filter(|(id, _)| **id != object.id);
            let Conflict { field, message } =
                others.find_map(|(_, other)| (feature.conflict)(after, (*other)?))?;
            Some(EntryError::new(object, Some(field), message))
        })
    });
    errors.take(ERRORS_MAX).collect()
}

/// Returns an error for each changed code whose DTMF key another code would have too.
fn duplicate_keys(changes: &[ObjectChange], running: &RunningConfig) -> Vec<EntryError> {
    let existing = running.objects.iter().map(|(object, it)| (object, Some(&it.whole)));
    let edited = changes.iter().map(|change| (&change.object, change.after.as_ref()));
    let is_code =
        |object: &Object| matches!(object.kind, ObjectKind::Break | ObjectKind::Disposition);
    let codes: BTreeMap<_, _> = existing.chain(edited).filter(|(it, _)| is_code(it)).collect();
    let errors = changes.iter().filter_map(|ObjectChange { object, after, .. }| {
        let Some(Whole::Choice(code)) = after else { return None };
        let name = codes.iter().find_map(|(id, other)| match other {
            Some(Whole::Choice(other)) if *id != object => {
                code.config.shares_key_with(&other.config).then_some(&other.config.name)
            }
            _ => None,
        })?;
        Some(EntryError::new(object, Some("key"), tr!("config-key-taken", name)))
    });
    errors.take(ERRORS_MAX).collect()
}
