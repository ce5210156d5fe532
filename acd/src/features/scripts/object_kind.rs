//! Agent scripts as configuration objects.

use alloc::vec::Vec;

use super::{Script, ScriptId};
use crate::apply::Outcome;
use crate::command::{Command, ConfigCommand};
use crate::event::ObjectKind;
use crate::features::object_kind::{FeatureObject, ObjectRef, ObjectRules};
use crate::ids::Revision;
use crate::level;
use crate::rejection::Rejection;
use crate::roles::Role;
use crate::state::centre::Centre;

impl FeatureObject for Script {
    const KIND: ObjectRules = ObjectRules {
        keyword: "script",
        since: level::SCRIPTS,
        put_name: "script put",
        roles: &[Role::Supervisor],
        event_kind: Some(ObjectKind::Script),
        deleted_with: None,
    };

    fn id(&self) -> &str {
        self.id.as_str()
    }

    fn references(&self) -> Vec<ObjectRef<'_>> {
        self.queues.iter().map(|id| ObjectRef::new("queue", id.as_str())).collect()
    }

    fn all(centre: &Centre) -> impl Iterator<Item = &Self> {
        centre.scripts().map(|entry| &*entry.script)
    }

    fn put(self, centre: &mut Centre, expected: Option<Revision>) -> Outcome {
        centre.put_script(self, expected)
    }

    fn deletion(id: &str, expected: Option<Revision>) -> Result<Command, Rejection> {
        Ok(ConfigCommand::DeleteScript { script: ScriptId::new(id)?, expected }.into())
    }

    fn parse_deletion(command: &Command) -> Option<(&str, Option<Revision>)> {
        let Command::Config(ConfigCommand::DeleteScript { script, expected }) = command else {
            return None;
        };
        Some((script.as_str(), *expected))
    }
}
