//! Customer erasure. The receiving node computes the keyed hash that identifies the customer to the
//! cluster.
//!
//! A command can list only a limited number of recordings and contacts. Any excess goes into
//! preceding commands, each under a hash that matches no customer. The customer's own erasure comes
//! last, because afterwards no record refers to the recordings. The listed contacts are the live
//! ones, which the state machine erases, and the most recently closed ones, for which a partitioned
//! connector may still report recordings. Contacts with an open review are listed at any age, so
//! that the state machine cancels pending reviews and drops comments that are already in flight. If
//! a later command fails, the response reports a partial erasure.
//!
//! A node with missing records does not know all recordings. If another node may have some of those
//! records, this node rejects the request and names the nodes that have everything still available.
//! It also rejects the request while it cannot read its records.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::sync::Arc;

use acd::board::Board;
use acd::channel::Channel;
use acd::customer_id::{NUMBER_ATTRIBUTES, canonical, is_bare_number, is_withheld, plain};
use acd::features::conversations::INBOX_ATTRIBUTE;
use acd::features::quality::{Review, ReviewTarget};
use acd::ids::{ContactId, RequestId};
use acd::limits::{CUSTOMER_BYTES_MAX, ERASED_CONTACTS_MAX, ERASED_RECORDINGS_MAX};
use acd::record::{Amended, ContactRecord, Record};
use acd::text::{Attributes, Label};
use acd::time::{LogTime, Millis};
use i18n::error_text;
use i18n::numbers::customer_id_variants;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::answer::{Answer as Outcome, Refused, Unknown};
use proto::erased::hashed;
use proto::stored::v1 as stored;
use proto::stored::v1::cluster_command;
use proto::stored::v1::submission::Command as Group;
use rand::RngExt;
use storage::StorageError;
use storage::records::{LoggedRecord, RecordStore, SearchKey};
use tonic::metadata::MetadataValue;
use tonic::{Request, Response, Status};

use super::administration::{AdministrationService, NOT_EXECUTED_PREFIX};
use crate::api::common::audit_reason::{check_reason, sender_names, with_full_name};
use crate::api::common::intake::{authenticated_caller, refused};
use crate::api::common::missing_records::{
    may_be_on_peer, retry_later_response, unreadable_response,
};
use crate::api::reads::{has_any, original_response};
use crate::errors;
use crate::submit::answer_to_wire;

/// Response metadata key that is set when a customer's erasure succeeded, but some records are
/// missing on every node and so could not be searched.
pub const RECORDS_MISSING: &str = "quorumcall-records-missing";
/// How long after a contact closes a reconnecting connector may still report that contact's
/// recording.
const RECORDING_REPORT_WINDOW: Millis = Millis::days(30);

/// Maximum number of [alternative spellings](CustomerReferences::spellings) of a customer id listed
/// in one erasure.
const SPELLINGS_MAX: usize = 64;

/// A list of inclusive ranges of log indexes, such as those for which a node lacks records.
type LogIndexRanges = [RangeInclusive<u64>];

impl<RT: AsyncRuntime> AdministrationService<RT> {
    /// Erases a customer. Sets `RECORDS_MISSING` if recordings referenced only by missing records
    /// may remain.
    pub(crate) async fn erase(
        &self,
        message: Request<api::EraseCustomerRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let mut answer = self.erase_customer_data(message).await?;
        let is_done = matches!(answer.get_ref().answer, Some(Outcome::Committed(_)));
        if is_done && self.records.is_index_incomplete() {
            answer.metadata_mut().insert(RECORDS_MISSING, MetadataValue::from_static("true"));
        }
        Ok(answer)
    }

    async fn erase_customer_data(
        &self,
        message: Request<api::EraseCustomerRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::EraseCustomerRequest { request, reason, customer } = message.into_inner();
        if !(1..=CUSTOMER_BYTES_MAX).contains(&customer.len()) || customer.contains('\0') {
            let why =
                format!("a customer number or id must be 1 to {CUSTOMER_BYTES_MAX} bytes long");
            return Ok(refused("malformed", why));
        }
        if is_withheld(&customer) {
            let why = "this value is a placeholder for a withheld number and does not identify a \
                       customer";
            return Ok(refused("malformed", why));
        }
        // Catch up first, because the erasure key may have just been created.
        if let Some(answer) = self.check_still_admitted(&caller).await? {
            return Ok(Response::new(answer_to_wire(answer)));
        }
        let id = request.as_ref().and_then(|request| <[u8; 16]>::try_from(&*request.id).ok());
        let (known_key, now, first) = {
            let view = self.state.view();
            let centre = view.centre();
            let id = id.map(|id| RequestId(u128::from_be_bytes(id)));
            (centre.erasures().key(), centre.now(), id.and_then(|id| original_response(centre, id)))
        };
        // Return the original answer: a retry would list different recordings, since some have been
        // deleted.
        if let Some(answer) = first {
            return Ok(Response::new(answer));
        }
        if self.records.is_index_incomplete() {
            let mut peer_gaps = self.node.peer_probes().missing_record_ranges();
            let others = self.node.directory().other_members().into_iter().map(|(node, member)| {
                // Assume that a node that has not responded yet has all records.
                (member.address, peer_gaps.remove(&node).unwrap_or_default())
            });
            let others: Vec<_> = others.collect();
            if let Some(words) = missing_records_redirect(&self.records.unavailable(), &others) {
                return Ok(retry_later_response(&words));
            }
        }
        let key = known_key.unwrap_or_else(|| RT::thread_rng().random());
        // Fork the state before reading the records, so that a contact closed in between appears in
        // at least one of them.
        let board = self.state.view().centre().board();
        // Earlier releases in a mixed-version cluster match the name as typed or in its plain form.
        let typed = [customer.clone(), plain(&customer).into_owned()];
        let (general, sites) = board.number_plans();
        let lacks_country = general.is_none() && sites.is_empty() && is_bare_number(&customer);
        let wanted = customer.clone();
        let (records, recent) = (self.records.clone(), self.state.recent_records());
        let found = RT::spawn_blocking(move || {
            // The first conversion of a number loads libphonenumber's metadata.
            let names = customer_id_variants(&board, &wanted);
            (collect_customer_references(&board, &records, &recent, &names), names)
        })
        .await;
        let (found, names) = found.map_err(errors::internal)?;
        let mut spellings: BTreeSet<_> = names.into_iter().chain(typed).collect();
        let found = match found {
            Ok(found) => found,
            Err(error) => return Ok(unreadable_response(NOT_EXECUTED_PREFIX, &error)),
        };
        if lacks_country && !found.is_customer_id(&customer) {
            return Err(errors::invalid_argument(error_text!("erasure-needs-country-code")));
        }
        check_reason(reason.as_deref(), &Vec::from_iter(spellings.union(&found.identifiers)))?;
        spellings.extend(found.spellings.iter().take(SPELLINGS_MAX).cloned());
        let hashes: Vec<_> = spellings.iter().map(|name| hashed(key, name)).collect();
        let mut contacts = found.contacts_to_list(now);
        let quality = self.state.view().centre().fork_quality();
        found.append_reviewed(&mut contacts, quality.reviews().map(|(review, _)| review));
        let recordings: Vec<_> = found.recordings.into_iter().collect();
        let commands = recordings.len().div_ceil(ERASED_RECORDINGS_MAX);
        let commands = commands.max(contacts.len().div_ceil(ERASED_CONTACTS_MAX));
        for n in 1..commands {
            let recordings = nth_chunk(&recordings, n, ERASED_RECORDINGS_MAX);
            let contacts = nth_chunk(&contacts, n, ERASED_CONTACTS_MAX);
            let request = request.clone().map(|request| stored::Request {
                id: RT::thread_rng().random::<[u8; 16]>().to_vec().into(),
                ..request
            });
            let part = erasure_chunk_hash(key, &customer, recordings, contacts);
            let erase = erase(key, &[part], recordings, contacts);
            let done = self.administer(caller.clone(), request, reason.clone(), erase).await?;
            if !matches!(done.get_ref().answer, Some(Outcome::Committed(_))) {
                return Ok(if n > 1 { mark_partially_committed(done) } else { done });
            }
        }
        let recordings = nth_chunk(&recordings, 0, ERASED_RECORDINGS_MAX);
        let erase = erase(key, &hashes, recordings, nth_chunk(&contacts, 0, ERASED_CONTACTS_MAX));
        let done = self.administer(caller, request, reason, erase).await?;
        Ok(if commands > 1 { mark_partially_committed(done) } else { done })
    }
}

/// Rewrites the response to a failed command to report that earlier commands of the same customer
/// erasure were committed.
fn mark_partially_committed(response: Response<api::Answer>) -> Response<api::Answer> {
    let words = |why: &str| {
        let why = why.strip_prefix(NOT_EXECUTED_PREFIX).unwrap_or(why);
        format!("the customer was only partially erased: {why}")
    };
    response.map(|api::Answer { answer: response }| {
        let response = response.map(|outcome| match outcome {
            // Clients retry on an unknown outcome, which erases the rest.
            Outcome::Unavailable(failed) => {
                Outcome::Unknown(Unknown { message: words(&failed.message) })
            }
            Outcome::Refused(refused) => {
                // The values belong to the original message template.
                let (message, values) = (words(&refused.message), BTreeMap::new());
                Outcome::Refused(Refused { message, values, ..refused })
            }
            outcome => outcome,
        });
        api::Answer { answer: response }
    })
}

/// Returns the rejection message for a node that lacks the records in `own_gaps`, or `None` if no
/// other node has any of them.
///
/// `peer_gaps` lists the address and missing ranges of each other node.
fn missing_records_redirect(
    own_gaps: &LogIndexRanges,
    peer_gaps: &[(String, Vec<RangeInclusive<u64>>)],
) -> Option<String> {
    let all = || peer_gaps.iter().map(|(_, missing)| &missing[..]).chain([own_gaps]);
    if !may_be_on_peer(own_gaps, all()) {
        return None;
    }
    let knows_all =
        |missing: &LogIndexRanges| missing.is_empty() || !may_be_on_peer(missing, all());
    let able = peer_gaps.iter().filter(|(_, missing)| knows_all(missing));
    let able: Vec<_> = able.map(|(address, _)| address.as_str()).collect();
    Some(match able.is_empty() {
        true => "nothing was done: records on this node are missing or damaged, so recordings \
                 referenced only by them would not be erased; no node has all records yet: nodes \
                 fetch missing records from each other, but damaged files must be moved aside \
                 first"
            .to_owned(),
        false => format!(
            "nothing was done: records on this node are missing or damaged, so recordings \
             referenced only by them would not be erased; use {} instead",
            able.join(" or ")
        ),
    })
}

/// Builds an `Erase` command.
pub(crate) fn erase(
    key: u128,
    customers: &[u128],
    recordings: &[Label],
    contacts: &[String],
) -> Option<Group> {
    let erase = cluster_command::Erase {
        key: key.to_be_bytes().to_vec().into(),
        customers: customers.iter().map(|hash| hash.to_be_bytes().to_vec().into()).collect(),
        recordings: recordings.iter().map(|it| it.as_str().to_owned()).collect(),
        contacts: contacts.to_vec(),
    };
    let command = Some(cluster_command::Command::Erase(erase));
    Some(Group::Cluster(stored::ClusterCommand { command }))
}

/// Returns the `n`th chunk of at most `chunk_size` items, or an empty slice.
fn nth_chunk<T>(items: &[T], n: usize, chunk_size: usize) -> &[T] {
    items.chunks(chunk_size).nth(n).unwrap_or_default()
}

/// Returns the pseudo customer hash under which one chunk of an erased customer's recordings and
/// contacts is submitted. It matches no real customer and is stable across retries.
fn erasure_chunk_hash(
    key: u128,
    customer: &str,
    recordings: &[Label],
    contacts: &[String],
) -> u128 {
    let first = recordings.first().map(Label::as_str);
    let first = first.or_else(|| contacts.first().map(String::as_str)).unwrap_or_default();
    hashed(key, &format!("{customer}\0{first}"))
}

/// References to a customer's data that is held outside the records.
#[derive(Default)]
struct CustomerReferences {
    /// The references to all of the customer's recordings.
    recordings: BTreeSet<Label>,
    /// The customer's closed contacts and their closing times.
    contacts: BTreeMap<ContactId, LogTime>,
    /// The closed callbacks that were recorded. A record names only the last call's recording, so
    /// holders find the earlier calls by contact.
    recorded_callbacks: BTreeSet<ContactId>,
    /// The customer's live contacts.
    live: BTreeSet<ContactId>,
    /// Spellings of the customer id that differ from the canonical one. Nodes of the previous
    /// release, and a restore by that release, match only these.
    spellings: BTreeSet<String>,
    /// The ids and full names in the customer's contacts.
    identifiers: BTreeSet<String>,
    /// The canonical telephone numbers in the customer's calls.
    numbers: BTreeSet<String>,
}

impl CustomerReferences {
    /// Returns whether contacts have `id`, but no call has it as a telephone number.
    fn is_customer_id(&self, id: &str) -> bool {
        !self.identifiers.is_empty() && !self.numbers.contains(&*canonical(id))
    }

    fn add_numbers(&mut self, attributes: &Attributes) {
        if attributes.value(INBOX_ATTRIBUTE).is_none() {
            let numbers = NUMBER_ATTRIBUTES.iter().filter_map(|name| attributes.value(name));
            self.numbers.extend(numbers.map(|number| canonical(&number).into_owned()));
        }
    }

    fn add(&mut self, contact: &ContactRecord, names: &[String]) {
        self.add_numbers(&contact.attributes);
        self.identifiers.extend(with_full_name(contact.customers(), &contact.attributes));
        for written in contact.customers_as_written().iter().filter(|name| !name.is_ascii()) {
            if names.iter().any(|name| *name == canonical(written)) {
                self.spellings.insert(plain(written).into_owned());
            }
        }
        if contact.channel == Channel::Callback && contact.recording.is_some() {
            self.recorded_callbacks.insert(contact.contact.clone());
        }
        self.recordings.extend(contact.recording.clone());
        self.contacts.insert(contact.contact.clone(), contact.closed);
    }

    /// Returns the contacts to list in the customer's erasure: the live contacts, followed by
    /// recently closed ones for which a connector may still report recordings, and recorded
    /// callbacks.
    fn contacts_to_list(&self, now: LogTime) -> Vec<String> {
        let mut latest: Vec<_> = self.contacts.iter().collect();
        latest.retain(|(id, closed)| {
            now.since(**closed) <= RECORDING_REPORT_WINDOW || self.recorded_callbacks.contains(*id)
        });
        latest.sort_unstable_by_key(|(_, closed)| Reverse(**closed));
        let room = ERASED_CONTACTS_MAX.saturating_sub(self.live.len());
        let latest = latest.into_iter().take(room).map(|(id, _)| id);
        self.live.iter().chain(latest).map(ContactId::to_string).collect()
    }

    /// Appends to `listed` the customer's other closed contacts that have one of the `open` reviews.
    fn append_reviewed<'a>(
        &self,
        listed: &mut Vec<String>,
        open: impl Iterator<Item = &'a Review>,
    ) {
        let mut reviewed = BTreeSet::new();
        for ReviewTarget { contact, at_ms, .. } in open.map(Review::target) {
            let closed = ContactId::new(contact).ok().and_then(|id| self.contacts.get(&id));
            // A later contact may have reused the id.
            if closed.is_some_and(|closed| *at_ms <= closed.0) && !listed.contains(contact) {
                reviewed.insert(contact.clone());
            }
        }
        listed.extend(reviewed);
    }
}

/// Collects the references to a customer known by any of `customer_ids`. `recent` holds the latest
/// records, which may not be on disk yet.
fn collect_customer_references(
    board: &Board,
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    customer_ids: &[String],
) -> Result<CustomerReferences, StorageError> {
    let mut found = CustomerReferences::default();
    records.find_each(SearchKey::Customers(customer_ids.to_vec()), |logged| {
        let Record::Contact(contact) = logged.record else { return };
        // Index keys can collide between customers.
        if has_any(&contact.customers(), customer_ids) {
            found.add(&contact, customer_ids);
        }
    })?;
    // Add recordings that were reported after the contact closed.
    for contact in found.contacts.keys() {
        found
            .recordings
            .extend(records.contact(contact)?.into_iter().filter_map(amended_recording));
    }
    for logged in recent {
        match &logged.record {
            Record::Contact(contact) if has_any(&contact.customers(), customer_ids) => {
                found.add(contact, customer_ids);
            }
            Record::Amendment(amendment) if found.contacts.contains_key(&amendment.contact) => {
                found.recordings.extend(amended_recording(LoggedRecord::clone(logged)));
            }
            _ => {}
        }
    }
    for contact in board.contacts() {
        // Contact ids can be reused.
        found.contacts.remove(&contact.id);
        if has_any(&contact.customers(), customer_ids) {
            let details = contact.details.as_deref();
            found.recordings.extend(details.and_then(|details| details.recording.clone()));
            found.live.insert(contact.id.clone());
            found.add_numbers(&contact.attributes);
            found.identifiers.extend(with_full_name(contact.customers(), &contact.attributes));
        }
    }
    let contacts = found.contacts.keys().chain(&found.live).collect();
    let names = sender_names(records, recent.iter().map(|logged| &**logged), &contacts)?;
    found.identifiers.extend(names);
    Ok(found)
}

fn amended_recording(logged: LoggedRecord) -> Option<Label> {
    let Record::Amendment(amendment) = logged.record else { return None };
    match amendment.what {
        Amended::Recording(reference) => Some(reference),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use acd::Centre;
    use acd::record::Amendment;
    use acd::reply::Reply;
    use acd::text::Attributes;
    use storage::records::MemoryIndex;
    use storage::testing::contact;

    use super::*;
    use crate::environment::RealDisk;
    use crate::submit::{Answer, response_from_wire};

    #[test]
    fn erasure_includes_recordings_reported_late() {
        const ERASED: &str = "+380441234567";
        let reference = |name: &str| Label::new(name).unwrap();
        let closed = |n: u64, from: &str| {
            let attributes = Attributes::default().with_prepended("from", from).unwrap();
            let recording = Some(reference(&format!("kyiv:{n}")));
            Record::Contact(Box::new(ContactRecord { attributes, recording, ..contact(n) }))
        };
        // A consultation about the customer.
        let consultation = |n: u64| {
            let about = Attributes::default().with_prepended("customer", ERASED).unwrap();
            let recording = Some(reference(&format!("kyiv:{n}")));
            Record::Contact(Box::new(ContactRecord { about, recording, ..contact(n) }))
        };
        let build = |n: u64| {
            let contact = ContactId::new(&format!("call-{n}")).unwrap();
            let what = Amended::Recording(reference(&format!("kyiv:{n}-late")));
            Record::Amendment(Box::new(Amendment { contact, what }))
        };
        let all = [
            closed(1, ERASED),
            build(1),
            closed(2, "+380447654321"),
            consultation(3),
            build(2),
            build(3),
        ];
        let all: Vec<_> = (0..)
            .zip(all)
            .map(|(index, record)| LoggedRecord {
                index,
                ordinal: 0,
                timestamp: LogTime(index),
                record,
            })
            .collect();
        // Try every split between on-disk and recent records.
        for written in 1..=all.len() {
            let dir = tempfile::tempdir().unwrap();
            let disk = Arc::new(RealDisk::new(dir.path()));
            let store = RecordStore::open(disk, Box::new(MemoryIndex::default())).unwrap();
            let (on_disk, recent) = all.split_at(written);
            store.write_segment(0..=written as u64 - 1, on_disk.to_vec()).unwrap();
            let recent: Vec<_> = recent.iter().cloned().map(Arc::new).collect();
            let (board, names) = (Centre::new().board(), ["C-17", ERASED].map(str::to_owned));
            let found = collect_customer_references(&board, &store, &recent, &names).unwrap();
            let expected = ["kyiv:1", "kyiv:1-late", "kyiv:3", "kyiv:3-late"].map(reference);
            assert_eq!(
                found.recordings,
                BTreeSet::from(expected),
                "{written} records are in a file"
            );
            assert_eq!(found.contacts_to_list(LogTime(9)), ["call-3", "call-1"]);
            let next_year = LogTime(9).plus(Millis::days(365));
            assert!(found.contacts_to_list(next_year).is_empty());
        }
    }

    #[test]
    fn recorded_callback_is_listed_at_any_age() {
        let (mut found, recording) = (CustomerReferences::default(), Label::new("lviv:1").ok());
        found.add(&ContactRecord { channel: Channel::Callback, recording, ..contact(1) }, &[]);
        assert_eq!(found.contacts_to_list(LogTime(u64::MAX)), ["call-1"]);
    }

    #[test]
    fn contact_with_open_review_is_listed_once_at_any_age() {
        let mut found = CustomerReferences::default();
        for n in 1..=3 {
            found.add(&ContactRecord { closed: LogTime(10), ..contact(n) }, &[]);
        }
        // Another customer has call 4, and has reused the id of call 2.
        let reviews = [(1, 5), (1, 6), (2, 11), (4, 5)].map(|(n, at_ms)| {
            let target = ReviewTarget { contact: format!("call-{n}"), at_ms, ..Default::default() };
            Review { target: Some(target), ..Default::default() }
        });
        let listed_at = |now| {
            let mut listed = found.contacts_to_list(LogTime(now));
            found.append_reviewed(&mut listed, reviews.iter());
            listed
        };
        assert_eq!(listed_at(Millis::days(365).0), ["call-1"]);
        assert_eq!(listed_at(20).len(), 3);
    }

    #[test]
    fn partial_erasure_failure_is_reported_as_partial() {
        let build = |answer: Answer| {
            response_from_wire(Some(
                mark_partially_committed(Response::new(answer_to_wire(answer))).into_inner(),
            ))
        };
        let words = "the customer was only partially erased: the reason";
        for why in ["the reason", "nothing was done: the reason"] {
            assert_eq!(build(Answer::unavailable(why, Some(2))), Answer::unknown(words));
        }
        let refused = |why: &str| {
            let (code, message) = ("limit-reached".to_owned(), why.to_owned());
            Answer::Rejected { index: 7, code, message, values: BTreeMap::new() }
        };
        assert_eq!(build(refused("the reason")), refused(words));
        let done = Answer::Committed { index: 8, reply: Reply::Done };
        assert_eq!(build(done.clone()), done);
    }

    #[test]
    fn node_with_missing_records_names_complete_nodes() {
        let others = |missing: [&LogIndexRanges; 3]| {
            let addresses = ["kyiv:7400", "lviv:7400", "odesa:7400"].map(String::from);
            addresses.into_iter().zip(missing.map(<[_]>::to_vec)).collect::<Vec<_>>()
        };
        let (old, new) = ([1..=9], [20..=29]);
        let message = missing_records_redirect(&old, &others([&[], &old, &[]])).unwrap();
        assert!(message.ends_with("use kyiv:7400 or odesa:7400 instead"), "{message}");
        assert_eq!(
            missing_records_redirect(&old, &others([&old, &[0..=9], &old])),
            None,
            "no node has the records"
        );
        assert_eq!(missing_records_redirect(&old, &[]), None);
        // Every node lacks something that another node has.
        let message = missing_records_redirect(&old, &others([&new, &new, &old])).unwrap();
        assert!(message.contains("no node has all records yet"), "{message}");
        // No node has the newer range.
        let both = [1..=9, 20..=29];
        let message = missing_records_redirect(&both, &others([&new, &both, &both])).unwrap();
        assert!(message.ends_with("use kyiv:7400 instead"), "{message}");
    }
}
