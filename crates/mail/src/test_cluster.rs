//! The real state machine with one mailbox and one agent, and the reads that a node derives from it.

use std::future::ready;

use acd::Centre;
use acd::channel::{Channel, Channels};
use acd::command::{AgentCommand, ClusterCommand, Command, ConfigCommand, Submission, WorkCommand};
use acd::config::{AgentConfig, Assignment, Grade, QueueConfig};
use acd::features::conversations::{
    ConversationCommand as C, ConversationRoute, InboxProgress, MessageContent,
};
use acd::ids::{AgentId, ContactId, NodeId, OfferToken, PrincipalId, SiteId};
use acd::record::{self, Record};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::{Attributes, Label};
use acd::time::{LogTime, Millis};
use messaging::{IncomingMessage, OutgoingReply};
use proto::api::v1::recorded_message::Delivery;
use proto::api::v1::{GetThreadResponse, RecordedMessage};
use proto::stored::v1 as stored;
use proto::stored::v1::message_record::Body;

use crate::config::MailboxConfig;
use crate::imap::MailSummary;
use crate::read_mail::ReadMail;
use crate::triage::triage;

const ADMIN: &str = "olha";
const AGENT: &str = "anna";
const GATEWAY: &str = "desk";
const START_MS: u64 = 1_800_000_000_000;

fn label(text: &str) -> Label {
    Label::new(text).unwrap()
}

fn principal(id: &str) -> PrincipalId {
    PrincipalId::new(id).unwrap()
}

pub(crate) struct TestCluster {
    pub config: MailboxConfig,
    centre: Centre,
    index: u64,
    /// The messages of all threads, in log order.
    messages: Vec<RecordedMessage>,
}

impl TestCluster {
    pub fn new(config: MailboxConfig) -> Self {
        let (inbox, queue) = (config.name.clone(), config.queue.clone());
        let mut cluster = Self { config, centre: Centre::new(), index: 0, messages: Vec::new() };
        let (site, agent) = (SiteId::new("kyiv").unwrap(), AgentId::new(AGENT).unwrap());
        let init = ClusterCommand::Init {
            cluster: label("test"),
            site: site.clone(),
            admin: principal(ADMIN),
            replay: false,
            rules: Some(acd::level::LATEST),
        };
        cluster.apply(ADMIN, init);
        let channels = Channels::of(&[Channel::Email]);
        let config = QueueConfig { channels, ..QueueConfig::new(queue.clone(), label("Mail")) };
        cluster.apply(ADMIN, ConfigCommand::PutQueue { config, expected: None });
        let queues = vec![Assignment { queue, grade: Grade::new(1).unwrap() }];
        let config = AgentConfig { queues, ..AgentConfig::new(agent.clone(), label("Anna"), site) };
        cluster.apply(ADMIN, ConfigCommand::PutAgent { config, expected: None });
        let (principal, roles) = (principal(GATEWAY), Roles::of(&[Role::Gateway]));
        cluster.apply(
            ADMIN,
            ConfigCommand::PutPrincipal { principal, roles, site: None, expected: None },
        );
        cluster.apply(GATEWAY, C::Lease { inbox, holder: label(GATEWAY), cursor: None });
        let log_in = AgentCommand::LogIn { agent: agent.clone(), node: NodeId(1) };
        let Reply::LoggedIn { epoch, .. } = cluster.apply(AGENT, log_in) else { unreachable!() };
        cluster.apply(AGENT, AgentCommand::Ready { agent, epoch });
        cluster
    }

    /// Applies a command as one log entry, and keeps its messages and delivery results.
    #[track_caller]
    fn apply(&mut self, sender: &str, command: impl Into<Command>) -> Reply {
        self.index += 1;
        let (submission, mut events) =
            (Submission::new(principal(sender), command.into()), Vec::new());
        let now = LogTime(START_MS + self.index);
        let reply = self.centre.apply(self.index, now, submission, &mut events).unwrap();
        for record in record::of_entry(&self.centre, &events) {
            let Record::Message(record) = record else { continue };
            let stored::MessageRecord { contact, seq, inbox, thread, at_ms, body } =
                (&*record).into();
            if let Some(Body::Posted(posted)) = body {
                let (message, cursor) = (Some(posted), self.messages.len().to_string());
                let rest = RecordedMessage { message, cursor, ..Default::default() };
                self.messages.push(RecordedMessage { contact, seq, inbox, thread, at_ms, ..rest });
            } else {
                let sent =
                    self.messages.iter_mut().find(|it| it.contact == contact && it.seq == seq);
                sent.unwrap().set_delivery(Delivery::Sent);
            }
        }
        reply
    }

    fn history(&self, thread: &str) -> Vec<RecordedMessage> {
        self.messages.iter().filter(|it| it.thread == thread).cloned().collect()
    }

    /// Returns a thread's messages with their positions, as the workspace reads them: those of the
    /// earlier contacts, and then those of the latest one.
    pub fn transcript(&self, thread: &str) -> Vec<RecordedMessage> {
        let mut messages = self.history(thread);
        let latest = &messages.last().unwrap().contact;
        let start = messages.iter().position(|it| it.contact == *latest).unwrap();
        let (earlier, own) = messages.split_at_mut(start);
        mail_thread::set_positions([], earlier);
        mail_thread::set_positions(&*earlier, own);
        messages
    }

    /// Triages a mail and finds its thread, without submitting it.
    pub async fn read(&self, raw: &str) -> IncomingMessage {
        let mail = triage(raw.as_bytes(), MailSummary::default(), &self.config.own_addresses());
        let read_thread = |thread: String, customers: Vec<String>| {
            let threads = self.centre.customer_threads(&self.config.name, &customers);
            let customer_threads = threads.iter().map(|key| key.as_str().to_owned()).collect();
            let messages = self.history(&thread);
            ready(Ok(GetThreadResponse { messages, customer_threads, ..Default::default() }))
        };
        ReadMail::new(mail, &self.config, 0, None).into_threaded_by(read_thread).await.unwrap()
    }

    /// Submits a mail, and returns the thread and the customer of the contact that it has reached.
    pub async fn receive(&mut self, raw: &str) -> (String, String) {
        let IncomingMessage { thread, id, content, attributes, .. } = self.read(raw).await;
        let attributes = (attributes.iter()).fold(Attributes::default(), |all, (name, value)| {
            all.with_appended(name, value).unwrap()
        });
        let route = ConversationRoute::new(self.config.queue.clone(), Channel::Email, attributes);
        let receive = C::Receive {
            inbox: self.config.name.clone(),
            thread,
            id: label(&id),
            content: MessageContent::new(content).unwrap(),
            route: Some(route.into()),
            progress: Some(InboxProgress { holder: label(GATEWAY), cursor: label(&id) }),
        };
        let Reply::Posted { contact, .. } = self.apply(GATEWAY, receive) else { unreachable!() };
        let thread = self.centre.conversation(&contact).unwrap().thread.as_str().to_owned();
        (thread, self.centre.contact(&contact).unwrap().attributes.value("from").unwrap())
    }

    /// Lets the agent accept or reopen a thread's conversation.
    fn take(&mut self, thread: &str) -> (ContactId, OfferToken) {
        let contact = ContactId::new(&self.history(thread).last().unwrap().contact).unwrap();
        let Reply::Posted { contact, .. } = self.apply(AGENT, C::Pick { contact }) else {
            unreachable!()
        };
        let token = self.centre.contact(&contact).unwrap().stage.engagement().unwrap().token;
        (contact, token)
    }

    /// Lets the agent send a mail. Takes it from the outbox, and reports its delivery.
    pub fn send(&mut self, thread: &str, content: stored::MessageContent) -> OutgoingReply {
        let (contact, token) = self.take(thread);
        let (id, content) = (label(&content.text), MessageContent::new(content).unwrap());
        self.apply(AGENT, C::Send { contact, token, id, content, read: None });
        let entry = self.centre.outbox(&self.config.name).next().unwrap().clone();
        let mut history = self.history(entry.thread.as_str());
        let RecordedMessage { thread, contact, seq, message, .. } = history.pop().unwrap();
        let (inbox, failure) = (entry.inbox, None);
        self.apply(GATEWAY, C::ReportDelivery { inbox, contact: entry.contact, seq, failure });
        let content = message.and_then(|posted| posted.content).unwrap();
        OutgoingReply { thread, contact, seq, content, history, ..Default::default() }
    }

    /// Lets the agent park or complete a conversation that has no unread mail.
    pub fn release(&mut self, thread: &str, is_parked: bool) {
        let (contact, token) = self.take(thread);
        if is_parked {
            let until = self.centre.now().plus(Millis::days(1));
            self.apply(AGENT, C::Park { contact, token, until, awaits_customer: true });
        } else {
            self.apply(
                AGENT,
                WorkCommand::Complete { contact, token, disposition: None, resolved: None },
            );
        }
    }
}
