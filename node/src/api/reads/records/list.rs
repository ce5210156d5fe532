//! Lists closed contacts, including the drill-down for report figures.

use std::collections::BTreeMap;
use std::sync::Arc;

use acd::codec::{amendment_to_stored, contact_record_to_stored};
use acd::config::Retention;
use acd::contact::Contact;
use acd::ids::PrincipalId;
use acd::record::{Amended, ContactRecord, Record};
use acd::time::{LogTime, Millis};
use acd::{Centre, level};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use storage::StorageError;
use storage::records::{
    ColumnFilter, ErasedCustomers, Expiry, LoggedRecord, SearchKey, SearchRange, SearchTarget,
    cursor_of,
};
use tonic::Status;

use super::column_page::{column_page, export_page};
use super::customers::CustomerLookup;
use super::list_position::ListPositions;
use super::repeats::RepeatFilter;
use super::search::{SearchPlan, has_any};
use super::service_status::is_settled;
use super::text_search::TextQuery;
use super::unreached::{UnreachedFilter, is_stranded_customer};
use crate::api::auth::visibility::VisibleScope;
use crate::api::common::catch_up::ensure_erasures_applied;
use crate::api::common::contact_history::{
    CHUNK_EVENTS_MAX, HistoryReader, append_island_service, append_late_wrap_up,
};
use crate::api::reads::live::contacts::matching_live_contacts;
use crate::api::reads::report::targets;
use crate::api::reads::service::pagination::{self, PageRequest};
use crate::api::reads::service::{PAGE_ROWS_MAX, ReadsService, ScanPool, Viewer, page_rows};

/// The shortest page of an unfiltered list that reads column files, as exports do.
const COLUMN_LIST_ROWS_MIN: usize = 500;

/// Returns the retention cutoff if contacts since `from` have been deleted. Returns `None` if all
/// are retained or the query has no start time.
fn deleted_before(from: LogTime, now: LogTime, retention: Retention) -> Option<LogTime> {
    let Expiry { contacts, .. } = Expiry::at(now, retention);
    (LogTime(0) < from && from < contacts).then_some(contacts)
}

/// Returns the time by which all contacts closed before `end` were recorded.
///
/// This can be later than `end`: islands merge their contacts afterwards, and from feature level 5
/// a late hang-up is backdated.
fn recorded_before(centre: &Centre, end: LogTime) -> LogTime {
    let end = match centre.version() >= level::EVENT_AGE {
        true => LogTime(end.0.saturating_add(acd::limits::EVENT_AGE_MAX.0)),
        false => end,
    };
    let islands = centre.merges().filter(|given| given.island.began < end);
    islands.map(|given| given.at.plus(Millis(1))).fold(end, LogTime::max)
}

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(crate) async fn closed_contacts(
        &self,
        caller: &PrincipalId,
        request: api::ListRecordsRequest,
        omits_history: bool,
    ) -> Result<api::ListRecordsResponse, Status> {
        let SearchPlan { mut filter, by, time, is_drill_down, repeats } =
            SearchPlan::parse(&request)?;
        let text = TextQuery::parse(&request)?;
        let limit = page_rows(request.page_size)?;
        // The index is faster for a customer, for a short page, and for a filter without text,
        // which it answers exactly. Drill-downs also need its history chunks.
        let reads_columns = !is_drill_down
            && match &text {
                Some(_) => request.customer.is_none(),
                None => {
                    by == SearchKey::Time
                        && limit >= COLUMN_LIST_ROWS_MIN
                        && repeats.is_none()
                        && !request.unreached
                        // A scan skips a corrupt segment, whereas a list must fail at its records.
                        && !self.records.may_be_incomplete(&time)
                }
            };
        let is_long_export = omits_history
            && reads_columns
            && request.page_size == PAGE_ROWS_MAX
            && request.after.is_some();
        let pool = match reads_columns && text.is_some() {
            true => ScanPool::Searches,
            false => ScanPool::General,
        };
        ensure_erasures_applied(&self.node).await?;
        let wanted = PageRequest {
            by,
            from: time.start,
            to: time.end,
            limit,
            after: request.after,
            newest_first: request.newest_first,
        };
        // These filters also depend on contacts that close after the period.
        let looks_ahead = is_drill_down || repeats.is_some() || request.unreached;
        let is_partial = self.is_incomplete_before(if looks_ahead { LogTime(u64::MAX) } else { time.end })
            // A customer's records include the live contacts, so none of those can be missed.
            || request.customer.is_none()
                && (self.awaits_hang_ups_before(time.end) || self.awaits_calls_before(time.end));
        let (records, state) = (self.records.clone(), self.node.state().clone());
        // The cache holds for the default definition, and is of no use for one customer or agent.
        let is_cached = request.unreached
            && request.outcomes.is_empty()
            && matches!(wanted.by, SearchKey::AnyFlag(..));
        let settled = is_cached.then(|| self.settled_periods.clone());
        let scan = self.scan_in(
            pool,
            Viewer::Caller(caller),
            request.linearizable,
            |centre, _| {
                let (targets, to) = match is_drill_down {
                    true => (targets(centre), time.end),
                    false => (BTreeMap::new(), recorded_before(centre, time.end)),
                };
                let lost: Vec<_> = centre.gone_connectors().map(|(id, _)| id.clone()).collect();
                let (now, keep) = (centre.now(), centre.retention());
                Ok((ErasedCustomers::by(centre), targets, to, now, keep, lost))
            },
            move |board, scope, (forgotten, targets, to, now, keep, lost_connectors)| {
                let visible_scope = VisibleScope::new(scope, &state);
                let mut wanted = wanted;
                if let Some(customer) = &request.customer {
                    let names = i18n::numbers::customer_id_variants(board, customer);
                    if names.len() > 1 {
                        wanted.by = SearchKey::Customers(names.clone());
                    }
                    filter.customer = Some(names);
                }
                if let Some(number) = &mut filter.figure {
                    number.targets = targets;
                }
                let recent = state.recent_records();
                let view = records.view(&recent);
                let histories = HistoryReader::new(&records, recent.iter().map(Arc::as_ref));
                let mut places = ListPositions::new(
                    &records,
                    &recent,
                    &histories,
                    &filter,
                    is_drill_down,
                    &wanted.by,
                );
                // Late records, later amendments and a customer's earlier contacts also affect the
                // result.
                let since = wanted.from.0.saturating_sub(repeats.map_or(0, |(_, window)| window.0));
                let incomplete =
                    is_partial || records.may_be_incomplete(&(LogTime(since)..LogTime(u64::MAX)));
                let deleted = deleted_before(wanted.from, now, keep);
                // Skip expired contacts, except in a drill-down, where a retained contact may be
                // positioned at a history chunk from before the cutoff.
                let retained_since =
                    if is_drill_down { LogTime(0) } else { Expiry::at(now, keep).contacts };
                let (by, from) = (records.usable_key(wanted.by), wanted.from.max(retained_since));
                let wanted = PageRequest { by, from, to, ..wanted };
                let (queue, channel) = (filter.queue.as_ref(), filter.channel);
                let customers = || CustomerLookup::new(&records, &recent);
                let repeats = repeats.map(|(kind, window)| RepeatFilter {
                    customers: customers(),
                    queue,
                    channel,
                    kind,
                    window,
                    now,
                });
                let unreached = request.unreached.then(|| {
                    UnreachedFilter::new(customers(), board)
                        .including_unanswered(!request.outcomes.is_empty())
                });
                let is_shown = |record: &ContactRecord| {
                    (request.consultations || record.consult_of.is_none())
                        && visible_scope.is_record_visible(record)
                };
                let mut contact_at = |logged: &LoggedRecord| -> Result<_, StorageError> {
                    let Some(own) = places.contact_at(logged)? else { return Ok(None) };
                    let Record::Contact(record) = &own.record else { return Ok(None) };
                    if !is_shown(record) || forgotten.must_erase(own.index, record) {
                        return Ok(None);
                    }
                    if let Some(text) = &text
                        && !text.matches_closed(&view, &own, record)?
                    {
                        return Ok(None);
                    }
                    if let Some(repeats) = &repeats
                        && !repeats.matches(&own, record)?
                    {
                        return Ok(None);
                    }
                    let supersedes = |later: &LoggedRecord,
                                      other: &ContactRecord|
                     -> Result<bool, StorageError> {
                        Ok(is_shown(other) && places.check_listed(other)?
                            || is_settled(&view.amendments(later)?))
                    };
                    if let Some(unreached) = &unreached
                        && !unreached.matches(&own, record, supersedes)?
                    {
                        return Ok(None);
                    }
                    let amendments = view.amendments(&own)?;
                    if request.unreached && is_settled(&amendments) {
                        return Ok(None);
                    }
                    // A page moves its rows several times, and a record is large.
                    let mut record = Box::new(visible_scope.redact(record));
                    if omits_history {
                        (record.way, record.passages) = (Vec::new(), None);
                    }
                    Ok(Some((cursor_of(logged), record, amendments)))
                };
                let mut encoded_contacts = Vec::new();
                let (found, mut next) = if reads_columns {
                    let mut columns = match &text {
                        Some(text) => text.column_filter(SearchTarget::Contacts),
                        None => ColumnFilter::new(SearchTarget::Contacts, &[]),
                    };
                    filter.narrow(&mut columns);
                    let PageRequest { from, to, limit, after, newest_first, .. } = wanted;
                    let range = SearchRange { time: from..to, after, newest_first };
                    if is_long_export {
                        let next;
                        (encoded_contacts, next) =
                            export_page(&view, &columns, &range, |logged| {
                                let Some((_, record, amendments)) = contact_at(logged)? else {
                                    return Ok(None);
                                };
                                full_record_to_wire(&histories, *record, &amendments, &mut 0)
                                    .map(Some)
                            })?;
                        (Vec::new(), next)
                    } else {
                        column_page(
                            &view,
                            &columns,
                            &range,
                            |page| page.len() >= limit,
                            contact_at,
                        )?
                    }
                } else if let (Some(settled), Some(unreached)) = (&settled, &unreached) {
                    let is_open = |logged: &LoggedRecord| {
                        unreached.is_open(logged, |it| Ok(is_settled(&view.amendments(it)?)))
                    };
                    settled
                        .for_board(board, &records)
                        .read_page(&records, &recent, wanted, is_open, contact_at)?
                } else {
                    let mut failure = None;
                    let pick = |logged: &LoggedRecord| {
                        contact_at(logged).unwrap_or_else(|error| {
                            failure = Some(error);
                            None
                        })
                    };
                    let page = match is_drill_down {
                        true => pagination::drill_down_page(&records, &recent, wanted, pick),
                        false => pagination::read_page(&records, &recent, wanted, pick),
                    };
                    failure.map_or(page, Err)?
                };
                let mut contacts = Vec::with_capacity(found.len());
                let (mut last, mut room) = (None, CHUNK_EVENTS_MAX);
                for (at, record, amendments) in found {
                    let passed = record.passages.as_ref().map_or(0, |passed| passed.moments);
                    // The contact does not fit, so it starts the next page.
                    if passed as usize > room && last.is_some() {
                        next = last;
                        break;
                    }
                    let contact = full_record_to_wire(&histories, *record, &amendments, &mut room)?;
                    contacts.push(contact);
                    last = Some(at);
                }
                let is_limited = filter.customer.is_some()
                    || text.is_some()
                    || request.arrived_before_ms.is_some()
                    || request.unreached && request.to_ms.is_none_or(|end| end > now.0);
                let is_wanted = |contact: &Contact| {
                    contact.arrived < filter.arrived_before
                        && (!request.unreached || is_stranded_customer(contact, &lost_connectors))
                        && filter
                            .customer
                            .as_ref()
                            .is_none_or(|names| has_any(&contact.customers(), names))
                        && text.as_ref().is_none_or(|text| text.matches_live(contact))
                };
                let live = (request.live && is_limited).then(|| {
                    matching_live_contacts(
                        board,
                        scope,
                        request.consultations,
                        &histories,
                        is_wanted,
                    )
                });
                let mut live = live.transpose()?.unwrap_or_default();
                if let Some(queue) = queue.filter(|_| request.unreached) {
                    live.retain(|contact| contact.queue == queue.as_str());
                }
                Ok::<_, StorageError>(api::ListRecordsResponse {
                    freshness: None,
                    contacts,
                    encoded_contacts,
                    next,
                    incomplete,
                    deleted_before_ms: deleted.map(|before| before.0),
                    live,
                    has_looked: true,
                    linked_customers: request
                        .customer
                        .iter()
                        .flat_map(|id| i18n::numbers::linked_customer_ids(board, id))
                        .collect(),
                })
            },
        );
        let (freshness, page) = scan.await?;
        let page = page.map_err(pagination::refused)?;
        Ok(api::ListRecordsResponse { freshness: Some(freshness), ..page })
    }
}

/// Encodes a record with its full history and its amendments.
fn full_record_to_wire(
    histories: &HistoryReader<'_>,
    mut record: ContactRecord,
    amendments: &[LoggedRecord],
    budget: &mut usize,
) -> Result<api::RecordedContact, StorageError> {
    histories.complete_history(&mut record, budget)?;
    let mut encoded = Vec::new();
    for logged in amendments {
        let Record::Amendment(amendment) = &logged.record else { continue };
        match &amendment.what {
            Amended::WrappedUp(agent) => append_late_wrap_up(&mut record, agent, logged.timestamp),
            Amended::ServedOnIsland => append_island_service(&mut record, logged.timestamp),
            Amended::Script(progress) => record.script = Some(progress.clone()),
            _ => encoded.push(amendment_to_stored(amendment)),
        }
    }
    Ok(api::RecordedContact {
        amendments: encoded,
        record: Some(contact_record_to_stored(&record)),
    })
}

#[cfg(test)]
mod tests {
    use acd::ids::Seq;
    use acd::record::Amendment;
    use proto::stored::v1 as stored;
    use storage::testing::contact;

    use super::*;
    use crate::api::reads::service::testing::store_of;

    #[test]
    fn ratings_stay_with_their_contact_after_id_reuse() {
        let closed = |seq: u64, arrived: u64| {
            let (seq, arrived) = (Seq(seq), LogTime(arrived));
            Record::Contact(Box::new(ContactRecord { seq, arrived, ..contact(1) }))
        };
        let rated = |score: u8| {
            let what = Amended::Csat(score);
            Record::Amendment(Box::new(Amendment { contact: contact(1).contact, what }))
        };
        // The second contact is also rated before it closes. An id can be reused after five minutes.
        let all = [closed(1, 200_000), rated(10), rated(20), closed(2, 550_000), rated(30)];
        let logged = (1..).zip(all).map(|(index, record)| {
            let timestamp = LogTime(200_000 * index);
            LoggedRecord { index, ordinal: 0, timestamp, record }
        });
        let all: Vec<_> = logged.collect();
        for on_disk in 0..=all.len() {
            let (_dir, store) = store_of(&all[..on_disk]);
            let recent: Vec<_> = all[on_disk..].iter().cloned().map(Arc::new).collect();
            let histories = HistoryReader::new(&store, recent.iter().map(Arc::as_ref));
            let ratings = |at: usize| {
                let Record::Contact(record) = &all[at].record else { panic!("{:?}", all[at]) };
                let amendments = store.view(&recent).amendments(&all[at]).unwrap();
                let (record, mut room) = (ContactRecord::clone(record), CHUNK_EVENTS_MAX);
                let wire_record = full_record_to_wire(&histories, record, &amendments, &mut room);
                let score = |amendment: stored::Amendment| match amendment.what {
                    Some(stored::amendment::What::Csat(score)) => score,
                    other => panic!("{other:?}"),
                };
                wire_record.unwrap().amendments.into_iter().map(score).collect::<Vec<_>>()
            };
            assert_eq!((ratings(0), ratings(3)), (vec![10], vec![20, 30]), "{on_disk} on the disk");
        }
    }

    #[test]
    fn list_reports_retention_cutoff_within_its_period() {
        let day = |days: u64| LogTime(Millis::days(days).0);
        let (now, contacts) = (day(100).plus(Millis::hours(5)), Some(Millis::days(30)));
        let keep = Retention { contacts, ..Retention::default() };
        assert_eq!(deleted_before(day(50), now, keep), Some(day(70)));
        assert_eq!(deleted_before(day(70), now, keep), None);
        assert_eq!(
            deleted_before(LogTime(0), now, keep),
            None,
            "an unbounded query covers whatever is retained"
        );
        assert_eq!(deleted_before(day(50), now, Retention::default()), None);
    }
}
