//! Simulated phone-only agents. They answer most calls after a short delay, and decline or miss a
//! few.

use std::sync::Arc;
use std::time::{Duration, Instant};

use phone_lab::{Call, Phone};
use tokio::time::{sleep, timeout};

use super::POLL_INTERVAL;
use super::caller::{caller_hangs_up, caller_index, talk_time, voice};
use super::tracker::LoadTracker;

/// Feature code that logs an agent in and makes them ready.
const READY_CODE: &str = "*45";
/// Timeout for a feature-code call, during which the connector or Asterisk may be down.
const FEATURE_CODE_TIMEOUT: Duration = Duration::from_secs(60);
/// Maximum time for which an unanswered phone may ring: five offer timeouts.
const RING_MAX: Duration = Duration::from_secs(15);
/// Interval at which an idle simulated agent checks whether to dial the ready code or stop.
const IDLE_POLL_INTERVAL: Duration = Duration::from_millis(500);
/// Duration of silence after which a party hangs up.
pub const SILENCE_MAX: Duration = Duration::from_secs(10);

/// An agent's response to a ringing phone.
enum RingResponse {
    Answer,
    Decline,
    Miss,
}

/// Chooses whether an agent answers, declines or misses a call, based on the number of earlier
/// rings.
fn ring_response(earlier_rings: usize) -> RingResponse {
    match earlier_rings % 50 {
        10 | 35 => RingResponse::Decline,
        20 => RingResponse::Miss,
        _ => RingResponse::Answer,
    }
}

/// A simulated phone-only agent.
pub struct Agent {
    pub name: String,
    pub site: usize,
    pub phone: Phone,
}

impl Agent {
    /// Takes calls until `tracker` signals the end of the load test.
    pub async fn take_calls(self, tracker: Arc<LoadTracker>) -> Self {
        while !tracker.is_closed() {
            if tracker.take_ready_request(&self.name) {
                self.dial_ready(&tracker).await;
            }
            if let Some(ring) = self.next_ring(&tracker).await {
                self.answer_call(&tracker, &ring).await;
            }
        }
        self
    }

    async fn dial_ready(&self, tracker: &LoadTracker) {
        let start = Instant::now();
        let call = self.phone.call(READY_CODE);
        while !call.has_ended() {
            if tracker.has_died(self.site, start) || start.elapsed() > FEATURE_CODE_TIMEOUT {
                return call.hang_up();
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Waits for the agent's phone to ring. Returns `None` if the agent must dial the ready code or
    /// the test is ending.
    async fn next_ring(&self, tracker: &LoadTracker) -> Option<Call> {
        tracker.record_idle();
        let ring = loop {
            if let Ok(ring) = timeout(IDLE_POLL_INTERVAL, self.phone.next_incoming_call()).await {
                break Some(ring);
            }
            if tracker.is_closed() || tracker.has_ready_request(&self.name) {
                break None;
            }
        };
        tracker.record_busy();
        ring
    }

    async fn answer_call(&self, tracker: &LoadTracker, ring: &Call) {
        let rang_at = ring.started_at();
        let Some(caller) = caller_index(&ring.header("From")) else {
            tracker.record_violation(format!(
                "{}'s phone shows {:?}",
                self.name,
                ring.header("From")
            ));
            return ring.hang_up();
        };
        let count = tracker.record_ring(caller, &self.name, self.site, rang_at);
        let is_lost = || tracker.has_died(self.site, rang_at);
        let mood = ring_response(count);
        let rings_for = match mood {
            RingResponse::Miss => RING_MAX,
            _ => Duration::from_millis(200 + caller as u64 * 53 % 300),
        };
        while !ring.has_ended() && !is_lost() && rang_at.elapsed() < rings_for {
            sleep(POLL_INTERVAL).await;
        }
        tracker.record_ring_end(caller, &self.name, rang_at);
        if is_lost() {
            return ring.hang_up();
        }
        match mood {
            _ if ring.has_ended() => {}
            RingResponse::Answer => {
                ring.answer();
                self.talk(tracker, ring, caller).await;
            }
            RingResponse::Decline => ring.refuse(486),
            RingResponse::Miss => {
                // A killed Asterisk does not cancel its ringing calls.
                if !tracker.overlaps_failure(rang_at, Instant::now()) {
                    tracker.record_violation(format!(
                        "{}'s phone rings on for caller {caller}",
                        self.name
                    ));
                }
                ring.hang_up();
            }
        }
        if let RingResponse::Miss = mood {
            // After a RONA the agent must go ready again.
            tracker.request_ready(&self.name);
        }
    }

    async fn talk(&self, tracker: &LoadTracker, call: &Call, caller: usize) {
        let (rang_at, customer) = (call.started_at(), voice(caller));
        let mut last_audio = Instant::now();
        let mut talking_since: Option<Instant> = None;
        while !call.has_ended() {
            let voices = call.audible_voices().await;
            if voices == [customer.as_str()] {
                last_audio = Instant::now();
                tracker.record_audio(caller, &self.name);
                talking_since.get_or_insert(last_audio);
            } else if !voices.is_empty() {
                tracker.record_violation(format!(
                    "{} hears {voices:?} and not caller {caller}",
                    self.name
                ));
                return call.hang_up();
            }
            let is_done = talking_since.is_some_and(|since| since.elapsed() > talk_time(caller));
            if is_done && !caller_hangs_up(caller) || tracker.has_died(self.site, rang_at) {
                return call.hang_up();
            }
            if last_audio.elapsed() > SILENCE_MAX {
                if !tracker.overlaps_failure(rang_at, Instant::now()) {
                    tracker.record_violation(format!(
                        "{} picked up and hears nobody: {caller}",
                        self.name
                    ));
                }
                return call.hang_up();
            }
            sleep(POLL_INTERVAL).await;
        }
    }
}
