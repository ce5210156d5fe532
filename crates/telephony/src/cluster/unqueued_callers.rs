//! The callers who have not reached a queue, and the reports that the cluster still needs of them.
//!
//! No call waits for a report. Each caller has at most one report in flight, which keeps them in
//! order. Rejected and unserved callers are also kept in a [journal](super::caller_journal), so
//! that they survive a restart.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::Duration;

use proto::stored::v1::{CallerReport, CallerState, Enqueue};
use tokio::time::Instant;
use upstream::service_health::ServiceRegistry;

use super::caller_journal::CallerJournal;

/// The most callers that are tracked: over a day without a quorum, at one call a second.
const CALLERS_MAX: usize = 100_000;
/// The most unanswered reports. The streams' backlog is bounded, and calls need it more.
const IN_FLIGHT_MAX: usize = 500;
const RENEWAL_INTERVAL: Duration = Duration::from_secs(60);
/// The time that a caller may spend in the dial plan between a flow and a queue.
const HANDOVER_TIME: Duration = Duration::from_secs(5);

struct UnqueuedCaller {
    channel: String,
    /// The state is unspecified while there is nothing to report. The duration and the age are
    /// those from before this process tracked the caller.
    report: CallerReport,
    arrived: Instant,
    ended: Option<Instant>,
    last_seen: Instant,
    /// When the current report was sent, or `None` if it is due.
    sent: Option<Instant>,
    is_in_flight: bool,
    may_be_registered: bool,
    /// Whether the final report creates a record, although the call was never enqueued.
    is_unserved: bool,
    /// Whether the caller predates the connection to Asterisk, and has not been reconciled.
    is_unconfirmed: bool,
    /// Whether the call's hang-up waits for the response to the report.
    has_deferred_hang_up: bool,
}

impl UnqueuedCaller {
    fn new(channel: &str, report: CallerReport) -> Self {
        let now = Instant::now();
        Self {
            channel: channel.to_owned(),
            report,
            arrived: now,
            ended: None,
            last_seen: now,
            sent: None,
            is_in_flight: false,
            may_be_registered: false,
            is_unserved: false,
            is_unconfirmed: false,
            has_deferred_hang_up: false,
        }
    }

    /// Returns the report with its current duration and age.
    fn current_report(&self) -> CallerReport {
        let now = Instant::now();
        let happened = self.ended.unwrap_or(now);
        let add = |earlier: u64, time: Duration| {
            earlier.saturating_add(time.as_millis() as u64).min(acd::limits::DURATION_MAX.0)
        };
        CallerReport {
            duration_ms: add(self.report.duration_ms, happened - self.arrived),
            age_ms: add(self.report.age_ms, now - happened),
            ..self.report.clone()
        }
    }

    fn end(&mut self, state: CallerState, at: Instant) {
        if self.ended.is_none() {
            self.report.set_state(state);
            (self.ended, self.sent) = (Some(at), None);
        }
    }
}

/// The callers, by the contact id under which their calls are to be enqueued.
#[derive(Default)]
pub(crate) struct UnqueuedCallers {
    callers: BTreeMap<String, UnqueuedCaller>,
    in_flight: usize,
    /// The calls that ended for lack of a quorum, and that the cluster has not recorded yet.
    rejected: BTreeSet<String>,
    /// The copy of those calls on disk, unless the connector has no state directory.
    journal: Option<CallerJournal>,
    /// The number of such calls since [`Self::take_rejections`].
    new_rejections: u64,
    /// The cluster's latest known log index.
    pub known_index: u64,
    /// Whether the cluster's feature level supports the reports.
    pub is_supported: bool,
}

impl UnqueuedCallers {
    /// Loads the callers whom an earlier connector with `state_dir` turned away. Blocks on I/O.
    pub fn open(state_dir: Option<&Path>, services: &ServiceRegistry) -> Self {
        let Some(dir) = state_dir else { return Self::default() };
        let (journal, reports) = CallerJournal::open(dir.join("callers"), services.clone());
        let mut loaded = Self { journal: Some(journal), ..Self::default() };
        for report in reports {
            let call = report.call.clone();
            let mut caller = UnqueuedCaller::new("", report);
            caller.ended = Some(caller.arrived);
            match caller.report.state() {
                CallerState::Left => caller.is_unserved = true,
                _ => _ = loaded.rejected.insert(call.clone()),
            }
            loaded.callers.insert(call, caller);
        }
        loaded
    }

    /// Tracks the caller on `channel`, who has entered a flow or is about to be enqueued as `call`.
    pub fn track(&mut self, channel: &str, call: Enqueue, state: CallerState) {
        let earlier = self.callers.remove(&call.contact);
        self.forget(&call.contact);
        if self.callers.len() >= CALLERS_MAX {
            return tracing::error!(channel, "caller not tracked: too many unreported callers");
        }
        let earlier = earlier.as_ref();
        let report = CallerReport {
            call: call.contact.clone(),
            queue: Some(call.queue).filter(|queue| acd::ids::QueueId::new(queue).is_ok()),
            attributes: call.attributes,
            state: state.into(),
            known_index: earlier.map_or(self.known_index, |it| it.report.known_index),
            ..CallerReport::default()
        };
        let caller = UnqueuedCaller {
            is_in_flight: earlier.is_some_and(|it| it.is_in_flight),
            may_be_registered: earlier.is_some_and(|it| it.may_be_registered),
            ..UnqueuedCaller::new(channel, report)
        };
        self.callers.insert(call.contact, caller);
    }

    pub fn contains(&self, call: &str) -> bool {
        self.callers.contains_key(call)
    }

    /// Updates the queue for which a caller is heading.
    pub fn set_queue(&mut self, call: &str, queue: &str) {
        let caller = self.callers.get_mut(call);
        if let Some(caller) = caller.filter(|it| it.report.queue.as_deref() != Some(queue)) {
            (caller.report.queue, caller.sent) = (Some(queue.to_owned()), None);
        }
    }

    /// Sets a caller's final state, unless the caller has one.
    pub fn end(&mut self, call: &str, state: CallerState, at: Instant) {
        let Some(caller) = self.callers.get_mut(call) else { return };
        let was_present = caller.ended.is_none();
        caller.end(state, at);
        match caller.report.state() {
            CallerState::Left if caller.is_unserved => {
                if let Some(journal) = self.journal.as_mut().filter(|_| was_present) {
                    journal.save(&caller.current_report());
                }
            }
            CallerState::Left if !caller.may_be_registered => self.forget(call),
            CallerState::Abandoned | CallerState::TurnedAway | CallerState::RefusedToCarrier => {
                let is_new = self.rejected.insert(call.to_owned());
                self.new_rejections += u64::from(is_new);
                if let Some(journal) = self.journal.as_mut().filter(|_| is_new) {
                    journal.save(&caller.current_report());
                }
            }
            _ => {}
        }
    }

    /// Marks a caller who is leaving a flow or a greeting as unserved, so that the final report
    /// creates a record. `ending` becomes the value of its `attribute`.
    pub fn mark_unserved(&mut self, call: &str, attribute: &str, ending: &str) {
        let Some(caller) = self.callers.get_mut(call).filter(|it| it.ended.is_none()) else {
            return;
        };
        let marked = acd::text::Attributes::new(&caller.report.attributes)
            .and_then(|it| it.with_prepended(attribute, ending));
        match marked {
            Ok(marked) => {
                caller.report.attributes = marked.as_bytes().to_vec().into();
                caller.is_unserved = true;
            }
            Err(error) => tracing::warn!(call, %error, "failed to list an unserved caller"),
        }
    }

    pub fn forget(&mut self, call: &str) {
        self.callers.remove(call);
        self.rejected.remove(call);
        if let Some(journal) = &mut self.journal {
            journal.remove(call);
        }
    }

    /// Returns the number of rejected callers that the cluster has not recorded yet.
    pub fn unreported(&self) -> u64 {
        self.rejected.len() as u64
    }

    /// Returns the number of rejections since the previous call of this method.
    pub fn take_rejections(&mut self) -> u64 {
        std::mem::take(&mut self.new_rejections)
    }

    /// Defers a rejected call's hang-up until its report is committed. Returns `false` for other
    /// calls. If the enqueue was committed after all, the hang-up would close the contact as an
    /// ordinary abandon.
    pub fn defer_hang_up(&mut self, call: &str) -> bool {
        let Some(caller) = self.callers.get_mut(call) else { return false };
        caller.has_deferred_hang_up = self.is_supported && self.rejected.contains(call);
        caller.has_deferred_hang_up
    }

    /// Marks all callers as possibly lost, or as reconciled with Asterisk's channels.
    pub fn set_unconfirmed(&mut self, is_unconfirmed: bool) {
        self.callers.values_mut().for_each(|caller| caller.is_unconfirmed = is_unconfirmed);
    }

    pub fn on_asterisk_restarted(&mut self) {
        for caller in self.callers.values_mut().filter(|caller| caller.is_unconfirmed) {
            caller.end(CallerState::Interrupted, Instant::now());
        }
    }

    /// Makes all registrations due, because the cluster may have taken the connector for lost.
    pub fn on_attached(&mut self) {
        self.callers.values_mut().for_each(|caller| caller.sent = None);
    }

    /// Ends the callers who have stayed in the dial plan, and returns the remaining calls.
    /// `is_present` receives a call and its channel.
    pub fn review(&mut self, is_present: impl Fn(&str, &str) -> bool) -> Vec<String> {
        let now = Instant::now();
        self.callers.retain(|call, caller| {
            if caller.is_unconfirmed || is_present(call, &caller.channel) {
                caller.last_seen = now;
            } else if now > caller.last_seen + HANDOVER_TIME {
                caller.end(CallerState::Left, now);
            }
            caller.may_be_registered
                || caller.is_unserved
                || caller.report.state() != CallerState::Left
        });
        self.callers.keys().cloned().collect()
    }

    /// Returns the report on `call` if one is due. [`Self::on_response`] must follow.
    pub fn take_report(&mut self, call: &str) -> Option<CallerReport> {
        let (caller, now) = (self.callers.get_mut(call)?, Instant::now());
        let is_due = caller.report.state() != CallerState::Unspecified
            && !caller.is_in_flight
            && !caller.is_unconfirmed
            && caller.sent.is_none_or(|sent| now >= sent + RENEWAL_INTERVAL);
        if !is_due || !self.is_supported || self.in_flight >= IN_FLIGHT_MAX {
            return None;
        }
        self.in_flight += 1;
        (caller.sent, caller.is_in_flight, caller.may_be_registered) = (Some(now), true, true);
        Some(caller.current_report())
    }

    /// Handles the response to `report`, which is repeated unless `is_final`. Returns whether a
    /// deferred hang-up is due.
    pub fn on_response(&mut self, report: &CallerReport, is_final: bool) -> bool {
        self.in_flight = self.in_flight.saturating_sub(1);
        let Some(caller) = self.callers.get_mut(&report.call) else { return false };
        caller.is_in_flight = false;
        if !is_final {
            caller.sent = None;
        } else if caller.ended.is_some() && caller.report.state == report.state {
            let is_hang_up_due = caller.has_deferred_hang_up;
            self.forget(&report.call);
            return is_hang_up_due;
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::advance;

    use super::*;

    fn tracking(state: CallerState) -> UnqueuedCallers {
        let mut callers = UnqueuedCallers { is_supported: true, ..UnqueuedCallers::default() };
        callers.track("line", Enqueue { contact: "c".into(), ..Enqueue::default() }, state);
        callers
    }

    fn deliver(callers: &mut UnqueuedCallers) -> Option<CallerState> {
        let report = callers.take_report("c")?;
        callers.on_response(&report, true);
        Some(report.state())
    }

    #[tokio::test(start_paused = true)]
    async fn rejected_caller_outlasts_failures_and_an_old_cluster() {
        let mut callers = tracking(CallerState::Unspecified);
        assert_eq!(deliver(&mut callers), None);
        advance(Duration::from_secs(30)).await;
        callers.end("c", CallerState::TurnedAway, Instant::now());
        callers.end("c", CallerState::Left, Instant::now());
        let failed = callers.take_report("c").unwrap();
        callers.on_response(&failed, false);
        callers.is_supported = false;
        advance(Duration::from_secs(7_200)).await;
        assert_eq!(callers.review(|_, _| false), ["c"]);
        assert_eq!(deliver(&mut callers), None);
        callers.is_supported = true;
        let report = callers.take_report("c").unwrap();
        assert_eq!(report.state(), CallerState::TurnedAway);
        assert_eq!((report.duration_ms, report.age_ms), (30_000, 7_200_000));
        callers.on_response(&report, true);
        assert!(!callers.contains("c"));
    }

    #[tokio::test(start_paused = true)]
    async fn registration_is_renewed_and_ended_in_order() {
        let mut callers = tracking(CallerState::Present);
        assert_eq!(deliver(&mut callers), Some(CallerState::Present));
        assert_eq!(deliver(&mut callers), None);
        advance(RENEWAL_INTERVAL).await;
        let renewal = callers.take_report("c").unwrap();
        callers.review(|_, _| false);
        assert_eq!(deliver(&mut callers), None, "the renewal is in flight");
        callers.on_response(&renewal, true);
        assert_eq!(deliver(&mut callers), Some(CallerState::Left));
    }

    #[tokio::test(start_paused = true)]
    async fn rejected_caller_survives_restarts_until_committed() {
        let dir = tempfile::tempdir().unwrap();
        let start = || {
            let mut callers = UnqueuedCallers::open(Some(dir.path()), &ServiceRegistry::default());
            callers.is_supported = true;
            callers
        };
        let mut callers = start();
        callers.known_index = 7;
        let call = Enqueue { contact: "c".into(), queue: "support".into(), ..Enqueue::default() };
        callers.track("line", call, CallerState::Unspecified);
        advance(Duration::from_secs(30)).await;
        let ended = Instant::now();
        advance(Duration::from_secs(5)).await;
        callers.end("c", CallerState::TurnedAway, ended);
        for is_committed in [false, true] {
            drop(callers);
            callers = start();
            assert_eq!(callers.unreported(), 1);
            assert_eq!(callers.review(|_, _| false), ["c"]);
            let report = callers.take_report("c").unwrap();
            assert_eq!(report.state(), CallerState::TurnedAway);
            assert_eq!((report.duration_ms, report.known_index), (30_000, 7));
            assert_eq!(report.queue.as_deref(), Some("support"));
            assert!(report.age_ms >= 5_000, "{report:?}");
            callers.on_response(&report, is_committed);
        }
        drop(callers);
        assert_eq!(std::fs::read_dir(dir.path().join("callers")).unwrap().count(), 0);
    }

    #[test]
    fn unserved_caller_survives_a_restart() {
        let dir = tempfile::tempdir().unwrap();
        let start = || UnqueuedCallers::open(Some(dir.path()), &ServiceRegistry::default());
        let mut callers = start();
        let call = Enqueue { contact: "c".into(), ..Enqueue::default() };
        callers.track("line", call, CallerState::Present);
        callers.mark_unserved("c", acd::record::LEFT_FLOW_ATTRIBUTE, "abandoned");
        callers.end("c", CallerState::Left, Instant::now());
        drop(callers);
        let mut callers = start();
        callers.is_supported = true;
        assert_eq!((callers.review(|_, _| false), callers.unreported()), (vec!["c".into()], 0));
        assert_eq!(deliver(&mut callers), Some(CallerState::Left));
        drop(callers);
        assert!(!start().contains("c"));
    }

    #[test]
    fn rejection_is_committed_before_its_hang_up() {
        let mut callers = tracking(CallerState::Present);
        let registration = callers.take_report("c").unwrap();
        assert!(!callers.defer_hang_up("c"));
        callers.end("c", CallerState::TurnedAway, Instant::now());
        assert!(callers.defer_hang_up("c"));
        assert!(!callers.on_response(&registration, true));
        for is_final in [false, true] {
            let report = callers.take_report("c").unwrap();
            assert_eq!(callers.on_response(&report, is_final), is_final);
        }
        assert!(!callers.defer_hang_up("c"));
    }

    #[test]
    fn rejection_counts_once_and_is_unreported_until_committed() {
        let mut callers = tracking(CallerState::Unspecified);
        for (state, rejections) in [(CallerState::TurnedAway, 1), (CallerState::Left, 0)] {
            callers.end("c", state, Instant::now());
            assert_eq!((callers.take_rejections(), callers.unreported()), (rejections, 1));
        }
        deliver(&mut callers);
        assert_eq!(callers.unreported(), 0);
    }

    #[test]
    fn restart_interrupts_only_earlier_callers() {
        for (is_earlier, state) in [(true, CallerState::Interrupted), (false, CallerState::Present)]
        {
            let mut callers = tracking(CallerState::Present);
            callers.set_unconfirmed(is_earlier);
            callers.on_asterisk_restarted();
            callers.set_unconfirmed(false);
            assert_eq!(deliver(&mut callers), Some(state));
        }
    }
}
