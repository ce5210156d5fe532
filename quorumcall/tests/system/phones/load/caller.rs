//! Simulated callers. Most wait for an agent; some abandon.

use std::sync::Arc;
use std::time::{Duration, Instant};

use phone_lab::{Call, Dial, Phone};
use tokio::time::sleep;

use super::agent::SILENCE_MAX;
use super::tracker::{CallOutcome, LoadTracker};
use super::{POLL_INTERVAL, is_agent};

/// The extension that callers dial to reach the support queue.
const SUPPORT_EXTENSION: &str = "600";
/// Number of distinct test audio signals (voices) that identify callers. A process supports about
/// 500, including the agents'.
const VOICES: usize = 300;
/// Area code of the simulated callers' phone numbers. `DIGITS` digits follow it.
const AREA_CODE: &str = "044";
const DIGITS: usize = 7;
/// Waiting time after which an unanswered call counts as forgotten by the contact centre.
const WAIT_MAX: Duration = Duration::from_secs(180);
/// Delay before redialling a busy number.
const REDIAL_DELAY: Duration = Duration::from_secs(1);

/// Returns the name of the test audio signal that identifies a caller.
pub fn voice(caller_index: usize) -> String {
    format!("caller{}", caller_index % VOICES)
}

/// Extracts the caller's index from a caller ID.
pub fn caller_index(from: &str) -> Option<usize> {
    let numbers = from.split(|c: char| !c.is_ascii_digit());
    let mut numbers = numbers.filter_map(|digits| digits.strip_prefix(AREA_CODE));
    numbers.find(|digits| digits.len() == DIGITS)?.parse().ok()
}

/// Returns whether the caller, rather than the agent, ends the call.
pub fn caller_hangs_up(caller_index: usize) -> bool {
    (caller_index / 2).is_multiple_of(2)
}

/// Returns the talk time of a call.
pub fn talk_time(caller_index: usize) -> Duration {
    Duration::from_millis(700 + caller_index as u64 * 131 % 1_300)
}

/// Returns how long an impatient caller waits before abandoning, or `None` for a patient caller.
fn patience(caller_index: usize) -> Option<Duration> {
    (caller_index % 19 == 7).then(|| Duration::from_millis(50 + caller_index as u64 * 37 % 1_000))
}

/// Simulates one caller: dials until the call is accepted, and runs the call to completion.
pub async fn run_caller(
    tracker: Arc<LoadTracker>,
    phone: Arc<Phone>,
    site: usize,
    caller_index: usize,
) {
    let from = format!("{AREA_CODE}{caller_index:0DIGITS$}");
    let end = loop {
        let dial = Dial::to(SUPPORT_EXTENSION).from(from.as_str()).voice(voice(caller_index));
        let started = tracker.record_dial(caller_index, site);
        let call = phone.dial(dial);
        match (Caller { tracker: &tracker, call, site, number: caller_index, started })
            .wait_for_outcome()
            .await
        {
            Some(end) => break end,
            None => sleep(REDIAL_DELAY).await,
        }
    };
    tracker.record_outcome(caller_index, end);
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
    async fn wait_for_outcome(&self) -> Option<CallOutcome> {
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

    /// Returns the test audio signals (voices) that the caller hears. Hearing more than one is
    /// recorded as a violation.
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
