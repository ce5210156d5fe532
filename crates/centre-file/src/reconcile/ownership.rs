//! Which editor owns each kind of object: `centre.toml` or the web app.
//!
//! Ownership is stored with the settings but is not part of the file. Applying a file therefore
//! never changes it, and an export can configure a new cluster completely.

use std::collections::BTreeSet;

use acd::config::{EditableKind, Object as Whole, WholeSettings};
use acd::ids::PrincipalId;
use acd::level;
use acd::rejection::Rejection;
use serde::{Deserialize, Serialize};

use super::difference::changed;
use super::object::{Object, ObjectKind};
use super::plan::Plan;
use super::running::{RunningConfig, VersionedObject};
use crate::CentreFile;

/// The editor that may change a kind of object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Owner {
    /// `quorumcall apply`. The web app's forms are read-only.
    File,
    /// The web app. `quorumcall apply` leaves the kind alone.
    Web,
}

impl ObjectKind {
    /// Returns whether the web app has an editor for the kind. Channels and the backup destination
    /// have no owner, because the file cannot hold their secrets.
    pub fn has_web_editor(self) -> bool {
        matches!(self, Self::Channel | Self::Backup) || self.editable().is_some()
    }

    /// Returns the kind if the web app can own it, or `None` for sites and settings.
    pub fn editable(self) -> Option<EditableKind> {
        EditableKind::ALL.into_iter().find(|kind| Self::from(*kind) == self)
    }
}

impl RunningConfig {
    /// Returns the centre's settings, which every cluster reports.
    pub fn settings(&self) -> Option<&WholeSettings> {
        match &self.of_kind(ObjectKind::Settings).next()?.1.whole {
            Whole::Settings(settings) => Some(settings),
            _ => None,
        }
    }

    /// Returns the kinds that the web app owns.
    pub fn web_owned(&self) -> BTreeSet<ObjectKind> {
        let kinds = self.settings().into_iter().flat_map(|settings| &settings.options.web_owned);
        kinds.map(|kind| ObjectKind::from(*kind)).collect()
    }

    /// Returns the owner of each kind that the web app can edit.
    pub fn owners(&self) -> [(ObjectKind, Owner); EditableKind::ALL.len()] {
        let web_owned = self.web_owned();
        let owner = |kind| if web_owned.contains(&kind) { Owner::Web } else { Owner::File };
        EditableKind::ALL.map(|kind| (kind.into(), owner(kind.into())))
    }
}

impl Plan {
    /// Plans the transfer of `kinds` to `owner`. The plan is empty if they have that owner.
    ///
    /// # Errors
    ///
    /// Fails if the cluster's feature level does not support ownership.
    pub fn for_ownership(
        kinds: &[EditableKind],
        owner: Owner,
        running: &RunningConfig,
        caller: &PrincipalId,
    ) -> Result<Self, Rejection> {
        let (now, needs) = (running.feature_level, level::WEB_OWNERSHIP);
        if now < needs {
            return Err(Rejection::NeedsUpgrade { now, needs });
        }
        let settings = running.of_kind(ObjectKind::Settings);
        let changes = settings.filter_map(|(_, VersionedObject { revision, whole })| {
            let mut after = running.settings()?.clone();
            match owner {
                Owner::Web => after.options.web_owned.extend(kinds),
                Owner::File => after.options.web_owned.retain(|kind| !kinds.contains(kind)),
            }
            changed(&Object::of(whole), *revision, whole, &after.into(), running.now)
        });
        let plan = Self::of_changes(changes.collect(), running, caller);
        Ok(plan.expect("the running queues have no overflow cycle"))
    }
}

/// Copies the running centre's ownership into the settings among `desired`.
pub(super) fn keep_ownership(desired: &mut [Whole], running: &RunningConfig) {
    for object in desired {
        if let Whole::Settings(desired) = object
            && let Some(settings) = running.settings()
        {
            desired.options.web_owned.clone_from(&settings.options.web_owned);
        }
    }
}

/// Returns `file` without its entries of the given kinds.
pub(super) fn without_kinds(file: &CentreFile, kinds: &BTreeSet<ObjectKind>) -> CentreFile {
    let mut file = file.clone();
    kinds.iter().for_each(|kind| file.remove_entries(*kind));
    file
}
