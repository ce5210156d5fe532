//! Routes calls to services by their first path segment. tonic's own `Routes` requires axum, which
//! takes longer to compile than the rest of the node's HTTP code.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;

use futures::future::BoxFuture;
use hyper::http::{Request, Response};
use i18n::error_text;
use tonic::body::Body;
use tonic::server::NamedService;
use tower_service::Service;

use crate::errors;

type ResponseFuture = BoxFuture<'static, Result<Response<Body>, Infallible>>;

/// The services of a server, by name.
#[derive(Clone, Default)]
pub struct Routes(Arc<BTreeMap<&'static str, Box<dyn ErasedService>>>);

/// A type-erased service.
trait ErasedService: Send + Sync {
    fn dispatch(&self, request: Request<Body>) -> ResponseFuture;
}

impl<S> ErasedService for S
where
    S: Service<
            Request<Body>,
            Response = Response<Body>,
            Error = Infallible,
            Future = ResponseFuture,
        > + Clone
        + Send
        + Sync,
{
    fn dispatch(&self, request: Request<Body>) -> ResponseFuture {
        // Generated services are always ready.
        self.clone().call(request)
    }
}

impl Routes {
    /// Adds a service.
    ///
    /// # Panics
    ///
    /// Panics if the routes are already shared.
    #[must_use]
    pub fn add_service<S>(mut self, service: S) -> Self
    where
        S: Service<
                Request<Body>,
                Response = Response<Body>,
                Error = Infallible,
                Future = ResponseFuture,
            > + NamedService
            + Clone
            + Send
            + Sync
            + 'static,
    {
        let services = Arc::get_mut(&mut self.0)
            .expect("services are registered before any request is served");
        services.insert(S::NAME, Box::new(service));
        self
    }

    /// Dispatches a call to its service, or responds with `UNIMPLEMENTED` if there is none.
    pub async fn call(&self, request: Request<Body>) -> Response<Body> {
        let service = parse_service_name(request.uri().path()).and_then(|name| self.0.get(name));
        match service {
            Some(service) => {
                let Ok(response) = service.dispatch(request).await;
                response
            }
            None => {
                errors::unimplemented(error_text!("api-path-unknown", path = request.uri().path()))
                    .into_http()
            }
        }
    }
}

/// Returns the service name from a path of the form `/package.Service/Method`.
fn parse_service_name(path: &str) -> Option<&str> {
    let (service, method) = path.strip_prefix('/')?.split_once('/')?;
    (!method.is_empty()).then_some(service)
}

#[cfg(test)]
mod tests {
    use super::parse_service_name;

    #[test]
    fn service_is_parsed_from_path() {
        assert_eq!(
            parse_service_name("/grpc.health.v1.Health/Check"),
            Some("grpc.health.v1.Health")
        );
        for path in ["", "/", "/metrics", "/grpc.health.v1.Health/", "grpc.health.v1.Health/Check"]
        {
            assert_eq!(parse_service_name(path), None, "{path}");
        }
    }
}
