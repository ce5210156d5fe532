//! The common path of all services that change something: one call, one command.

use acd::Centre;
use acd::codec::submission_from_stored;
use acd::command::Submission;
use acd::ids::PrincipalId;
use acd::rejection::Rejection;
use acd::reply::Reply;
use openraft_rt::AsyncRuntime;
use proto::CONTACT_OVER;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::submission::Command as Group;
use tonic::metadata::MetadataValue;
use tonic::{Request, Response, Status};

use crate::rpc::Caller;
use crate::submit::{Answer, CommandRouter, answer_to_wire, is_over, told, way_in};

/// Bytes of one message to a service of single calls. The largest command is a calendar of 3,200
/// intervals: 58 KB.
pub(super) const MESSAGE_BYTES_MAX: usize = 256 << 10;

pub(super) struct Intake<RT: AsyncRuntime> {
    router: CommandRouter<RT>,
}

impl<RT: AsyncRuntime> Clone for Intake<RT> {
    fn clone(&self) -> Self {
        Self { router: self.router.clone() }
    }
}

impl<RT: AsyncRuntime> Intake<RT> {
    pub(super) fn new(router: CommandRouter<RT>) -> Self {
        Self { router }
    }

    /// Whether a principal is a gateway, which tells its agents' sessions apart itself.
    pub(super) fn is_gateway(&self, principal: &PrincipalId) -> bool {
        self.router.is_gateway(principal)
    }

    /// Returns the age of a late event as it may go into the log.
    pub(super) fn loggable_age(&self, age_ms: u64) -> Option<u64> {
        self.router.loggable_age(age_ms)
    }

    /// Submits a command, and waits for its outcome for at most
    /// [`crate::submit::COMMAND_DEADLINE`].
    pub(super) async fn carry_out(&self, submission: stored::Submission) -> Response<api::Answer> {
        match submission_from_stored(submission) {
            Ok(submission) => self.call(&submission).await,
            Err(refusal) => refused_for(&refusal),
        }
    }

    /// Like [`carry_out`](Self::carry_out), for a decoded command.
    ///
    /// Whoever puts a contact in again gets the first answer. If the contact had ended, it says so, and the
    /// [metadata](CONTACT_OVER) how old it is: nobody gets what the customer has written since.
    pub(super) async fn call(&self, submission: &Submission) -> Response<api::Answer> {
        let ended = self.router.ended(submission);
        let answer = self.router.call(submission).await;
        let over = is_over(ended, &answer);
        let age = match answer {
            Answer::Committed { index, reply: Reply::Enqueued { arrived, .. } } if over => {
                Some(self.router.age_at(index, arrived).await)
            }
            _ => None,
        };
        let mut response = Response::new(told(answer, over));
        if let Some(age) = age {
            response.metadata_mut().insert(CONTACT_OVER, MetadataValue::from(age.0));
        }
        response
    }
}

/// An act of administration, as a caller asks for it.
///
/// # Errors
///
/// Those of [`submission_from_stored`].
pub(super) fn asked_by(
    centre: &Centre,
    caller: &Caller,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: Option<Group>,
) -> Result<Submission, Rejection> {
    let principal = caller.principal.as_str().to_owned();
    let asked = stored::Submission { principal, request, reason, command, ..Default::default() };
    Ok(Submission { way: way_in(centre, caller), ..submission_from_stored(asked)? })
}

/// A refusal before the command reached the log.
pub(super) fn refused(code: &str, message: impl Into<String>) -> Response<api::Answer> {
    Response::new(answer_to_wire(Answer::refused_here(code, message)))
}

/// The same in the words of the contact centre.
pub(super) fn refused_for(why: &Rejection) -> Response<api::Answer> {
    Response::new(answer_to_wire(Answer::refused(0, why)))
}

/// The caller, with its certificate.
pub(super) fn who<T>(request: &Request<T>) -> Result<Caller, Status> {
    // The server adds a caller to each request.
    let caller = request.extensions().get::<Caller>().cloned();
    caller.ok_or_else(|| Status::unauthenticated("no certificate"))
}

pub(super) fn caller<T>(request: &Request<T>) -> Result<PrincipalId, Status> {
    Ok(who(request)?.principal)
}

/// Implements a service whose methods each wrap their message in a command and submit it: `method:
/// message => variant`, all through one method of the type.
macro_rules! commands {
    ($service:ident is $trait:ident through $through:ident {
        $($method:ident: $message:ty => $choice:path,)+
    }) => {
        #[tonic::async_trait]
        impl<RT: openraft_rt::AsyncRuntime> $trait for $service<RT> {
            $(async fn $method(
                &self,
                request: tonic::Request<$message>,
            ) -> Result<tonic::Response<proto::api::v1::Answer>, tonic::Status> {
                self.$through(request, $choice).await
            })+
        }
    };
}
pub(super) use commands;
