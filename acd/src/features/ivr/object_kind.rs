//! IVR flows as configuration objects.

use alloc::vec::Vec;

use super::{Flow, FlowId};
use crate::apply::Outcome;
use crate::command::{Command, ConfigCommand};
use crate::event::ObjectKind;
use crate::features::object_kind::{FeatureObject, ObjectRef, ObjectRules};
use crate::ids::Revision;
use crate::level;
use crate::rejection::Rejection;
use crate::roles::Role;
use crate::state::centre::Centre;

impl FeatureObject for Flow {
    const KIND: ObjectRules = ObjectRules {
        keyword: "flow",
        since: level::IVR,
        put_name: "flow put",
        roles: &[Role::Supervisor],
        event_kind: Some(ObjectKind::Flow),
        deleted_with: None,
    };

    fn id(&self) -> &str {
        self.id.as_str()
    }

    fn references(&self) -> Vec<ObjectRef<'_>> {
        let queues = self.queues().map(|id| ObjectRef::new("queue", id.as_str()));
        queues.chain(self.calendars().map(|id| ObjectRef::new("calendar", id.as_str()))).collect()
    }

    fn all(centre: &Centre) -> impl Iterator<Item = &Self> {
        centre.flows().map(|entry| &*entry.flow)
    }

    fn put(self, centre: &mut Centre, expected: Option<Revision>) -> Outcome {
        centre.put_flow(self, expected)
    }

    fn deletion(id: &str, expected: Option<Revision>) -> Result<Command, Rejection> {
        Ok(ConfigCommand::DeleteFlow { flow: FlowId::new(id)?, expected }.into())
    }

    fn parse_deletion(command: &Command) -> Option<(&str, Option<Revision>)> {
        let Command::Config(ConfigCommand::DeleteFlow { flow, expected }) = command else {
            return None;
        };
        Some((flow.as_str(), *expected))
    }
}
