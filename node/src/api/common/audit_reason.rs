//! Keeps customers' identifiers out of the reasons in the audit log, which cannot be erased.

use std::collections::BTreeSet;

use acd::Centre;
use acd::command::{Command, Subject};
use acd::features::conversations::ConversationCommand;
use acd::features::quality::QualityCommand;
use acd::ids::ContactId;
use acd::record::{MessageAuthor, MessageRecord, Record};
use acd::text::Attributes;
use i18n::numbers::linked_customer_ids;
use i18n::{error_text, mentions};
use storage::StorageError;
use storage::records::{LoggedRecord, RecordStore, SearchKey};
use tonic::Status;

use crate::errors;
use crate::replica::ReplicaState;

/// Rejects a `reason` that contains any of a customer's `ids`.
pub(crate) fn check_reason(reason: Option<&str>, ids: &[impl AsRef<str>]) -> Result<(), Status> {
    match reason.is_some_and(|reason| ids.iter().any(|id| mentions(reason, id.as_ref()))) {
        true => Err(errors::invalid_argument(error_text!("reason-identifies-customer"))),
        false => Ok(()),
    }
}

/// Returns a contact's customer `ids`, and the full name in its `attributes`.
pub(crate) fn with_full_name(mut ids: Vec<String>, attributes: &Attributes) -> Vec<String> {
    ids.extend(attributes.value("name").filter(|name| is_full_name(name)));
    ids
}

/// Returns whether `name` has several words. A single word, such as "Customer", may be a placeholder.
fn is_full_name(name: &str) -> bool {
    name.trim().contains(' ')
}

/// Returns the full names under which customers wrote the messages of `contacts`. They include former
/// names, which an agent has replaced in the contact's attributes. Blocks on I/O.
///
/// `recent` holds the latest records, which may not be on disk yet.
pub(crate) fn sender_names<'a>(
    records: &RecordStore,
    recent: impl IntoIterator<Item = &'a LoggedRecord>,
    contacts: &BTreeSet<&ContactId>,
) -> Result<BTreeSet<String>, StorageError> {
    let sender_name = |logged: &LoggedRecord| {
        let Record::Message(message) = &logged.record else { return None };
        let posted = message.posted().filter(|it| it.author == MessageAuthor::Customer)?;
        let name = &posted.content.sender_name;
        (contacts.contains(&message.contact) && is_full_name(name)).then(|| name.clone())
    };
    let mut names: BTreeSet<_> = recent.into_iter().filter_map(sender_name).collect();
    for contact in contacts {
        let transcript = SearchKey::Feature(MessageRecord::transcript_key(contact));
        records.find_each(transcript, |logged| names.extend(sender_name(&logged)))?;
    }
    Ok(names)
}

/// Returns the contacts that `command` affects.
pub(crate) fn affected_contacts(centre: &Centre, command: &Command) -> Vec<ContactId> {
    match command {
        Command::Conversation(
            ConversationCommand::Assign { contacts, .. } | ConversationCommand::Close { contacts },
        ) => contacts.clone(),
        Command::Quality(
            QualityCommand::Score { review, .. }
            | QualityCommand::Dispute { review, .. }
            | QualityCommand::Resolve { review, .. }
            | QualityCommand::Close { review },
        ) => {
            let review = centre.open_review(*review);
            Vec::from_iter(review.and_then(|it| ContactId::new(&it.target().contact).ok()))
        }
        _ => match command.metadata().subject {
            Subject::Contact(contact) => vec![contact.clone()],
            _ => Vec::new(),
        },
    }
}

/// Returns the ids, linked ids and full names of the customers of live or closed `contacts`. Blocks
/// on I/O.
pub(crate) fn customer_identifiers(
    state: &ReplicaState,
    records: &RecordStore,
    contacts: &[ContactId],
) -> Result<Vec<String>, StorageError> {
    let board = state.view().centre().board();
    let mut found = BTreeSet::new();
    for id in contacts {
        let live = state
            .view()
            .centre()
            .contact(id)
            .map(|it| with_full_name(it.customers(), &it.attributes));
        if let Some(identifiers) = live {
            found.extend(identifiers);
            continue;
        }
        // Records move from memory to disk, so this order misses none.
        for logged in state.recent_of_contact(id).into_iter().chain(records.contact(id)?) {
            if let Record::Contact(record) = logged.record {
                found.extend(with_full_name(record.customers(), &record.attributes));
            }
        }
    }
    let linked: Vec<_> = found.iter().flat_map(|id| linked_customer_ids(&board, id)).collect();
    let recent: Vec<_> = contacts.iter().flat_map(|id| state.recent_of_contact(id)).collect();
    found.extend(sender_names(records, &recent, &contacts.iter().collect())?);
    // The audit entry names the contacts in any case.
    let is_customer = |id: &String| contacts.iter().all(|contact| contact.as_str() != id);
    Ok(found.into_iter().chain(linked).filter(is_customer).collect())
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use acd::channel::Channel;
    use acd::ids::{InboxId, ThreadKey};
    use acd::record::{MessageBody, MessageContent, PostedMessage};
    use acd::text::Label;
    use acd::time::LogTime;
    use proto::stored::v1 as stored;
    use storage::records::MemoryIndex;
    use storage::testing::contact;

    use super::*;
    use crate::environment::RealDisk;

    fn message(index: u64, of_contact: u64, author: MessageAuthor, name: &str) -> LoggedRecord {
        let (text, sender_name) = ("Hello".into(), name.into());
        let content = stored::MessageContent { text, sender_name, ..Default::default() };
        let posted = PostedMessage {
            author,
            agent: None,
            id: Label::new("1").unwrap(),
            content: MessageContent::new(content).unwrap(),
            needs_delivery: false,
            queue: contact(of_contact).queue,
            channel: Channel::Email,
            about: Attributes::default(),
        };
        let record = Record::Message(Box::new(MessageRecord {
            contact: contact(of_contact).contact,
            seq: 1,
            inbox: InboxId::new("mail").unwrap(),
            thread: ThreadKey::new("thread").unwrap(),
            at: LogTime(index),
            body: MessageBody::Posted(posted),
        }));
        LoggedRecord { index, ordinal: 0, timestamp: LogTime(index), record }
    }

    #[test]
    fn sender_names_are_the_customers_full_names_on_disk_and_in_memory() {
        let dir = tempfile::tempdir().unwrap();
        let disk = Arc::new(RealDisk::new(dir.path()));
        let store = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
        let on_disk = vec![
            message(0, 1, MessageAuthor::Customer, "Greta Lind"),
            message(1, 1, MessageAuthor::Agent, "Anna Berg"),
        ];
        store.write_segment(0..=1, on_disk).unwrap();
        let recent = [
            message(2, 1, MessageAuthor::Customer, "Greta Holm"),
            message(3, 1, MessageAuthor::Customer, "Customer"),
            message(4, 2, MessageAuthor::Customer, "Olena Shevchenko"),
        ];
        let id = contact(1).contact;
        let names = sender_names(&store, &recent, &BTreeSet::from([&id])).unwrap();
        assert_eq!(Vec::from_iter(names), ["Greta Holm", "Greta Lind"]);
    }
}
