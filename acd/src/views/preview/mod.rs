//! Previews: dry runs of commands on a copy of the centre, so that predictions use the real rules.
//!
//! ```text
//! Centre::clone (the original keeps running) → Centre::preview → replies, events, state before and after
//! ```
//!
//! Several commands are applied in sequence to the same copy, as the steps of one plan such as a
//! bulk agent move or a configuration file.
//!
//! A preview costs one clone, 5 ms for 100,000 contacts (`benches/snapshots.rs`), plus the
//! commands.

mod arrivals;
mod predictions;

use alloc::vec::Vec;

use self::arrivals::AdmissionOutcomes;
use crate::board::Board;
use crate::command::Submission;
use crate::event::Event;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::time::{LogTime, Millis};

pub use self::arrivals::Newcomers;
pub use self::predictions::{AgentPrediction, ContactPrediction, PredictedState, Staffing};

released_names!(preview);

/// The predicted effect of a sequence of commands.
pub struct Preview {
    /// The result of each command, in order. A rejected command changes nothing and does not stop
    /// the next.
    pub answers: Vec<Result<Reply, Rejection>>,
    /// The events that the commands would cause, in order.
    pub events: Vec<Event>,
    /// A dashboard snapshot of the centre before the previewed commands.
    pub before: Board,
    /// The state of the centre after the previewed commands.
    pub centre: Centre,
    admissions_before: AdmissionOutcomes,
}

impl Centre {
    /// Applies `submissions` in sequence at `now` as a dry run and returns their effect.
    ///
    /// Deadlines that are already due fire first. Their events are not reported, since they would
    /// happen anyway.
    ///
    /// Consumes the centre, so clone it first.
    pub fn preview(
        mut self,
        now: LogTime,
        submissions: impl IntoIterator<Item = Submission>,
    ) -> Preview {
        let index = self.entry.index + 1;
        loop {
            self.begin(index, now);
            self.end(&mut Vec::new());
            if self.next_deadline().is_none_or(|next| next > self.now()) {
                break;
            }
        }
        let (before, admissions_before) = (self.board(), self.admission_outcomes());
        let mut events = Vec::new();
        let submissions = submissions.into_iter();
        let answers =
            submissions.map(|submission| self.apply(index, now, submission, &mut events)).collect();
        Preview { answers, events, before, centre: self, admissions_before }
    }
}

impl Preview {
    /// Advances the preview by `span` without further commands, adding the events of the deadlines
    /// that fire. Does nothing if clients control log time.
    #[must_use]
    pub fn after(mut self, span: Millis) -> Self {
        let centre = &mut self.centre;
        if centre.replay || span == Millis::ZERO {
            return self;
        }
        let until = centre.now().plus(span);
        loop {
            // Fire one deadline at a time, as the leader would.
            let due = centre.next_deadline().filter(|due| *due <= until);
            centre.begin(centre.entry.index + 1, due.unwrap_or(until));
            centre.end(&mut self.events);
            if due.is_none() {
                return self;
            }
        }
    }
}
