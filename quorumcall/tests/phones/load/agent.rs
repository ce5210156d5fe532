//! Simulated phone-only agents. They answer most calls after a short delay, and decline or miss a
//! few.

use std::sync::Arc;
use std::time::{Duration, Instant};

use phone_lab::{Call, Phone};
use tokio::time::{sleep, timeout};

use super::LOOK_AGAIN;
use super::caller::{hangs_up, number_of, talks_for, voice};
use super::floor::Floor;

/// Feature code that logs an agent in and makes them ready.
const READY: &str = "*45";
/// Timeout for a feature-code call, during which the connector or Asterisk may be down.
const KEY_MAX: Duration = Duration::from_secs(60);
/// Maximum time for which an unanswered phone may ring: five offer timeouts.
const RING_MAX: Duration = Duration::from_secs(15);
/// Interval at which an idle agent checks for other tasks.
const LOOK_UP: Duration = Duration::from_millis(500);
/// Duration of silence after which a party hangs up.
pub const SILENCE_MAX: Duration = Duration::from_secs(10);

/// An agent's response to a ringing phone.
enum Mood {
    PicksUp,
    Declines,
    LetsItRing,
}

/// Chooses a response from the number of earlier rings.
fn mood(ring: usize) -> Mood {
    match ring % 50 {
        10 | 35 => Mood::Declines,
        20 => Mood::LetsItRing,
        _ => Mood::PicksUp,
    }
}

/// An agent at a phone.
pub struct Agent {
    pub name: String,
    pub city: usize,
    pub phone: Phone,
}

impl Agent {
    /// Takes calls until the floor is closed.
    pub async fn work(self, floor: Arc<Floor>) -> Self {
        while !floor.is_closed() {
            if floor.takes_key(&self.name) {
                self.press_ready(&floor).await;
            }
            if let Some(ring) = self.next_ring(&floor).await {
                self.take(&floor, &ring).await;
            }
        }
        self
    }

    async fn press_ready(&self, floor: &Floor) {
        let began = Instant::now();
        let call = self.phone.call(READY);
        while !call.is_over() {
            if floor.has_died(self.city, began) || began.elapsed() > KEY_MAX {
                return call.hang_up();
            }
            sleep(LOOK_AGAIN).await;
        }
    }

    /// Waits for the phone to ring. Returns `None` if the agent has another task.
    async fn next_ring(&self, floor: &Floor) -> Option<Call> {
        floor.idle();
        let ring = loop {
            if let Ok(ring) = timeout(LOOK_UP, self.phone.next_incoming_call()).await {
                break Some(ring);
            }
            if floor.is_closed() || floor.has_key(&self.name) {
                break None;
            }
        };
        floor.busy();
        ring
    }

    async fn take(&self, floor: &Floor, ring: &Call) {
        let came = ring.began();
        let Some(caller) = number_of(&ring.header("From")) else {
            floor.fault(format!("{}'s phone shows {:?}", self.name, ring.header("From")));
            return ring.hang_up();
        };
        let count = floor.rings(caller, &self.name, self.city, came);
        let is_lost = || floor.has_died(self.city, came);
        let mood = mood(count);
        let rings_for = match mood {
            Mood::LetsItRing => RING_MAX,
            _ => Duration::from_millis(200 + caller as u64 * 53 % 300),
        };
        while !ring.is_over() && !is_lost() && came.elapsed() < rings_for {
            sleep(LOOK_AGAIN).await;
        }
        floor.stopped(caller, &self.name, came);
        if is_lost() {
            return ring.hang_up();
        }
        match mood {
            _ if ring.is_over() => {}
            Mood::PicksUp => {
                ring.answer();
                self.talk(floor, ring, caller).await;
            }
            Mood::Declines => ring.refuse(486),
            Mood::LetsItRing => {
                // A killed Asterisk does not cancel its ringing calls.
                if !floor.was_trouble(came, Instant::now()) {
                    floor.fault(format!("{}'s phone rings on for caller {caller}", self.name));
                }
                ring.hang_up();
            }
        }
        if let Mood::LetsItRing = mood {
            // After a RONA the agent must go ready again.
            floor.wants_calls(&self.name);
        }
    }

    async fn talk(&self, floor: &Floor, call: &Call, caller: usize) {
        let (came, customer) = (call.began(), voice(caller));
        let mut heard = Instant::now();
        let mut talks: Option<Instant> = None;
        while !call.is_over() {
            let voices = call.hears().await;
            if voices == [customer.as_str()] {
                heard = Instant::now();
                floor.talk(caller, &self.name);
                talks.get_or_insert(heard);
            } else if !voices.is_empty() {
                floor.fault(format!("{} hears {voices:?} and not caller {caller}", self.name));
                return call.hang_up();
            }
            let is_done = talks.is_some_and(|since| since.elapsed() > talks_for(caller));
            if is_done && !hangs_up(caller) || floor.has_died(self.city, came) {
                return call.hang_up();
            }
            if heard.elapsed() > SILENCE_MAX {
                if !floor.was_trouble(came, Instant::now()) {
                    floor.fault(format!("{} picked up and hears nobody: {caller}", self.name));
                }
                return call.hang_up();
            }
            sleep(LOOK_AGAIN).await;
        }
    }
}
