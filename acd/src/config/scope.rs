//! Scopes: the part of the contact centre that a principal may view and manage.
//!
//! Scopes are additive, and an empty scope is unrestricted:
//!
//! | entry | grants |
//! |---|---|
//! | queue | the queue, its contacts and the agents who serve it |
//! | team | the team's agents and their current contacts |
//! | site | agents with that home site and their current contacts; for reading, also the contacts that the site counts |
//!
//! Divisions in Genesys Cloud and groups in Zendesk are additive in the same way. A queue includes
//! its agents, like Asterisk's `queue show`, because a queue's supervisor must see who could take
//! its callers. It does not include those agents' contacts from other queues, which may be another
//! company's customers.
//!
//! An agent's home site counts, not the login site: when a site fails, its agents work through
//! another site, and that is when their supervisor needs them most. Agents temporarily lent to
//! other queues or sites also remain in the scope of those they will return to.

use alloc::vec::Vec;

use crate::collections::digest::Digest;
use crate::config::agent::check_unique;
use crate::config::limit;
use crate::ids::{QueueId, SiteId, TeamId};
use crate::limits::SCOPE_NAMES_MAX;
use crate::rejection::Rejection;
use crate::roles::Roles;

/// The teams, queues and sites that a principal may view and manage. An empty scope is
/// unrestricted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scope {
    /// The teams in scope, sorted by id and unique.
    pub teams: Vec<TeamId>,
    /// The queues in scope, sorted by id and unique. Deleted queues stay listed, because removing
    /// the last entry would make the scope unrestricted.
    pub queues: Vec<QueueId>,
    /// The sites in scope, sorted by id and unique.
    pub sites: Vec<SiteId>,
}

/// A restriction of some of a user's roles to certain teams, queues and sites.
#[derive(Clone, Debug, PartialEq, Eq)]
#[doc(alias = "RoleScope")]
pub struct RoleLimit {
    /// The roles to which the scope applies.
    pub roles: Roles,
    /// The scope to which `roles` are restricted.
    pub scope: Scope,
}

impl Scope {
    /// Returns `true` if the scope is unrestricted.
    #[doc(alias = "is_unrestricted")]
    pub fn is_everything(&self) -> bool {
        self.teams.is_empty() && self.queues.is_empty() && self.sites.is_empty()
    }

    /// Sorts the team, queue and site lists into canonical order.
    ///
    /// # Errors
    ///
    /// Fails if a list is too long or contains a duplicate.
    pub fn normalise(mut self) -> Result<Self, Rejection> {
        self.teams.sort();
        self.queues.sort();
        self.sites.sort();
        limit("teams of a limit", self.teams.len(), SCOPE_NAMES_MAX)?;
        limit("queues of a limit", self.queues.len(), SCOPE_NAMES_MAX)?;
        limit("sites of a limit", self.sites.len(), SCOPE_NAMES_MAX)?;
        check_unique("team", self.teams.iter().map(TeamId::as_str))?;
        check_unique("queue", self.queues.iter().map(QueueId::as_str))?;
        check_unique("site", self.sites.iter().map(SiteId::as_str))?;
        Ok(self)
    }

    /// Adds the teams, queues and sites of `other` to this scope.
    pub(crate) fn include(&mut self, other: &Self) {
        let Self { teams, queues, sites } = other;
        merge_sorted(&mut self.teams, teams);
        merge_sorted(&mut self.queues, queues);
        merge_sorted(&mut self.sites, sites);
    }

    /// Returns the total number of teams, queues and sites in the scope.
    pub(crate) fn entry_count(&self) -> usize {
        self.teams.len() + self.queues.len() + self.sites.len()
    }

    /// Returns whether `queue` is in scope.
    pub fn has_queue(&self, queue: &QueueId) -> bool {
        self.is_everything() || self.queues.binary_search(queue).is_ok()
    }

    /// Returns whether the statistics of `site` are in scope.
    pub fn has_site(&self, site: &SiteId) -> bool {
        self.is_everything() || self.sites.binary_search(site).is_ok()
    }

    pub(crate) fn digest(&self, out: &mut Digest) {
        let Self { teams, queues, sites } = self;
        out.list(teams.iter(), |out, team| {
            out.str(team.as_str());
        });
        out.list(queues.iter(), |out, queue| {
            out.str(queue.as_str());
        });
        out.list(sites.iter(), |out, site| {
            out.str(site.as_str());
        });
    }
}

/// Merges `additional` into `ids`, keeping the list sorted and unique.
fn merge_sorted<T: Clone + Ord>(ids: &mut Vec<T>, additional: &[T]) {
    ids.extend_from_slice(additional);
    ids.sort();
    ids.dedup();
}
