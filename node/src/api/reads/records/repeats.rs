//! Drill-down for repeat contacts and first-contact resolution ([`acd::report::Repeats`]).
//!
//! Each closed contact costs one or two index lookups by customer.

use std::collections::BTreeSet;
use std::ops::Range;

use acd::channel::Channel;
use acd::ids::QueueId;
use acd::record::{ContactRecord, Record};
use acd::report::QueueVisit;
use acd::time::{LogTime, Millis};
use storage::StorageError;
use storage::records::LoggedRecord;

use super::customers::CustomerLookup;

/// How a contact counts in a queue's repeat-contact statistics.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RepeatKind {
    /// A repeat contact: the same customer was already answered in this queue within the repeat
    /// window.
    Repeat,
    /// The customer's first answered contact, whose repeat window has elapsed.
    FirstContact,
    /// A first contact that was not followed by a repeat.
    Resolved,
    /// A first contact whose repeat window has not yet elapsed.
    Undecided,
    /// An answered contact whose customer cannot be identified.
    UnknownCustomer,
}

pub(crate) struct RepeatFilter<'a> {
    /// Looks up the other contacts of the same customer.
    pub customers: CustomerLookup<'a>,
    /// The queue to consider, or `None` for all queues.
    pub queue: Option<&'a QueueId>,
    /// The channel to consider, or `None` for all channels.
    pub channel: Option<Channel>,
    pub kind: RepeatKind,
    /// The window within which another contact counts as a repeat.
    pub window: Millis,
    pub now: LogTime,
}

impl RepeatFilter<'_> {
    /// Returns whether a contact has the wanted repeat-contact classification in any of its queues.
    pub fn matches(
        &self,
        logged: &LoggedRecord,
        contact: &ContactRecord,
    ) -> Result<bool, StorageError> {
        let Some(occurrence) = QueueVisit::of(contact) else { return Ok(false) };
        let is_answered = contact.answered.is_some();
        let Some(customer) = contact.customer() else {
            return Ok(self.kind == RepeatKind::UnknownCustomer && is_answered);
        };
        let is_over = contact.closed.plus(self.window) <= self.now;
        let may_be = match self.kind {
            RepeatKind::Repeat => true,
            RepeatKind::FirstContact | RepeatKind::Resolved => is_answered && is_over,
            RepeatKind::Undecided => is_answered && !is_over,
            RepeatKind::UnknownCustomer => false,
        };
        if !may_be {
            return Ok(false);
        }
        let mut queues: BTreeSet<_> = contact.queues().into_iter().collect();
        queues.retain(|queue| self.queue.is_none_or(|only| only == *queue));
        let at = (logged.index, logged.ordinal);
        let before = LogTime(logged.timestamp.0.saturating_sub(self.window.0))
            ..logged.timestamp.plus(Millis(1));
        let was_there =
            self.queues_with_other_contact(&customer, before, &queues, |other, of_other| {
                (other.index, other.ordinal) < at && occurrence.repeats(of_other, self.window)
            })?;
        if self.kind == RepeatKind::Repeat {
            return Ok(!was_there.is_empty());
        }
        queues.retain(|queue| !was_there.contains(queue));
        if self.kind == RepeatKind::Resolved && !queues.is_empty() {
            let after = logged.timestamp..logged.timestamp.plus(self.window).plus(Millis(1));
            let comes_again =
                self.queues_with_other_contact(&customer, after, &queues, |other, of_other| {
                    (other.index, other.ordinal) > at && of_other.repeats(occurrence, self.window)
                })?;
            queues.retain(|queue| !comes_again.contains(queue));
        }
        Ok(!queues.is_empty())
    }

    /// Returns the queues among `candidates` in which the customer has another contact that
    /// satisfies `predicate`.
    fn queues_with_other_contact(
        &self,
        customer: &str,
        time: Range<LogTime>,
        candidates: &BTreeSet<&QueueId>,
        predicate: impl Fn(&LoggedRecord, QueueVisit) -> bool,
    ) -> Result<BTreeSet<QueueId>, StorageError> {
        let mut found = BTreeSet::new();
        self.customers.any(customer, time, |other| {
            if let Record::Contact(contact) = &other.record
                && self.channel.is_none_or(|channel| contact.channel == channel)
                && QueueVisit::of(contact).is_some_and(|occurrence| predicate(other, occurrence))
            {
                let queues =
                    contact.queues().into_iter().filter(|queue| candidates.contains(queue));
                found.extend(queues.cloned());
            }
            Ok(found.len() == candidates.len())
        })?;
        Ok(found)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use acd::text::Attributes;
    use storage::testing::contact;

    use super::*;
    use crate::api::reads::service::testing::store_of;

    #[test]
    fn repeats_are_found_on_disk_and_in_memory() {
        let day = |days: u64| LogTime(Millis::days(days).0);
        let contact_record = |index: u64, days: u64, from: &str, queue: &str, is_answered: bool| {
            let record = ContactRecord {
                queue: QueueId::new(queue).unwrap(),
                answered: is_answered.then(|| day(days)),
                closed: day(days),
                attributes: match from {
                    "" => Attributes::default(),
                    from => Attributes::default().with_prepended("from", from).unwrap(),
                },
                ..contact(index)
            };
            let record = Record::Contact(Box::new(record));
            LoggedRecord { index, ordinal: 0, timestamp: day(days), record }
        };
        let (one, other) = ("+380441111111", "+380442222222");
        let all = [
            contact_record(1, 10, one, "billing", false),
            contact_record(2, 11, one, "billing", true),
            contact_record(3, 12, one, "sales", true),
            contact_record(4, 12, other, "billing", true),
            contact_record(5, 17, one, "billing", false),
            contact_record(6, 25, one, "billing", true),
            contact_record(7, 26, "", "billing", true),
        ];
        for on_disk in 0..=all.len() {
            let (_dir, store) = store_of(&all[..on_disk]);
            let recent: Vec<_> = all[on_disk..].iter().cloned().map(Arc::new).collect();
            for (kind, expected) in [
                (RepeatKind::Repeat, &[5][..]),
                (RepeatKind::FirstContact, &[2, 3, 4]),
                (RepeatKind::Resolved, &[3, 4]),
                (RepeatKind::Undecided, &[6]),
                (RepeatKind::UnknownCustomer, &[7]),
            ] {
                let (window, now) = (Millis::days(7), day(30));
                let customers = CustomerLookup::new(&store, &recent);
                let (queue, channel) = (None, None);
                let filter = RepeatFilter { customers, queue, channel, kind, window, now };
                let found = all.iter().filter(|logged| match &logged.record {
                    Record::Contact(contact) => filter.matches(logged, contact).unwrap(),
                    _ => false,
                });
                let found: Vec<_> = found.map(|logged| logged.index).collect();
                assert_eq!(found, expected, "{kind:?}, {on_disk} on the disk");
            }
        }
    }
}
