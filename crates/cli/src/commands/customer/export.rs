//! The data of `quorumcall customer export`.

use std::mem;

use acd::features::conversations::INBOX_ATTRIBUTE;
use proto::api::v1 as api;
use proto::stored::v1::Channel;
use serde::Serialize;

use super::quality::{ExportedContact, QualityExport};
use crate::commands::contact::LiveDetails;
use crate::commands::message::{MessageRow, read_transcript};
use crate::commands::report::ContactRecords;
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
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
    #[serde(flatten)]
    pub quality: QualityExport,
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

        let mut quality = QualityExport::default();
        let added = add_quality(&mut quality, connection, &records, &live, read);
        match added.and_then(|()| quality.add_remaining_transcripts(connection, customer)) {
            // The records are still worth exporting during an outage.
            Err(failure) if failure.code == ErrorCode::Unavailable => records.incomplete = true,
            result => result?,
        }
        records.incomplete |= quality.incomplete;

        let now_ms = records.freshness.now_ms;
        let live = live.into_iter().map(|contact| LiveDetails::of(contact, now_ms)).collect();
        Ok(Self { records, live, messages, quality })
    }
}

fn add_quality(
    quality: &mut QualityExport,
    connection: &ClusterConnection,
    records: &ContactRecords,
    live: &[api::ContactStatus],
    read: ReadArgs,
) -> Result<(), Failure> {
    for row in &records.contacts {
        let contact = ExportedContact::new(row.id(), row.period_ms());
        if row.is_recorded() {
            quality.add_transcripts(connection, &contact, true)?;
        }
        quality.add_comments(connection, &contact, read)?;
    }
    // A live call can have finished parts, and reviews of those parts.
    for call in live {
        if matches!(call.channel(), Channel::Voice | Channel::Callback | Channel::Outgoing) {
            let contact = ExportedContact::new(&call.id, call.arrived_ms..u64::MAX);
            quality.add_transcripts(connection, &contact, false)?;
            quality.add_comments(connection, &contact, read)?;
        }
    }
    Ok(())
}

/// Returns whether a live contact came from an inbox. No other contact is queried, because nodes of
/// earlier releases reject the request.
fn may_have_messages(contact: &api::ContactStatus) -> bool {
    attributes(&contact.attributes).iter().any(|attribute| attribute.name == INBOX_ATTRIBUTE)
}
