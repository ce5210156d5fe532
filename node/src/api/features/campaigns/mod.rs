//! The `Campaigns` service, and the leader's tasks that dial and that apply erasures to lists.

mod additions;
mod dialling;
mod erasure;
mod promises;
mod refusals;

use std::sync::Arc;

use acd::Centre;
use acd::asset::Asset;
use acd::command::Submission;
use acd::features::campaigns::limits::{EXTENDED_PARTS_MAX, PART_BYTES_MAX, REFUSED_NUMBERS_MAX};
use acd::features::campaigns::settings_level;
use acd::features::campaigns::{Campaign, CampaignCommand, MANAGERS, RowState};
use acd::ids::{CampaignId, QueueId};
use acd::rejection::Rejection;
use acd::roles::Role::{Gateway, Ingress};
use acd::scope::Scope;
use dialler::list::{Eraser, validate};
use dialler::refusals::refused_numbers;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::campaigns_server::{Campaigns, CampaignsServer};
use proto::api::v1::list_campaign_rows_response::Progress;
use proto::stored::v1::campaign_command::{self as wire, Command};
use proto::stored::v1::submission::Command as Group;
use proto::stored::v1::{self as stored, CallListRows, RowResult};
use tonic::{Request, Response, Status};

use super::StateGauge;
use super::outbound::require_level;
use super::outbound::{Failure, catch_up, complete_number, compute, number_plan, prepare_upload};
use crate::api::auth::permissions::AccessRule::AnyOf;
use crate::api::auth::permissions::ScopePolicy::{Commands, Filtered, Irrelevant};
use crate::api::auth::permissions::{ApiKeyUse, Method, READERS};
use crate::api::commands::administration::AdministrationService;
use crate::api::common::intake::{Intake, authenticated_caller, caller};
use crate::api::common::missing_records::retry_later_error;
use crate::api::context::ServiceContext;
use crate::api::reads::service::{ReadsService, Viewer, malformed};
use crate::errors;
use crate::node::Node;
use crate::rpc::Routes;
use crate::streams::SessionSection;
use crate::submit::{Answer, describe_auth_origin};

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.Campaigns/Upload", AnyOf(MANAGERS), Irrelevant)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Campaigns/Submit", AnyOf(MANAGERS), Commands)
        .administrative()
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Campaigns/List", READERS, Filtered)
        .read_only()
        .api_keys(ApiKeyUse::Always),
    Method::new("/quorumcall.api.v1.Campaigns/ListRows", AnyOf(MANAGERS), Commands)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Campaigns/ReportLine", AnyOf(&[Gateway]), Commands),
    Method::new("/quorumcall.api.v1.Campaigns/ReportDial", AnyOf(&[Gateway]), Commands),
    Method::new("/quorumcall.api.v1.Campaigns/ReportMachine", AnyOf(&[Gateway]), Commands),
    Method::new("/quorumcall.api.v1.Campaigns/ReportTrunk", AnyOf(&[Gateway]), Commands),
    Method::new("/quorumcall.api.v1.Campaigns/UploadAddition", AnyOf(MANAGERS), Filtered)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new("/quorumcall.api.v1.Campaigns/Refuse", AnyOf(MANAGERS), Irrelevant)
        .api_keys(ApiKeyUse::WithQuorum),
    Method::new(
        "/quorumcall.api.v1.Campaigns/RequestCallback",
        AnyOf(&[Ingress, Gateway]),
        Commands,
    )
    .api_keys(ApiKeyUse::WithQuorum),
    Method::new(
        "/quorumcall.api.v1.Campaigns/CancelCallback",
        AnyOf(&[Ingress, Gateway]),
        Commands,
    )
    .api_keys(ApiKeyUse::WithQuorum),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[
    StateGauge {
        name: "quorumcall_campaigns_running",
        help: "Number of campaigns that are neither paused, ended nor complete.",
        read: |centre| running(centre).count(),
    },
    StateGauge {
        name: "quorumcall_campaigns_suspended",
        help: "Number of running campaigns that are suspended at a site whose carrier rejects their calls.",
        read: |centre| running(centre).filter(|it| it.suspensions().next().is_some()).count(),
    },
    StateGauge {
        name: "quorumcall_trunks_unavailable",
        help: "Number of trunks that are full or failing, so that outbound calls prefer another site.",
        read: Centre::unavailable_trunks,
    },
    StateGauge {
        name: "quorumcall_campaign_rows_remaining",
        help: "Number of rows of running campaigns that are in progress or have an attempt left.",
        read: |centre| running(centre).map(|campaign| campaign.remaining() as usize).sum(),
    },
    StateGauge {
        name: "quorumcall_campaigns_over_abandon_limit",
        help: "Number of running campaigns whose latest day is above the abandonment limit, after a failure.",
        read: |centre| running(centre).filter(|campaign| is_over_limit(campaign)).count(),
    },
];

fn running(centre: &Centre) -> impl Iterator<Item = &Campaign> {
    centre.campaigns().filter(|campaign| campaign.is_running(centre.now()))
}

fn is_over_limit(campaign: &Campaign) -> bool {
    let limit = u64::from(campaign.settings.abandon_limit_permille);
    campaign
        .days
        .last()
        .is_some_and(|it| u64::from(it.abandoned) * 1_000 > u64::from(it.answered) * limit)
}

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let node = &context.node;
    drop(RT::spawn(node.shutdown().cancel_on_shutdown::<RT>(dialling::run(node.clone()))));
    drop(RT::spawn(node.shutdown().cancel_on_shutdown::<RT>(erasure::run(node.clone()))));
    drop(RT::spawn(node.shutdown().cancel_on_shutdown::<RT>(promises::run(node.clone()))));
    let (reads, administration) = (context.reads.clone(), context.administration.clone());
    let server = CampaignsServer::new(CampaignService {
        node: node.clone(),
        reads,
        administration,
        refusals: Default::default(),
    });
    routes.add_service(server.max_decoding_message_size(PART_BYTES_MAX + additions::OVERHEAD_BYTES))
}

/// Reads and decodes a list asset.
async fn read_part<RT: AsyncRuntime>(
    node: &Node<RT>,
    asset: Asset,
) -> Result<CallListRows, Failure> {
    let content = node.assets().read(asset).await?;
    let malformed = |error: prost::DecodeError| Rejection::Malformed { what: error.to_string() };
    compute::<RT, _>(move || CallListRows::decode(content).map_err(malformed)).await
}

fn is_in_scope(campaign: &Campaign, scope: &Scope) -> bool {
    QueueId::new(&campaign.settings.queue).is_ok_and(|queue| scope.has_queue(&queue))
}

struct CampaignService<RT: AsyncRuntime> {
    node: Node<RT>,
    reads: ReadsService<RT>,
    administration: Arc<AdministrationService<RT>>,
    refusals: refusals::RefusalCounts,
}

impl<RT: AsyncRuntime> CampaignService<RT> {
    /// Checks what the state machine cannot: the time zone, and that a majority of sites has the list.
    async fn check_creation(&self, create: &wire::Create) -> Result<(), Failure> {
        prepare_upload(&self.node).await?;
        dialler::parse_zone(create.settings.as_ref().map_or("", |it| &it.time_zone))?;
        require_level(&self.node, create.settings.as_ref().map_or(0, settings_level))?;
        self.check_parts(&create.list).await
    }

    async fn check_parts(&self, list: &[stored::CallListPart]) -> Result<(), Failure> {
        for part in list.iter().take(EXTENDED_PARTS_MAX) {
            let asset = Asset::try_from(part.asset.clone().unwrap_or_default())?;
            let content = self.node.assets().read(asset).await?;
            if compute::<RT, _>(|| dialler::list::count_rows(content)).await? != part.rows as usize
            {
                return Err(Rejection::Malformed { what: "CallListPart.rows".into() }.into());
            }
            self.node.assets().replicate(asset).await?;
        }
        Ok(())
    }

    async fn submit_unaudited<T>(
        &self,
        message: Request<T>,
        wrap: fn(T) -> Command,
    ) -> Result<Response<api::Answer>, Status> {
        let principal = caller(&message)?.to_string();
        let command = stored::CampaignCommand { command: Some(wrap(message.into_inner())) };
        let command = Some(Group::Campaign(command));
        let submission = stored::Submission { principal, command, ..Default::default() };
        Ok(Intake::new(self.node.router().clone()).submit(submission).await)
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Campaigns for CampaignService<RT> {
    async fn upload(
        &self,
        message: Request<CallListRows>,
    ) -> Result<Response<stored::CallListPart>, Status> {
        prepare_upload(&self.node).await?;
        let (caller, part) = (authenticated_caller(&message)?, message.into_inner());
        let rows = part.rows.len() as u32;
        let check =
            move || validate(&part).map(|()| (refused_numbers(&part), part.encode_to_vec()));
        let (refused, content) = compute::<RT, _>(check).await?;
        refusals::stop_rows(&self.node, &caller, refused).await?;
        let asset = self.node.assets().publish(content.into()).await?;
        Ok(Response::new(stored::CallListPart { asset: Some(asset.into()), rows }))
    }

    async fn submit(
        &self,
        message: Request<api::SubmitCampaignRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SubmitCampaignRequest { request, reason, command } = message.into_inner();
        let checked = match command.as_ref().and_then(|it| it.command.as_ref()) {
            Some(Command::Create(create)) => self.check_creation(create).await,
            Some(Command::Append(append)) => self.check_parts(&append.list).await,
            Some(Command::Configure(wire::Configure { settings: Some(settings), .. }))
                if settings_level(settings) > acd::level::CAMPAIGNS =>
            {
                require_level(&self.node, settings_level(settings))
            }
            _ => {
                let command = command.map(Group::Campaign);
                return self
                    .administration
                    .administer_checked(caller, request, reason, command, None)
                    .await;
            }
        };
        if let Err(failure) = checked {
            return Ok(failure.response());
        }
        self.administration.administer(caller, request, reason, command.map(Group::Campaign)).await
    }

    async fn list(
        &self,
        message: Request<api::ListCampaignsRequest>,
    ) -> Result<Response<api::ListCampaignsResponse>, Status> {
        let (principal, request) = (caller(&message)?, message.into_inner());
        let is_wanted =
            |it: &&Campaign| request.campaign.as_ref().is_none_or(|id| id == it.id.as_str());
        let now = self.node.now();
        let read = self.reads.read_state(
            Viewer::Caller(&principal),
            request.linearizable,
            |centre, scope| {
                let campaigns =
                    centre.campaigns().filter(is_wanted).filter(|it| is_in_scope(it, scope));
                // Connectors read a campaign before every call, which must not scan the contacts.
                let lists_callbacks = request.campaign.is_some()
                    && MANAGERS.iter().any(|role| centre.roles_of(&principal).contains(*role));
                let report = |campaign: &Campaign| {
                    let mut report = dialler::report(centre, campaign, now);
                    if lists_callbacks {
                        report.callbacks = dialler::promises::promised_in(centre, &campaign.id);
                    }
                    report
                };
                let counts_refusals = lists_callbacks
                    || request.campaign.is_some() && !centre.roles_of(&principal).contains(Gateway);
                Ok((
                    campaigns.map(report).collect::<Vec<_>>(),
                    number_plan(centre),
                    counts_refusals,
                ))
            },
        );
        let (freshness, (mut campaigns, plan, counts_refusals)) = read.await?;
        if counts_refusals
            && let Some(report) = campaigns.first_mut()
            && let Some(campaign) = &report.campaign
        {
            match self.refusals.count(&self.node, &campaign.list).await {
                Ok(count) => report.refusing_rows = count,
                Err(error) => {
                    tracing::warn!(campaign = %campaign.id, %error, "failed to count a list's refusals")
                }
            }
        }
        let number_plan = plan.as_ref().map(acd::codec::number_plan_to_stored);
        Ok(Response::new(api::ListCampaignsResponse {
            freshness: Some(freshness),
            campaigns,
            number_plan,
        }))
    }

    async fn list_rows(
        &self,
        message: Request<api::ListCampaignRowsRequest>,
    ) -> Result<Response<api::ListCampaignRowsResponse>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::ListCampaignRowsRequest { campaign, part } = message.into_inner();
        let id = CampaignId::new(&campaign).map_err(malformed)?;
        catch_up(&self.node).await?;
        let unknown = Rejection::Unknown { kind: "campaign", id: campaign };
        let (campaign, eraser, way) = {
            let view = self.node.state().view();
            let campaign = view.centre().campaign(&id).filter(|it| (part as usize) < it.list.len());
            let campaign =
                campaign.ok_or_else(|| errors::not_found(errors::rejection(&unknown)))?;
            (
                campaign.clone(),
                Eraser::new(view.centre(), campaign),
                describe_auth_origin(view.centre(), &caller),
            )
        };
        // The state machine checks the scope, and writes the audit entry.
        let export = Submission::new(
            caller.principal,
            CampaignCommand::Export { campaign: id, part }.into(),
        );
        match self.node.router().call(&Submission { way, ..export }).await {
            Answer::Committed { .. } => {}
            Answer::Rejected { .. } => return Err(errors::not_found(errors::rejection(&unknown))),
            _ => return Err(retry_later_error(error_text!("client-no-response"))),
        }
        let mut list = read_part(&self.node, campaign.list[part as usize].asset).await?;
        let respond = move || {
            if campaign.pending_erasure != 0 {
                eraser.apply(&mut list);
            }
            let first: u32 = campaign.list[..part as usize].iter().map(|it| it.rows).sum();
            let describe = |(at, row): (u32, RowState)| Progress {
                cause: campaign.progress.cause(at),
                former_consent: campaign.former_consent(at),
                result: row.result.into(),
                attempts: row.attempts,
                at_ms: (row.result != RowResult::Pending).then(|| campaign.result_time(row).0),
            };
            let rows = (first..)
                .take(list.rows.len())
                .filter_map(|at| Some((at, campaign.progress.get(at)?)));
            Ok(api::ListCampaignRowsResponse {
                progress: rows.map(describe).collect(),
                list: Some(list),
                former_consents: campaign.former_consents.clone(),
            })
        };
        Ok(Response::new(compute::<RT, _>(respond).await?))
    }

    async fn report_line(
        &self,
        message: Request<wire::ReportLine>,
    ) -> Result<Response<api::Answer>, Status> {
        self.submit_unaudited(message, Command::ReportLine).await
    }

    async fn report_dial(
        &self,
        message: Request<wire::ReportDial>,
    ) -> Result<Response<api::Answer>, Status> {
        // Until the upgrade is finalised, every unanswered call would log a rejected command.
        if let Err(failure) = require_level(&self.node, acd::level::DIAL_RESULTS) {
            return Ok(failure.response());
        }
        self.submit_unaudited(message, Command::ReportDial).await
    }

    async fn report_machine(
        &self,
        message: Request<wire::ReportMachine>,
    ) -> Result<Response<api::Answer>, Status> {
        self.submit_unaudited(message, Command::ReportMachine).await
    }

    async fn report_trunk(
        &self,
        message: Request<wire::ReportTrunk>,
    ) -> Result<Response<api::Answer>, Status> {
        self.submit_unaudited(message, Command::ReportTrunk).await
    }

    async fn upload_addition(
        &self,
        message: Request<api::UploadAdditionRequest>,
    ) -> Result<Response<api::UploadAdditionResponse>, Status> {
        let caller = authenticated_caller(&message)?;
        self.store_addition(&caller, message.into_inner()).await.map(Response::new)
    }

    async fn refuse(
        &self,
        message: Request<api::RefuseNumbersRequest>,
    ) -> Result<Response<api::RefuseNumbersResponse>, Status> {
        let (caller, numbers) = (authenticated_caller(&message)?, message.into_inner().numbers);
        if numbers.len() > REFUSED_NUMBERS_MAX {
            return Err(malformed(Rejection::Malformed {
                what: "RefuseNumbersRequest.numbers".into(),
            }));
        }
        prepare_upload(&self.node).await?;
        let rows = refusals::stop_rows(&self.node, &caller, numbers.into_iter().collect()).await?;
        Ok(Response::new(api::RefuseNumbersResponse { rows }))
    }

    async fn request_callback(
        &self,
        mut message: Request<wire::RequestCallback>,
    ) -> Result<Response<api::Answer>, Status> {
        match complete_number(&self.node, &message.get_ref().number).await {
            Ok(number) => message.get_mut().number = number,
            Err(failure) => return Ok(failure.response()),
        }
        self.submit_unaudited(message, Command::RequestCallback).await
    }

    async fn cancel_callback(
        &self,
        message: Request<wire::CancelCallback>,
    ) -> Result<Response<api::Answer>, Status> {
        self.submit_unaudited(message, Command::CancelCallback).await
    }
}
