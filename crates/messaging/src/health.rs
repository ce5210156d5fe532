//! Reports an inbox's receiving and sending to the gateway's service registry.

use std::pin::pin;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::ids::InboxId;
use tokio::time::{sleep, timeout};
use upstream::service_health::{FailureKind, ServiceHandle, ServiceKind, ServiceRegistry};

use crate::InboxError;

/// The duration from which a delivery counts as stalled. It continues, because it may yet succeed.
const STALLED_AFTER: Duration = Duration::from_secs(30);
/// The time between checks of a failing provider that has no work.
const PROBE_INTERVAL: Duration = Duration::from_secs(30);

/// One direction of an inbox. Only the lease holder reports its state.
pub(crate) struct InboxService {
    registry: ServiceRegistry,
    kind: ServiceKind,
    inbox: InboxId,
    handle: Mutex<Option<ServiceHandle>>,
    backlog: AtomicU64,
}

impl InboxService {
    pub fn new(registry: &ServiceRegistry, kind: ServiceKind, inbox: &InboxId) -> Self {
        let (handle, backlog) = Default::default();
        Self { registry: registry.clone(), kind, inbox: inbox.clone(), handle, backlog }
    }

    fn handle(&self) -> MutexGuard<'_, Option<ServiceHandle>> {
        // No change is ever left partial.
        self.handle.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub fn register(&self) {
        self.handle().get_or_insert_with(|| self.registry.register(self.kind, self.inbox.as_str()));
    }

    pub fn unregister(&self) {
        *self.handle() = None;
    }

    /// Lists the service as unknown, so that the failure matrix knows that this gateway can take over.
    pub fn stand_by(&self) {
        self.handle().take_if(|handle| handle.last_outcome().is_some());
        self.register();
    }

    pub fn is_failing(&self) -> bool {
        matches!(self.registry.last_outcome(self.kind, self.inbox.as_str()), Some(Err(_)))
    }

    pub fn set_backlog(&self, messages: u64) {
        self.backlog.store(messages, Relaxed);
        if let Some(handle) = self.handle().as_ref() {
            handle.set_backlog(messages);
        }
    }

    pub fn report_success(&self) {
        if let Some(handle) = self.handle().as_ref() {
            handle.report_success();
        }
    }

    pub fn report_error(&self, error: &InboxError) {
        let kind = match error {
            InboxError::Temporary(_) => FailureKind::Unreachable,
            InboxError::Credentials(_) => FailureKind::Credentials,
            InboxError::TimedOut(_) => FailureKind::Timeout,
            InboxError::Throttled { .. } => FailureKind::Throttled,
            // These concern one recipient, so the provider works.
            InboxError::Deferred(_) | InboxError::Undeliverable(_)
                if self.kind == ServiceKind::InboxSend =>
            {
                return self.report_success();
            }
            InboxError::Rejected(_) | InboxError::Deferred(_) | InboxError::Undeliverable(_) => {
                FailureKind::Rejected
            }
            // The cluster has its own alarms.
            InboxError::Cluster(_) => return,
        };
        if let Some(handle) = self.handle().as_ref() {
            handle.report_failure(kind, error);
        }
    }

    /// Clears a failure once `check` succeeds, if no delivery is left that would do so. Runs until
    /// the future is dropped.
    pub async fn probe_while_idle<T, E, F>(&self, check: impl Fn() -> F)
    where
        F: Future<Output = Result<T, E>>,
    {
        let needs_probe = || self.is_failing() && self.backlog.load(Relaxed) == 0;
        loop {
            sleep(PROBE_INTERVAL).await;
            if needs_probe()
                && matches!(timeout(STALLED_AFTER, check()).await, Ok(Ok(_)))
                && needs_probe()
            {
                self.report_success();
            }
        }
    }

    /// Runs a delivery and reports its result. A stall is reported without waiting for the result.
    pub async fn observe(
        &self,
        delivery: impl Future<Output = Result<(), InboxError>>,
    ) -> Result<(), InboxError> {
        let mut delivery = pin!(delivery);
        let result = match timeout(STALLED_AFTER, &mut delivery).await {
            Ok(result) => result,
            Err(elapsed) => {
                self.report_error(&elapsed.into());
                delivery.await
            }
        };
        result.inspect(|()| self.report_success()).inspect_err(|error| self.report_error(error))
    }
}

#[cfg(test)]
mod tests {
    use client::ClientError;
    use upstream::service_health::ServiceState;

    use super::*;

    fn sending() -> InboxService {
        let inbox = InboxId::new("support").unwrap();
        let service =
            InboxService::new(&ServiceRegistry::default(), ServiceKind::InboxSend, &inbox);
        service.register();
        service
    }

    #[test]
    fn only_failures_of_the_whole_inbox_count() {
        let rejected = |code: &str| {
            InboxError::from(ClientError::Refused { code: code.into(), message: String::new() })
        };
        for (error, is_failure) in [
            (InboxError::Temporary("refused".into()), true),
            (InboxError::Credentials("535".into()), true),
            (InboxError::Throttled { reason: "5.4.5".into(), retry_after: None }, true),
            (rejected("channel-not-taken"), true),
            (rejected("lease-lost"), false),
            (InboxError::Deferred("4.2.2".into()), false),
            (InboxError::Undeliverable("5.1.1".into()), false),
        ] {
            let service = sending();
            service.report_error(&error);
            assert_eq!(service.is_failing(), is_failure, "{error:?}");
        }
    }

    #[test]
    fn standby_is_listed_without_its_earlier_state() {
        let service = sending();
        service.report_success();
        service.stand_by();
        let states: Vec<_> = service.registry.snapshot().iter().map(|it| it.state).collect();
        assert_eq!(states, [ServiceState::Unknown]);
    }

    #[tokio::test(start_paused = true)]
    async fn probe_clears_a_failure_only_without_a_backlog() {
        let (service, refused) = (sending(), InboxError::Temporary("refused".into()));
        service.report_error(&refused);
        for (backlog, check, is_failing) in
            [(1, Ok(()), true), (0, Err(refused), true), (0, Ok(()), false)]
        {
            service.set_backlog(backlog);
            let probes = service.probe_while_idle(|| std::future::ready(check.clone()));
            assert!(timeout(2 * PROBE_INTERVAL, probes).await.is_err());
            assert_eq!(service.is_failing(), is_failing, "{backlog}, {check:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn stalled_delivery_is_reported_and_can_still_succeed() {
        let service = sending();
        let delivery = async {
            tokio::time::sleep(2 * STALLED_AFTER).await;
            assert!(service.is_failing());
            Ok(())
        };
        assert_eq!(service.observe(delivery).await, Ok(()));
        assert!(!service.is_failing());
    }
}
