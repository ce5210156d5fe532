//! Node calls for the web app. Nearly all carry the user's session.

use std::future::Future;
use std::time::Duration;

use client::{Client, ClientError};
use hyper::StatusCode;
use proto::api::v1 as api;
use proto::api::v1::sign_in_client::SignInClient;
use proto::stored::v1 as stored;
use tokio::time::{Instant, sleep, timeout};
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;

/// Timeout for one node to verify a password, which is deliberately slow and may be queued.
const NODE_TIMEOUT: Duration = Duration::from_secs(5);
/// Overall timeout for a sign-in, across all nodes. Long enough for the loss of a site and an
/// election.
const OVERALL_TIMEOUT: Duration = Duration::from_secs(15);
/// Delay before a sign-in is retried, once every node has been tried.
const RETRY_DELAY: Duration = Duration::from_millis(200);
/// The lockout duration after too many wrong passwords, if the node does not specify one.
const DEFAULT_LOCKOUT: Duration = Duration::from_secs(60);

/// Signs a user in with a name and password.
pub(super) async fn sign_in_with_password(
    client: &Client,
    request: api::WithPasswordRequest,
) -> Result<api::SignedIn, Problem> {
    let sent = call_until_definitive(client, |channel| {
        let request = request.clone();
        async move { SignInClient::new(channel).with_password(request).await }
    });
    let message = "incorrect user name or password";
    sent.await.map_err(|status| refused(&status, "wrong-password", message))
}

/// Replaces a user's password, and signs them in again.
pub(super) async fn change_password(
    client: &Client,
    request: api::ChangePasswordRequest,
) -> Result<api::SignedIn, Problem> {
    let sent = call_until_definitive(client, |channel| {
        let request = request.clone();
        async move { SignInClient::new(channel).change_password(request).await }
    });
    sent.await
        .map_err(|status| refused(&status, "wrong-password", "incorrect user name or password"))
}

/// Signs a user in with an invitation, and sets their password.
pub(super) async fn sign_in_with_invitation(
    client: &Client,
    request: api::WithInvitationRequest,
) -> Result<api::SignedIn, Problem> {
    let sent = call_until_definitive(client, |channel| {
        let request = request.clone();
        async move { SignInClient::new(channel).with_invitation(request).await }
    });
    let message = "this invitation has been used, has expired or was revoked: sign in with your \
                 password, or request a new invitation";
    sent.await.map_err(|status| refused(&status, "invitation-over", message))
}

/// Sends a sign-in RPC, failing over from node to node until it gets a definitive result.
///
/// A definitive result is a success, or an error that another node would also return. A rate-limit
/// error is definitive, so that failover cannot bypass the limit. Also fails if no node implements
/// the RPC, or after `OVERALL_TIMEOUT`.
async fn call_until_definitive<T, F>(
    client: &Client,
    request: impl Fn(Channel) -> F,
) -> Result<T, Status>
where
    F: Future<Output = Result<Response<T>, Status>>,
{
    let until = Instant::now() + OVERALL_TIMEOUT;
    loop {
        let (mut is_known, mut last) = (false, Status::unavailable("no node is reachable"));
        for (address, channel) in client.nodes_to_ask() {
            let start = Instant::now();
            let answer = timeout(NODE_TIMEOUT, request(channel.clone())).await;
            Client::note_call(address, start.elapsed(), matches!(answer, Ok(Ok(_))));
            last = match answer {
                Ok(Ok(answer)) => return Ok(answer.into_inner()),
                Ok(Err(status)) if !should_fail_over(status.code()) => return Err(status),
                Ok(Err(status)) => status,
                Err(_) => Status::deadline_exceeded("the node did not respond in time"),
            };
            tracing::debug!(address, status = %last, "sign-in request to node failed");
            is_known |= last.code() != Code::Unimplemented;
        }
        if !is_known {
            return Err(last);
        }
        sleep(RETRY_DELAY).await;
        if Instant::now() >= until {
            return Err(Status::unavailable("no node is reachable"));
        }
    }
}

/// Returns whether an RPC that failed with `code` should be retried on another node. This includes
/// `Unimplemented`, since the failing node may run an older release.
pub(super) fn should_fail_over(code: Code) -> bool {
    matches!(
        code,
        Code::Unavailable
            | Code::Unknown
            | Code::Cancelled
            | Code::DeadlineExceeded
            | Code::Unimplemented
    )
}

fn refused(status: &Status, code: &str, message: &str) -> Problem {
    match status.code() {
        Code::Unauthenticated => Problem::new(StatusCode::UNAUTHORIZED, code, message),
        Code::ResourceExhausted => {
            let wait = status.metadata().get("retry-after").and_then(|wait| wait.to_str().ok());
            let wait = wait.and_then(|wait| wait.parse::<u64>().ok()).map(Duration::from_secs);
            Problem::too_many_requests(status.message(), wait.unwrap_or(DEFAULT_LOCKOUT))
                .caused_by(status)
        }
        Code::InvalidArgument => Problem::bad_request(status.message()).caused_by(status),
        // The password is correct, but the user no longer has access.
        Code::FailedPrecondition => {
            Problem::new(StatusCode::FORBIDDEN, "not-permitted", status.message()).caused_by(status)
        }
        Code::Unavailable => Problem::unavailable(),
        // For example, this gateway's principal lacks its role.
        _ => {
            tracing::error!(%status, "sign-in is unavailable on this gateway");
            let why = "sign-in is unavailable on this gateway; see its log";
            Problem::new(StatusCode::BAD_GATEWAY, "node-failed", why)
        }
    }
}

/// Returns the epoch (fencing number) of an agent's current session, or `None` if the agent has no
/// session.
pub(super) async fn session_epoch_of(
    client: &Client,
    agent: &str,
) -> Result<Option<u64>, ClientError> {
    Ok(find_agent(client, agent, true).await?.session.map(|session| session.epoch))
}

/// Returns two site ids for an agent. The first is the home site. The second is the site whose PBX
/// places the agent's outbound calls.
pub(super) async fn sites_of(client: &Client, agent: &str) -> Result<[String; 2], ClientError> {
    let api::AgentStatus { config, session, phone, .. } = find_agent(client, agent, true).await?;
    let works_at = session.map(|session| session.site);
    let calls_from = phone.map(|phone| phone.site).or(works_at);
    Ok([config.unwrap_or_default().home_site, calls_from.unwrap_or_default()])
}

/// Returns an agent's current phone, and whether the agent is phone-only (accepts offers by
/// answering the phone).
pub(super) async fn phone_of(
    client: &Client,
    agent: &str,
) -> Result<(Option<stored::Phone>, bool), ClientError> {
    let api::AgentStatus { phone, alone, .. } = find_agent(client, agent, true).await?;
    Ok((phone, alone))
}

/// Returns an agent's home site and queues. The queues include any to which the agent is
/// temporarily reassigned.
pub(super) async fn home_and_queues_of(
    client: &Client,
    agent: &str,
) -> Result<(String, Vec<String>), ClientError> {
    let api::AgentStatus { config, moved, .. } = find_agent(client, agent, false).await?;
    let stored::AgentConfig { home_site, queues, .. } = config.unwrap_or_default();
    let now = moved.unwrap_or_default().queues;
    Ok((home_site, queues.into_iter().chain(now).map(|served| served.queue).collect()))
}

/// Returns whether `queue` accepts callback contacts. The cluster is queried with the gateway's own
/// identity rather than the user's session.
pub(super) async fn accepts_callbacks(client: &Client, queue: &str) -> Result<bool, ClientError> {
    let request = api::ListQueuesRequest { linearizable: false, queue: Some(queue.to_owned()) };
    let queues = client.ask(request).await?.queues;
    let config = queues.first().and_then(|queue| queue.config.as_ref());
    Ok(config.is_some_and(|it| it.channels().any(|one| one == stored::Channel::Callback)))
}

/// Reads an agent's status from the cluster, authenticating as the gateway rather than as a user.
/// If `linearizable` is set, the result reflects every write acknowledged before the read.
async fn find_agent(
    client: &Client,
    agent: &str,
    linearizable: bool,
) -> Result<api::AgentStatus, ClientError> {
    let request = api::GetAgentRequest { linearizable, agent: agent.to_owned() };
    Ok(client.ask(request).await?.agent.unwrap_or_default())
}

impl RequestContext {
    /// Returns the signed-in user.
    pub(super) async fn current_user(&self) -> Result<api::Person, Problem> {
        Ok(self.query(api::GetPersonRequest {}).await?)
    }

    /// Returns the signed-in agent's id. Fails if the user is not an agent.
    pub(super) async fn agent(&self) -> Result<String, Problem> {
        let api::Person { principal, agent_name, .. } = self.current_user().await?;
        if agent_name.is_none() {
            let why = format!("{principal} is not an agent");
            return Err(Problem::new(StatusCode::FORBIDDEN, "not-permitted", why));
        }
        Ok(principal)
    }

    /// Ends the user's sign-in session. Succeeds if it has already ended.
    pub(super) async fn sign_out(&self) -> Result<(), Problem> {
        let sent = self.client.command(|channel| {
            let request = self.key.request(api::SignOutRequest {});
            async move { SignInClient::new(channel).sign_out(request).await }
        });
        match sent.await {
            Ok(_) | Err(ClientError::KeyNotGood { .. }) => Ok(()),
            // A retry found the session already ended by the first attempt.
            Err(ClientError::Refused { code, .. }) if code == "unknown" => Ok(()),
            Err(error) => Err(error.into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::future::ready;
    use std::net::{Ipv4Addr, SocketAddr};

    use super::*;
    use crate::mock_node::identity;

    #[tokio::test]
    async fn unimplemented_call_falls_through_to_next_node() {
        let dir = tempfile::tempdir().expect("a folder");
        let identity = identity(dir.path(), SocketAddr::from((Ipv4Addr::LOCALHOST, 1)));
        // These addresses are never dialled.
        let nodes = ["127.0.0.1:1", "127.0.0.1:2"].map(str::to_owned);
        let client = Client::new(&identity, &nodes, NODE_TIMEOUT).expect("two nodes");
        for (knows_it, expected) in [(2, (true, 2)), (3, (false, 2))] {
            let attempts = Cell::new(0);
            let answer = call_until_definitive(&client, |_| {
                attempts.set(attempts.get() + 1);
                ready(match attempts.get() == knows_it {
                    true => Ok(Response::new(())),
                    false => Err(Status::unimplemented("there is no such call here")),
                })
            });
            assert_eq!((answer.await.is_ok(), attempts.get()), expected);
        }
    }

    #[test]
    fn sign_in_errors_are_translated() {
        for code in [Code::ResourceExhausted, Code::InvalidArgument, Code::FailedPrecondition] {
            let status = i18n::error_text!("sign-in-password-too-long", max = 9).into_status(code);
            let problem = refused(&status, "", "").translate(i18n::Language::Ukrainian);
            assert_eq!(problem.detail(), "довжина пароля не може перевищувати 9 Б");
        }
    }
}
