//! Issuing and listing certificates.

use std::collections::VecDeque;

use acd::rejection::Rejection;
use proto::api::v1 as api;
use proto::api::v1::identities_client::IdentitiesClient;
use proto::api::v1::issue_certificate_response::Result as Issue;
use tokio::time::{Instant, sleep, timeout_at};
use tonic::Code;
use tonic::transport::Channel;

use super::silence::{PATIENCE, until_silent};
use super::{
    Client, ClientError, Heard, Identity, NO_ANSWER, Outcome, PAUSE, channel, failed, is_elsewhere,
    may_have_started, outcome, slow, timeout_error, words,
};

/// Maximum number of additional nodes to try on referral from other nodes.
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
        ask: &api::IssueCertificateRequest,
    ) -> Result<api::IssuedCertificate, ClientError> {
        let until = Instant::now() + self.deadline;
        let request = ask.request.clone().map(|request| self.sign(request));
        let ask = api::IssueCertificateRequest { request, ..ask.clone() };
        let mut heard = Heard::default();
        let mut nodes: Vec<(String, Channel)> = self.nodes.clone();
        let mut may_be_done = false;
        loop {
            // Number of nodes in this round that declined only because they lack the CA key.
            let mut keyless = 0;
            let mut round: VecDeque<(String, Channel)> =
                slow::in_order(&nodes).into_iter().cloned().collect();
            while let Some(node) = round.pop_front() {
                let mut client = IdentitiesClient::new(node.1.clone());
                let others: Vec<_> = round.iter().collect();
                let silent = until_silent(&node, &others, PATIENCE);
                let answer = tokio::select! {
                    biased;
                    answer = client.issue(ask.clone()) => Ok(answer),
                    other = timeout_at(self.attempt_deadline(until), silent) => Err(other.ok()),
                };
                let endpoint = &node.0;
                let answer = match answer {
                    Ok(answer) => answer,
                    Err(other) => {
                        may_be_done = true;
                        heard.note(endpoint, NO_ANSWER.into());
                        // Try the node that responded next.
                        let next = other.and_then(|other| round.remove(other));
                        next.into_iter().for_each(|next| round.push_front(next));
                        continue;
                    }
                };
                match answer.map(|answer| answer.into_inner().result) {
                    Ok(Some(Issue::Issued(issued))) => return Ok(issued),
                    Ok(Some(Issue::Elsewhere(elsewhere))) => {
                        keyless += usize::from(elsewhere.key_missing);
                        heard.note(endpoint, elsewhere.why);
                        for address in elsewhere.addresses {
                            let is_known = nodes.iter().any(|(known, _)| *known == address);
                            if is_known || nodes.len() >= self.nodes.len() + REFERRALS_MAX {
                                continue;
                            }
                            // A referral may not be a valid address.
                            if let Ok(there) = channel(identity, &address) {
                                nodes.push((address.clone(), there.clone()));
                                round.push_back((address, there));
                            }
                        }
                    }
                    Ok(Some(Issue::Answer(answer))) => match outcome(answer) {
                        Outcome::Known(Err(error)) => {
                            return Err(self.add_clock_offset(error).await);
                        }
                        Outcome::Known(Ok(_)) => return Err(no_certificate()),
                        Outcome::Open { may_be_done: maybe, why } => {
                            may_be_done |= maybe;
                            heard.note(endpoint, why);
                        }
                    },
                    Ok(None) => return Err(no_certificate()),
                    Err(status) if is_elsewhere(&status) => {
                        may_be_done |= may_have_started(&status);
                        heard.note(endpoint, words(&status));
                    }
                    Err(status) => return Err(failed(&status)),
                }
            }
            if keyless == nodes.len() {
                let why = Rejection::AuthorityElsewhere;
                let (code, message) = (why.code().to_owned(), why.to_string());
                return Err(ClientError::Refused { code, message });
            }
            sleep(PAUSE).await;
            if Instant::now() >= until {
                return Err(timeout_error(may_be_done, self.deadline, heard.words()));
            }
        }
    }

    /// Returns a page of identities.
    pub async fn identities(
        &self,
        ask: api::ListIdentitiesRequest,
    ) -> Result<api::ListIdentitiesResponse, ClientError> {
        self.ask(ask).await
    }
}

fn no_certificate() -> ClientError {
    let message = "the node's response contains no certificate".into();
    ClientError::Failed { code: Code::Internal, message }
}
