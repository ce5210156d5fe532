//! The `Ivr` service: flows for connectors and editors, and the report of their sessions.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acd::Centre;
use acd::codec::calendar_to_stored;
use acd::config::Calendar;
use acd::features::ivr::IvrKey;
use acd::limits::STAMP_MAX;
use acd::metrics::interval_start;
use acd::time::{LogTime, Millis};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::ivr_server::{Ivr, IvrServer};
use tokio::sync::Semaphore;
use tonic::{Request, Response, Status};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::StateGauge;
use super::workforce::Inputs;
use crate::api::auth::permissions::ScopePolicy::Denied;
use crate::api::auth::permissions::{ApiKeyUse, Method, READERS};
use crate::api::common::intake::MESSAGE_BYTES_MAX;
use crate::api::context::ServiceContext;
use crate::api::reads::service::{ReadsService, Viewer};
use crate::errors;
use crate::rpc::Routes;
use crate::streams::SessionSection;

/// How far ahead connectors receive opening hours, and so can follow them without any node.
const HOURS_AHEAD: Millis = Millis::days(31);
/// The most counters in a report: more than the largest number of flows can have at one time.
const COUNTS_MAX: usize = 200_000;

const fn query(path: &'static str) -> Method {
    Method::new(path, READERS, Denied).read_only().api_keys(ApiKeyUse::Always)
}

pub(super) const METHODS: &[Method] =
    &[query("/quorumcall.api.v1.Ivr/ListFlows"), query("/quorumcall.api.v1.Ivr/GetIvrReport")];
pub(super) const SECTIONS: &[SessionSection] = &[];
pub(super) const GAUGES: &[StateGauge] = &[StateGauge {
    name: "quorumcall_ivr_flows",
    help: "Number of IVR flows. The limit is 100.",
    read: |centre| centre.flows().count(),
}];

pub(super) fn add_to<RT: AsyncRuntime>(routes: Routes, context: &ServiceContext<RT>) -> Routes {
    let (reads, report_permit) = (context.reads.clone(), Arc::new(Semaphore::new(1)));
    let server = IvrServer::new(IvrService { reads, report_permit });
    routes.add_service(server.max_decoding_message_size(MESSAGE_BYTES_MAX))
}

struct IvrService<RT: AsyncRuntime> {
    reads: ReadsService<RT>,
    report_permit: Arc<Semaphore>,
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> Ivr for IvrService<RT> {
    async fn list_flows(
        &self,
        message: Request<api::ListFlowsRequest>,
    ) -> Result<Response<api::ListFlowsResponse>, Status> {
        let api::ListFlowsRequest { linearizable, known_version } = message.into_inner();
        let read = self.reads.read_state(Viewer::Unscoped, linearizable, |centre, _| {
            Ok((centre.flows().cloned().collect::<Vec<_>>(), calendars_of_flows(centre)))
        });
        let (freshness, (flows, calendars)) = read.await?;
        let calendars: Vec<_> = calendars.iter().map(calendar_to_stored).collect();
        let version = flows.iter().fold(0, |sum: u64, flow| sum.wrapping_add(flow.fingerprint()));
        let version =
            calendars.iter().fold(version, |seed, it| xxh3_64_with_seed(&it.encode_to_vec(), seed));
        let mut response =
            api::ListFlowsResponse { freshness: Some(freshness), version, ..Default::default() };
        if known_version != Some(version) {
            response.flows = flows.iter().map(Into::into).collect();
            response.calendars = calendars;
        }
        Ok(Response::new(response))
    }

    async fn get_ivr_report(
        &self,
        message: Request<api::GetIvrReportRequest>,
    ) -> Result<Response<api::GetIvrReportResponse>, Status> {
        let permit = ReadsService::<RT>::acquire_permit(&self.report_permit).await?;
        let (freshness, inputs) =
            self.reads.read_current_state(Viewer::Unscoped, |centre, _| {
                Ok(Inputs::fork(self.reads.node(), centre))
            })?;
        let report = RT::spawn_blocking(move || {
            let _permit = permit;
            count_sessions(&inputs, message.into_inner())
        });
        let report = report.await.map_err(errors::internal)??;
        Ok(Response::new(api::GetIvrReportResponse { freshness: Some(freshness), ..report }))
    }
}

/// Returns the calendars that flows refer to, cut to a window that moves once a day.
fn calendars_of_flows(centre: &Centre) -> Vec<Calendar> {
    let day = Millis::days(1).0;
    let today = LogTime(centre.now().0 / day * day);
    let from = LogTime(today.0.saturating_sub(day));
    let ids: BTreeSet<_> = centre.flows().flat_map(|entry| entry.flow.calendars()).collect();
    let calendars = ids.into_iter().filter_map(|id| Some(centre.calendar(id)?.0));
    let cut = |calendar: &Calendar| {
        let covers_until = calendar.covers_until.min(today.plus(HOURS_AHEAD));
        let open = calendar.hours_between(from, covers_until).collect();
        Calendar { id: calendar.id.clone(), name: calendar.name.clone(), open, covers_until }
    };
    calendars.map(cut).collect()
}

/// Sums the IVR counters of the interval statistics in a period. Blocks while it reads records.
fn count_sessions(
    inputs: &Inputs,
    api::GetIvrReportRequest { from_ms, to_ms }: api::GetIvrReportRequest,
) -> Result<api::GetIvrReportResponse, Status> {
    let from = interval_start(LogTime(from_ms.min(STAMP_MAX)));
    let period = from..LogTime(to_ms.min(STAMP_MAX)).max(from);
    let mut totals = BTreeMap::<IvrKey, u32>::new();
    inputs.for_each_stats(false, &period, |stats| {
        for (key, count) in stats.ivr.iter().filter(|(key, _)| period.contains(&key.quarter)) {
            if totals.len() <= COUNTS_MAX {
                let total = totals.entry(IvrKey { quarter: from, ..key.clone() }).or_default();
                *total = total.saturating_add(*count);
            }
        }
    })?;
    if totals.len() > COUNTS_MAX {
        return Err(errors::invalid_argument(error_text!("ivr-report-too-large")));
    }
    let counts = totals.into_iter().map(|(key, count)| key.with_count(count)).collect();
    Ok(api::GetIvrReportResponse { freshness: None, incomplete: inputs.is_incomplete(), counts })
}
