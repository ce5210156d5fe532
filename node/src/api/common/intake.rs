//! Shared submission path for unary calls that each carry one command.

use acd::Centre;
use acd::codec::submission_from_stored;
use acd::command::Submission;
use acd::ids::PrincipalId;
use acd::rejection::Rejection;
use acd::reply::Reply;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::CONTACT_OVER;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::submission::Command as Group;
use tonic::metadata::MetadataValue;
use tonic::{Request, Response, Status};

use crate::errors;
use crate::rpc::Caller;
use crate::submit::{
    Answer, CommandRouter, answer_to_wire, describe_auth_origin, encode_response, is_already_closed,
};

/// Maximum request size for unary services, in bytes. The largest command, a calendar of 3,200
/// intervals, takes 58 KB.
pub(crate) const MESSAGE_BYTES_MAX: usize = 256 << 10;

pub(crate) struct Intake<RT: AsyncRuntime> {
    router: CommandRouter<RT>,
}

impl<RT: AsyncRuntime> Clone for Intake<RT> {
    fn clone(&self) -> Self {
        Self { router: self.router.clone() }
    }
}

impl<RT: AsyncRuntime> Intake<RT> {
    pub(crate) fn new(router: CommandRouter<RT>) -> Self {
        Self { router }
    }

    /// Returns whether `principal` is a gateway. Gateways distinguish their agents' sessions
    /// themselves.
    pub(crate) fn is_gateway(&self, principal: &PrincipalId) -> bool {
        self.router.is_gateway(principal)
    }

    /// Returns the age of a delayed event as it is written to the log, or `None` if the event is on
    /// time or the feature level has no such field.
    pub(crate) fn loggable_age(&self, age_ms: u64) -> Option<u64> {
        self.router.loggable_age(age_ms)
    }

    /// Submits a command and waits up to [`crate::submit::COMMAND_DEADLINE`] for its outcome.
    pub(crate) async fn submit(&self, submission: stored::Submission) -> Response<api::Answer> {
        match submission_from_stored(submission) {
            Ok(submission) => self.submit_decoded(&submission).await,
            Err(rejection) => rejection_response(&rejection),
        }
    }

    /// Submits a decoded command and waits for its outcome.
    ///
    /// A repeated enqueue gets the original response. If the contact has already ended, the
    /// response says so and its [metadata](CONTACT_OVER) gives the contact's age, because anything
    /// that the customer has written since will reach no agent.
    pub(crate) async fn submit_decoded(&self, submission: &Submission) -> Response<api::Answer> {
        let ended = self.router.closed_seq(submission);
        let answer = self.router.call(submission).await;
        let over = is_already_closed(ended, &answer);
        let age = match answer {
            Answer::Committed { index, reply: Reply::Enqueued { arrived, .. } } if over => {
                Some(self.router.age_at(index, arrived).await)
            }
            _ => None,
        };
        let mut response = Response::new(encode_response(answer, over));
        if let Some(age) = age {
            response.metadata_mut().insert(CONTACT_OVER, MetadataValue::from(age.0));
        }
        response
    }
}

/// Builds an administrative submission on behalf of `caller`.
///
/// # Errors
///
/// Returns any error from [`submission_from_stored`].
pub(crate) fn admin_submission(
    centre: &Centre,
    caller: &Caller,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: Option<Group>,
) -> Result<Submission, Rejection> {
    let principal = caller.principal.as_str().to_owned();
    let submission =
        stored::Submission { principal, request, reason, command, ..Default::default() };
    Ok(Submission {
        way: describe_auth_origin(centre, caller),
        ..submission_from_stored(submission)?
    })
}

/// Builds a rejection for a command that never reached the log.
pub(crate) fn refused(code: &str, message: impl Into<String>) -> Response<api::Answer> {
    Response::new(answer_to_wire(Answer::rejected_locally(code, message)))
}

/// Builds the response for a state machine `Rejection` of a command that never reached the log.
pub(crate) fn rejection_response(rejection: &Rejection) -> Response<api::Answer> {
    Response::new(answer_to_wire(Answer::refused(0, rejection)))
}

/// Returns the authenticated caller and its credential.
pub(crate) fn authenticated_caller<T>(request: &Request<T>) -> Result<Caller, Status> {
    // The server attaches the caller to each request.
    let caller = request.extensions().get::<Caller>().cloned();
    caller.ok_or_else(|| errors::unauthenticated(error_text!("access-no-certificate")))
}

pub(crate) fn caller<T>(request: &Request<T>) -> Result<PrincipalId, Status> {
    Ok(authenticated_caller(request)?.principal)
}

/// Implements a service whose methods wrap their message in a command and pass it to one shared
/// method. Each line has the form `method: message => variant`.
macro_rules! commands {
    ($service:ident is $trait:ident through $through:ident {
        $($method:ident: $message:ty => $choice:path,)+
    }) => {
        #[service_macro::grpc_service]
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
pub(crate) use commands;
