//! Joins handled contacts with their amendments: dispositions and survey answers.
//!
//! Amendments follow a contact's record, or precede it if the customer answers during wrap-up. The
//! records written in a period therefore yield *changes*: a new contact counts +1, and a contact of
//! an earlier period that is amended counts −1 in its old form and +1 in its new one. The changes of
//! consecutive periods add up, and never depend on later records. Daily totals rely on both
//! properties, and so do the batches that bound a scan's memory.

use std::collections::BTreeMap;
use std::ops::{ControlFlow, Range};
use std::sync::Arc;

use acd::channel::Channel;
use acd::ids::{AgentId, ContactId, QueueId, SiteId};
use acd::record::{Amended, Outcome, Record};
use acd::report::Subject;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use storage::StorageError;
use storage::records::{LoggedRecord, PAGE_MAX, RecordQuery, RecordStore, SearchKey};

use super::Sources;
use super::aggregation::visit_all;

/// How long before and after a contact's record its amendments count.
pub(super) const AMENDMENT_WINDOW: Millis = Millis::days(7);
/// How far back the records go that an event can affect. A new contact can take over an answer of
/// one window ago from an earlier contact with the same id. That contact may be another window
/// older, and so may the answer that then counts for it.
pub(super) const LOOKBACK: Millis = Millis(3 * AMENDMENT_WINDOW.0);
/// The number of events in one batch of the join, which takes about 40 MB.
const EVENTS_PER_BATCH: usize = if cfg!(test) { 16 } else { 200_000 };

/// A disposition, and the record that set it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Disposition {
    pub label: Label,
    /// The log index and ordinal of the record.
    pub source: (u64, u32),
}

/// A handled contact, with its amendments so far.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct HandledContact {
    pub closed: LogTime,
    pub channel: Channel,
    queue: QueueId,
    agent: Option<AgentId>,
    site: Option<SiteId>,
    pub disposition: Option<Disposition>,
    pub is_resolved: bool,
    pub csat: Option<u8>,
    pub nps: Option<u8>,
}

impl HandledContact {
    /// Returns the id of the contact's last queue, last agent, or that agent's site.
    pub fn row(&self, subject: Subject) -> Option<&str> {
        match subject {
            Subject::Queue => Some(self.queue.as_str()),
            Subject::Agent => self.agent.as_ref().map(AgentId::as_str),
            Subject::Site => self.site.as_ref().map(SiteId::as_str),
        }
    }
}

/// The part of a record that affects outcomes.
#[derive(Clone)]
struct Event {
    written: LogTime,
    what: Change,
}

#[derive(Clone)]
enum Change {
    /// A contact's record. Answers under its id belong to it from `answers_from` on, since ids can
    /// be reused. `contact` is `None` if reports do not count the contact.
    Closed {
        answers_from: LogTime,
        contact: Option<HandledContact>,
    },
    Concluded {
        disposition: Option<Disposition>,
        resolved: Option<bool>,
    },
    Csat(u8),
    Nps(u8),
}

impl Event {
    fn of(logged: &LoggedRecord) -> Option<(&ContactId, Self)> {
        let written = logged.timestamp;
        let source = (logged.index, logged.ordinal);
        let disposition = |label: &Label| Disposition { label: label.clone(), source };
        let (id, what) = match &logged.record {
            Record::Contact(record) => {
                let is_counted = record.outcome == Outcome::Handled && record.consult_of.is_none();
                let contact = is_counted.then(|| HandledContact {
                    closed: record.closed,
                    channel: record.channel,
                    queue: record.queue.clone(),
                    agent: record.agent.clone(),
                    site: record.agent_site.clone(),
                    disposition: record.disposition.as_ref().map(disposition),
                    is_resolved: record.resolved == Some(true),
                    csat: None,
                    nps: None,
                });
                let answers_from = record.arrived.max(before(written, AMENDMENT_WINDOW));
                (&record.contact, Change::Closed { answers_from, contact })
            }
            Record::Amendment(amendment) => {
                let what = match &amendment.what {
                    Amended::Disposition { disposition: label, resolved } => Change::Concluded {
                        disposition: Some(disposition(label)),
                        resolved: *resolved,
                    },
                    Amended::Resolved(resolved) => {
                        Change::Concluded { disposition: None, resolved: Some(*resolved) }
                    }
                    Amended::Csat(score) => Change::Csat(*score),
                    Amended::Nps(score) => Change::Nps(*score),
                    _ => return None,
                };
                (&amendment.contact, what)
            }
            _ => return None,
        };
        Some((id, Self { written, what }))
    }
}

pub(super) fn before(at: LogTime, time: Millis) -> LogTime {
    LogTime(at.0.saturating_sub(time.0))
}

/// Returns the handled contacts among the events of one contact id, oldest first.
fn resolve(events: &[Event]) -> Vec<HandledContact> {
    let mut contacts = Vec::new();
    // Answers from this time on belong to a later contact.
    let mut taken_from = LogTime(u64::MAX);
    for (at, event) in events.iter().enumerate().rev() {
        let Change::Closed { answers_from, contact } = &event.what else { continue };
        if let Some(mut contact) = contact.clone() {
            let window = *answers_from..contact.closed.plus(AMENDMENT_WINDOW).min(taken_from);
            for answer in events.iter().filter(|answer| window.contains(&answer.written)) {
                match answer.what {
                    Change::Csat(score) => contact.csat = Some(score),
                    Change::Nps(score) => contact.nps = Some(score),
                    _ => {}
                }
            }
            let until = event.written.plus(AMENDMENT_WINDOW);
            for later in events[at + 1..].iter().take_while(|later| later.written < until) {
                match &later.what {
                    Change::Closed { .. } => break,
                    Change::Concluded { disposition, resolved } => {
                        contact.disposition = disposition.clone().or(contact.disposition.take());
                        contact.is_resolved = resolved.unwrap_or(contact.is_resolved);
                    }
                    _ => {}
                }
            }
            contacts.push(contact);
        }
        taken_from = taken_from.min(*answers_from);
    }
    contacts.reverse();
    contacts
}

/// Returns whether the events of one contact id, which are all that were written from `start` on,
/// neither affect nor depend on earlier events.
fn is_self_contained(events: &[Event], start: LogTime) -> bool {
    let mut first_answer = LogTime(u64::MAX);
    let mut has_contact = false;
    let is_contained = events.iter().all(|event| match event.what {
        Change::Closed { answers_from, .. } => {
            let owns_answers = has_contact || answers_from <= first_answer;
            has_contact = true;
            answers_from >= start && owns_answers
        }
        Change::Concluded { .. } => has_contact,
        Change::Csat(_) | Change::Nps(_) => {
            first_answer = first_answer.min(event.written);
            true
        }
    });
    is_contained && has_contact
}

/// A scan of the records written in a period, which reports the changes that they make.
pub(super) struct OutcomeScan<'a, F> {
    records: &'a RecordStore,
    /// The in-memory records of each contact id.
    recent: BTreeMap<&'a ContactId, Vec<&'a LoggedRecord>>,
    /// Receives each change: a contact, and +1 or −1.
    on_change: F,
    batch: Vec<(ContactId, Event)>,
    /// The time and log position of the batch's first record.
    first: (LogTime, (u64, u32)),
    /// The batch has all events from this time on.
    complete_from: LogTime,
    summary: ScanSummary,
}

/// What an [`OutcomeScan`] has read.
#[derive(Clone, Copy)]
pub(super) struct ScanSummary {
    /// The time of the oldest record on which the changes depend.
    pub since: LogTime,
    /// Whether no corrupt record was skipped.
    pub is_complete: bool,
}

impl<'a, F: FnMut(&HandledContact, i64)> OutcomeScan<'a, F> {
    /// Starts a scan of the records written from `start` on.
    pub fn new(
        records: &'a RecordStore,
        recent: &'a [Arc<LoggedRecord>],
        start: LogTime,
        on_change: F,
    ) -> Self {
        let mut by_id: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for logged in recent.iter().map(Arc::as_ref) {
            if let Some((id, _)) = Event::of(logged) {
                by_id.entry(id).or_default().push(logged);
            }
        }
        Self {
            records,
            recent: by_id,
            on_change,
            batch: Vec::new(),
            first: (start, (0, 0)),
            complete_from: start,
            summary: ScanSummary { since: start, is_complete: true },
        }
    }

    /// Adds the next record in log order.
    pub fn add(&mut self, logged: &LoggedRecord) -> Result<(), StorageError> {
        let Some((id, event)) = Event::of(logged) else { return Ok(()) };
        if self.batch.is_empty() {
            self.first = (logged.timestamp, (logged.index, logged.ordinal));
        }
        self.batch.push((id.clone(), event));
        if self.batch.len() >= EVENTS_PER_BATCH {
            self.join_batch()?;
            self.complete_from = logged.timestamp.plus(Millis(1));
        }
        Ok(())
    }

    pub fn finish(mut self) -> Result<ScanSummary, StorageError> {
        self.join_batch()?;
        Ok(self.summary)
    }

    fn join_batch(&mut self) -> Result<(), StorageError> {
        let mut batch = std::mem::take(&mut self.batch);
        // The sort is stable, so each id's events stay in log order.
        batch.sort_by(|(a, _), (b, _)| a.cmp(b));
        let (mut batch, mut events) = (batch.into_iter().peekable(), Vec::new());
        while let Some((id, event)) = batch.next() {
            events.clear();
            events.push(event);
            while let Some((_, event)) = batch.next_if(|(next, _)| *next == id) {
                events.push(event);
            }
            let mut old = Vec::new();
            if !is_self_contained(&events, self.complete_from) {
                let earlier = self.earlier_events(&id)?;
                old = resolve(&earlier);
                events.splice(..0, earlier);
            }
            for (at, new) in resolve(&events).iter().enumerate() {
                match old.get(at) {
                    Some(old) if old == new => continue,
                    Some(old) => (self.on_change)(old, -1),
                    None => {}
                }
                (self.on_change)(new, 1);
            }
        }
        Ok(())
    }

    /// Looks up the events of a contact id that precede the batch.
    fn earlier_events(&mut self, id: &ContactId) -> Result<Vec<Event>, StorageError> {
        let (first_time, first_position) = self.first;
        let (from, to) = (before(first_time, LOOKBACK), first_time.plus(Millis(1)));
        let mut events = BTreeMap::new();
        let mut add = |logged: &LoggedRecord| {
            let position = (logged.index, logged.ordinal);
            if position < first_position && logged.timestamp >= from {
                events.extend(Event::of(logged).map(|(_, event)| (position, event)));
            }
        };
        self.recent.get(id).into_iter().flatten().copied().for_each(&mut add);
        let by = SearchKey::Contact(id.clone());
        let mut query = RecordQuery { by, from, to, limit: PAGE_MAX, after: None };
        loop {
            let (page, is_undamaged) = self.records.find_skipping_corrupt(&query)?;
            self.summary.is_complete &= is_undamaged;
            page.records.iter().for_each(&mut add);
            query.after = page.next;
            if query.after.is_none() {
                break;
            }
        }
        let events: Vec<_> = events.into_values().collect();
        if let Some(oldest) = events.first() {
            self.summary.since = self.summary.since.min(oldest.written);
        }
        Ok(events)
    }
}

/// Returns the period whose records affect the contacts that closed in `time`.
pub(super) fn written_for(sources: &Sources<'_>, time: &Range<LogTime>) -> Range<LogTime> {
    time.start..sources.totals.round_up(time.end.plus(AMENDMENT_WINDOW))
}

/// Reports the changes that the records of the periods `written` make to the contacts that closed
/// in `time`. Returns whether the records are complete.
pub(super) fn scan_outcomes(
    sources: &Sources<'_>,
    written: Vec<Range<LogTime>>,
    time: &Range<LogTime>,
    mut on_change: impl FnMut(&HandledContact, i64),
) -> Result<bool, StorageError> {
    let Sources { records, recent, is_wanted, .. } = *sources;
    let mut is_complete = true;
    for written in written {
        let mut scan = OutcomeScan::new(records, recent, written.start, |contact, sign| {
            if time.contains(&contact.closed) {
                on_change(contact, sign);
            }
        });
        let mut added = Ok(());
        is_complete &= visit_all(records, recent, written, |logged| {
            added = scan.add(logged);
            match added.is_ok() && is_wanted() {
                true => ControlFlow::Continue(()),
                false => ControlFlow::Break(()),
            }
        })?;
        added?;
        is_complete &= scan.finish()?.is_complete;
    }
    Ok(is_complete)
}
