//! Builds the axum router from the route declarations.

use std::collections::BTreeMap;
use std::sync::Arc;

use axum::extract::{MatchedPath, Request, State};
use axum::middleware::{Next, from_fn, from_fn_with_state};
use axum::routing::{MethodRouter, any};
use axum::{Extension, Router};
use hyper::header::{ACCEPT_LANGUAGE, HeaderMap, ORIGIN};
use hyper::{Method, Response, StatusCode, Uri};
use i18n::{Language, error_text};

use super::openapi;
use crate::protocol::problem::Problem;
use crate::protocol::responses::Body;
use crate::routing::{AppState, Route};
use crate::web_app::{self, WorkspaceSessions};

pub(super) fn router(state: &Arc<AppState>) -> Router {
    let mut paths: BTreeMap<&str, Vec<Route>> = BTreeMap::new();
    for route in openapi::routes().into_iter().chain(web_app::routes()) {
        if route.policy.access.is_api() || state.pages.is_some() {
            paths.entry(route.path).or_default().push(route);
        }
    }
    let mut router = Router::new();
    for (path, routes) in paths {
        let methods = method_router(&routes, state);
        // The API treats an empty last segment as an empty id; axum would not match it.
        if let Some((parent, _)) = path.strip_suffix('}').and_then(|path| path.rsplit_once('{')) {
            router = router.route(parent, methods.clone());
        }
        router = router.route(path, methods);
    }
    router
        .fallback(static_file)
        .layer(Extension(Arc::<WorkspaceSessions>::default()))
        .layer(from_fn(translate_problems))
        .layer(from_fn_with_state(state.clone(), cors))
        .with_state(state.clone())
}

/// Combines the routes of one path. Any other method gets a 405 problem, whose `Allow` header lists
/// the methods in the order of their declaration.
fn method_router(routes: &[Route], state: &Arc<AppState>) -> MethodRouter<Arc<AppState>> {
    let allowed =
        routes.iter().map(|route| if route.allows_head() { "GET, HEAD" } else { route.method });
    let problem = Problem::method_not_allowed(allowed.collect::<Vec<_>>().join(", "));
    let reject = move || async move { problem };
    // With `any`, axum adds no `Allow` header of its own, which would also end up in preflights.
    let mut methods = any(reject.clone());
    for route in routes {
        methods = methods.merge(route.service(state));
        if route.method == "GET" && !route.allows_head() {
            methods = methods.head(reject.clone());
        }
    }
    methods
}

/// Serves a static file of the web app. Any other request that matches no route gets a 404 problem.
async fn static_file(
    State(state): State<Arc<AppState>>,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response<Body>, Problem> {
    let pages = state.pages.as_ref().filter(|_| matches!(method, Method::GET | Method::HEAD));
    let file = pages.and_then(|(web_app, files)| {
        files.respond(uri.path(), &headers, || {
            let origins = state.crm.frame_origins().into_iter();
            let safe: Vec<_> =
                origins.filter(|origin| !web_app.is_in_cookie_scope(origin)).collect();
            safe.join(" ")
        })
    });
    file.ok_or_else(|| {
        Problem::from_text(StatusCode::NOT_FOUND, "not-found", error_text!("http-path-not-found"))
    })
}

/// Lets the web app of another site's gateway call this one: answers its preflight requests, and
/// adds the CORS headers to every response.
async fn cors(State(state): State<Arc<AppState>>, request: Request, next: Next) -> Response<Body> {
    let Some((web_app, _)) = &state.pages else { return next.run(request).await };
    let origin = request.headers().get(ORIGIN).cloned();
    let is_preflight = request.method() == Method::OPTIONS;
    let mut response = match web_app.preflight(origin.as_ref().filter(|_| is_preflight)) {
        Some(response) => response,
        None => next.run(request).await,
    };
    web_app.add_cors_headers(origin.as_ref(), response.headers_mut());
    response
}

/// Copies the matched route to the response, for the metrics and the access log.
pub(super) async fn expose_route(request: Request, next: Next) -> Response<Body> {
    let route = request.extensions().get::<MatchedPath>().cloned();
    let mut response = next.run(request).await;
    if let Some(route) = route {
        response.extensions_mut().insert(route);
    }
    response
}

/// Translates a problem's detail into the client's language.
async fn translate_problems(request: Request, next: Next) -> Response<Body> {
    let language = language_of(request.headers());
    let response = client::with_error_translator(
        move |error| language.scope(|| i18n::localise_error(error)),
        next.run(request),
    );
    Problem::recover(response.await)
        .unwrap_or_else(|problem| problem.translate(language).response())
}

/// Returns the first supported language in `Accept-Language`, defaulting to English.
pub(crate) fn language_of(headers: &HeaderMap) -> Language {
    let wanted = headers.get(ACCEPT_LANGUAGE).and_then(|wanted| wanted.to_str().ok());
    let mut all = wanted.unwrap_or_default().split([',', ';']);
    all.find_map(|one| Language::of_locale(one.trim())).unwrap_or(Language::English)
}
