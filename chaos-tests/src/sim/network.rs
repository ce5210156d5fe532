//! Simulated TCP between hosts, as applications see it: byte streams that may be delayed, stalled,
//! refused or reset, but never reordered or gapped.
//!
//! - Each write becomes one segment. It arrives after the link's delay and jitter, and never before
//!   the previous segment. A lost segment is retransmitted after [`RETRANSMIT_FIRST`] with
//!   exponential back-off, and blocks everything written after it.
//! - A cut link delivers nothing. Segments in flight are lost and retransmitted on TCP's schedule,
//!   counted from the first transmission, so recovery from a long cut may take as long as the cut
//!   itself. The reverse direction still delivers data, but its acknowledgements are lost, so its
//!   sender stops when the window is full.
//! - A connection attempt over a cut link hangs, retrying after [`CONNECT_RETRY`] with exponential
//!   back-off. A port without a listener refuses connections.
//! - When a host crashes, its peers receive a reset if the link allows it. Otherwise they detect
//!   the crash when their next write reaches the host.
//! - A paused host still accepts connections into its listen backlogs and data into its receive
//!   windows, as its kernel would.
//! - A link may have a [`Rate`]. A segment then queues behind all earlier segments from the same
//!   host, whatever their destination, because a host's links share its site's uplink.
//!
//! Unlike in real TCP, a connection over a dead link never times out by itself, and
//! acknowledgements take no extra time.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex};
use std::task::Waker;
use std::time::Duration;

use rand::RngExt;
use rand::rngs::SmallRng;

use super::{Host, HostLifetime, World};

mod control;
mod ends;

pub use ends::{SimConnector, SimListener};

/// Initial TCP retransmission timeout, doubled after each attempt.
pub const RETRANSMIT_FIRST: Duration = Duration::from_millis(200);
/// Maximum TCP retransmission timeout.
pub const RETRANSMIT_MAX: Duration = Duration::from_secs(120);
/// Initial connection retry delay, doubled after each attempt.
pub const CONNECT_RETRY: Duration = Duration::from_secs(1);
/// Maximum bytes in flight or unread, per direction of a connection.
pub const WINDOW_BYTES: usize = 1 << 20;
/// Maximum number of connections that a listener has not yet accepted.
pub const BACKLOG: usize = 128;
/// Size of one network packet, in bytes. A segment up to this size can enter a full router queue,
/// since other senders occasionally leave room for one packet.
const PACKET_BYTES: usize = 1_500;
/// Maximum transit time of a TCP segment in the absence of faults. Slower segments are recorded as
/// late.
const LATE_THRESHOLD: Duration = Duration::from_millis(20);

/// One direction of the link between two hosts.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Link {
    /// Minimum transit time of a TCP segment on this link.
    pub delay: Duration,
    /// Maximum random delay added to `delay`.
    pub jitter: Duration,
    /// Probability that a transmission is lost: at least 0.0 and less than 1.0.
    pub loss: f64,
    /// The bandwidth limit, or `None` if unlimited.
    pub rate: Option<Rate>,
}

/// The bandwidth of a link, and the queue in front of it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Rate {
    /// The link's bandwidth, shared by all of its connections.
    pub bytes_per_second: u64,
    /// Length of the router queue, expressed as queueing delay. Data that does not fit waits at its
    /// sender and blocks only its own connection.
    pub queue: Duration,
}

impl Default for Link {
    /// Returns a link between two machines at the same site.
    fn default() -> Self {
        let (delay, jitter) = (Duration::from_micros(300), Duration::from_micros(400));
        Self { delay, jitter, loss: 0.0, rate: None }
    }
}

/// The simulated TCP network between all hosts. Cheap to clone.
#[derive(Clone)]
pub struct Network {
    net: Arc<Mutex<Net>>,
    world: World,
}

struct Net {
    rng: SmallRng,
    default_link: Link,
    links: BTreeMap<(Host, Host), Link>,
    /// For each host, the time at which its uplink will have sent all queued rate-limited segments.
    busy_until: BTreeMap<Host, Duration>,
    /// Number of active cuts per link. A link delivers segments only if it has none.
    cuts: BTreeMap<(Host, Host), u32>,
    listeners: BTreeMap<String, Backlog>,
    connections: BTreeMap<u64, Connection>,
    next_connection: u64,
    next_port: u16,
    /// TCP segments whose transit time exceeded `LATE_THRESHOLD`.
    late: Vec<LateSegment>,
}

/// A TCP segment that was read more than `LATE_THRESHOLD` after it was sent.
struct LateSegment {
    from: Host,
    sent_at: Duration,
    read_at: Duration,
}

struct Backlog {
    lifetime: HostLifetime,
    queue: VecDeque<PendingConnection>,
    waker: Option<Waker>,
}

/// A connection that a listener can accept once its handshake completes.
struct PendingConnection {
    at: Duration,
    connection: u64,
    from: String,
}

/// The two ends of a connection and the segments between them; `ends[0]` opened it.
struct Connection {
    ends: [ConnectionEnd; 2],
    /// The two directions of the connection: `pipes[i]` carries the data that `ends[i]` writes.
    pipes: [Pipe; 2],
}

struct ConnectionEnd {
    lifetime: HostLifetime,
    close_reason: Option<CloseReason>,
    /// The time at which this end of the connection observes a reset, if one is scheduled.
    reset_at: Option<Duration>,
    read_waker: Option<Waker>,
    write_waker: Option<Waker>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum CloseReason {
    /// The application closed this end of the connection.
    Closed,
    Crashed,
}

#[derive(Default)]
struct Pipe {
    segments: VecDeque<Segment>,
    bytes: usize,
    /// The time at which a rate-limited link will have finished sending this pipe's latest segment.
    sent_until: Duration,
    /// Bytes read while the reverse direction was cut, for which the writer has no acknowledgement.
    unacknowledged: usize,
    /// Whether the writer has closed the stream.
    is_write_closed: bool,
    /// Whether the reader has reached the end of the stream.
    is_eof_read: bool,
}

struct Segment {
    /// The payload, or `None` for end-of-stream.
    bytes: Option<Vec<u8>>,
    read: usize,
    sent_at: Duration,
    delay: Duration,
    /// The time at which the segment reaches the receiver, or `None` while the link is cut.
    arrives_at: Option<Duration>,
}

impl Net {
    fn link(&self, from: Host, to: Host) -> Link {
        self.links.get(&(from, to)).copied().unwrap_or(self.default_link)
    }

    fn is_cut(&self, from: Host, to: Host) -> bool {
        self.cuts.get(&(from, to)).is_some_and(|cuts| *cuts > 0)
    }

    fn delay(&mut self, from: Host, to: Host) -> Duration {
        let Link { delay, jitter, .. } = self.link(from, to);
        if jitter.is_zero() {
            return delay;
        }
        delay + self.rng.random_range(Duration::ZERO..jitter)
    }

    fn is_lost(&mut self, from: Host, to: Host) -> bool {
        let Link { loss, .. } = self.link(from, to);
        loss > 0.0 && self.rng.random_bool(loss.min(0.95))
    }

    /// Returns the transit time of a segment, including retransmissions.
    fn transit_time(&mut self, from: Host, to: Host) -> Duration {
        let mut transit = self.delay(from, to);
        let mut wait = RETRANSMIT_FIRST;
        while self.is_lost(from, to) {
            transit += wait;
            wait = (wait * 2).min(RETRANSMIT_MAX);
        }
        transit
    }

    /// Queues a segment of `bytes` on a link, and returns the time at which it will have been sent.
    /// `previous_sent_at` is that time for the connection's previous segment.
    fn transmit(
        &mut self,
        (from, to): (Host, Host),
        bytes: usize,
        previous_sent_at: Duration,
        now: Duration,
    ) -> Duration {
        let Some(Rate { bytes_per_second, queue }) = self.link(from, to).rate else { return now };
        let duration = Duration::from_secs(1).mul_f64(bytes as f64 / bytes_per_second as f64);
        let busy_until = self.busy_until.entry(from).or_default();
        let waits_until = match bytes {
            ..=PACKET_BYTES => (*busy_until).min(now + queue),
            _ => *busy_until,
        };
        *busy_until = now.max(*busy_until) + duration;
        now.max(waits_until).max(previous_sent_at) + duration
    }

    /// Sends `bytes`, or end-of-stream if `None`, from one end of connection `id`. Returns the
    /// tasks to wake.
    fn send(&mut self, id: u64, end: usize, bytes: Option<Vec<u8>>, now: Duration) -> Vec<Waker> {
        let Some((from, to)) = self.direction(id, end) else { return Vec::new() };
        let delay = self.transit_time(from, to);
        let cut = self.is_cut(from, to);
        let carried_at = self.connections.get(&id).map_or(now, |c| c.pipes[end].sent_until);
        let length = bytes.as_ref().map_or(0, Vec::len);
        let carried_at = self.transmit((from, to), length, carried_at, now);
        let Some(connection) = self.connections.get_mut(&id) else { return Vec::new() };
        let pipe = &mut connection.pipes[end];
        pipe.sent_until = carried_at;
        let held = pipe.segments.back().is_some_and(|last| last.arrives_at.is_none());
        let after = pipe.segments.back().and_then(|last| last.arrives_at).unwrap_or(now);
        let arrives_at = (!cut && !held).then(|| after.max(carried_at + delay));
        pipe.bytes += length;
        pipe.is_write_closed |= bytes.is_none();
        pipe.segments.push_back(Segment { bytes, read: 0, sent_at: now, delay, arrives_at });
        let mut wakers: Vec<_> = connection.ends[1 - end].read_waker.take().into_iter().collect();
        wakers.extend(self.schedule_resets(id, now));
        wakers
    }

    fn direction(&self, id: u64, end: usize) -> Option<(Host, Host)> {
        let ends = &self.connections.get(&id)?.ends;
        Some((ends[end].lifetime.host, ends[1 - end].lifetime.host))
    }

    /// Schedules a reset for each end of connection `id` whose data reaches a closed or crashed
    /// peer. Returns the tasks to wake.
    fn schedule_resets(&mut self, id: u64, now: Duration) -> Vec<Waker> {
        let mut wakers = Vec::new();
        for end in 0..2 {
            let Some((from, to)) = self.direction(id, end) else { return wakers };
            let Some(connection) = self.connections.get(&id) else { return wakers };
            let (local, peer) = (&connection.ends[end], &connection.ends[1 - end]);
            let mut with_bytes =
                connection.pipes[end].segments.iter().filter(|s| s.bytes.is_some());
            let reached = with_bytes.find_map(|s| s.arrives_at);
            let (None, None, Some(_), Some(reached)) =
                (local.close_reason, local.reset_at, peer.close_reason, reached)
            else {
                continue;
            };
            if self.is_cut(to, from) {
                continue;
            }
            let back = self.delay(to, from);
            if let Some(connection) = self.connections.get_mut(&id) {
                connection.ends[end].reset_at = Some(reached.max(now) + back);
                wakers.extend(connection.ends[end].wakers());
            }
        }
        wakers
    }

    /// Marks the segments in flight on a newly cut link for retransmission.
    fn hold_segments(&mut self, from: Host, to: Host, now: Duration) {
        for connection in self.connections.values_mut() {
            for end in 0..2 {
                if connection.ends[end].lifetime.host != from
                    || connection.ends[1 - end].lifetime.host != to
                {
                    continue;
                }
                let segments = &mut connection.pipes[end].segments;
                if connection.ends[end].close_reason == Some(CloseReason::Crashed) {
                    // A crashed sender cannot retransmit.
                    segments.retain(|s| s.arrives_at.is_some_and(|at| at <= now));
                }
                for segment in segments {
                    if segment.arrives_at.is_some_and(|at| at > now) {
                        segment.arrives_at = None;
                    }
                }
                // A reset in flight is never retransmitted.
                let reader = &mut connection.ends[1 - end];
                if reader.reset_at.is_some_and(|at| at > now) {
                    reader.reset_at = None;
                }
            }
        }
    }

    /// Retransmits the segments that were held back while a link was cut, now that it has healed.
    /// Returns the tasks to wake.
    fn release_segments(&mut self, from: Host, to: Host, now: Duration) -> Vec<Waker> {
        let mut wakers = Vec::new();
        let ids: Vec<_> = self.connections.keys().copied().collect();
        for id in ids {
            for end in 0..2 {
                let Some(connection) = self.connections.get_mut(&id) else { continue };
                let (local, peer) =
                    (connection.ends[end].lifetime.host, connection.ends[1 - end].lifetime.host);
                if (local, peer) == (to, from) {
                    // Acknowledgements arrive again.
                    if std::mem::take(&mut connection.pipes[end].unacknowledged) > 0 {
                        wakers.extend(connection.ends[end].write_waker.take());
                    }
                }
                if (local, peer) != (from, to) {
                    continue;
                }
                let mut after = now;
                let mut first = true;
                for segment in &mut connection.pipes[end].segments {
                    if let Some(at) = segment.arrives_at {
                        after = after.max(at);
                        continue;
                    }
                    // The first segment is sent when its timer expires; the rest follow once it is
                    // acknowledged.
                    let again = if std::mem::take(&mut first) {
                        next_transmission(segment.sent_at, now)
                    } else {
                        after
                    };
                    let at = after.max(again + segment.delay);
                    segment.arrives_at = Some(at);
                    after = at;
                }
                wakers.extend(connection.ends[1 - end].wakers());
            }
            wakers.extend(self.schedule_resets(id, now));
        }
        wakers
    }

    fn remove_if_closed(&mut self, id: u64) {
        if self
            .connections
            .get(&id)
            .is_some_and(|c| c.ends.iter().all(|e| e.close_reason.is_some()))
        {
            self.connections.remove(&id);
        }
    }
}

impl ConnectionEnd {
    fn new(lifetime: HostLifetime) -> Self {
        Self { lifetime, close_reason: None, reset_at: None, read_waker: None, write_waker: None }
    }

    fn wakers(&mut self) -> impl Iterator<Item = Waker> {
        self.read_waker.take().into_iter().chain(self.write_waker.take())
    }
}

/// Returns the first retransmission time at or after `now` for a segment first sent at `sent_at`.
fn next_transmission(sent_at: Duration, now: Duration) -> Duration {
    let (mut at, mut wait) = (sent_at, RETRANSMIT_FIRST);
    while at < now {
        at += wait;
        wait = (wait * 2).min(RETRANSMIT_MAX);
    }
    at
}

fn wake(wakers: Vec<Waker>) {
    for waker in wakers {
        waker.wake();
    }
}

#[cfg(test)]
mod tests;
