//! Plays the callers and agents of a log against a contact centre, turn by turn.
//!
//! ```text
//! until nothing is left to do:
//!   advance time to the next action or the centre's next deadline
//!   deadline:  fire it → deliver the events
//!   otherwise: one person acts → the centre responds → deliver the events → …
//! ```
//!
//! Only one command runs at a time, and its events are delivered before the next. The result
//! therefore depends only on the log, whether the centre is in process or a cluster.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use acd::command::{Command, ContactCommand, Submission};
use acd::event::Event;
use acd::ids::ContactId;
use acd::time::LogTime;

use super::args::Speed;
use super::ledger::Ledger;
use super::timeline::Timeline;
use super::world::World;

/// The codes of harmless rejections: the replayed action arrived after the caller had gone or the
/// offer had ended.
const STALE_REJECTIONS: [&str; 3] = ["stale-token", "wrong-state", "stale-session"];

/// The centre's response to a command.
pub(crate) struct CommandResponse {
    /// The rejection code, or `None` if the command was applied.
    pub(crate) rejection: Option<String>,
    /// The events, in order.
    pub(crate) events: Vec<Event>,
}

/// A contact centre whose log time is controlled by the replay.
pub(crate) trait ReplayTarget {
    /// The error that aborts a replay.
    type Error;

    /// Returns the log time at which the centre's next timer fires, such as an offer timeout, or
    /// `None` if no timer is set.
    async fn next_deadline(&mut self) -> Result<Option<LogTime>, Self::Error>;

    /// Advances log time to `now`, fires the centre's timers that are due by then, and returns the
    /// resulting events.
    async fn advance_to(&mut self, now: LogTime) -> Result<Vec<Event>, Self::Error>;

    /// Advances time to `now` and applies a command.
    async fn submit(
        &mut self,
        now: LogTime,
        submission: Submission,
    ) -> Result<CommandResponse, Self::Error>;

    /// Returns why a contact is waiting: the number of agents excluded by each routing rule. Each
    /// agent counts under the first rule that excludes them.
    async fn wait_reasons(
        &mut self,
        contact: &ContactId,
    ) -> Result<BTreeMap<String, u32>, Self::Error>;
}

/// The result of a replay.
pub(crate) struct Playback {
    /// The ledger of acknowledgements and events.
    pub(crate) ledger: Ledger,
    /// The number of rejected commands by code, excluding those sent after the caller had gone or
    /// the offer had ended.
    pub(crate) rejected: BTreeMap<String, u64>,
    /// The timeline requested with `--explain`.
    pub(crate) timeline: Option<Timeline>,
}

/// Paces log time against the wall clock.
pub(crate) struct Pacer {
    speed: Speed,
    from: LogTime,
    since: Instant,
}

impl Pacer {
    /// Creates a pacer that maps the present moment to log time `start`.
    pub(crate) fn new(speed: Speed, start: LogTime) -> Self {
        Self { speed, from: start, since: Instant::now() }
    }

    /// Waits until log time `to` is due.
    async fn wait_for(&self, to: LogTime) {
        let Speed::Times(times) = self.speed else {
            return;
        };
        let due = Duration::from_millis(to.since(self.from).0) / times.get();
        tokio::time::sleep(due.saturating_sub(self.since.elapsed())).await;
    }
}

/// Runs the simulated callers' and agents' actions and the centre's timers in time order.
/// `progress` receives the log time and the number of calls so far.
pub(crate) async fn play<V: ReplayTarget>(
    target: &mut V,
    world: &mut World<'_>,
    pacer: Pacer,
    explain: Option<&ContactId>,
    mut progress: impl FnMut(LogTime, u64),
) -> Result<Playback, V::Error> {
    let mut now = pacer.from;
    let mut calls = 0;
    let mut played = Playback {
        ledger: Ledger::default(),
        rejected: BTreeMap::new(),
        timeline: explain.cloned().map(Timeline::new),
    };
    while let Some(next) = world.next_time() {
        let due = target.next_deadline().await?.filter(|due| *due < next);
        now = due.unwrap_or(next).max(now);
        pacer.wait_for(now).await;
        progress(now, calls);
        if due.is_some() {
            let events = target.advance_to(now).await?;
            process_events(now, &events, world, &mut played, target).await?;
        }
        while let Some(submission) = world.next_submission(now) {
            let enqueued = match &submission.command {
                Command::Contact(ContactCommand::Enqueue(e)) => Some(e.contact.clone()),
                _ => None,
            };
            let CommandResponse { rejection, events } = target.submit(now, submission).await?;
            match rejection {
                Some(code) if STALE_REJECTIONS.contains(&code.as_str()) => {}
                Some(code) => *played.rejected.entry(code).or_default() += 1,
                None => {
                    if let Some(contact) = enqueued {
                        calls += 1;
                        played.ledger.acknowledge(&contact);
                    }
                }
            }
            process_events(now, &events, world, &mut played, target).await?;
        }
    }
    Ok(played)
}

async fn process_events<V: ReplayTarget>(
    now: LogTime,
    events: &[Event],
    world: &mut World<'_>,
    played: &mut Playback,
    venue: &mut V,
) -> Result<(), V::Error> {
    for event in events {
        world.on_event(now, event);
        played.ledger.record(event);
        let Some(timeline) = &mut played.timeline else { continue };
        let why = match timeline.starts_wait(event) {
            Some(contact) => venue.wait_reasons(contact).await?,
            None => BTreeMap::new(),
        };
        timeline.record(now, event, why);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use acd::rejection::{ContactNow, Rejection};

    use super::*;

    #[test]
    fn too_late_codes_match_rejection_codes() {
        let contact = || ContactId::new("call-1").expect("a valid ID");
        for late in [
            Rejection::StaleToken { contact: contact(), now: ContactNow::Closed },
            Rejection::WrongState { contact: contact(), state: "closed" },
            Rejection::StaleSession { agent: "anat".into() },
        ] {
            assert!(STALE_REJECTIONS.contains(&late.code()), "{late}");
        }
    }
}
