//! Thresholds at which an agent's activity counts as long: near a queue limit, or far above the
//! queue's average.

use super::{AgentActivity, Board};
use crate::agent::Agent;
use crate::alarm::JUDGED_MIN;
use crate::metrics::QueueCounters;
use crate::queue::Queue;
use crate::time::{LogTime, Millis};

/// A conversation is flagged as long once it lasts this multiple of its queue's average handling
/// time today.
const LONG_AHT_FACTOR: u64 = 3;
/// The hold time after which an agent's activity is flagged as unusually long. Customers do not
/// usually tolerate a longer hold.
const HOLD_MAX: Millis = Millis::minutes(2);
/// The not-ready time after which an agent's activity is flagged as unusually long. It allows for a
/// meal break, the longest usual break.
const BREAK_MAX: Millis = Millis::hours(1);

/// A queue's time limits and daily counters, from which the thresholds for flagging an agent's
/// activity as unusually long are derived.
#[derive(Clone, Copy, Debug)]
pub struct ActivityBaseline {
    /// The time that an agent has to accept an offer from the queue, or 0 for no limit.
    pub ring: Millis,
    /// The time allowed for connecting an accepted call to its agent, or 0 for no limit.
    pub connect: Millis,
    /// The time that the agent has to wrap up a contact from the queue, or 0 for no limit.
    pub wrap_up: Millis,
    /// The queue's counters for today, which give its average handling time.
    pub today: QueueCounters,
}

impl AgentActivity {
    /// Returns the duration after which this activity is flagged as unusually long, or `None` if
    /// there is no threshold.
    #[doc(alias = "long_threshold")]
    pub fn long_after(self, baseline: impl FnOnce() -> Option<ActivityBaseline>) -> Option<Millis> {
        match self {
            Self::Talking | Self::Writing => {
                let ActivityBaseline { today, .. } = baseline()?;
                let average = today.aht_ms().scaled(1).filter(|_| today.handled >= JUDGED_MIN)?;
                Some(Millis(average.saturating_mul(LONG_AHT_FACTOR)))
            }
            Self::Connecting => warning_threshold(baseline()?.connect),
            Self::Ringing => warning_threshold(baseline()?.ring),
            Self::WrapUp => warning_threshold(baseline()?.wrap_up),
            Self::OnHold => Some(HOLD_MAX),
            Self::NotReady => Some(BREAK_MAX),
            Self::Ready | Self::Unreachable | Self::Offline => None,
        }
    }
}

impl Board {
    /// Returns the time at which an agent's current activity is flagged as unusually long, or
    /// `None` if there is no threshold.
    pub fn long_from(&self, agent: &Agent) -> Option<LogTime> {
        let (activity, since) = self.activity(agent);
        let pace = |queue: &Queue| ActivityBaseline {
            ring: queue.config.offer_timeout,
            connect: queue.config.connect_timeout,
            wrap_up: agent.wrap_up_for(queue),
            today: queue.metrics.today_at(self.now, &self.settings),
        };
        let after = activity.long_after(|| self.queue_of(agent, (activity, since)).map(pace))?;
        Some(since.plus(after))
    }

    /// Returns the queue of the contact that determines an agent's current activity.
    fn queue_of(&self, agent: &Agent, activity: (AgentActivity, LogTime)) -> Option<&Queue> {
        let mut at_hand = agent.work.iter().map(|slot| self.contact(*slot));
        if let Some(contact) =
            at_hand.find(|contact| AgentActivity::with(contact) == Some(activity))
        {
            return Some(self.queue(contact.queue));
        }
        let transferred =
            agent.passed_on.iter().find(|one| (AgentActivity::WrapUp, one.since) == activity)?;
        self.queues.iter().find(|queue| *queue.id() == transferred.queue)
    }
}

/// Returns the duration after which an activity with time limit `limit` is flagged as long: three
/// quarters of the limit. Returns `None` if `limit` is 0, meaning no limit.
fn warning_threshold(limit: Millis) -> Option<Millis> {
    (limit > Millis::ZERO).then_some(Millis(limit.0 / 4 * 3))
}
