//! Temporary changes of a queue's routing.
//!
//! A change rewrites the queue's steps and site policy, and stores the previous ones. When it ends,
//! they are restored only if the queue still has the routing that the change gave it.

use alloc::collections::BTreeMap;
use alloc::string::ToString;
use alloc::vec::Vec;

use proto::stored::v1::{QueueRouting, TemporaryRouting};

use crate::apply::{Outcome, unknown_object};
use crate::codec::stored::{Stored, missing};
use crate::config::queue::check_timeout;
use crate::config::{QueueConfig, SitePolicy, Step};
use crate::ids::{QueueId, Revision, SiteId};
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::time::{LogTime, Millis};

/// Returns `config` with wider routing. With a `helper` queue, its agents also get the contacts that
/// have waited for a quarter of the threshold. Without one, contacts are offered to all sites
/// immediately.
///
/// # Errors
///
/// Fails if the result is invalid, for example because it has too many steps.
pub fn rerouted(config: QueueConfig, helper: Option<&QueueId>) -> Result<QueueConfig, Rejection> {
    let mut config = config.normalise()?;
    let Some(helper) = helper else {
        config.site_policy = SitePolicy::Any;
        config.steps.iter_mut().for_each(|step| step.sites.clear());
        return config.normalise();
    };
    let after = Millis::seconds((config.target.within.0 / 4_000).max(1));
    let first = config.steps.partition_point(|step| step.after < after);
    if config.steps.get(first).is_none_or(|step| step.after > after) {
        let earlier = config.steps[first - 1].clone();
        config.steps.insert(first, Step { after, head_start: Millis::ZERO, ..earlier });
    }
    for step in config.steps[first..].iter_mut().filter(|it| !it.extra_queues.contains(helper)) {
        step.extra_queues.push(helper.clone());
    }
    config.normalise()
}

/// The part of a queue's configuration that a change rewrites.
#[derive(Clone, PartialEq)]
struct Routing {
    steps: Vec<Step>,
    site_policy: SitePolicy,
}

impl Routing {
    fn of(config: &QueueConfig) -> Self {
        Self { steps: config.steps.clone(), site_policy: config.site_policy.clone() }
    }

    fn encode(&self) -> Option<QueueRouting> {
        let (steps, site_policy) = (self.steps.to_stored(), self.site_policy.to_stored());
        Some(QueueRouting { steps, site_policy })
    }

    fn decode(stored: Option<QueueRouting>, at: &'static str) -> Result<Self, Rejection> {
        let QueueRouting { steps, site_policy } = stored.ok_or_else(|| missing(at))?;
        Ok(Self {
            steps: Stored::from_stored(steps, at)?,
            site_policy: Stored::from_stored(site_policy, at)?,
        })
    }

    /// Removes the sites that do not satisfy `exists`. A change can hide a site's last reference,
    /// which lets the site be deleted.
    fn retain_sites(&mut self, exists: impl Fn(&SiteId) -> bool) {
        self.steps.iter_mut().for_each(|step| step.sites.retain(&exists));
        if let SitePolicy::Shares(shares) = &mut self.site_policy {
            shares.retain(|(site, _)| exists(site));
            if shares.is_empty() {
                self.site_policy = SitePolicy::Any;
            }
        }
    }
}

#[derive(Clone)]
struct Change {
    until: LogTime,
    previous: Routing,
    applied: Routing,
}

impl Change {
    fn encode(&self, queue: &QueueId) -> TemporaryRouting {
        TemporaryRouting {
            queue: queue.to_string(),
            until_ms: self.until.0,
            previous: self.previous.encode(),
            applied: self.applied.encode(),
        }
    }
}

/// The temporary routing changes, at most one per queue.
#[derive(Clone, Default)]
pub(super) struct Reroutings {
    by_queue: BTreeMap<QueueId, Change>,
    pub(super) next_expiry: Option<LogTime>,
}

impl Reroutings {
    /// Returns the stored form of each change, by queue.
    pub(super) fn encode(&self) -> impl Iterator<Item = TemporaryRouting> {
        self.by_queue.iter().map(|(queue, change)| change.encode(queue))
    }

    fn insert(&mut self, queue: QueueId, change: Change) {
        self.by_queue.insert(queue, change);
        self.update_expiry();
    }

    pub(super) fn remove(&mut self, queue: &str) {
        self.by_queue.retain(|id, _| id.as_str() != queue);
        self.update_expiry();
    }

    fn update_expiry(&mut self) {
        self.next_expiry = self.by_queue.values().map(|change| change.until).min();
    }
}

impl Centre {
    /// Returns the temporary routing changes that are in effect, by queue.
    pub fn temporary_routings(&self) -> Vec<TemporaryRouting> {
        let queues = self.features.workforce.reroutings.by_queue.keys();
        queues.filter_map(|queue| Some(self.effective_change(queue)?.encode(queue))).collect()
    }

    /// Returns a queue's change, unless its routing has been edited since.
    fn effective_change(&self, queue: &QueueId) -> Option<&Change> {
        let change = self.features.workforce.reroutings.by_queue.get(queue)?;
        let config = &self.queues.by_key(queue.as_str())?.config;
        (change.applied == Routing::of(config)).then_some(change)
    }

    /// Starts a change, or adds to the one in effect. Both then end together.
    pub(super) fn reroute(
        &mut self,
        queue: QueueId,
        helper: Option<&QueueId>,
        duration: Millis,
        expected: Option<Revision>,
    ) -> Outcome {
        check_timeout(duration)?;
        let config = (*self.queues.get(self.find_queue(&queue)?).config).clone();
        let earlier = self.effective_change(&queue).map(|change| change.previous.clone());
        let previous = earlier.unwrap_or_else(|| Routing::of(&config));
        let config = rerouted(config, helper)?;
        let (until, applied) = (self.now().plus(duration), Routing::of(&config));
        let reply = self.put_queue(config, expected)?;
        self.features.workforce.reroutings.insert(queue, Change { until, previous, applied });
        Ok(reply)
    }

    pub(super) fn restore_routing(&mut self, queue: &QueueId) -> Outcome {
        let config = (*self.queues.get(self.find_queue(queue)?).config).clone();
        let unknown = || unknown_object("temporary routing", queue.as_str());
        let mut previous = self.effective_change(queue).ok_or_else(unknown)?.previous.clone();
        previous.retain_sites(|site| self.sites.find(site.as_str()).is_some());
        let Routing { steps, site_policy } = previous;
        let reply = self.put_queue(QueueConfig { steps, site_policy, ..config }, None)?;
        self.features.workforce.reroutings.remove(queue.as_str());
        Ok(reply)
    }

    pub(super) fn expire_reroutings(&mut self) {
        let changes = self.features.workforce.reroutings.by_queue.iter();
        let due = changes.filter(|(_, change)| change.until <= self.now());
        for queue in due.map(|(queue, _)| queue.clone()).collect::<Vec<_>>() {
            // A rejection means that the routing has been edited, and the edit stays.
            if self.restore_routing(&queue).is_err() {
                self.features.workforce.reroutings.remove(queue.as_str());
            }
        }
    }

    /// Validates and restores a snapshot item.
    pub(super) fn load_rerouting(&mut self, stored: TemporaryRouting) -> Result<(), Rejection> {
        let queue = QueueId::new(&stored.queue)?;
        self.find_queue(&queue)?;
        let change = Change {
            until: LogTime::from_stored(stored.until_ms, "TemporaryRouting.until_ms")?,
            previous: Routing::decode(stored.previous, "TemporaryRouting.previous")?,
            applied: Routing::decode(stored.applied, "TemporaryRouting.applied")?,
        };
        self.features.workforce.reroutings.insert(queue, change);
        Ok(())
    }
}
