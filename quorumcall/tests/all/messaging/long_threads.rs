//! E-mail threads that are longer than one read.

use std::fs;

use acd::channel::Channel;
use acd::features::conversations::{ConversationCommand, ConversationRoute, MessageContent};
use acd::ids::{ContactId, InboxId, QueueId, ThreadKey};
use acd::reply::Reply;
use acd::text::{Attributes, Label};
use client::Client;
use futures::future::join_all;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use test_support::ClusterPermit;

use super::reads::{client_at, texts, transcript};
use crate::sites::bootstrap_sites;

const CENTRE: &str = r#"
site = [{ id = "kyiv", name = "Kyiv" }]
queue = [{ id = "mail", name = "Mail", channels = ["email"] }]
principal = [{ id = "gateway", roles = ["gateway"] }, { id = "vera", roles = ["supervisor"] }]
"#;
const CUSTOMER: &str = "olena@customer.test";
const SUPPLIER: &str = "maria@supplier.test";

/// Adds a mail to the thread. Its text is its sender's address.
async fn receive(gateway: &Client, from: &str, id: u32) -> ContactId {
    let attributes = Attributes::default().with_prepended("from", from).unwrap();
    let route = ConversationRoute::new(QueueId::new("mail").unwrap(), Channel::Email, attributes);
    let content = stored::MessageContent {
        text: from.into(),
        from: from.into(),
        reply_to: from.into(),
        ..Default::default()
    };
    let command = ConversationCommand::Receive {
        inbox: InboxId::new("mail").unwrap(),
        thread: ThreadKey::new("lamp").unwrap(),
        id: Label::new(&id.to_string()).unwrap(),
        content: MessageContent::new(content).unwrap(),
        route: Some(Box::new(route)),
        progress: None,
    };
    match gateway.submit_conversation(None, &command).await.expect("a quorum").reply {
        Reply::Posted { contact, .. } => contact,
        other => panic!("{other:?}"),
    }
}

#[tokio::test]
async fn long_thread_keeps_its_customer() {
    let _turn = ClusterPermit::acquire_idle();
    let (cluster, operator) = bootstrap_sites(&["kyiv"], "long-threads", "metro");
    let file = cluster.dir().join("centre.toml").display().to_string();
    fs::write(&file, CENTRE).expect("writable");
    operator.run_ok(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    let [gateway, vera] = ["gateway", "vera"].map(|who| client_at(&cluster, who, 1));

    let first = receive(&gateway, CUSTOMER, 0).await;
    for batch in 0..10 {
        join_all((1..=20).map(|id| receive(&gateway, SUPPLIER, batch * 20 + id))).await;
    }
    let close = acd::command::Command::from(ConversationCommand::Close { contacts: vec![first] });
    vera.administer(&close, None).await.expect("a quorum");
    let second = receive(&gateway, SUPPLIER, 201).await;

    let mut mails = transcript(&vera, &second).await;
    let earlier = api::ListEarlierMessagesRequest { contact: second.to_string() };
    mails.extend(vera.ask(earlier).await.expect("a page").messages);
    assert_eq!(texts(&mails), [SUPPLIER; 201]);
    assert!(mails.iter().all(|it| it.mail.as_ref().is_some_and(|mail| !mail.is_default_parent)));

    let (inbox, thread) = ("mail".into(), "lamp".into());
    let history = gateway.ask(api::GetThreadRequest { inbox, thread, ..Default::default() }).await;
    let history = history.expect("a page").messages;
    assert_eq!((history.len(), texts(&history)[0]), (200, CUSTOMER));
}
