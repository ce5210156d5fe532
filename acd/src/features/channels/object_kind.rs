//! Channels as configuration objects.

use alloc::vec::Vec;

use super::mail_rules::{queues_of, skills_of};
use super::{ChannelCommand, ChannelConfig, ChannelId, ChannelKind};
use crate::apply::Outcome;
use crate::command::Command;
use crate::features::object_kind::{FeatureObject, ObjectRef, ObjectRules};
use crate::ids::Revision;
use crate::level;
use crate::rejection::Rejection;
use crate::roles::Role;
use crate::state::centre::Centre;

impl FeatureObject for ChannelConfig {
    const KIND: ObjectRules = ObjectRules {
        keyword: "channel",
        since: level::CHANNELS,
        put_name: "channel put",
        // Like a webhook, a channel can open a private address to the gateways.
        roles: &[Role::Admin],
        event_kind: None,
        deleted_with: None,
    };

    fn id(&self) -> &str {
        &self.id
    }

    fn references(&self) -> Vec<ObjectRef<'_>> {
        let mut references = Vec::from_iter(queues_of(self).map(|id| ObjectRef::new("queue", id)));
        references.extend(skills_of(self).map(|id| ObjectRef::new("skill", id)));
        if let Some(ChannelKind::Phone(phone)) = &self.kind {
            references.extend(phone.flow.iter().map(|id| ObjectRef::new("flow", id)));
        }
        references
    }

    fn all(centre: &Centre) -> impl Iterator<Item = &Self> {
        centre.channels().map(|channel| &channel.config)
    }

    fn put(self, centre: &mut Centre, expected: Option<Revision>) -> Outcome {
        centre.put_channel(self, expected)
    }

    fn deletion(id: &str, expected: Option<Revision>) -> Result<Command, Rejection> {
        Ok(ChannelCommand::Delete { channel: ChannelId::new(id)?, expected }.into())
    }

    fn parse_deletion(command: &Command) -> Option<(&str, Option<Revision>)> {
        let Command::Channel(ChannelCommand::Delete { channel, expected }) = command else {
            return None;
        };
        Some((channel.as_str(), *expected))
    }
}
