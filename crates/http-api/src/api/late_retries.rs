//! Recognises a retried enqueue by its contact's record, after the replicated state has forgotten
//! the contact.
//!
//! Only requests whose id is known to be unique are looked up. Integrations also repeat a plain `PUT`
//! with a ticket's id when the customer writes again, and that request looks exactly like a retry.

use std::time::Duration;

use client::ClientError;
use hyper::header::{HeaderMap, IF_NONE_MATCH};
use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use tokio::time::timeout;

use crate::cluster::nodes::Nodes;
use crate::protocol::limits::RequestClass;
use crate::routing::Header;

/// The longest delay that a lookup adds to an enqueue.
const LOOKUP_TIMEOUT: Duration = Duration::from_millis(500);

/// Whether a client may use a contact id for more than one contact.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum IdUse {
    Unique,
    Reusable,
}

impl IdUse {
    pub const HEADER: Header = Header {
        name: "If-None-Match",
        description: "`*` declares that the ID is never reused, so that a retry is recognised for \
                      as long as the contact's record exists.",
        required: false,
    };

    /// Reads the precondition of a `PUT` (RFC 9110, section 13.1.2).
    pub fn of_put(headers: &HeaderMap) -> Self {
        let is_unique = headers.get(IF_NONE_MATCH).is_some_and(|value| value.as_bytes() == b"*");
        if is_unique { Self::Unique } else { Self::Reusable }
    }
}

/// Returns the record of an earlier contact with the id and all attributes of `new`.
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
        sent.iter().all(|attribute| recorded.contains(attribute))
    })
}
