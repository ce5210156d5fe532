//! Recognises a retried enqueue by its contact's record, after the replicated state has forgotten
//! the contact.
//!
//! A request is a retry if a record has its id, queue and attributes. A client that reuses an id must
//! change one of the others, because an identical request cannot be distinguished from a retry.

use std::time::Duration;

use client::ClientError;
use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use tokio::time::timeout;

use crate::cluster::nodes::Nodes;
use crate::protocol::limits::RequestClass;

/// The longest delay that a lookup adds to an enqueue.
const LOOKUP_TIMEOUT: Duration = Duration::from_millis(500);

/// Returns the queue that a contact entered first.
fn first_queue(record: &stored::ContactRecord) -> &str {
    match record.way.first().and_then(|event| event.what.as_ref()) {
        Some(stored::moment::What::Enqueued(queue)) => queue,
        _ => &record.queue,
    }
}

/// Returns the record of an earlier contact with the id, the queue and all attributes of `new`.
///
/// Reads with the gateway's identity, because an ingress may not read records. Returns `None` if
/// the read fails: a duplicate does less harm than a lost contact.
pub(super) async fn find_record(
    nodes: &Nodes,
    new: &stored::Enqueue,
) -> Option<stored::ContactRecord> {
    let request = api::GetContactRequest { linearizable: false, contact: new.contact.clone() };
    let client = nodes.client(RequestClass::Reads);
    let found = match timeout(LOOKUP_TIMEOUT, client.ask(request)).await {
        Ok(Ok(found)) => found,
        Ok(Err(ClientError::NotFound { .. })) => return None,
        failure => {
            let error = failure.ok().and_then(Result::err);
            tracing::debug!(?error, "record lookup failed; a late retry may be enqueued again");
            return None;
        }
    };
    // The state machine compares the whole request while it knows the contact.
    if found.live.is_some() || found.closed.is_some() {
        return None;
    }
    let items = |bytes: &[u8]| stored::Attributes::decode(bytes).unwrap_or_default().items;
    let sent = items(&new.attributes);
    found.records.into_iter().find(|record| {
        let recorded = items(&record.attributes);
        first_queue(record) == new.queue
            && sent.iter().all(|attribute| recorded.contains(attribute))
    })
}
