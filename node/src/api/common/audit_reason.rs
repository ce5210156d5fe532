//! Keeps customers' identifiers out of the reasons in the audit log, which cannot be erased.

use std::collections::BTreeSet;

use acd::Centre;
use acd::command::{Command, Subject};
use acd::features::conversations::ConversationCommand;
use acd::features::quality::QualityCommand;
use acd::ids::ContactId;
use acd::record::Record;
use acd::text::Attributes;
use i18n::numbers::linked_customer_ids;
use i18n::{error_text, mentions};
use storage::StorageError;
use storage::records::RecordStore;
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
    // A single word, such as "Customer", may be a placeholder.
    ids.extend(attributes.value("name").filter(|name| name.trim().contains(' ')));
    ids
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
/// on I/O for closed ones.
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
    // The audit entry names the contacts in any case.
    let is_customer = |id: &String| contacts.iter().all(|contact| contact.as_str() != id);
    Ok(found.into_iter().chain(linked).filter(is_customer).collect())
}
