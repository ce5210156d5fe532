//! The data of `quorumcall customer export`.

use std::mem;

use acd::features::conversations::INBOX_ATTRIBUTE;
use proto::api::v1 as api;
use serde::Serialize;

use crate::commands::contact::LiveDetails;
use crate::commands::message::{MessageRow, read_transcript};
use crate::commands::report::ContactRecords;
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::options::ReadArgs;
use crate::records::clock::CentreClock;
use crate::records::record::attributes;

/// All data held on a customer.
#[derive(Serialize)]
pub(super) struct CustomerExport {
    #[serde(flatten)]
    pub records: ContactRecords,
    /// The customer's live contacts.
    live: Vec<LiveDetails>,
    /// The transcripts of the closed and live contacts.
    messages: Vec<MessageRow>,
}

impl CustomerExport {
    pub fn read(
        connection: &ClusterConnection,
        customer: &str,
        read: ReadArgs,
    ) -> Result<Self, Failure> {
        let request = api::ListRecordsRequest {
            linearizable: read.linearizable,
            customer: Some(customer.to_owned()),
            consultations: true,
            live: true,
            ..api::ListRecordsRequest::default()
        };
        let clock = CentreClock::of(connection, read)?;
        let mut records = ContactRecords::export(connection, request, usize::MAX, clock)?;
        let live = mem::take(&mut records.live);

        let closed = records.contacts.iter().filter_map(|row| row.conversation_id());
        let open = live.iter().filter(|it| may_have_messages(it)).map(|it| it.id.as_str());
        let mut messages = Vec::new();
        for contact in closed.chain(open) {
            let transcript = read_transcript(connection, contact, read)?;
            records.incomplete |= transcript.incomplete;
            messages.extend(transcript.messages);
        }

        let now_ms = records.freshness.now_ms;
        let live = live.into_iter().map(|contact| LiveDetails::of(contact, now_ms)).collect();
        Ok(Self { records, live, messages })
    }
}

/// Returns whether a live contact came from an inbox. No other contact is queried, because nodes of
/// earlier releases reject the request.
fn may_have_messages(contact: &api::ContactStatus) -> bool {
    attributes(&contact.attributes).iter().any(|attribute| attribute.name == INBOX_ATTRIBUTE)
}
