//! Simulated callers. Most wait for an agent; some abandon.

use std::sync::Arc;
use std::time::{Duration, Instant};

use phone_lab::{Call, Dial, Phone};
use tokio::time::sleep;

use super::agent::SILENCE_MAX;
use super::floor::{End, Floor};
use super::{LOOK_AGAIN, is_agent};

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
const DIAL_AGAIN: Duration = Duration::from_secs(1);

/// Returns a caller's voice.
pub fn voice(number: usize) -> String {
    format!("caller{}", number % VOICES)
}

/// Extracts the caller's index from a caller ID.
pub fn number_of(from: &str) -> Option<usize> {
    let numbers = from.split(|c: char| !c.is_ascii_digit());
    let mut numbers = numbers.filter_map(|digits| digits.strip_prefix(AREA));
    numbers.find(|digits| digits.len() == DIGITS)?.parse().ok()
}

/// Returns whether the caller, rather than the agent, ends the call.
pub fn hangs_up(number: usize) -> bool {
    (number / 2).is_multiple_of(2)
}

/// Returns the talk time of a call.
pub fn talks_for(number: usize) -> Duration {
    Duration::from_millis(700 + number as u64 * 131 % 1_300)
}

/// Returns how long an impatient caller waits before abandoning, or `None` for a patient caller.
fn patience(number: usize) -> Option<Duration> {
    (number % 19 == 7).then(|| Duration::from_millis(50 + number as u64 * 37 % 1_000))
}

/// Dials until the call is accepted, and runs it to completion.
pub async fn call(floor: Arc<Floor>, phone: Arc<Phone>, city: usize, number: usize) {
    let from = format!("{AREA}{number:0DIGITS$}");
    let end = loop {
        let dial = Dial::to(SUPPORT).from(from.as_str()).voice(voice(number));
        let began = floor.dials(number, city);
        let call = phone.dial(dial);
        match (Caller { floor: &floor, call, city, number, began }).wait().await {
            Some(end) => break end,
            None => sleep(DIAL_AGAIN).await,
        }
    };
    floor.ended(number, end);
}

struct Caller<'a> {
    floor: &'a Floor,
    call: Call,
    city: usize,
    number: usize,
    began: Instant,
}

impl Caller<'_> {
    /// Waits for the call's outcome. Returns `None` if Asterisk was starting up and rejected the
    /// call.
    async fn wait(&self) -> Option<End> {
        let Self { floor, call, number, began, .. } = self;
        loop {
            if self.is_lost() {
                call.hang_up();
                return Some(End::Lost);
            }
            if call.is_over() {
                // The conversation was too short to observe here.
                if floor.has_talked(*number) {
                    return Some(End::Served);
                }
                // The agent answered, but the agent's Asterisk died before any audio flowed.
                if floor.has_lost_agent(*number) {
                    return Some(End::Lost);
                }
                let ending = call.until_over().await;
                if ending.code >= 400 && floor.was_away(self.city, *began) {
                    return None;
                }
                floor.fault(format!("caller {number} was not answered: {ending:?}"));
                return Some(End::Forgotten);
            }
            if patience(*number).is_some_and(|patience| began.elapsed() > patience) {
                call.hang_up();
                return Some(End::GaveUp);
            }
            if began.elapsed() > WAIT_MAX {
                floor.fault(format!("caller {number} waits for ever"));
                call.hang_up();
                return Some(End::Forgotten);
            }
            if self.listen().await.iter().any(|voice| is_agent(voice)) {
                return Some(self.talk().await);
            }
            sleep(LOOK_AGAIN).await;
        }
    }

    /// Returns the voices that the caller hears. More than one is a fault.
    async fn listen(&self) -> Vec<String> {
        let voices = self.call.hears().await;
        if voices.len() > 1 {
            self.floor.fault(format!("caller {} hears {voices:?}", self.number));
        }
        for agent in voices.iter().filter(|voice| is_agent(voice)) {
            self.floor.talk(self.number, agent);
        }
        voices
    }

    async fn talk(&self) -> End {
        let since = Instant::now();
        let mut heard = since;
        while !self.call.is_over() {
            let is_done = hangs_up(self.number) && since.elapsed() > talks_for(self.number);
            if is_done || self.is_lost() {
                self.call.hang_up();
                break;
            }
            if !self.listen().await.is_empty() {
                heard = Instant::now();
            }
            if heard.elapsed() > SILENCE_MAX {
                if !self.floor.was_trouble(self.began, Instant::now()) {
                    self.floor.fault(format!("caller {} was left in silence", self.number));
                }
                self.call.hang_up();
            }
            sleep(LOOK_AGAIN).await;
        }
        End::Served
    }

    /// Returns whether the Asterisk that carried the call has died.
    fn is_lost(&self) -> bool {
        self.floor.has_died(self.city, self.began)
    }
}
