//! The reads that keep exports complete.

use proto::api::v1 as api;
use proto::api::v1::exports_client::ExportsClient;
use tonic::transport::Channel;

use super::level_5::{queries, unary_calls};
use crate::secrets::bearer::on_behalf_of;

queries! {
    ExportsClient since 6, splits_deadline: false;
    list_day_digests(ListDayDigestsRequest) -> ListDayDigestsResponse
}

unary_calls! {
    ExportsClient since 6;
    read report_success(api::ReportExportSuccessRequest, 0) -> api::ReportExportSuccessResponse;
}

/// A page scans a campaign's whole list, which may take as long as a transfer of this size.
const LIST_SCAN_BYTES: u64 = 4 << 20;

unary_calls! {
    ExportsClient since 7;
    read find_erased(api::FindErasedRequest, 0) -> api::FindErasedResponse;
    read find_customer_data(api::FindCustomerDataRequest, LIST_SCAN_BYTES) -> api::FindCustomerDataResponse;
}
