//! Idempotent, audited administrative commands on behalf of an API client or a user.

use std::time::Duration;

use acd::reply::Reply;
use client::{Bearer, ClientError, administer_at};
use hyper::Response;
use hyper::body::Bytes;
use hyper::http::request::Parts;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::config_command::Command;
use proto::stored::v1::contact_command;
use tonic::transport::Channel;

use super::request_context::RequestContext;
use crate::protocol::parse::idempotency_key;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, DONE, ok};

/// The error code with which the cluster rejects a duplicate request id.
const REQUEST_REUSED: &str = "request-reused";
/// The separator between an `Idempotency-Key` and its optional deadline, as in
/// `"8e03978e";until=1797877800000`. The deadline is an RFC 9651 parameter, in milliseconds on the
/// cluster's log clock. Older gateways treat it as part of the key, so they still recognise
/// retries.
const DEADLINE_PARAMETER: &str = "\";until=";

/// The idempotency key and deadline of an HTTP request. Retries of the request carry the same
/// values. The default has no key and no deadline; such a request is never treated as a retry.
#[derive(Default)]
pub(crate) struct Idempotency {
    /// The `Idempotency-Key` header concatenated with the request's method, URI and body, or `None`
    /// if the request has no such header.
    fingerprint: Option<String>,
    /// The log time, in milliseconds, after which the request must no longer be executed, or `None`
    /// if there is no deadline.
    deadline_ms: Option<u64>,
    /// The command's number, if the request consists of several commands.
    part: u64,
    /// Whether agents may send the request, although their role cannot look up outcomes.
    admits_agents: bool,
}

impl Idempotency {
    pub fn of(head: &Parts, body: &[u8]) -> Result<Self, Problem> {
        let key = idempotency_key(&head.headers)?;
        let fingerprint = key.map(|key| {
            format!("{key}\0{} {}\0{}", head.method, head.uri, String::from_utf8_lossy(body))
        });
        let deadline_ms = key.and_then(|key| key.rsplit_once(DEADLINE_PARAMETER)?.1.parse().ok());
        Ok(Self { fingerprint, deadline_ms, part: 0, admits_agents: false })
    }

    /// Returns the key for one of several commands of the request. Their request ids share a
    /// prefix, so the audit log shows them as one action.
    pub fn part(&self, part: u64) -> Self {
        Self { fingerprint: self.fingerprint.clone(), part, ..*self }
    }

    /// Lets the gateway look up a retry's outcome for an agent. The request id is derived from the
    /// agent's secret, so the lookup can find only that agent's own request.
    pub fn admitting_agents(self) -> Self {
        Self { admits_agents: true, ..self }
    }

    /// Derives a cluster request id from the idempotency key and the client's credentials, `owner`.
    /// All retries of a request therefore get the same id. Returns `None` if there is no
    /// idempotency key.
    pub fn id(&self, owner: &Bearer) -> Option<Bytes> {
        let derived = owner.derive(self.fingerprint.as_ref()?);
        // The derived value is always hexadecimal.
        let id = u128::from_str_radix(&derived, 16).ok()? ^ u128::from(self.part);
        Some(Bytes::copy_from_slice(&id.to_be_bytes()))
    }
}

/// The outcome of an administrative command that the cluster has committed.
pub(crate) struct CommittedChange {
    pub reply: Reply,
    /// Whether the request was a retry, and an earlier attempt had already committed the change.
    pub is_repeat: bool,
}

/// Returns the `too-late` error for a request that arrived after its deadline. This can happen if
/// the client's machine was suspended.
pub(crate) fn deadline_exceeded() -> ClientError {
    let (code, message) =
        ("too-late".to_owned(), "the request arrived too late and was not executed".to_owned());
    ClientError::Refused { code, message }
}

impl RequestContext {
    /// Submits an administrative command to the cluster. `reason` goes into the audit log. A retry
    /// of a committed command returns the original outcome. Any other request fails if its deadline
    /// has passed.
    pub async fn commit(
        &self,
        idempotency: &Idempotency,
        reason: Option<String>,
        command: Group,
    ) -> Result<CommittedChange, ClientError> {
        let reason = reason.filter(|reason| !reason.is_empty());
        let send = |channel, request| {
            administer_at(channel, Some(&self.key), request, reason.clone(), command.clone())
        };
        self.commit_with(idempotency, send).await
    }

    /// Like [`commit`](Self::commit), for a command with its own RPC. `send` must call the RPC on
    /// behalf of the request's owner.
    pub async fn commit_with<F>(
        &self,
        idempotency: &Idempotency,
        send: impl Fn(Channel, stored::Request) -> F,
    ) -> Result<CommittedChange, ClientError>
    where
        F: Future<Output = Result<tonic::Response<api::Answer>, tonic::Status>>,
    {
        if let Some(first) = self.first_outcome(idempotency).await? {
            return Ok(first);
        }
        // The request is dated by the cluster's clock, which the lookup above may already have
        // provided.
        let mut request = self.client.new_request().await;
        let mut client = self.client.clone();
        if let Some(until) = idempotency.deadline_ms {
            let left = until.saturating_sub(request.issued_at_ms);
            if left == 0 {
                return Err(deadline_exceeded());
            }
            client = client.with_deadline(Duration::from_millis(left));
        }
        if let Some(id) = idempotency.id(&self.key) {
            request.id = id;
        }
        let sent = client.command(|channel| send(channel, request.clone())).await;
        let error = match sent {
            Ok(done) => return Ok(CommittedChange { reply: done.reply, is_repeat: false }),
            Err(error) => error,
        };
        // Another gateway may have just submitted the same request.
        let is_repeat =
            matches!(&error, ClientError::Refused { code, .. } if code == REQUEST_REUSED);
        let first = if is_repeat { self.first_outcome(idempotency).await? } else { None };
        first.ok_or(error)
    }

    /// Commits a supervisor's command idempotently, with `reason` for the audit log, and responds
    /// with a bare acknowledgement.
    pub async fn submit_change(
        &self,
        idempotency: &Idempotency,
        reason: Option<String>,
        command: Group,
    ) -> Result<Response<Body>, Problem> {
        self.commit(idempotency, reason, command).await?;
        Ok(ok(&DONE))
    }

    /// Returns the outcome of an idempotent request's first attempt, or `None` if there was none in
    /// the last ten minutes.
    pub async fn first_outcome(
        &self,
        idempotency: &Idempotency,
    ) -> Result<Option<CommittedChange>, ClientError> {
        let Some(id) = idempotency.id(&self.key) else { return Ok(None) };
        let found = match self.client.outcome_for(&self.key, id.clone()).await {
            Err(ClientError::NotPermitted { .. }) if idempotency.admits_agents => {
                self.client.outcome_of(id).await
            }
            found => found,
        };
        let first = found.map_err(|error| match error {
            // The lookup failed, so the original request may or may not have been committed.
            ClientError::Unavailable { last, .. } => ClientError::Unknown { last },
            error => error,
        });
        let first = first?.transpose()?;
        Ok(first.map(|first| CommittedChange { reply: first.reply, is_repeat: true }))
    }
}

pub(crate) fn wrap_config_command(command: Command) -> Group {
    Group::Config(stored::ConfigCommand { command: Some(command) })
}

pub(crate) fn wrap_contact_command(command: contact_command::Command) -> Group {
    Group::Contact(stored::ContactCommand { command: Some(command) })
}

#[cfg(test)]
mod tests {
    use client::ApiKey;

    use super::*;
    use crate::cluster::nodes::Nodes;
    use crate::mock_node::{MockNode, key};
    use crate::protocol::limits::RequestClass;

    #[tokio::test]
    async fn outcome_is_unknown_while_no_node_responds() {
        let (node, identity) = MockNode::start().await;
        node.partition();
        let nodes = Nodes::without_discovery(identity, Duration::from_millis(100), 3);
        let key = ApiKey::parse(&key("supervisor")).expect("a key");
        let context =
            RequestContext { client: nodes.client(RequestClass::Writes), key: (&key).into() };
        let once = Idempotency { fingerprint: Some("a move".to_owned()), ..Default::default() };
        let outcome = context.first_outcome(&once).await;
        assert!(matches!(outcome, Err(ClientError::Unknown { .. })), "{:?}", outcome.err());
    }
}
