//! The public REST API for integrations such as a CRM, and the backend of the web app.
//!
//! ```text
//!  client ─── `Bearer qc_…` ──▶ [server] ─▶ [routing] ─▶ [api]     ─▶ [cluster] ─▶ any node, over
//!  browser ── session cookie ─▶                       ─▶ [web_app]       gRPC with the same key
//! ```
//!
//! Callers never act with the gateway's own privileges. Each call to a node carries their API key
//! or session, and the node authorises its owner. Only webhook delivery reads events as the gateway
//! itself.
//!
//! | module | purpose |
//! |---|---|
//! | `server` | the listener, TLS, reverse proxies, the axum router and the OpenAPI document |
//! | `api`, `web_app` | the routes and their handlers, by subject |
//! | `routing` | route declarations, authentication middleware and extractors |
//! | `cluster` | connections to the nodes, and requests on a caller's behalf |
//! | `browser` | origins, cookies and static files |
//! | `views` | the JSON representations of the contact centre |
//! | `metrics` | Prometheus metrics |
//! | `protocol` | problem details, responses, parsing and limits |
//! | [`public`] | the parts that the chat widget's server reuses |
//!
//! To add a resource, create a module in `api` with its handlers and a `routes` function that
//! declares each [`Route`], and list that function in `api::routes`. The router, authentication and
//! the OpenAPI document follow from the declarations. To pass a feature's session section on to
//! the web app, list its JSON view in `api::SESSION_SECTIONS`.

mod api;
mod browser;
mod cluster;
mod metrics;
#[cfg(test)]
mod mock_node;
mod protocol;
pub mod public;
mod routing;
mod server;
#[cfg(test)]
mod tests;
mod views;
mod web_app;

pub use api::{Backoff, deliver_webhooks};
pub use browser::origin::{RawPagesConfig, WebAppConfig};
pub use metrics::register_metrics;
pub use routing::{HelpPageFn, Route};
pub use server::{
    HttpConfig, HttpServer, HttpToml, StartError, TlsFiles, TrustedProxies, api_routes, openapi,
};
