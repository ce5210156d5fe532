//! Access to the originals of customers' messages, which stay in their mailbox or messenger.

use futures::future::BoxFuture;

/// A part or form of a message's original.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OriginalPart {
    /// The whole text, in UTF-8.
    Text,
    /// The sanitised HTML version, in UTF-8.
    Html,
    /// The mail as it was received.
    Raw,
    /// The attachment with this index, from 0.
    Attachment(usize),
}

/// The reason why an original could not be fetched.
#[derive(Debug, thiserror::Error)]
pub enum OriginalError {
    #[error("the inbox is not configured on this gateway")]
    UnknownInbox,
    /// The source has deleted the message, or the message has no such part.
    #[error("the original no longer exists at its source")]
    Gone,
    #[error("the original is too large to download")]
    TooLarge,
    /// A temporary failure, whose description contains no secrets.
    #[error("the source is unavailable: {0}")]
    Unavailable(String),
}

/// The originals of a gateway's inboxes. The caller is responsible for authorisation.
pub trait Originals: Send + Sync {
    /// Fetches `part` of the message that `inbox` recorded with `locator`.
    fn fetch<'a>(
        &'a self,
        inbox: &'a str,
        locator: &'a str,
        part: OriginalPart,
    ) -> BoxFuture<'a, Result<Vec<u8>, OriginalError>>;
}
