//! The event loop of an open stream: reads requests, and sends responses and events.
//!
//! The loop is driven by hyper's task for the response stream. An idle client therefore needs no
//! task or timer of its own, and a client that stops reading is no longer read from, which provides
//! backpressure.

use std::pin::pin;
use std::sync::Arc;

use acd::codec::{decode_submission, encode_submission};
use acd::command::Submission;
use acd::rejection::Rejection;
use bytes::Bytes;
use openraft_rt::{AsyncRuntime, Instant as _, Select3};
use prost::Message as _;
use proto::stored::v1 as stored;
use tonic::{Status, Streaming};

use super::Submit;
use super::outbox::{Outbox, OutboxItem};
use crate::submit::{Answer, ArrivalChecks, InFlightWindow, Reenqueues, ReplyTo, Submitted};

/// The next event on a stream.
pub(super) enum StreamEvent<Q, M> {
    /// The client sent a request.
    Request(Q),
    /// A request has completed. `number` is its position in submission order.
    Response {
        number: u64,
        tag: u64,
        answer: Answer,
        /// Whether the request re-enqueued a contact that had already closed.
        already_closed: bool,
    },
    Message(M),
    /// The final message. Only responses follow it.
    Last(M),
    Failed(Status),
    /// The client has closed its side, and all requests have completed.
    Closed,
}

/// The event loop of an open stream, which reads requests and sends responses and events.
pub(super) struct StreamLoop<RT: AsyncRuntime, Q, M> {
    requests: Streaming<Q>,
    outbox: Arc<Outbox<M>>,
    submit: Submit,
    arrivals: ArrivalChecks,
    reenqueues: Reenqueues,
    in_flight: InFlightWindow<RT>,
    in_flight_max: usize,
    is_input_closed: bool,
}

impl<RT: AsyncRuntime, Q, M: Send + 'static> StreamLoop<RT, Q, M> {
    /// Creates a stream loop that stops reading at `in_flight_max` in-flight requests.
    pub(super) fn new(
        requests: Streaming<Q>,
        outbox: Arc<Outbox<M>>,
        submit: Submit,
        arrivals: ArrivalChecks,
        in_flight_max: usize,
    ) -> Self {
        Self {
            requests,
            outbox,
            submit,
            arrivals,
            reenqueues: Reenqueues::default(),
            in_flight: InFlightWindow::default(),
            in_flight_max,
            is_input_closed: false,
        }
    }

    /// Submits a command and returns its sequence number on this stream.
    ///
    /// # Errors
    ///
    /// Returns a rejection if the command is invalid or not allowed on this stream.
    pub(super) fn submit(
        &mut self,
        tag: u64,
        submission: &stored::Submission,
    ) -> Result<u64, Answer> {
        let bytes: Bytes = submission.encode_to_vec().into();
        let decoded = decode_submission(&bytes).map_err(|why| Answer::refused(0, &why))?;
        self.arrivals
            .check_calling_hours(&decoded.command)
            .map_err(|why| Answer::refused(0, &why))?;
        let completed = self.arrivals.complete_numbers(&decoded);
        let bytes = completed.map_or(bytes, |completed| encode_submission(&completed).into());
        let Submission { principal, command, .. } = decoded;
        let terms = command.metadata();
        if let Some(why) = terms.sent_by.not_streamed() {
            return Err(Answer::refused(0, &Rejection::WrongMethod { why }));
        }
        // Administrative commands need a request id, which these streams do not carry.
        if terms.is_administration() {
            let (principal, needed) = (principal.as_str().to_owned(), terms.roles);
            return Err(Answer::refused(0, &Rejection::NotPermitted { principal, needed }));
        }
        let number = self.in_flight.add(tag, RT::Instant::now());
        self.reenqueues.insert(number, self.arrivals.closed_seq(&principal, &command));
        let reply_to = ReplyTo::with_sink(self.outbox.clone(), number);
        (self.submit)(Submitted::new(bytes, &command, reply_to));
        Ok(number)
    }

    /// Waits for the next event. This method is cancel safe.
    pub(super) async fn next(&mut self) -> StreamEvent<Q, M> {
        loop {
            if self.is_input_closed && self.in_flight.is_empty() {
                return StreamEvent::Closed;
            }
            let may_read = !self.is_input_closed && self.in_flight.len() < self.in_flight_max;
            let next = {
                let requests = &mut self.requests;
                // Poll requests first. They cannot starve the rest, as their number is limited.
                let request = pin!(async {
                    match may_read {
                        true => requests.message().await,
                        false => std::future::pending().await,
                    }
                });
                let next_message = pin!(self.outbox.next());
                let overdue = pin!(self.in_flight.wait_timeout());
                RT::select3(request, next_message, overdue).await
            };
            match next {
                Select3::First(Ok(Some(request))) => return StreamEvent::Request(request),
                Select3::First(Ok(None)) => self.is_input_closed = true,
                // The client disconnected or sent an invalid message.
                Select3::First(Err(status)) => return StreamEvent::Failed(status),
                Select3::Second(OutboxItem::Message(message)) => {
                    return StreamEvent::Message(message);
                }
                Select3::Second(OutboxItem::Last(message)) => return StreamEvent::Last(message),
                Select3::Second(OutboxItem::Failed(status)) => return StreamEvent::Failed(status),
                Select3::Second(OutboxItem::Response(number, answer)) => {
                    if let Some(tag) = self.in_flight.complete(number) {
                        let already_closed = self.reenqueues.take_already_closed(number, &answer);
                        return StreamEvent::Response { number, tag, answer, already_closed };
                    }
                }
                Select3::Third(number) => {
                    if let Some(tag) = self.in_flight.complete(number) {
                        let answer = Answer::unknown("no response before the timeout");
                        let already_closed = self.reenqueues.take_already_closed(number, &answer);
                        return StreamEvent::Response { number, tag, answer, already_closed };
                    }
                }
            }
        }
    }
}

pub(super) fn submission(
    principal: &str,
    session: Option<u64>,
    command: stored::submission::Command,
) -> stored::Submission {
    let principal = principal.to_owned();
    stored::Submission { principal, session, command: Some(command), ..Default::default() }
}

pub(super) fn index_of(answer: &Answer) -> u64 {
    match answer {
        Answer::Committed { index, .. } | Answer::Rejected { index, .. } => *index,
        Answer::Unavailable { .. } | Answer::Unknown { .. } => 0,
    }
}
