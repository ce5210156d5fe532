//! The centre's numbering plans and allowed prefixes, as a gateway last read them.

use std::collections::BTreeMap;

use acd::codec::number_plan_from_stored;
use acd::config::{AllowedPrefixes, NumberPlan};
use proto::api::v1::get_rules_response::Numbers;
use tokio::sync::watch;

#[derive(Debug, Default, PartialEq, Eq)]
struct Numbering {
    /// By site id. The plan under the empty id applies to sites without their own.
    plans: BTreeMap<String, NumberPlan>,
    allowed: AllowedPrefixes,
}

/// The centre's numbering settings. Clones share them.
#[derive(Clone, Debug, Default)]
pub struct CentreNumbering(watch::Sender<Numbering>);

impl CentreNumbering {
    /// Replaces the settings with those of a `GetRules` response.
    pub fn update(&self, plans: Vec<Numbers>, allowed_prefixes: Vec<String>) {
        // A later release may have values that this one cannot parse.
        let plans = plans.into_iter().filter_map(|of| {
            Some((of.site.unwrap_or_default(), number_plan_from_stored(of.plan?).ok()?))
        });
        let allowed = AllowedPrefixes::new(allowed_prefixes).unwrap_or_default();
        self.0.send_replace(Numbering { plans: plans.collect(), allowed });
    }

    /// Returns the plan that applies at `site`.
    pub fn plan_at(&self, site: &str) -> Option<NumberPlan> {
        let plans = &self.0.borrow().plans;
        plans.get(site).or_else(|| plans.get("")).cloned()
    }

    /// Returns the default plan and those of all sites.
    pub fn plans(&self) -> Vec<NumberPlan> {
        self.0.borrow().plans.values().cloned().collect()
    }

    pub(super) fn allowed_prefixes(&self) -> AllowedPrefixes {
        self.0.borrow().allowed.clone()
    }
}

impl PartialEq for CentreNumbering {
    fn eq(&self, other: &Self) -> bool {
        *self.0.borrow() == *other.0.borrow()
    }
}

impl Eq for CentreNumbering {}
