//! Rebalancing recommendations.

use client::rebalancing::Rebalancing;
use hyper::Response;
use proto::api::v1 as api;

use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, ok};
use crate::routing::docs::LIVE_STATUSES;
use crate::routing::{Access, Route};
use crate::views::{self, AsOf};

const DETAILS: &str = "Requires a reading role without a scope. The node simulates the next minutes \
                       with and without each option, which can take a few seconds. To apply a move \
                       or a return, call `move` or `move-back` for each of its agents.";
const QUEUE: Parameter =
    Parameter::text("queue", "Recommend actions for this queue instead of the worst one.");

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/rebalancing", Access::KeyOrSession, show)
            .calls("Workforce/GetRebalancing")
            .historical()
            .with_docs("getRebalancing", "Recommend how to rebalance agents and queues", DETAILS)
            .with_parameters(&[QUEUE])
            .with_response::<AsOf<Rebalancing>>(LIVE_STATUSES),
    ]
}

async fn show(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let queue = query.text("queue").map(str::to_owned);
    let response =
        context.query(api::GetRebalancingRequest { queue, ..Default::default() }).await?;
    Ok(ok(&views::as_of(Rebalancing::from(&response), response.freshness.as_ref())))
}
