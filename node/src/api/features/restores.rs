//! The `Restores` service.

use acd::Centre;
use acd::asset::Asset;
use acd::features::do_not_call::DoNotCallState;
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
use crate::errors;
use crate::raft::stored::member_to_stored;
use crate::rpc::Routes;
use crate::streams::SessionSection;

/// The size of the bulk do-not-call lists in the safeguards: two million numbers. A restore names
/// the larger lists, which are registries that can be imported again.
const IMPORT_BYTES_MAX: u64 = 16_000_000;
/// Maximum number of held items in a response.
const ITEMS_MAX: usize = 100_000;
/// Maximum number of erasure times in a response, which take 540 KB.
const ERASURE_TIMES_PER_PAGE: usize = 20_000;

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
        let api::ExportSafeguardsRequest { linearizable, asset, erasure_times_from } =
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
            if asset.is_none() {
                let times = centre.erasure_times_from(first_time);
                safeguards.erasure_times.extend(times.take(ERASURE_TIMES_PER_PAGE + 1));
            }
            Ok((safeguards, centre.do_not_call().map(exported_assets).unwrap_or_default()))
        });
        let (freshness, (mut safeguards, mut assets)) = read.await?;
        let has_more = safeguards.erasure_times.len() > ERASURE_TIMES_PER_PAGE;
        let next_erasure_time = safeguards.erasure_times.pop_if(|_| has_more).map(|it| it.customer);
        if let Some(asset) = asset {
            let asset = Asset::try_from(asset).ok().filter(|asset| assets.contains(asset));
            let stale =
                || errors::aborted(errors::rejection(&acd::rejection::Rejection::DoNotCallStale));
            match node.assets().read(asset.ok_or_else(stale)?).await {
                Ok(content) => safeguards.assets.push(content),
                // A lost asset must not prevent all backups. The restore reports it.
                Err(status) if status.code() == tonic::Code::NotFound => {}
                Err(status) => return Err(status),
            }
        } else if is_first {
            let directory = node.directory();
            safeguards.cluster = directory.own_identity().cluster.to_be_bytes().to_vec().into();
            safeguards.members =
                directory.all().iter().map(|(id, it)| member_to_stored(*id, it)).collect();
        }
        assets.retain(|_| is_first);
        Ok(Response::new(api::ExportSafeguardsResponse {
            next_erasure_time,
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

/// Returns all archives of single entries, and the smallest bulk lists that fit the limit.
fn exported_assets(list: &DoNotCallState) -> Vec<Asset> {
    let size = |parts: &[Asset]| parts.iter().map(|part| part.bytes).sum::<u64>();
    let mut imports: Vec<_> = list.imports.iter().map(|import| &import.parts[..]).collect();
    imports.sort_by_key(|parts| size(parts));
    let mut total = 0;
    imports.retain(|parts| {
        total += size(parts);
        total <= IMPORT_BYTES_MAX
    });
    imports.push(&list.archives);
    imports.concat()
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
