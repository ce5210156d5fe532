//! Reports the health of each queue's CRM.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use super::CrmRules;
use crate::service_health::{FailureKind, ServiceHandle, ServiceKind, ServiceRegistry};

/// The kind and description of a failed lookup.
pub(super) type LookupFailure = (FailureKind, String);

pub(super) struct CrmHealth {
    registry: ServiceRegistry,
    /// The services by queue id.
    handles: Mutex<BTreeMap<String, ServiceHandle>>,
}

impl CrmHealth {
    pub fn new(registry: ServiceRegistry) -> Self {
        Self { registry, handles: Mutex::default() }
    }

    /// Registers the queues that have a lookup, and unregisters all others.
    pub fn update_queues(&self, rules: &CrmRules) {
        let queues = rules.iter().filter(|(_, rules)| rules.look_up.is_some());
        let handles: BTreeMap<_, _> = queues
            .map(|(queue, _)| (queue.clone(), self.registry.register(ServiceKind::Crm, queue)))
            .collect();
        *self.handles.lock().unwrap_or_else(PoisonError::into_inner) = handles;
    }

    /// Reports a lookup, which succeeded if there is no `failure`.
    pub fn report(&self, queue: &str, failure: Option<&LookupFailure>) {
        let handles = self.handles.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(handle) = handles.get(queue) else { return };
        match failure {
            Some((kind, why)) => handle.report_failure(*kind, why),
            None => handle.report_success(),
        }
    }

    pub fn is_failing(&self, queue: &str) -> bool {
        matches!(self.registry.last_outcome(ServiceKind::Crm, queue), Some(Err(_)))
    }
}
