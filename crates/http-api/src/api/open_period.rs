//! A period that is unbounded by default, unlike a report's.

use client::ClientError;
use jiff::Timestamp;
use proto::api::v1 as api;

use super::reports::{Period, reporting_zone};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};

pub(super) use super::reports::TO;

pub(super) const FROM: Parameter = Parameter::text(
    "from",
    "Start of the period: a date in the centre's calendar, such as `2026-12-21`, or an RFC 3339 \
     timestamp. By default, the period has no start.",
);

impl RequestContext {
    /// Returns the `from` and `to` parameters in Unix milliseconds.
    pub(super) async fn resolve_open_period(
        &self,
        query: &Query,
    ) -> Result<(Option<u64>, Option<u64>), Problem> {
        if query.text(FROM.name).or(query.text(TO.name)).is_none() {
            return Ok((None, None));
        }
        let period = Period::parse(query)?;
        let status = match self.query(api::GetClusterRequest::default()).await {
            // Agents and listeners cannot read the cluster's status. Only its time zone is used.
            Err(ClientError::NotPermitted { .. }) => {
                self.client.ask(api::GetClusterRequest::default()).await?
            }
            status => status?,
        };
        let zone = reporting_zone(&status.cluster.unwrap_or_default().time_zone)?;
        let (from_ms, to_ms) = period.range(&zone, Timestamp::UNIX_EPOCH)?;
        Ok((query.text(FROM.name).map(|_| from_ms), to_ms))
    }
}
