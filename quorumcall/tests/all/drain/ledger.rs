//! Independent model of a draining site, built from watch events.

use std::collections::{BTreeMap, BTreeSet};

use acd::event::{ContactEvent, Event, SiteState};

/// The contacts that the agents of a draining site are still handling.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RemainingWork {
    /// Number of contacts that are offered or connecting.
    pub offered: u64,
    /// Number of contacts that are connected to an agent.
    pub talking: u64,
}

/// An independent model of a draining site's state and remaining work, built from watch events.
pub struct Ledger {
    site: &'static str,
    /// Contacts assigned to the site's agents, and whether each is connected.
    assigned: BTreeMap<String, bool>,
    /// The site's remaining work, keyed by the log index at which it changed.
    remaining: BTreeMap<u64, RemainingWork>,
    /// Site state changes, with their log indexes.
    pub states: Vec<(u64, SiteState)>,
    /// Leader changes, with their log indexes.
    pub leaders: Vec<(u64, u64)>,
    /// Offers that were made to the site's agents while the site should have received none, with
    /// their log indexes.
    pub wrong_offers: Vec<(u64, String)>,
    /// Number of offers to the site's agents since the site last became eligible for offers.
    pub offers: u64,
    /// IDs of the contacts that have been enqueued and not yet closed.
    pub live: BTreeSet<String>,
    /// IDs of the contacts that have been closed.
    pub closed: BTreeSet<String>,
    /// Index of the last log entry recorded in the ledger.
    pub last_index: u64,
}

impl Ledger {
    /// Creates a ledger for an active site without contacts.
    pub fn new(site: &'static str) -> Self {
        Self {
            site,
            assigned: BTreeMap::new(),
            remaining: BTreeMap::new(),
            states: vec![(0, SiteState::Active)],
            leaders: Vec::new(),
            wrong_offers: Vec::new(),
            offers: 0,
            live: BTreeSet::new(),
            closed: BTreeSet::new(),
            last_index: 0,
        }
    }

    /// Records the events of one log entry.
    pub fn record_entry(&mut self, index: u64, events: &[Event]) {
        for event in events {
            match event {
                Event::Site { site, state } if site.as_str() == self.site => {
                    self.states.push((index, *state));
                    self.offers = 0;
                }
                Event::TermStarted { leader, .. } => self.leaders.push((index, leader.0)),
                Event::Contact { contact, what } => self.contact(index, contact.as_str(), what),
                _ => {}
            }
        }
        let talking = self.assigned.values().filter(|is_connected| **is_connected).count() as u64;
        let offered = self.assigned.len() as u64 - talking;
        self.remaining.insert(index, RemainingWork { offered, talking });
        self.last_index = index;
    }

    fn contact(&mut self, index: u64, contact: &str, what: &ContactEvent) {
        let id = contact.to_owned();
        match what {
            ContactEvent::Enqueued { .. } => {
                self.live.insert(id);
            }
            ContactEvent::Offered { site, .. } if site.as_str() == self.site => {
                self.offers += 1;
                if self.state() != SiteState::Active {
                    self.wrong_offers.push((index, id.clone()));
                }
                self.assigned.insert(id, false);
            }
            ContactEvent::OfferEnded { .. } => {
                self.assigned.remove(contact);
            }
            ContactEvent::Connected { .. } => {
                if let Some(is_connected) = self.assigned.get_mut(contact) {
                    *is_connected = true;
                }
            }
            ContactEvent::Closed(_) => {
                self.assigned.remove(contact);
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

    /// Returns the log index at which the site first entered `state`, ignoring its initial state.
    pub fn first_index_in(&self, state: SiteState) -> Option<u64> {
        self.states.iter().skip(1).find(|(_, other)| *other == state).map(|(index, _)| *index)
    }

    /// Returns the site's remaining work as of log index `index`, or `None` if the ledger has not
    /// reached that index.
    pub fn remaining_at(&self, index: u64) -> Option<RemainingWork> {
        let remaining = self.remaining.range(..=index).next_back().map(|(_, left)| *left);
        // Entries without events are not delivered, so only a later entry confirms them.
        remaining.filter(|_| self.last_index >= index)
    }

    /// Returns the work that the site's agents currently have left.
    pub fn left(&self) -> RemainingWork {
        self.remaining.last_key_value().map(|(_, left)| *left).unwrap_or_default()
    }
}
