//! The request pipeline: routing, authentication, rate limiting and dispatch.

use std::sync::Arc;
use std::time::Duration;

use acd::ssh_key::PublicKey;
use client::Bearer;
use http_body_util::BodyExt;
use hyper::body::Incoming;
use hyper::header::{ACCEPT_LANGUAGE, AUTHORIZATION, HeaderMap, ORIGIN};
use hyper::http::request::Parts;
use hyper::{Method, Request, Response, StatusCode};
use i18n::Language;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;

use super::administration::Idempotency;
use super::contacts::NewContact;
use super::events::Subscription;
use super::extract::{api_key, idempotency_key, read_body, text};
use super::limits::{self, RequestClass};
use super::permits::LimitReached;
use super::problem::Problem;
use super::query::Query;
use super::report_body::ReportBody;
use super::request_context::RequestContext;
use super::responses::{Body, build_response, whole};
use super::routes::{ApiOperation, Handler, Route, find_route};
use super::webhooks::NewWebhook;
use super::{RemotePeer, Server, feed, openapi, workspace};

impl Server {
    pub(super) async fn handle(
        &self,
        request: Request<Incoming>,
        peer: &RemotePeer,
    ) -> Response<Body> {
        let origin = request.headers().get(ORIGIN).cloned();
        let language = language_of(request.headers());
        let answer = self.handle_request(request, peer).await;
        let mut response = answer.unwrap_or_else(|problem| problem.translate(language).response());
        if let Some((pages, _)) = &self.pages {
            pages.add_cors_headers(origin.as_ref(), response.headers_mut());
        }
        response
    }

    async fn handle_request(
        &self,
        request: Request<Incoming>,
        peer: &RemotePeer,
    ) -> Result<Response<Body>, Problem> {
        let (mut head, body) = request.into_parts();
        let path = head.uri.path();
        if let Some((pages, files)) = &self.pages {
            let answer = match head.method {
                Method::GET | Method::HEAD => files.respond(path, &head.headers, || {
                    let framed = self.crm.frame_origins().into_iter();
                    let safe: Vec<_> =
                        framed.filter(|server| !pages.is_in_cookie_scope(server)).collect();
                    safe.join(" ")
                }),
                Method::OPTIONS => pages.preflight(head.headers.get(ORIGIN)),
                _ => None,
            };
            if let Some(answer) = answer {
                return Ok(answer);
            }
        }
        let (route, name) = find_route(&head.method, path, self.pages.is_some())?;
        if head.method == Method::HEAD {
            // Handle as GET; the connection omits the body.
            head.method = Method::GET;
        }
        let (what, key) = match (route.handler, &self.pages) {
            (Handler::OpenApi, _) => {
                return Ok(build_response(StatusCode::OK, "application/json", whole(openapi())));
            }
            (Handler::ErrorHelp, _) => return self.help_page(&name),
            (Handler::WebApp(what), Some((pages, _))) => {
                if !what.is_oidc_navigation() {
                    pages.check_csrf(&head.method, &head.headers)?;
                }
                self.nodes.check_keys_enforced()?;
                return self.serve_web_app(pages, (route, what), &head, body, peer).await;
            }
            (Handler::Wallboard(what), Some((pages, _))) => {
                pages.check_csrf(&head.method, &head.headers)?;
                let viewer = workspace::cookie::wallboard_credentials(pages, &head.headers);
                (what, viewer.ok_or_else(Problem::not_signed_in)?)
            }
            (Handler::WebApp(_) | Handler::Wallboard(_), None) => {
                return Err(Problem::not_found("the web app is not enabled on this gateway"));
            }
            (Handler::Api(what), _) => (what, self.bearer(route, &head)?),
        };
        self.nodes.check_keys_enforced()?;
        let public = key.public();
        let _newcomer = self.admit(&public, route.request_class(), peer).await?;
        let query = Query::parse(head.uri.query(), route.parameters)?;
        let key = key.used_from(peer.address);
        let asks_cluster = !public.is_session() || route.is_historical();
        let client = match asks_cluster {
            true => self.nodes.client(route.request_class()),
            false => self.nodes.client_for_users(route.request_class()),
        };
        let context = RequestContext { client, key };
        let answer = self.dispatch_to_cluster(what, &name, &head, query, body, context).await;
        let answer = answer.map_err(|problem| match problem.key_validity() {
            // The cluster does not know the sessions created since this site was partitioned.
            Some(false) if public.is_session() && asks_cluster && self.nodes.is_island() => {
                Problem::unavailable()
            }
            _ if !public.is_session() && self.nodes.is_island() => {
                problem.with_island_hint(self.nodes.site())
            }
            _ => problem,
        });
        self.record_auth_result(&public, &answer, peer);
        answer.map_err(|problem| if public.is_session() { problem.for_user() } else { problem })
    }

    /// Returns a request's API key or user session.
    fn bearer(&self, route: &Route, head: &Parts) -> Result<Bearer, Problem> {
        let signed_in = match &self.pages {
            // A key in the header takes precedence.
            Some((pages, _)) if !head.headers.contains_key(AUTHORIZATION) => {
                workspace::cookie::session(pages, &head.headers).map(|session| (pages, session))
            }
            _ => None,
        };
        let bearer = match signed_in.filter(|_| route.accepts_sessions()) {
            Some((pages, session)) => {
                pages.check_csrf(&head.method, &head.headers)?;
                Bearer::Person(session)
            }
            None => Bearer::Program(api_key(&head.headers)?),
        };
        if route.requires_session() && matches!(bearer, Bearer::Program(_)) {
            let why = "this operation requires a signed-in user, not an API key";
            return Err(Problem::new(StatusCode::FORBIDDEN, "not-permitted", why));
        }
        Ok(bearer)
    }

    /// Applies the rate limits to an HTTP request. A sign-in session that this gateway has not
    /// validated yet must be looked up in the cluster. In that case, also waits for a concurrency
    /// permit for the lookup and returns it.
    pub(super) async fn admit(
        &self,
        key: &PublicKey,
        class: RequestClass,
        peer: &RemotePeer,
    ) -> Result<Option<OwnedSemaphorePermit>, Problem> {
        self.rate_limiter.charge(key, class, peer.network())?;
        if !key.is_session() || self.rate_limiter.is_validated(key) {
            return Ok(None);
        }
        let why = "too many sessions from another gateway are being verified: try again";
        acquire_permit(&self.session_lookups, limits::SESSION_LOOKUP_WAIT, why).await.map(Some)
    }

    /// Records whether a request's API key or session was valid, judging by `response`. The rate
    /// limiter and the connection limits use the result.
    pub(super) fn record_auth_result(
        &self,
        key: &PublicKey,
        response: &Result<Response<Body>, Problem>,
        peer: &RemotePeer,
    ) {
        match response.as_ref().map_or_else(Problem::key_validity, |_| Some(true)) {
            Some(true) => {
                self.rate_limiter.mark_validated(key);
                peer.mark_authenticated();
            }
            Some(false) => self.rate_limiter.refuse(key, peer.network()),
            None => {}
        }
    }

    /// Dispatches a request to the cluster on behalf of the key's or session's owner.
    async fn dispatch_to_cluster(
        &self,
        operation: ApiOperation,
        name: &str,
        head: &Parts,
        query: Query,
        body: Incoming,
        context: RequestContext,
    ) -> Result<Response<Body>, Problem> {
        let _turn = match operation {
            // These have their own limits.
            ApiOperation::Watch | ApiOperation::GetReport(_) => None,
            _ if head.method == Method::GET => {
                let why = "this gateway is handling too many reads: retry shortly";
                Some(acquire_permit(&self.reads, limits::READ_PERMIT_TIMEOUT, why).await?)
            }
            _ => None,
        };
        match operation {
            ApiOperation::ListContacts => context.list_contacts(query).await,
            ApiOperation::AddContact => {
                let once =
                    idempotency_key(&head.headers)?.ok_or_else(Problem::no_idempotency_key)?;
                context
                    .add_contact(&self.crm, once, NewContact::parse(&read_body(body).await?)?)
                    .await
            }
            ApiOperation::PutContact => {
                context
                    .put_contact(&self.crm, name, NewContact::parse(&read_body(body).await?)?)
                    .await
            }
            ApiOperation::GetContact => context.get_contact(name).await,
            ApiOperation::WithdrawContact => context.withdraw_contact(name).await,
            ApiOperation::ListRecords => context.list_records(name).await,
            ApiOperation::ListOffers => context.list_offers(query).await,
            ApiOperation::ListQueues => context.list_queues().await,
            ApiOperation::GetQueue => context.get_queue(name).await,
            ApiOperation::ListAgents => context.list_agents(query).await,
            ApiOperation::GetAgent => context.get_agent(name).await,
            ApiOperation::ListAgentStates => context.list_agent_states(name, query).await,
            ApiOperation::Supervisor(operation) => {
                let body = read_body(body).await?;
                context.supervise(operation, name, &Idempotency::of(head, &body)?, &body).await
            }
            ApiOperation::ListSites => context.list_sites().await,
            ApiOperation::GetSite => context.get_site(name).await,
            ApiOperation::GetReport(subject) => {
                let why = "this gateway is busy generating other reports: retry shortly";
                let permit =
                    acquire_permit(&self.reports, limits::REPORT_PERMIT_TIMEOUT, why).await?;
                let (head, body) = context.get_report(subject, query).await?.into_parts();
                let Ok(report) = body.collect().await;
                let body = ReportBody::new(report.to_bytes(), permit);
                Ok(Response::from_parts(head, body.boxed_unsync()))
            }
            ApiOperation::ListClosedContacts => context.list_closed_contacts(query).await,
            ApiOperation::GetTimeSeries => context.get_time_series(&query).await,
            ApiOperation::ListWebhooks => context.list_webhooks().await,
            ApiOperation::GetWebhook => context.get_webhook(name).await,
            ApiOperation::PutWebhook => {
                let body = read_body(body).await?;
                context
                    .put_webhook(name, &Idempotency::of(head, &body)?, NewWebhook::parse(&body)?)
                    .await
            }
            ApiOperation::DeleteWebhook => {
                context
                    .delete_webhook(name, &Idempotency::of(head, &[])?, query.text("reason"))
                    .await
            }
            ApiOperation::Watch => {
                let last = text(&head.headers, "last-event-id")?;
                let wanted = Subscription::parse(last, query.text("about"))?;
                let permit = self.streams.acquire(&context.key.public()).map_err(|full| {
                    let why = match full {
                        LimitReached::PerHolder => {
                            "this API key already has 8 open event streams: close one first"
                        }
                        LimitReached::Total => {
                            "this gateway has reached its event stream limit: use another gateway"
                        }
                    };
                    Problem::too_many_requests(why, Duration::from_secs(1))
                })?;
                feed::open(self.nodes.clone(), context.key, wanted, permit).await
            }
        }
    }

    /// Responds with the Markdown help page for an error code. The `type` field of an error
    /// response (RFC 9457) links to this page.
    fn help_page(&self, code: &str) -> Result<Response<Body>, Problem> {
        let page = (self.help_page)(code);
        let page =
            page.ok_or_else(|| Problem::not_found(format!("unknown error code {code:?}")))?;
        Ok(build_response(StatusCode::OK, "text/markdown; charset=utf-8", whole(page)))
    }
}

/// Returns the first supported language in `Accept-Language`, defaulting to English.
fn language_of(headers: &HeaderMap) -> Language {
    let wanted = headers.get(ACCEPT_LANGUAGE).and_then(|wanted| wanted.to_str().ok());
    let mut all = wanted.unwrap_or_default().split([',', ';']);
    all.find_map(|one| Language::of_locale(one.trim())).unwrap_or(Language::English)
}

/// Acquires a semaphore permit, waiting up to `wait_max`. On timeout, fails with 429 Too Many
/// Requests and the message `detail`.
pub(super) async fn acquire_permit(
    permits: &Arc<Semaphore>,
    wait_max: Duration,
    detail: &str,
) -> Result<OwnedSemaphorePermit, Problem> {
    match timeout(wait_max, permits.clone().acquire_owned()).await {
        Ok(Ok(permit)) => Ok(permit),
        // The semaphore is never closed.
        Ok(Err(_)) | Err(_) => Err(Problem::too_many_requests(detail, Duration::from_secs(1))),
    }
}
