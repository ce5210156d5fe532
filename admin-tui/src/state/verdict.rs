//! The one-word assessment of the cluster that starts the status line.

use cli::status::LinkRow;
use client::CURRENT_MS_MAX;
use i18n::tr;

use super::model::Model;
use crate::components::theme::Tone;
use crate::data::dashboard::Dashboard;
use crate::data::topology::{Quorum, is_unreachable};

/// The id prefix of the alarm that a node raises while it cannot confirm a quorum.
const NO_QUORUM_ALARM_PREFIX: &str = "no-quorum:";

/// The cluster's condition. If several apply, the first counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Verdict {
    /// No node sends snapshots.
    NoResponse,
    /// The node has no leader, but confirmed a quorum moments ago and still reaches one.
    Election,
    NoQuorum,
    /// The last snapshot is too old to rely on.
    Stale,
    /// The snapshot comes from a site in island mode.
    Island,
    /// A site, node or link is down.
    Degraded,
    /// The number of open critical alarms.
    Critical(usize),
    /// The number of open warnings.
    Warning(usize),
    /// A site is drained or draining.
    Maintenance,
    Healthy,
}

impl Verdict {
    /// Assesses a live snapshot. Only a recently confirmed quorum yields a verdict without a warning.
    pub(crate) fn of(model: &Model, dashboard: &Dashboard) -> Self {
        let (freshness, sites) = (&dashboard.freshness, &dashboard.sites);
        let (critical, warnings) = dashboard.alarm_counts();
        let is_down = dashboard.nodes.iter().any(is_unreachable)
            || dashboard.links.iter().any(LinkRow::is_broken)
            || sites.iter().any(|site| !site.is_serving() && site.drain.is_none());
        match () {
            () if model.outage.is_some() => Self::NoResponse,
            () if !freshness.has_recent_leader() && is_electing(model, dashboard) => Self::Election,
            () if !freshness.has_recent_leader() => Self::NoQuorum,
            () if dashboard.is_stale(model.now) => Self::Stale,
            () if freshness.island => Self::Island,
            () if is_down => Self::Degraded,
            () if critical > 0 => Self::Critical(critical),
            () if warnings > 0 => Self::Warning(warnings),
            () if sites.iter().any(|site| !site.is_serving()) => Self::Maintenance,
            () => Self::Healthy,
        }
    }

    pub(crate) fn tone(self) -> Tone {
        match self {
            Self::NoResponse | Self::NoQuorum | Self::Critical(_) => Tone::Critical,
            Self::Healthy => Tone::Good,
            _ => Tone::Warning,
        }
    }

    pub(crate) fn text(self) -> String {
        match self {
            Self::NoResponse => tr!("console-banner-no-response").into(),
            Self::Election => tr!("console-verdict-election").into(),
            Self::NoQuorum => tr!("console-banner-no-quorum").into(),
            Self::Stale => tr!("console-banner-stale").into(),
            Self::Island => tr!("console-verdict-island").into(),
            Self::Degraded => tr!("console-verdict-degraded").into(),
            Self::Critical(count) => tr!("console-verdict-critical", count),
            Self::Warning(count) => tr!("console-verdict-warnings", count),
            Self::Maintenance => tr!("console-verdict-maintenance").into(),
            Self::Healthy => tr!("console-verdict-healthy").into(),
        }
    }
}

fn is_electing(model: &Model, dashboard: &Dashboard) -> bool {
    let Quorum { available, needed, .. } = Quorum::of(dashboard);
    available >= needed
        && dashboard.freshness.halted.is_none()
        && dashboard.age_ms(model.now).is_some_and(|age| age <= CURRENT_MS_MAX)
        && !dashboard.alarms.iter().any(|alarm| alarm.id.starts_with(NO_QUORUM_ALARM_PREFIX))
}
