//! The `Exports` service: change detection for incremental exports, and the reads that complete a
//! customer's export or erasure.

mod customer_data;
mod digests;
mod erased;

use std::sync::Arc;

use acd::level;
use acd::rejection::Rejection;
use acd::time::LogTime;
use hours::{TimeOutOfRange, Zone};
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::exports_server::{Exports, ExportsServer};
use storage::StorageError;
use storage::records::{ErasedCustomers, Expiry};
use tokio::sync::Mutex;
use tonic::{Request, Response, Status};

use self::digests::{DigestCache, DigestProgress, by_day};
use super::StateGauge;
use crate::api::auth::permissions::ScopePolicy::Denied;
use crate::api::auth::permissions::{AUDITORS, Method};
use crate::api::common::intake::{MESSAGE_BYTES_MAX, authenticated_caller};
use crate::api::common::missing_records::unreadable_error;
use crate::api::context::ServiceContext;
use crate::api::reads::service::Viewer;
use crate::backup::LAST_EXPORT;
use crate::errors;
use crate::rpc::Routes;
use crate::streams::SessionSection;

/// Number of records after which a request reads no further segment, so that it ends well within a
/// client's deadline.
const RECORDS_PER_REQUEST: u64 = 50_000;

// Gateways are excluded, because their reads of contacts are not audited.
pub(super) const METHODS: &[Method] = &[
    Method::new("/quorumcall.api.v1.Exports/ListDayDigests", AUDITORS, Denied).read_only(),
    Method::new("/quorumcall.api.v1.Exports/ReportSuccess", AUDITORS, Denied),
    Method::new("/quorumcall.api.v1.Exports/FindErased", AUDITORS, Denied).read_only(),
    Method::new("/quorumcall.api.v1.Exports/FindCustomerData", AUDITORS, Denied).read_only(),
];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let service = ExportsService { context: context.clone(), cache: Arc::default() };
    routes.add_service(ExportsServer::new(service).max_decoding_message_size(MESSAGE_BYTES_MAX))
}

struct ExportsService<RT: AsyncRuntime> {
    context: ServiceContext<RT>,
    /// The lock also limits this service to one blocking thread.
    cache: Arc<Mutex<DigestCache>>,
}

impl<RT: AsyncRuntime> ExportsService<RT> {
    /// Fails below the feature level of exports: a rollback would end the job that erases customers
    /// from the exported files.
    async fn check_feature_level(&self) -> Result<(), Status> {
        let now = self.context.node.catch_up().await?.centre().version();
        let needs = level::DAILY_EXPORTS;
        if now < needs {
            let rejection = Rejection::NeedsUpgrade { now, needs };
            return Err(errors::failed_precondition(errors::rejection(&rejection)));
        }
        Ok(())
    }

    async fn day_digests(&self, zone: Zone) -> Result<api::ListDayDigestsResponse, Status> {
        self.check_feature_level().await?;
        let ServiceContext { node, reads, .. } = &self.context;
        let mut cache = self.cache.clone().lock_owned().await;
        // Checked before the records are read, so that a merge in between cannot hide a gap.
        let gaps =
            [reads.incomplete_since(), reads.hang_ups_awaited_since(), reads.calls_awaited_since()];
        let incomplete_since = gaps.into_iter().flatten().min();
        let (records, recent) = (node.records().clone(), node.state().recent_records());
        let scan = RT::spawn_blocking(move || {
            let (erased_up_to, missing_until) =
                (records.erased_up_to(), records.incomplete_until());
            let progress = cache.update(&records, &recent, RECORDS_PER_REQUEST)?;
            let missing_until = missing_until.max(records.incomplete_until());
            Ok::<_, StorageError>((progress, missing_until, erased_up_to))
        });
        let scan = scan.await.map_err(errors::internal)?;
        let (progress, missing_until, erased_up_to) =
            scan.map_err(|error| unreadable_error(&error))?;

        // Read after the records, to cover whatever was deleted during the scan.
        let (freshness, (latest_erasure, expiry, epoch)) =
            reads.read_current_state(Viewer::Unscoped, |centre, _| {
                let expiry = Expiry::at(centre.now(), centre.retention());
                Ok((ErasedCustomers::by(centre).latest_index(), expiry, centre.epoch()))
            })?;
        let expired_before = expiry.contacts.max(node.records().contacts_deleted_before());
        let today = day_start(&zone, LogTime(freshness.now_ms)).map_err(errors::internal)?;
        let mut response = api::ListDayDigestsResponse {
            freshness: Some(freshness),
            epoch,
            erasure_index: erased_up_to.min(latest_erasure),
            awaits_erasure: erased_up_to < latest_erasure,
            expired_before_ms: expired_before.0,
            missing_until_ms: missing_until.map(|until| until.0),
            incomplete_since_ms: incomplete_since.map(|since| since.0),
            incomplete: missing_until.is_some_and(|until| expired_before <= until)
                || incomplete_since.is_some_and(|since| since < today),
            ..api::ListDayDigestsResponse::default()
        };
        match progress {
            DigestProgress::Pending { segments } => response.pending_segments = segments,
            DigestProgress::Done(digests) => {
                response.days = by_day(&digests, &zone).map_err(errors::internal)?;
            }
        }
        Ok(response)
    }
}

/// Returns the start of the day that contains `time`.
fn day_start(zone: &Zone, time: LogTime) -> Result<LogTime, TimeOutOfRange> {
    zone.opening_instant(zone.date_at(time)?.at(0, 0, 0, 0))
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Exports for ExportsService<RT> {
    async fn list_day_digests(
        &self,
        message: Request<api::ListDayDigestsRequest>,
    ) -> Result<Response<api::ListDayDigestsResponse>, Status> {
        let zone = message.into_inner().time_zone.parse::<Zone>();
        let zone = zone.map_err(|error| errors::invalid_argument(errors::relayed(error)))?;
        self.day_digests(zone).await.map(Response::new)
    }

    async fn report_success(
        &self,
        _message: Request<api::ReportExportSuccessRequest>,
    ) -> Result<Response<api::ReportExportSuccessResponse>, Status> {
        self.check_feature_level().await?;
        let ServiceContext { node, administration, .. } = &self.context;
        LAST_EXPORT.store::<RT>(administration.disk.clone(), node.wall_ms()).await;
        Ok(Response::new(api::ReportExportSuccessResponse {}))
    }

    async fn find_erased(
        &self,
        message: Request<api::FindErasedRequest>,
    ) -> Result<Response<api::FindErasedResponse>, Status> {
        let caller = authenticated_caller(&message)?;
        erased::find(&self.context.node, &caller, message.into_inner()).await.map(Response::new)
    }

    async fn find_customer_data(
        &self,
        message: Request<api::FindCustomerDataRequest>,
    ) -> Result<Response<api::FindCustomerDataResponse>, Status> {
        let caller = authenticated_caller(&message)?;
        customer_data::find(&self.context, &caller, message.into_inner()).await.map(Response::new)
    }
}
