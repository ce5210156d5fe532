//! Derives a part's customer and expiry from the state, the contact records and the upload.

use std::collections::BTreeMap;

use acd::customer_id::canonical;
use acd::record::{ContactRecord, Record};
use acd::time::{LogTime, Millis};
use acd::{Centre, level};
use openraft_rt::AsyncRuntime;
use proto::stored::v1::{RecordingAttribution, RecordingCustomer, RecordingPart};
use storage::StorageError;
use storage::recordings::{
    PartEntry, PartKey, PartName, RecordingStore, contact_hash, reference_hash,
};
use storage::records::{LoggedRecord, RecordQuery, SearchKey};

use super::rules::{PartRules, erasures_of};
use crate::node::Node;

/// How far a part's start may lie outside its contact's lifetime, since a connector's clock dates
/// the part. Beyond that, the contact has only reused the id.
const CLOCK_SKEW_MAX: Millis = Millis::days(1);
/// The time after a part's start within which its contact is expected to close.
pub(super) const CLOSING_WINDOW: Millis = Millis::hours(6);
const RECORDS_PER_PAGE: usize = 500;

/// Returns a part's current attribution. What cannot be determined stays as it is stored. Blocks.
pub(super) fn resolve<RT: AsyncRuntime>(
    node: &Node<RT>,
    rules: &PartRules,
    part: &PartEntry,
) -> Result<RecordingAttribution, StorageError> {
    let found = if rules.has_final_customer(part) { None } else { find_customer(node, part)? };
    let mut customer = found.or_else(|| part.attribution.customer.clone());
    let view = node.state().view();
    if let Some(customer) = &mut customer {
        erasures_of(view.centre()).rebase(customer);
    }
    Ok(RecordingAttribution {
        expires_ms: rules.expiry(view.centre(), part).map(|at| at.0),
        customer,
    })
}

/// Attributes a part to the customer that its upload names, until a contact record is found.
/// Returns `None` if there are no `ids`, or the cluster cannot store attributions yet.
pub(super) fn from_upload(
    centre: &Centre,
    ids: &[String],
    started: LogTime,
) -> Option<RecordingAttribution> {
    if ids.is_empty() || centre.version() < level::RECORDING_ATTRIBUTION {
        return None;
    }
    let ids: Vec<_> = ids.iter().map(|id| canonical(id).into_owned()).collect();
    // The call has no log index, so only its time shows whether an erasure covers it.
    let index = if centre.erasure_time(&ids) >= Some(started) { 0 } else { u64::MAX };
    let customer = erasures_of(centre).customer(&ids, index)?;
    let customer = Some(RecordingCustomer { is_provisional: true, ..customer });
    Some(RecordingAttribution { expires_ms: None, customer })
}

/// Returns how far `started_ms` lies outside a contact's lifetime.
fn distance(started_ms: u64, arrived: LogTime, closed: LogTime) -> Millis {
    Millis(arrived.0.saturating_sub(started_ms).max(started_ms.saturating_sub(closed.0)))
}

/// Returns the customer of the nearest contact with the part's contact id.
fn find_customer<RT: AsyncRuntime>(
    node: &Node<RT>,
    part: &PartEntry,
) -> Result<Option<RecordingCustomer>, StorageError> {
    let PartKey { contact, started_ms } = &part.key;
    // A closing contact moves from the state to the recent records, and then to disk.
    let live = {
        let view = node.state().view();
        view.centre().contact(contact).and_then(|live| {
            let is_erased = live.details.as_ref().is_some_and(|details| details.erased.is_some());
            let index = if is_erased { 0 } else { u64::MAX };
            let customer =
                erasures_of(view.centre()).customer(&live.customers_as_written(), index)?;
            let distance = distance(*started_ms, live.arrived, LogTime(u64::MAX));
            Some((distance, RecordingCustomer { is_provisional: true, ..customer }))
        })
    };
    let mut records = node.state().recent_of_contact(contact);
    records.extend(node.own_vitals().records.contact(contact)?);
    let closed = records.iter().filter_map(|logged| {
        let Record::Contact(record) = &logged.record else { return None };
        // A reference contains its date, so it identifies the contact whatever the clocks say.
        let distance = distance(*started_ms, record.arrived, record.closed);
        let is_named = record.recording.as_ref().map(reference_hash) == Some(part.reference);
        let distance = if is_named { distance.min(CLOCK_SKEW_MAX) } else { distance };
        Some((distance, customer_of(node, logged.index, record)?))
    });
    let candidates = closed.chain(live).filter(|(distance, _)| *distance <= CLOCK_SKEW_MAX);
    Ok(candidates.min_by_key(|(distance, _)| *distance).map(|(_, customer)| customer))
}

fn customer_of<RT: AsyncRuntime>(
    node: &Node<RT>,
    index: u64,
    record: &ContactRecord,
) -> Option<RecordingCustomer> {
    let ids = record.customers_as_written();
    erasures_of(node.state().view().centre()).customer(&ids, index)
}

/// Finds the contacts of orphans among the records of their time, so that erasure reaches them.
/// Blocks.
pub(super) fn identify_orphans<RT: AsyncRuntime>(
    node: &Node<RT>,
    store: &RecordingStore,
) -> Result<(), StorageError> {
    for day in store.orphans().chunk_by(|one, other| one.day() == other.day()) {
        let mut by_contact = BTreeMap::<u128, Vec<PartName>>::new();
        day.iter().for_each(|name| by_contact.entry(name.contact_hash).or_default().push(*name));
        let identify = |logged: &LoggedRecord| {
            let Record::Contact(record) = &logged.record else { return };
            for name in by_contact.get(&contact_hash(record.contact.as_str())).into_iter().flatten()
            {
                if let Some(mut entry) = entry_from_record(*name, record) {
                    entry.attribution.customer = customer_of(node, logged.index, record);
                    store.identify_orphan(entry);
                }
            }
        };
        node.state().recent_records().iter().for_each(|logged| identify(logged));
        let mut query = RecordQuery {
            by: SearchKey::Time,
            from: LogTime(day[0].started_ms.saturating_sub(CLOSING_WINDOW.0)),
            to: LogTime(day[day.len() - 1].started_ms.saturating_add(CLOSING_WINDOW.0)),
            limit: RECORDS_PER_PAGE,
            after: None,
        };
        loop {
            let page = node.own_vitals().records.find(&query)?;
            page.records.iter().for_each(identify);
            query.after = page.next;
            if query.after.is_none() {
                break;
            }
        }
    }
    Ok(())
}

fn entry_from_record(name: PartName, record: &ContactRecord) -> Option<PartEntry> {
    let part = RecordingPart {
        contact: record.contact.to_string(),
        started_ms: name.started_ms,
        queue: record.queue.to_string(),
        reference: record.recording.as_ref()?.as_str().to_owned(),
        ..RecordingPart::default()
    };
    let is_near = distance(name.started_ms, record.arrived, record.closed) <= CLOCK_SKEW_MAX;
    PartEntry::new(&part).ok().filter(|_| is_near)
}
