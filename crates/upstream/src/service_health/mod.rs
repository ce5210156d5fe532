//! The state of the external services that a gateway uses.
//!
//! Each component registers its services and reports the outcome of every use. The gateway sends
//! the debounced states to the cluster, whose leader raises the alarms.

mod redact;
mod tracker;

use std::collections::BTreeMap;
use std::fmt::Display;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

use acd::features::service_health::limits::NAME_BYTES_MAX;
pub use acd::features::service_health::{ServiceKind, ServiceState};
use tokio::time::Instant;

use self::tracker::StateTracker;

/// The reason why a use of a service failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum FailureKind {
    /// Name resolution, the connection or TLS failed.
    Unreachable,
    Timeout,
    Credentials,
    /// A rate limit or quota is exhausted.
    Throttled,
    /// Any other error response, or an invalid response.
    Rejected,
}

impl FailureKind {
    /// Classifies an unsuccessful HTTP status.
    pub fn from_http_status(status: u16) -> Self {
        match status {
            401 | 403 | 407 => Self::Credentials,
            402 | 429 => Self::Throttled,
            408 | 504 => Self::Timeout,
            _ => Self::Rejected,
        }
    }

    fn state(self) -> ServiceState {
        match self {
            Self::Unreachable => ServiceState::Unreachable,
            Self::Timeout => ServiceState::Timeout,
            Self::Credentials => ServiceState::Credentials,
            Self::Throttled => ServiceState::Throttled,
            Self::Rejected => ServiceState::Rejected,
        }
    }
}

/// The current state of one service.
#[derive(Clone, Debug)]
pub struct ServiceSnapshot {
    pub kind: ServiceKind,
    pub name: String,
    pub state: ServiceState,
    /// How long the state has lasted.
    pub age: Duration,
    pub last_error: Option<String>,
    pub backlog: Option<u64>,
}

#[derive(Debug)]
struct ServiceEntry {
    tracker: StateTracker,
    last_error: Option<String>,
    backlog: Option<u64>,
}

type ServiceEntries = BTreeMap<(ServiceKind, String), Weak<Mutex<ServiceEntry>>>;

/// The services of one gateway process. Clones share them, and are equal.
#[derive(Clone, Debug, Default)]
pub struct ServiceRegistry(Arc<Mutex<ServiceEntries>>);

impl PartialEq for ServiceRegistry {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl Eq for ServiceRegistry {}

impl ServiceRegistry {
    /// Returns the handle of a service, which is listed until its last handle is dropped. A new
    /// service is [unknown](ServiceState::Unknown).
    pub fn register(&self, kind: ServiceKind, name: &str) -> ServiceHandle {
        let mut entries = lock(&self.0);
        entries.retain(|_, entry| entry.strong_count() > 0);
        let slot = entries.entry((kind, to_service_name(name))).or_default();
        let entry = slot.upgrade().unwrap_or_else(|| {
            let tracker = StateTracker::new(Instant::now());
            Arc::new(Mutex::new(ServiceEntry { tracker, last_error: None, backlog: None }))
        });
        *slot = Arc::downgrade(&entry);
        ServiceHandle(entry)
    }

    /// Returns the outcome of a service's latest use, or `None` if it is unused or unregistered.
    pub fn last_outcome(&self, kind: ServiceKind, name: &str) -> Option<Result<(), FailureKind>> {
        self.find(kind, name)?.last_outcome()
    }

    /// Returns a service's backlog, if it is known.
    pub fn backlog(&self, kind: ServiceKind, name: &str) -> Option<u64> {
        self.find(kind, name).and_then(|handle| lock(&handle.0).backlog)
    }

    /// Returns the debounced state of every service.
    pub fn snapshot(&self) -> Vec<ServiceSnapshot> {
        let (entries, now) = (lock(&self.0), Instant::now());
        let snapshots = entries.iter().filter_map(|((kind, name), entry)| {
            let entry = entry.upgrade()?;
            let mut entry = lock(&entry);
            let (state, since) = entry.tracker.advance(now);
            Some(ServiceSnapshot {
                kind: *kind,
                name: name.clone(),
                state,
                age: now - since,
                last_error: entry.last_error.clone(),
                backlog: entry.backlog,
            })
        });
        snapshots.collect()
    }

    fn find(&self, kind: ServiceKind, name: &str) -> Option<ServiceHandle> {
        lock(&self.0).get(&(kind, to_service_name(name)))?.upgrade().map(ServiceHandle)
    }
}

/// Receives the outcomes of one service's uses. Clones share the state.
#[derive(Clone, Debug)]
pub struct ServiceHandle(Arc<Mutex<ServiceEntry>>);

impl ServiceHandle {
    /// Reports that the service worked. Rejecting one bad item, such as an unknown recipient,
    /// counts as working.
    pub fn report_success(&self) {
        lock(&self.0).tracker.record(Ok(()), Instant::now());
    }

    /// Reports a failed use. Viewers can read `error`, so it should hold neither secrets nor
    /// customer data; whatever resembles them is masked.
    pub fn report_failure(&self, kind: FailureKind, error: impl Display) {
        let error = redact::redact(&error.to_string());
        let mut entry = lock(&self.0);
        entry.tracker.record(Err(kind), Instant::now());
        entry.last_error = Some(error).filter(|error| !error.is_empty());
    }

    /// Sets the number of items that wait for the service.
    pub fn set_backlog(&self, backlog: u64) {
        lock(&self.0).backlog = Some(backlog);
    }

    /// Returns the outcome of the latest use, or `None` if there was none.
    pub fn last_outcome(&self) -> Option<Result<(), FailureKind>> {
        lock(&self.0).tracker.last_outcome()
    }

    /// Ends the debouncing of the latest failure, because no retry will follow. Returns `false` if
    /// the latest use did not fail.
    pub fn confirm_failure(&self) -> bool {
        lock(&self.0).tracker.confirm_failure(Instant::now())
    }
}

/// Converts any text into a name that the cluster accepts.
fn to_service_name(name: &str) -> String {
    let name = if name.is_empty() { "_" } else { name };
    name.chars().map(|c| if c.is_ascii_graphic() { c } else { '_' }).take(NAME_BYTES_MAX).collect()
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    // Poisoning is harmless: the next outcome corrects an interrupted update.
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use acd::features::service_health::ServiceName;

    use super::*;

    #[test]
    fn service_is_listed_while_a_handle_lives() {
        let registry = ServiceRegistry::default();
        let states = || registry.snapshot().iter().map(|it| it.state).collect::<Vec<_>>();
        let first = registry.register(ServiceKind::Crm, "sales");
        assert_eq!(states(), [ServiceState::Unknown]);
        registry.register(ServiceKind::Crm, "sales").report_success();
        assert_eq!(states(), [ServiceState::Healthy]);
        drop(first);
        assert!(states().is_empty());
    }

    #[test]
    fn any_name_becomes_valid() {
        for name in ["", "my trunk", "київ\n", &"x".repeat(200)] {
            assert!(ServiceName::new(&to_service_name(name)).is_ok(), "{name}");
        }
    }
}
