//! A bounded queue of commands for the batcher. Under load, it sheds arrivals first.

use std::collections::VecDeque;
use std::pin::pin;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::command::{Command, CommandMetadata};
use bytes::Bytes;
use tokio::sync::Notify;

use super::answer::{Answer, COMMAND_DEADLINE, ReplyTo};
use crate::stopwatch::Stopwatch;

/// A command's load-shedding class. Commands that add contacts are rejected first. Accepted
/// commands keep their order, because a hang-up must not overtake its call's arrival.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ShedClass {
    /// A command that finishes or controls existing work, and is shed last: accepting or completing
    /// a contact, an agent's presence change, administration and the leader's own commands.
    Work,
    /// A command that adds new work: an enqueue or an agent's outbound call.
    Arrival,
}

/// A command on its way to the log.
#[derive(Debug)]
pub struct Submitted {
    pub submission: Bytes,
    pub class: ShedClass,
    /// Whether the command must be the first in its log entry, because it changes log time.
    pub must_be_first: bool,
    pub reply_to: ReplyTo,
}

impl Submitted {
    /// Wraps `submission`, the encoded form of `command`.
    pub fn new(submission: Bytes, command: &Command, reply_to: ReplyTo) -> Self {
        let CommandMetadata { is_arrival, moves_time: must_be_first, .. } = command.metadata();
        let class = if is_arrival { ShedClass::Arrival } else { ShedClass::Work };
        Self { submission, class, must_be_first, reply_to }
    }
}

#[derive(Clone, Copy, Debug)]
pub struct InboxLimits {
    /// Maximum number of queued commands. Commands that add contacts are rejected at half of this.
    pub commands_max: usize,
    /// Maximum total size of queued commands in bytes. Commands that add contacts are rejected at
    /// half of this.
    pub bytes_max: usize,
}

#[derive(Default)]
struct InboxQueue {
    /// Commands with their arrival times.
    waiting: VecDeque<(Submitted, Duration)>,
    bytes: usize,
    /// Whether the queue is closed, which happens at shutdown when it no longer has a consumer.
    closed: bool,
}

pub struct Inbox {
    limits: InboxLimits,
    now: Stopwatch,
    queue: Mutex<InboxQueue>,
    filled: Notify,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InboxFull {
    /// There is no room for a command of this load-shedding class.
    ClassFull,
    Closed,
}

impl Inbox {
    pub fn new(limits: InboxLimits, now: Stopwatch) -> Self {
        Self { limits, now, queue: Mutex::default(), filled: Notify::new() }
    }

    fn queue(&self) -> MutexGuard<'_, InboxQueue> {
        // Poisoning is harmless: no code under this lock panics midway.
        self.queue.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the clock used for arrival times.
    pub(super) fn clock(&self) -> &Stopwatch {
        &self.now
    }

    /// Queues a command that arrived at time `arrived_at` on the [clock](Self::clock).
    ///
    /// # Errors
    ///
    /// Returns the command and the reason if the inbox is full or closed.
    pub(super) fn push(
        &self,
        submitted: Submitted,
        arrived_at: Duration,
    ) -> Result<(), (Submitted, InboxFull)> {
        let InboxLimits { commands_max, bytes_max } = self.limits;
        let (commands_max, bytes_max) = match submitted.class {
            ShedClass::Work => (commands_max, bytes_max),
            ShedClass::Arrival => (commands_max / 2, bytes_max / 2),
        };
        let bytes = submitted.submission.len();
        let mut queue = self.queue();
        if queue.closed {
            return Err((submitted, InboxFull::Closed));
        }
        if queue.waiting.len() >= commands_max || queue.bytes + bytes > bytes_max {
            return Err((submitted, InboxFull::ClassFull));
        }
        queue.bytes += bytes;
        queue.waiting.push_back((submitted, arrived_at));
        drop(queue);
        self.filled.notify_one();
        Ok(())
    }

    /// Takes the commands for one entry, within the limits but at least one.
    ///
    /// A command that has waited longer than [`COMMAND_DEADLINE`] is rejected instead, since its
    /// outcome has already been reported as unknown.
    pub(super) fn take(&self, commands_max: usize, bytes_max: usize) -> Vec<Submitted> {
        let now = (self.now)();
        let mut late = Vec::new();
        let mut bytes = 0;
        let mut queue = self.queue();
        let mut taken = Vec::with_capacity(commands_max.min(queue.waiting.len()));
        while taken.len() < commands_max
            && let Some((first, arrived_at)) = queue.waiting.front()
        {
            let is_late = now.saturating_sub(*arrived_at) > COMMAND_DEADLINE;
            let size = first.submission.len();
            let full = first.must_be_first || bytes + size > bytes_max;
            if full && !is_late && !taken.is_empty() {
                break;
            }
            let Some((first, _)) = queue.waiting.pop_front() else { break };
            queue.bytes -= size;
            if is_late {
                late.push(first);
            } else {
                bytes += size;
                taken.push(first);
            }
        }
        drop(queue);
        for submitted in late {
            submitted.reply_to.answer(Answer::unavailable("it waited too long", None));
        }
        taken
    }

    /// Waits until the inbox is not empty.
    pub(super) async fn wait_non_empty(&self) {
        loop {
            let mut filled = pin!(self.filled.notified());
            filled.as_mut().enable();
            if !self.is_empty() {
                return;
            }
            filled.await;
        }
    }

    pub fn is_empty(&self) -> bool {
        self.queue().waiting.is_empty()
    }

    /// Returns the number of waiting commands and their total size in bytes.
    pub fn load(&self) -> (usize, usize) {
        let queue = self.queue();
        (queue.waiting.len(), queue.bytes)
    }

    /// Rejects all further commands.
    pub fn close(&self) {
        self.queue().closed = true;
    }

    pub(super) fn drain(&self) -> Vec<Submitted> {
        let mut queue = self.queue();
        queue.bytes = 0;
        queue.waiting.drain(..).map(|(submitted, _)| submitted).collect()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicU64, Ordering};

    use tokio::sync::mpsc;

    use super::*;

    fn submitted(class: ShedClass, text: &'static str) -> Submitted {
        let (to, _) = mpsc::unbounded_channel();
        let submission = Bytes::from_static(text.as_bytes());
        Submitted { submission, class, must_be_first: false, reply_to: ReplyTo::new(0, to) }
    }

    fn push(inbox: &Inbox, class: ShedClass, text: &'static str) -> bool {
        inbox.push(submitted(class, text), (inbox.now)()).is_ok()
    }

    fn taken(inbox: &Inbox, commands: usize, bytes: usize) -> Vec<Bytes> {
        inbox.take(commands, bytes).into_iter().map(|w| w.submission).collect()
    }

    fn inbox(commands_max: usize) -> Inbox {
        let limits = InboxLimits { commands_max, bytes_max: 100 };
        Inbox::new(limits, Arc::new(|| Duration::ZERO))
    }

    #[test]
    fn commands_keep_their_order() {
        let inbox = inbox(10);
        assert!(push(&inbox, ShedClass::Arrival, "enqueue"));
        assert!(push(&inbox, ShedClass::Work, "hang up"));
        assert_eq!(taken(&inbox, 10, 100), ["enqueue", "hang up"]);
    }

    #[test]
    fn expired_commands_are_not_proposed() {
        let now = Arc::new(AtomicU64::new(0));
        let clock = now.clone();
        let limits = InboxLimits { commands_max: 10, bytes_max: 100 };
        let now_s = move || Duration::from_secs(clock.load(Ordering::Relaxed));
        let inbox = Inbox::new(limits, Arc::new(now_s));
        assert!(push(&inbox, ShedClass::Work, "old"));
        now.store(COMMAND_DEADLINE.as_secs(), Ordering::Relaxed);
        assert!(push(&inbox, ShedClass::Work, "young"));
        now.store(COMMAND_DEADLINE.as_secs() + 1, Ordering::Relaxed);
        assert_eq!(taken(&inbox, 10, 100), ["young"]);
    }

    #[test]
    fn closed_inbox_rejects_commands() {
        let inbox = inbox(10);
        inbox.close();
        let refused = inbox.push(submitted(ShedClass::Work, "late"), Duration::ZERO).unwrap_err();
        assert_eq!(refused.1, InboxFull::Closed);
    }

    #[test]
    fn arrivals_are_shed_before_work() {
        let inbox = inbox(4);
        assert!(push(&inbox, ShedClass::Arrival, "1") && push(&inbox, ShedClass::Arrival, "2"));
        assert!(!push(&inbox, ShedClass::Arrival, "3"));
        assert!(push(&inbox, ShedClass::Work, "4") && push(&inbox, ShedClass::Work, "5"));
        assert!(!push(&inbox, ShedClass::Work, "6"));
        assert_eq!(inbox.load(), (4, 4));
        assert_eq!(taken(&inbox, 1, 100), ["1"]);
        assert_eq!(inbox.load(), (3, 3));
        assert!(push(&inbox, ShedClass::Work, "6"));
    }

    #[test]
    fn batches_are_bounded_by_bytes_but_never_empty() {
        let inbox = inbox(10);
        for text in ["a long one", "short", "short"] {
            assert!(push(&inbox, ShedClass::Work, text));
        }
        assert_eq!(taken(&inbox, 10, 3), ["a long one"]);
        assert_eq!(taken(&inbox, 10, 10), ["short", "short"]);
        assert!(taken(&inbox, 10, 10).is_empty());
    }

    #[test]
    fn time_changing_command_starts_new_entry() {
        let inbox = inbox(10);
        assert!(push(&inbox, ShedClass::Work, "before"));
        let leads = Submitted { must_be_first: true, ..submitted(ShedClass::Work, "time") };
        assert!(inbox.push(leads, Duration::ZERO).is_ok());
        assert!(push(&inbox, ShedClass::Work, "after"));
        assert_eq!(taken(&inbox, 10, 100), ["before"]);
        assert_eq!(taken(&inbox, 10, 100), ["time", "after"]);
    }

    #[test]
    fn dropped_reply_reports_unknown() {
        let (to, mut answers) = mpsc::unbounded_channel();
        drop(ReplyTo::new(7, to));
        assert!(matches!(answers.try_recv(), Ok((7, crate::submit::Answer::Unknown { .. }))));
    }
}
