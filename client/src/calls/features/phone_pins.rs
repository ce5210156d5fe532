//! Agents' PINs, and logins by phone.

use acd::level;
use proto::api::v1 as api;
use proto::api::v1::check_phone_login_response::Verdict;
use proto::api::v1::phone_pins_client::PhonePinsClient;
use proto::stored::v1 as stored;
use proto::stored::v1::phone_pin_command::{ClearPin, Command};
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::level_5::unary_calls;
use crate::calls::older_node::explain_unknown_service;
use crate::connection::Client;
use crate::connection::error::ClientError;
use crate::connection::outcome::Committed;
use crate::secrets::bearer::{Bearer, on_behalf_of};

pub(super) async fn administer(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: stored::PhonePinCommand,
) -> Result<Response<api::Answer>, Status> {
    let Some(Command::ClearPin(ClearPin { agent })) = command.command else {
        return Err(Status::invalid_argument("not an administrative command"));
    };
    let message = api::ClearPhonePinRequest { request, reason, agent };
    let answer = PhonePinsClient::new(channel).clear(on_behalf_of(owner, message)).await;
    explain_unknown_service(answer, level::PHONE_ACCESS)
}

unary_calls! {
    PhonePinsClient since level::PHONE_ACCESS;
    read get(api::GetPhonePinRequest, 0) -> api::PhonePinStatus;
    read check_listener(api::CheckListenerRequest, 0) -> api::CheckListenerResponse;
}

impl Client {
    /// Sets an agent's PIN. Retries until the outcome is known. Retries are idempotent.
    pub async fn set_phone_pin(
        &self,
        agent: &str,
        pin: &str,
        request: stored::Request,
        reason: Option<&str>,
    ) -> Result<Committed, ClientError> {
        let id = request.id.clone();
        let message = api::SetPhonePinRequest {
            request: Some(self.attach_elevation(request)),
            reason: reason.map(str::to_owned),
            agent: agent.to_owned(),
            pin: pin.to_owned(),
        };
        let sent = self.command(|channel| Self::set_phone_pin_at(channel, None, message.clone()));
        self.look_up_outcome(id, sent.await).await
    }

    /// Sends a new PIN to one node, on behalf of `owner` if given.
    ///
    /// # Errors
    ///
    /// Fails if the node does not respond, or if the PIN is malformed or easy to guess.
    pub async fn set_phone_pin_at(
        channel: Channel,
        owner: Option<&Bearer>,
        message: api::SetPhonePinRequest,
    ) -> Result<Response<api::Answer>, Status> {
        let answer = PhonePinsClient::new(channel).set(on_behalf_of(owner, message)).await;
        explain_unknown_service(answer, level::PHONE_ACCESS)
    }

    /// Asks whether a phone may log in an agent. Requires the gateway role.
    pub async fn check_phone_login(
        &self,
        request: api::CheckPhoneLoginRequest,
    ) -> Result<api::CheckPhoneLoginResponse, ClientError> {
        let call = |channel: Channel| {
            let request = request.clone();
            async move { PhonePinsClient::new(channel).check_login(request).await }
        };
        match self.read(call).await {
            // A node without the service can be a member only below the feature level of PINs.
            Err(ClientError::Failed { code: Code::Unimplemented, .. }) => {
                Ok(api::CheckPhoneLoginResponse {
                    verdict: Verdict::Allowed.into(),
                    pin_set_at_ms: None,
                })
            }
            result => result,
        }
    }
}
