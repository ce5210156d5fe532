//! The `Quality` service, and the leader's selection of contacts for review.

mod access;
mod commands;
mod flags;
mod queries;
mod reader;
mod report;
mod sampler;
mod statistics;
mod targets;

use std::sync::Arc;

use acd::Centre;
use acd::features::quality::{Review, ReviewStatus};
use acd::ids::{ContactId, PrincipalId};
use acd::roles::Role::{Admin, Agent, Gateway, Operator, Supervisor, Viewer as ViewerRole};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::quality_server::{Quality, QualityServer};
use proto::stored::v1::submission::Command as Group;
use storage::StorageError;
use tokio::sync::Semaphore;
use tonic::{Request, Response, Status};

use self::access::{ReviewAccess, ReviewCaller, is_shown_to_agent};
pub(super) use self::flags::on_transcript;
use self::reader::{ReviewReader, read_reviews};
use super::StateGauge;
use crate::api::auth::permissions::ScopePolicy::{Commands, Filtered};
use crate::api::auth::permissions::{AccessRule, ApiKeyUse, Method, READERS};
use crate::api::auth::visibility::has_queue;
use crate::api::commands::administration::AdministrationService;
use crate::api::common::intake::{MESSAGE_BYTES_MAX, authenticated_caller};
use crate::api::common::missing_records::{not_found, retry_later_response};
use crate::api::context::ServiceContext;
use crate::api::reads::audit_customer_read;
use crate::api::reads::service::{ReadsService, Viewer, not_found_status};
use crate::errors;
use crate::rpc::Routes;
use crate::streams::SessionSection;
use crate::submit::answer_to_wire;

/// Maximum number of concurrent searches of the reviews.
const CONCURRENT_READS_MAX: usize = 4;

const SUBMITTERS: AccessRule = AccessRule::AnyOf(&[Supervisor, Admin, Agent]);
const REVIEW_READERS: AccessRule =
    AccessRule::AnyOf(&[ViewerRole, Supervisor, Operator, Admin, Agent, Gateway]);

const fn query(path: &'static str, rule: AccessRule) -> Method {
    Method::new(path, rule, Filtered).read_only().api_keys(ApiKeyUse::Always)
}

pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.Quality/Submit", SUBMITTERS, Commands)
        .administrative()
        .api_keys(ApiKeyUse::WithQuorum),
    query("/quorumcall.api.v1.Quality/GetConfig", READERS),
    query("/quorumcall.api.v1.Quality/ListReviews", REVIEW_READERS),
    query("/quorumcall.api.v1.Quality/GetReview", REVIEW_READERS),
    query("/quorumcall.api.v1.Quality/GetReport", REVIEW_READERS),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[
    StateGauge {
        name: "quorumcall_reviews_open",
        help: "Number of quality reviews that can still change. Sampling pauses at 20,000.",
        read: |centre| centre.open_reviews().count(),
    },
    StateGauge {
        name: "quorumcall_reviews_pending",
        help: "Number of quality reviews that await a reviewer.",
        read: |centre| count_with_status(centre, ReviewStatus::Pending),
    },
    StateGauge {
        name: "quorumcall_reviews_disputed",
        help: "Number of quality reviews with an undecided dispute.",
        read: |centre| count_with_status(centre, ReviewStatus::Disputed),
    },
];

fn count_with_status(centre: &Centre, status: ReviewStatus) -> usize {
    centre.open_reviews().filter(|review| review.status() == status).count()
}

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let node = &context.node;
    drop(RT::spawn(node.shutdown().cancel_on_shutdown::<RT>(sampler::run(node.clone()))));
    let server = QualityServer::new(QualityService {
        reads: context.reads.clone(),
        administration: context.administration.clone(),
        read_permits: Arc::new(Semaphore::new(CONCURRENT_READS_MAX)),
    });
    routes.add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
}

/// Returns whether `agent` has a scored review of `contact`, and so may hear their part of it.
pub(super) async fn is_reviewed<RT: AsyncRuntime>(
    context: &ServiceContext<RT>,
    contact: &ContactId,
    agent: &str,
) -> Result<bool, Status> {
    let (contact, agent) = (contact.clone(), agent.to_owned());
    let is_own = move |review: &Review| is_shown_to_agent(review, &agent);
    read_reviews(&context.node, move |reader| reader.has_review(contact.as_str(), is_own)).await
}

struct QualityService<RT: AsyncRuntime> {
    reads: ReadsService<RT>,
    administration: Arc<AdministrationService<RT>>,
    read_permits: Arc<Semaphore>,
}

impl<RT: AsyncRuntime> QualityService<RT> {
    /// Runs `principal`'s query of the reviews on a blocking thread.
    async fn read<T: Send + 'static>(
        &self,
        principal: &PrincipalId,
        linearizable: bool,
        query: impl FnOnce(&ReviewReader, &ReviewAccess<'_>) -> Result<T, StorageError> + Send + 'static,
    ) -> Result<(Option<api::Freshness>, T), Status> {
        self.reads.read_barrier(linearizable).await?;
        let permit = ReadsService::<RT>::acquire_permit(&self.read_permits).await?;
        let caller = |centre: &Centre, _: &_| Ok(ReviewCaller::of(centre, principal));
        let (freshness, caller) = self.reads.read_current_state(Viewer::Unscoped, caller)?;
        let response = read_reviews(self.reads.node(), move |reader| {
            let _permit = permit;
            query(reader, &caller.access())
        });
        Ok((Some(freshness), response.await?))
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Quality for QualityService<RT> {
    async fn submit(
        &self,
        message: Request<api::SubmitQualityRequest>,
    ) -> Result<Response<api::Answer>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::SubmitQualityRequest { request, reason, mut command } = message.into_inner();
        // Catch up first, because the contact may have just closed or been erased.
        if let Some(answer) = self.administration.check_still_admitted(&caller).await? {
            return Ok(Response::new(answer_to_wire(answer)));
        }
        if let Some(command) = command.as_mut().and_then(|group| group.command.as_mut())
            && let Err(status) = commands::complete(self.reads.node(), command).await
        {
            return Ok(retry_later_response(status.message()));
        }
        let command = command.map(Group::Quality);
        self.administration.administer_checked(caller, request, reason, command, None).await
    }

    async fn get_config(
        &self,
        message: Request<api::GetQualityConfigRequest>,
    ) -> Result<Response<api::GetQualityConfigResponse>, Status> {
        let caller = authenticated_caller(&message)?;
        let viewer = Viewer::Caller(&caller.principal);
        let read =
            self.reads.read_state(viewer, message.get_ref().linearizable, |centre, scope| {
                let policies =
                    || centre.quality_policies().filter(|it| has_queue(scope, &it.queue));
                let next_samples = policies().filter_map(|policy| {
                    let (period, _) = centre.sampling_period(&policy.queue)?;
                    Some((policy.queue.clone(), period.end.0))
                });
                Ok(api::GetQualityConfigResponse {
                    freshness: None,
                    cards: centre.score_cards().cloned().collect(),
                    policies: policies().cloned().collect(),
                    next_sample_ms: next_samples.collect(),
                })
            });
        let (freshness, config) = read.await?;
        Ok(Response::new(api::GetQualityConfigResponse { freshness: Some(freshness), ..config }))
    }

    async fn list_reviews(
        &self,
        message: Request<api::ListReviewsRequest>,
    ) -> Result<Response<api::ListReviewsResponse>, Status> {
        let caller = authenticated_caller(&message)?;
        let mut request = message.into_inner();
        let filter = queries::parse_filter(request.filter.take())?;
        let limit = queries::page_size(request.limit)?;
        let read = self.read(&caller.principal, request.linearizable, move |reader, access| {
            queries::list(reader, access, filter, &request, limit)
        });
        let (freshness, page) = read.await?;
        Ok(Response::new(api::ListReviewsResponse { freshness, ..page }))
    }

    async fn get_review(
        &self,
        message: Request<api::GetReviewRequest>,
    ) -> Result<Response<api::GetReviewResponse>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::GetReviewRequest { linearizable, id } = message.into_inner();
        let read = self.read(&caller.principal, linearizable, move |reader, access| {
            Ok((queries::details(reader, access, id)?, reader.is_incomplete_since(0)))
        });
        let (freshness, (details, incomplete)) = read.await?;
        let (node, unknown) = (self.reads.node(), not_found_status("review", &id.to_string()));
        let details =
            details.ok_or_else(|| not_found(node, errors::text_of(&unknown), incomplete))?;
        if details.contact_removed {
            targets::confirm_absence(node, incomplete)?;
        }
        if let Some(review) = details.review.as_ref().filter(|_| !details.comments.is_empty()) {
            audit_customer_read(node, &caller, Some(&review.target().contact), None).await?;
        }
        Ok(Response::new(api::GetReviewResponse { freshness, ..details }))
    }

    async fn get_report(
        &self,
        message: Request<api::GetQualityReportRequest>,
    ) -> Result<Response<api::GetQualityReportResponse>, Status> {
        let caller = authenticated_caller(&message)?;
        let api::GetQualityReportRequest { linearizable, filter } = message.into_inner();
        let filter = queries::parse_filter(filter)?;
        let read = self.read(&caller.principal, linearizable, move |reader, access| {
            report::build(reader, access, &filter)
        });
        let (freshness, report) = read.await?;
        Ok(Response::new(api::GetQualityReportResponse { freshness, ..report }))
    }
}
