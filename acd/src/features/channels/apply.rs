//! Handlers for changes to channels.

use alloc::format;

use super::mail_rules::{queues_of, skills_of};
use super::validation::{contact_type, require};
use super::{
    ChannelConfig, ChannelKind, ConfiguredChannel, PhoneChannel, SealedSecret, dialled_digits,
    limits, secret_scope, validate_channel,
};
use crate::apply::configuration::objects::{check_revision, check_unused};
use crate::apply::{Outcome, unknown_object};
use crate::config::{QueueConfig, limit};
use crate::features::conversations::limits::INBOXES_MAX;
use crate::features::ivr::FlowId;
use crate::ids::{InboxId, QueueId, Revision};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;

impl Centre {
    pub(super) fn put_channel(
        &mut self,
        config: ChannelConfig,
        expected: Option<Revision>,
    ) -> Outcome {
        validate_channel(&config)?;
        let current = self.channel(&config.id);
        check_revision(&config.id, expected, current.map(|it| it.revision))?;
        require(
            current.is_none_or(|it| contact_type(&it.config) == contact_type(&config)),
            "the kind of a channel cannot change",
        )?;
        self.check_channel_references(&config)?;
        if current.is_none() {
            limit("channels", self.channels().count() + 1, limits::CHANNELS_MAX)?;
            let all = self.channels().map(|it| &it.config).chain([&config]);
            limit("inboxes", all.filter(|it| dialled_digits(it).is_none()).count(), INBOXES_MAX)?;
        }
        let same_servers = current.filter(|it| secret_scope(&it.config) == secret_scope(&config));
        let secret = same_servers.and_then(|it| it.secret.clone());
        Ok(self.store_channel(config, secret))
    }

    pub(super) fn set_channel_secret(
        &mut self,
        id: &str,
        expected: Revision,
        sealed: Option<SealedSecret>,
    ) -> Outcome {
        let config = self.find_channel(id, Some(expected))?.config.clone();
        require(secret_scope(&config).is_some(), "only mailboxes and bots have a secret")?;
        Ok(self.store_channel(config, sealed))
    }

    pub(super) fn delete_channel(&mut self, id: &str, expected: Option<Revision>) -> Outcome {
        if dialled_digits(&self.find_channel(id, expected)?.config).is_none() {
            let inbox = InboxId::new(id)?;
            let open = self.unfinished_contacts(&inbox);
            let contacts = open.chain(self.outbox(&inbox).map(|reply| &reply.contact));
            check_unused(id, contacts.map(|contact| format!("contact {contact}")))?;
        }
        self.features.channels.remove(id);
        Ok(Reply::Done)
    }

    pub(super) fn check_channel_references(&self, config: &ChannelConfig) -> Result<(), Rejection> {
        if let Some(ChannelKind::Phone(PhoneChannel { flow: Some(flow), .. })) = &config.kind {
            self.flow(&FlowId::new(flow)?).ok_or_else(|| unknown_object("flow", flow))?;
        }
        if let Some(skill) = skills_of(config).find(|skill| self.skills.find(skill).is_none()) {
            return Err(unknown_object("skill", skill));
        }
        queues_of(config).try_for_each(|id| {
            let queue = self.queues.get(self.find_queue(&QueueId::new(id)?)?);
            require(
                queue.config.channels.contains(contact_type(config)),
                "the queue does not accept this type of contact; enable it in the queue first",
            )
        })
    }

    /// Rejects a queue that would no longer accept the contacts of one of its channels.
    pub(crate) fn check_queue_channels(&self, queue: &QueueConfig) -> Result<(), Rejection> {
        let mut own = self
            .channels()
            .map(|it| &it.config)
            .filter(|it| queues_of(it).any(|id| id == queue.id.as_str()));
        match own.find(|it| !queue.channels.contains(contact_type(it))) {
            Some(user) => Err(Rejection::InUse {
                id: contact_type(user).word().into(),
                by: format!("channel {}", user.id),
            }),
            None => Ok(()),
        }
    }

    fn find_channel(
        &self,
        id: &str,
        expected: Option<Revision>,
    ) -> Result<&ConfiguredChannel, Rejection> {
        let channel = self.channel(id).ok_or_else(|| unknown_object("channel", id))?;
        check_revision(id, expected, Some(channel.revision)).map(|()| channel)
    }

    fn store_channel(&mut self, config: ChannelConfig, secret: Option<SealedSecret>) -> Reply {
        let revision = Revision(self.next_seq().0);
        self.features.channels.insert(ConfiguredChannel { config, revision, secret });
        Reply::Revised { revision }
    }
}
