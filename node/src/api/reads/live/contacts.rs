//! Queries for live contacts and the records of closed contacts.

use std::collections::VecDeque;

use acd::board::Board;
use acd::channel::Channel;
use acd::codec::{
    amendment_to_stored, channel_to_stored, closed_contact_to_stored, contact_record_to_stored,
    engagement_to_stored, moment_to_stored,
};
use acd::contact::Contact;
use acd::ids::{ContactId, PrincipalId, QueueId, SiteId};
use acd::limits::CUSTOMER_BYTES_MAX;
use acd::record::{Amended, ContactRecord, Record};
use acd::scope::Scope;
use acd::text::Attributes;
use acd::time::LogTime;
use bytes::Bytes;
use openraft_rt::AsyncRuntime;
use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use storage::StorageError;
use storage::records::{ErasedCustomers, LoggedRecord, RecordStore, SearchKey};
use tonic::Status;

use crate::api::auth::visibility::{VisibleScope, is_live_contact_in_scope};
use crate::api::common::catch_up::ensure_erasures_applied;
use crate::api::common::contact_history::{
    CHUNK_EVENTS_MAX, HistoryReader, append_island_service, append_late_wrap_up,
};
use crate::api::common::missing_records::{not_found, unreadable_error};
use crate::api::reads::service::{
    PAGE_ROWS_MAX, ReadsService, Viewer, check_filter_targets, check_one_of, malformed,
    not_found_status, page, page_rows, parse_optional_id, parse_search_text,
};
use crate::errors;

const STAGES: [&str; 8] =
    ["scheduled", "queued", "stranded", "offered", "accepted", "connected", "held", "wrap-up"];
/// Maximum number of records returned for one contact id.
pub(in crate::api) const RECORDS_MAX: usize = 16;

struct LiveContactFilter {
    queue: Option<QueueId>,
    site: Option<SiteId>,
    stage: Option<String>,
    text: String,
}

impl LiveContactFilter {
    fn matches(&self, board: &Board, contact: &Contact) -> bool {
        let Self { queue, site, stage, text } = self;
        queue.as_ref().is_none_or(|id| board.queue(contact.queue).id() == id)
            && site.as_ref().is_none_or(|id| board.site(contact.site).id() == id)
            && stage.as_ref().is_none_or(|word| contact.stage.word() == word)
            && (text.is_empty() || i18n::fold(contact.id.as_str()).contains(text))
    }
}

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(crate) async fn contacts(
        &self,
        caller: &PrincipalId,
        request: api::ListContactsRequest,
    ) -> Result<api::ListContactsResponse, Status> {
        check_one_of(request.stage.as_deref(), "stage", &STAGES)?;
        let filter = LiveContactFilter {
            queue: parse_optional_id(request.queue, QueueId::new)?,
            site: parse_optional_id(request.site, SiteId::new)?,
            stage: request.stage,
            text: parse_search_text(&request.text)?,
        };
        let size = page_rows(request.page_size)?;
        let skip = usize::try_from(request.skip).unwrap_or(usize::MAX);
        let api::ListContactsRequest { after, by_seq, all_attributes, .. } = request;
        let sort_key = move |effective: i64, seq: u64| (if by_seq { 0 } else { effective }, seq);
        let after = after.map(|after| sort_key(after.effective_ms, after.seq));
        let skip = if after.is_some() { 0 } else { skip };
        let scan = self.scan(
            Viewer::Caller(caller),
            request.linearizable,
            |centre, _| {
                check_filter_targets(centre, filter.queue.as_ref(), filter.site.as_ref())?;
                Ok(filter)
            },
            move |board, scope, filter| {
                let seen = board.contacts().filter(|contact| board.covers(scope, contact));
                let wanted = seen.filter(|contact| filter.matches(board, contact));
                let mut rows: Vec<_> =
                    wanted.map(|it| (sort_key(it.effective, it.seq.0), it)).collect();
                let total = rows.len() as u64;
                rows.retain(|(key, _)| Some(*key) > after);
                let more = Some(rows.len() > skip.saturating_add(size));
                let rows = page(rows, skip, size, |a, b| a.0.cmp(&b.0)).into_iter();
                let rows = rows.map(|(_, contact)| list_row(board, contact, all_attributes));
                (rows.collect(), total, more)
            },
        );
        let (freshness, (contacts, total, more)) = scan.await?;
        Ok(api::ListContactsResponse { freshness: Some(freshness), contacts, total, more })
    }

    pub(crate) async fn contact(
        &self,
        caller: &PrincipalId,
        request: api::GetContactRequest,
    ) -> Result<api::GetContactResponse, Status> {
        let id = ContactId::new(&request.contact).map_err(malformed)?;
        let knows_erased = ensure_erasures_applied(&self.node).await;
        let (records, state) = (self.records.clone(), self.node.state().clone());
        let scan = self.scan(
            Viewer::Caller(caller),
            request.linearizable,
            |centre, scope| {
                let closed = centre.closed_contact(&id).map(closed_contact_to_stored);
                let live = centre
                    .contact(&id)
                    .filter(|contact| is_live_contact_in_scope(scope, centre, contact));
                let slot = live.and_then(|_| centre.contact_slot(&id));
                let pauses = centre.unconfirmed_pauses(&id).to_vec();
                Ok((slot, closed, id, ErasedCustomers::by(centre), pauses))
            },
            move |board, scope, (slot, closed, id, forgotten, pauses)| {
                let recent = state.recent_of_contact(&id);
                let visible_scope = VisibleScope::new(scope, &state);
                let is_seen = |record: &ContactRecord| visible_scope.is_record_visible(record);
                let found = latest_records(&records, &recent, &id, &forgotten, is_seen)?;
                let mut found = found.restrict_to(scope);
                let (histories, mut room) =
                    (HistoryReader::new(&records, &recent), CHUNK_EVENTS_MAX);
                let live =
                    slot.map(|slot| whole(board, board.contact(slot), &histories, &mut room));
                let live = live.transpose()?;
                for record in &mut found.records {
                    histories.complete_history(record, &mut room)?;
                }
                let recorded = found.records.front();
                let is_seen = scope.is_everything() || live.is_some() || recorded.is_some();
                let closed = closed.filter(|_| is_seen);
                let arrived = live.iter().map(|live| live.arrived_ms);
                let arrived = arrived.chain(recorded.map(|record| record.arrived.0));
                let arrived = arrived.chain(closed.iter().map(|closed| closed.arrived_ms)).next();
                let incomplete = found.is_incomplete(arrived.map(LogTime));
                Ok::<_, StorageError>((live, closed, found, incomplete, pauses))
            },
        );
        let (freshness, read) = scan.await?;
        let (live, closed, found, incomplete, unconfirmed_pauses) =
            read.map_err(|error| unreadable_error(&error))?;
        let ContactRecords { records, amendments, .. } = found;
        let is_recorded = !records.is_empty() || !amendments.is_empty();
        if is_recorded {
            // Only recorded data requires the erasure check; a live contact is always shown.
            knows_erased?;
        } else if live.is_none() && closed.is_none() {
            let nothing = not_found_status("contact", &request.contact);
            return Err(not_found(&self.node, errors::text_of(&nothing), incomplete));
        }
        let amendments = amendments.into_iter().map(|(_, amendment)| amendment).collect();
        let records = records.iter().map(contact_record_to_stored).collect();
        let freshness = Some(freshness);
        Ok(api::GetContactResponse {
            freshness,
            live,
            records,
            closed,
            amendments,
            incomplete,
            unconfirmed_pauses,
        })
    }
}

/// Returns the matching live contacts, ordered by sequence number.
pub(crate) fn matching_live_contacts(
    board: &Board,
    scope: &Scope,
    consultations: bool,
    histories: &HistoryReader<'_>,
    is_wanted: impl Fn(&Contact) -> bool,
) -> Result<Vec<api::ContactStatus>, StorageError> {
    let is_selected = |contact: &&Contact| {
        (consultations || contact.consult_of().is_none())
            && board.covers(scope, contact)
            && is_wanted(contact)
    };
    let mut found: Vec<_> = board.contacts().filter(is_selected).collect();
    found.sort_by_key(|contact| contact.seq);
    found.truncate(PAGE_ROWS_MAX as usize);
    let mut room = CHUNK_EVENTS_MAX;
    found.into_iter().map(|contact| whole(board, contact, histories, &mut room)).collect()
}

/// Returns the list row for a live contact, with all attributes or only those that identify its
/// customer.
fn list_row(board: &Board, contact: &Contact, all_attributes: bool) -> api::ContactStatus {
    let attributes = match all_attributes {
        true => contact.attributes.as_bytes().to_vec(),
        false => identifying_attributes(contact.channel, &contact.attributes).encode_to_vec(),
    };
    api::ContactStatus { attributes: attributes.into(), ..status(board, contact) }
}

/// Returns the attributes that identify a customer, omitting values too long for a list.
fn identifying_attributes(channel: Channel, attributes: &Attributes) -> stored::Attributes {
    let number = if channel == Channel::Outgoing { "to" } else { "from" };
    let identifiers = ["name", "callback", number].into_iter().filter_map(|name| {
        let value = attributes.value(name).filter(|value| value.len() <= CUSTOMER_BYTES_MAX)?;
        Some(stored::Attribute { name: name.to_owned(), value })
    });
    stored::Attributes { items: identifiers.collect() }
}

/// Returns a live contact with its attributes, full history and agent notes.
fn whole(
    board: &Board,
    contact: &Contact,
    histories: &HistoryReader<'_>,
    budget: &mut usize,
) -> Result<api::ContactStatus, StorageError> {
    let Contact { id, arrived, way: history, .. } = contact;
    let history =
        histories.whole((id, *arrived), history.chunk_summary(), history.entries(), budget)?;
    Ok(api::ContactStatus {
        ahead: board.ahead(contact),
        attributes: Bytes::copy_from_slice(contact.attributes.as_bytes()),
        way: history.iter().map(moment_to_stored).collect(),
        notes: contact.notes().as_str().to_owned(),
        ..status(board, contact)
    })
}

pub(in crate::api) fn status(board: &Board, contact: &Contact) -> api::ContactStatus {
    let waits_as = Some(contact.waits_as()).filter(|channel| *channel != contact.channel);
    api::ContactStatus {
        id: contact.id.as_str().to_owned(),
        seq: contact.seq.0,
        channel: channel_to_stored(&contact.channel),
        priority: u32::from(contact.priority.get()),
        queue: board.queue(contact.queue).id().as_str().to_owned(),
        site: board.site(contact.site).id().as_str().to_owned(),
        ingress: contact.ingress.as_str().to_owned(),
        stage: contact.stage.word().to_owned(),
        arrived_ms: contact.arrived.0,
        effective_ms: contact.effective,
        entered_queue_ms: contact.entered_queue.0,
        step: u32::from(contact.step),
        with: board.with(contact).as_ref().map(engagement_to_stored),
        failed_offers: contact.failed_offers,
        transfers: u32::from(contact.transfers),
        orphaned: contact.orphaned,
        ahead: None,
        attributes: Bytes::new(),
        muted: contact.is_muted(),
        way: Vec::new(),
        notes: String::new(),
        waits_as: waits_as.as_ref().map(channel_to_stored),
        origin: contact.details.as_ref().and_then(|it| it.origin.as_ref()).map(|origin| {
            let (channel, site) = (channel_to_stored(&origin.channel), origin.site.to_string());
            proto::stored::v1::Origin { channel, site }
        }),
    }
}

/// The records of a contact, newest first.
#[derive(Default)]
pub(in crate::api) struct ContactRecords {
    records: VecDeque<ContactRecord>,
    /// The contact's amendments, with the times at which they were recorded.
    amendments: VecDeque<(LogTime, stored::Amendment)>,
    /// Whether the latest record is withheld because its customer was erased or it is out of scope.
    is_hidden: bool,
    /// The latest time for which records may be missing on this node, or `None` if none are.
    missing_until: Option<LogTime>,
}

impl ContactRecords {
    /// Adds the contact's next record or amendment in log order, unless it is hidden from the
    /// caller.
    ///
    /// Only the contact record names the customer and queues, so amendments share its visibility.
    /// They can precede or follow it.
    fn add(&mut self, logged: &LoggedRecord, is_hidden: impl Fn(&ContactRecord) -> bool) {
        match &logged.record {
            Record::Contact(record) => {
                self.is_hidden = is_hidden(record);
                if self.is_hidden {
                    self.amendments.retain(|(at, _)| *at < record.arrived);
                    return;
                }
                self.records.push_front(ContactRecord::clone(record));
                self.records.truncate(RECORDS_MAX);
            }
            Record::Amendment(amendment) if !self.is_hidden => match &amendment.what {
                // History chunks are returned as part of the contact's history.
                Amended::Passage(_) => {}
                Amended::ServedOnIsland => {
                    if let Some(record) = self.records.front_mut() {
                        append_island_service(record, logged.timestamp);
                    }
                }
                Amended::Script(progress) => {
                    if let Some(record) = self.records.front_mut() {
                        record.script = Some(progress.clone());
                    }
                }
                Amended::WrappedUp(agent) => {
                    if let Some(record) = self.records.front_mut() {
                        append_late_wrap_up(record, agent, logged.timestamp);
                    }
                }
                _ => {
                    self.amendments.push_front((logged.timestamp, amendment_to_stored(amendment)));
                    self.amendments.truncate(RECORDS_MAX);
                }
            },
            _ => {}
        }
    }

    /// Restricts the result to what a scoped caller may see.
    ///
    /// Drops amendments without a record, since they cannot be attributed to a scope, and the
    /// customer that a consultation is about, who may be out of scope.
    pub(in crate::api) fn restrict_to(mut self, scope: &Scope) -> Self {
        if scope.is_everything() {
            return self;
        }
        if self.records.is_empty() {
            return Self { missing_until: self.missing_until, ..Self::default() };
        }
        self.records.iter_mut().for_each(|record| record.about = Attributes::default());
        self
    }

    /// Returns whether records of the contact may be missing on this node. `arrived` is its arrival
    /// time, if known.
    pub(in crate::api) fn is_incomplete(&self, arrived: Option<LogTime>) -> bool {
        // All records of a contact are written after its arrival.
        self.missing_until >= Some(arrived.unwrap_or(LogTime(0)))
    }

    /// Returns the latest record and its amendments, oldest first, or `None` if that record is
    /// hidden or missing.
    pub(in crate::api) fn latest(&self) -> Option<(&ContactRecord, Vec<&stored::amendment::What>)> {
        let record = self.records.front().filter(|_| !self.is_hidden)?;
        Some((record, self.amendments_since(record.arrived)))
    }

    /// Returns the amendments of the contact that arrived at `arrived`, oldest first.
    pub(in crate::api) fn amendments_since(
        &self,
        arrived: LogTime,
    ) -> Vec<&stored::amendment::What> {
        let own = self.amendments.iter().rev().filter(|(at, _)| *at >= arrived);
        own.filter_map(|(_, amendment)| amendment.what.as_ref()).collect()
    }

    /// Returns the latest recording reference, and whether records of the contact may be missing on
    /// this node.
    pub(in crate::api) fn recording(self) -> (Option<String>, bool) {
        let incomplete = self.is_incomplete(self.records.front().map(|record| record.arrived));
        let later = self.amendments.into_iter().find_map(|(_, amendment)| match amendment.what {
            Some(stored::amendment::What::Recording(reference)) => Some(reference),
            _ => None,
        });
        let recording = |record: ContactRecord| Some(record.recording?.as_str().to_owned());
        (later.or_else(|| self.records.into_iter().find_map(recording)), incomplete)
    }
}

/// Returns the latest records of a contact from disk and from `recent`. `is_visible` decides
/// whether the caller may see a record.
pub(in crate::api) fn latest_records(
    store: &RecordStore,
    recent: &[LoggedRecord],
    id: &ContactId,
    erased: &ErasedCustomers,
    is_visible: impl Fn(&ContactRecord) -> bool,
) -> Result<ContactRecords, StorageError> {
    // Check for gaps first: records fetched from a peer during the search may be missed.
    let lacked_to = store.incomplete_until();
    let mut found = ContactRecords::default();
    let mut add = |logged: &LoggedRecord| {
        found.add(logged, |record| erased.must_erase(logged.index, record) || !is_visible(record));
    };
    let mut on_disk = None;
    store.find_each(SearchKey::Contact(id.clone()), |logged| {
        add(&logged);
        on_disk = Some((logged.index, logged.ordinal));
    })?;
    for logged in recent {
        if on_disk.is_none_or(|last| (logged.index, logged.ordinal) > last) {
            add(logged);
        }
    }
    found.missing_until = lacked_to.max(store.incomplete_until());
    Ok(found)
}

#[cfg(test)]
mod tests {
    use acd::erasure::Erasures;
    use acd::event_history::{HistoryEntry, HistoryEvent};
    use acd::ids::AgentId;
    use acd::record::Amendment;
    use acd::time::Millis;
    use proto::erased::hashed;
    use storage::testing::contact;

    use super::*;
    use crate::api::reads::service::testing::store_of;

    /// Returns a customer rating recorded at log index `index`.
    fn rating(index: u64) -> LoggedRecord {
        let contact = ContactId::new("call").unwrap();
        let amendment = Amendment { contact, what: Amended::Csat(index as u8) };
        let record = Record::Amendment(Box::new(amendment));
        LoggedRecord { index, ordinal: 0, timestamp: LogTime(100 + index), record }
    }

    #[test]
    fn records_are_listed_once_from_disk_or_memory() {
        let id = ContactId::new("call").unwrap();
        let results = |on_disk: u64, recent: std::ops::Range<u64>| -> Vec<u32> {
            let (_dir, store) = store_of(&(1..=on_disk).map(rating).collect::<Vec<_>>());
            let recent: Vec<_> = recent.map(rating).collect();
            let forgotten = ErasedCustomers::default();
            let found = latest_records(&store, &recent, &id, &forgotten, |_| true).unwrap();
            let score = |(_, amendment): (LogTime, stored::Amendment)| match amendment.what {
                Some(stored::amendment::What::Csat(score)) => score,
                other => panic!("{other:?}"),
            };
            found.amendments.into_iter().map(score).collect()
        };
        assert_eq!(results(0, 1..4), [3, 2, 1], "the records are not on disk yet");
        assert_eq!(results(3, 1..4), [3, 2, 1], "the records are both in memory and on disk");
        assert_eq!(results(2, 2..5), [4, 3, 2, 1], "some records are both in memory and on disk");
        assert_eq!(results(3, 4..4), [3, 2, 1], "the records are only on disk");
    }

    #[test]
    fn records_fetched_during_search_are_reported_missing() {
        let id = ContactId::new("call").unwrap();
        let (_dir, store) = store_of(&[]);
        store.on_restored(2, LogTime(102));
        let record = Record::Contact(Box::new(ContactRecord { contact: id.clone(), ..contact(2) }));
        let recent = [LoggedRecord { index: 3, ordinal: 0, timestamp: LogTime(103), record }];
        let look_up = |is_seen: &dyn Fn(&ContactRecord) -> bool| {
            let forgotten = ErasedCustomers::default();
            let found = latest_records(&store, &recent, &id, &forgotten, is_seen).unwrap();
            (found.amendments.len(), found.missing_until)
        };
        // The callback runs on the recent record, after the disk has been searched.
        let during = look_up(&|_| {
            store.write_segment(0..=2, vec![rating(1), rating(2)]).unwrap();
            true
        });
        assert_eq!(during, (0, Some(LogTime(102))));
        assert_eq!(look_up(&|_| true), (2, None));
    }

    #[test]
    fn list_rows_include_only_customer_attributes() {
        let all = [("order", "12"), ("to", "+380800"), ("from", "+380441234567"), ("name", "Max")];
        let all = all
            .iter()
            .try_fold(Attributes::default(), |all, (name, value)| all.with_prepended(name, value));
        let all = all.unwrap();
        let identifiers = |channel, attributes: &Attributes| {
            let items = identifying_attributes(channel, attributes).items.into_iter();
            items.map(|item| item.value).collect::<Vec<_>>()
        };
        assert_eq!(identifiers(Channel::Voice, &all), ["Max", "+380441234567"]);
        assert_eq!(identifiers(Channel::Outgoing, &all), ["Max", "+380800"]);
        let long = all.with_prepended("name", &"x".repeat(CUSTOMER_BYTES_MAX + 1)).unwrap();
        assert_eq!(identifiers(Channel::Email, &long), ["+380441234567"]);
    }

    #[test]
    fn wrap_up_after_close_appears_in_history() {
        let (id, anna) = (ContactId::new("call").unwrap(), AgentId::new("anna").unwrap());
        let record = ContactRecord { contact: id.clone(), ..contact(2) };
        let done = Amendment { contact: id.clone(), what: Amended::WrappedUp(anna.clone()) };
        let all = [Record::Contact(Box::new(record)), Record::Amendment(Box::new(done))];
        let logged = (2..).zip(all).map(|(index, record)| {
            let timestamp = LogTime(1_000 * index);
            LoggedRecord { index, ordinal: 0, timestamp, record }
        });
        let (_dir, store) = store_of(&[]);
        let recent: Vec<_> = logged.collect();
        let found =
            latest_records(&store, &recent, &id, &ErasedCustomers::default(), |_| true).unwrap();
        // The contact arrived at 2 ms.
        let event = HistoryEntry { after: Millis(2_998), what: HistoryEvent::WrappedUp(anna) };
        assert_eq!((found.records[0].way.as_slice(), found.amendments.len()), (&[event][..], 0));
    }

    #[test]
    fn amendments_of_erased_customer_are_hidden() {
        let id = ContactId::new("call").unwrap();
        let caller = "+380441234567";
        let attributes = Attributes::default().with_prepended("from", caller).unwrap();
        let record = ContactRecord { contact: id.clone(), attributes, ..contact(2) };
        let record = Record::Contact(Box::new(record));
        let closed = LoggedRecord { index: 2, ordinal: 0, timestamp: LogTime(102), record };
        let (_dir, store) = store_of(&[]);
        let results = |forgotten: &ErasedCustomers, is_seen: bool| {
            let recent = vec![rating(1), closed.clone(), rating(3)];
            let found = latest_records(&store, &recent, &id, forgotten, |_| is_seen).unwrap();
            (found.records.len(), found.amendments.len())
        };
        assert_eq!(results(&ErasedCustomers::default(), true), (1, 2));
        assert_eq!(results(&ErasedCustomers::default(), false), (0, 0), "beyond a limit");
        let erased = Erasures::of_all(5, [hashed(5, caller)], 10);
        assert_eq!(results(&ErasedCustomers::with_erasures(erased), true), (0, 0));
    }
}
