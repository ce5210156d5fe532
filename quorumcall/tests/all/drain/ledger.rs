//! Independent model of a draining site, built from watch events.

use std::collections::{BTreeMap, BTreeSet};

use acd::event::{ContactEvent, Event, SiteState};

/// Work held by the site's agents.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Left {
    /// Contacts that are offered or connecting.
    pub offered: u64,
    /// Connected contacts.
    pub talking: u64,
}

/// Independent record of a site's state and work.
pub struct Ledger {
    city: &'static str,
    /// Contacts assigned to the site's agents, and whether each is connected.
    there: BTreeMap<String, bool>,
    /// Remaining work, keyed by the log index at which it changed.
    left: BTreeMap<u64, Left>,
    /// Site state changes, with their log indexes.
    pub states: Vec<(u64, SiteState)>,
    /// Leader changes, with their log indexes.
    pub leaders: Vec<(u64, u64)>,
    /// Offers made to the site's agents while the site was to receive none.
    pub wrong_offers: Vec<(u64, String)>,
    /// Number of offers to the site's agents since the site last became eligible for offers.
    pub offers: u64,
    /// Live contacts.
    pub live: BTreeSet<String>,
    /// Closed contacts.
    pub closed: BTreeSet<String>,
    /// Index of the last entry seen.
    pub last: u64,
}

impl Ledger {
    /// Creates a ledger for an active site without contacts.
    pub fn new(city: &'static str) -> Self {
        Self {
            city,
            there: BTreeMap::new(),
            left: BTreeMap::new(),
            states: vec![(0, SiteState::Active)],
            leaders: Vec::new(),
            wrong_offers: Vec::new(),
            offers: 0,
            live: BTreeSet::new(),
            closed: BTreeSet::new(),
            last: 0,
        }
    }

    /// Records the events of one log entry.
    pub fn note(&mut self, index: u64, events: &[Event]) {
        for event in events {
            match event {
                Event::Site { site, state } if site.as_str() == self.city => {
                    self.states.push((index, *state));
                    self.offers = 0;
                }
                Event::TermStarted { leader, .. } => self.leaders.push((index, leader.0)),
                Event::Contact { contact, what } => self.contact(index, contact.as_str(), what),
                _ => {}
            }
        }
        let talking = self.there.values().filter(|talks| **talks).count() as u64;
        let offered = self.there.len() as u64 - talking;
        self.left.insert(index, Left { offered, talking });
        self.last = index;
    }

    fn contact(&mut self, index: u64, contact: &str, what: &ContactEvent) {
        let id = contact.to_owned();
        match what {
            ContactEvent::Enqueued { .. } => {
                self.live.insert(id);
            }
            ContactEvent::Offered { site, .. } if site.as_str() == self.city => {
                self.offers += 1;
                if self.state() != SiteState::Active {
                    self.wrong_offers.push((index, id.clone()));
                }
                self.there.insert(id, false);
            }
            ContactEvent::OfferEnded { .. } => {
                self.there.remove(contact);
            }
            ContactEvent::Connected { .. } => {
                if let Some(talks) = self.there.get_mut(contact) {
                    *talks = true;
                }
            }
            ContactEvent::Closed(_) => {
                self.there.remove(contact);
                self.live.remove(contact);
                self.closed.insert(id);
            }
            _ => {}
        }
    }

    /// Returns the current site state.
    pub fn state(&self) -> SiteState {
        self.states.last().expect("an initial state exists").1
    }

    /// Returns the index at which the site first entered `state` after leaving service.
    pub fn since(&self, state: SiteState) -> Option<u64> {
        self.states.iter().skip(1).find(|(_, other)| *other == state).map(|(index, _)| *index)
    }

    /// Returns the remaining work at `index`, or `None` if the ledger has not reached that index.
    pub fn left_at(&self, index: u64) -> Option<Left> {
        let known = self.left.range(..=index).next_back().map(|(_, left)| *left);
        // Entries without events are not delivered, so only a later entry confirms them.
        known.filter(|_| self.last >= index)
    }

    /// Returns the current remaining work.
    pub fn left(&self) -> Left {
        self.left.last_key_value().map(|(_, left)| *left).unwrap_or_default()
    }
}
