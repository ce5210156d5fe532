//! The plan of a drill.

use super::agent::in_range;
use super::phone::PhoneNumber;
use super::queue::check_timeout;
use crate::ids::{QueueId, SiteId};
use crate::rejection::Rejection;
use crate::text::Label;
use crate::time::Millis;
use crate::{level, limits};

/// The failure that a drill rehearses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Scenario {
    /// Loss of a site, whose nodes stop serving clients and peers.
    SiteLoss {
        /// The site to isolate.
        site: SiteId,
    },
    /// Loss of a site's PBX, whose dial plan rejects new calls so that the carrier fails over.
    /// The site's agents receive no contacts from other sites. Nodes and calls in progress are
    /// unaffected.
    PbxLoss {
        /// The site of the PBX.
        site: SiteId,
    },
    /// Failure of the link between two sites, whose nodes drop each other's traffic.
    LinkLoss {
        /// The site at one end of the link.
        site: SiteId,
        /// The site at the other end.
        other: SiteId,
    },
}

impl Scenario {
    /// Returns the scenario's name on the command line and in `centre.toml`.
    pub fn name(&self) -> &'static str {
        match self {
            Self::SiteLoss { .. } => "site-loss",
            Self::PbxLoss { .. } => "pbx-loss",
            Self::LinkLoss { .. } => "link-loss",
        }
    }

    /// Returns the drilled site, or the first end of the link.
    pub fn site(&self) -> &SiteId {
        let (Self::SiteLoss { site } | Self::PbxLoss { site } | Self::LinkLoss { site, .. }) = self;
        site
    }

    /// Returns the second end of the link, or `None` for other scenarios.
    pub fn other(&self) -> Option<&SiteId> {
        match self {
            Self::LinkLoss { other, .. } => Some(other),
            Self::SiteLoss { .. } | Self::PbxLoss { .. } => None,
        }
    }

    /// Returns the drilled site, or both ends of the link.
    pub fn sites(&self) -> impl Iterator<Item = &SiteId> {
        [self.site()].into_iter().chain(self.other())
    }

    /// Returns the sites whose nodes the drill fences, and that may therefore be declared lost.
    pub fn fenced_sites(&self) -> impl Iterator<Item = &SiteId> {
        self.sites().filter(|_| !matches!(self, Self::PbxLoss { .. }))
    }

    /// Returns whether `site` is among the [fenced sites](Self::fenced_sites).
    pub fn is_fenced(&self, site: &str) -> bool {
        self.fenced_sites().any(|fenced| fenced.as_str() == site)
    }
}

/// A synthetic call that a connector places during a drill's failure phase. The drill fails unless
/// an agent answers the call in that phase.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TestCall {
    /// The queue to call.
    pub queue: QueueId,
    /// The number to dial through the carrier, or `None` to enter the queue directly.
    pub number: Option<PhoneNumber>,
}

impl TestCall {
    /// The contact attribute that marks a test call. Its value is the drill's id.
    pub const ATTRIBUTE: &'static str = "drill";
}

/// Conditions that abort a drill. A drill always aborts if another voter or site becomes
/// unreachable.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StopRule {
    /// Abort the drill if any contact waits in a queue for longer than this.
    pub longest_wait: Option<Millis>,
    /// Abort the drill if the service level since its start falls below this percentage, once at
    /// least [`limits::DRILL_JUDGED_MIN`] contacts have finished waiting.
    pub service_level: Option<u8>,
}

/// The parameters of a failover drill: the failure to simulate, its duration and the conditions
/// that abort it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrillPlan {
    /// The failure to rehearse.
    pub scenario: Scenario,
    /// The duration of the simulated failure, from [`limits::DRILL_MIN`] to [`limits::DRILL_MAX`].
    pub duration: Millis,
    /// The drill's objective, as free text for its report.
    pub objective: Option<Label>,
    /// Conditions that abort the drill.
    pub stop: StopRule,
    /// Whether to run the drill even if the remaining sites would be overloaded.
    pub overload: bool,
    /// A synthetic call that must be answered during the failure.
    pub test_call: Option<TestCall>,
}

impl DrillPlan {
    /// Returns the drilled site, or the first end of the link.
    pub fn site(&self) -> &SiteId {
        self.scenario.site()
    }

    /// Returns the lowest feature level that supports this plan.
    pub(crate) fn since(&self) -> u32 {
        match (&self.scenario, &self.test_call) {
            (Scenario::SiteLoss { .. }, None) => level::DRILLS,
            _ => level::DRILL_SCHEDULES,
        }
    }

    /// Checks that the drill's duration and stop conditions are within their allowed ranges, and
    /// that the scenario is valid with or without `island` mode.
    pub(crate) fn check(&self, island: bool) -> Result<(), Rejection> {
        if self.scenario.other() == Some(self.site()) {
            return Err(Rejection::InvalidConfig { what: "a link connects two different sites" });
        }
        if island && !matches!(self.scenario, Scenario::SiteLoss { .. }) {
            let what = "only a site-loss drill can rehearse island mode";
            return Err(Rejection::InvalidConfig { what });
        }
        // An island has no drill state, so it could not record the answer.
        if island && self.test_call.is_some() {
            let what = "an island drill cannot place a test call";
            return Err(Rejection::InvalidConfig { what });
        }
        let (min, max) = (limits::DRILL_MIN.0, limits::DRILL_MAX.0);
        let value = self.duration.0;
        if !(min..=max).contains(&value) {
            return Err(Rejection::OutOfRange { what: "ms of a drill", value, min, max });
        }
        let StopRule { longest_wait, service_level } = self.stop;
        longest_wait.map(check_timeout).transpose()?;
        let percent = service_level.map(u32::from);
        percent.map(|n| in_range("percent of a service level", n, 1, 100)).transpose()?;
        Ok(())
    }
}
