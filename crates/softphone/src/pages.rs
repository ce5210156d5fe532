//! The registry of pages with an open event stream. Only an owner's latest page is rung.

use std::collections::HashMap;

use serde::Serialize;
use tokio::sync::mpsc;

/// The maximum number of undelivered events per page. A page with a full queue cannot be rung.
const EVENTS_MAX: usize = 32;

/// An incoming call.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Invite {
    /// The id of the call leg: its SIP Call-ID.
    pub leg: String,
    /// Asterisk's SDP offer.
    pub sdp: String,
    /// The id of the contact that the leg belongs to.
    pub contact: Option<String>,
    /// The token of the agent's offer. A monitoring leg has none.
    pub token: Option<u64>,
    /// Whether to connect without ringing.
    pub auto_answer: bool,
}

/// An event for a page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PageEvent {
    /// Asterisk is calling.
    Invite(Invite),
    /// The leg with this id has ended.
    Ended(String),
    /// A newer page receives the owner's calls from now on.
    Replaced,
}

/// Identifies one registration of a page.
pub type PageId = u64;

/// The page that received a leg's invite, and the sign-in session that may act on the leg.
pub(crate) struct Recipient {
    pub page: PageId,
    pub session: String,
}

struct Page {
    id: PageId,
    session: String,
    events: mpsc::Sender<PageEvent>,
    is_replaced: bool,
}

/// The pages of each owner, oldest first. The HTTP server limits their number.
#[derive(Default)]
pub(crate) struct PageRegistry {
    by_owner: HashMap<String, Vec<Page>>,
    last_id: PageId,
}

impl PageRegistry {
    pub fn register(&mut self, owner: &str, session: &str) -> (PageId, mpsc::Receiver<PageEvent>) {
        let pages = self.by_owner.entry(owner.to_owned()).or_default();
        if let Some(previous) = pages.last_mut().filter(|page| !page.is_replaced) {
            previous.is_replaced = true;
            // A full queue means a stalled stream, which the HTTP server will close.
            let _ = previous.events.try_send(PageEvent::Replaced);
        }
        self.last_id += 1;
        let (events, receiver) = mpsc::channel(EVENTS_MAX);
        let session = session.to_owned();
        pages.push(Page { id: self.last_id, session, events, is_replaced: false });
        (self.last_id, receiver)
    }

    pub fn unregister(&mut self, owner: &str, id: PageId) {
        let Some(pages) = self.by_owner.get_mut(owner) else { return };
        pages.retain(|page| page.id != id);
        if pages.is_empty() {
            self.by_owner.remove(owner);
        }
    }

    /// Sends `invite` to the owner's current page, if there is one.
    pub fn ring(&self, owner: &str, invite: Invite) -> Option<Recipient> {
        let page = self.by_owner.get(owner)?.last().filter(|page| !page.is_replaced)?;
        page.events.try_send(PageEvent::Invite(invite)).ok()?;
        Some(Recipient { page: page.id, session: page.session.clone() })
    }

    /// Notifies all of the owner's pages, since a leg can outlive the stream that delivered it.
    pub fn notify_ended(&self, owner: &str, leg: &str) {
        for page in self.by_owner.get(owner).into_iter().flatten() {
            // A full queue means a stalled stream, which the HTTP server will close.
            let _ = page.events.try_send(PageEvent::Ended(leg.to_owned()));
        }
    }
}
