//! The recipients and participants of e-mail.

use alloc::string::String;

use super::{Conversation, MessageContent, limits};
use crate::channel::Channel;
use crate::codec::stored::malformed;
use crate::config::limit;
use crate::contact::Contact;
use crate::customer_id::canonical;
use crate::features::channels::ChannelKind;
use crate::ids::InboxId;
use crate::level;
use crate::limits::CUSTOMER_BYTES_MAX;
use crate::record::is_valid_identifier;
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::text::Attributes;

/// Returns whether `text` is a single bare address (an RFC 5322 dot-atom) at a qualified domain,
/// and short enough to be a customer id.
pub fn is_email_address(text: &str) -> bool {
    let is_dotted = |text: &str, symbols: &str| {
        // Unicode's character classes change between compilers, so replicas must not consult them.
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || c > '\u{a0}' || symbols.contains(c);
        text.split('.').all(|atom| !atom.is_empty() && atom.chars().all(is_allowed))
    };
    text.len() <= CUSTOMER_BYTES_MAX
        && text.split_once('@').is_some_and(|(local, domain)| {
            is_dotted(local, "!#$%&'*+-/=?^_`{|}~")
                && is_dotted(domain, "-")
                && domain.contains('.')
        })
}

pub(super) fn check_address(text: &str) -> Result<(), Rejection> {
    let invalid = || malformed("a recipient must be an address such as name@example.com".into());
    is_email_address(text).then_some(()).ok_or_else(invalid)
}

/// Validates the recipients of an agent's reply.
pub(super) fn check_recipients(
    conversation: &Conversation,
    reply: &MessageContent,
) -> Result<(), Rejection> {
    if !reply.has_envelope() {
        return Ok(());
    }
    if !conversation.has_envelope {
        return Err(malformed("only a mailbox's replies can name their recipients".into()));
    }
    limit("recipients of a reply", reply.to.len() + reply.cc.len(), limits::RECIPIENTS_MAX)?;
    check_address(reply.to.first().map_or("", |first| first))?;
    reply.to.iter().chain(&reply.cc).try_for_each(|address| check_address(address))
}

/// Returns the canonical `From` address of an e-mail whose `Reply-To` names another customer.
pub(super) fn mail_sender(channel: Channel, attributes: &Attributes) -> Option<String> {
    let sender = attributes.value("sender").filter(|_| channel == Channel::Email)?;
    Some(canonical(&sender).into_owned())
}

impl Centre {
    /// Returns whether gateways run inbox `id` as a mailbox. A mailbox in `gateway.toml` is known
    /// from its first e-mail at feature level 6.
    pub fn is_mailbox(&self, id: &InboxId) -> bool {
        let kind = self.channel(id.as_str()).and_then(|channel| channel.config.kind.as_ref());
        self.inbox(id)
            .is_some_and(|it| it.is_mailbox || matches!(kind, Some(ChannelKind::Mailbox(_))))
    }

    /// Adds an id under which a contact is exported and erased, but which reveals no history.
    pub(super) fn add_customer_id(&mut self, slot: Slot<Contact>, id: &str) {
        if !self.supports_level(level::SHARED_INBOX) || !is_valid_identifier(id) {
            return;
        }
        let known = self.contacts.get(slot).customers();
        if known.len() <= limits::RECIPIENTS_MAX && !known.contains(&canonical(id).into_owned()) {
            let about = &mut self.contacts.get_mut(slot).details_mut().about;
            *about = about.with_appended("customer", id).unwrap_or_else(|_| about.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    #[test]
    fn only_single_bare_addresses_are_accepted() {
        for valid in ["o'neil+shop@mail.example", "olha@приклад.укр"] {
            assert!(is_email_address(valid), "{valid}");
        }
        let long = format!("{}@b.example", "a".repeat(CUSTOMER_BYTES_MAX));
        for invalid in [
            "+380441234567",
            "a@b",
            "@b.example",
            "a@b.example,c@d.example",
            "a@b.example\r\nBcc: c",
            "A <a@b.example>",
            &long,
        ] {
            assert!(!is_email_address(invalid), "{invalid}");
        }
    }
}
