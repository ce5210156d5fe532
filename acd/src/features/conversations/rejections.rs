//! Rejections that concern inboxes and conversations.

/// Appends this feature's variants to [`Rejection`](crate::rejection::Rejection).
macro_rules! conversation_rejections {
    ($($collected:tt)*) => {
        $crate::rejection::macros::collect_rejections! {
            $($collected)*
            /// Only the holder of an inbox's lease can move its read position.
            #[error("the lease on the inbox was lost")]
            LeaseLost = "lease-lost",
            /// An agent cannot end a conversation before reading the customer's latest message.
            #[error("the customer has sent a new message")]
            UnreadMessages = "unread-messages",
            /// Another agent has taken the conversation, its thread has moved on, or the agent may
            /// not pick it.
            #[error("conversation {contact} has been taken or has changed; refresh the list")]
            ConversationTaken {
                /// The requested contact.
                contact: ContactId,
            } = "conversation-taken",
            /// A live conversation is assigned only to an agent who is available for its channel.
            #[error("agent {agent} is not available for this channel")]
            AgentUnavailable {
                /// The agent's id.
                agent: String,
            } = "agent-unavailable",
        }
    };
}
pub(crate) use conversation_rejections;
