//! The clients' ledger of acknowledged contacts, closed contacts and offers.
//!
//! It is built only from messages to ingresses and desktops, so it can show independently whether
//! the cluster lost a contact or offered one to two agents.
//!
//! **Double offer**: an agent holds an offer from the first to the last log index at which a client
//! observed it, whether the desktop through an event or response, or the ingress through an event.
//! Two offers of one contact with different tokens must not overlap. A session that takes over an
//! offer keeps its token, so that counts as one offer. A stale offer on a partitioned desktop does
//! not count, because every command with its token is rejected.
//!
//! **Lost**: acknowledged, not closed, and unknown to the cluster at the end.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use proto::stored::v1::Outcome;
use tokio::time::Instant;

/// Retention of closed contacts, longer than any message about them can be in flight. At 10
/// contacts a second, this is 1,200 contacts of about 300 bytes.
const CLOSED_RETENTION: Duration = Duration::from_secs(120);
/// Interval at which expired contacts are removed.
const PRUNE_INTERVAL: Duration = Duration::from_secs(5);
/// Maximum offers kept per contact. The oldest are dropped first.
const OFFERS_KEPT: usize = 32;

/// An offer held by an agent over an inclusive range of log indices.
#[derive(Clone, Copy, Debug)]
struct HeldOffer {
    token: u64,
    first: u64,
    last: u64,
}

impl HeldOffer {
    /// Returns whether two offers were held simultaneously. Sharing only an endpoint does not
    /// count, since one offer may end before the other begins within a log entry.
    fn overlaps(&self, other: &Self) -> bool {
        let (from, to) = (self.first.max(other.first), self.last.min(other.last));
        let is_within = |had: &Self| had.first < from && from < had.last;
        from < to || (from == to && (is_within(self) || is_within(other)))
    }
}

/// When and how a contact closed.
#[derive(Clone, Copy, Debug)]
struct Closed {
    at: Instant,
    /// `None` if the outcome was missed.
    outcome: Option<Outcome>,
}

#[derive(Clone, Debug, Default)]
struct Entry {
    /// The site of the contact's media.
    site: String,
    acknowledged: bool,
    answered: bool,
    /// Whether the contact is ringing at an agent.
    rings: bool,
    closed: Option<Closed>,
    had: Vec<HeldOffer>,
    twice: bool,
}

#[derive(Debug)]
struct LedgerState {
    contacts: BTreeMap<String, Entry>,
    tidied: Instant,
    /// Counts for contacts that are no longer retained.
    past: Counts,
    twice: BTreeSet<String>,
}

/// Contact counts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// Acknowledged, whether enqueued or rejected.
    pub offered: u64,
    /// Offered and answered.
    pub answered: u64,
    /// Offered and abandoned before being answered.
    pub abandoned: u64,
    /// Offered, but neither answered nor closed.
    pub waiting: u64,
    pub talking: u64,
    /// Closed unanswered for another reason: rejected, or waited too long.
    pub ended_otherwise: u64,
    /// Held by two agents at once.
    pub double_offered: u64,
}

#[derive(Debug)]
pub struct Ledger {
    book: Mutex<LedgerState>,
}

impl Default for Ledger {
    fn default() -> Self {
        let (contacts, past) = (BTreeMap::new(), Counts::default());
        let tidied = Instant::now();
        Self { book: Mutex::new(LedgerState { contacts, tidied, past, twice: BTreeSet::new() }) }
    }
}

impl Ledger {
    fn book(&self) -> MutexGuard<'_, LedgerState> {
        // Ignore poisoning: the data is consistent after every statement.
        self.book.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records a new customer with media at `site`, before the contact is enqueued.
    pub fn comes(&self, contact: &str, site: &str) {
        let mut book = self.book();
        book.prune();
        book.contacts.entry(contact.to_owned()).or_default().site = site.to_owned();
    }

    /// Records that the cluster acknowledged the contact.
    pub fn acknowledged(&self, contact: &str) {
        self.book().change(contact, |entry| entry.acknowledged = true);
    }

    /// Records that the enqueue was rejected or its outcome is unknown, so no guarantee applies.
    pub fn mark_unacknowledged(&self, contact: &str) {
        let mut book = self.book();
        if book.contacts.get(contact).is_some_and(|entry| !entry.acknowledged) {
            book.contacts.remove(contact);
        }
    }

    /// Records whether the contact is ringing at an agent.
    pub fn rings(&self, contact: &str, rings: bool) {
        self.book().change(contact, |entry| entry.rings = rings);
    }

    /// Records that the ingress saw the contact answered.
    pub fn answered(&self, contact: &str) {
        self.book().change(contact, |entry| entry.answered = true);
    }

    /// Records that the ingress saw the contact close. `outcome` is `None` if it was missed.
    pub fn closed(&self, contact: &str, outcome: Option<Outcome>) {
        self.book().change(contact, |entry| {
            // Closing implies that the contact was enqueued, even if the acknowledgement is late or
            // lost.
            entry.acknowledged = true;
            let closed = entry.closed.get_or_insert(Closed { at: Instant::now(), outcome });
            closed.outcome = closed.outcome.or(outcome);
        });
    }

    /// Records that an agent holds the contact under `token` at `index`. Index 0 denotes a
    /// different log and is ignored.
    pub fn had(&self, contact: &str, token: u64, index: u64) {
        if index == 0 {
            return;
        }
        let mut book = self.book();
        let Some(entry) = book.contacts.get_mut(contact) else { return };
        if entry.have(token, index) {
            entry.twice = true;
            book.twice.insert(contact.to_owned());
        }
    }

    /// Returns the site of a contact's media.
    pub fn site(&self, contact: &str) -> Option<String> {
        self.book().contacts.get(contact).map(|entry| entry.site.clone())
    }

    /// Returns the current counts.
    pub fn counts(&self) -> Counts {
        let book = self.book();
        let mut counts = Counts { double_offered: book.twice.len() as u64, ..book.past };
        book.contacts.values().for_each(|entry| counts.add(entry));
        counts
    }

    /// Returns the number of customers at matching sites who are not with an agent, including
    /// unacknowledged ones.
    pub fn in_line(&self, is_of: impl Fn(&str) -> bool) -> usize {
        let book = self.book();
        let waits = |entry: &&Entry| {
            !entry.answered && !entry.rings && entry.closed.is_none() && is_of(&entry.site)
        };
        book.contacts.values().filter(waits).count()
    }

    /// Returns the contacts that two agents held at once.
    pub fn twice(&self) -> Vec<String> {
        self.book().twice.iter().cloned().collect()
    }

    /// Returns the acknowledged, unclosed contacts, which the cluster must still know.
    pub fn open(&self) -> Vec<String> {
        let book = self.book();
        let open = book.contacts.iter().filter(|(_, e)| e.acknowledged && e.closed.is_none());
        open.map(|(contact, _)| contact.clone()).collect()
    }
}

impl LedgerState {
    fn change(&mut self, contact: &str, change: impl FnOnce(&mut Entry)) {
        if let Some(entry) = self.contacts.get_mut(contact) {
            change(entry);
        }
    }

    fn prune(&mut self) {
        if self.tidied.elapsed() < PRUNE_INTERVAL {
            return;
        }
        self.tidied = Instant::now();
        let past = &mut self.past;
        self.contacts.retain(|_, entry| {
            let stays = entry.closed.is_none_or(|closed| closed.at.elapsed() < CLOSED_RETENTION);
            if !stays {
                past.add(entry);
            }
            stays
        });
    }
}

impl Entry {
    /// Records an offer. Returns `true` if this is the contact's first double offer.
    fn have(&mut self, token: u64, index: u64) -> bool {
        let at = self.had.iter().position(|had| had.token == token).unwrap_or_else(|| {
            if self.had.len() == OFFERS_KEPT {
                self.had.remove(0);
            }
            self.had.push(HeldOffer { token, first: index, last: index });
            self.had.len() - 1
        });
        let had = &mut self.had[at];
        (had.first, had.last) = (had.first.min(index), had.last.max(index));
        let had = *had;
        let mut others = self.had.iter().filter(|other| other.token != token);
        !self.twice && others.any(|other| other.overlaps(&had))
    }
}

impl Counts {
    fn add(&mut self, entry: &Entry) {
        let Entry { acknowledged: true, answered, closed, .. } = entry else { return };
        self.offered += 1;
        let count = match (answered, closed) {
            (true, Some(_)) => &mut self.answered,
            (true, None) => {
                self.talking += 1;
                &mut self.answered
            }
            (false, None) => &mut self.waiting,
            (false, Some(Closed { outcome: Some(Outcome::Abandoned), .. })) => &mut self.abandoned,
            (false, Some(_)) => &mut self.ended_otherwise,
        };
        *count += 1;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with(contacts: &[&str]) -> Ledger {
        let ledger = Ledger::default();
        for contact in contacts {
            ledger.comes(contact, "kyiv");
            ledger.acknowledged(contact);
        }
        ledger
    }

    #[tokio::test]
    async fn consecutive_offers_are_not_double() {
        let ledger = with(&["a"]);
        ledger.had("a", 1, 10);
        ledger.had("a", 1, 11);
        ledger.had("a", 2, 12);
        ledger.had("a", 2, 15);
        // A late message about the first offer.
        ledger.had("a", 1, 11);
        // An offer made and withdrawn in the same entry that makes the next one.
        ledger.had("a", 3, 16);
        ledger.had("a", 4, 16);
        ledger.had("a", 4, 17);
        ledger.had("a", 5, 17);
        assert_eq!(ledger.counts().double_offered, 0);
    }

    #[tokio::test]
    async fn overlapping_offers_are_double() {
        let ledger = with(&["a", "b"]);
        ledger.had("a", 1, 10);
        ledger.had("a", 2, 12);
        assert_eq!(
            ledger.counts().double_offered,
            0,
            "the first offer was not reported as still held"
        );
        ledger.had("a", 1, 13);
        assert_eq!(ledger.counts().double_offered, 1);
        ledger.had("b", 3, 20);
        ledger.had("b", 3, 25);
        ledger.had("b", 4, 22);
        assert_eq!(ledger.twice(), ["a", "b"]);
        ledger.had("a", 1, 14);
        assert_eq!(ledger.counts().double_offered, 2, "each double offer counts once");
    }

    #[tokio::test]
    async fn session_takeover_is_same_offer() {
        let ledger = with(&["a"]);
        ledger.had("a", 1, 10); // On one node …
        ledger.had("a", 1, 30); // … then on another after a new login.
        ledger.had("a", 1, 20); // The first session's message arrives late.
        assert_eq!(ledger.counts().double_offered, 0);
    }

    #[tokio::test]
    async fn offer_to_vanished_agent_is_not_double() {
        let ledger = with(&["a"]);
        ledger.had("a", 1, 10); // The site then dies without reporting.
        ledger.had("a", 2, 90);
        ledger.had("a", 2, 95);
        assert_eq!(ledger.counts().double_offered, 0);
    }

    #[tokio::test]
    async fn partitioned_site_has_own_queue_and_log() {
        let ledger = with(&["a", "b"]);
        ledger.comes("c", "lviv");
        let in_line = |city: &str| ledger.in_line(|site| site == city);
        assert_eq!((in_line("kyiv"), in_line("lviv")), (2, 1));
        ledger.had("a", 1, 10);
        ledger.had("a", 2, 0);
        ledger.had("a", 1, 20);
        ledger.had("a", 2, 30); // The site is back.
        ledger.had("a", 2, 40);
        assert_eq!(ledger.counts().double_offered, 0);
    }

    #[tokio::test]
    async fn acknowledged_contact_is_open_until_closed() {
        let ledger = with(&["waits", "talks", "served", "left", "turned-away", "left-too"]);
        // The close is seen before the outcome.
        ledger.closed("left-too", None);
        ledger.closed("left-too", Some(Outcome::Abandoned));
        ledger.comes("on-its-way", "kyiv");
        ledger.comes("refused", "kyiv");
        ledger.mark_unacknowledged("refused");
        for contact in ["talks", "served"] {
            ledger.answered(contact);
        }
        ledger.closed("served", Some(Outcome::Handled));
        ledger.closed("served", Some(Outcome::Handled));
        ledger.closed("left", Some(Outcome::Abandoned));
        ledger.closed("turned-away", None);
        assert_eq!(ledger.open(), ["talks", "waits"]);
        let expected = Counts {
            offered: 6,
            answered: 2,
            abandoned: 2,
            waiting: 1,
            talking: 1,
            ended_otherwise: 1,
            double_offered: 0,
        };
        assert_eq!(ledger.counts(), expected);
    }

    #[tokio::test(start_paused = true)]
    async fn closed_contacts_are_counted_and_expire() {
        let ledger = with(&["a"]);
        ledger.closed("a", Some(Outcome::Abandoned));
        tokio::time::advance(CLOSED_RETENTION + PRUNE_INTERVAL).await;
        ledger.comes("b", "kyiv");
        assert_eq!(ledger.site("a"), None);
        assert_eq!(ledger.counts().abandoned, 1);
    }
}
