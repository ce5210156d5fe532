//! Incidents.

use acd::level;
use acd::rejection::Rejection;
use proto::api::v1 as api;
use proto::api::v1::incidents_client::IncidentsClient;
use proto::stored::v1 as stored;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use crate::calls::query::Question;
use crate::connection::error::ClientError;
use crate::connection::response_freshness::Fresh;
use crate::connection::{ANSWER_BYTES_MAX, Client};
use crate::secrets::bearer::{Bearer, on_behalf_of};

/// The rejection that a node without the `Incidents` service implies: it could not be a member at
/// the required feature level.
const NEEDS_UPGRADE: Rejection =
    Rejection::NeedsUpgrade { now: level::INCIDENTS - 1, needs: level::INCIDENTS };

pub(super) async fn administer(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: stored::IncidentCommand,
) -> Result<Response<api::Answer>, Status> {
    let message = api::SubmitIncidentRequest { request, reason, command: Some(command) };
    match IncidentsClient::new(channel).submit(on_behalf_of(owner, message)).await {
        Err(status) if status.code() == Code::Unimplemented => {
            let (code, message) = (NEEDS_UPGRADE.code().to_owned(), NEEDS_UPGRADE.to_string());
            let refused = api::answer::Refused { code, message, ..Default::default() };
            Ok(Response::new(api::Answer { answer: Some(api::answer::Answer::Refused(refused)) }))
        }
        answer => answer,
    }
}

/// Converts the errors of a cluster below the required feature level into `needs-upgrade`.
fn explain_upgrade(error: ClientError) -> ClientError {
    let message = match error {
        ClientError::Failed { code: Code::Unimplemented, .. } => NEEDS_UPGRADE.to_string(),
        ClientError::Failed { code: Code::FailedPrecondition, message } => message,
        other => return other,
    };
    ClientError::Refused { code: NEEDS_UPGRADE.code().to_owned(), message }
}

macro_rules! queries {
    ($($method:ident($request:ident) -> $response:ident),+) => {$(
        impl Question for api::$request {
            type Answer = api::$response;

            async fn put(
                self,
                client: &Client,
                owner: Option<&Bearer>,
            ) -> Result<Self::Answer, ClientError> {
                let call = |channel: Channel| {
                    let mut node =
                        IncidentsClient::new(channel).max_decoding_message_size(ANSWER_BYTES_MAX);
                    let request = on_behalf_of(owner, self.clone());
                    async move { node.$method(request).await }
                };
                client.read_fresh(call).await.map_err(explain_upgrade)
            }
        }

        impl Fresh for api::$response {
            fn freshness(&self) -> Option<&api::Freshness> {
                self.freshness.as_ref()
            }

            fn is_incomplete(&self) -> bool {
                self.incomplete
            }
        }
    )+};
}
queries!(
    list(ListIncidentsRequest) -> ListIncidentsResponse,
    get(GetIncidentRequest) -> GetIncidentResponse
);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_service_is_reported_as_needs_upgrade() {
        let failed = |code| explain_upgrade(ClientError::Failed { code, message: "why".into() });
        for code in [Code::Unimplemented, Code::FailedPrecondition] {
            assert_eq!(failed(code).refusal().unwrap().code, "needs-upgrade");
        }
        assert!(matches!(failed(Code::Internal), ClientError::Failed { .. }));
    }
}
