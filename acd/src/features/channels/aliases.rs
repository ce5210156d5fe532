//! The further addresses of a mailbox.

use alloc::string::String;

use super::{ChannelConfig, ChannelKind};
use crate::config::limit;
use crate::features::conversations::is_email_address;
use crate::rejection::Rejection;

const ALIASES_MAX: usize = 50;

/// Validates a mailbox's aliases.
///
/// # Errors
///
/// Fails if there are too many, or one is not a bare address.
pub fn validate_aliases(aliases: &[String]) -> Result<(), Rejection> {
    limit("aliases of a mailbox", aliases.len(), ALIASES_MAX)?;
    if aliases.iter().all(|alias| is_email_address(alias)) {
        return Ok(());
    }
    Err(Rejection::InvalidConfig { what: "a mailbox needs an e-mail address" })
}

pub(crate) fn has_aliases(channel: &ChannelConfig) -> bool {
    matches!(&channel.kind, Some(ChannelKind::Mailbox(mailbox)) if !mailbox.aliases.is_empty())
}
