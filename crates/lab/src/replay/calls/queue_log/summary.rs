//! Computes and formats queue log statistics, by queue and by agent.

use std::collections::HashSet;
use std::fmt;

use i18n::tr;

use super::events::ExitReason;
use super::visits::{Outcome, QueueVisit};
use crate::replay::calls::queue_summary::{AgentSummary, QueueSummary, Summary};

impl Summary {
    /// Aggregates `visits`, each one stay of a call in a queue. `queues` and `agents` map interned
    /// numbers to names.
    pub(super) fn of(visits: &[QueueVisit], queues: &[Box<str>], agents: &[Box<str>]) -> Self {
        let mut all = QueueSummary::default();
        let mut by_queue = vec![QueueSummary::default(); queues.len()];
        let mut by_agent = vec![AgentSummary::default(); agents.len()];
        let mut calls = HashSet::new();
        for visit in visits {
            all.count(visit);
            by_queue[visit.queue as usize].count(visit);
            if !visit.has_entry {
                continue;
            }
            calls.insert(visit.call);
            if let Outcome::Answered { agent: Some(agent), talked } = visit.outcome {
                let agent = &mut by_agent[agent as usize];
                agent.answered += 1;
                agent.talking_s += u64::from(talked.unwrap_or(0));
            }
        }
        let names =
            |names: &[Box<str>]| names.iter().map(|name| name.to_string()).collect::<Vec<_>>();
        Self {
            calls: calls.len() as u64,
            all,
            queues: names(queues).into_iter().zip(by_queue).collect(),
            agents: names(agents)
                .into_iter()
                .zip(by_agent)
                .filter(|(_, of)| of.answered > 0)
                .collect(),
        }
    }
}

impl QueueSummary {
    fn count(&mut self, visit: &QueueVisit) {
        if !visit.has_entry {
            self.entered_before += 1;
            return;
        }
        self.entered += 1;
        self.waiting_s += u64::from(visit.waited);
        match visit.outcome {
            Outcome::Unknown => self.no_end += 1,
            Outcome::Left(ExitReason::Abandoned) => self.abandoned += 1,
            Outcome::Left(ExitReason::TimedOut) => self.timed_out += 1,
            Outcome::Left(ExitReason::ByKey) => self.left_by_key += 1,
            Outcome::Left(ExitReason::Empty) => self.left_empty += 1,
            Outcome::Answered { talked, .. } => {
                self.answered += 1;
                self.answered_without_end += u64::from(talked.is_none());
                self.talking_s += u64::from(talked.unwrap_or(0));
            }
        }
    }
}

impl fmt::Display for QueueSummary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&tr!("replay-entries-total", visits = self.entered))?;
        for (visits, what) in [
            (self.answered, tr!("replay-entries-answered", visits = self.answered)),
            (self.abandoned, tr!("replay-entries-abandoned", visits = self.abandoned)),
            (self.timed_out, tr!("replay-entries-timed-out", visits = self.timed_out)),
            (self.left_by_key, tr!("replay-entries-key-exit", visits = self.left_by_key)),
            (self.left_empty, tr!("replay-entries-empty-exit", visits = self.left_empty)),
            (self.no_end, tr!("replay-entries-unfinished", visits = self.no_end)),
            (self.entered_before, tr!("replay-entries-before-log", visits = self.entered_before)),
        ] {
            if visits > 0 {
                write!(f, ", {what}")?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use i18n::Language;

    use super::*;

    #[test]
    fn translated_count_is_not_mistaken_for_dtmf_key() {
        let visits = QueueSummary {
            entered: 9,
            timed_out: 4,
            left_by_key: 3,
            left_empty: 2,
            ..QueueSummary::default()
        };
        for language in [Language::Ukrainian, Language::Russian] {
            let text = language.scope(|| visits.to_string());
            let counts: Vec<_> = text.split(": ").skip(1).map(|rest| &rest[..1]).collect();
            assert_eq!(counts, ["9", "4", "3", "2"], "{text}");
        }
    }
}
