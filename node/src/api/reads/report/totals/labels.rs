//! The table of dispositions in a total.
//!
//! A disposition that is not a configured code is free text, which may name a customer and must not
//! outlive an erasure in `sled`. The table holds the position of a record that has the text instead.

use std::collections::{BTreeMap, BTreeSet};

use acd::record::{Amended, Record};
use acd::text::Label;
use storage::StorageError;
use storage::records::{RecordPosition, RecordStore};

use super::codec::{Decoder, Encoder, MalformedTotal};

/// Encodes `labels`. `sources` has the log index and ordinal of a record with each of them. Returns
/// `None` if such a record has been deleted.
pub fn encode_labels(
    labels: &[Label],
    sources: &BTreeMap<Label, (u64, u32)>,
    codes: &BTreeSet<String>,
    records: &RecordStore,
) -> Result<Option<Vec<u8>>, StorageError> {
    let free_text = sources.iter().filter(|(label, _)| !codes.contains(label.as_str()));
    let positions = records.locate(free_text.map(|(_, source)| *source))?;
    let mut table = Encoder::default();
    for label in labels {
        if codes.contains(label.as_str()) {
            table.text(label.as_str());
            continue;
        }
        let found = sources.get(label).and_then(|source| positions.get_key_value(source));
        let Some(((index, ordinal), position)) = found else { return Ok(None) };
        // No label is empty.
        table.text("");
        for number in [*index, u64::from(*ordinal), position.segment, position.offset] {
            table.number(number);
        }
    }
    let mut out = Encoder::default();
    out.block(|out| *out = table);
    Ok(Some(out.into_bytes()))
}

/// Decodes the block that [`encode_labels`] wrote. Returns `None` if a record has moved or is
/// unreadable.
pub fn decode_labels(
    mut table: Decoder<'_>,
    records: &RecordStore,
) -> Result<Option<Vec<Label>>, MalformedTotal> {
    let mut labels = Vec::new();
    while !table.is_empty() {
        let code = table.text()?;
        if !code.is_empty() {
            labels.push(Label::new(code).map_err(|_| MalformedTotal)?);
            continue;
        }
        let source = (table.number()?, table.number()? as u32);
        let position = RecordPosition { segment: table.number()?, offset: table.number()? };
        let logged = records.record_at(position).filter(|it| (it.index, it.ordinal) == source);
        let Some(label) = logged.and_then(|logged| disposition_of(logged.record)) else {
            return Ok(None);
        };
        labels.push(label);
    }
    Ok(Some(labels))
}

fn disposition_of(record: Record) -> Option<Label> {
    match record {
        Record::Contact(contact) => contact.disposition,
        Record::Amendment(amendment) => match amendment.what {
            Amended::Disposition { disposition, .. } => Some(disposition),
            _ => None,
        },
        _ => None,
    }
}
