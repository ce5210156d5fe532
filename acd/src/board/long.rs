//! When an agent's activity is long: near a limit of the queue, or far above its average.

use super::{Board, Doing};
use crate::agent::Agent;
use crate::alarm::JUDGED_MIN;
use crate::queue::Queue;
use crate::time::{LogTime, Millis};

/// A conversation is long if it takes this many times the average of its queue today.
const AVERAGES: u64 = 3;
/// The longest time that customers usually put up with on hold.
const HOLD_MAX: Millis = Millis::minutes(2);
/// The longest usual break: a meal.
const BREAK_MAX: Millis = Millis::hours(1);

impl Board {
    /// The time from which on what an agent does is long. None: it may take any time.
    pub fn long_from(&self, agent: &Agent) -> Option<LogTime> {
        let (doing, since) = self.doing(agent);
        let queue = || self.queue_of(agent, (doing, since));
        let after = match doing {
            Doing::Talking | Doing::Writing => {
                let today = queue()?.metrics.today_at(self.now, &self.settings);
                let average = today.aht_ms().scaled(1).filter(|_| today.handled >= JUDGED_MIN)?;
                Millis(average.saturating_mul(AVERAGES))
            }
            Doing::Connecting => near(queue()?.config.connect_timeout)?,
            Doing::Ringing => near(queue()?.config.offer_timeout)?,
            Doing::WrapUp => near(agent.wrap_up_in(queue()?))?,
            Doing::OnHold => HOLD_MAX,
            Doing::NotReady => BREAK_MAX,
            Doing::Ready | Doing::Unreachable | Doing::Offline => return None,
        };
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
