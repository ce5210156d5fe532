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
/// The longest hold that customers usually tolerate.
const HOLD_MAX: Millis = Millis::minutes(2);
/// The longest usual break, which is a meal break.
const BREAK_MAX: Millis = Millis::hours(1);

/// The limits and averages against which an agent's work in a queue is measured.
#[derive(Clone, Copy, Debug)]
pub struct ActivityBaseline {
    /// The offer timeout, or 0 for no limit.
    pub ring: Millis,
    /// The connect timeout, or 0 for no limit.
    pub connect: Millis,
    /// The wrap-up time, or 0 for no limit.
    pub wrap_up: Millis,
    /// The queue's counters for today.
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
