//! Issuing and listing certificates.

use std::collections::VecDeque;

use acd::rejection::Rejection;
use proto::api::v1 as api;
use proto::api::v1::identities_client::IdentitiesClient;
use proto::api::v1::issue_certificate_response::Result as Issue;
use tokio::time::{Instant, sleep, timeout_at};
use tonic::Code;
use tonic::transport::Channel;

use crate::connection::error::{
    ClientError, can_retry_elsewhere, failed, format_status, may_have_started,
};
use crate::connection::identity::Identity;
use crate::connection::liveness::{PROBE_DELAY, until_silent};
use crate::connection::outcome::{Outcome, outcome, timeout_error};
use crate::connection::{Client, LastResponses, NO_RESPONSE, RETRY_DELAY, channel, slow_nodes};

/// Maximum number of additional nodes to try when nodes refer a certificate request elsewhere.
const REFERRALS_MAX: usize = 16;

impl Client {
    /// Requests a certificate from each node in turn, following referrals, until one signs it.
    /// Retries are idempotent: the same request yields the same certificate.
    ///
    /// `identity` is this client's own identity.
    ///
    /// # Errors
    ///
    /// Fails like any command. Rejected as `authority-elsewhere` if no node has the CA key.
    pub async fn issue(
        &self,
        identity: &Identity,
        query: &api::IssueCertificateRequest,
    ) -> Result<api::IssuedCertificate, ClientError> {
        let until = Instant::now() + self.deadline;
        let request = query.request.clone().map(|request| self.attach_elevation(request));
        let query = api::IssueCertificateRequest { request, ..query.clone() };
        let mut responses = LastResponses::default();
        let mut nodes: Vec<(String, Channel)> = self.nodes.clone();
        let mut may_be_done = false;
        loop {
            // Number of nodes in this round that declined only because they lack the CA key.
            let mut keyless = 0;
            let mut round: VecDeque<(String, Channel)> =
                slow_nodes::in_order(&nodes).into_iter().cloned().collect();
            while let Some(node) = round.pop_front() {
                let mut client = IdentitiesClient::new(node.1.clone());
                let others: Vec<_> = round.iter().collect();
                let unresponsive = until_silent(&node, &others, PROBE_DELAY);
                let answer = tokio::select! {
                    biased;
                    answer = client.issue(query.clone()) => Ok(answer),
                    other = timeout_at(self.attempt_deadline(until), unresponsive) => Err(other.ok()),
                };
                let endpoint = &node.0;
                let answer = match answer {
                    Ok(answer) => answer,
                    Err(other) => {
                        may_be_done = true;
                        responses.record(endpoint, NO_RESPONSE.into());
                        // Try the node that responded next.
                        let next = other.and_then(|other| round.remove(other));
                        next.into_iter().for_each(|next| round.push_front(next));
                        continue;
                    }
                };
                match answer.map(|answer| answer.into_inner().result) {
                    Ok(Some(Issue::Issued(issued))) => return Ok(issued),
                    Ok(Some(Issue::Elsewhere(redirect))) => {
                        keyless += usize::from(redirect.key_missing);
                        responses.record(endpoint, redirect.why);
                        for address in redirect.addresses {
                            let is_known = nodes.iter().any(|(listed, _)| *listed == address);
                            if is_known || nodes.len() >= self.nodes.len() + REFERRALS_MAX {
                                continue;
                            }
                            // A referral may not be a valid address.
                            if let Ok(node_channel) = channel(identity, &address) {
                                nodes.push((address.clone(), node_channel.clone()));
                                round.push_back((address, node_channel));
                            }
                        }
                    }
                    Ok(Some(Issue::Answer(answer))) => match outcome(answer) {
                        Outcome::Final(Err(error)) => {
                            return Err(self.add_clock_offset(error).await);
                        }
                        Outcome::Final(Ok(_)) => return Err(missing_certificate_error()),
                        Outcome::Unknown { maybe_applied: maybe, reason } => {
                            may_be_done |= maybe;
                            responses.record(endpoint, reason);
                        }
                    },
                    Ok(None) => return Err(missing_certificate_error()),
                    Err(status) if can_retry_elsewhere(&status) => {
                        may_be_done |= may_have_started(&status);
                        responses.record(endpoint, format_status(&status));
                    }
                    Err(status) => return Err(failed(&status)),
                }
            }
            if keyless == nodes.len() {
                let reason = Rejection::AuthorityElsewhere;
                let (code, message) = (reason.code().to_owned(), reason.to_string());
                return Err(ClientError::Refused { code, message });
            }
            sleep(RETRY_DELAY).await;
            if Instant::now() >= until {
                return Err(timeout_error(may_be_done, self.deadline, responses.summary()));
            }
        }
    }

    /// Returns a page of identities.
    pub async fn identities(
        &self,
        query: api::ListIdentitiesRequest,
    ) -> Result<api::ListIdentitiesResponse, ClientError> {
        self.ask(query).await
    }
}

fn missing_certificate_error() -> ClientError {
    let message = "the node's response contains no certificate".into();
    ClientError::Failed { code: Code::Internal, message }
}
