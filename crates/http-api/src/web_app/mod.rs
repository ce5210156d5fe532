//! The backend of the web app, which acts on behalf of the signed-in agent or supervisor. These
//! routes are not part of the public API.

mod actions;
mod agent;
mod availability;
mod calls;
mod cookie_sync;
mod json;
mod lookups;
mod oidc;
mod preview;
mod session;
mod sign_in;
mod softphone;
mod state;
mod tunnel;
mod wallboard;

pub(crate) use self::cookie_sync::follow_ticket_key;
pub(crate) use self::session::WorkspaceSessions;
use crate::routing::Route;

pub(crate) fn routes() -> impl Iterator<Item = Route> {
    [
        sign_in::routes(),
        cookie_sync::routes(),
        oidc::routes(),
        agent::routes(),
        softphone::routes(),
        lookups::routes(),
        preview::routes(),
        wallboard::routes(),
    ]
    .into_iter()
    .flatten()
}
