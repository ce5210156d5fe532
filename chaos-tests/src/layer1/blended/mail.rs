//! Customers who write, two gateways that compete for their inbox, and a supervisor who releases
//! set-aside mail.

use acd::Centre;
use acd::channel::Channel;
use acd::command::Command;
use acd::features::conversations::limits::LEASE_DURATION;
use acd::features::conversations::{
    ConversationCommand, ConversationRoute, InboxProgress, MessageContent, OutboxEntry,
};
use acd::ids::{ContactId, InboxId, QueueId, ThreadKey};
use acd::reply::Reply;
use acd::text::{Attributes, Label};
use proto::api::v1::SubmitInboxRequest;
use proto::api::v1::inboxes_client::InboxesClient;
use proto::stored::v1::{self as stored, SetAsideReason};

use super::actor::{Actor, Environment, RpcAttempt};
use super::setup::{GATEWAY, MAIL_QUEUE, valid};
use crate::history::{IncomingMail, MailKind, Outcome, OutgoingMail};

const MAILS: usize = 14;
/// The number of threads that questions share, so that some join an open conversation.
const THREADS: u64 = 4;
/// The position of the mail that is wrongly set aside.
const MISCLASSIFIED: usize = 1;
/// The position from which the gateway with the first lease stalls until it has lost that lease.
const STALL_AT: usize = 4;
const RENEWAL_INTERVAL_MS: u64 = LEASE_DURATION.0 / 3;

fn inbox() -> InboxId {
    valid(InboxId::new("support"))
}

fn parse_cursor(cursor: Option<&Label>) -> usize {
    cursor.map_or(0, |cursor| cursor.as_str().parse().expect("a position"))
}

fn cursor_of(centre: &Centre) -> usize {
    parse_cursor(centre.inbox(&inbox()).and_then(|inbox| inbox.cursor.as_ref()))
}

/// Fills the mailbox, and waits until all mail is answered and all replies are delivered.
pub(super) async fn run_correspondence(environment: &Environment) {
    let mut actor = environment.administrator("correspondence");
    for position in 0..MAILS {
        actor.pause(200, 10_000).await;
        let (kind, thread) = match position {
            MISCLASSIFIED => (MailKind::Misclassified, "misclassified".to_owned()),
            _ if position % 6 == 0 => (MailKind::AutomaticReply, format!("robot-{position}")),
            _ => (MailKind::Question, format!("customer-{}", actor.rng.below(THREADS))),
        };
        let mail = IncomingMail { thread: valid(ThreadKey::new(&thread)), kind };
        environment.ledger.borrow_mut().mailbox.push(mail);
    }
    actor.wait_until(|centre| cursor_of(centre) == MAILS).await;
    let is_idle = |centre: &Centre| {
        centre.conversation_count() + centre.pending_count() + centre.outbox_len() == 0
    };
    let contact = find_misclassified(environment).await;
    let release = &ConversationCommand::Release { contact, origin: None, content: None };
    // The second release is that of a supervisor with an outdated list.
    for _ in 0..2 {
        let committed = actor.commit(|RpcAttempt { channel, origin, request }| async move {
            let request =
                SubmitInboxRequest { request, reason: None, command: Some(release.into()) };
            InboxesClient::with_origin(channel, origin).submit(request).await
        });
        committed.await;
        actor.wait_until(is_idle).await;
    }
}

/// Returns the contact of the misclassified mail, which the reply to a duplicate delivery names.
async fn find_misclassified(environment: &Environment) -> ContactId {
    let mut actor = environment.actor("duplicate", GATEWAY);
    let duplicate = receive(environment, MISCLASSIFIED, None).expect("the mail was written");
    loop {
        actor.read(|_| ()).await;
        let outcome = actor.submit(duplicate.clone()).await;
        if let Outcome::Committed { reply: Reply::Posted { contact, .. }, .. } = outcome {
            return contact;
        }
    }
}

pub(super) async fn run_gateway(environment: &Environment, name: &str) {
    let (mut actor, holder) = (environment.actor(name, GATEWAY), valid(Label::new(name)));
    let mut must_stall = false;
    loop {
        actor.read(|_| ()).await;
        let renewal = environment.now() + RENEWAL_INTERVAL_MS;
        let lease =
            ConversationCommand::Lease { inbox: inbox(), holder: holder.clone(), cursor: None };
        let mut position = match actor.submit(lease).await {
            Outcome::Committed { reply: Reply::Leased { cursor }, .. } => {
                parse_cursor(cursor.as_ref())
            }
            Outcome::Rejected { .. } => {
                actor.pause(RENEWAL_INTERVAL_MS, RENEWAL_INTERVAL_MS).await;
                continue;
            }
            _ => continue,
        };
        must_stall |= position < STALL_AT;
        while environment.now() < renewal {
            if let Some(reply) = actor.read(|centre| centre.outbox(&inbox()).next().cloned()).await
            {
                actor.submit(deliver(environment, reply)).await;
            }
            let Some(command) = receive(environment, position, Some(&holder)) else { continue };
            match actor.submit(command.clone()).await {
                Outcome::Committed { .. } => position += 1,
                Outcome::Rejected { .. } => break,
                Outcome::Unavailable | Outcome::Unknown => {}
            }
            if position >= STALL_AT && std::mem::take(&mut must_stall) {
                stall(&mut actor, &holder, command).await;
            }
        }
    }
}

/// Freezes a gateway until another has its lease, and then sends its `outdated` command.
async fn stall(actor: &mut Actor<'_>, holder: &Label, outdated: Command) {
    let is_replaced = |centre: &Centre| {
        centre.inbox(&inbox()).is_some_and(|it| it.holder.as_ref() != Some(holder))
    };
    actor.wait_until(is_replaced).await;
    while actor.submit(outdated.clone()).await.index().is_none() {
        actor.read(|_| ()).await;
    }
}

/// Returns the command that stores the mail at `position`, if the mailbox has it.
fn receive(environment: &Environment, position: usize, holder: Option<&Label>) -> Option<Command> {
    let IncomingMail { thread, kind } = environment.ledger.borrow().mailbox.get(position)?.clone();
    let label = |number: usize| valid(Label::new(&number.to_string()));
    let mut content = stored::MessageContent { text: "Hello".into(), ..Default::default() };
    if kind != MailKind::Question {
        content.set_aside = SetAsideReason::AutomaticReply.into();
    }
    let sender = format!("{}@example.com", thread.as_str());
    let route = ConversationRoute {
        queue: valid(QueueId::new(MAIL_QUEUE)),
        channel: Channel::Email,
        attributes: valid(Attributes::default().with_appended("from", &sender)),
        acknowledgement: Some(valid(MessageContent::plain("We have your mail"))),
        priority: Default::default(),
        requirements: Default::default(),
    };
    let command = ConversationCommand::Receive {
        inbox: inbox(),
        thread,
        id: label(position),
        content: valid(MessageContent::new(content)),
        route: Some(route.into()),
        progress: holder
            .map(|it| InboxProgress { holder: it.clone(), cursor: label(position + 1) }),
    };
    Some(command.into())
}

/// Passes a reply to the mail server, which rejects the first reply of an agent in each customer's
/// thread. Returns the report of the result.
fn deliver(environment: &Environment, reply: OutboxEntry) -> ConversationCommand {
    let OutboxEntry { inbox, thread, contact, seq, route, .. } = reply;
    let mut ledger = environment.ledger.borrow_mut();
    let rejected = ledger.outgoing.iter().find(|mail| mail.is_rejected && mail.thread == thread);
    let is_rejected = route.is_some()
        && thread.as_str().starts_with("customer")
        && rejected.is_none_or(|mail| mail.contact == contact && mail.seq == seq);
    ledger.outgoing.push(OutgoingMail { thread, contact: contact.clone(), seq, is_rejected });
    let failure = is_rejected.then(|| valid(Label::new("552 mailbox full")));
    ConversationCommand::ReportDelivery { inbox, contact, seq, failure }
}
