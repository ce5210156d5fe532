//! Tests the off-site destination from the uploader, whose mounts, network and workload identity
//! may differ from those of the node that a client called.

use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1::{TestBackupDestinationRequest, TestBackupDestinationResponse};
use proto::peer::v1::backup_uploader_server::BackupUploader;
use tonic::{Request, Response, Status};

use crate::api::context::ServiceContext;
use crate::backup::BackupKeys;
use crate::errors;
use crate::rpc::Caller;

type TestResult = Result<Response<TestBackupDestinationResponse>, Status>;

/// Runs the test on the uploader, or on this node if none is assigned yet.
pub(super) async fn test_on_uploader<RT: AsyncRuntime>(context: &ServiceContext<RT>) -> TestResult {
    let node = &context.node;
    let uploader = node.catch_up().await?.centre().backup_uploader().map(|it| it.0);
    let remote = uploader.filter(|it| *it != node.number());
    match remote.and_then(|it| Some((it, node.directory().get(it)?))) {
        Some((uploader, member)) => {
            let mut client = node.peers().uploader_client(uploader, &member);
            let response = client.test_destination(TestBackupDestinationRequest::default()).await?;
            Ok(Response::new(response.into_inner()))
        }
        None => test_here(context).await,
    }
}

async fn test_here<RT: AsyncRuntime>(context: &ServiceContext<RT>) -> TestResult {
    let off_site = context.node.catch_up().await?.centre().off_site_backups().cloned();
    let off_site = off_site
        .ok_or_else(|| errors::failed_precondition(error_text!("backup-no-destination")))?;
    let keys = BackupKeys::for_call(&context.node, &context.secret_store).await?;
    crate::backup::test_destination::<RT>(keys, off_site).await?;
    Ok(Response::new(TestBackupDestinationResponse { node: context.node.number() }))
}

pub(super) struct UploaderService<RT: AsyncRuntime>(pub ServiceContext<RT>);

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> BackupUploader for UploaderService<RT> {
    async fn test_destination(
        &self,
        request: Request<TestBackupDestinationRequest>,
    ) -> Result<Response<TestBackupDestinationResponse>, Status> {
        let caller = request.extensions().get::<Caller>();
        self.0.node.directory().check_peer(caller, request.metadata())?;
        test_here(&self.0).await
    }
}
