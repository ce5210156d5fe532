//! The drill fence, which isolates this node from all others, or from the nodes of one site, while
//! it is raised.

use std::fmt;
use std::pin::pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use acd::ids::{DrillId, SiteId};
use futures::future::BoxFuture;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::error_text::ErrorText;
use tokio::sync::Notify;

use crate::raft::LogId;
use crate::stopwatch::Stopwatch;

/// A drill's fence (simulated network isolation of this node) that is currently in force.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ActiveFence {
    pub drill: DrillId,
    /// The time remaining until the fence expires.
    pub remaining: Duration,
}

impl ActiveFence {
    /// Returns the error with which the fenced node rejects calls.
    pub fn error(&self) -> ErrorText {
        let seconds = self.remaining.as_millis().div_ceil(1_000);
        error_text!("drill-node-fenced", drill = self.drill, seconds)
    }
}

impl fmt::Display for ActiveFence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.error().fmt(f)
    }
}

/// Tracks whether a drill has isolated this node from the network, in which case the fence is said
/// to be raised. Clones share the same state.
#[derive(Clone)]
pub struct Fence {
    shared: Arc<FenceShared>,
}

/// A callback that returns the last log entry applied on this node.
type LastApplied = Box<dyn Fn() -> Option<LogId> + Send + Sync>;

/// A callback that returns whether this node hosts an island.
type HostsIsland = Box<dyn Fn() -> bool + Send + Sync>;

struct FenceShared {
    now: Stopwatch,
    /// The callback that reads the last applied log entry. Set once the state machine exists.
    applied: OnceLock<LastApplied>,
    /// Unset on a node that cannot host islands.
    hosts_island: OnceLock<HostsIsland>,
    /// A lock-free hint for per-call checks: if `false`, no drill is isolating this node.
    maybe_raised: AtomicBool,
    state: Mutex<FenceState>,
    /// Notified when a drill isolates this node, so that open connections are closed.
    raised: Arc<Notify>,
    changed: Notify,
}

#[derive(Default)]
struct FenceState {
    /// The drill that is isolating this node and the time at which the isolation expires, if any.
    raised: Option<(DrillId, Duration)>,
    /// If the raised fence severs only a link, the site at its far end.
    far_site: Option<SiteId>,
    /// The highest drill id known to have ended. All earlier drills have ended too.
    ended_up_to: u64,
    /// The last drill that isolated this node, and the last entry applied before that isolation
    /// ended.
    last_fenced: Option<(DrillId, Option<LogId>)>,
}

impl Fence {
    /// Creates a fence that does not yet isolate the node. `now` is this node's local clock.
    pub fn new(now: Stopwatch) -> Self {
        let shared = FenceShared {
            now,
            applied: OnceLock::new(),
            hosts_island: OnceLock::new(),
            maybe_raised: AtomicBool::new(false),
            state: Mutex::default(),
            raised: Arc::default(),
            changed: Notify::new(),
        };
        Self { shared: Arc::new(shared) }
    }

    /// Sets the callback that reads the last applied log entry when a drill's isolation expires.
    /// Only the first call has an effect.
    pub fn set_last_applied(&self, applied: impl Fn() -> Option<LogId> + Send + Sync + 'static) {
        // A later callback would read the same state.
        let _ = self.shared.applied.set(Box::new(applied));
    }

    /// Sets the callback behind [`hosts_island`](Self::hosts_island). Only the first call has an
    /// effect.
    pub(crate) fn set_hosts_island(&self, check: impl Fn() -> bool + Send + Sync + 'static) {
        // A later callback would read the same state.
        let _ = self.shared.hosts_island.set(Box::new(check));
    }

    /// Returns whether an island is running behind this fence.
    pub(crate) fn hosts_island(&self) -> bool {
        self.shared.hosts_island.get().is_some_and(|check| check())
    }

    fn lock_state(&self) -> MutexGuard<'_, FenceState> {
        // Poisoning is harmless: no code panics midway under this lock.
        self.shared.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Isolates this node for `duration`, unless `drill` has already ended. Safe to call while an
    /// entry is being applied.
    pub fn raise(&self, drill: DrillId, duration: Duration) {
        self.raise_towards(None, drill, duration);
    }

    /// Like [`raise`](Self::raise), but blocks only the traffic to and from the nodes of `far_site`.
    pub fn sever_link(&self, far_site: SiteId, drill: DrillId, duration: Duration) {
        self.raise_towards(Some(far_site), drill, duration);
    }

    fn raise_towards(&self, far_site: Option<SiteId>, drill: DrillId, duration: Duration) {
        if duration.is_zero() {
            // The drill expired before it could isolate this node.
            return;
        }
        let until = (self.shared.now)() + duration;
        {
            let mut state = self.lock_state();
            if state.ended_up_to >= drill.0 {
                return;
            }
            // A repeated call must not extend the original deadline.
            let until = match state.raised {
                Some((up, first)) if up == drill => first.min(until),
                _ => until,
            };
            state.raised = Some((drill, until));
            state.far_site.clone_from(&far_site);
            self.shared.maybe_raised.store(true, Ordering::Release);
        }
        let left_ms = duration.as_millis() as u64;
        if let Some(site) = far_site {
            tracing::warn!(%drill, left_ms, %site, "drill started; severing the link to a site");
        } else {
            tracing::warn!(%drill, left_ms, "drill started at this site; fencing this node");
            self.shared.raised.notify_waiters();
        }
        self.shared.changed.notify_waiters();
    }

    /// Ends this node's isolation by `drill` or any earlier drill. `applied` is the last applied
    /// log entry. Safe to call while an entry is being applied.
    pub fn lift(&self, drill: DrillId, applied: Option<LogId>) {
        let mut state = self.lock_state();
        state.ended_up_to = state.ended_up_to.max(drill.0);
        if state.raised.is_some_and(|(up, _)| up <= drill) {
            self.lift_locked(&mut state, applied);
        }
    }

    /// Ends this node's isolation by a drill because it has expired. `raised` holds the drill and
    /// the expiry time.
    fn expire(&self, raised: (DrillId, Duration)) {
        // Read this while the fence is still up, so that nothing can have arrived from peers, and
        // before locking `known`, because the state machine reports drills while it holds the
        // state.
        let applied = self.shared.applied.get().and_then(|applied| applied());
        let mut state = self.lock_state();
        if state.raised == Some(raised) {
            self.lift_locked(&mut state, applied);
        }
    }

    fn lift_locked(&self, state: &mut FenceState, applied: Option<LogId>) {
        if let Some((drill, _)) = state.raised.take() {
            state.last_fenced = Some((drill, applied));
            self.shared.maybe_raised.store(false, Ordering::Release);
            tracing::warn!(%drill, "failure ended: drill fence lifted; rejoining the cluster");
            self.shared.changed.notify_waiters();
        }
    }

    /// Returns the drill isolation that is in force, or `None` if the node is not isolated. Must
    /// not be called while a log entry is being applied.
    pub fn active(&self) -> Option<ActiveFence> {
        if !self.may_be_raised() {
            return None;
        }
        let (drill, until) = {
            let state = self.lock_state();
            state.raised.filter(|_| state.far_site.is_none())?
        };
        let remaining = until.saturating_sub((self.shared.now)());
        if remaining.is_zero() {
            // The first caller after expiry lifts the fence.
            self.expire((drill, until));
            return None;
        }
        Some(ActiveFence { drill, remaining })
    }

    /// Returns `false` if no fence is raised. Takes no lock.
    pub(crate) fn may_be_raised(&self) -> bool {
        self.shared.maybe_raised.load(Ordering::Acquire)
    }

    /// Returns the error for traffic with the nodes of `site` if a drill has severed that link.
    /// Safe to call while holding the replicated state.
    pub fn link_error(&self, site: &str) -> Option<ErrorText> {
        if !self.may_be_raised() {
            return None;
        }
        let state = self.lock_state();
        let (drill, until) = state.raised?;
        (state.far_site.as_ref()?.as_str() == site && (self.shared.now)() < until)
            .then(|| error_text!("drill-link-fenced", drill))
    }

    /// Returns whether this node has ended the failure of `drill`, whatever the log says.
    pub(crate) fn has_ended(&self, drill: DrillId) -> bool {
        self.lock_state().ended_up_to >= drill.0
    }

    /// Returns the last log entry applied before `drill` stopped isolating this node.
    ///
    /// Nothing arrives from peers during the isolation, so this entry covers every operation that
    /// the node can have acknowledged. Returns `None` if the node was not isolated, still is, or
    /// has restarted since.
    pub fn last_applied_at_lift(&self, drill: DrillId) -> Option<LogId> {
        self.lock_state().last_fenced.filter(|(last, _)| *last == drill)?.1
    }

    /// Returns a future that completes the next time a drill isolates this node.
    pub fn raised(&self) -> BoxFuture<'static, ()> {
        Box::pin(self.shared.raised.clone().notified_owned())
    }

    /// Returns a future that completes when a drill's isolation of this node starts or ends.
    pub fn changed(&self) -> tokio::sync::futures::Notified<'_> {
        self.shared.changed.notified()
    }

    /// Runs the task that ends a drill's isolation of this node on expiry, even if no caller checks
    /// for it.
    pub async fn run_expiry<RT: AsyncRuntime>(self) {
        loop {
            let mut changed = pin!(self.shared.changed.notified());
            changed.as_mut().enable();
            let up = self.lock_state().raised;
            match up {
                None => changed.await,
                Some((drill, until)) => {
                    let left = until.saturating_sub((self.shared.now)());
                    RT::select2(changed, RT::sleep(left)).await;
                    if (self.shared.now)() >= until {
                        self.expire((drill, until));
                    }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicU64;

    use futures::FutureExt as _;

    use super::*;
    use crate::raft::LeaderId;

    const SECOND: Duration = Duration::from_secs(1);

    fn fence() -> (Fence, Arc<AtomicU64>) {
        let clock = Arc::new(AtomicU64::new(100));
        let now = clock.clone();
        let fence = Fence::new(Arc::new(move || Duration::from_secs(now.load(Ordering::Relaxed))));
        (fence, clock)
    }

    fn id(index: u64) -> Option<LogId> {
        Some(LogId::new(LeaderId { term: 1, node_id: 1 }, index))
    }

    #[test]
    fn fence_expires_on_its_own() {
        let (fence, clock) = fence();
        assert_eq!(fence.active(), None);
        fence.set_last_applied(|| id(9));
        fence.raise(DrillId(1), 10 * SECOND);
        assert_eq!(fence.active(), Some(ActiveFence { drill: DrillId(1), remaining: 10 * SECOND }));
        assert_eq!(
            fence.last_applied_at_lift(DrillId(1)),
            None,
            "more entries may still be applied"
        );
        clock.store(109, Ordering::Relaxed);
        assert_eq!(fence.active().map(|up| up.remaining), Some(SECOND));
        clock.store(110, Ordering::Relaxed);
        assert_eq!(fence.active(), None);
        assert_eq!(
            fence.last_applied_at_lift(DrillId(1)),
            id(9),
            "the position is the one before any entry was received"
        );
        fence.lift(DrillId(1), id(20));
        assert_eq!(
            fence.last_applied_at_lift(DrillId(1)),
            id(9),
            "entries received later are ignored"
        );
    }

    #[test]
    fn raising_again_does_not_extend_fence() {
        let (fence, clock) = fence();
        fence.raise(DrillId(1), 10 * SECOND);
        clock.store(105, Ordering::Relaxed);
        fence.raise(DrillId(1), 10 * SECOND);
        assert_eq!(fence.active().map(|up| up.remaining), Some(5 * SECOND));
    }

    #[test]
    fn ended_drill_does_not_raise_fence() {
        let (fence, _) = fence();
        fence.raise(DrillId(1), 10 * SECOND);
        fence.lift(DrillId(1), id(7));
        assert_eq!((fence.active(), fence.last_applied_at_lift(DrillId(1))), (None, id(7)));
        // The end of the drill arrives before its start is applied.
        fence.lift(DrillId(2), id(8));
        fence.raise(DrillId(2), 10 * SECOND);
        assert_eq!((fence.active(), fence.last_applied_at_lift(DrillId(2))), (None, None));
        fence.raise(DrillId(3), 10 * SECOND);
        fence.lift(DrillId(2), id(9));
        assert!(fence.active().is_some(), "the end of another drill does not lift the fence");
    }

    #[test]
    fn waiters_are_notified_when_fence_is_raised() {
        let (fence, _) = fence();
        let mut cut = fence.raised();
        assert!((&mut cut).now_or_never().is_none());
        fence.raise(DrillId(1), SECOND);
        assert!(cut.now_or_never().is_some());
        // No time is left, so open connections stay open.
        fence.lift(DrillId(1), None);
        fence.raise(DrillId(2), Duration::ZERO);
        assert_eq!(fence.active(), None);
    }
}
