//! Identifiers and sequence numbers. Each is parsed once at the boundary, so values inside the
//! state machine are always valid.
//!
//! Invalid input yields the same [`Rejection`] as a command that contains it, so clients get the
//! same code in both cases.

use alloc::string::String;
use core::fmt;

use crate::limits;
use crate::rejection::Rejection;

/// Returns whether `text` is a valid slug: `[a-z0-9][a-z0-9._-]{0,62}`.
pub(crate) fn is_slug(text: &str) -> bool {
    let bytes = text.as_bytes();
    let Some((first, rest)) = bytes.split_first() else {
        return false;
    };
    let plain = |b: &u8| b.is_ascii_lowercase() || b.is_ascii_digit();
    bytes.len() <= limits::SLUG_BYTES_MAX
        && plain(first)
        && all_bytes(rest, |b| plain(b) | matches!(b, b'.' | b'_' | b'-'))
}

/// Returns whether all bytes satisfy `predicate`. Does not short-circuit, which takes fewer
/// instructions when nearly all input is valid.
fn all_bytes(bytes: &[u8], predicate: impl Fn(&u8) -> bool) -> bool {
    bytes.iter().fold(true, |all, byte| all & predicate(byte))
}

/// Declares a validated string type that is cheap to clone.
macro_rules! text_type {
    ($(#[$doc:meta])* $name:ident, $kind:literal, $is_one:expr) => {
        $(#[$doc])*
        #[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(ecow::EcoString);

        impl $name {
            #[doc = concat!("Parses a ", $kind, "; anything else is [`Rejection::InvalidId`].")]
            pub fn new(text: &str) -> Result<Self, Rejection> {
                if $is_one(text) {
                    Ok(Self(text.into()))
                } else {
                    let text = $crate::ids::excerpt(text);
                    Err(Rejection::InvalidId { kind: $kind, text })
                }
            }

            /// Returns the value as a string.
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.0)
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.0)
            }
        }
    };
}
pub(crate) use text_type;

macro_rules! slug_type {
    ($(#[$doc:meta])* $name:ident, $kind:literal) => {
        text_type!(
            $(#[$doc])*
            /// The id is a slug that matches `[a-z0-9][a-z0-9._-]{0,62}`. Cloning is cheap.
            $name, $kind, is_slug
        );
    };
}

slug_type!(
    /// Id of a queue.
    QueueId,
    "queue"
);
slug_type!(
    /// Id of an agent, which is also the principal that the agent logs in as.
    AgentId,
    "agent"
);
slug_type!(
    /// Id of a site.
    SiteId,
    "site"
);
slug_type!(
    /// Id of a team of agents. Teams are not created explicitly: a team exists as long as the
    /// configuration refers to it.
    TeamId,
    "team"
);
slug_type!(
    /// Id of a skill.
    SkillId,
    "skill"
);
slug_type!(
    /// Id of a calendar of opening hours.
    CalendarId,
    "calendar"
);
slug_type!(
    /// Id of a reason or disposition code.
    ChoiceId,
    "choice"
);
slug_type!(
    /// Id of a webhook.
    WebhookId,
    "webhook"
);
slug_type!(
    /// Id of a prompt: audio that callers hear, in one or more languages.
    PromptId,
    "prompt"
);
slug_type!(
    /// Id of an outbound campaign.
    CampaignId,
    "campaign"
);
slug_type!(
    /// Id of an inbox: a chat widget, a mailbox, a bot or a messenger adapter.
    InboxId,
    "inbox"
);
slug_type!(
    /// Id of an imported do-not-call list.
    ImportId,
    "do-not-call list"
);
slug_type!(
    /// An event type or a prefix of event types, such as `contact.closed` or `agent`.
    EventName,
    "event"
);
slug_type!(
    /// Name of an authenticated user or machine.
    PrincipalId,
    "principal"
);

/// Returns the first 64 characters of an invalid string for an error message. Characters other than
/// printable ASCII, letters and digits become `?`.
pub(crate) fn excerpt(text: &str) -> String {
    text.chars()
        .take(limits::SLUG_BYTES_MAX + 1)
        .map(|c| if c.is_ascii_graphic() || c == ' ' || c.is_alphanumeric() { c } else { '?' })
        .collect()
}

/// Returns whether `text` is 1 to `bytes_max` printable ASCII bytes without spaces.
fn is_printable(text: &str, bytes_max: usize) -> bool {
    (1..=bytes_max).contains(&text.len()) && all_bytes(text.as_bytes(), u8::is_ascii_graphic)
}

text_type!(
    /// Id of a contact, which is also the idempotency key of its enqueue request.
    ///
    /// 1–128 printable ASCII bytes without spaces, supplied by the ingress or generated as a
    /// UUIDv7.
    ContactId,
    "contact",
    |text| is_printable(text, limits::CONTACT_ID_BYTES_MAX)
);
text_type!(
    /// The opaque key of a thread within its inbox: 1–128 printable ASCII bytes without spaces.
    ThreadKey,
    "thread",
    |text| is_printable(text, limits::THREAD_KEY_BYTES_MAX)
);
text_type!(
    /// Id of an alarm: its kind and subject, such as `site-lost:lviv`. 1–128 printable ASCII bytes
    /// without spaces.
    AlarmId,
    "alarm",
    |text| is_printable(text, limits::ALARM_ID_BYTES_MAX)
);

/// A sequence number from the replicated state's single counter.
///
/// The next number is assigned whenever something is created, such as an offer or session, or an
/// agent becomes idle. Sequence numbers therefore reflect log order, even within one log entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Seq(pub u64);

/// The fencing token of an offer: the [`Seq`] assigned to it. Tokens are never reused, so each
/// identifies exactly one offer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct OfferToken(pub u64);

/// The fencing token of an agent's session: the [`Seq`] of the login.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SessionEpoch(pub u64);

/// Id of a drill. Sequential from 1 and never reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct DrillId(pub u64);

impl fmt::Display for DrillId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// Id of a node. Assigned from a replicated counter and never reused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeId(pub u64);

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The revision of a configured object, such as a site, queue or agent.
///
/// Starts at 1 and is incremented on each change. A command that expects a different revision is
/// rejected as stale.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Revision(pub u64);

impl fmt::Display for Revision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// Identifies one administrative request across retries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RequestId(pub u128);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slug_is_lowercase_ascii_up_to_63_bytes() {
        let long = "a".repeat(63);
        let too_long = "a".repeat(64);
        for valid in ["a", "0", "kyiv", "a.b_c-d", long.as_str()] {
            assert!(QueueId::new(valid).is_ok(), "{valid}");
        }
        for bad in ["", "-a", ".a", "A", "kyїv", "a b", "a\n", too_long.as_str()] {
            assert!(QueueId::new(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn contact_id_is_printable_ascii_up_to_128_bytes() {
        let long = "x".repeat(128);
        let too_long = "x".repeat(129);
        for valid in ["a", "Call:1@edge~7", long.as_str()] {
            assert!(ContactId::new(valid).is_ok(), "{valid}");
        }
        for bad in ["", "a b", "\u{7f}", "дзвінок", too_long.as_str()] {
            assert!(ContactId::new(bad).is_err(), "{bad}");
        }
    }
}
