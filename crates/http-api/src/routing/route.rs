//! The declaration of a route, from which the router, authentication and the OpenAPI document
//! follow.

use std::sync::Arc;

use axum::handler::Handler;
use axum::routing::{MethodFilter, MethodRouter, on};
use schemars::{JsonSchema, Schema, SchemaGenerator};

use super::access::{Access, Policy, authenticate};
use super::state::AppState;
use crate::protocol::query::Parameter;
use crate::protocol::responses::Done;

/// A function that generates the JSON schema of a request or response body.
type SchemaOf = fn(&mut SchemaGenerator) -> Schema;

/// The status codes that a route returns on success, each with its OpenAPI description.
pub(crate) type Statuses = &'static [(u16, &'static str)];

/// An HTTP route: its method, path and handler, who may call it, and its OpenAPI description.
pub struct Route {
    /// The HTTP method, such as `GET`.
    pub method: &'static str,
    /// The path as in the OpenAPI document, such as `/v1/queues/{queue}`. It has at most one
    /// parameter.
    pub path: &'static str,
    /// The node RPC behind this route, such as `Reads/ListQueues`, for which the node checks the
    /// caller's roles. `None` if the route calls no node.
    pub node_method: Option<&'static str>,
    pub(crate) policy: Policy,
    pub(crate) docs: RouteDocs,
    handler: MethodRouter<Arc<AppState>>,
}

/// The OpenAPI description of a route. Empty for routes that only the web app uses.
#[derive(Default)]
pub(crate) struct RouteDocs {
    pub id: &'static str,
    pub summary: &'static str,
    /// Names the roles that the route requires.
    pub description: &'static str,
    pub header: Option<Header>,
    pub request_schema: Option<SchemaOf>,
    pub response_schema: Option<SchemaOf>,
    /// The request's media type, unless it is JSON.
    pub request_media_type: Option<&'static str>,
    /// The response's media type, unless it is JSON.
    pub media_type: Option<&'static str>,
    pub statuses: Statuses,
}

/// The OpenAPI description of a request header.
#[derive(Clone, Copy)]
pub(crate) struct Header {
    pub name: &'static str,
    pub description: &'static str,
    pub required: bool,
}

impl Header {
    /// The optional key that makes an administrative change idempotent.
    pub const IDEMPOTENCY_KEY: Self = Self {
        name: "Idempotency-Key",
        description: "A unique string chosen by the client. For ten minutes, retrying the same \
                      request with the same key has no further effect.",
        required: false,
    };
}

impl Route {
    pub(crate) fn get<T: 'static>(
        path: &'static str,
        access: Access,
        handler: impl Handler<T, Arc<AppState>>,
    ) -> Self {
        Self::new("GET", path, access, on(MethodFilter::GET, handler))
    }

    pub(crate) fn post<T: 'static>(
        path: &'static str,
        access: Access,
        handler: impl Handler<T, Arc<AppState>>,
    ) -> Self {
        Self::new("POST", path, access, on(MethodFilter::POST, handler))
    }

    pub(crate) fn put<T: 'static>(
        path: &'static str,
        access: Access,
        handler: impl Handler<T, Arc<AppState>>,
    ) -> Self {
        Self::new("PUT", path, access, on(MethodFilter::PUT, handler))
    }

    pub(crate) fn patch<T: 'static>(
        path: &'static str,
        access: Access,
        handler: impl Handler<T, Arc<AppState>>,
    ) -> Self {
        Self::new("PATCH", path, access, on(MethodFilter::PATCH, handler))
    }

    pub(crate) fn delete<T: 'static>(
        path: &'static str,
        access: Access,
        handler: impl Handler<T, Arc<AppState>>,
    ) -> Self {
        Self::new("DELETE", path, access, on(MethodFilter::DELETE, handler))
    }

    /// Declares a supervisor's action: an idempotent `POST` that requires a user session and
    /// responds with a bare acknowledgement.
    pub(crate) fn action<T: 'static>(
        path: &'static str,
        handler: impl Handler<T, Arc<AppState>>,
    ) -> Self {
        Self::post(path, Access::Session, handler)
            .with_header(Header::IDEMPOTENCY_KEY)
            .with_response::<Done>(&[(200, "Success.")])
    }

    fn new(
        method: &'static str,
        path: &'static str,
        access: Access,
        handler: MethodRouter<Arc<AppState>>,
    ) -> Self {
        let policy = Policy {
            access,
            parameters: Vec::new(),
            is_historical: false,
            has_own_limit: false,
            is_frameable: false,
        };
        Self { method, path, node_method: None, policy, docs: RouteDocs::default(), handler }
    }

    /// Names the node RPC whose permissions apply to the route.
    pub(crate) fn calls(mut self, node_method: &'static str) -> Self {
        self.node_method = Some(node_method);
        self
    }

    /// Marks the route as reading historical data. An island's history is incomplete, so such a
    /// request always goes to the cluster.
    pub(crate) fn historical(mut self) -> Self {
        self.policy.is_historical = true;
        self
    }

    /// Exempts the route from the limit on concurrent reads, because its handler applies another.
    pub(crate) fn with_own_limit(mut self) -> Self {
        self.policy.has_own_limit = true;
        self
    }

    /// Lets other gateways' pages load a `GET` route in an iframe. The handler must restrict
    /// `frame-ancestors`.
    pub(crate) fn frameable(mut self) -> Self {
        self.policy.is_frameable = true;
        self
    }

    /// Declares the query parameters. A request with any other parameter is rejected.
    pub(crate) fn with_parameters(mut self, parameters: &[Parameter]) -> Self {
        self.policy.parameters = parameters.to_vec();
        self
    }

    pub(crate) fn with_docs(
        mut self,
        id: &'static str,
        summary: &'static str,
        description: &'static str,
    ) -> Self {
        self.docs = RouteDocs { id, summary, description, ..self.docs };
        self
    }

    pub(crate) fn with_header(mut self, header: Header) -> Self {
        self.docs.header = Some(header);
        self
    }

    pub(crate) fn with_body<T: JsonSchema>(mut self) -> Self {
        self.docs.request_schema = Some(SchemaGenerator::subschema_for::<T>);
        self
    }

    pub(crate) fn with_request_media_type(mut self, media_type: &'static str) -> Self {
        self.docs.request_media_type = Some(media_type);
        self
    }

    pub(crate) fn with_statuses(mut self, statuses: Statuses) -> Self {
        self.docs.statuses = statuses;
        self
    }

    pub(crate) fn with_response<T: JsonSchema>(mut self, statuses: Statuses) -> Self {
        self.docs.response_schema = Some(SchemaGenerator::subschema_for::<T>);
        self.with_statuses(statuses)
    }

    pub(crate) fn with_media_type(mut self, media_type: &'static str) -> Self {
        self.docs.media_type = Some(media_type);
        self
    }

    /// Returns whether the route also answers `HEAD` (RFC 9110, section 9.3.2). The web app's own
    /// `GET` routes do not, because some have side effects, such as starting an agent's session.
    pub(crate) fn allows_head(&self) -> bool {
        self.method == "GET"
            && (self.policy.access.is_api() || self.policy.access == Access::Wallboard)
    }

    /// Returns the handler behind the middleware that enforces the route's policy.
    pub(crate) fn service(&self, state: &Arc<AppState>) -> MethodRouter<Arc<AppState>> {
        let guard = (state.clone(), Arc::new(self.policy.clone()));
        self.handler.clone().route_layer(axum::middleware::from_fn_with_state(guard, authenticate))
    }
}
