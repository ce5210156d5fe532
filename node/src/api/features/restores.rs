//! The `Restores` service.

use acd::Centre;
use acd::asset::Asset;
use acd::roles::Role::{Admin, Operator};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::restores_server::{Restores, RestoresServer};
use proto::stored::v1::Safeguards;
use proto::stored::v1::submission::Command as Group;
use tonic::{Request, Response, Status};

use super::StateGauge;
use crate::api::auth::permissions::AccessRule::AnyOf;
use crate::api::auth::permissions::Method;
use crate::api::auth::permissions::ScopePolicy::{Commands, Denied};
use crate::api::common::intake::{MESSAGE_BYTES_MAX, authenticated_caller};
use crate::api::context::ServiceContext;
use crate::api::reads::service::Viewer;
use crate::backup::list;
use crate::errors;
use crate::rpc::Routes;
use crate::streams::SessionSection;

/// Maximum number of held items in a response.
const ITEMS_MAX: usize = 100_000;

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.Restores/ExportSafeguards", AnyOf(&[Admin]), Denied)
        .read_only(),
    Method::new("/quorumcall.api.v1.Restores/ListHeld", AnyOf(&[Operator, Admin]), Denied)
        .read_only(),
    Method::new("/quorumcall.api.v1.Restores/Submit", AnyOf(&[Operator, Admin]), Commands)
        .administrative(),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[StateGauge {
    name: "quorumcall_restore_held",
    help: "Number of callbacks and replies that wait for an operator after a restore.",
    read: |centre| centre.held_callbacks().count() + centre.held_replies().count(),
}];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let server = RestoresServer::new(RestoresService(context.clone()));
    routes.add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
}

struct RestoresService<RT: AsyncRuntime>(ServiceContext<RT>);

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Restores for RestoresService<RT> {
    async fn export_safeguards(
        &self,
        message: Request<api::ExportSafeguardsRequest>,
    ) -> Result<Response<api::ExportSafeguardsResponse>, Status> {
        let api::ExportSafeguardsRequest { linearizable, asset, erasure_times_from, with_file_key } =
            message.into_inner();
        let is_first = asset.is_none() && erasure_times_from.is_none();
        let first_time = match erasure_times_from.as_deref().map(<[u8; 16]>::try_from) {
            Some(Ok(hash)) => u128::from_be_bytes(hash),
            Some(Err(_)) => {
                return Err(errors::invalid_argument(error_text!("erasure-cursor-invalid")));
            }
            None => 0,
        };
        let ServiceContext { node, reads, .. } = &self.0;
        let read = reads.read_state(Viewer::Unscoped, linearizable, |centre, _| {
            let mut safeguards = if is_first { centre.safeguards() } else { Safeguards::default() };
            let mut next_time = None;
            if asset.is_none() {
                (safeguards.erasure_times, next_time) = list::erasure_times(centre, first_time);
            }
            Ok((safeguards, next_time, list::listed_assets(centre)))
        });
        let (freshness, (mut safeguards, next_time, mut assets)) = read.await?;
        if let Some(asset) = asset {
            let asset = Asset::try_from(asset).ok().filter(|asset| assets.contains(asset));
            let stale =
                || errors::aborted(errors::rejection(&acd::rejection::Rejection::DoNotCallStale));
            list::add_asset(node, asset.ok_or_else(stale)?, &mut safeguards).await?;
        } else if is_first {
            list::add_members(node, &mut safeguards);
        }
        assets.retain(|_| is_first);
        let mut file_key = None;
        if with_file_key && node.state().view().centre().version() >= acd::level::AUTOMATIC_BACKUPS
        {
            match crate::backup::BackupKeys::for_call(node, &self.0.secret_store).await {
                Ok(keys) => {
                    let passphrase = keys.recovery.to_string();
                    let iterations = backup::passphrase::iterations(&passphrase);
                    let derived = proto::encrypted::new_file_key(passphrase.as_bytes(), iterations);
                    file_key = Some(derived.map_err(errors::internal)?);
                }
                // A replay takes no backups, and so generates no key.
                Err(_) if node.state().view().centre().is_replay() => {}
                Err(status) => return Err(status),
            }
        }
        Ok(Response::new(api::ExportSafeguardsResponse {
            file_key,
            next_erasure_time: next_time.map(|hash| hash.to_be_bytes().to_vec().into()),
            freshness: Some(freshness),
            safeguards: Some(safeguards),
            assets: assets.into_iter().map(Into::into).collect(),
        }))
    }

    async fn list_held(
        &self,
        message: Request<api::ListHeldRequest>,
    ) -> Result<Response<api::ListHeldResponse>, Status> {
        let linearizable = message.get_ref().linearizable;
        let read = self.0.reads.read_state(Viewer::Unscoped, linearizable, |centre, _| {
            Ok((held_items(centre), centre.last_restore().map(|it| it.restored_ms)))
        });
        let (freshness, (mut items, restored_ms)) = read.await?;
        let replies = items.iter().filter(|item| item.is_reply).count() as u64;
        let callbacks = items.len() as u64 - replies;
        items.sort_by(|one, other| {
            (one.since_ms, &one.contact).cmp(&(other.since_ms, &other.contact))
        });
        items.truncate(ITEMS_MAX);
        Ok(Response::new(api::ListHeldResponse {
            freshness: Some(freshness),
            items,
            callbacks,
            replies,
            restored_ms,
        }))
    }

    async fn submit(
        &self,
        message: Request<api::SubmitRestoreRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SubmitRestoreRequest { request, reason, command } = message.into_inner();
        let command = command.map(Group::Restore);
        self.0.administration.administer_checked(caller, request, reason, command, None).await
    }
}

fn held_items(centre: &Centre) -> Vec<api::HeldItem> {
    let callbacks = centre.held_callbacks().map(|contact| api::HeldItem {
        contact: contact.id.to_string(),
        is_reply: false,
        source: centre.tables().queue(contact.queue).id().to_string(),
        since_ms: contact.arrived.0,
    });
    let replies = centre.held_replies().map(|reply| api::HeldItem {
        contact: reply.contact.to_string(),
        is_reply: true,
        source: reply.inbox.to_string(),
        since_ms: reply.at.0,
    });
    callbacks.chain(replies).collect()
}
