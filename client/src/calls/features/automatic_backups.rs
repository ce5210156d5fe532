//! Automatic backups, the recovery key and the off-site destination.

use std::fmt;
use std::sync::OnceLock;
use std::time::Duration;

use acd::level::AUTOMATIC_BACKUPS;
use proto::api::v1 as api;
use proto::api::v1::automatic_backups_client::AutomaticBackupsClient;
use proto::stored::v1 as stored;
use tonic::transport::Channel;
use tonic::{Code, Response, Status};

use super::level_5::unary_calls;
use crate::calls::older_node::{explain_unknown_query, explain_unknown_service};
use crate::calls::query::{Question, boxed_put};
use crate::connection::Client;
use crate::connection::error::ClientError;
use crate::connection::outcome::Committed;
use crate::connection::response_freshness::Fresh;
use crate::secrets::bearer::{Bearer, on_behalf_of};

/// The time that a test of the destination may take beyond the client's deadline.
const TEST_DURATION_MAX: Duration = Duration::from_secs(60);

/// The recovery key, which decrypts every backup of the cluster.
#[derive(Clone)]
#[non_exhaustive]
pub struct ExportedKey {
    /// The key in groups, for printing.
    pub key: String,
    /// Identifies the key without revealing it.
    pub fingerprint: String,
}

impl fmt::Debug for ExportedKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ExportedKey")
            .field("fingerprint", &self.fingerprint)
            .finish_non_exhaustive()
    }
}

pub(super) async fn administer(
    channel: Channel,
    owner: Option<&Bearer>,
    request: Option<stored::Request>,
    reason: Option<String>,
    command: stored::BackupCommand,
) -> Result<Response<api::Answer>, Status> {
    let message = api::SubmitBackupRequest { request, reason, command: Some(command) };
    let answer = AutomaticBackupsClient::new(channel).submit(on_behalf_of(owner, message)).await;
    explain_unknown_service(answer, AUTOMATIC_BACKUPS)
}

unary_calls! {
    AutomaticBackupsClient since AUTOMATIC_BACKUPS;
    read_fresh get_status(api::GetBackupStatusRequest, 0) -> api::BackupStatus;
    read get_site_options(api::GetSiteOptionsRequest, 0) -> api::GetSiteOptionsResponse;
}

impl Fresh for api::BackupStatus {
    fn freshness(&self) -> Option<&api::Freshness> {
        self.freshness.as_ref()
    }
}

impl Question for api::TestBackupDestinationRequest {
    type Answer = api::TestBackupDestinationResponse;

    boxed_put!(|query: api::TestBackupDestinationRequest, client, owner| {
        // The test is audited, once for all retries.
        let request = match query.request {
            Some(request) => request,
            None => client.new_request().await,
        };
        let request = if owner.is_some() { request } else { client.attach_elevation(request) };
        let query = api::TestBackupDestinationRequest { request: Some(request) };
        let call = |channel: Channel| {
            let request = on_behalf_of(owner, query.clone());
            async move { AutomaticBackupsClient::new(channel).test_destination(request).await }
        };
        // `FAILED_PRECONDITION` describes the destination here, not the feature level.
        client.for_slow_call(TEST_DURATION_MAX).read(call).await.map_err(|error| match error {
            ClientError::Failed { code: Code::Unimplemented, .. } => {
                explain_unknown_query(error, AUTOMATIC_BACKUPS)
            }
            error => error,
        })
    });
}

impl Client {
    /// Returns the recovery key, on behalf of `owner` if given. The audit log records the request.
    pub async fn export_recovery_key(
        &self,
        owner: Option<&Bearer>,
        request: stored::Request,
        reason: Option<&str>,
    ) -> Result<ExportedKey, ClientError> {
        let request = Some(if owner.is_some() { request } else { self.attach_elevation(request) });
        let message = api::ExportRecoveryKeyRequest { request, reason: reason.map(str::to_owned) };
        let exported = OnceLock::new();
        let send = |channel: Channel| {
            let (request, exported) = (on_behalf_of(owner, message.clone()), &exported);
            async move {
                let response = AutomaticBackupsClient::new(channel).export_key(request).await;
                let answer = response.map(|response| {
                    response.map(|api::ExportRecoveryKeyResponse { answer, key, fingerprint }| {
                        if let Some(key) = key {
                            exported.get_or_init(|| ExportedKey { key: key.value, fingerprint });
                        }
                        answer.unwrap_or_default()
                    })
                });
                explain_unknown_service(answer, AUTOMATIC_BACKUPS)
            }
        };
        self.command(send).await?;
        exported.into_inner().ok_or_else(|| ClientError::Failed {
            code: Code::Internal,
            message: "the response is not recognised by this client version".to_owned(),
        })
    }

    /// Stores the secret access key for the off-site destination at `revision`. Retries until the
    /// outcome is known. Retries are idempotent.
    pub async fn set_backup_secret(
        &self,
        revision: u64,
        secret: &str,
        request: stored::Request,
        reason: Option<&str>,
    ) -> Result<Committed, ClientError> {
        let id = request.id.clone();
        let message = api::SetBackupSecretRequest {
            request: Some(self.attach_elevation(request)),
            reason: reason.map(str::to_owned),
            revision,
            secret: Some(api::BackupSecret { value: secret.to_owned() }),
        };
        let sent =
            self.command(|channel| Self::set_backup_secret_at(channel, None, message.clone()));
        self.look_up_outcome(id, sent.await).await
    }

    /// Sends the secret access key to one node, on behalf of `owner` if given.
    ///
    /// # Errors
    ///
    /// Fails if the node does not respond or lacks the recovery key, or if the secret is malformed.
    pub async fn set_backup_secret_at(
        channel: Channel,
        owner: Option<&Bearer>,
        message: api::SetBackupSecretRequest,
    ) -> Result<Response<api::Answer>, Status> {
        let mut node = AutomaticBackupsClient::new(channel);
        let answer = node.set_secret(on_behalf_of(owner, message)).await;
        explain_unknown_service(answer, AUTOMATIC_BACKUPS)
    }

    /// Stores the options from which a restore rebuilds a site. Requires the identity of the site's
    /// gateway or of one of its nodes.
    pub async fn set_site_options(
        &self,
        options: api::SetSiteOptionsRequest,
    ) -> Result<Committed, ClientError> {
        let send = |channel: Channel| {
            let options = options.clone();
            async move {
                let answer = AutomaticBackupsClient::new(channel).set_site_options(options).await;
                explain_unknown_service(answer, AUTOMATIC_BACKUPS)
            }
        };
        self.command(send).await
    }
}
