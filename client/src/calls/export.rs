//! Reads of customer data that the audit log records as exports.

use proto::api::v1 as api;
use proto::api::v1::reads_client::ReadsClient;
use tonic::metadata::MetadataValue;
use tonic::transport::Channel;

use super::query::Question;
use crate::connection::ANSWER_BYTES_MAX;
use crate::secrets::bearer::on_behalf_of;

/// Marks a request for contacts as an export: its result is saved to a file or printed. The
/// response is the same.
#[derive(Clone, Debug)]
pub struct Export<Q>(pub Q);

/// A faster [`Export`] of closed contacts, whose histories the node may omit.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ExportWithoutHistory(api::ListRecordsRequest);

impl Export<api::ListRecordsRequest> {
    /// Lets the node omit the histories, and fill `encoded_contacts` instead of `contacts`. Nodes up
    /// to release 0.1.5 do neither.
    pub fn without_history(self) -> ExportWithoutHistory {
        ExportWithoutHistory(self.0)
    }
}

macro_rules! exports {
    ($($method:ident($query:ty) -> $response:ident with $($key:ident)+,)+) => {
        $(impl Question for $query {
            type Answer = api::$response;

            $crate::calls::query::boxed_put!(|query: $query, client, owner| {
                let ask = |channel: Channel| {
                    let node = ReadsClient::new(channel);
                    let mut request = on_behalf_of(owner, query.0.clone());
                    $(request.metadata_mut().insert(proto::$key, MetadataValue::from_static("1"));)+
                    async move {
                        node.max_decoding_message_size(ANSWER_BYTES_MAX).$method(request).await
                    }
                };
                client.for_long_query().read_fresh(ask).await
            });
        })+
    };
}

exports! {
    list_contacts(Export<api::ListContactsRequest>) -> ListContactsResponse with EXPORT,
    list_records(Export<api::ListRecordsRequest>) -> ListRecordsResponse with EXPORT,
    list_records(ExportWithoutHistory) -> ListRecordsResponse with EXPORT WITHOUT_HISTORY,
}
