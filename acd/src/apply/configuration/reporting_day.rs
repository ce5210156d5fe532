//! Keeps today's live counters when a change of the time zone moves the start of the day.

use alloc::vec::Vec;

use crate::level;
use crate::metrics::Block;
use crate::state::centre::Centre;
use crate::time::LogTime;

impl Centre {
    /// Assigns the counters of the day that began at `old` to the current reporting day. They would
    /// otherwise be reset at the next interval, as if midnight had passed.
    pub(super) fn carry_over_day(&mut self, old: LogTime) {
        let new = self.settings.day_start(self.clocks.now);
        if new == old || !self.supports_level(level::DAY_CARRY_OVER) {
            return;
        }
        for slot in self.queues.slots().collect::<Vec<_>>() {
            let queue = self.queues.get_mut(slot);
            carry_over(&mut queue.metrics, old, new);
            if let Some(outgoing) = queue.outgoing.as_deref_mut() {
                carry_over(outgoing, old, new);
            }
        }
        for slot in self.agents.slots().collect::<Vec<_>>() {
            let agent = self.agents.get_mut(slot);
            carry_over(&mut agent.metrics, old, new);
            if let Some(outgoing) = agent.outgoing.as_deref_mut() {
                carry_over(outgoing, old, new);
            }
        }
        for slot in self.sites.slots().collect::<Vec<_>>() {
            carry_over(&mut self.sites.get_mut(slot).metrics, old, new);
        }
    }
}

/// Daily counters cannot be split, so they are kept whole unless all their counts precede `new`.
fn carry_over<C>(block: &mut Block<C>, old: LogTime, new: LogTime) {
    if block.day_start == old && block.interval_start >= new {
        block.day_start = new;
    }
}
