//! When an agent's activity is long: near a limit of the queue, or far above its average.

use super::{Board, Doing};
use crate::agent::Agent;
use crate::alarm::JUDGED_MIN;
use crate::metrics::QueueCounters;
use crate::queue::Queue;
use crate::time::{LogTime, Millis};

/// A conversation is long if it takes this many times the average of its queue today.
const AVERAGES: u64 = 3;
/// The longest time that customers usually put up with on hold.
const HOLD_MAX: Millis = Millis::minutes(2);
/// The longest usual break: a meal.
const BREAK_MAX: Millis = Millis::hours(1);

/// What an agent's work in a queue is measured by.
#[derive(Clone, Copy, Debug)]
pub struct Pace {
    /// The time for which an offer rings. 0: there is no limit.
    pub ring: Millis,
    /// The same for connecting.
    pub connect: Millis,
    /// The same for wrap-up.
    pub wrap_up: Millis,
    /// The counters of the queue today.
    pub today: QueueCounters,
}

impl Doing {
    /// After how long it is long. None: it may take any time.
    pub fn long_after(self, pace: impl FnOnce() -> Option<Pace>) -> Option<Millis> {
        match self {
            Self::Talking | Self::Writing => {
                let Pace { today, .. } = pace()?;
                let average = today.aht_ms().scaled(1).filter(|_| today.handled >= JUDGED_MIN)?;
                Some(Millis(average.saturating_mul(AVERAGES)))
            }
            Self::Connecting => near(pace()?.connect),
            Self::Ringing => near(pace()?.ring),
            Self::WrapUp => near(pace()?.wrap_up),
            Self::OnHold => Some(HOLD_MAX),
            Self::NotReady => Some(BREAK_MAX),
            Self::Ready | Self::Unreachable | Self::Offline => None,
        }
    }
}

impl Board {
    /// The time from which on what an agent does is long. None: it may take any time.
    pub fn long_from(&self, agent: &Agent) -> Option<LogTime> {
        let (doing, since) = self.doing(agent);
        let pace = |queue: &Queue| Pace {
            ring: queue.config.offer_timeout,
            connect: queue.config.connect_timeout,
            wrap_up: agent.wrap_up_in(queue),
            today: queue.metrics.today_at(self.now, &self.settings),
        };
        let after = doing.long_after(|| self.queue_of(agent, (doing, since)).map(pace))?;
        Some(since.plus(after))
    }

    /// The queue of the contact with which an agent does this since then.
    fn queue_of(&self, agent: &Agent, doing: (Doing, LogTime)) -> Option<&Queue> {
        let mut at_hand = agent.work.iter().map(|slot| self.contact(*slot));
        if let Some(contact) = at_hand.find(|contact| Doing::with(contact) == Some(doing)) {
            return Some(self.queue(contact.queue));
        }
        let passed_on = agent.passed_on.iter().find(|one| (Doing::WrapUp, one.since) == doing)?;
        self.queues.iter().find(|queue| *queue.id() == passed_on.queue)
    }
}

/// The beginning of the last quarter of a limit. None: there is no limit.
fn near(limit: Millis) -> Option<Millis> {
    (limit > Millis::ZERO).then_some(Millis(limit.0 / 4 * 3))
}
