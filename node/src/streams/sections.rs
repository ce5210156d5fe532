//! Session sections: the parts of an agent's desktop state that features contribute.
//!
//! A section is one protobuf message per agent, computed from the replicated state. A desktop
//! receives it when the session opens and whenever it changes. The node recomputes a section only
//! when the feature reports that it may have changed, so routing does not pay for sections.

use std::hash::{DefaultHasher, Hasher};

use acd::Centre;
use acd::agent::Agent;
use acd::event::Event;
use acd::ids::AgentId;
use proto::api::v1::desktop_event::Section;

/// A feature's declaration of a session section.
#[derive(Clone, Copy)]
pub struct SessionSection {
    /// The name under which clients look up the section.
    pub name: &'static str,
    /// Encodes an agent's section. An empty result means that there is nothing to show.
    pub encode: fn(&Centre, &Agent) -> Vec<u8>,
    /// Returns a counter whose every increment makes the node recompute the sections of all its
    /// sessions. Called after each log entry: keep it O(1).
    pub revision: fn(&Centre) -> u64,
    /// Returns the agent whose section an event may have changed. Called for each event: keep it
    /// O(1).
    pub affected_agent: fn(&Event) -> Option<AgentId>,
    /// Whether the section is also recomputed when the agent's offers, contacts or conversations
    /// change. Routing pays for such a section, so `encode` must be fast.
    pub follows_work: bool,
}

/// The sections to recompute.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum StaleSections {
    All,
    /// Those with [`SessionSection::follows_work`].
    Work,
}

/// The sections last sent to one desktop. Only their hashes are kept, so that a session's memory
/// does not depend on their size.
pub(super) struct SentSections(Vec<u64>);

impl SentSections {
    /// Returns the record for a new session, and the sections for its opening message.
    pub(super) fn open(
        sections: &[SessionSection],
        centre: &Centre,
        agent: &Agent,
    ) -> (Self, Vec<Section>) {
        let mut sent = Self(vec![hash(&[]); sections.len()]);
        let initial = sent.take_changes(sections, StaleSections::All, centre, agent);
        (sent, initial)
    }

    /// Returns the sections that differ from those last sent, and records them as sent.
    pub(super) fn take_changes(
        &mut self,
        sections: &[SessionSection],
        stale: StaleSections,
        centre: &Centre,
        agent: &Agent,
    ) -> Vec<Section> {
        let mut changes = Vec::new();
        for (section, sent) in sections.iter().zip(&mut self.0) {
            if stale == StaleSections::Work && !section.follows_work {
                continue;
            }
            let value = (section.encode)(centre, agent);
            let current = hash(&value);
            if std::mem::replace(sent, current) != current {
                changes.push(Section { name: section.name.into(), value: value.into() });
            }
        }
        changes
    }
}

fn hash(value: &[u8]) -> u64 {
    let mut hasher = DefaultHasher::new();
    hasher.write(value);
    hasher.finish()
}
