//! J7, liveness: once the network stops changing, every site connects a waiting caller to an
//! eligible local agent in time.
//!
//! Each simulated site places probe calls to a queue that only one local, always available agent
//! serves. A site is exempt only while it is drained, or neither reaches a quorum nor may start an
//! island.

use std::collections::BTreeSet;
use std::ops::Range;

use acd::ids::SiteId;

use super::{Findings, Verdict};

/// Maximum time, in milliseconds, that a probe call may wait while the network is stable and no
/// node restarts.
pub const PROBE_WAIT_MS_MAX: u64 = 15_000;

/// Observations for checking that every site connects waiting callers once the network is stable
/// (invariant J7). Times are virtual, in milliseconds.
#[derive(Debug, Default)]
pub struct Liveness {
    changes: Vec<u64>,
    exemptions: Vec<(SiteId, u64)>,
    waits: Vec<(SiteId, Range<u64>)>,
}

impl Liveness {
    /// Records that a link failed or healed, or that a node stopped or started.
    pub fn record_change(&mut self, time: u64) {
        self.changes.push(time);
    }

    /// Records that the invariant does not apply to `site` at `time`, which restarts the bound for
    /// that site only.
    pub fn record_exemption(&mut self, site: &SiteId, time: u64) {
        self.exemptions.push((site.clone(), time));
    }

    /// Records a probe call's wait, from dialling until it was connected or the run ended.
    pub fn record_wait(&mut self, site: &SiteId, wait: Range<u64>) {
        self.waits.push((site.clone(), wait));
    }

    /// Returns whether every site connected its probe calls in time once the network was stable
    /// (invariant J7).
    pub fn verdict(self) -> Verdict {
        if self.waits.is_empty() {
            return Verdict::Unknown { why: "no probe call was placed".into() };
        }
        let mut findings = Findings::default();
        for (site, wait) in &self.waits {
            let exemptions = self.exemptions.iter().filter(|(exempt, _)| exempt == site);
            let restarts = self.changes.iter().chain(exemptions.map(|(_, at)| at));
            let restarts: BTreeSet<u64> =
                restarts.copied().filter(|at| wait.contains(at)).collect();
            let mut from = wait.start;
            for until in restarts.into_iter().chain([wait.end]) {
                if until - from > PROBE_WAIT_MS_MAX {
                    let why = || format!("a caller at {site} waited beside an available agent");
                    findings.at(why, || format!("virtual time {from} to {until} ms"));
                }
                from = until;
            }
        }
        findings.verdict()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_time_without_changes_counts_towards_the_bound() {
        let verdict = |changes: &[u64]| {
            let mut liveness = Liveness::default();
            liveness.record_wait(&SiteId::new("kyiv").unwrap(), 1_000..31_000);
            changes.iter().for_each(|at| liveness.record_change(*at));
            liveness.verdict().label()
        };
        assert_eq!(verdict(&[16_000]), "true");
        assert_eq!(verdict(&[0, 40_000]), "false");
        assert_eq!(verdict(&[15_999]), "false", "too long after the last change");
        assert_eq!(verdict(&[16_001]), "false", "too long before the next change");
        assert_eq!(Liveness::default().verdict().label(), "unknown");
    }

    #[test]
    fn exemption_applies_to_one_site() {
        let verdict = |exempt: &str| {
            let mut liveness = Liveness::default();
            liveness.record_wait(&SiteId::new("kyiv").unwrap(), 1_000..31_000);
            liveness.record_exemption(&SiteId::new(exempt).unwrap(), 16_000);
            liveness.verdict().label()
        };
        assert_eq!([verdict("kyiv"), verdict("lviv")], ["true", "false"]);
    }
}
