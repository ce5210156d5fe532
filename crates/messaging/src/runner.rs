//! Competes for an inbox's lease, and reads the source while holding it.

use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use acd::features::conversations::limits;
use client::ClientError;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout_at};

use crate::outbox::Outbox;
use crate::{InboxSink, InboxSource};

const LEASE_DURATION: Duration = Duration::from_millis(limits::LEASE_DURATION.0);
/// The interval of lease renewals, and of a standby gateway's attempts to take the lease.
const LEASE_INTERVAL: Duration = Duration::from_secs(3);
/// How long reads may fail before the holder yields, since the fault may be local to its site.
const YIELD_AFTER: Duration = Duration::from_secs(60);
/// How long a former holder keeps reporting a failure, so that the alarm lasts until the next holder
/// has a result of its own.
const HANDOVER_DURATION: Duration = Duration::from_secs(30);

/// An uninterrupted tenure of the lease.
#[derive(Clone, Copy)]
pub(crate) struct LeaseTerm {
    pub started: Instant,
    /// Counted from the last renewal's request, so it precedes the expiry in the cluster.
    pub expires: Instant,
}

/// Runs an inbox until the future is dropped.
pub(crate) async fn run(source: &impl InboxSource, sink: InboxSink) {
    let (term, terms) = watch::channel(None);
    let (inbox, outbox) = (source.name().as_str(), Outbox::new(source, &sink, terms));
    let lead = async {
        loop {
            let started = acquire(inbox, &sink).await;
            tracing::info!(inbox, "inbox lease acquired");
            sink.receiving.register();
            sink.sending.register();
            let (reason, pause) = tokio::select! {
                reason = renew(&sink, started, &term) => (reason, Duration::ZERO),
                // A restore ends a lease before the holder's own deadline.
                () = sink.lease_lost.notified() => ("the cluster has ended the lease", Duration::ZERO),
                () = read(source, &sink) => ("reads keep failing", LEASE_DURATION + 2 * LEASE_INTERVAL),
            };
            term.send_replace(None);
            sink.metrics.is_up.store(false, Relaxed);
            tracing::warn!(inbox, reason, "inbox lease ended");
            sleep(pause).await;
        }
    };
    tokio::join!(lead, outbox.run());
}

/// Waits for the lease, and returns the time of the successful request.
async fn acquire(inbox: &str, sink: &InboxSink) -> Instant {
    let (began, mut was_standby) = (Instant::now(), None);
    loop {
        let requested = Instant::now();
        let Err(error) = sink.lease().await else { return requested };
        let is_standby = is_held_elsewhere(&error);
        let is_handed_over =
            |is_failing: bool| is_standby && (!is_failing || began.elapsed() >= HANDOVER_DURATION);
        if is_handed_over(sink.receiving.is_failing()) {
            sink.receiving.stand_by();
            sink.rejected_routings.clear();
        }
        if is_handed_over(sink.sending.is_failing()) {
            sink.sending.unregister();
            sink.archiving.unregister();
        }
        if was_standby.replace(is_standby) != Some(is_standby) {
            match is_standby {
                true => tracing::info!(inbox, "inbox is leased by another gateway; standing by"),
                false => tracing::warn!(inbox, %error, "inbox lease request failed; retrying"),
            }
        }
        sleep(LEASE_INTERVAL).await;
    }
}

fn is_held_elsewhere(error: &ClientError) -> bool {
    matches!(error, ClientError::Refused { code, .. } if code == "in-use")
}

/// Renews the lease and publishes its term. Returns the reason why the term ended.
async fn renew(
    sink: &InboxSink,
    started: Instant,
    term: &watch::Sender<Option<LeaseTerm>>,
) -> &'static str {
    let mut expires = started + LEASE_DURATION;
    loop {
        term.send_replace(Some(LeaseTerm { started, expires }));
        let renewal = async {
            sleep(LEASE_INTERVAL).await;
            (Instant::now(), sink.lease().await)
        };
        match timeout_at(expires, renewal).await {
            Ok((requested, Ok(false))) => expires = requested + LEASE_DURATION,
            Ok((_, Ok(true))) => return "the committed read position changed",
            Ok((_, Err(error))) if is_held_elsewhere(&error) => return "another gateway took over",
            Ok((_, Err(error))) => tracing::debug!(%error, "inbox lease renewal failed"),
            Err(_) => return "the lease could not be renewed in time",
        }
    }
}

/// Reads the source with retries. Returns once reads have failed for [`YIELD_AFTER`].
async fn read(source: &impl InboxSource, sink: &InboxSink) {
    let mut failing_since = Instant::now();
    while failing_since.elapsed() < YIELD_AFTER {
        let cursor = sink.cursor().await;
        let Err(error) = source.receive(cursor.as_deref(), sink).await;
        sink.receiving.report_error(&error);
        sink.metrics.read_failures.fetch_add(1, Relaxed);
        if sink.metrics.is_up.swap(false, Relaxed) {
            failing_since = Instant::now();
        }
        let retry_in = error.retry_delay(failing_since.elapsed());
        tracing::warn!(inbox = %source.name(), %error, ?retry_in, "inbox read failed");
        sleep(retry_in).await;
    }
}
