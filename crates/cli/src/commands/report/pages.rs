//! Reads a report page by page.

use i18n::tr;
use proto::api::v1 as api;

use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};

/// The number of rows per request, which take up to 20 MB.
const PAGE_ROWS: u32 = 50_000;
/// The most rows in a report: enough for 2,500 agents on each of 400 days.
const ROWS_MAX: usize = 1_100_000;

/// Reads all pages of a report. Returns the rows that `take_rows` takes from them, and the last
/// response, which is incomplete if any page was. `take_rows` pairs each row with the start of its
/// interval.
pub(super) fn read_pages<T>(
    connection: &ClusterConnection,
    request: api::GetReportRequest,
    take_rows: impl Fn(&mut api::GetReportResponse) -> Result<Vec<(u64, T)>, Failure>,
) -> Result<(Vec<T>, api::GetReportResponse), Failure> {
    let mut request = api::GetReportRequest { page_size: PAGE_ROWS, ..request };
    let (mut rows, mut incomplete) = (Vec::new(), false);
    loop {
        let mut page = connection.read(request)?;
        // A node of an earlier release returns the whole report for any page.
        let is_new = |(from_ms, _): &(u64, T)| Some(*from_ms) >= request.page_from_ms;
        rows.extend(take_rows(&mut page)?.into_iter().filter(is_new).map(|(_, row)| row));
        incomplete |= page.incomplete;
        if rows.len() > ROWS_MAX {
            return Err(Failure::new(
                ErrorCode::InvalidArgument,
                tr!("client-invalid-option"),
                tr!("report-too-many-rows", rows = ROWS_MAX),
                tr!("client-invalid-option-remedy"),
            ));
        }
        if page.next_from_ms.is_none() {
            return Ok((rows, api::GetReportResponse { incomplete, ..page }));
        }
        request.page_from_ms = page.next_from_ms;
    }
}
