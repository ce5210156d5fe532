//! Channels: the chat widgets, mailboxes, Telegram bots and dialled numbers that every site serves.
//!
//! A channel is a configuration object. Its secret is not part of that object, so plans, exports and
//! undo commands never contain it. A node encrypts the secret before it enters the log, and a change
//! of the channel's servers discards it.

mod aliases;
mod apply;
mod command;
pub mod limits;
mod mail_rules;
mod object_kind;
mod validation;

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;

use prost::Message;
use proto::stored::v1::ChannelEntry;
pub use proto::stored::v1::channel_config::Kind as ChannelKind;
use proto::stored::v1::snapshot_item::Item;
pub use proto::stored::v1::{
    ChannelConfig, ChatChannel, MailRule, MailboxChannel, PhoneChannel, TelegramChannel,
};

use crate::apply::Outcome;
use crate::codec::stored::Stored;
use crate::collections::digest::Digest;
use crate::command::metadata::centre_wide_metadata;
use crate::command::{Command, CommandMetadata, Subject};
use crate::config::limit;
use crate::event::ObjectKind;
use crate::features::dispatch::misrouted;
use crate::features::object_kind::FeatureObject;
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{ContactId, NodeId, PrincipalId, Revision};
use crate::island::Island;
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::table::HashMode;

pub(crate) use self::aliases::has_aliases;
pub use self::aliases::validate_aliases;
pub use self::command::{ChannelCommand, ChannelId, SealedSecret};
pub use self::mail_rules::{MailRouting, validate_mail_rules};
pub(crate) use self::validation::require;
pub use self::validation::{dialled_digits, secret_scope, validate_channel, validate_identity_key};

/// A channel with its revision and secret.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ConfiguredChannel {
    /// The valid configuration.
    pub config: ChannelConfig,
    /// Changes with the configuration and with the secret, and is never reused.
    pub revision: Revision,
    /// The encrypted password or token, if one is set.
    pub secret: Option<SealedSecret>,
}

impl ConfiguredChannel {
    fn to_entry(&self) -> ChannelEntry {
        let (config, sealed_secret) = (Some(self.config.clone()), self.secret.to_stored());
        ChannelEntry { config, revision: self.revision.0, sealed_secret }
    }

    fn hash(&self) -> u128 {
        let mut digest = Digest::default();
        digest.start(ItemKind::Channel as u8);
        digest.bytes(&self.to_entry().encode_to_vec());
        digest.finish()
    }
}

/// The centre's channels.
#[derive(Clone, Default)]
pub(crate) struct ConfiguredChannels {
    by_id: BTreeMap<String, Arc<ConfiguredChannel>>,
    /// The wrapping sum of the channels' hashes.
    hash: u128,
}

impl ConfiguredChannels {
    fn insert(&mut self, channel: ConfiguredChannel) {
        self.remove(&channel.config.id);
        self.hash = self.hash.wrapping_add(channel.hash());
        self.by_id.insert(channel.config.id.clone(), Arc::new(channel));
    }

    fn remove(&mut self, id: &str) {
        if let Some(removed) = self.by_id.remove(id) {
            self.hash = self.hash.wrapping_sub(removed.hash());
        }
    }
}

impl Centre {
    /// Iterates over the channels in id order.
    pub fn channels(&self) -> impl Iterator<Item = &ConfiguredChannel> {
        self.features.channels.by_id.values().map(|channel| &**channel)
    }

    /// Returns the channel `id`.
    pub fn channel(&self, id: &str) -> Option<&ConfiguredChannel> {
        self.features.channels.by_id.get(id).map(|channel| &**channel)
    }

    /// Returns a number that changes whenever a channel does.
    pub fn channels_version(&self) -> u64 {
        self.features.channels.hash as u64
    }
}

impl Feature for ConfiguredChannels {
    type Fork = Self;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        let Command::Channel(command) = command else { misrouted() };
        let metadata =
            |name| centre_wide_metadata(name, ChannelConfig::KIND.since, ChannelConfig::KIND.roles);
        match command {
            ChannelCommand::Delete { channel, .. } => {
                metadata("channel delete").with_subject(Subject::Other(channel.as_str()))
            }
            ChannelCommand::SetSecret { channel, .. } => {
                metadata("channel set-secret").with_subject(Subject::Other(channel.as_str()))
            }
        }
    }

    fn apply(centre: &mut Centre, _: Sender<'_>, command: Command) -> Outcome {
        let Command::Channel(command) = command else { misrouted() };
        match command {
            ChannelCommand::Delete { channel, expected } => {
                centre.delete_channel(channel.as_str(), expected)
            }
            ChannelCommand::SetSecret { channel, expected, sealed } => {
                centre.set_channel_secret(channel.as_str(), expected, sealed)
            }
        }
    }

    fn undo(_: &Centre, _: &Command) -> Option<Command> {
        // The core undoes a deletion, and the audit log must not hold an earlier secret.
        None
    }

    fn redact(command: &mut Command, _: u32) {
        if let Command::Channel(ChannelCommand::SetSecret { sealed, .. }) = command {
            *sealed = None;
        }
    }

    #[cfg(test)]
    fn samples() -> alloc::vec::Vec<Command> {
        command::samples()
    }

    fn hash(&self, _: HashMode, _: &mut Digest) -> u128 {
        self.hash
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, _: ItemKind, out: &mut impl FnMut(Item)) {
        fork.by_id.values().for_each(|channel| out(Item::Channel(channel.to_entry())));
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        let Item::Channel(ChannelEntry { config, revision, sealed_secret }) = item else {
            misrouted()
        };
        let config = ChannelConfig::from_stored(config, "ChannelEntry.config")?;
        let secret = Stored::from_stored(sealed_secret, "ChannelEntry.sealed_secret")?;
        centre.check_channel_references(&config)?;
        let (key, state) = (ItemKey::Text(config.id.clone()), &mut centre.features.channels);
        state.insert(ConfiguredChannel { config, revision: Revision(revision), secret });
        limit("channels", state.by_id.len(), limits::CHANNELS_MAX)?;
        Ok(key)
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        centre.channels().try_for_each(|ConfiguredChannel { config, .. }| {
            centre
                .check_channel_references(config)
                .map_err(|why| format!("channel {}: {why}", config.id))
        })
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        // Channels are the same at all sites.
        false
    }

    fn on_island_start(_: &mut Centre) {
        // The island's gateway keeps serving the channels that it knows.
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // An island changes no channel.
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // Channels hold no customer data.
    }

    fn on_recovery(_: &mut Centre, _: NodeId) {
        // Gateways report a secret that is outdated, or that a new CA key cannot decrypt.
    }

    fn on_deletion(_: &mut Centre, _: ObjectKind, _: &str) {
        // A queue or flow that a channel names cannot be deleted.
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // Channels belong to the centre, not to a principal.
        false
    }
}
