//! The command stream service, for clients and for nodes that forward commands.

use std::pin::pin;

use acd::codec::{decode_submission, encode_submission, reply_from_stored, reply_to_stored};
use acd::level;
use acd::rejection::Rejection;
use futures::stream::{self, BoxStream};
use i18n::error_text;
use i18n::rejection_values;
use openraft_rt::{AsyncRuntime, Instant as _, Select3};
use proto::api::v1 as api;
use proto::api::v1::answer::{Answer as Wire, Committed, Refused, Unavailable, Unknown};
use proto::api::v1::commands_server::Commands;
use proto::api::v1::submit_request::Command;
use proto::api::v1::submit_response::Outcome;
use proto::api::v1::{SubmitRequest, SubmitResponse};
use tokio::sync::mpsc::{self, UnboundedSender};
use tonic::{Request, Response, Status, Streaming};

use super::answer::{Answer, ReplyTo};
use super::arrivals::{Reenqueues, encode_response};
use super::forward::COMMANDS_PER_MESSAGE_MAX;
use super::in_flight::InFlightWindow;
use super::inbox::{ShedClass, Submitted};
use super::router::{CommandRouter, Route};
use crate::errors;
use crate::identity;
use crate::peers::MemberDirectory;
use crate::rpc::Caller;
use crate::shutdown::Shutdown;

/// Maximum size of a message on a command stream, in bytes.
pub const MESSAGE_BYTES_MAX: usize = 8 << 20;
/// Maximum in-flight commands per stream. Further commands are not read, which applies
/// backpressure.
const IN_FLIGHT_MAX: usize = 4_096;
/// Maximum size of an encoded command in bytes, twice that of the largest valid one. `acd` limits
/// the contents, but the log stores the original encoding, including unknown fields.
const SUBMISSION_BYTES_MAX: usize = 128 << 10;
/// Maximum response messages buffered for a slow client. Beyond this, its commands are not read.
const RESPONSES_WAITING_MAX: usize = 16;

pub struct CommandsService<RT: AsyncRuntime> {
    pub router: CommandRouter<RT>,
    pub directory: MemberDirectory,
    pub shutdown: Shutdown,
}

enum StreamClient {
    /// A node forwarding commands from clients that it has authenticated.
    Node,
    /// A client that is not a node, acting on its own behalf.
    Other(Caller),
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Commands for CommandsService<RT> {
    type SubmitStream = BoxStream<'static, Result<SubmitResponse, Status>>;

    async fn submit(
        &self,
        request: Request<Streaming<SubmitRequest>>,
    ) -> Result<Response<Self::SubmitStream>, Status> {
        let caller = request.extensions().get::<Caller>().cloned();
        let caller =
            caller.ok_or_else(|| errors::unauthenticated(error_text!("access-no-certificate")))?;
        let client = if identity::node_of(&caller.principal).is_some() {
            self.directory.check_peer(Some(&caller), request.metadata())?;
            StreamClient::Node
        } else {
            StreamClient::Other(caller)
        };
        let (responses, out) = mpsc::channel(RESPONSES_WAITING_MAX);
        let (response_sender, answers) = mpsc::unbounded_channel();
        let session = CommandStream::<RT> {
            router: self.router.clone(),
            client,
            requests: request.into_inner(),
            response_sender,
            answers,
            responses,
            unanswered: InFlightWindow::default(),
            reenqueues: Reenqueues::default(),
            ended: false,
        };
        drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(session.run())));
        let out = stream::unfold(out, |mut out| async move { Some((out.recv().await?, out)) });
        Ok(Response::new(Box::pin(out)))
    }
}

struct CommandStream<RT: AsyncRuntime> {
    router: CommandRouter<RT>,
    client: StreamClient,
    requests: Streaming<SubmitRequest>,
    /// The sender for command responses, each tagged with its command's number.
    response_sender: UnboundedSender<(u64, Answer)>,
    answers: mpsc::UnboundedReceiver<(u64, Answer)>,
    responses: mpsc::Sender<Result<SubmitResponse, Status>>,
    unanswered: InFlightWindow<RT>,
    reenqueues: Reenqueues,
    ended: bool,
}

impl<RT: AsyncRuntime> CommandStream<RT> {
    async fn run(mut self) {
        loop {
            if self.ended && self.unanswered.is_empty() {
                return;
            }
            let may_read = !self.ended && self.unanswered.len() < IN_FLIGHT_MAX;
            let mut outcomes = Vec::new();
            let next = {
                let answer = pin!(self.answers.recv());
                let requests = &mut self.requests;
                let request = pin!(async {
                    match may_read {
                        true => requests.message().await,
                        false => std::future::pending().await,
                    }
                });
                let overdue = pin!(self.unanswered.wait_timeout());
                RT::select3(answer, request, overdue).await
            };
            match next {
                Select3::First(Some(first)) => {
                    let count = 1 + self.answers.len();
                    outcomes.reserve(count.min(COMMANDS_PER_MESSAGE_MAX));
                    self.on_answer(first, &mut outcomes);
                    while outcomes.len() < COMMANDS_PER_MESSAGE_MAX
                        && let Ok(more) = self.answers.try_recv()
                    {
                        self.on_answer(more, &mut outcomes);
                    }
                }
                // Unreachable, as this session holds a sender.
                Select3::First(None) => return,
                // The caller's access was revoked, so it gets no responses.
                Select3::Second(Ok(Some(_))) if self.responses.is_closed() => return,
                Select3::Second(Ok(Some(SubmitRequest { commands }))) => {
                    if commands.len() > COMMANDS_PER_MESSAGE_MAX {
                        let message =
                            error_text!("stream-too-many-commands", max = COMMANDS_PER_MESSAGE_MAX);
                        // If sending fails, the client has disconnected.
                        let _ = self.responses.send(Err(errors::invalid_argument(message))).await;
                        return;
                    }
                    let (route, now) = (self.router.route(), RT::Instant::now());
                    for command in commands {
                        self.submit_command(command, &route, now);
                    }
                }
                Select3::Second(Ok(None)) => self.ended = true,
                // The client has disconnected, so drop its responses.
                Select3::Second(Err(_)) => return,
                Select3::Third(number) => {
                    self.on_answer(
                        (number, Answer::unknown("no response before the timeout")),
                        &mut outcomes,
                    );
                }
            }
            if !outcomes.is_empty()
                && self.responses.send(Ok(SubmitResponse { outcomes })).await.is_err()
            {
                return;
            }
        }
    }

    fn on_answer(&mut self, (number, answer): (u64, Answer), outcomes: &mut Vec<Outcome>) {
        // A command that is no longer tracked was already reported as unknown.
        if let Some(tag) = self.unanswered.complete(number) {
            let over = self.reenqueues.take_already_closed(number, &answer);
            outcomes.push(Outcome { tag, answer: Some(encode_response(answer, over)) });
        }
    }

    fn submit_command(&mut self, command: Command, route: &Route, now: RT::Instant) {
        let Command { tag, submission, arrival, leads: must_be_first } = command;
        let number = self.unanswered.add(tag, now);
        let reply_to = ReplyTo::new(number, self.response_sender.clone());
        let caller = match &self.client {
            StreamClient::Node => {
                let class = if arrival { ShedClass::Arrival } else { ShedClass::Work };
                let submitted = Submitted { submission, class, must_be_first, reply_to };
                return self.router.submit_forwarded(route, submitted);
            }
            StreamClient::Other(caller) => caller,
        };
        let turn_away = |reply_to, answer| self.router.reject(reply_to, answer);
        if submission.len() > SUBMISSION_BYTES_MAX {
            let message = format!("a command may not exceed {SUBMISSION_BYTES_MAX} bytes");
            return turn_away(reply_to, Answer::rejected_locally("malformed", message));
        }
        let mut decoded = match decode_submission(&submission) {
            Ok(decoded) => decoded,
            Err(rejection) => return turn_away(reply_to, Answer::refused(0, &rejection)),
        };
        if decoded.principal != caller.principal {
            let message =
                format!("{} may not act on behalf of {}", caller.principal, decoded.principal);
            return turn_away(reply_to, Answer::rejected_locally("not-yours", message));
        }
        if let Some(why) = decoded.command.metadata().sent_by.not_streamed() {
            return turn_away(reply_to, Answer::refused(0, &Rejection::WrongMethod { why }));
        }
        // Require a session, so that commands from an agent's superseded desktop are fenced off.
        if matches!(decoded.command, acd::command::Command::Work(_))
            && decoded.session.is_none()
            && !self.router.is_gateway(&caller.principal)
        {
            if self.router.is_unknown_principal(&caller.principal) {
                // Report unavailability rather than rejecting, as other nodes may know that it is a
                // gateway.
                let error = error_text!("submit-principal-unknown", principal = caller.principal);
                return turn_away(reply_to, Answer::unavailable(&error.message, None));
            }
            let why = "an agent's command must specify its session";
            return turn_away(reply_to, Answer::refused(0, &Rejection::SessionMissing { why }));
        }
        if let Err(why) = self.router.check_calling_hours(&decoded) {
            return turn_away(reply_to, Answer::refused(0, &why));
        }
        self.reenqueues.insert(number, self.router.closed_seq(&decoded));
        let terms = decoded.command.metadata();
        let is_reencoded = terms.is_administration() || terms.since > level::BASE;
        if terms.is_administration() {
            // Only this node knows how the caller authenticated.
            decoded.way = self.router.auth_origin(caller);
        }
        // Only a gateway, which observes the phone, may backdate work commands. Agents must not be
        // able to shorten their own talk time.
        let may_backdate = !matches!(decoded.command, acd::command::Command::Work(_))
            || self.router.is_gateway(&caller.principal);
        let claimed_age = decoded.age.take();
        decoded.age = claimed_age
            .filter(|_| may_backdate)
            .and_then(|age| self.router.loggable_age(age.0))
            .map(acd::time::Millis);
        // Re-encode where an older release could decode the original bytes as a different command
        // from the one checked here.
        let submission = match self.router.complete_numbers(&decoded) {
            Some(completed) => encode_submission(&completed).into(),
            None if is_reencoded || decoded.age != claimed_age => {
                encode_submission(&decoded).into()
            }
            None => submission,
        };
        self.router
            .submit_with_route(route, Submitted::new(submission, &decoded.command, reply_to));
    }
}

pub fn answer_to_wire(answer: Answer) -> api::Answer {
    let answer = match answer {
        Answer::Committed { index, reply } => {
            Wire::Committed(Committed { index, reply: Some(reply_to_stored(&reply)), over: false })
        }
        Answer::Rejected { index, code, message, mut values } => {
            // Deduplicated responses are stored as text only, and leaders on the previous release
            // send no values, so parse them from the message.
            if values.is_empty() {
                let read = rejection_values(&code, &message).into_iter();
                values = read.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
            }
            Wire::Refused(Refused { index, code, message, values })
        }
        Answer::Unavailable { message, leader } => {
            Wire::Unavailable(Unavailable { message, leader })
        }
        Answer::Unknown { message } => Wire::Unknown(Unknown { message }),
    };
    api::Answer { answer: Some(answer) }
}

/// Decodes a response. An invalid response is treated as an unknown outcome.
pub fn response_from_wire(answer: Option<api::Answer>) -> Answer {
    match answer.and_then(|answer| answer.answer) {
        Some(Wire::Committed(Committed { index, reply, .. })) => {
            match reply_from_stored(reply.unwrap_or_default()) {
                Ok(reply) => Answer::Committed { index, reply },
                Err(error) => Answer::unknown(&format!(
                    "the command was applied, but its reply is unreadable: {error}"
                )),
            }
        }
        Some(Wire::Refused(Refused { index, code, message, values })) => {
            Answer::Rejected { index, code, message, values }
        }
        Some(Wire::Unavailable(Unavailable { message, leader })) => {
            Answer::Unavailable { message, leader }
        }
        Some(Wire::Unknown(Unknown { message })) => Answer::Unknown { message },
        None => Answer::unknown("unrecognised response"),
    }
}

/// Decodes one response on a command stream, and returns it with its command's tag.
pub fn outcome_from_wire(outcome: Outcome) -> (u64, Answer) {
    (outcome.tag, response_from_wire(outcome.answer))
}
