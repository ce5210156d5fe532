//! The test node's `AutomaticBackups` service: a canned status, with the destination of its state.

use api::automatic_backups_server::AutomaticBackups;
use proto::api::v1 as api;
use proto::stored::v1::any_command::Command;
use tonic::{Request, Response, Status};

use crate::server::TestService;

#[tonic::async_trait]
impl AutomaticBackups for TestService {
    async fn get_status(
        &self,
        request: Request<api::GetBackupStatusRequest>,
    ) -> Result<Response<api::BackupStatus>, Status> {
        let state = self.read(request.get_ref().linearizable).await?;
        Ok(Response::new(api::BackupStatus {
            freshness: Some(state.freshness.clone()),
            is_enabled: state.centre.version() >= acd::level::AUTOMATIC_BACKUPS,
            off_site: state.centre.off_site_backups().cloned(),
            ..state.canned.backups.clone()
        }))
    }

    async fn submit(
        &self,
        call: Request<api::SubmitBackupRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let api::SubmitBackupRequest { request, reason, command } = call.get_ref().clone();
        self.execute(&call, request, reason, Command::Backup(command.unwrap_or_default())).await
    }

    async fn set_secret(
        &self,
        _: Request<api::SetBackupSecretRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        Err(no_ca_key())
    }

    async fn export_key(
        &self,
        _: Request<api::ExportRecoveryKeyRequest>,
    ) -> Result<Response<api::ExportRecoveryKeyResponse>, Status> {
        Err(no_ca_key())
    }

    async fn test_destination(
        &self,
        _: Request<api::TestBackupDestinationRequest>,
    ) -> Result<Response<api::TestBackupDestinationResponse>, Status> {
        Err(no_ca_key())
    }

    async fn get_site_options(
        &self,
        _: Request<api::GetSiteOptionsRequest>,
    ) -> Result<Response<api::GetSiteOptionsResponse>, Status> {
        Ok(Response::new(api::GetSiteOptionsResponse::default()))
    }

    async fn set_site_options(
        &self,
        _: Request<api::SetSiteOptionsRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        Err(no_ca_key())
    }
}

fn no_ca_key() -> Status {
    Status::unimplemented("the test node derives no keys")
}
