//! Contact channels, and the media by which agent capacity is measured.

/// The channel over which a contact takes place, such as voice, chat or e-mail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum Channel {
    /// A live telephone call.
    Voice = 0,
    /// A live chat.
    Chat = 1,
    /// An e-mail, which may be answered later.
    Email = 2,
    /// A message (SMS, messenger) that may be answered later.
    Message = 3,
    /// A callback to a customer. Uses the agent's voice capacity.
    Callback = 4,
    /// An outbound call from an agent. It is never enqueued or listed in a queue's channels; any
    /// voice queue allows it.
    Outgoing = 5,
}

impl Channel {
    /// All channels that a queue can be configured to accept, which excludes `Outgoing`.
    pub const ALL: [Self; 5] =
        [Self::Voice, Self::Chat, Self::Email, Self::Message, Self::Callback];

    /// Returns the channel's lower-case name, such as `voice` or `chat`.
    pub fn word(self) -> &'static str {
        match self {
            Self::Voice => "voice",
            Self::Chat => "chat",
            Self::Email => "email",
            Self::Message => "message",
            Self::Callback => "callback",
            Self::Outgoing => "outgoing",
        }
    }

    /// Returns the medium against which a contact on this channel counts in an agent's capacity.
    /// For example, callbacks count as voice.
    pub fn medium(self) -> Medium {
        match self {
            Self::Voice | Self::Callback | Self::Outgoing => Medium::Voice,
            Self::Chat => Medium::Chat,
            Self::Email => Medium::Email,
            Self::Message => Medium::Message,
        }
    }

    /// Returns whether the ingress must bridge customer and agent after the agent accepts.
    pub fn needs_bridging(self) -> bool {
        matches!(self, Self::Voice | Self::Callback | Self::Outgoing)
    }

    /// Returns whether the contact depends on its ingress, which carries the call or chat or must
    /// place the call. E-mails and messages do not.
    pub fn needs_ingress(self) -> bool {
        matches!(self, Self::Voice | Self::Chat | Self::Callback | Self::Outgoing)
    }
}

/// A category of contacts with its own limit in an agent's capacity: voice, chat, e-mail or
/// message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum Medium {
    /// Inbound calls, outbound calls and callbacks.
    Voice = 0,
    /// The medium of live chats.
    Chat = 1,
    /// The medium of e-mails.
    Email = 2,
    /// The medium of asynchronous messages, such as SMS.
    Message = 3,
}

impl Medium {
    /// The number of `Medium` variants, and so the length of per-medium arrays.
    pub const COUNT: usize = 4;
    /// All `Medium` variants, in the order of their indexes in per-medium arrays.
    pub const ALL: [Self; Self::COUNT] = [Self::Voice, Self::Chat, Self::Email, Self::Message];

    /// Returns the index into per-medium arrays.
    pub fn index(self) -> usize {
        self as usize
    }
}

macro_rules! small_set {
    ($(#[$doc:meta])* $name:ident($bits:ty) of $item:ty) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(pub $bits);

        impl $name {
            /// The empty set.
            pub const NONE: Self = Self(0);

            /// Creates a set from `items`.
            pub fn of(items: &[$item]) -> Self {
                Self(items.iter().fold(0, |bits, item| bits | 1 << *item as u8))
            }

            /// Returns whether the set contains `item`.
            pub fn contains(self, item: $item) -> bool {
                self.0 & (1 << item as u8) != 0
            }

            /// Returns the set with `item` added.
            #[must_use]
            pub fn with(self, item: $item) -> Self {
                Self(self.0 | 1 << item as u8)
            }

            /// Returns the set with `item` removed.
            #[must_use]
            pub fn without(self, item: $item) -> Self {
                Self(self.0 & !(1 << item as u8))
            }

            /// Returns whether the set is empty.
            pub fn is_empty(self) -> bool {
                self.0 == 0
            }

            /// Iterates over the members of the set in declaration order.
            pub fn iter(self) -> impl Iterator<Item = $item> {
                <$item>::ALL.into_iter().filter(move |item| self.contains(*item))
            }
        }
    };
}
pub(crate) use small_set;

small_set!(
    /// A set of contact channels, stored as a bit mask.
    Channels(u8) of Channel
);
small_set!(
    /// A set of media (voice, chat, e-mail, message), stored as a bit mask.
    Media(u8) of Medium
);
