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
use language::Language;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;

use super::administration::Once;
use super::answer::{Body, answer, whole};
use super::contacts::NewContact;
use super::events::Wanted;
use super::limits::{self, Share};
use super::parts::{idempotency_key, key, read, text};
use super::permits::Full;
use super::problem::Problem;
use super::query::Query;
use super::report_body::ReportBody;
use super::routes::{Asks, Does, Route, find};
use super::visit::Visit;
use super::webhooks::NewWebhook;
use super::{RemotePeer, Server, feed, openapi, seat};

impl Server {
    pub(super) async fn answer(
        &self,
        request: Request<Incoming>,
        guest: &RemotePeer,
    ) -> Response<Body> {
        let origin = request.headers().get(ORIGIN).cloned();
        let language = language_of(request.headers());
        let answer = self.handle_request(request, guest).await;
        let mut response = answer.unwrap_or_else(|problem| problem.within(language).response());
        if let Some((pages, _)) = &self.pages {
            pages.share(origin.as_ref(), response.headers_mut());
        }
        response
    }

    async fn handle_request(
        &self,
        request: Request<Incoming>,
        guest: &RemotePeer,
    ) -> Result<Response<Body>, Problem> {
        let (mut head, body) = request.into_parts();
        let path = head.uri.path();
        if let Some((pages, files)) = &self.pages {
            let answer = match head.method {
                Method::GET | Method::HEAD => files.answer(path, &head.headers, || {
                    let framed = self.crm.framed().into_iter();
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
        let (route, name) = find(&head.method, path, self.pages.is_some())?;
        if head.method == Method::HEAD {
            // Handle as GET; the connection omits the body.
            head.method = Method::GET;
        }
        let (what, key) = match (route.does, &self.pages) {
            (Does::OpenApi, _) => {
                return Ok(answer(StatusCode::OK, "application/json", whole(openapi())));
            }
            (Does::Explain, _) => return self.page(&name),
            (Does::Sits(what), Some((pages, _))) => {
                if !what.is_oidc_navigation() {
                    pages.check(&head.method, &head.headers)?;
                }
                self.nodes.check_keys_enforced()?;
                return self.serve_web_app(pages, (route, what), &head, body, guest).await;
            }
            (Does::Wallboard(what), Some((pages, _))) => {
                pages.check(&head.method, &head.headers)?;
                let viewer = seat::cookie::viewer(pages, &head.headers);
                (what, viewer.ok_or_else(Problem::not_signed_in)?)
            }
            (Does::Sits(_) | Does::Wallboard(_), None) => {
                return Err(Problem::not_found("the web app is not enabled on this gateway"));
            }
            (Does::Asks(what), _) => (what, self.bearer(route, &head)?),
        };
        self.nodes.check_keys_enforced()?;
        let public = key.public();
        let _newcomer = self.admit(&public, route.share(), guest).await?;
        let query = Query::parse(head.uri.query(), route.parameters)?;
        let key = key.used_from(guest.address);
        let asks_cluster = !public.is_session() || route.is_historical();
        let client = match asks_cluster {
            true => self.nodes.client(route.share()),
            false => self.nodes.client_for_users(route.share()),
        };
        let visit = Visit { client, key };
        let answer = self.dispatch_to_cluster(what, &name, &head, query, body, visit).await;
        let answer = answer.map_err(|problem| match problem.key_validity() {
            // The cluster does not know the sessions created since this site was partitioned.
            Some(false) if public.is_session() && asks_cluster && self.nodes.is_island() => {
                Problem::unavailable()
            }
            _ if !public.is_session() && self.nodes.is_island() => {
                problem.on_island(self.nodes.site())
            }
            _ => problem,
        });
        self.note(&public, &answer, guest);
        answer.map_err(|problem| if public.is_session() { problem.of_person() } else { problem })
    }

    /// Returns a request's API key or user session.
    fn bearer(&self, route: &Route, head: &Parts) -> Result<Bearer, Problem> {
        let signed_in = match &self.pages {
            // A key in the header takes precedence.
            Some((pages, _)) if !head.headers.contains_key(AUTHORIZATION) => {
                seat::cookie::session(pages, &head.headers).map(|session| (pages, session))
            }
            _ => None,
        };
        let bearer = match signed_in.filter(|_| route.accepts_sessions()) {
            Some((pages, session)) => {
                pages.check(&head.method, &head.headers)?;
                Bearer::Person(session)
            }
            None => Bearer::Program(key(&head.headers)?),
        };
        if route.requires_session() && matches!(bearer, Bearer::Program(_)) {
            let why = "this operation requires a signed-in user, not an API key";
            return Err(Problem::new(StatusCode::FORBIDDEN, "not-permitted", why));
        }
        Ok(bearer)
    }

    /// Applies the rate limits. A session that is new to this gateway also waits for a lookup
    /// permit, which is returned.
    pub(super) async fn admit(
        &self,
        key: &PublicKey,
        share: Share,
        guest: &RemotePeer,
    ) -> Result<Option<OwnedSemaphorePermit>, Problem> {
        self.usage.count(key, share, guest.network())?;
        if !key.is_session() || self.usage.knows(key) {
            return Ok(None);
        }
        let why = "too many sessions from another gateway are being verified: try again";
        turn(&self.newcomers, limits::SESSION_LOOKUP_WAIT, why).await.map(Some)
    }

    /// Records whether a response shows the key or session to be valid.
    pub(super) fn note(
        &self,
        key: &PublicKey,
        answer: &Result<Response<Body>, Problem>,
        guest: &RemotePeer,
    ) {
        match answer.as_ref().map_or_else(Problem::key_validity, |_| Some(true)) {
            Some(true) => {
                self.usage.accept(key);
                guest.accept();
            }
            Some(false) => self.usage.refuse(key, guest.network()),
            None => {}
        }
    }

    /// Dispatches a request to the cluster on behalf of the key's or session's owner.
    async fn dispatch_to_cluster(
        &self,
        what: Asks,
        name: &str,
        head: &Parts,
        query: Query,
        body: Incoming,
        visit: Visit,
    ) -> Result<Response<Body>, Problem> {
        let _turn = match what {
            // These have their own limits.
            Asks::Watch | Asks::GetReport(_) => None,
            _ if head.method == Method::GET => {
                let why = "this gateway is handling too many reads: retry shortly";
                Some(turn(&self.reads, limits::READ_WAIT, why).await?)
            }
            _ => None,
        };
        match what {
            Asks::ListContacts => visit.list_contacts(query).await,
            Asks::AddContact => {
                let once =
                    idempotency_key(&head.headers)?.ok_or_else(Problem::no_idempotency_key)?;
                visit.add_contact(&self.crm, once, NewContact::parse(&read(body).await?)?).await
            }
            Asks::PutContact => {
                visit.put_contact(&self.crm, name, NewContact::parse(&read(body).await?)?).await
            }
            Asks::GetContact => visit.get_contact(name).await,
            Asks::WithdrawContact => visit.withdraw_contact(name).await,
            Asks::ListRecords => visit.list_records(name).await,
            Asks::ListOffers => visit.list_offers(query).await,
            Asks::ListQueues => visit.list_queues().await,
            Asks::GetQueue => visit.get_queue(name).await,
            Asks::ListAgents => visit.list_agents(query).await,
            Asks::GetAgent => visit.get_agent(name).await,
            Asks::ListAgentStates => visit.list_agent_states(name, query).await,
            Asks::Supervises(what) => {
                let body = read(body).await?;
                visit.supervise(what, name, &Once::of(head, &body)?, &body).await
            }
            Asks::ListSites => visit.list_sites().await,
            Asks::GetSite => visit.get_site(name).await,
            Asks::GetReport(subject) => {
                let why = "this gateway is busy generating other reports: retry shortly";
                let permit = turn(&self.reports, limits::REPORT_WAIT, why).await?;
                let (head, body) = visit.get_report(subject, query).await?.into_parts();
                let Ok(report) = body.collect().await;
                let body = ReportBody::new(report.to_bytes(), permit);
                Ok(Response::from_parts(head, body.boxed_unsync()))
            }
            Asks::ListClosedContacts => visit.list_closed_contacts(query).await,
            Asks::GetTimeSeries => visit.get_time_series(&query).await,
            Asks::ListWebhooks => visit.list_webhooks().await,
            Asks::GetWebhook => visit.get_webhook(name).await,
            Asks::PutWebhook => {
                let body = read(body).await?;
                visit.put_webhook(name, &Once::of(head, &body)?, NewWebhook::parse(&body)?).await
            }
            Asks::DeleteWebhook => {
                visit.delete_webhook(name, &Once::of(head, &[])?, query.text("reason")).await
            }
            Asks::Watch => {
                let last = text(&head.headers, "last-event-id")?;
                let wanted = Wanted::parse(last, query.text("about"))?;
                let permit = self.streams.take(&visit.key.public()).map_err(|full| {
                    let why = match full {
                        Full::PerHolder => {
                            "this API key already has 8 open event streams: close one first"
                        }
                        Full::All => {
                            "this gateway has reached its event stream limit: use another gateway"
                        }
                    };
                    Problem::too_many(why, Duration::from_secs(1))
                })?;
                feed::open(self.nodes.clone(), visit.key, wanted, permit).await
            }
        }
    }

    /// Returns an error code's help page, to which a problem's `type` links.
    fn page(&self, code: &str) -> Result<Response<Body>, Problem> {
        let page = (self.explain)(code);
        let page =
            page.ok_or_else(|| Problem::not_found(format!("unknown error code {code:?}")))?;
        Ok(answer(StatusCode::OK, "text/markdown; charset=utf-8", whole(page)))
    }
}

/// Returns the first supported language in `Accept-Language`, defaulting to English.
fn language_of(headers: &HeaderMap) -> Language {
    let wanted = headers.get(ACCEPT_LANGUAGE).and_then(|wanted| wanted.to_str().ok());
    let mut all = wanted.unwrap_or_default().split([',', ';']);
    all.find_map(|one| Language::of_locale(one.trim())).unwrap_or(Language::English)
}

/// Waits up to `within` for a permit, then fails with 429 and `why`.
pub(super) async fn turn(
    permits: &Arc<Semaphore>,
    within: Duration,
    why: &str,
) -> Result<OwnedSemaphorePermit, Problem> {
    match timeout(within, permits.clone().acquire_owned()).await {
        Ok(Ok(permit)) => Ok(permit),
        // The semaphore is never closed.
        Ok(Err(_)) | Err(_) => Err(Problem::too_many(why, Duration::from_secs(1))),
    }
}
