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

macro_rules! exports {
    ($($method:ident($request:ident) -> $response:ident,)+) => {
        $(impl Question for Export<api::$request> {
            type Answer = api::$response;

            $crate::calls::query::boxed_put!(|query: Export<api::$request>, client, owner| {
                let ask = |channel: Channel| {
                    let node = ReadsClient::new(channel);
                    let mut request = on_behalf_of(owner, query.0.clone());
                    request.metadata_mut().insert(proto::EXPORT, MetadataValue::from_static("1"));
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
    list_contacts(ListContactsRequest) -> ListContactsResponse,
    list_records(ListRecordsRequest) -> ListRecordsResponse,
}
