//! Message search, which detects nodes that would ignore the filter `only`.

use acd::rejection::Rejection;
use proto::api::v1 as api;
use tonic::transport::Channel;
use tonic::{Code, Status};

use super::level_5::explain_upgrade;
use super::messages::service;
use crate::Question;
use crate::calls::query::boxed_put;
use crate::connection::response_freshness::Fresh;
use crate::secrets::bearer::on_behalf_of;

/// The message with which release 0.1.5 rejects a search without text, whatever its filter.
const TEXT_REQUIRED: &str = "enter a text to search for";

impl Question for api::SearchMessagesRequest {
    type Answer = api::SearchMessagesResponse;

    boxed_put!(|query: api::SearchMessagesRequest, client, owner| {
        let call = |channel: Channel| {
            let (mut node, query) = (service(channel), query.clone());
            async move {
                if query.only != 0 {
                    let probe = on_behalf_of(owner, filter_probe(query.only));
                    node.search(probe).await.map(drop).or_else(check_probe_rejection)?;
                }
                node.search(on_behalf_of(owner, query)).await
            }
        };
        client.for_long_query().read_fresh(call).await.map_err(explain_upgrade)
    });
}

impl Fresh for api::SearchMessagesResponse {
    fn freshness(&self) -> Option<&api::Freshness> {
        self.freshness.as_ref()
    }

    fn is_incomplete(&self) -> bool {
        self.incomplete
    }
}

/// Returns a search that is neither run nor audited. A node that knows the filter rejects the
/// limit, and any other node rejects the missing text.
fn filter_probe(only: i32) -> api::SearchMessagesRequest {
    api::SearchMessagesRequest { only, limit: u32::MAX, ..Default::default() }
}

fn check_probe_rejection(status: Status) -> Result<(), Status> {
    match status.code() {
        Code::InvalidArgument if status.message() == TEXT_REQUIRED => {
            let rejection = Rejection::NeedsUpgrade { now: 5, needs: 6 };
            Err(Status::failed_precondition(rejection.to_string()))
        }
        Code::InvalidArgument => Ok(()),
        _ => Err(status),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn search_proceeds_only_if_the_node_knows_the_filter() {
        for (status, expected) in [
            (Status::invalid_argument("the limit must be at most 200 messages"), Ok(())),
            (Status::invalid_argument(TEXT_REQUIRED), Err(Code::FailedPrecondition)),
            (Status::unavailable("stopping"), Err(Code::Unavailable)),
        ] {
            assert_eq!(check_probe_rejection(status).map_err(|error| error.code()), expected);
        }
    }
}
