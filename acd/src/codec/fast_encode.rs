//! Fast encoder for the most common contact events and for contact records, without intermediate
//! strings or lists.
//!
//! Its output is identical to that of the general encoder, which handles everything else and takes
//! 2.5 times as long. This saves a tenth of the per-command cost on three nodes with 256 commands
//! in flight.

use alloc::vec::Vec;

use prost::Message;
use proto::stored::v1;

use super::FORMAT_VERSION;
use super::message::MessageWriter;
use super::stored::Stored;
use crate::config::ServiceTarget;
use crate::contact::Origin;
use crate::event::{ContactEvent, Event, OfferReason};
use crate::event_history::{HistoryEntry, HistoryEvent};
use crate::record::{ContactRecord, ConversationSummary};

/// The initial buffer size in bytes for encoding a contact record. It fits most records without
/// attributes.
const RECORD_BUFFER_BYTES: usize = 256;

/// Appends an event to the protobuf message in `bytes` as field number `field`. Returns `None`,
/// leaving `bytes` unchanged, if this fast path does not support the event and the general encoder
/// is needed.
pub(super) fn event(event: &Event, field: u8, bytes: &mut Vec<u8>) -> Option<()> {
    let Event::Contact { contact, what } = event else { return None };
    let start = bytes.len();
    let is_long = matches!(what, ContactEvent::Closed(_));
    let written = MessageWriter(bytes).sized_message(field, is_long, |event| {
        event.sized_message(1, is_long, |fields| {
            fields.text(1, contact.as_str());
            write_contact_event(what, fields)
        })
    });
    if written.is_none() {
        bytes.truncate(start);
    }
    written
}

/// Encodes a contact record as protobuf on the fast path. The contact's history must not have been
/// split into separately stored chunks.
pub(super) fn record(contact: &ContactRecord) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(RECORD_BUFFER_BYTES + contact.attributes.as_bytes().len());
    whole_record(contact, &mut MessageWriter(&mut bytes));
    bytes
}

/// Appends a contact record to the protobuf message in `bytes` as field number `field`. The
/// contact's history must not have been split into separately stored chunks.
pub(super) fn append_record(contact: &ContactRecord, field: u8, bytes: &mut Vec<u8>) {
    MessageWriter(bytes).sized_message(field, true, |record| whole_record(contact, record));
}

fn whole_record(contact: &ContactRecord, record: &mut MessageWriter<'_>) {
    record.number(1, u64::from(FORMAT_VERSION));
    record.sized_message(2, true, |fields| contact_record(contact, fields));
}

fn write_contact_event(what: &ContactEvent, event: &mut MessageWriter<'_>) -> Option<()> {
    match what {
        ContactEvent::Enqueued { queue, channel, priority, effective, site, ingress } => {
            event.message(2, |fields| {
                fields.text(1, queue.as_str());
                fields.word(2, channel);
                fields.number(3, u64::from(priority.get()));
                fields.signed(4, *effective);
                fields.text(5, site.as_str());
                fields.text(6, ingress.as_str());
            });
        }
        ContactEvent::Offered { token, agent, site, queue, deadline, auto_answer, reason } => {
            event.message(9, |fields| {
                fields.number(1, token.0);
                fields.text(2, agent.as_str());
                fields.text(3, site.as_str());
                fields.text(4, queue.as_str());
                fields.number(5, deadline.0);
                fields.number(6, u64::from(*auto_answer));
                fields.message(7, |fields| offer_reason(reason, fields));
            });
        }
        ContactEvent::OfferEnded { token, agent, end } => event.message(10, |fields| {
            fields.number(1, token.0);
            fields.text(2, agent.as_str());
            fields.word(3, end);
        }),
        ContactEvent::Accepted { token, agent } => event.message(11, |fields| {
            fields.number(1, token.0);
            fields.text(2, agent.as_str());
        }),
        ContactEvent::Connected { token, agent, waited } => event.message(12, |fields| {
            fields.number(1, token.0);
            fields.text(2, agent.as_str());
            fields.number(3, waited.0);
        }),
        ContactEvent::WrapUpStarted { agent } => event.text(15, agent.as_str()),
        ContactEvent::Closed(record) if record.passages.is_none() => {
            event.sized_message(27, true, |fields| contact_record(record, fields));
        }
        _ => return None,
    }
    Some(())
}

fn offer_reason(reason: &OfferReason, fields: &mut MessageWriter<'_>) {
    let OfferReason { preferred, step, grade, site, strategy, key } = reason;
    fields.number(1, u64::from(*preferred));
    fields.number(2, u64::from(*step));
    fields.number(3, u64::from(grade.get()));
    fields.word(4, site);
    fields.word(5, strategy);
    fields.number(6, *key);
}

fn contact_record(record: &ContactRecord, fields: &mut MessageWriter<'_>) {
    // No `..`, so that a new field cannot be omitted.
    let ContactRecord {
        contact,
        seq,
        channel,
        priority,
        ingress,
        site,
        queue,
        agent,
        agent_site,
        token,
        outcome,
        arrived,
        entered_queue,
        answered,
        closed,
        talk,
        hold,
        wrap_up,
        transfers,
        failed_offers,
        disposition,
        resolved,
        recording,
        consult_of,
        attributes,
        way,
        notes,
        origin,
        targets,
        about,
        conversation,
        script,
        // Rare; such records use the general encoder.
        passages: _,
    } = record;
    fields.text(1, contact.as_str());
    fields.number(2, seq.0);
    fields.word(3, channel);
    fields.number(4, u64::from(priority.get()));
    fields.text(5, ingress.as_str());
    fields.text(6, site.as_str());
    fields.text(7, queue.as_str());
    fields.maybe_text(8, agent.as_ref().map(|agent| agent.as_str()));
    fields.maybe_text(9, agent_site.as_ref().map(|site| site.as_str()));
    fields.maybe_number(10, token.map(|token| token.0));
    fields.word(11, outcome);
    fields.number(12, arrived.0);
    fields.number(13, entered_queue.0);
    fields.maybe_number(14, answered.map(|answered| answered.0));
    fields.number(15, closed.0);
    fields.number(16, talk.0);
    fields.number(17, hold.0);
    fields.number(18, wrap_up.0);
    fields.number(19, u64::from(*transfers));
    fields.number(20, u64::from(*failed_offers));
    fields.maybe_text(21, disposition.as_ref().map(|subject| subject.as_str()));
    fields.maybe_number(22, resolved.map(u64::from));
    fields.maybe_text(23, recording.as_ref().map(|reference| reference.as_str()));
    fields.maybe_text(24, consult_of.as_ref().map(|customer| customer.as_str()));
    fields.maybe_bytes(25, attributes.as_bytes());
    for event in way {
        fields.message(26, |fields| history_event(event, fields));
    }
    fields.maybe_text(27, notes.as_ref().map(|notes| notes.as_str()));
    if let Some(Origin { channel, site }) = origin {
        fields.message(28, |fields| {
            fields.word(1, channel);
            fields.text(2, site.as_str());
        });
    }
    for ServiceTarget { percent, within, short_abandon } in targets {
        fields.message(29, |fields| {
            fields.number(1, u64::from(*percent));
            fields.number(2, within.0);
            fields.number(3, short_abandon.0);
        });
    }
    fields.maybe_bytes(30, about.as_bytes());
    if let Some(summary) = conversation {
        let ConversationSummary { inbox, messages, first_reply, ended, times } = &**summary;
        fields.message(32, |fields| {
            fields.text(1, inbox.as_str());
            fields.number(2, u64::from(*messages));
            fields.maybe_number(3, first_reply.map(|at| at.0));
            fields.number(4, ended.0);
            if let Some(times) = times {
                let stored: v1::ConversationTimes = times.to_stored();
                fields.bytes(5, &stored.encode_to_vec());
            }
        });
    }
    if let Some(progress) = script {
        let stored: v1::ScriptProgress = progress.to_stored();
        fields.bytes(33, &stored.encode_to_vec());
    }
}

fn history_event(event: &HistoryEntry, fields: &mut MessageWriter<'_>) {
    let HistoryEntry { after, what } = event;
    fields.number(1, after.0);
    match what {
        HistoryEvent::Enqueued(queue) => fields.text(2, queue.as_str()),
        HistoryEvent::Overflowed { to, cause } => fields.message(3, |fields| {
            fields.text(1, to.as_str());
            fields.word(2, cause);
        }),
        HistoryEvent::Transferred(to) => fields.text(4, to.as_str()),
        HistoryEvent::Offered { agent, site } => fields.message(5, |fields| {
            fields.text(1, agent.as_str());
            fields.text(2, site.as_str());
        }),
        HistoryEvent::OfferEnded(end) => fields.word(6, end),
        HistoryEvent::Consulted(consult) => fields.text(7, consult.as_str()),
        HistoryEvent::Conferred(consult) => fields.text(8, consult.as_str()),
        HistoryEvent::WrappedUp(agent) => fields.text(9, agent.as_str()),
        HistoryEvent::RedialOf(contact) => fields.text(14, contact.as_str()),
        HistoryEvent::Redialled(contact) => fields.text(15, contact.as_str()),
        HistoryEvent::CallQuality(quality) => fields.message(16, |fields| {
            fields.number(1, u64::from(quality.connection));
            fields.number(2, u64::from(quality.packets));
            fields.number(3, u64::from(quality.lost));
            fields.number(4, u64::from(quality.jitter_ms));
        }),
        HistoryEvent::Plain(plain) => fields.word(10, plain),
        // A `oneof` field is written even if it is 0.
        HistoryEvent::BecameCallback(cause) => {
            let cause: i32 = cause.map_or(0, |cause| cause.to_stored());
            fields.maybe_number(11, Some(cause as u64));
        }
        HistoryEvent::LeftOut(count) => fields.maybe_number(12, Some(u64::from(*count))),
        HistoryEvent::Shortened { count, hold } => fields.message(13, |fields| {
            fields.number(1, u64::from(*count));
            fields.number(2, hold.0);
        }),
    }
}
