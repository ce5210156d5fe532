//! Ingress streams. While an ingress has a stream to any node, its contacts' media is considered
//! available.
//!
//! A contact belongs to the principal that created it. A gateway may attach on behalf of an ingress
//! and control all of its contacts. However, contacts that the gateway created would be its own, so
//! that stream would neither report them nor keep them from being stranded. `enqueue` is therefore
//! rejected on such a stream, and a gateway with its own contacts attaches under its own name.

use std::sync::Arc;

use acd::command::{ContactCommand, HeldContact, Submission};
use acd::ids::{ContactId, OfferToken, PrincipalId};
use acd::limits::REATTACH_CONTACTS_MAX;
use acd::rejection::Rejection;
use acd::reply::Reply;
use futures::stream::{self, BoxStream};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1::ingress_event::{Answered, Attached, Event};
use proto::api::v1::ingress_request::{Attach, Request as Asked};
use proto::api::v1::ingress_server::Ingress;
use proto::api::v1::{IngressEvent, IngressRequest};
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::Command as StoredCommand;
use tonic::{Request, Response, Status, Streaming};

use super::connected::{
    Connections, INGRESS_OUTBOX_MAX, STREAMS_PER_INGRESS_MAX, StreamGuard, StreamRejection,
};
use super::outbox::Outbox;
use super::stream_loop::{StreamEvent, StreamLoop, index_of, submission};
use super::{Shared, caller, first_message, open_error};
use crate::errors;
use crate::replica::ReplicaState;
use crate::rpc::SilenceVerdict;
use crate::submit::{
    Answer, DtmfRelay, answer_to_wire, encode_response, loggable_age, submit_with_deadline,
};

/// Maximum in-flight commands per stream. Further commands are not read, which applies
/// backpressure.
const IN_FLIGHT_MAX: usize = 4_096;

pub struct IngressService<RT: AsyncRuntime> {
    pub(super) shared: Arc<Shared<RT>>,
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Ingress for IngressService<RT> {
    type AttachStream = BoxStream<'static, Result<IngressEvent, Status>>;

    async fn attach(
        &self,
        request: Request<Streaming<IngressRequest>>,
    ) -> Result<Response<Self::AttachStream>, Status> {
        let caller = caller(&request)?;
        let silence = request.extensions().get::<SilenceVerdict>().cloned().unwrap_or_default();
        let opening = OpeningStream {
            shared: self.shared.clone(),
            caller,
            silence,
            requests: request.into_inner(),
        };
        let phase = Phase::Opening(Box::new(opening));
        Ok(Response::new(Box::pin(stream::unfold(phase, Phase::next))))
    }
}

enum Phase<RT: AsyncRuntime> {
    Opening(Box<OpeningStream<RT>>),
    Open(Box<IngressStream<RT>>),
    Closed,
}

impl<RT: AsyncRuntime> Phase<RT> {
    async fn next(self) -> Option<(Result<IngressEvent, Status>, Self)> {
        let mut ingress = match self {
            Self::Opening(opening) => match Box::pin(opening.open()).await {
                Ok((attached, ingress)) => {
                    return Some((Ok(attached), Self::Open(Box::new(ingress))));
                }
                Err(status) => return Some((Err(status), Self::Closed)),
            },
            Self::Open(ingress) => ingress,
            Self::Closed => return None,
        };
        let next = ingress.next().await?;
        Some((next, if ingress.has_ended { Self::Closed } else { Self::Open(ingress) }))
    }
}

struct OpeningStream<RT: AsyncRuntime> {
    shared: Arc<Shared<RT>>,
    caller: PrincipalId,
    silence: SilenceVerdict,
    requests: Streaming<IngressRequest>,
}

impl<RT: AsyncRuntime> OpeningStream<RT> {
    async fn open(mut self: Box<Self>) -> Result<(IngressEvent, IngressStream<RT>), Status> {
        let first = first_message::<RT, _>(&mut self.requests).await?;
        let Some(Asked::Attach(Attach { ingress, held })) = first.request else {
            return Err(errors::invalid_argument(error_text!("stream-attach-expected")));
        };
        let invalid = |why: Rejection| errors::invalid_argument(errors::rejection(&why));
        let ingress = PrincipalId::new(&ingress).map_err(invalid)?;
        let held = held_contacts(held).map_err(invalid)?;
        let admitted = self.shared.attachments.acquire().await?;
        let attaching = self.shared.connections.begin_attach(ingress.clone());
        let mut attaching = attaching.map_err(|why| match why {
            StreamRejection::TooMany => errors::resource_exhausted(error_text!(
                "stream-ingress-limit",
                ingress,
                max = STREAMS_PER_INGRESS_MAX
            )),
            StreamRejection::Closed => {
                errors::unavailable(error_text!("stream-node-shutting-down"))
            }
        })?;
        // The state machine checks that the caller is the ingress or a gateway.
        let attach = ContactCommand::Attach { ingress: ingress.clone(), node: self.shared.node };
        let attach = Submission::new(self.caller.clone(), attach.into());
        attaching.mark_sent();
        let mut in_doubt = false;
        let answer = self.shared.submit_with_retry(&attach, |answer| {
            in_doubt |= matches!(answer, Answer::Unknown { .. });
        });
        let answer = answer.await;
        if !in_doubt {
            attaching.mark_resolved();
        }
        let Answer::Committed { index, reply: Reply::Done } = answer else {
            return Err(open_error(answer));
        };
        drop(admitted);
        self.shared.wait_applied(index).await?;
        let outbox = Arc::new(Outbox::new(INGRESS_OUTBOX_MAX));
        let place = attaching
            .register(outbox.clone(), index)
            .ok_or_else(|| errors::unavailable(error_text!("stream-node-marked-lost")))?;
        // The stream is already registered, so it receives the resulting events.
        let verdicts = match held.is_empty() {
            true => Answer::Committed { index, reply: Reply::Verdicts(Vec::new()) },
            false => {
                let reattach = ContactCommand::Reattach { contacts: held };
                let reattach = Submission::new(self.caller.clone(), reattach.into());
                submit_with_deadline::<RT>(|submitted| (self.shared.submit)(submitted), &reattach)
                    .await
            }
        };
        tracing::debug!(%ingress, caller = %self.caller, "ingress stream opened");
        let index = index_of(&verdicts).max(index);
        let epoch = self.shared.state.view().centre().epoch();
        let attached = Attached { verdicts: Some(answer_to_wire(verdicts)), epoch };
        let (submit, arrivals) = (self.shared.submit.clone(), self.shared.arrivals.clone());
        let front_end = IngressStream {
            stream_loop: StreamLoop::new(self.requests, outbox, submit, arrivals, IN_FLIGHT_MAX),
            state: self.shared.state.clone(),
            dtmf: self.shared.dtmf.clone(),
            caller: self.caller,
            ingress,
            silence: self.silence,
            reported_silence_ms: 0,
            connections: self.shared.connections.clone(),
            _guard: place,
            has_ended: false,
        };
        Ok((IngressEvent { index, event: Some(Event::Attached(attached)) }, front_end))
    }
}

fn held_contacts(held: Vec<stored::HeldContact>) -> Result<Vec<HeldContact>, Rejection> {
    if held.len() > REATTACH_CONTACTS_MAX {
        let max = REATTACH_CONTACTS_MAX as u64;
        return Err(Rejection::LimitReached { what: "contacts in a re-attachment", max });
    }
    let each = |held: stored::HeldContact| {
        let contact = ContactId::new(&held.contact)?;
        Ok(HeldContact { contact, token: held.token.map(OfferToken) })
    };
    held.into_iter().map(each).collect()
}

struct IngressStream<RT: AsyncRuntime> {
    stream_loop: StreamLoop<RT, IngressRequest, IngressEvent>,
    state: ReplicaState,
    dtmf: Arc<DtmfRelay<RT>>,
    caller: PrincipalId,
    ingress: PrincipalId,
    silence: SilenceVerdict,
    /// How long the ingress had been without its media when it detached.
    reported_silence_ms: u64,
    connections: Arc<Connections>,
    _guard: StreamGuard,
    has_ended: bool,
}

impl<RT: AsyncRuntime> Drop for IngressStream<RT> {
    fn drop(&mut self) {
        let silent_ms = self
            .silence
            .silent_for()
            .map_or(self.reported_silence_ms, |time| time.as_millis() as u64);
        if let Some(silence) = loggable_age(&self.state, silent_ms).map(acd::time::Millis) {
            self.connections.reports.note_silence(self.ingress.clone(), silence);
        }
    }
}

impl<RT: AsyncRuntime> IngressStream<RT> {
    async fn next(&mut self) -> Option<Result<IngressEvent, Status>> {
        loop {
            match self.stream_loop.next().await {
                StreamEvent::Request(request) => match self.submit_request(request) {
                    Ok(None) => {}
                    Ok(Some(refused)) => return Some(Ok(refused)),
                    Err(status) => return self.fail(status),
                },
                StreamEvent::Response { tag, answer, already_closed, .. } => {
                    return Some(Ok(response_event(tag, answer, already_closed)));
                }
                StreamEvent::Message(IngressEvent {
                    index,
                    event: Some(Event::Happened(event)),
                }) => {
                    if let Some(event) = self.dtmf.reveal(event).await {
                        return Some(Ok(IngressEvent {
                            index,
                            event: Some(Event::Happened(event)),
                        }));
                    }
                }
                StreamEvent::Message(message) => return Some(Ok(message)),
                StreamEvent::Last(last) => {
                    self.has_ended = true;
                    return Some(Ok(last));
                }
                StreamEvent::Failed(status) => return self.fail(status),
                StreamEvent::Closed => return None,
            }
        }
    }

    fn fail(&mut self, status: Status) -> Option<Result<IngressEvent, Status>> {
        self.has_ended = true;
        Some(Err(status))
    }

    /// Submits an ingress's request. Returns the response if it is rejected immediately.
    fn submit_request(&mut self, request: IngressRequest) -> Result<Option<IngressEvent>, Status> {
        let IngressRequest { tag, request, age_ms } = request;
        let command = match request {
            Some(Asked::Command(command)) => command,
            Some(Asked::Detach(_)) => {
                self.reported_silence_ms = age_ms;
                return Err(errors::cancelled(error_text!("stream-ingress-detached")));
            }
            Some(Asked::Attach(_)) => {
                return Err(errors::invalid_argument(error_text!("stream-already-attached")));
            }
            None => {
                let what = "the request is missing or not supported by this version".to_owned();
                let refused = Answer::refused(0, &Rejection::Malformed { what });
                return Ok(Some(response_event(tag, refused, false)));
            }
        };
        let submitted = self.check_allowed(&command).and_then(|()| {
            let command = stored::submission::Command::Contact(command);
            let submission = stored::Submission {
                age_ms: loggable_age(&self.state, age_ms),
                ..submission(self.caller.as_str(), None, command)
            };
            self.stream_loop.submit(tag, &submission)
        });
        Ok(submitted.err().map(|refused| response_event(tag, refused, false)))
    }

    /// Rejects commands that are not allowed on an ingress stream.
    fn check_allowed(&self, command: &stored::ContactCommand) -> Result<(), Answer> {
        let refused = |code: &str, message: String| Err(Answer::rejected_locally(code, message));
        match &command.command {
            Some(StoredCommand::Enqueue(_)) if self.caller != self.ingress => {
                let (caller, ingress) = (&self.caller, &self.ingress);
                let words = format!(
                    "{caller} cannot enqueue contacts on the stream of {ingress}: open a stream \
                     under the caller's own name"
                );
                refused("not-yours", words)
            }
            Some(StoredCommand::Attach(_) | StoredCommand::Detach(_)) => {
                let words = "attach and detach are implicit: a stream attaches when opened and \
                             detaches when closed";
                refused("not-permitted", words.to_owned())
            }
            _ => Ok(()),
        }
    }
}

fn response_event(tag: u64, answer: Answer, over: bool) -> IngressEvent {
    let index = index_of(&answer);
    let answered = Answered { tag, answer: Some(encode_response(answer, over)) };
    IngressEvent { index, event: Some(Event::Answered(answered)) }
}
