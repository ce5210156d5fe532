//! A bounded queue of messages for one desktop or ingress.
//!
//! An empty queue holds no heap memory, so 10,000 idle sessions cost nothing. A client that lets
//! the queue overflow is disconnected, and its messages are freed immediately rather than when it
//! next reads.

use std::collections::VecDeque;
use std::future::poll_fn;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::task::{Poll, Waker};

use tonic::Status;

use crate::submit::{Answer, AnswerSink};

#[derive(Debug)]
pub(super) enum OutboxItem<M> {
    Message(M),
    /// The response to a command, with the command's sequence number on the stream.
    Response(u64, Answer),
    /// The stream's final message.
    Last(M),
    /// The stream has failed.
    Failed(Status),
}

/// An error returned when the queue is full.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct OutboxFull;

/// A single-consumer message queue.
#[derive(Debug)]
pub(super) struct Outbox<M> {
    inner: Mutex<Inner<M>>,
    /// Maximum number of queued messages, excluding responses.
    messages_max: usize,
}

#[derive(Debug)]
struct Inner<M> {
    /// The queued messages. They are kept apart from responses, which are bounded by the number of
    /// in-flight commands.
    messages: VecDeque<M>,
    responses: VecDeque<(u64, Answer)>,
    end: OutboxEnd<M>,
    reader: Option<Waker>,
}

#[derive(Debug)]
enum OutboxEnd<M> {
    Open,
    Last(Box<M>),
    Failed(Box<Status>),
    Consumed,
}

impl<M> Outbox<M> {
    pub(super) fn new(messages_max: usize) -> Self {
        let inner = Inner {
            messages: VecDeque::new(),
            responses: VecDeque::new(),
            end: OutboxEnd::Open,
            reader: None,
        };
        Self { inner: Mutex::new(inner), messages_max }
    }

    fn inner(&self) -> MutexGuard<'_, Inner<M>> {
        // Poisoning is harmless: no code under this lock panics midway.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Modifies the queue and wakes the reader.
    fn update<T>(&self, change: impl FnOnce(&mut Inner<M>) -> T) -> T {
        let mut inner = self.inner();
        let result = change(&mut inner);
        let reader = inner.reader.take();
        drop(inner);
        if let Some(reader) = reader {
            reader.wake();
        }
        result
    }

    /// Queues a message. Does nothing once the queue has ended.
    ///
    /// # Errors
    ///
    /// Fails and drops the message if the queue is full.
    pub(super) fn push(&self, message: M) -> Result<(), OutboxFull> {
        self.update(|inner| match inner.end {
            OutboxEnd::Open if inner.messages.len() >= self.messages_max => Err(OutboxFull),
            OutboxEnd::Open => {
                inner.messages.push_back(message);
                Ok(())
            }
            _ => Ok(()),
        })
    }

    /// Replaces all queued messages with one that supersedes them. Responses are kept.
    pub(super) fn replace_queued(&self, message: M) {
        self.update(|inner| {
            if let OutboxEnd::Open = inner.end {
                inner.messages.clear();
                inner.messages.push_back(message);
            }
        });
    }

    /// Queues the final message, unless the queue has already ended.
    pub(super) fn end(&self, last: M) {
        self.update(|inner| {
            if let OutboxEnd::Open = inner.end {
                inner.end = OutboxEnd::Last(Box::new(last));
            }
        });
    }

    /// Ends the queue with an error and drops its contents.
    pub(super) fn fail(&self, status: Status) {
        self.update(|inner| {
            if let OutboxEnd::Open = inner.end {
                inner.end = OutboxEnd::Failed(Box::new(status));
                // Replace rather than clear, to free the memory.
                (inner.messages, inner.responses) = (VecDeque::new(), VecDeque::new());
            }
        });
    }

    /// Waits for the next message. Responses take priority, since clients are waiting for them.
    pub(super) async fn next(&self) -> OutboxItem<M> {
        poll_fn(|cx| {
            let mut inner = self.inner();
            if let Some((number, answer)) = inner.responses.pop_front() {
                return Poll::Ready(OutboxItem::Response(number, answer));
            }
            if let Some(message) = inner.messages.pop_front() {
                if inner.messages.is_empty() {
                    inner.messages = VecDeque::new();
                }
                return Poll::Ready(OutboxItem::Message(message));
            }
            match std::mem::replace(&mut inner.end, OutboxEnd::Consumed) {
                OutboxEnd::Open => inner.end = OutboxEnd::Open,
                OutboxEnd::Last(message) => return Poll::Ready(OutboxItem::Last(*message)),
                OutboxEnd::Failed(status) => return Poll::Ready(OutboxItem::Failed(*status)),
                // Only responses can follow.
                OutboxEnd::Consumed => {}
            }
            match &mut inner.reader {
                Some(reader) => reader.clone_from(cx.waker()),
                reader => *reader = Some(cx.waker().clone()),
            }
            Poll::Pending
        })
        .await
    }
}

impl<M: Send> AnswerSink for Outbox<M> {
    /// Accepts responses even after the final message, because a logout completes after its session
    /// has ended.
    fn on_answer(&self, number: u64, answer: Answer) {
        self.update(|inner| {
            if !matches!(inner.end, OutboxEnd::Failed(_)) {
                inner.responses.push_back((number, answer));
            }
        });
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt as _;
    use openraft_rt::AsyncRuntime as _;
    use openraft_rt_tokio::TokioRuntime;

    use super::*;

    fn next(outbox: &Outbox<u32>) -> Option<String> {
        outbox.next().now_or_never().map(|next| match next {
            OutboxItem::Message(message) => format!("told {message}"),
            OutboxItem::Response(number, _) => format!("answered {number}"),
            OutboxItem::Last(message) => format!("last {message}"),
            OutboxItem::Failed(status) => format!("failed {}", status.message()),
        })
    }

    #[test]
    fn messages_are_ordered_with_responses_first() {
        let outbox = Outbox::new(10);
        assert_eq!(next(&outbox), None);
        outbox.push(1).unwrap();
        outbox.push(2).unwrap();
        outbox.on_answer(7, Answer::unknown("x"));
        outbox.end(3);
        outbox.push(4).unwrap();
        outbox.on_answer(8, Answer::unknown("x"));
        let all: Vec<_> = std::iter::from_fn(|| next(&outbox)).collect();
        assert_eq!(all, ["answered 7", "answered 8", "told 1", "told 2", "last 3"]);
        outbox.on_answer(9, Answer::unknown("x"));
        assert_eq!(next(&outbox).as_deref(), Some("answered 9"), "a logout response is sent late");
    }

    #[test]
    fn overflow_is_rejected_and_failure_drops_queue() {
        let outbox = Outbox::new(2);
        outbox.push(1).unwrap();
        outbox.push(2).unwrap();
        assert_eq!(outbox.push(3), Err(OutboxFull));
        outbox.fail(Status::aborted("cut off"));
        outbox.end(4);
        assert_eq!(next(&outbox).as_deref(), Some("failed cut off"));
        assert_eq!(next(&outbox), None);
    }

    #[test]
    fn resync_replaces_queued_messages() {
        let outbox = Outbox::new(2);
        outbox.push(1).unwrap();
        outbox.push(2).unwrap();
        outbox.replace_queued(3);
        assert_eq!(next(&outbox).as_deref(), Some("told 3"));
        assert_eq!(next(&outbox), None);
    }

    #[tokio::test]
    async fn waiting_reader_is_woken() {
        let outbox = std::sync::Arc::new(Outbox::new(2));
        let reader = outbox.clone();
        let reading =
            TokioRuntime::spawn(
                async move { matches!(reader.next().await, OutboxItem::Message(5)) },
            );
        tokio::task::yield_now().await;
        outbox.push(5).unwrap();
        assert!(reading.await.unwrap());
    }
}
