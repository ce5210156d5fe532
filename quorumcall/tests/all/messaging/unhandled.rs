//! How supervisors find set-aside messages and missed chats.

use acd::channel::Channel;
use acd::command::Command;
use acd::features::conversations::{ConversationCommand, ConversationRoute, MessageContent};
use acd::ids::{ContactId, InboxId, QueueId, ThreadKey};
use acd::reply::Reply;
use acd::text::{Attributes, Label};
use client::{Client, ClientError};
use proto::api::v1 as api;
use proto::api::v1::search_messages_request::Only;
use proto::stored::v1 as stored;
use test_support::ClusterPermit;

use super::reads::{client_at, close_chat, configure, receive, search, texts, transcript};
use crate::sites::bootstrap_sites;

/// Submits a mail in the thread of `customer`. Returns its contact, unless it was dropped.
pub(super) async fn submit_mail(
    gateway: &Client,
    customer: &str,
    content: stored::MessageContent,
) -> Option<ContactId> {
    let route = ConversationRoute::new(
        QueueId::new("mail").unwrap(),
        Channel::Email,
        Attributes::default().with_prepended("customer", customer).unwrap(),
    );
    let command = ConversationCommand::Receive {
        inbox: InboxId::new("mail").unwrap(),
        thread: ThreadKey::new(customer).unwrap(),
        id: Label::new(&content.text).unwrap(),
        content: MessageContent::new(content).unwrap(),
        route: Some(Box::new(route)),
        progress: None,
    };
    match gateway.submit_conversation(None, &command).await.expect("a quorum").reply {
        Reply::Posted { contact, .. } => Some(contact),
        Reply::Done => None,
        other => panic!("{other:?}"),
    }
}

pub(super) async fn set_aside(gateway: &Client, customer: &str) -> ContactId {
    let content = stored::MessageContent {
        text: format!("{customer} is away"),
        set_aside: stored::SetAsideReason::AutomaticReply.into(),
        ..Default::default()
    };
    submit_mail(gateway, customer, content).await.expect("a contact")
}

pub(super) async fn list(client: &Client, only: Only) -> Vec<api::RecordedMessage> {
    let request = api::SearchMessagesRequest { only: only.into(), ..Default::default() };
    client.ask(request).await.expect("a page").messages
}

#[tokio::test]
async fn unhandled_messages_are_listed_released_and_erased() {
    let _turn = ClusterPermit::acquire_idle();
    let (cluster, operator) = bootstrap_sites(&["kyiv"], "unhandled-messages", "metro");
    configure(&cluster, &operator);
    let [gateway, vera] = ["gateway", "vera"].map(|who| client_at(&cluster, who, 1));
    let missed = receive(&gateway, "web", "ivan", "Anyone there?").await;
    receive(&gateway, "web", "ivan", "Goodbye").await;
    close_chat(&cluster, &missed).await;
    receive(&gateway, "web", "maria", "Still waiting").await;
    assert_eq!(texts(&list(&vera, Only::Missed).await), ["Anyone there?"]);

    let olenas = set_aside(&gateway, "olena").await;
    set_aside(&gateway, "petro").await;
    assert_eq!(texts(&list(&gateway, Only::SetAside).await), ["petro is away", "olena is away"]);
    assert_eq!(list(&vera, Only::SetAside).await, []);
    for (contact, expected) in [(olenas.clone(), "out-of-scope"), (missed, "unknown")] {
        let release = ConversationCommand::Release { contact, origin: None, content: None };
        let result = vera.administer(&Command::from(release), None).await;
        let is_expected =
            matches!(&result, Err(ClientError::Refused { code, .. }) if code == expected);
        assert!(is_expected, "{result:?}");
    }

    operator.run_ok(&["message", "release", olenas.as_str(), "--yes"]);
    assert!(transcript(&gateway, &olenas).await[0].released);
    assert_eq!(search(&gateway, "olena").await.len(), 2);
    assert_eq!(texts(&list(&gateway, Only::SetAside).await), ["petro is away"]);
    let erased = cluster.dir().join("erased").display().to_string();
    operator.run_ok(&["customer", "erase", "petro", "--yes", "--erased", &erased]);
    assert_eq!(list(&gateway, Only::SetAside).await, []);

    // An erased customer's bounce is stored only after a new contact, whether open or closed.
    operator.run_ok(&["customer", "erase", "olena", "--yes", "--erased", &erased]);
    for is_back in [false, true] {
        if is_back {
            receive(&gateway, "mail", "olena", "Hello again").await;
            close_chat(&cluster, &receive(&gateway, "web", "petro", "Hello again").await).await;
        }
        for customer in ["olena", "petro"] {
            let text = "No such user".to_owned();
            let bounce = stored::MessageContent { text, is_echo: true, ..Default::default() };
            assert_eq!(submit_mail(&gateway, customer, bounce).await.is_some(), is_back);
        }
    }
}
