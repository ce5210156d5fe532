//! Channel commands and their protobuf conversion.

use core::fmt;

use super::limits::SECRET_BYTES_MAX;
use super::{ChannelConfig, validate_channel};
use crate::codec::stored::{Stored, required, stored_commands, stored_text};
use crate::ids::{Revision, is_slug, text_type};
use crate::rejection::Rejection;

text_type!(
    /// Id of a channel: a slug.
    ChannelId,
    "channel",
    is_slug
);

text_type!(
    /// A password or token that a node has encrypted, in base64.
    SealedSecret,
    "encrypted secret",
    is_sealed_secret
);

fn is_sealed_secret(text: &str) -> bool {
    (1..=2 * SECRET_BYTES_MAX).contains(&text.len())
}

/// A command about a channel. [`Put`](crate::command::Put) creates and changes channels.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ChannelCommand {
    /// Deletes a channel that has no open conversations or unsent replies, with its secret.
    Delete {
        /// Id of the channel.
        channel: ChannelId,
        /// The expected revision, or `None` to skip the check.
        expected: Option<Revision>,
    },
    /// Stores a mailbox's password or a bot's token.
    SetSecret {
        /// Id of the channel.
        channel: ChannelId,
        /// The revision whose servers the secret is for.
        expected: Revision,
        /// The encrypted secret. `None` in the audit log.
        sealed: Option<SealedSecret>,
    },
}

stored_text!(ChannelId, SealedSecret);

stored_commands! {
    ChannelCommand in channel_command {
        Delete { channel, expected }
        SetSecret { channel, expected, sealed }
    }
}

impl Stored<Self> for ChannelConfig {
    fn to_stored(&self) -> Self {
        self.clone()
    }

    fn from_stored(stored: Self, _: &'static str) -> Result<Self, Rejection> {
        validate_channel(&stored).map(|()| stored)
    }
}

required!(ChannelConfig);

#[cfg(test)]
pub(super) fn samples() -> alloc::vec::Vec<crate::command::Command> {
    let channel = || ChannelId::new("mail").unwrap();
    let deletions = [None, Some(Revision(3))]
        .map(|expected| ChannelCommand::Delete { channel: channel(), expected });
    let secrets = [None, SealedSecret::new("AAAA").ok()].map(|sealed| ChannelCommand::SetSecret {
        channel: channel(),
        expected: Revision(3),
        sealed,
    });
    deletions.into_iter().chain(secrets).map(Into::into).collect()
}
