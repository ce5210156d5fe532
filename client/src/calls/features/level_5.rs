//! The shared calls of the services that were added with feature level 5 or later.

use proto::api::v1 as api;
use tonic::{Response, Status};

use crate::calls::older_node::{explain_unknown_query, explain_unknown_service};
use crate::connection::error::ClientError;

/// Converts the answer of a node that lacks the service into `needs-upgrade`.
pub(super) fn explain_missing_service(
    answer: Result<Response<api::Answer>, Status>,
) -> Result<Response<api::Answer>, Status> {
    explain_unknown_service(answer, 5)
}

/// Converts the errors of a cluster below the required feature level into `needs-upgrade`.
pub(super) fn explain_upgrade(error: ClientError) -> ClientError {
    explain_unknown_query(error, 5)
}

/// Implements [`Question`](crate::Question) for the queries of a service's client.
macro_rules! queries {
    ($service:ident, $($rest:tt)+) => { queries!($service since 5, $($rest)+); };
    (
        $service:ident since $level:literal, splits_deadline: $splits:literal;
        $($method:ident($request:ident) -> $response:ident),+
    ) => {$(
        impl $crate::calls::query::Question for api::$request {
            type Answer = api::$response;

            $crate::calls::query::boxed_put!(|query: api::$request, client, owner| {
                let call = |channel: Channel| {
                    let limit = $crate::connection::ANSWER_BYTES_MAX;
                    let mut node = $service::new(channel).max_decoding_message_size(limit);
                    let request = on_behalf_of(owner, query.clone());
                    async move { node.$method(request).await }
                };
                let client = if $splits { client.clone() } else { client.for_long_query() };
                let result = client.read_fresh(call).await;
                result.map_err(|it| $crate::calls::older_node::explain_unknown_query(it, $level))
            });
        }

        impl $crate::connection::response_freshness::Fresh for api::$response {
            fn freshness(&self) -> Option<&api::Freshness> {
                self.freshness.as_ref()
            }

            fn is_incomplete(&self) -> bool {
                self.incomplete
            }
        }
    )+};
}
pub(super) use queries;

/// Implements [`Question`](crate::Question) for unary methods. Each line names the `Client` method
/// that sends the request, and the size in bytes that the deadline must allow for.
macro_rules! unary_calls {
    ($service:ident; $($calls:tt)+) => { unary_calls! { $service since 5; $($calls)+ } };
    (
        $service:ident since $level:expr;
        $($read:ident $method:ident($request:ty, $bytes:expr) -> $response:ty;)+
    ) => {$(
        impl $crate::calls::query::Question for $request {
            type Answer = $response;

            $crate::calls::query::boxed_put!(|query: $request, client, owner| {
                let call = |channel: tonic::transport::Channel| {
                    let limit = $crate::connection::ANSWER_BYTES_MAX;
                    let mut node = $service::new(channel).max_decoding_message_size(limit);
                    let request = on_behalf_of(owner, query.clone());
                    async move { node.$method(request).await }
                };
                let client = match $bytes as u64 {
                    0 => client.clone(),
                    bytes => client.for_transfer(bytes),
                };
                let result = client.$read(call).await;
                result.map_err(|it| $crate::calls::older_node::explain_unknown_query(it, $level))
            });
        }
    )+};
}
pub(super) use unary_calls;
