//! The indexing, retention and erasure of messages.

use acd::channel::Channel;
use acd::features::conversations::{
    MessageAuthor, MessageBody, MessageContent, MessageDelivery, MessageRecord, PostedMessage,
};
use acd::ids::{InboxId, ThreadKey};
use acd::record::ContactRecord;
use acd::text::{Attributes, Label};

use super::*;

const OLENA: &str = "olena@example.com";

pub(super) fn named(customer: &str) -> Attributes {
    Attributes::default().with_prepended("customer", customer).unwrap()
}

fn thread_of(n: u64) -> (InboxId, ThreadKey) {
    (InboxId::new("web").unwrap(), ThreadKey::new(&format!("thread-{}", n % 2)).unwrap())
}

fn record_of(n: u64, body: MessageBody) -> Record {
    let (contact, (inbox, thread)) = (contact(n).contact, thread_of(n));
    Record::Message(Box::new(MessageRecord {
        contact,
        seq: 1,
        inbox,
        thread,
        at: LogTime(n),
        body,
    }))
}

pub(super) fn message(n: u64, customer: &str) -> Record {
    let posted = PostedMessage {
        author: MessageAuthor::Customer,
        agent: None,
        id: Label::new("1").unwrap(),
        content: MessageContent::plain("Hello").unwrap(),
        needs_delivery: false,
        queue: contact(n).queue,
        channel: Channel::Email,
        about: named(customer),
    };
    record_of(n, MessageBody::Posted(posted))
}

pub(super) fn delivery(n: u64) -> Record {
    record_of(n, MessageBody::Delivery(MessageDelivery { failure: None }))
}

pub(super) fn closed(n: u64, attributes: Attributes) -> Record {
    Record::Contact(Box::new(ContactRecord { attributes, ..contact(n) }))
}

/// Writes each record to its own segment, at log index and second 1, 2 and so on.
pub(super) fn write_each(store: &RecordStore, records: impl IntoIterator<Item = Record>) {
    for (index, record) in (1..).zip(records) {
        let logged = LoggedRecord { index, ordinal: 0, timestamp: LogTime(1_000 * index), record };
        store.write_segment(index..=index, vec![logged]).unwrap();
    }
}

pub(super) fn indexes(store: &RecordStore, by: SearchKey) -> Vec<u64> {
    let mut found = Vec::new();
    store.find_each(by, |logged| found.push(logged.index)).unwrap();
    found
}

pub(super) fn on_disk(store: &RecordStore) -> Vec<u64> {
    let records = store.records(1..=store.covered_to().unwrap()).unwrap();
    records.iter().map(|logged| logged.index).collect()
}

fn live(n: u64) -> UnrecordedContacts {
    UnrecordedContacts { index: u64::MAX, contacts: [contact(n).contact].into() }
}

#[test]
fn messages_are_indexed_apart_from_contacts() {
    let dir = new_dir();
    let store = in_files(&dir);
    let [first, other, second] = [1, 2, 3].map(|n| message(n, OLENA));
    write_each(&store, [first, other, closed(1, named(OLENA)), delivery(1), second]);
    let (inbox, thread) = thread_of(1);
    assert_eq!(
        indexes(&store, SearchKey::Feature(MessageRecord::thread_key(&inbox, &thread))),
        [1, 5]
    );
    assert_eq!(
        indexes(&store, SearchKey::Feature(MessageRecord::transcript_key(&contact(1).contact))),
        [1, 4]
    );
    assert_eq!(indexes(&store, SearchKey::Feature(MessageRecord::timeline_key())), [1, 2, 5]);
    assert_eq!(indexes(&store, SearchKey::Contact(contact(1).contact)), [3]);
    assert_eq!(indexes(&store, SearchKey::Time), [3]);
}

#[test]
fn messages_expire_with_their_contact() {
    let dir = new_dir();
    let store = in_files(&dir);
    let messages = [1, 2, 3].map(|n| message(n, OLENA));
    write_each(&store, messages.into_iter().chain([1, 2].map(|n| closed(n, named(OLENA)))));
    for (cutoff, retained) in [(4_500, &[2, 3, 5][..]), (9_000, &[3])] {
        let expiry = Expiry { contacts: LogTime(cutoff), ..Expiry::default() };
        while store.expire(expiry, || live(3)).unwrap() {}
        assert_eq!(on_disk(&store), retained);
    }
    assert_eq!(indexes(&store, SearchKey::Feature(MessageRecord::timeline_key())), [3]);
}

#[test]
fn erasure_finds_the_customer_in_the_message_or_its_contact() {
    let anonymised = [message(1, OLENA), message(1, OLENA), closed(1, Attributes::default())];
    let identified_later = [message(1, "visitor"), delivery(1), closed(1, named(OLENA))];
    for (records, retained) in [(anonymised, &[3, 4, 5][..]), (identified_later, &[4, 5])] {
        let dir = new_dir();
        let store = in_files(&dir);
        write_each(&store, records.into_iter().chain([message(2, "petro"), message(2, OLENA)]));
        let erased = ErasedCustomers::with_erasures(Erasures::of_all(5, [hashed(5, OLENA)], 4));
        while store.erase_step(&erased, || live(2)).unwrap() {}
        assert_eq!(on_disk(&store), retained);
    }
}
