//! The `AutomaticBackups` service: the backups' status, the recovery key, and the values that a node
//! encrypts before they enter the log.

mod inheritance;
mod status;
mod uploader;

use acd::features::backups::limits::GATEWAY_TOML_BYTES_MAX;
use acd::features::backups::{SiteLaunchOptions, gateway_toml_scope, secret_scope};
use acd::features::channels::limits::SECRET_BYTES_MAX;
use acd::features::sign_in::gateway_principal;
use acd::ids::{PrincipalId, SiteId};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::Role::{Admin, Gateway, Node, Operator};
use acd::{Centre, level};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::automatic_backups_server::{AutomaticBackups, AutomaticBackupsServer};
use proto::peer::v1::backup_uploader_server::BackupUploaderServer;
use proto::stored::v1 as stored;
use proto::stored::v1::backup_command::{self, Command};
use proto::stored::v1::cluster_command;
use proto::stored::v1::submission::Command as Group;
use tonic::{Request, Response, Status};

pub(super) use self::status::problems;
use self::uploader::{UploaderService, test_on_uploader};
use super::StateGauge;
use crate::api::auth::permissions::AccessRule::{AnyOf, Nodes};
use crate::api::auth::permissions::ScopePolicy::{Denied, Irrelevant};
use crate::api::auth::permissions::{ApiKeyUse, Method, READERS};
use crate::api::commands::backups::require_committed;
use crate::api::common::ca_key::load_ca;
use crate::api::common::intake::{MESSAGE_BYTES_MAX, authenticated_caller, rejection_response};
use crate::api::context::ServiceContext;
use crate::api::reads::service::{Viewer, malformed};
use crate::backup::BackupKeys;
use crate::errors;
use crate::identity::node_of;
use crate::rpc::Routes;
use crate::streams::SessionSection;
use crate::submit::{Answer, answer_to_wire, response_from_wire};

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.AutomaticBackups/GetStatus", READERS, Denied)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.AutomaticBackups/Submit", AnyOf(&[Operator, Admin]), Denied)
        .administrative(),
    Method::new("/quorumcall.api.v1.AutomaticBackups/SetSecret", AnyOf(&[Admin]), Denied)
        .administrative(),
    Method::new("/quorumcall.api.v1.AutomaticBackups/ExportKey", AnyOf(&[Admin]), Denied)
        .administrative(),
    Method::new("/quorumcall.api.v1.AutomaticBackups/TestDestination", AnyOf(&[Admin]), Denied)
        .administrative(),
    Method::new(
        "/quorumcall.api.v1.AutomaticBackups/SetSiteOptions",
        AnyOf(&[Node, Gateway]),
        Irrelevant,
    ),
    Method::new(
        "/quorumcall.api.v1.AutomaticBackups/GetSiteOptions",
        AnyOf(&[Admin, Node]),
        Denied,
    )
    .read_only(),
    Method::new("/quorumcall.peer.v1.BackupUploader/TestDestination", Nodes, Irrelevant),
];

pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let server = AutomaticBackupsServer::new(AutomaticBackupsService(context.clone()));
    routes
        .add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
        .add_service(BackupUploaderServer::new(UploaderService(context.clone())))
}

struct AutomaticBackupsService<RT: AsyncRuntime>(ServiceContext<RT>);

fn group(command: Command) -> Group {
    Group::Backup(stored::BackupCommand { command: Some(command) })
}

/// Returns whether `principal` is the gateway of `site`, or one of its nodes.
fn belongs_to(centre: &Centre, principal: &PrincipalId, site: &SiteId) -> bool {
    match node_of(principal) {
        Some(node) => centre.nodes().any(|member| member == (node, site)),
        None => gateway_principal(site).is_ok_and(|gateway| gateway == *principal),
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> AutomaticBackups for AutomaticBackupsService<RT> {
    async fn get_status(
        &self,
        message: Request<api::GetBackupStatusRequest>,
    ) -> Result<Response<api::BackupStatus>, Status> {
        let api::GetBackupStatusRequest { linearizable, with_history } = message.into_inner();
        let read = self.0.reads.read_state(Viewer::Unscoped, linearizable, |centre, _| {
            Ok(status::status(centre, with_history))
        });
        let (freshness, mut status) = read.await?;
        status::mark_unreachable_nodes(&mut status, &self.0.node);
        Ok(Response::new(api::BackupStatus { freshness: Some(freshness), ..status }))
    }

    async fn submit(
        &self,
        message: Request<api::SubmitBackupRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SubmitBackupRequest { request, reason, command } = message.into_inner();
        let command = command.map(Group::Backup);
        self.0.administration.administer_checked(caller, request, reason, command, None).await
    }

    async fn set_secret(
        &self,
        message: Request<api::SetBackupSecretRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SetBackupSecretRequest { request, reason, revision, secret } =
            message.into_inner();
        let secret = secret.unwrap_or_default().value;
        if !(1..=SECRET_BYTES_MAX).contains(&secret.len()) || secret.contains(char::is_control) {
            return Err(errors::invalid_argument(error_text!(
                "backup-secret-invalid",
                max = SECRET_BYTES_MAX
            )));
        }
        let scope = self.0.node.catch_up().await?.centre().backup_settings().and_then(secret_scope);
        let key = BackupKeys::for_call(&self.0.node, &self.0.secret_store).await?.sealing;
        // Without a scope or a request id, the command is rejected.
        let sealed = scope
            .zip(request.as_ref())
            .map(|(scope, request)| key.seal(&secret, &scope, &request.id));
        let command = Command::SetSecret(backup_command::SetSecret { expected: revision, sealed });
        self.0.administration.administer(caller, request, reason, Some(group(command))).await
    }

    async fn export_key(
        &self,
        message: Request<api::ExportRecoveryKeyRequest>,
    ) -> Result<Response<api::ExportRecoveryKeyResponse>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::ExportRecoveryKeyRequest { request, reason } = message.into_inner();
        let node = &self.0.node;
        let feature_level = node.catch_up().await?.centre().version();
        let key = BackupKeys::for_call(node, &self.0.secret_store).await?.recovery;
        let fingerprint = key.fingerprint();
        let command = if feature_level >= level::AUTOMATIC_BACKUPS {
            group(Command::ExportKey(backup_command::ExportKey {
                fingerprint: fingerprint.clone(),
            }))
        } else {
            // Earlier levels can audit only a backup with the CA key, which discloses as much.
            let back_up = cluster_command::BackUp { node: node.number(), with_authority: true };
            let command = Some(cluster_command::Command::BackUp(back_up));
            Group::Cluster(stored::ClusterCommand { command })
        };
        let answer = self.0.administration.administer(caller, request, reason, Some(command));
        let answer = answer.await?.into_inner();
        let mut response = api::ExportRecoveryKeyResponse::default();
        if matches!(answer.answer, Some(api::answer::Answer::Committed(_))) {
            response.key = Some(api::BackupSecret { value: key.to_string() });
            response.fingerprint = fingerprint;
        }
        Ok(Response::new(api::ExportRecoveryKeyResponse { answer: Some(answer), ..response }))
    }

    async fn test_destination(
        &self,
        message: Request<api::TestBackupDestinationRequest>,
    ) -> Result<Response<api::TestBackupDestinationResponse>, Status> {
        let (caller, request) = (authenticated_caller(&message)?, message.into_inner().request);
        let command = group(Command::TestDestination(backup_command::TestDestination {}));
        let answer = self.0.administration.administer(caller, request, None, Some(command)).await?;
        require_committed(response_from_wire(Some(answer.into_inner())))?;
        test_on_uploader(&self.0).await
    }

    async fn get_site_options(
        &self,
        message: Request<api::GetSiteOptionsRequest>,
    ) -> Result<Response<api::GetSiteOptionsResponse>, Status> {
        let principal = authenticated_caller(&message)?.principal;
        let site = SiteId::new(&message.get_ref().site).map_err(malformed)?;
        let (mut response, sealed) = {
            let view = self.0.node.catch_up().await?;
            let centre = view.centre();
            let sealed = inheritance::sealed_gateway_toml(centre, &principal, &site);
            (inheritance::options_for(centre, &site), sealed)
        };
        if let Some(sealed) = sealed {
            let key = load_ca::<RT>(&self.0.secret_store).await?.sealing_key();
            // A new CA cannot decrypt the file.
            let opened = key.open(&sealed, &gateway_toml_scope(site.as_str()));
            response.gateway_toml = opened.map(|value| api::BackupSecret { value });
        }
        Ok(Response::new(response))
    }

    async fn set_site_options(
        &self,
        message: Request<api::SetSiteOptionsRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let principal = authenticated_caller(&message)?.principal;
        let api::SetSiteOptionsRequest { site, profile, serve_toml, gateway_toml } =
            message.into_inner();
        if gateway_toml.as_ref().is_some_and(|it| it.value.len() > GATEWAY_TOML_BYTES_MAX) {
            let (what, max) = ("bytes of a site's options", GATEWAY_TOML_BYTES_MAX as u64);
            return Ok(rejection_response(&Rejection::LimitReached { what, max }));
        }
        let key = load_ca::<RT>(&self.0.secret_store).await?.sealing_key();
        // Without a request id, equal contents have equal ciphertexts.
        let sealed_gateway_toml =
            gateway_toml.map(|it| key.seal(&it.value, &gateway_toml_scope(&site), &[]));
        let options = SiteLaunchOptions { site, profile, serve_toml, sealed_gateway_toml };
        {
            let view = self.0.node.catch_up().await?;
            let (centre, site) = (view.centre(), SiteId::new(&options.site).ok());
            let Some(site) = site.filter(|site| belongs_to(centre, &principal, site)) else {
                return Err(errors::permission_denied(error_text!("site-options-foreign")));
            };
            let (now, needs) = (centre.version(), level::AUTOMATIC_BACKUPS);
            if now < needs {
                return Ok(rejection_response(&Rejection::NeedsUpgrade { now, needs }));
            }
            if centre.site_launch_options(&site) == Some(&options) {
                let index = view.applied().map_or(0, |id| id.index);
                let unchanged = Answer::Committed { index, reply: Reply::Done };
                return Ok(Response::new(answer_to_wire(unchanged)));
            }
        }
        let record = backup_command::RecordSiteOptions { options: Some(options) };
        let submission = stored::Submission {
            principal: self.0.node.principal().to_string(),
            command: Some(group(Command::RecordSiteOptions(record))),
            ..Default::default()
        };
        Ok(self.0.administration.intake.submit(submission).await)
    }
}
