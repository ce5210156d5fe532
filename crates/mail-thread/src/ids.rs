//! The identifiers of addresses and mails.

use data_encoding::HEXLOWER;
use proto::api::v1::RecordedMessage;
use ring::digest::{Context, SHA256};

/// The size of a thread key before it is written in hexadecimal.
pub const THREAD_KEY_BYTES: usize = 16;

/// The fields of a Message-ID that a gateway generated.
#[derive(Debug)]
pub struct OwnMessageId<'a> {
    /// The key of the mail's thread.
    pub thread: &'a str,
    /// Whether the mail was an acknowledgement instead of an agent's reply.
    pub is_automatic: bool,
    /// A hash of the mail's recipient and subject. Gateways of release 0.1.6 match answers by it.
    pub tag: &'a str,
}

impl<'a> OwnMessageId<'a> {
    /// Parses a Message-ID without angle brackets. Returns `None` if no gateway generated it.
    pub fn parse(id: &'a str) -> Option<Self> {
        let mut fields = id.split('.');
        let is_automatic = match fields.next()? {
            "qc" => false,
            "qca" => true,
            _ => return None,
        };
        let is_key = |key: &&str| {
            key.len() == 2 * THREAD_KEY_BYTES && key.bytes().all(|byte| byte.is_ascii_hexdigit())
        };
        Some(Self { is_automatic, thread: fields.next().filter(is_key)?, tag: fields.next()? })
    }

    /// Formats the Message-ID of message `seq` of `contact`. It is deterministic, so that a mail
    /// system can recognise a second copy after a takeover.
    pub fn format(&self, contact: &str, seq: u32, domain: &str) -> String {
        let kind = if self.is_automatic { "qca" } else { "qc" };
        format!("{kind}.{}.{}.{}@{domain}", self.thread, self.tag, message_hash(contact, seq))
    }
}

/// Returns the field of an own Message-ID that identifies message `seq` of `contact`.
pub(crate) fn message_hash(contact: &str, seq: u32) -> String {
    digest(6, &[contact, &seq.to_string()])
}

/// Returns the [`message_hash`] in an own Message-ID, or `None` for any other id.
pub(crate) fn cited_message_hash(id: &str) -> Option<&str> {
    OwnMessageId::parse(id)?;
    id.split(['.', '@']).nth(3)
}

/// Returns the name by which an agent's mail refers to its parent or to a forwarded mail.
pub fn message_name(record: &RecordedMessage) -> String {
    format!("{} {}", record.contact, record.seq)
}

/// Returns the form in which addresses are compared.
pub fn address_key(address: &str) -> String {
    let (user, domain) = address.rsplit_once('@').unwrap_or((address, ""));
    let domain = idna::domain_to_ascii(domain).unwrap_or_else(|_| domain.to_owned());
    format!("{user}@{domain}").to_lowercase()
}

/// Returns the first `bytes` bytes of the SHA-256 of `fields`, in hexadecimal. The results are
/// stored and sent in Message-IDs, so the encoding must not change.
pub fn digest(bytes: usize, fields: &[&str]) -> String {
    let mut context = Context::new(&SHA256);
    for field in fields {
        context.update(&(field.len() as u64).to_be_bytes());
        context.update(field.as_bytes());
    }
    HEXLOWER.encode(&context.finish().as_ref()[..bytes])
}
