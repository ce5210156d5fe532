//! The backend of the web app, which acts on behalf of the signed-in agent or supervisor.
//!
//! ```text
//!  web app ── HTTPS, a [cookie] ──▶ [origin] allowed origin? ─▶ [session] events and actions
//!                                                            ─▶ [card]    everything else
//!                                    the user's roles ◀── gRPC, with the same session
//! ```

mod acts;
mod calls;
mod card;
pub(super) mod cookie;
mod known;
mod oidc;
mod origin;
mod screen;
mod session;
mod state;
#[cfg(test)]
pub(super) mod tests;
mod tunnel;

use std::future::Future;

use acd::ssh_key::PublicKey;
use client::{Bearer, Client, ClientError, ProgramKey, SessionSecret};
use hyper::body::Incoming;
use hyper::header::HeaderMap;
use hyper::http::request::Parts;
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use self::acts::Written;
pub use self::origin::Pages;
pub(crate) use self::origin::RawPagesConfig;
pub(super) use self::session::WorkspaceSessions;
use super::answer::{Body, DONE, no_content, ok};
use super::limits::{self, Share};
use super::parts::read;
use super::permits::Full;
use super::problem::Problem;
use super::query::Query;
use super::requests::turn;
use super::routes::{Route, Sits, Stays};
use super::views::{time, word};
use super::visit::Visit;
use super::{RemotePeer, Server};

/// The body of a password sign-in.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Typed {
    name: String,
    password: String,
}

/// The body of a sign-in by invitation, with the user's chosen password.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct InvitationSignIn {
    invitation: String,
    password: String,
}

/// The API key from a wallboard's URL: `/wall#key=qc_…`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Screen {
    key: String,
}

impl Server {
    /// Serves a web app request whose origin has been checked.
    pub(super) async fn serve_web_app(
        &self,
        pages: &Pages,
        (route, what): (&Route, Sits),
        head: &Parts,
        body: Incoming,
        guest: &RemotePeer,
    ) -> Result<Response<Body>, Problem> {
        let what = match what {
            Sits::SignIn => {
                let Typed { name: principal, password } = parse(&read(body).await?)?;
                let address = guest.address.to_string();
                let people = cookie::people(pages, &head.headers);
                let derive = |text: &str| self.nodes.derive(text);
                let browser = known::name(people.as_deref(), &principal, derive);
                let ask = api::WithPasswordRequest { principal, password, address, browser };
                let work = self.work();
                let asked = calls::with_password(&work, ask);
                return self.sign_in(pages, &head.headers, guest, asked).await;
            }
            Sits::Welcome => {
                let InvitationSignIn { invitation, password } = parse(&read(body).await?)?;
                let address = guest.address.to_string();
                let ask = api::WithInvitationRequest { invitation, password, address };
                let work = self.work();
                let asked = calls::with_invitation(&work, ask);
                return self.sign_in(pages, &head.headers, guest, asked).await;
            }
            Sits::Screen => {
                let Screen { key } = parse(&read(body).await?)?;
                let key = ProgramKey::parse(&key).ok_or_else(Problem::not_signed_in)?;
                let mut response = self.authenticate_wallboard(pages, &key, guest).await?;
                cookie::set_wallboard_key(pages, &key, response.headers_mut());
                return Ok(response);
            }
            Sits::ListSignInMethods => return self.list_sign_in_methods().await,
            Sits::OidcRedirect => {
                let query = Query::parse(head.uri.query(), route.parameters)?;
                return self.redirect_to_provider(pages, &query).await;
            }
            Sits::OidcCallback => return self.come_back(pages, route, head, guest).await,
            Sits::Renew => return self.renew(pages, head, guest).await,
            Sits::Leave => return self.sign_out_at_provider(pages, &head.headers).await,
            Sits::Look => match cookie::viewer(pages, &head.headers) {
                Some(Bearer::Program(key)) => {
                    return self.serve_wallboard(pages, &key, guest).await;
                }
                _ => Stays::GetPerson,
            },
            Sits::Stays(what) => what,
        };
        let secret = cookie::session(pages, &head.headers).ok_or_else(Problem::not_signed_in)?;
        let key = secret.public();
        let _newcomer = self.admit(&key, Share::Writes, guest).await?;
        let query = Query::parse(head.uri.query(), route.parameters)?;
        let visit = Visit { client: self.work(), key: Bearer::Person(secret.clone()) };
        let answer = match what {
            // No node lookup is needed: an open agent session here already identifies the user.
            Stays::Act => return self.act(&key, &visit, body).await,
            Stays::SignOut => self.sign_out(pages, &key, &visit, &head.headers).await,
            Stays::GetPerson => visit.person().await.map(|person| ok(&self.shown(pages, &person))),
            Stays::Follow => self.follow(&secret, &visit, &query).await,
            Stays::GetScreenPop => visit.get_card(pages, &query).await,
            Stays::GetReturned => visit.get_returned(&query).await,
            Stays::GetDailyStats => visit.get_day().await,
            Stays::ListTargets => visit.list_targets(&query).await,
            Stays::ListCodes => {
                let windows = self.crm.windowed_pop_queues().await;
                visit.list_codes(self.nodes.cities(), &windows).await
            }
            Stays::GetNames => visit.get_names(&query).await,
            Stays::GetPhone => visit.get_phone().await,
            Stays::GetCallbacks => visit.get_callbacks(&query).await,
            Stays::CreateWallboard => visit.create_wallboard_key(guest.address).await.map(|key| {
                let mut response = ok(&DONE);
                cookie::set_wallboard_key(pages, &key, response.headers_mut());
                response
            }),
            Stays::Preview => visit.foretell(parse(&read(body).await?)?).await,
        };
        self.note(&key, &answer, guest);
        answer.map_err(Problem::of_person)
    }

    /// Returns the connection for users' commands.
    fn work(&self) -> Client {
        self.nodes.client_for_users(Share::Writes)
    }

    /// Signs a user in once a permit is free, sets the session cookie, and marks the browser as
    /// known.
    async fn sign_in(
        &self,
        pages: &Pages,
        headers: &HeaderMap,
        guest: &RemotePeer,
        asked: impl Future<Output = Result<api::SignedIn, Problem>>,
    ) -> Result<Response<Body>, Problem> {
        let why = "too many sign-ins are in progress: try again";
        let _turn = turn(&self.sign_ins, limits::SIGN_IN_WAIT, why).await?;
        let mut cookies = HeaderMap::new();
        let person = self.remember(pages, asked.await?, guest, &mut cookies)?;
        let people = cookie::people(pages, headers);
        let derive = |text: &str| self.nodes.derive(text);
        let people = known::with(people.as_deref(), &person.principal, derive);
        cookie::set_known_users(pages, &people, &mut cookies);
        let mut response = ok(&self.shown(pages, &person));
        response.headers_mut().extend(cookies);
        Ok(response)
    }

    /// Sets the session cookie and marks the session as validated.
    fn remember(
        &self,
        pages: &Pages,
        signed_in: api::SignedIn,
        guest: &RemotePeer,
        cookies: &mut HeaderMap,
    ) -> Result<api::Person, Problem> {
        let api::SignedIn { secret, person } = signed_in;
        let (Some(secret), Some(person)) = (SessionSecret::parse(&secret), person) else {
            let why = "the node's response contains no session";
            return Err(Problem::new(StatusCode::BAD_GATEWAY, "node-failed", why));
        };
        cookie::give(pages, &secret, cookies);
        self.usage.accept(&secret.public());
        guest.accept();
        Ok(person)
    }

    /// Signs a user out, unless they are an agent who still has a contact. OpenID users are then
    /// signed out at the provider too, since another person may use the computer next.
    async fn sign_out(
        &self,
        pages: &Pages,
        key: &PublicKey,
        visit: &Visit,
        headers: &HeaderMap,
    ) -> Result<Response<Body>, Problem> {
        if let Some(Err(error)) = self.desks.sign_out(key).await
            && matches!(&error, ClientError::Refused { code, .. } if code == "agent-busy")
        {
            return Err(error.into());
        }
        visit.sign_out().await?;
        if cookie::renewal(pages, headers).is_none() {
            return Ok(signed_out(pages));
        }
        let mut response = ok(&json!({ "then": pages.here(oidc::SIGN_OUT_PATH) }));
        cookie::take_back(pages, response.headers_mut());
        Ok(response)
    }

    /// Validates a wallboard's key. An invalid key is removed from the browser, so that a user can
    /// sign in there instead.
    async fn serve_wallboard(
        &self,
        pages: &Pages,
        key: &ProgramKey,
        guest: &RemotePeer,
    ) -> Result<Response<Body>, Problem> {
        match self.authenticate_wallboard(pages, key, guest).await {
            Err(problem) if problem.key_validity() == Some(false) => {
                let mut response = problem.response();
                cookie::clear_wallboard_key(pages, response.headers_mut());
                Ok(response)
            }
            // Renew the cookie, so that it never expires while the wallboard is in use.
            Ok(mut response) => {
                cookie::set_wallboard_key(pages, key, response.headers_mut());
                Ok(response)
            }
            refused => refused,
        }
    }

    /// Checks that a key is valid and may read, and responds as for a user with the viewer role.
    async fn authenticate_wallboard(
        &self,
        pages: &Pages,
        key: &ProgramKey,
        guest: &RemotePeer,
    ) -> Result<Response<Body>, Problem> {
        let public = key.public();
        self.usage.count(&public, Share::Reads, guest.network())?;
        let visit = Visit { client: self.nodes.client(Share::Reads), key: key.into() };
        let answer = visit.get_cluster().await.map(|_| {
            let roles = vec![stored::Role::Viewer.into()];
            // The key's expiry is left for its creator to track.
            let nobody = api::Person { roles, until_ms: u64::MAX, ..api::Person::default() };
            ok(&self.shown(pages, &nobody))
        });
        self.note(&public, &answer, guest);
        answer
    }

    /// Opens the event stream of an agent's session. A reconnecting workspace passes its previous
    /// session.
    async fn follow(
        &self,
        secret: &SessionSecret,
        visit: &Visit,
        query: &Query,
    ) -> Result<Response<Body>, Problem> {
        let before = Some(query.number("session")?).filter(|number| *number > 0);
        let agent = visit.agent().await?;
        let permit = self.seats.take(&secret.public()).map_err(|full| {
            let why = match full {
                Full::PerHolder => {
                    "this session has too many event streams: close some browser tabs"
                }
                Full::All => "this gateway has reached its event stream limit: use another gateway",
            };
            Problem::too_many(why, limits::READ_WAIT)
        })?;
        let page_stream = self.desks.connect(&self.nodes, &agent, secret, before).await?;
        Ok(page_stream.answer(permit))
    }

    /// Performs an agent action.
    async fn act(
        &self,
        key: &PublicKey,
        visit: &Visit,
        body: Incoming,
    ) -> Result<Response<Body>, Problem> {
        let written = Written::parse(&read(body).await?)?;
        let (ends, act) = (written.ends()?, written.act);
        // The workspace may have failed over from the gateway of the agent's own site.
        let [home, calls_from] = match act.depends_on_site() {
            true => {
                let person = visit.person().await.map_err(Problem::of_person)?;
                calls::sites_of(&self.work(), &person.principal).await?
            }
            false => <[String; 2]>::default(),
        };
        let is_elsewhere = !calls_from.is_empty() && calls_from != self.nodes.site();
        let elsewhere = is_elsewhere.then_some(calls_from.as_str());
        let request = act.into_request(&home, &self.numbers, elsewhere)?;
        let outcome = self.desks.act(key, request, ends).await.ok_or_else(|| {
            let why = "you have no agent session on this gateway: open /seat/events first";
            Problem::new(StatusCode::CONFLICT, "no-session", why)
        })?;
        outcome?;
        Ok(ok(&DONE))
    }

    /// Serialises a signed-in user for the web app.
    fn shown(&self, pages: &Pages, person: &api::Person) -> Value {
        let roles = person.roles().map(|role| word(role.as_str_name(), "ROLE"));
        let part = |limit: Option<&stored::Scope>| {
            limit.map(|it| json!({ "teams": it.teams, "queues": it.queues, "sites": it.sites }))
        };
        json!({
            "person": person.principal,
            "name": person.agent_name.as_ref().unwrap_or(&person.principal),
            "roles": roles.collect::<Vec<_>>(),
            "supervises": part(person.supervises.as_ref()),
            "closes": part(person.closes.as_ref()),
            "agent": person.agent_name.is_some(),
            "until": time(person.until_ms),
            "renewed": person.vouched,
            "gateways": pages.gateways(),
            "site": self.nodes.site(),
        })
    }
}

/// Builds the response that expires the session cookie.
fn signed_out(pages: &Pages) -> Response<Body> {
    let mut response = no_content();
    cookie::take_back(pages, response.headers_mut());
    response
}

/// Parses a body that contains a secret, which the error must not quote.
fn parse<T: DeserializeOwned>(body: &[u8]) -> Result<T, Problem> {
    let wrong = |_| {
        Problem::bad_request("the body must be a JSON object of strings, as sent by the web app")
    };
    serde_json::from_slice(body).map_err(wrong)
}
