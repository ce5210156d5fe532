//! J8: when a lost site's callers are rescued, none is lost or called back twice, whether the site
//! was dead or an island. Callbacks go to interrupted conversations first, then in queue order.

use std::collections::{BTreeMap, BTreeSet};

use acd::Centre;
use acd::channel::Channel;
use acd::contact::{Contact, Stage};
use acd::event::{ContactEvent, Event, OverflowCause};
use acd::ids::{AgentId, ContactId};
use acd::record::Outcome;

use super::{Findings, Verdict};
use crate::history::AppliedEntry;

/// Collects what happens to the callers of lost sites (invariant J8).
#[derive(Debug, Default)]
pub struct Rescues {
    /// The calls that were disconnected with their PBX.
    dropped: BTreeSet<ContactId>,
    /// How often the customer of each rescue callback was dialled.
    attempts: BTreeMap<ContactId, u32>,
    /// The outcome in each record of a contact.
    outcomes: BTreeMap<ContactId, Vec<Outcome>>,
    /// The history of each dropped call that has closed, for failure messages.
    histories: BTreeMap<ContactId, String>,
    /// A description of each callback that was offered out of order, and its log index.
    out_of_order: Vec<(String, u64)>,
}

/// Returns a rescue callback of the same queue that should have been offered to `agent` instead of
/// `offered`. Assumes that the contacts of a queue have the same skill requirements.
///
/// `centre` also reflects the entry's `later` events, such as the rescue of a second site.
fn overtaken<'a>(
    centre: &'a Centre,
    offered: &Contact,
    agent: &AgentId,
    later: &[Event],
) -> Option<&'a Contact> {
    let is_rescue = |it: &Contact| it.callback().rescued && it.waits_as() == Channel::Callback;
    // A conversation may return to its own agent out of turn.
    if !is_rescue(offered) || offered.interrupted_agent() == Some(agent) {
        return None;
    }
    let rank = |it: &Contact| (it.interrupted_agent().is_none(), it.place());
    let is_queued_later = |it: &Contact| {
        later.iter().any(|event| {
        matches!(event, Event::Contact { contact, what: ContactEvent::Queued { .. } } if *contact == it.id)
    })
    };
    centre.tables().contacts().find(|other| {
        is_rescue(other)
            && (other.queue, other.stage) == (offered.queue, Stage::Queued)
            && !other.excludes(agent, centre.now())
            && rank(other) < rank(offered)
            && !is_queued_later(other)
    })
}

impl Rescues {
    /// Records that a call was disconnected with its PBX, so that its customer must be recovered.
    pub fn record_dropped(&mut self, contact: ContactId) {
        // A rescue that was cancelled in an earlier outage is not a rescue from this one.
        if self.attempts.get(&contact) == Some(&0) {
            self.attempts.remove(&contact);
        }
        self.dropped.insert(contact);
    }

    /// Exempts a dropped call if its site returned before the rescue began.
    pub fn exempt_unless_rescued(&mut self, contact: &ContactId) {
        if !self.attempts.contains_key(contact) && !self.outcomes.contains_key(contact) {
            self.dropped.remove(contact);
        }
    }

    /// Records an entry of the cluster's log. `centre` is the state after that entry.
    pub fn record_entry(&mut self, entry: &AppliedEntry, centre: &Centre) {
        for (at, event) in entry.events.iter().enumerate() {
            let Event::Contact { contact, what } = event else { continue };
            match what {
                ContactEvent::BecameCallback { cause: Some(OverflowCause::SiteLost) } => {
                    self.attempts.entry(contact.clone()).or_default();
                }
                ContactEvent::Offered { agent, .. } => {
                    let offered = centre.contact(contact);
                    if let Some(other) =
                        offered.and_then(|it| overtaken(centre, it, agent, &entry.events[at..]))
                    {
                        let what = format!("{contact} was offered to {agent} before {}", other.id);
                        self.out_of_order.push((what, entry.index));
                    }
                }
                ContactEvent::Accepted { .. } => {
                    let callback = centre.contact(contact).map(|it| it.callback());
                    if callback.is_some_and(|it| it.rescued && !it.on_the_line) {
                        *self.attempts.entry(contact.clone()).or_default() += 1;
                    }
                }
                ContactEvent::Closed(record) => {
                    self.outcomes.entry(contact.clone()).or_default().push(record.outcome);
                    if self.dropped.contains(contact) {
                        self.histories.insert(contact.clone(), format!("; {:?}", record.way));
                    }
                }
                _ => {}
            }
        }
    }

    /// Returns how many callers were recovered in each way, by name.
    pub fn counts(&self) -> [(&'static str, u64); 4] {
        let called = |is_dropped: bool| {
            let all = self.attempts.iter().filter(|(_, attempts)| **attempts > 0);
            all.filter(|(id, _)| self.dropped.contains(*id) == is_dropped).count()
        };
        let redialled = self.outcomes.values().filter(|all| all[0] == Outcome::Redialled).count();
        let is_cancelled =
            |(id, attempts): &(&ContactId, &u32)| **attempts == 0 && !self.dropped.contains(*id);
        [
            ("called_back_from_dead_site", called(true)),
            ("called_back_from_island", called(false)),
            ("rescue_cancelled", self.attempts.iter().filter(is_cancelled).count()),
            ("redialled", redialled),
        ]
        .map(|(name, count)| (name, count as u64))
    }

    /// Evaluates J8 for a finished run.
    pub fn verdict(&self) -> Verdict {
        let mut findings = Findings::default();
        for id in self.dropped.iter().chain(self.attempts.keys()) {
            let outcomes = self.outcomes.get(id).map_or(&[][..], Vec::as_slice);
            let attempts = self.attempts.get(id).copied().unwrap_or(0);
            let is_recovered = attempts > 0 || outcomes == [Outcome::Redialled];
            // The result of a callback is unknown if its own connector is lost too.
            let lost = |outcome: &Outcome| *outcome == Outcome::LostIngress && attempts == 0;
            let why = match outcomes {
                _ if attempts > 1 => format!("was called back {attempts} times"),
                [outcome] if lost(outcome) || self.dropped.contains(id) && !is_recovered => {
                    format!("was lost: it closed as {outcome:?} after {attempts} callbacks")
                }
                [_] => continue,
                _ => format!("has {} records", outcomes.len()),
            };
            let history = self.histories.get(id).map_or("", String::as_str);
            findings.at(|| format!("{id} {why}{history}"), || "the end of the run".into());
        }
        for (what, index) in &self.out_of_order {
            findings.at(|| what.clone(), || format!("entry {index}"));
        }
        findings.verdict()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cancelled_rescue_does_not_count_for_a_later_outage() {
        let id = ContactId::new("c-1").unwrap();
        let mut rescues = Rescues::default();
        rescues.attempts.insert(id.clone(), 0);
        rescues.record_dropped(id.clone());
        rescues.exempt_unless_rescued(&id);
        rescues.outcomes.insert(id, vec![Outcome::Handled]);
        assert!(rescues.verdict().holds());
    }

    #[test]
    fn dropped_caller_must_redial_or_be_called_once() {
        let verdict = |attempts: u32, outcomes: &[Outcome]| {
            let id = ContactId::new("c-1").unwrap();
            let mut rescues = Rescues::default();
            rescues.record_dropped(id.clone());
            rescues.attempts.insert(id.clone(), attempts);
            rescues.outcomes.insert(id, outcomes.to_vec());
            rescues.verdict().holds()
        };
        assert!(verdict(1, &[Outcome::Handled]) && verdict(0, &[Outcome::Redialled]));
        assert!(!verdict(2, &[Outcome::Handled]), "called twice");
        assert!(!verdict(0, &[Outcome::Orphaned]), "never called");
        assert!(!verdict(1, &[]), "never closed");
        assert!(!verdict(1, &[Outcome::Handled, Outcome::Handled]), "closed twice");
    }
}
