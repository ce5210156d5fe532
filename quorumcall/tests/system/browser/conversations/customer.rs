//! A customer who writes through the commands that every inbox uses.

use std::time::Duration;

use acd::channel::Channel;
use acd::features::conversations::{ConversationCommand, ConversationRoute, MessageContent};
use acd::ids::{ContactId, InboxId, QueueId, ThreadKey};
use acd::reply::Reply;
use acd::text::{Attributes, Label};
use client::{Client, Identity};
use proto::stored::v1 as stored;
use tokio::runtime::Runtime;

use crate::world::{TEST_TIMEOUT, World};

const PRESENCE_INTERVAL: Duration = Duration::from_secs(10);

pub struct Customer {
    client: Client,
    runtime: Runtime,
    inbox: InboxId,
    thread: ThreadKey,
    route: ConversationRoute,
}

impl Customer {
    /// Creates a customer of the queue `desk`, whose address is derived from their first name.
    pub fn new(world: &World, name: &str, channel: Channel) -> Self {
        let identity = Identity::load(&world.data_path("gateway.identity")).expect("an identity");
        let runtime = Runtime::new().expect("threads");
        let client = runtime.block_on(async { Client::new(&identity, &[], TEST_TIMEOUT) });
        let id = name.split(' ').next().unwrap_or(name).to_lowercase();
        let attributes = Attributes::default()
            .with_prepended("name", name)
            .and_then(|it| it.with_prepended("from", &format!("{id}@example.com")))
            .expect("short attributes");
        let queue = QueueId::new("desk").expect("an id");
        let inbox = if channel == Channel::Chat { "web" } else { "support" };
        let customer = Self {
            client: client.expect("a node"),
            runtime,
            inbox: InboxId::new(inbox).expect("an id"),
            thread: ThreadKey::new(&id).expect("a key"),
            route: ConversationRoute::new(queue, channel, attributes),
        };
        customer.keep_present();
        customer
    }

    /// Renews the visitor's presence in the background, as a gateway does.
    fn keep_present(&self) {
        let (inbox, threads) = (self.inbox.clone(), vec![self.thread.clone()]);
        let renewal = ConversationCommand::RenewPresence { inbox, threads };
        let client = self.client.clone();
        self.runtime.spawn(async move {
            loop {
                tokio::time::sleep(PRESENCE_INTERVAL).await;
                // The next renewal is still in time.
                let _ = client.submit_conversation(None, &renewal).await;
            }
        });
    }

    pub fn write(&self, text: &str) -> ContactId {
        self.send(stored::MessageContent { text: text.to_owned(), ..Default::default() })
    }

    pub fn send(&self, content: stored::MessageContent) -> ContactId {
        let reply = self.submit(&ConversationCommand::Receive {
            inbox: self.inbox.clone(),
            thread: self.thread.clone(),
            id: Label::new(&rand::random::<u64>().to_string()).expect("a label"),
            content: MessageContent::new(content).expect("a valid message"),
            route: Some(Box::new(self.route.clone())),
            progress: None,
        });
        let Reply::Posted { contact, .. } = reply else { panic!("{reply:?}") };
        contact
    }

    pub fn start_typing(&self) {
        let (inbox, thread) = (self.inbox.clone(), self.thread.clone());
        self.submit(&ConversationCommand::CustomerTyping { inbox, thread });
    }

    pub fn leave(&self) {
        let (inbox, thread) = (self.inbox.clone(), self.thread.clone());
        self.submit(&ConversationCommand::Leave { inbox, thread });
    }

    /// Reports the result of delivering the reply `seq`.
    pub fn report_delivery(&self, contact: &ContactId, seq: u32, failure: Option<&str>) {
        let (inbox, contact) = (self.inbox.clone(), contact.clone());
        let failure = failure.map(|text| Label::new(text).expect("a label"));
        self.submit(&ConversationCommand::ReportDelivery { inbox, contact, seq, failure });
    }

    fn submit(&self, command: &ConversationCommand) -> Reply {
        let answer = self.runtime.block_on(self.client.submit_conversation(None, command));
        answer.expect("the command is accepted").reply
    }
}
