//! The off-site destination as a configuration object.

use alloc::vec::Vec;

use super::{BackupCommand, BackupSettings, DESTINATION_ID};
use crate::apply::{Outcome, unknown_object};
use crate::command::Command;
use crate::features::object_kind::{FeatureObject, ObjectRef, ObjectRules};
use crate::ids::Revision;
use crate::level;
use crate::rejection::Rejection;
use crate::roles::Role;
use crate::state::centre::Centre;

impl FeatureObject for BackupSettings {
    const KIND: ObjectRules = ObjectRules {
        keyword: "backup",
        since: level::AUTOMATIC_BACKUPS,
        put_name: "backup put",
        // The destination receives all of the centre's data.
        roles: &[Role::Admin],
        event_kind: None,
        deleted_with: None,
    };

    fn id(&self) -> &str {
        DESTINATION_ID
    }

    fn references(&self) -> Vec<ObjectRef<'_>> {
        Vec::new()
    }

    fn all(centre: &Centre) -> impl Iterator<Item = &Self> {
        centre.backup_settings().into_iter()
    }

    fn put(self, centre: &mut Centre, expected: Option<Revision>) -> Outcome {
        centre.put_backup_destination(self, expected)
    }

    fn deletion(id: &str, expected: Option<Revision>) -> Result<Command, Rejection> {
        match id {
            DESTINATION_ID => Ok(BackupCommand::DeleteDestination { expected }.into()),
            _ => Err(unknown_object(Self::KIND.keyword, id)),
        }
    }

    fn parse_deletion(command: &Command) -> Option<(&str, Option<Revision>)> {
        let Command::Backup(BackupCommand::DeleteDestination { expected }) = command else {
            return None;
        };
        Some((DESTINATION_ID, *expected))
    }
}
