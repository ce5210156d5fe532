//! Change detection for incremental exports.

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
