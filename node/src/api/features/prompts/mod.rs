//! The `Prompts` service: the catalogue, its commands, and the transfer of audio.

use std::sync::Arc;

use acd::Centre;
use acd::asset::{ASSET_BYTES_MAX, Asset};
use acd::features::prompts::limits::{DURATION_MAX, DURATION_MIN};
use acd::features::prompts::{EDITORS, PromptCall, PromptCallStatus, PromptCommand, wav};
use acd::ids::PrincipalId;
use acd::level;
use acd::rejection::Rejection;
use acd::roles::Role::{Admin, Gateway, Operator, Supervisor};
use acd::roles::Roles;
use futures::stream::BoxStream;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::prompt_catalogue::{Entry, Queue};
use proto::api::v1::prompts_server::{Prompts, PromptsServer};
use proto::stored::v1 as stored;
use proto::stored::v1::submission::Command as Group;
use tokio::sync::Semaphore;
use tonic::{Code, Request, Response, Status, Streaming};
use xxhash_rust::xxh3::xxh3_64;

use super::StateGauge;
use crate::api::auth::permissions::AccessRule::AnyOf;
use crate::api::auth::permissions::ScopePolicy::{Commands, Denied, Irrelevant};
use crate::api::auth::permissions::{ApiKeyUse, Method, READERS};
use crate::api::commands::administration::AdministrationService;
use crate::api::common::intake::{
    MESSAGE_BYTES_MAX, authenticated_caller, caller, rejection_response,
};
use crate::api::common::missing_records::{retry_later_error, retry_later_response};
use crate::api::context::ServiceContext;
use crate::api::reads::service::{ReadsService, Viewer};
use crate::assets;
use crate::errors;
use crate::node::Node;
use crate::rpc::Routes;
use crate::streams::SessionSection;

/// Maximum number of concurrent uploads to one node. Each is buffered in memory.
const UPLOADS_MAX: usize = 8;

pub(super) const METHODS: &[Method] = &[
    Method::new(
        "/quorumcall.api.v1.Prompts/Submit",
        AnyOf(&[Supervisor, Operator, Admin, Gateway]),
        Commands,
    )
    .administrative()
    .api_keys(ApiKeyUse::WithQuorum),
    // Prompts are played to the public, so every reader may see all of them.
    Method::new("/quorumcall.api.v1.Prompts/List", READERS, Irrelevant)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Prompts/Download", READERS, Irrelevant)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Prompts/CheckUpload", AnyOf(EDITORS), Denied)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Prompts/Upload", AnyOf(&[Supervisor, Admin, Gateway]), Denied)
        .api_keys(ApiKeyUse::WithQuorum),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[
    StateGauge {
        name: "quorumcall_prompts",
        help: "Number of prompts. The limit is 1,000.",
        read: |centre| centre.prompts().count(),
    },
    StateGauge {
        name: "quorumcall_emergency_message",
        help: "1 while the emergency message is switched on, otherwise 0.",
        read: |centre| usize::from(centre.emergency_message().is_some()),
    },
];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let server = PromptsServer::new(PromptsService {
        node: context.node.clone(),
        reads: context.reads.clone(),
        administration: context.administration.clone(),
        uploads: Semaphore::new(UPLOADS_MAX),
    });
    routes.add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
}

struct PromptsService<RT: AsyncRuntime> {
    node: Node<RT>,
    reads: ReadsService<RT>,
    administration: Arc<AdministrationService<RT>>,
    uploads: Semaphore,
}

impl<RT: AsyncRuntime> PromptsService<RT> {
    /// Checks that the cluster could commit a command with audio from `principal` now.
    async fn check_uploader(&self, principal: &PrincipalId) -> Result<(), Status> {
        let view = self.node.catch_up().await?;
        let centre = view.centre();
        if centre.version() < level::PROMPTS {
            let rejection =
                Rejection::NeedsUpgrade { now: centre.version(), needs: level::PROMPTS };
            return Err(errors::failed_precondition(errors::rejection(&rejection)));
        }
        if centre.island().is_some() {
            return Err(retry_later_error(error_text!("prompt-island-read-only")));
        }
        let is_recording = |call: &PromptCall| {
            call.connector == *principal && call.records && call.status == PromptCallStatus::Started
        };
        let is_editor = centre.roles_of(principal).any_of(Roles::of(EDITORS));
        if !is_editor && !centre.prompt_calls().any(is_recording) {
            return Err(errors::invalid_argument(error_text!("prompt-upload-not-requested")));
        }
        Ok(())
    }

    /// Replicates the assets that `command` names. Returns the response to send if that fails.
    async fn replicate_assets(
        &self,
        command: Option<&stored::PromptCommand>,
    ) -> Option<Response<api::Answer>> {
        // The usual submission path reports an invalid command.
        let command = PromptCommand::try_from(command?.clone()).ok()?;
        let assets = command.assets();
        if assets.is_empty() {
            return None;
        }
        let version = match self.node.catch_up().await {
            Ok(view) => view.centre().version(),
            Err(error) => return Some(retry_later_response(&error.to_string())),
        };
        if version < level::PROMPTS {
            let rejection = Rejection::NeedsUpgrade { now: version, needs: level::PROMPTS };
            return Some(rejection_response(&rejection));
        }
        for asset in assets {
            match self.node.assets().replicate(asset).await {
                Ok(()) => {}
                Err(status) if status.code() == Code::NotFound => {
                    let unknown = Rejection::Unknown { kind: "asset", id: asset.id.to_string() };
                    return Some(rejection_response(&unknown));
                }
                Err(status) => return Some(retry_later_response(status.message())),
            }
        }
        None
    }
}

fn catalogue(centre: &Centre) -> api::PromptCatalogue {
    let mut users = centre.prompt_users();
    let prompts = centre.prompts().map(|prompt| Entry {
        prompt: Some(prompt.into()),
        used_by: users.remove(&prompt.id).unwrap_or_default(),
    });
    let queues = centre.tables().queues().filter_map(|queue| {
        let (prompts, exits) =
            (queue.treatment.prompts.as_deref(), queue.treatment.exits.as_deref());
        (prompts.is_some() || exits.is_some()).then(|| Queue {
            id: queue.id().to_string(),
            prompts: Some(prompts.map(Into::into).unwrap_or_default()),
            exits: exits.map(Into::into),
        })
    });
    let mut queues: Vec<_> = queues.collect();
    queues.sort_by(|one, other| one.id.cmp(&other.id));
    api::PromptCatalogue {
        prompts: prompts.collect(),
        emergency: centre.emergency_message().map(Into::into),
        queues,
        calls: centre.prompt_calls().map(Into::into).collect(),
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Prompts for PromptsService<RT> {
    type DownloadStream = BoxStream<'static, Result<stored::AssetChunk, Status>>;

    async fn submit(
        &self,
        message: Request<api::SubmitPromptRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SubmitPromptRequest { request, reason, command } = message.into_inner();
        if let Some(failure) = self.replicate_assets(command.as_ref()).await {
            return Ok(failure);
        }
        self.administration.administer(caller, request, reason, command.map(Group::Prompt)).await
    }

    async fn list(
        &self,
        message: Request<api::ListPromptsRequest>,
    ) -> Result<Response<api::ListPromptsResponse>, Status> {
        let principal = caller(&message)?;
        let api::ListPromptsRequest { linearizable, known_version } = message.into_inner();
        let viewer = Viewer::Caller(&principal);
        let read = self.reads.read_state(viewer, linearizable, |centre, _| Ok(catalogue(centre)));
        let (freshness, catalogue) = read.await?;
        let version = xxh3_64(&catalogue.encode_to_vec());
        let catalogue = (known_version != Some(version)).then_some(catalogue);
        Ok(Response::new(api::ListPromptsResponse {
            freshness: Some(freshness),
            version,
            catalogue,
        }))
    }

    async fn check_upload(
        &self,
        message: Request<api::CheckUploadRequest>,
    ) -> Result<Response<api::CheckUploadResponse>, Status> {
        self.check_uploader(&caller(&message)?).await?;
        Ok(Response::new(api::CheckUploadResponse {}))
    }

    async fn upload(
        &self,
        message: Request<Streaming<stored::AssetChunk>>,
    ) -> Result<Response<stored::Asset>, Status> {
        let principal = caller(&message)?;
        self.check_uploader(&principal).await?;
        let busy = |_| errors::unavailable(error_text!("prompt-uploads-busy"));
        let _permit = self.uploads.try_acquire().map_err(busy)?;
        let content = assets::receive::<RT>(message.into_inner(), ASSET_BYTES_MAX).await?;
        let duration = wav::duration(content.len() as u64);
        if !wav::is_valid(&content) || !(DURATION_MIN..=DURATION_MAX).contains(&duration) {
            return Err(errors::invalid_argument(error_text!("prompt-upload-format")));
        }
        let assets = self.node.assets();
        let asset = assets.insert(content).await?;
        assets
            .replicate(asset)
            .await
            .map_err(|status| retry_later_error(errors::text_of(&status)))?;
        tracing::info!(%principal, asset = %asset.id, bytes = asset.bytes, "stored prompt audio");
        Ok(Response::new(asset.into()))
    }

    async fn download(
        &self,
        message: Request<stored::Asset>,
    ) -> Result<Response<Self::DownloadStream>, Status> {
        let asset = Asset::try_from(message.into_inner());
        let asset =
            asset.map_err(|rejection| errors::invalid_argument(errors::rejection(&rejection)))?;
        // The assets of other features may need other permissions.
        let is_named = {
            let view = self.node.state().view();
            let mut audio = view.centre().prompts().flat_map(|prompt| &prompt.audio);
            audio.any(|audio| audio.asset == asset)
        };
        if !is_named {
            return Err(errors::not_found(error_text!("prompt-asset-unused", id = asset.id)));
        }
        let content = self.node.assets().read_local(asset).await?;
        let content =
            content.ok_or_else(|| retry_later_error(error_text!("prompt-audio-not-fetched")))?;
        Ok(Response::new(assets::send::<RT>(content, None)))
    }
}
