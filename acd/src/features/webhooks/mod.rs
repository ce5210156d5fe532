//! Webhook subscriptions, and the leases under which gateways deliver their events.

mod apply;
mod codec;
pub mod limits;
#[cfg(test)]
mod samples;
pub mod webhook;

use alloc::collections::BTreeMap;
use alloc::string::String;

use proto::stored::v1::snapshot_item::Item;

use crate::apply::Outcome;
use crate::codec::stored::Stored;
use crate::collections::digest::Digest;
use crate::command::metadata::{centre_wide_metadata, unaudited_metadata};
use crate::command::{Command, CommandMetadata, ConfigCommand, ScopeHandling};
use crate::config::limit;
use crate::event::ObjectKind;
use crate::features::dispatch::misrouted;
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId, WebhookId};
use crate::island::Island;
use crate::level;
use crate::rejection::Rejection;
use crate::roles::{Role, Roles};
use crate::state::centre::Centre;
use crate::table::HashMode;
use crate::webhook::Webhook;

/// The registered webhooks.
#[derive(Clone, Default)]
pub(crate) struct Webhooks {
    by_id: BTreeMap<WebhookId, Webhook>,
}

impl Centre {
    /// Iterates over the webhooks in id order.
    pub fn webhooks(&self) -> impl Iterator<Item = &Webhook> {
        self.features.webhooks.by_id.values()
    }
}

impl Feature for Webhooks {
    type Fork = Self;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        let Command::Config(command) = command else { misrouted() };
        let by_admin = |name| centre_wide_metadata(name, level::WEBHOOKS, &[Role::Admin]);
        match command {
            ConfigCommand::PutWebhook { config, .. } => {
                by_admin("webhook add").with_subject(&config.id)
            }
            ConfigCommand::DeleteWebhook { webhook, .. } => {
                by_admin("webhook remove").with_subject(webhook)
            }
            ConfigCommand::ReplayWebhook { webhook } => {
                centre_wide_metadata("webhook replay", level::RELIABLE_INTAKE, &[Role::Admin])
                    .with_subject(webhook)
            }
            ConfigCommand::ReportWebhook { .. } => CommandMetadata {
                limit: ScopeHandling::Whole,
                ..unaudited_metadata(level::WEBHOOKS, Roles::of(&[Role::Gateway]))
            },
            _ => misrouted(),
        }
    }

    fn apply(centre: &mut Centre, _: Sender<'_>, command: Command) -> Outcome {
        let Command::Config(command) = command else { misrouted() };
        match command {
            ConfigCommand::PutWebhook { config, secret, expected } => {
                centre.put_webhook(config, secret, expected)
            }
            ConfigCommand::DeleteWebhook { webhook, expected } => {
                centre.delete_webhook(&webhook, expected)
            }
            ConfigCommand::ReplayWebhook { webhook } => centre.replay_webhook(&webhook),
            ConfigCommand::ReportWebhook { webhook, sender, progress } => {
                centre.report_webhook(&webhook, sender, progress)
            }
            _ => misrouted(),
        }
    }

    fn undo(centre: &Centre, command: &Command) -> Option<Command> {
        // Only a creation can be undone: the audit log holds neither the secret nor the full URL.
        let Command::Config(ConfigCommand::PutWebhook { config, .. }) = command else {
            return None;
        };
        let is_new = !centre.features.webhooks.by_id.contains_key(&config.id);
        let webhook = config.id.clone();
        is_new.then(|| ConfigCommand::DeleteWebhook { webhook, expected: None }.into())
    }

    fn prior_state(centre: &Centre, command: &Command) -> Option<Command> {
        let id = match command {
            Command::Config(ConfigCommand::PutWebhook { config, .. }) => &config.id,
            Command::Config(ConfigCommand::DeleteWebhook { webhook, .. }) => webhook,
            _ => return None,
        };
        let config = centre.features.webhooks.by_id.get(id)?.config.clone();
        Some(ConfigCommand::PutWebhook { config, secret: None, expected: None }.into())
    }

    fn redact(command: &mut Command, level: u32) {
        if let Command::Config(ConfigCommand::PutWebhook { config, secret, .. }) = command {
            config.url =
                if level >= level::AUDIT_CHAIN { config.url.veiled() } else { config.url.server() };
            *secret = None;
        }
    }

    #[cfg(test)]
    fn samples() -> alloc::vec::Vec<Command> {
        samples::commands().into_iter().map(Command::from).collect()
    }

    fn hash(&self, _: HashMode, digest: &mut Digest) -> u128 {
        self.by_id.values().map(|webhook| webhook.hash(digest)).fold(0, u128::wrapping_add)
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, _: ItemKind, out: &mut impl FnMut(Item)) {
        fork.by_id.values().for_each(|webhook| out(Item::Webhook(webhook.to_stored())));
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        let Item::Webhook(stored) = item else { misrouted() };
        let webhook = Webhook::from_stored(stored, "Webhook")?;
        let key = ItemKey::Text(webhook.config.id.as_str().into());
        let webhooks = &mut centre.features.webhooks.by_id;
        webhooks.insert(webhook.config.id.clone(), webhook);
        limit("webhooks", webhooks.len(), limits::WEBHOOKS_MAX)?;
        Ok(key)
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        match centre.features.webhooks.by_id.len() <= limits::WEBHOOKS_MAX {
            true => Ok(()),
            false => Err("the number of webhooks exceeds its limit".into()),
        }
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        false
    }

    fn on_island_start(centre: &mut Centre) {
        // The cluster delivers the island's events after the merge.
        centre.features.webhooks.by_id.clear();
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // Islands have no webhooks.
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // A webhook stores a cursor, not the events.
    }

    fn on_recovery(_: &mut Centre, _: NodeId) {
        // A cursor names its epoch, so gateways detect the recovery themselves.
    }

    fn on_deletion(_: &mut Centre, _: ObjectKind, _: &str) {
        // A deleted queue stays in the filter, because an empty filter would match all queues.
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // Webhooks belong to the centre, not to a principal.
        false
    }
}
