//! An out-of-office reply, which is set aside for the demo's user to release.

use acd::channel::Channel;
use acd::features::conversations::{ConversationCommand, ConversationRoute, MessageContent};
use acd::ids::{InboxId, QueueId, ThreadKey};
use acd::rejection::Rejection;
use acd::text::{Attributes, Label};
use client::{Client, ClientError};
use proto::stored::v1 as stored;

fn automatic_reply() -> Result<ConversationCommand, Rejection> {
    let content = MessageContent::new(stored::MessageContent {
        subject: "Out of office".into(),
        text: "I am away until Monday. Please hold my parcel until then.".into(),
        set_aside: stored::SetAsideReason::AutomaticReply.into(),
        ..Default::default()
    })?;
    let route = ConversationRoute::new(
        QueueId::new("website")?,
        Channel::Email,
        Attributes::default().with_prepended("from", "customer@example.com")?,
    );
    Ok(ConversationCommand::Receive {
        inbox: InboxId::new("mail")?,
        thread: ThreadKey::new("out-of-office")?,
        id: Label::new("1")?,
        content,
        route: Some(Box::new(route)),
        progress: None,
    })
}

pub(crate) async fn install(gateway: &Client) -> Result<(), ClientError> {
    let command = automatic_reply().expect("the built-in mail is valid");
    gateway.submit_conversation(None, &command).await.map(drop)
}
