//! Contact channels, and the media by which agent capacity is measured.

/// The kind of a contact.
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
    /// All channels that a queue can take, in order.
    pub const ALL: [Self; 5] =
        [Self::Voice, Self::Chat, Self::Email, Self::Message, Self::Callback];

    /// Returns the name of this channel.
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

    /// Returns the medium whose capacity this channel uses.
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

/// The unit of agent capacity that a contact occupies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum Medium {
    /// Inbound calls, outbound calls and callbacks.
    Voice = 0,
    /// Chats.
    Chat = 1,
    /// E-mails.
    Email = 2,
    /// Messages.
    Message = 3,
}

impl Medium {
    /// Number of media.
    pub const COUNT: usize = 4;
    /// All media, in order.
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

            /// Iterates over the members in order.
            pub fn iter(self) -> impl Iterator<Item = $item> {
                <$item>::ALL.into_iter().filter(move |item| self.contains(*item))
            }
        }
    };
}
pub(crate) use small_set;

small_set!(
    /// A set of channels.
    Channels(u8) of Channel
);
small_set!(
    /// A set of media.
    Media(u8) of Medium
);
