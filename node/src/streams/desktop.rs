//! Agent sessions, one per stream.

use std::sync::Arc;

use acd::command::{AgentCommand, Submission};
use acd::config::{Phone, PhoneName};
use acd::ids::{AgentId, PrincipalId, SiteId};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::time::LogTime;
use futures::stream::{self, BoxStream};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1::desktop_event::{Answered, Event, Why};
use proto::api::v1::desktop_request::{Call, NotReady, Open, Request as Asked, UsePhone};
use proto::api::v1::desktop_server::Desktop;
use proto::api::v1::{DesktopEvent, DesktopRequest};
use proto::stored::v1::agent_command as stored;
use proto::stored::v1::{AgentCommand as StoredAgentCommand, submission::Command};
use tonic::{Request, Response, Status, Streaming};

use super::connected::{DESKTOP_OUTBOX_MAX, SessionGuard};
use super::desktop_view;
use super::outbox::Outbox;
use super::stream_loop::{StreamEvent, StreamLoop, index_of, submission};
use super::{Shared, caller, first_message, open_error};
use crate::errors;
use crate::replica::ReplicaState;
use crate::submit::{Answer, encode_response};

/// Maximum number of in-flight requests per agent session. Further requests are not read, which
/// applies backpressure.
const IN_FLIGHT_MAX: usize = 64;

pub struct DesktopService<RT: AsyncRuntime> {
    pub(super) shared: Arc<Shared<RT>>,
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Desktop for DesktopService<RT> {
    type SessionStream = BoxStream<'static, Result<DesktopEvent, Status>>;

    async fn session(
        &self,
        request: Request<Streaming<DesktopRequest>>,
    ) -> Result<Response<Self::SessionStream>, Status> {
        let caller = caller(&request)?;
        let opening =
            OpeningSession { shared: self.shared.clone(), caller, requests: request.into_inner() };
        let phase = Phase::Opening(Box::new(opening));
        Ok(Response::new(Box::pin(stream::unfold(phase, Phase::next))))
    }
}

enum Phase<RT: AsyncRuntime> {
    Opening(Box<OpeningSession<RT>>),
    Open(Box<Session<RT>>),
    Closed,
}

impl<RT: AsyncRuntime> Phase<RT> {
    async fn next(self) -> Option<(Result<DesktopEvent, Status>, Self)> {
        let mut session = match self {
            // Box the opening future so that its memory is freed afterwards: many sessions are
            // open, but few are opening.
            Self::Opening(opening) => match Box::pin(opening.open()).await {
                Ok(session) => Box::new(session),
                Err(SessionOpenError::Rejected(status)) => {
                    return Some((Err(status), Self::Closed));
                }
                Err(SessionOpenError::Ended(last)) => return Some((Ok(*last), Self::Closed)),
            },
            Self::Open(session) => session,
            Self::Closed => return None,
        };
        let next = session.next().await?;
        Some((next, if session.has_ended { Self::Closed } else { Self::Open(session) }))
    }
}

enum SessionOpenError {
    Rejected(Status),
    /// The session ended immediately after opening.
    Ended(Box<DesktopEvent>),
}

impl From<Status> for SessionOpenError {
    fn from(status: Status) -> Self {
        Self::Rejected(status)
    }
}

struct OpeningSession<RT: AsyncRuntime> {
    shared: Arc<Shared<RT>>,
    caller: PrincipalId,
    requests: Streaming<DesktopRequest>,
}

impl<RT: AsyncRuntime> OpeningSession<RT> {
    async fn open(mut self: Box<Self>) -> Result<Session<RT>, SessionOpenError> {
        let first = first_message::<RT, _>(&mut self.requests).await?;
        let Some(Asked::Open(Open { agent })) = first.request else {
            return Err(errors::invalid_argument(error_text!("stream-open-expected")).into());
        };
        let agent = AgentId::new(&agent)
            .map_err(|why| errors::invalid_argument(errors::rejection(&why)))?;
        let admitted = self.shared.logins.acquire().await?;
        let mut joining = self.shared.connections.begin_login(agent.clone());
        // The state machine checks that the caller is the agent or a gateway.
        let log_in = AgentCommand::LogIn { agent: agent.clone(), node: self.shared.node };
        let log_in = Submission::new(self.caller.clone(), log_in.into());
        joining.mark_sent();
        let answer = self.shared.submit_with_retry(&log_in, |answer| {
            if let Answer::Unknown { .. } = answer {
                joining.mark_in_doubt();
            }
        });
        let answer = answer.await;
        let Answer::Committed { index, reply: Reply::LoggedIn { epoch, .. } } = answer else {
            joining.on_login_failed();
            return Err(open_error(answer).into());
        };
        joining.on_opened(epoch);
        drop(admitted);
        self.shared.wait_applied(index).await?;
        let outbox = Arc::new(Outbox::new(DESKTOP_OUTBOX_MAX));
        let guard = joining.register(outbox.clone()).map_err(|why| {
            SessionOpenError::Ended(Box::new(desktop_view::ended_message(
                self.shared.state.last_applied(),
                why,
                None,
            )))
        })?;
        tracing::debug!(%agent, epoch = epoch.0, caller = %self.caller, "session opened");
        let (submit, arrivals) = (self.shared.submit.clone(), self.shared.arrivals.clone());
        Ok(Session {
            stream_loop: StreamLoop::new(self.requests, outbox, submit, arrivals, IN_FLIGHT_MAX),
            state: self.shared.state.clone(),
            caller: self.caller,
            agent,
            guard,
            pending_logout: None,
            pending_phone: None,
            final_message: None,
            has_ended: false,
        })
    }
}

struct Session<RT: AsyncRuntime> {
    stream_loop: StreamLoop<RT, DesktopRequest, DesktopEvent>,
    state: ReplicaState,
    caller: PrincipalId,
    agent: AgentId,
    guard: SessionGuard,
    /// The sequence number of the pending logout request, if any.
    pending_logout: Option<u64>,
    /// The sequence number of the latest request to select a phone.
    pending_phone: Option<u64>,
    /// The session's final message, held back until the response to the logout has been sent.
    final_message: Option<DesktopEvent>,
    has_ended: bool,
}

impl<RT: AsyncRuntime> Session<RT> {
    async fn next(&mut self) -> Option<Result<DesktopEvent, Status>> {
        loop {
            if self.pending_logout.is_none()
                && let Some(last) = self.final_message.take()
            {
                self.has_ended = true;
                return Some(Ok(last));
            }
            match self.stream_loop.next().await {
                StreamEvent::Request(request) => match self.submit_request(request) {
                    Ok(None) => {}
                    Ok(Some(refused)) => return Some(Ok(refused)),
                    Err(status) => return self.fail(status),
                },
                StreamEvent::Response { number, tag, answer, already_closed } => {
                    if self.pending_phone == Some(number) {
                        // The task ends by itself, so its handle is not needed.
                        drop(RT::spawn(self.guard.refresh_sections_at(index_of(&answer))));
                    }
                    if self.pending_logout == Some(number) {
                        self.pending_logout = None;
                        if let Answer::Committed { index, .. } = answer {
                            self.guard.mark_logged_out();
                            self.final_message =
                                Some(desktop_view::ended_message(index, Why::LoggedOut, None));
                        }
                    }
                    return Some(Ok(response_event(tag, answer, already_closed)));
                }
                StreamEvent::Message(message) => return Some(Ok(message)),
                // During a logout, its response determines the reason for the end.
                StreamEvent::Last(last) => self.final_message = Some(last),
                StreamEvent::Failed(status) => return self.fail(status),
                StreamEvent::Closed => return None,
            }
        }
    }

    fn fail(&mut self, status: Status) -> Option<Result<DesktopEvent, Status>> {
        self.has_ended = true;
        Some(Err(status))
    }

    /// Returns `false` if a connector starts hot-desking without the agent's current PIN.
    fn may_use_phone(&self, request: &UsePhone) -> bool {
        let Some(phone) = request.phone.as_ref().filter(|_| request.alone) else { return true };
        let (Ok(name), Ok(site)) = (PhoneName::new(&phone.name), SiteId::new(&phone.site)) else {
            return true; // The submission rejects a malformed phone.
        };
        let (phone, pin_set_at) = (Phone { name, site }, request.pin_set_at_ms.map(LogTime));
        self.state.view().centre().may_register_phone(&self.caller, &self.agent, &phone, pin_set_at)
    }

    /// Ends the session, which would otherwise let the phone act for the agent, and returns the
    /// rejection.
    fn reject_phone_login(&mut self) -> Answer {
        tracing::warn!(
            agent = %self.agent,
            connector = %self.caller,
            "phone login rejected: the PIN has changed, or the connector is outdated"
        );
        let (agent, epoch) = (self.agent.as_str().to_owned(), self.guard.epoch().0);
        let command = Some(stored::Command::LogOut(stored::LogOut { agent, epoch }));
        let log_out = Command::Agent(StoredAgentCommand { command });
        // If the logout fails, the end of the stream makes the agent unreachable.
        let log_out = self.stream_loop.submit(0, &submission(self.caller.as_str(), None, log_out));
        self.pending_logout = log_out.ok();
        let index = self.state.last_applied();
        self.final_message = Some(desktop_view::ended_message(index, Why::Forced, None));
        Answer::rejected_locally("not-permitted", "this phone needs the agent's current PIN")
    }

    /// Submits a desktop's request. Returns the response if it is rejected immediately.
    fn submit_request(&mut self, request: DesktopRequest) -> Result<Option<DesktopEvent>, Status> {
        let DesktopRequest { tag, request } = request;
        let (agent, epoch) = (self.agent.as_str().to_owned(), self.guard.epoch().0);
        let presence = |command| Command::Agent(StoredAgentCommand { command: Some(command) });
        let leaves = matches!(request, Some(Asked::LogOut(_)));
        let selects_phone = matches!(request, Some(Asked::UsePhone(_)));
        let (session, command) = match request {
            Some(Asked::Ready(_)) => {
                (None, presence(stored::Command::Ready(stored::Ready { agent, epoch })))
            }
            Some(Asked::NotReady(NotReady { reason })) => {
                let not_ready = stored::NotReady { agent, epoch, reason };
                (None, presence(stored::Command::NotReady(not_ready)))
            }
            Some(Asked::OpenMedium(medium)) => {
                let open_medium = stored::OpenMedium { agent, epoch, medium };
                (None, presence(stored::Command::OpenMedium(open_medium)))
            }
            Some(Asked::UsePhone(request)) if !self.may_use_phone(&request) => {
                return Ok(Some(response_event(tag, self.reject_phone_login(), false)));
            }
            Some(Asked::UsePhone(UsePhone { phone, alone, .. })) => {
                let use_phone = stored::UsePhone { agent, epoch, phone, alone };
                (None, presence(stored::Command::UsePhone(use_phone)))
            }
            Some(Asked::Call(Call { contact, queue, number, attributes })) => {
                let epoch = Some(epoch);
                let call = stored::Call { agent, epoch, contact, queue, number, attributes };
                (None, presence(stored::Command::Call(call)))
            }
            Some(Asked::Work(work)) => (Some(epoch), Command::Work(work)),
            Some(Asked::LogOut(_)) => {
                (None, presence(stored::Command::LogOut(stored::LogOut { agent, epoch })))
            }
            Some(Asked::Open(_)) => {
                return Err(errors::invalid_argument(error_text!("stream-already-open")));
            }
            None => {
                let what = "the request is missing or not supported by this version".to_owned();
                let refused = Answer::refused(0, &Rejection::Malformed { what });
                return Ok(Some(response_event(tag, refused, false)));
            }
        };
        let submission = submission(self.caller.as_str(), session, command);
        match self.stream_loop.submit(tag, &submission) {
            Ok(number) if leaves => self.pending_logout = Some(number),
            Ok(number) if selects_phone => self.pending_phone = Some(number),
            Ok(_) => {}
            Err(refused) => return Ok(Some(response_event(tag, refused, false))),
        }
        Ok(None)
    }
}

fn response_event(tag: u64, answer: Answer, over: bool) -> DesktopEvent {
    let index = index_of(&answer);
    desktop_view::message(
        index,
        Event::Answered(Answered { tag, answer: Some(encode_response(answer, over)) }),
    )
}
