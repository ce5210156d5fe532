//! The validated content of a written message.

use alloc::sync::Arc;
use core::{fmt, ops::Deref};

use prost::Message;
use proto::stored::v1;

use crate::asset::Asset;
use crate::rejection::Rejection;

/// Maximum size of a message's text, in bytes.
pub const TEXT_BYTES_MAX: usize = 16 << 10;
/// Maximum encoded size of a message without its text, in bytes.
pub const METADATA_BYTES_MAX: usize = 16 << 10;
/// Maximum number of attachments of a message.
pub const ATTACHMENTS_MAX: usize = 32;

/// The text and metadata of a message. Cloning is cheap.
#[derive(Clone, PartialEq)]
pub struct MessageContent(Arc<v1::MessageContent>);

// prost omits this derive for messages with repeated messages.
impl Eq for MessageContent {}

impl MessageContent {
    /// Validates `content`.
    ///
    /// # Errors
    ///
    /// Fails, without quoting the content, if it is empty, exceeds a limit or has an invalid asset.
    pub fn new(mut content: v1::MessageContent) -> Result<Self, Rejection> {
        let text = core::mem::take(&mut content.text);
        for (what, value, max) in [
            ("bytes of a message", text.len(), TEXT_BYTES_MAX),
            ("attachments of a message", content.attachments.len(), ATTACHMENTS_MAX),
            ("bytes of a message's metadata", content.encoded_len(), METADATA_BYTES_MAX),
        ] {
            if value > max {
                let (value, max) = (value as u64, max as u64);
                return Err(Rejection::OutOfRange { what, value, min: 0, max });
            }
        }
        if text.is_empty() && content.subject.is_empty() && content.attachments.is_empty() {
            let what = "a message needs a text, a subject or an attachment".into();
            return Err(Rejection::Malformed { what });
        }
        for asset in content.attachments.iter().filter_map(|file| file.asset.clone()) {
            Asset::try_from(asset)?;
        }
        Ok(Self(Arc::new(v1::MessageContent { text, ..content })))
    }

    /// Creates content that consists only of `text`.
    ///
    /// # Errors
    ///
    /// Fails if the text is empty or too long.
    pub fn plain(text: &str) -> Result<Self, Rejection> {
        Self::new(v1::MessageContent { text: text.into(), ..Default::default() })
    }

    /// Iterates over the assets that hold the attached files.
    pub fn assets(&self) -> impl Iterator<Item = Asset> {
        self.attachments.iter().filter_map(|file| file.asset.clone()?.try_into().ok())
    }

    /// Removes the fields that mark a notice, and replaces or removes an existing arrival time.
    /// The result is no larger, provided that `arrived_at_ms` is no later.
    pub(crate) fn without_marks(self, arrived_at_ms: Option<u64>) -> Self {
        Self(Arc::new(v1::MessageContent {
            arrived_at_ms,
            set_aside: 0,
            is_note: false,
            undelivered_contact: Default::default(),
            ..Arc::unwrap_or_clone(self.0)
        }))
    }

    /// Returns whether the message names its recipients, or forwards its thread.
    pub fn has_envelope(&self) -> bool {
        !self.to.is_empty() || !self.cc.is_empty() || self.is_forward
    }

    /// Removes the addresses if nodes at feature `level` may not store them.
    pub(crate) fn for_level(mut self, level: u32) -> Self {
        if level < crate::level::SHARED_INBOX {
            let content = Arc::make_mut(&mut self.0);
            (content.own_address, content.from, content.to, content.cc, content.is_forward) =
                Default::default();
        }
        self
    }

    /// Marks the message of a blocked sender. Fails if the metadata then exceeds its limit.
    pub(crate) fn marked_as_blocked(self) -> Result<Self, Rejection> {
        Self::new(v1::MessageContent {
            set_aside: v1::SetAsideReason::Blocked.into(),
            ..Arc::unwrap_or_clone(self.0)
        })
    }

    /// Replaces the author's display name. Fails if the metadata then exceeds its limit.
    pub(crate) fn with_sender_name(self, name: &str) -> Result<Self, Rejection> {
        Self::new(v1::MessageContent { sender_name: name.into(), ..Arc::unwrap_or_clone(self.0) })
    }
}

impl Deref for MessageContent {
    type Target = v1::MessageContent;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl fmt::Debug for MessageContent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Messages contain personal data and must never be logged.
        write!(f, "MessageContent({} bytes)", self.text.len())
    }
}
