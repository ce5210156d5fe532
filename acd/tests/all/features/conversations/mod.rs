//! Written conversations: shared commands and fixtures.

mod customers;
mod import;
mod inboxes;
mod messages;
mod partitions;
mod pending;
mod picking;
mod rerouting;
mod restores;
mod returns;
mod routing;
mod set_aside;
mod supervision;
mod unread;
mod waiting_chats;

use acd::channel::Channel;
use acd::config::QueueConfig;
use acd::features::conversations::{
    Conversation, ConversationCommand as C, ConversationRoute, InboxId, MessageContent,
    MessageOrigin, ReturnRoute, ThreadKey,
};
use acd::record::Record;
use acd::reply::Reply;
use acd::text::Attributes;
use acd::time::Millis;

use crate::scene::*;
use crate::state_machine::snapshots::{bytes_of, restored};

const CUSTOMER: &str = "customer@example.com";

pub fn inbox() -> InboxId {
    InboxId::new("help").unwrap()
}

fn thread(key: &str) -> ThreadKey {
    ThreadKey::new(key).unwrap()
}

fn support() -> QueueConfig {
    QueueConfig { channels: all_channels(), ..queue_config("support") }
}

fn scene() -> Scene {
    scene_at(acd::level::LATEST)
}

fn scene_at(level: u32) -> Scene {
    let mut s = Scene::at_level(level);
    s.put_queue(support());
    s
}

/// Returns a scene in which Anna, in Lviv, has accepted "hello" in thread `t`, and the contact's id.
fn answered(channel: Channel) -> (Scene, String) {
    answered_at(acd::level::LATEST, channel)
}

fn answered_at(level: u32, channel: Channel) -> (Scene, String) {
    let mut s = Scene::at_level(level);
    s.put_queue(support());
    s.add_ready_agent("anna", "lviv", &[("support", 1)]);
    let (id, _) = post(&mut s, receive(channel, "t", "hello"));
    s.accept(&id);
    (s, id)
}

/// Returns a customer's message whose text is also its id.
pub fn receive(channel: Channel, key: &str, text: &str) -> C {
    let attributes = Attributes::default().with_appended("from", CUSTOMER).unwrap();
    let route = ConversationRoute::new(queue("support"), channel, attributes);
    C::Receive {
        inbox: inbox(),
        thread: thread(key),
        id: label(text),
        content: MessageContent::plain(text).unwrap(),
        route: Some(route.into()),
        progress: None,
    }
}

/// Returns a reply by the contact's current agent, whose text is also its id.
fn reply(s: &Scene, id: &str, text: &str, read: Option<u32>) -> C {
    let content = MessageContent::plain(text).unwrap();
    C::Send { contact: contact(id), token: s.token(id), id: label(text), content, read }
}

/// Submits a message through a gateway, and returns its contact and sequence number.
fn post(s: &mut Scene, command: C) -> (String, u32) {
    match s.apply_ok("desk", command) {
        Reply::Posted { contact, seq } => (contact.to_string(), seq),
        other => panic!("{other:?}"),
    }
}

/// Marks all messages as read by the contact's current agent.
fn read(s: &mut Scene, id: &str) {
    s.apply_ok("desk", C::MarkRead { contact: contact(id), token: s.token(id), seq: u32::MAX });
}

/// Returns the contact of the open conversation in thread `t`.
fn open_contact(s: &Scene) -> Option<String> {
    s.centre.thread_conversation(&inbox(), &thread("t")).map(|it| it.contact.to_string())
}

/// Returns the origin of an e-mail that the last log entry recorded in thread `t`.
fn origin(s: &Scene) -> Box<MessageOrigin> {
    let attributes = Attributes::default().with_appended("from", CUSTOMER).unwrap();
    let route = ReturnRoute::new(queue("support"), Channel::Email, attributes);
    MessageOrigin::new(inbox(), thread("t"), route, s.index).into()
}

/// Erases the customer without listing contacts, as a restore does.
fn erase_customer(s: &mut Scene) {
    let (customers, recordings, contacts) =
        (vec![proto::erased::hashed(7, CUSTOMER)], vec![], vec![]);
    s.apply_ok(
        "olena",
        acd::command::ClusterCommand::Erase { key: 7, customers, recordings, contacts },
    );
}

fn renew(s: &mut Scene, key: &str) {
    s.apply_ok("desk", C::RenewPresence { inbox: inbox(), threads: vec![thread(key)] });
}

fn conversation<'a>(s: &'a Scene, id: &str) -> &'a Conversation {
    s.centre.conversation(&contact(id)).unwrap()
}

/// Returns a contact's recorded messages as `SEQ AUTHOR: TEXT`.
fn transcript(s: &Scene, id: &str) -> Vec<String> {
    let line = |record: &Record| {
        let Record::Message(record) = record else { return None };
        let message = record.posted().filter(|_| record.contact.as_str() == id)?;
        Some(format!("{} {:?}: {}", record.seq, message.author, message.content.text))
    };
    s.records.iter().filter_map(line).collect()
}

fn parking(s: &Scene, id: &str, duration: Millis, awaits_customer: bool) -> C {
    C::Park {
        contact: contact(id),
        token: s.token(id),
        until: s.centre.now().plus(duration),
        awaits_customer,
    }
}

/// Returns a scene in which Anna has parked an e-mail for a day, and the parked contact's id.
fn parked() -> (Scene, String) {
    let (mut s, id) = answered(Channel::Email);
    s.apply_ok("anna", parking(&s, &id, Millis::days(1), false));
    (s, id)
}

/// Replaces the state with one that is restored from its snapshot.
fn reload(s: &mut Scene) {
    s.centre = restored(&s.centre);
}

fn is_in_snapshot(s: &Scene, text: &str) -> bool {
    bytes_of(&s.centre).windows(text.len()).any(|it| it == text.as_bytes())
}
