//! A queue's canned replies: prepared texts that agents insert into chats and e-mails.

use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use proto::stored::v1;

use super::agent::{check_unique, limit};
use crate::collections::digest::Digest;
use crate::ids::excerpt;
use crate::rejection::Rejection;
use crate::values::stored::Stored;

/// A validated list of canned replies, sorted by shortcut. Cloning is cheap.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CannedReplies(Option<Arc<HashedReplies>>);

#[derive(Debug, PartialEq, Eq)]
struct HashedReplies {
    /// Computed once, because a queue is rehashed as its statistics change.
    hash: u128,
    replies: Vec<v1::CannedReply>,
}

impl CannedReplies {
    /// The maximum number of replies.
    pub const COUNT_MAX: usize = 100;
    /// The maximum number of characters in a shortcut.
    pub const SHORTCUT_CHARS_MAX: usize = 32;
    /// The maximum length of one text.
    pub const TEXT_BYTES_MAX: usize = 4_000;
    /// The maximum length of all texts, with which a queue still fits into one snapshot item.
    pub const TOTAL_BYTES_MAX: usize = 32 << 10;

    /// Validates pairs of a shortcut and a text, normalising `\r\n` to `\n`.
    pub fn new(pairs: impl IntoIterator<Item = (String, String)>) -> Result<Self, Rejection> {
        let replies = pairs.into_iter().map(|(id, text)| parse_reply(id, &text));
        let mut replies = replies.collect::<Result<Vec<_>, _>>()?;
        if replies.is_empty() {
            return Ok(Self::default());
        }
        limit("canned replies in a queue", replies.len(), Self::COUNT_MAX)?;
        let bytes = replies.iter().map(|reply| reply.text.len()).sum();
        limit("bytes in all canned replies of a queue", bytes, Self::TOTAL_BYTES_MAX)?;
        replies.sort_by(|a, b| a.id.cmp(&b.id));
        check_unique("canned reply", replies.iter().map(|reply| reply.id.as_str()))?;
        let mut digest = Digest::default();
        for reply in &replies {
            digest.str(&reply.id).str(&reply.text);
        }
        Ok(Self(Some(Arc::new(HashedReplies { hash: digest.finish(), replies }))))
    }

    /// Returns the replies, sorted by shortcut.
    pub fn as_slice(&self) -> &[v1::CannedReply] {
        self.0.as_ref().map_or(&[], |list| &list.replies)
    }

    /// Adds the replies to a state hash. An empty list adds nothing.
    pub(crate) fn digest(&self, out: &mut Digest) {
        if let Some(list) = &self.0 {
            out.str("canned").u128(list.hash);
        }
    }
}

fn parse_reply(id: String, text: &str) -> Result<v1::CannedReply, Rejection> {
    // `char::is_alphanumeric` depends on the Unicode version, so two releases could disagree.
    let is_allowed = |c: char| {
        matches!(c, '-' | '_') || !(c.is_ascii_punctuation() || c.is_whitespace() || c.is_control())
    };
    let lengths = 1..=CannedReplies::SHORTCUT_CHARS_MAX;
    if !lengths.contains(&id.chars().count()) || !id.chars().all(is_allowed) {
        return Err(Rejection::InvalidId { kind: "canned reply", text: excerpt(&id) });
    }
    let text = text.replace("\r\n", "\n");
    limit("bytes in a canned reply", text.len(), CannedReplies::TEXT_BYTES_MAX)?;
    if text.trim().is_empty() || text.contains(|c: char| c.is_control() && c != '\n' && c != '\t') {
        let what = "a canned reply cannot be empty or contain control characters";
        return Err(Rejection::InvalidConfig { what });
    }
    Ok(v1::CannedReply { id, text })
}

impl Stored<Vec<v1::CannedReply>> for CannedReplies {
    fn to_stored(&self) -> Vec<v1::CannedReply> {
        self.as_slice().to_vec()
    }

    fn from_stored(stored: Vec<v1::CannedReply>, _: &'static str) -> Result<Self, Rejection> {
        Self::new(stored.into_iter().map(|reply| (reply.id, reply.text)))
    }
}
