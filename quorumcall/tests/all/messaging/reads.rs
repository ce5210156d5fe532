//! The gRPC reads of messages: who sees what, paging, the thread feed and the outbox.

use std::fs;

use acd::channel::Channel;
use acd::features::conversations::{ConversationCommand, ConversationRoute, MessageContent};
use acd::ids::{ContactId, InboxId, OfferToken, PrincipalId, QueueId, ThreadKey};
use acd::reply::Reply;
use acd::text::{Attributes, Label};
use client::{Client, ClientError, Desktop, DesktopUpdate, Endpoint, ThreadFeed};
use lab::local::LocalCluster;
use proto::api::v1 as api;
use proto::api::v1::desktop_request::{Ready, Request};
use proto::api::v1::recorded_message::Delivery;
use proto::stored::v1 as stored;
use proto::stored::v1::work_command;
use test_support::ClusterPermit;
use tokio::time::timeout;

use crate::sites::{Operator, TEST_TIMEOUT, bootstrap_sites};

/// Each inbox feeds the queue with the same id.
const CENTRE: &str = r#"
site = [{ id = "kyiv", name = "Kyiv" }]
queue = [
    { id = "web", name = "Web", channels = ["chat"], past_for = "everybody" },
    { id = "mail", name = "Mail", channels = ["email"] },
]
agent = [{ id = "anna", name = "Anna", home_site = "kyiv", queues = { mail = 1 } }]
principal = [
    { id = "gateway", roles = ["gateway"] },
    { id = "adapter", roles = ["ingress"] },
    { id = "vera", roles = ["supervisor"], only = { queues = ["web"] } },
]
"#;

pub(super) fn configure(cluster: &LocalCluster, operator: &Operator) {
    let file = cluster.dir().join("centre.toml").display().to_string();
    fs::write(&file, CENTRE).expect("writable");
    operator.run_ok(&["apply", "-f", &file, "--yes", "--reason", "test"]);
}

/// Returns a client of `principal` that uses only `node`.
pub(super) fn client_at(cluster: &LocalCluster, principal: &str, node: u64) -> Client {
    let identity = cluster.identity(&PrincipalId::new(principal).unwrap()).expect("an identity");
    let endpoint = cluster.endpoint(node).expect("a node").to_owned();
    Client::only_at(&identity, &[endpoint], TEST_TIMEOUT).expect("a client")
}

/// Sends `text` from `customer`, whose id is also the thread's key.
pub(crate) async fn receive(
    gateway: &Client,
    inbox: &str,
    customer: &str,
    text: &str,
) -> ContactId {
    let route = ConversationRoute::new(
        QueueId::new(inbox).unwrap(),
        if inbox == "web" { Channel::Chat } else { Channel::Email },
        Attributes::default().with_prepended("customer", customer).unwrap(),
    );
    let command = ConversationCommand::Receive {
        inbox: InboxId::new(inbox).unwrap(),
        thread: ThreadKey::new(customer).unwrap(),
        id: Label::new(&rand::random::<u64>().to_string()).unwrap(),
        content: MessageContent::plain(text).unwrap(),
        route: Some(Box::new(route)),
        progress: None,
    };
    match gateway.submit_conversation(None, &command).await.expect("a quorum").reply {
        Reply::Posted { contact, .. } => contact,
        other => panic!("{other:?}"),
    }
}

/// Closes a chat as its queue's supervisor.
pub(super) async fn close_chat(cluster: &LocalCluster, contact: &ContactId) {
    let close = ConversationCommand::Close { contacts: vec![contact.clone()] };
    let close = acd::command::Command::from(close);
    client_at(cluster, "vera", 1).administer(&close, None).await.expect("a quorum");
}

pub(super) fn texts(messages: &[api::RecordedMessage]) -> Vec<&str> {
    let contents = messages.iter().filter_map(|it| it.message.as_ref()?.content.as_ref());
    contents.map(|content| content.text.as_str()).collect()
}

/// Returns a contact's messages, or none if the caller may not see the contact.
pub(crate) async fn transcript(client: &Client, contact: &ContactId) -> Vec<api::RecordedMessage> {
    let contact = contact.to_string();
    let request = api::ListMessagesRequest { contact, linearizable: true, ..Default::default() };
    match client.ask(request).await {
        Err(ClientError::NotFound { .. }) => Vec::new(),
        response => response.expect("a transcript").messages,
    }
}

/// Returns all matches, reading one per page.
pub(super) async fn search(client: &Client, text: &str) -> Vec<api::RecordedMessage> {
    let (mut found, mut after) = (Vec::new(), None);
    loop {
        let request =
            api::SearchMessagesRequest { text: text.into(), limit: 1, after, ..Default::default() };
        let page = client.ask(request).await.expect("a page");
        found.extend(page.messages);
        after = page.next;
        if after.is_none() {
            return found;
        }
    }
}

pub(super) fn chat_of(customer: &str) -> api::GetThreadRequest {
    api::GetThreadRequest { inbox: "web".into(), thread: customer.into(), ..Default::default() }
}

async fn wait_for_position(feed: &mut ThreadFeed, thread: &str, position: u32) {
    let is_wanted = |it: &api::ThreadStatus| it.thread == thread && it.position == position;
    while !feed.next().await.expect("a node").threads.iter().any(is_wanted) {}
}

/// Accepts the next offer, and returns its token.
pub(crate) async fn accept(desktop: &mut Desktop) -> OfferToken {
    desktop.ask(Request::Ready(Ready {}));
    let mut accepted = None;
    loop {
        match (desktop.next().await, accepted) {
            (DesktopUpdate::Changed { item, .. }, None) => {
                let accept = work_command::Accept { contact: item.contact, token: item.token };
                let command = Some(work_command::Command::Accept(accept));
                desktop.ask(Request::Work(stored::WorkCommand { command }));
                accepted = Some(OfferToken(item.token));
            }
            (DesktopUpdate::Answered { request: Request::Work(_), result, .. }, Some(token)) => {
                return result.map(|_| token).expect("the offer stands");
            }
            _ => {}
        }
    }
}

#[tokio::test]
async fn messages_reach_only_their_readers() {
    let _turn = ClusterPermit::acquire_idle();
    let (cluster, operator) = bootstrap_sites(&["kyiv"], "message-reads", "metro");
    configure(&cluster, &operator);
    timeout(TEST_TIMEOUT, check_reads(&cluster, &operator)).await.expect("no stall");
    let is_audited = |log: &str| log.contains("messages=true") && !log.contains("invoice");
    operator.retry_until(&["audit", "list", "-o", "json"], |output| {
        is_audited(&String::from_utf8_lossy(&output.stdout).to_lowercase())
    });
}

async fn check_reads(cluster: &LocalCluster, operator: &Operator) {
    let [gateway, adapter, anna, vera] =
        ["gateway", "adapter", "anna", "vera"].map(|who| client_at(cluster, who, 1));
    let mut feed = gateway.follow_threads("web");
    assert!(feed.next().await.expect("a node").reset);
    let olenas_chat = receive(&gateway, "web", "olena", "My invoice is wrong").await;
    let petros_chat = receive(&gateway, "web", "petro", "Де мій Рахунок?").await;
    wait_for_position(&mut feed, "petro", 2).await;
    close_chat(cluster, &olenas_chat).await;
    wait_for_position(&mut feed, "petro", 1).await;
    close_chat(cluster, &petros_chat).await;

    // A backup moves the records so far into a segment; later ones are only in memory.
    let backup = cluster.dir().join("backup.qc").display().to_string();
    operator.run_ok(&["snapshot", "save", &backup, "--without-authority", "--clear-text"]);
    receive(&gateway, "web", "petro", "Another invoice").await;
    let mail = receive(&gateway, "mail", "olena", "The invoice again").await;
    let thread = gateway.ask(chat_of("petro")).await.unwrap().messages;
    assert_eq!(texts(&thread), ["Де мій Рахунок?", "Another invoice"]);
    let after = Some(thread[0].cursor.clone());
    let rest = gateway.ask(api::GetThreadRequest { after, ..chat_of("petro") }).await.unwrap();
    assert_eq!((&rest.messages[..], rest.more), (&thread[1..], false));

    assert_eq!(search(&gateway, "INVOICE").await.len(), 3);
    assert_eq!(texts(&search(&vera, "invoice").await), ["Another invoice", "My invoice is wrong"]);
    assert_eq!(search(&vera, "рахунок де").await, transcript(&vera, &petros_chat).await);
    for (reader, contact) in [(&vera, &mail), (&anna, &mail), (&anna, &olenas_chat)] {
        assert_eq!(transcript(reader, contact).await, [], "{contact}");
    }

    // The agent sees her contact, and only that customer's history.
    let endpoints = anna.nodes().map(|(name, channel)| Endpoint {
        site: "kyiv".into(),
        address: name.into(),
        channel: channel.clone(),
    });
    let mut desktop = Desktop::new("anna", endpoints.collect(), TEST_TIMEOUT);
    let (token, mut sections) = (accept(&mut desktop).await, desktop.sections());
    tokio::spawn(async move {
        loop {
            desktop.next().await;
        }
    });
    assert_eq!(texts(&transcript(&anna, &olenas_chat).await), ["My invoice is wrong"]);
    assert_eq!(transcript(&anna, &petros_chat).await, []);

    // A reply wakes the outbox's long poll.
    let upload = api::UploadAttachmentRequest { contact: mail.to_string(), content: "%PDF".into() };
    let asset = Some(anna.ask(upload).await.unwrap());
    let file = stored::MessageAttachment {
        name: "a.pdf".into(),
        bytes: 4,
        asset: asset.clone(),
        ..Default::default()
    };
    let content = stored::MessageContent {
        text: "Corrected".into(),
        attachments: vec![file],
        ..Default::default()
    };
    let (id, content) = (Label::new("1").unwrap(), MessageContent::new(content).unwrap());
    let send = ConversationCommand::Send { contact: mail.clone(), token, id, content, read: None };
    let poll =
        api::GetOutboxRequest { inbox: "mail".into(), wait_ms: 30_000, ..Default::default() };
    let (outbox, sent) =
        tokio::join!(gateway.ask(poll.clone()), anna.submit_conversation(None, &send));
    sent.expect("the reply is accepted");
    assert_eq!(texts(&outbox.unwrap().replies), ["Corrected"]);
    let (inbox, holder) = (InboxId::new("mail").unwrap(), Label::new("lviv").unwrap());
    let lease = ConversationCommand::Lease { inbox, holder, cursor: None };
    gateway.submit_conversation(None, &lease).await.unwrap();
    for (holder, replies) in [("lviv", 1), ("kyiv", 0)] {
        let poll =
            api::GetOutboxRequest { wait_ms: 0, holder: Some(holder.into()), ..poll.clone() };
        assert_eq!(gateway.ask(poll).await.unwrap().replies.len(), replies, "{holder}");
    }
    let download = api::GetAttachmentRequest { inbox: "mail".into(), asset };
    assert_eq!(gateway.ask(download.clone()).await.unwrap().content, "%PDF");
    assert!(matches!(adapter.ask(download).await, Err(ClientError::NotPermitted { .. })));
    assert!(matches!(adapter.ask(poll).await, Err(ClientError::NotPermitted { .. })));
    assert_eq!(transcript(&anna, &mail).await[1].delivery(), Delivery::Pending);

    // The session announces the delivery result.
    let (inbox, failure) = (InboxId::new("mail").unwrap(), Label::new("mailbox full").ok());
    let report =
        ConversationCommand::ReportDelivery { inbox, contact: mail.clone(), seq: 2, failure };
    gateway.submit_conversation(None, &report).await.unwrap();
    let announced = sections.wait_for(|sections| {
        let section = sections.get::<api::AgentConversations>().unwrap();
        section.conversations.iter().any(|it| (it.last_seq, it.deliveries) == (2, 1))
    });
    announced.await.expect("the session is open");
    let reply = &transcript(&anna, &mail).await[1];
    assert_eq!((reply.delivery(), reply.failure.as_str()), (Delivery::Failed, "mailbox full"));
}
