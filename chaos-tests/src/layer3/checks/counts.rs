//! Checks that the reports neither omit nor invent contacts.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use serde_json::Value;

use super::Guarantee::Counts;
use super::{Checker, TOLERANCE_MS, first_answer_ms, is_in_doubt, is_witnessed};
use crate::layer3::ledger::{Call, Customer, Ending, Line};
use crate::layer3::reports::{has_text, items};

/// The sample dial plan retries a connector that is down after each `MusicOnHold(,1)`.
const DIAL_PLAN_RETRY_MS: u64 = 1_000;

impl Checker<'_> {
    /// Checks that each call or request has one contact, which shows whether it was answered.
    pub(super) fn check_records(&mut self, id: &str, customer: &Customer) {
        let (ledger, contacts) = (self.ledger, self.reports.contacts_of(id));
        let witnessed = |call: &&Call| is_witnessed(ledger, call) && !self.has_left_dial_plan(call);
        let expected = match customer.request {
            Some(it) => {
                let is_kept = |at_ms| !ledger.is_rolled_back(it.sent_ms, at_ms);
                usize::from(it.accepted_ms.is_some_and(is_kept))
                    ..=1 + usize::from(customer.was_parked)
            }
            // An attempt that never reached the carrier has a record too.
            None if customer.is_in_campaign => {
                customer.outbound().filter(witnessed).count()..=usize::MAX
            }
            None => customer.inbound().filter(witnessed).count()..=customer.inbound().count(),
        };
        // A call can also leave a record of its island conversation, of its return after a rescue
        // callback, or of an IVR session that turned out to have survived.
        let is_called_on_line = customer.outbound().next().is_some()
            && customer.inbound().all(|call| call.ending != Ending::Cut)
            && contacts.len() > 1;
        let is_supplement = |record: &Value| {
            has_text(&record["contact"], ".island-")
                || has_text(&record["contact"], ".v2") && is_called_on_line
                || has_text(&record["contact"], ".ivr-")
                    && (record["outcome"] == "discarded" || is_called_on_line)
        };
        self.compare(
            id,
            "contacts",
            contacts.iter().filter(|it| !is_supplement(it)).count(),
            expected,
        );

        let is_closed = contacts.iter().all(|it| it["live"].is_null());
        if is_closed && (customer.request.is_none() || !customer.calls.is_empty()) {
            let answered = contacts.iter().filter(|it| it["answered_ms"].is_u64()).count();
            let (least, most) = self.conversations(id, customer);
            // A rescue continues its contact.
            self.compare(id, "answered contacts", answered, least.min(1)..=most);
        }
    }

    /// Returns whether the caller arrived in an interval that the report marks as unknown, and hung up
    /// before the dial plan's next attempt to reach the restarted connector.
    fn has_left_dial_plan(&self, call: &Call) -> bool {
        call.ending == Ending::Abandoned
            && call.answered_ms.is_none()
            && self.reports.is_unknown(call.site, call.started_ms)
            && self.ledger.faults.iter().any(|it| {
                it.fault.kind.hides_calls()
                    && it.stops(call.site)
                    && it.started_ms <= call.started_ms
                    && first_answer_ms(self.ledger, it)
                        .is_some_and(|resumed_ms| call.ended_ms < resumed_ms + DIAL_PLAN_RETRY_MS)
            })
    }

    /// Returns how many of a customer's calls the product must and may count as answered. A call
    /// can end between the agent's pickup and the first word, or be requeued after it.
    fn conversations(&self, id: &str, customer: &Customer) -> (usize, usize) {
        let ledger = self.ledger;
        let is_certain = |call: &&Call| {
            call.answered_ms.is_some_and(|at_ms| !is_in_doubt(ledger, at_ms))
                && is_witnessed(ledger, call)
        };
        let heard = customer.inbound().filter(|call| call.answered_ms.is_some()).count();
        let pickups = ledger.pickups.iter().filter(|(_, from)| from.contains(id)).count();
        // Agents' phones show the customer's number only for inbound calls.
        let most = heard.max(pickups) + customer.outbound().count();
        (customer.calls.iter().filter(is_certain).count(), most)
    }

    /// Checks the continuity report's statements about one customer.
    pub(super) fn check_listings(&mut self, id: &str, customer: &Customer) {
        for listing in self.reports.listings_of(id) {
            let outcome = listing["outcome"].as_str().unwrap_or_default();
            let has_ending = |ending| customer.inbound().any(|call| call.ending == ending);
            let is_true = match outcome {
                "lost" | "lost-without-number" => !customer.is_served() || has_ending(Ending::Cut),
                "redialled" => customer.inbound().count() > 1,
                "called-back" | "called-despite-island" | "called-while-on-line" => {
                    customer.outbound().next().is_some() || listing["served_ms"].is_null()
                }
                "turned-away" => has_ending(Ending::Disconnected),
                "abandoned" => has_ending(Ending::Abandoned),
                "kept-place" => !has_ending(Ending::Disconnected),
                _ => true,
            };
            if !is_true {
                self.fail(Counts, id, format!("the outcome `{outcome}` contradicts the ledger"));
            }
            let is_near_fault = |call: &Call| {
                self.ledger.is_rolled_back(call.started_ms, call.ended_ms + TOLERANCE_MS)
                    || self.ledger.faults.iter().any(|it| {
                        call.started_ms < it.recovered_ms + TOLERANCE_MS
                            && it.started_ms < call.ended_ms + TOLERANCE_MS
                    })
            };
            if customer.inbound().next().is_some() && !customer.calls.iter().any(is_near_fault) {
                self.fail(Counts, id, "listed as affected, but called outside every fault");
            }
        }
    }

    pub(super) fn check_totals(&mut self) {
        let (ledger, reports) = (self.ledger, self.reports);
        let listed: Vec<_> = reports.affected().map(|it| it["contact"].as_str()).collect();
        let distinct = listed.iter().collect::<BTreeSet<_>>().len();
        let total = reports.continuity["totals"]["contacts"].as_u64().unwrap_or(u64::MAX);
        for count in [listed.len(), total as usize] {
            self.compare("report continuity", "affected contacts", count, distinct..=distinct);
        }

        if reports.closed["incomplete"] == true {
            self.fail(Counts, "report contacts", "still incomplete after the recovery");
        }
        let is_named = |record| ledger.customers.keys().any(|id| has_text(record, id));
        let unnamed = items(&reports.closed["contacts"]).iter().filter(|it| !is_named(it)).count();
        let erased = ledger.customers.values().filter(|it| it.is_erased()).count();
        self.compare("report contacts", "contacts without a customer", unnamed, 0..=erased);

        // Only callers and their rescue callbacks use these queues.
        for (queue, lines) in
            [("support", &[Line::Support, Line::Ivr][..]), ("expert", &[Line::Expert])]
        {
            let callers = ledger.customers.iter();
            let callers =
                callers.filter(|(_, it)| it.calls.iter().any(|it| lines.contains(&it.line)));
            let bounds = callers.map(|(id, customer)| self.conversations(id, customer));
            let (least, most) = bounds.fold((0, 0), |sum, it| (sum.0 + it.0, sum.1 + it.1));
            let rows = items(&reports.queues["rows"]).iter().filter(|row| row["id"] == queue);
            let answered: u64 = rows.filter_map(|row| row["contacts"]["answered"].as_u64()).sum();
            self.compare(queue, "answered calls", answered as usize, least..=most);
        }
    }

    fn compare(&mut self, subject: &str, name: &str, count: usize, ledger: RangeInclusive<usize>) {
        if !ledger.contains(&count) {
            self.fail(Counts, subject, format!("{count} {name} reported; expected {ledger:?}"));
        }
    }
}
