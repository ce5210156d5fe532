//! The `DoNotCall` service, which hashes clients' numbers, and the task that maintains the index.

mod upkeep;

use std::sync::Arc;

use acd::asset::Asset;
use acd::command::CallPurpose;
use acd::features::campaigns::MANAGERS;
use acd::features::do_not_call::hash_number;
use acd::features::do_not_call::limits::{PART_NUMBERS_MAX, PARTS_MAX};
use acd::rejection::Rejection;
use acd::roles::Role::{Admin, Agent, Gateway, Ingress, Supervisor};
use dialler::do_not_call::{encode_part, is_part};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::change_do_not_call_request::Change;
use proto::api::v1::do_not_call_server::{DoNotCall, DoNotCallServer};
use proto::stored::v1 as stored;
use proto::stored::v1::do_not_call_command::{
    Add, AddMarketing, Command, DeleteImport, Import, ImportMarketing, OptOut, Remove,
};
use proto::stored::v1::submission::Command as Group;
use tonic::{Request, Response, Status};

use super::StateGauge;
use super::outbound::{Failure, catch_up, complete_number, compute, ensure_key, prepare_upload};
use crate::api::auth::permissions::AccessRule::AnyOf;
use crate::api::auth::permissions::ScopePolicy::{Commands, Denied, Irrelevant};
use crate::api::auth::permissions::{ApiKeyUse, Method, READERS};
use crate::api::commands::administration::AdministrationService;
use crate::api::common::audit_reason::check_reason;
use crate::api::common::intake::{Intake, authenticated_caller, caller};
use crate::api::context::ServiceContext;
use crate::api::reads::service::{ReadsService, Viewer};
use crate::errors;
use crate::node::Node;
use crate::rpc::Routes;
use crate::streams::SessionSection;
use crate::submit::screen;

pub(super) const METHODS: &[Method] = &[
    Method::new(
        "/quorumcall.api.v1.DoNotCall/Change",
        AnyOf(&[Supervisor, Admin, Agent]),
        Commands,
    )
    .administrative()
    .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.DoNotCall/OptOut", AnyOf(&[Gateway]), Commands),
    Method::new("/quorumcall.api.v1.DoNotCall/CheckTransfer", AnyOf(&[Gateway]), Irrelevant),
    Method::new("/quorumcall.api.v1.DoNotCall/Upload", AnyOf(MANAGERS), Denied)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new(
        "/quorumcall.api.v1.DoNotCall/Check",
        AnyOf(&[Supervisor, Admin, Ingress]),
        Irrelevant,
    )
    .read_only()
    .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.DoNotCall/ListImports", READERS, Irrelevant)
        .read_only()
        .api_keys(ApiKeyUse::Always),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[StateGauge {
    name: "quorumcall_do_not_call_imported_numbers",
    help: "Number of entries in the imported do-not-call lists. The limit is 50,000,000.",
    read: |centre| {
        let imports = centre.do_not_call().into_iter().flat_map(|list| &list.imports);
        imports.flat_map(|it| &it.parts).map(|part| part.bytes as usize / size_of::<u64>()).sum()
    },
}];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let node = &context.node;
    drop(RT::spawn(node.shutdown().cancel_on_shutdown::<RT>(upkeep::run(node.clone()))));
    let (reads, administration) = (context.reads.clone(), context.administration.clone());
    let server =
        DoNotCallServer::new(DoNotCallService { node: node.clone(), reads, administration });
    routes.add_service(server.max_decoding_message_size((PART_NUMBERS_MAX + 1) * size_of::<u64>()))
}

struct DoNotCallService<RT: AsyncRuntime> {
    node: Node<RT>,
    reads: ReadsService<RT>,
    administration: Arc<AdministrationService<RT>>,
}

impl<RT: AsyncRuntime> DoNotCallService<RT> {
    async fn hash(&self, written: &str) -> Result<u64, Failure> {
        let number = complete_number(&self.node, written).await?;
        Ok(hash_number(ensure_key(&self.node).await?, &number))
    }

    async fn command_for(&self, change: Option<Change>) -> Result<Command, Failure> {
        let malformed = |what: &str| Rejection::Malformed { what: what.into() };
        Ok(match change.ok_or_else(|| malformed("ChangeDoNotCallRequest.change"))? {
            Change::Add(number) => Command::Add(Add { hash: self.hash(&number).await? }),
            Change::Remove(number) => Command::Remove(Remove { hash: self.hash(&number).await? }),
            Change::DeleteImport(list) => {
                ensure_key(&self.node).await?;
                Command::DeleteImport(DeleteImport { list })
            }
            Change::AddMarketing(number) => {
                Command::AddMarketing(AddMarketing { hash: self.hash(&number).await? })
            }
            Change::Import(import) => {
                self.check_parts(&import.parts).await?;
                Command::Import(import)
            }
            Change::ImportMarketing(Import { list, parts }) => {
                self.check_parts(&parts).await?;
                Command::ImportMarketing(ImportMarketing { list, parts })
            }
        })
    }

    async fn check_parts(&self, parts: &[stored::Asset]) -> Result<(), Failure> {
        prepare_upload(&self.node).await?;
        for part in parts.iter().take(PARTS_MAX) {
            let asset = Asset::try_from(part.clone())?;
            if !is_part(&self.node.assets().read(asset).await?) {
                return Err(Rejection::Malformed { what: "Import.parts".into() }.into());
            }
            self.node.assets().replicate(asset).await?;
        }
        Ok(())
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> DoNotCall for DoNotCallService<RT> {
    async fn change(
        &self,
        message: Request<api::ChangeDoNotCallRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::ChangeDoNotCallRequest { request, reason, change } = message.into_inner();
        if let Some(Change::Add(number) | Change::AddMarketing(number) | Change::Remove(number)) =
            &change
        {
            check_reason(reason.as_deref(), &[number])?;
        }
        let command = match self.command_for(change).await {
            Ok(command) => Group::DoNotCall(stored::DoNotCallCommand { command: Some(command) }),
            Err(failure) => return Ok(failure.response()),
        };
        self.administration.administer(caller, request, reason, Some(command)).await
    }

    async fn opt_out(
        &self,
        message: Request<api::OptOutRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let principal = caller(&message)?.to_string();
        let command = match self.hash(&message.get_ref().number).await {
            Ok(hash) => Some(Command::OptOut(OptOut { hash })),
            Err(failure) => return Ok(failure.response()),
        };
        let command = Some(Group::DoNotCall(stored::DoNotCallCommand { command }));
        let submission = stored::Submission { principal, command, ..Default::default() };
        Ok(Intake::new(self.node.router().clone()).submit(submission).await)
    }

    async fn check_transfer(
        &self,
        message: Request<api::CheckTransferRequest>,
    ) -> Result<Response<api::CheckTransferResponse>, Status> {
        let (api::CheckTransferRequest { number, site }, state) =
            (message.into_inner(), self.node.state());
        let screening = screen(state, |centre| Some(centre.flow_transfer_call(&site, &number)));
        let check = |it| state.view().centre().check_screened_call(CallPurpose::Service, &it).err();
        match screening.and_then(check) {
            Some(stale @ Rejection::DoNotCallStale) => {
                Err(Failure::Unavailable(errors::rejection(&stale)).into())
            }
            rejection => {
                let rejection = rejection.map(|it| it.code().to_owned());
                Ok(Response::new(api::CheckTransferResponse { rejection }))
            }
        }
    }

    async fn upload(
        &self,
        message: Request<api::UploadDoNotCallRequest>,
    ) -> Result<Response<stored::Asset>, Status> {
        let (key, numbers) = (prepare_upload(&self.node).await?, message.into_inner().numbers);
        let content = compute::<RT, _>(move || encode_part(key, &numbers)).await?;
        Ok(Response::new(self.node.assets().publish(content).await?.into()))
    }

    async fn check(
        &self,
        message: Request<api::CheckDoNotCallRequest>,
    ) -> Result<Response<api::CheckDoNotCallResponse>, Status> {
        let number = complete_number(&self.node, &message.get_ref().number).await?;
        catch_up(&self.node).await?;
        upkeep::refresh_index(&self.node).await?;
        let (index, view) = (self.node.state().do_not_call_index(), self.node.state().view());
        if !index.is_current(view.centre().do_not_call()) {
            return Err(Failure::Unavailable(errors::rejection(&Rejection::DoNotCallStale)).into());
        }
        let verdict = index.check(&number, view.centre().recent_do_not_call());
        // The other sites may have listed the number since the partition.
        if !verdict.listed && view.centre().island().is_some() {
            let why = error_text!("dnc-check-island");
            return Err(Failure::Unavailable(why).into());
        }
        Ok(Response::new(verdict))
    }

    async fn list_imports(
        &self,
        message: Request<api::ListDoNotCallImportsRequest>,
    ) -> Result<Response<api::ListDoNotCallImportsResponse>, Status> {
        let (principal, request) = (caller(&message)?, message.into_inner());
        let read =
            self.reads.read_state(Viewer::Caller(&principal), request.linearizable, |centre, _| {
                Ok(centre
                    .do_not_call()
                    .into_iter()
                    .flat_map(|it| &it.imports)
                    .map(Into::into)
                    .collect())
            });
        let (freshness, imports) = read.await?;
        Ok(Response::new(api::ListDoNotCallImportsResponse { freshness: Some(freshness), imports }))
    }
}
