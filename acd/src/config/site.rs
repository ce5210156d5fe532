//! Configuration of a site.

use super::agent::in_range;
use super::queue::check_duration;
use crate::ids::SiteId;
use crate::rejection::Rejection;
use crate::text::Label;
use crate::time::Millis;

/// How a lost site returns to service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReturnMode {
    /// The site returns to service automatically once it has been healthy and caught up for this
    /// long.
    After(Millis),
    /// An operator returns the site to service manually.
    ByHand,
}

/// Configuration of a site.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SiteConfig {
    /// The site's id, by which agents, nodes and contacts refer to it.
    pub id: SiteId,
    /// The site's display name.
    pub name: Label,
    /// How the site returns to service after a loss.
    pub return_mode: ReturnMode,
    /// How strongly this site is preferred for hosting the Raft leader, from 0 (only as a last
    /// resort) to 100 (first choice).
    pub leader_priority: u8,
}

impl SiteConfig {
    /// Creates a site configuration with the defaults: a leader priority of 50, and automatic
    /// return to service 30 s after recovering from a loss.
    pub fn new(id: SiteId, name: Label) -> Self {
        let return_mode = ReturnMode::After(Millis::seconds(30));
        Self { id, name, return_mode, leader_priority: 50 }
    }

    /// Checks that the site's leader priority and its delay before returning to service are in
    /// range.
    pub fn normalise(self) -> Result<Self, Rejection> {
        if let ReturnMode::After(duration) = self.return_mode {
            check_duration(duration)?;
        }
        in_range("leader priority", u32::from(self.leader_priority), 0, 100)?;
        Ok(self)
    }
}
