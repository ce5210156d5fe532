//! Looks up the erasures of the customers in a client's archive.

use std::collections::BTreeMap;

use acd::customer_id::{canonical, plain};
use acd::rejection::Rejection;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use tonic::Status;

use crate::api::reads::records::access::audit_erasure_lookup;
use crate::api::reads::service::malformed;
use crate::node::Node;
use crate::rpc::Caller;

const CUSTOMERS_MAX: u64 = 1_000;

pub(super) async fn find<RT: AsyncRuntime>(
    node: &Node<RT>,
    caller: &Caller,
    api::FindErasedRequest { customers }: api::FindErasedRequest,
) -> Result<api::FindErasedResponse, Status> {
    let (value, max) = (customers.len() as u64, CUSTOMERS_MAX);
    if value > max {
        let what = "FindErasedRequest.customers";
        return Err(malformed(Rejection::OutOfRange { what, value, min: 0, max }));
    }
    let erased_ms: BTreeMap<_, _> = {
        let view = node.catch_up().await?;
        let erased_at = |id: String| {
            let spellings = [plain(&id).into_owned(), canonical(&id).into_owned(), id.clone()];
            Some((id, view.centre().erasure_time(&spellings)?.0))
        };
        customers.into_iter().filter_map(erased_at).collect()
    };
    // Only a match discloses a customer, and an archive of years needs thousands of requests.
    if !erased_ms.is_empty() {
        audit_erasure_lookup(node, caller, erased_ms.len()).await?;
    }
    Ok(api::FindErasedResponse { erased_ms })
}
