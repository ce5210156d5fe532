//! Simulated callers. Most wait for an agent; some abandon.

use std::sync::Arc;
use std::time::{Duration, Instant};

use phone_lab::{Call, Dial, Phone};
use tokio::time::sleep;

use super::agent::SILENCE_MAX;
use super::floor::{CallOutcome, LoadTracker};
use super::{POLL_INTERVAL, is_agent};

/// The queue's phone number.
const SUPPORT: &str = "600";
/// Number of distinct caller voices. A process supports about 500, including the agents'.
const VOICES: usize = 300;
/// Prefix of caller numbers. `DIGITS` digits follow it.
const AREA: &str = "044";
const DIGITS: usize = 7;
/// Wait after which a call counts as forgotten.
const WAIT_MAX: Duration = Duration::from_secs(180);
/// Delay before redialling a busy number.
const REDIAL_DELAY: Duration = Duration::from_secs(1);

/// Returns a caller's voice.
pub fn voice(number: usize) -> String {
    format!("caller{}", number % VOICES)
}

/// Extracts the caller's index from a caller ID.
pub fn caller_index(from: &str) -> Option<usize> {
    let numbers = from.split(|c: char| !c.is_ascii_digit());
    let mut numbers = numbers.filter_map(|digits| digits.strip_prefix(AREA));
    numbers.find(|digits| digits.len() == DIGITS)?.parse().ok()
}

/// Returns whether the caller, rather than the agent, ends the call.
pub fn caller_hangs_up(number: usize) -> bool {
    (number / 2).is_multiple_of(2)
}

/// Returns the talk time of a call.
pub fn talk_time(number: usize) -> Duration {
    Duration::from_millis(700 + number as u64 * 131 % 1_300)
}

/// Returns how long an impatient caller waits before abandoning, or `None` for a patient caller.
fn patience(number: usize) -> Option<Duration> {
    (number % 19 == 7).then(|| Duration::from_millis(50 + number as u64 * 37 % 1_000))
}

/// Dials until the call is accepted, and runs it to completion.
pub async fn call(floor: Arc<LoadTracker>, phone: Arc<Phone>, site: usize, number: usize) {
    let from = format!("{AREA}{number:0DIGITS$}");
    let end = loop {
        let dial = Dial::to(SUPPORT).from(from.as_str()).voice(voice(number));
        let started = floor.record_dial(number, site);
        let call = phone.dial(dial);
        match (Caller { tracker: &floor, call, site, number, started }).wait().await {
            Some(end) => break end,
            None => sleep(REDIAL_DELAY).await,
        }
    };
    floor.record_outcome(number, end);
}

struct Caller<'a> {
    tracker: &'a LoadTracker,
    call: Call,
    site: usize,
    number: usize,
    started: Instant,
}

impl Caller<'_> {
    /// Waits for the call's outcome. Returns `None` if Asterisk was starting up and rejected the
    /// call.
    async fn wait(&self) -> Option<CallOutcome> {
        let Self { tracker, call, number, started, .. } = self;
        loop {
            if self.is_lost() {
                call.hang_up();
                return Some(CallOutcome::Lost);
            }
            if call.has_ended() {
                // The conversation was too short to observe here.
                if tracker.has_talked(*number) {
                    return Some(CallOutcome::Served);
                }
                // The agent answered, but the agent's Asterisk died before any audio flowed.
                if tracker.has_lost_agent(*number) {
                    return Some(CallOutcome::Lost);
                }
                let ending = call.until_ended().await;
                if ending.code >= 400 && tracker.was_down(self.site, *started) {
                    return None;
                }
                tracker.record_violation(format!("caller {number} was not answered: {ending:?}"));
                return Some(CallOutcome::Forgotten);
            }
            if patience(*number).is_some_and(|patience| started.elapsed() > patience) {
                call.hang_up();
                return Some(CallOutcome::Abandoned);
            }
            if started.elapsed() > WAIT_MAX {
                tracker.record_violation(format!("caller {number} waits for ever"));
                call.hang_up();
                return Some(CallOutcome::Forgotten);
            }
            if self.listen().await.iter().any(|voice| is_agent(voice)) {
                return Some(self.talk().await);
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Returns the voices that the caller hears. More than one is a fault.
    async fn listen(&self) -> Vec<String> {
        let voices = self.call.audible_voices().await;
        if voices.len() > 1 {
            self.tracker.record_violation(format!("caller {} hears {voices:?}", self.number));
        }
        for agent in voices.iter().filter(|voice| is_agent(voice)) {
            self.tracker.record_audio(self.number, agent);
        }
        voices
    }

    async fn talk(&self) -> CallOutcome {
        let since = Instant::now();
        let mut last_audio = since;
        while !self.call.has_ended() {
            let is_done = caller_hangs_up(self.number) && since.elapsed() > talk_time(self.number);
            if is_done || self.is_lost() {
                self.call.hang_up();
                break;
            }
            if !self.listen().await.is_empty() {
                last_audio = Instant::now();
            }
            if last_audio.elapsed() > SILENCE_MAX {
                if !self.tracker.overlaps_failure(self.started, Instant::now()) {
                    self.tracker
                        .record_violation(format!("caller {} was left in silence", self.number));
                }
                self.call.hang_up();
            }
            sleep(POLL_INTERVAL).await;
        }
        CallOutcome::Served
    }

    /// Returns whether the Asterisk that carried the call has died.
    fn is_lost(&self) -> bool {
        self.tracker.has_died(self.site, self.started)
    }
}
