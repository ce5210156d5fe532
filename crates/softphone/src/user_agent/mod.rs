//! The state machine of call legs. Its inputs are datagrams (`requests`), page actions and the
//! time; its outputs are datagrams and page events.
//!
//! Media bypasses the gateway, so a closed event stream never ends an established leg.

mod requests;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::net::{IpAddr, SocketAddr};
use std::time::{Duration, Instant};

use serde::Deserialize;
use tokio::sync::mpsc;

use crate::metrics::Outcome;
use crate::pages::{PageEvent, PageId, PageRegistry, Recipient};
use crate::sdp;
use crate::sip::{Message, OutgoingRequest, Status, TransactionId, Transactions};

/// How long a call waits for a page, which may be reloading.
const PAGE_TIMEOUT: Duration = Duration::from_secs(2);
/// The time for a page to send its SDP answer, which needs no action by the user.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// The longest ringing time, in case Asterisk's CANCEL never arrives.
const RING_TIMEOUT: Duration = Duration::from_secs(600);
/// How long a closed page's legs keep ringing, so that an offer survives a reload.
const RELOAD_GRACE: Duration = Duration::from_secs(5);
/// The interval of empty UPDATE requests, which detect legs that Asterisk lost in a crash. Asterisk
/// ignores OPTIONS within a dialog unless `res_pjsip_dlg_options` is loaded.
pub const KEEP_ALIVE_INTERVAL: Duration = Duration::from_secs(30);

/// Decodes the user part of a Request-URI into the softphone's owner.
pub type OwnerFn = fn(&str) -> Option<String>;

/// A page's action on a call leg. Repeating an action has no further effect.
#[derive(Clone, Debug, Deserialize)]
#[serde(tag = "do", rename_all = "kebab-case", deny_unknown_fields)]
pub enum PageAction {
    /// Supplies the SDP answer, so that media is set up while the leg rings.
    Answer {
        /// The leg's id.
        leg: String,
        /// The answer, including its ICE candidates.
        sdp: String,
    },
    /// Reports that the call is answered and audio flows both ways.
    Connected {
        /// The leg's id.
        leg: String,
    },
    /// Reports that media cannot be set up. Has no effect on an established leg.
    Reject {
        /// The leg's id.
        leg: String,
    },
    /// Declines a ringing leg, or ends an established one.
    HangUp {
        /// The leg's id.
        leg: String,
    },
}

/// The reason why a [`PageAction`] was rejected.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum ActionError {
    /// The leg has ended, or belongs to another sign-in session.
    #[error("this call leg does not exist or has ended")]
    UnknownLeg,
    /// The SDP answer is not acceptable.
    #[error("the SDP answer {0}")]
    InvalidSdp(&'static str),
    /// The page reported a connection before it supplied an answer.
    #[error("send `answer` before `connected`")]
    NoAnswer,
}

enum LegState {
    /// 180 was sent.
    Offered,
    /// 183 was sent with this answer.
    Early(String),
    /// 200 was sent with this answer.
    Established(String),
    /// The page has hung up, but BYE must wait for the ACK of the 200 (RFC 3261, section 15).
    Closing,
}

/// A SIP dialog between Asterisk and a page.
struct Leg {
    invite: Message,
    peer: SocketAddr,
    tag: String,
    owner: String,
    /// `None` while the leg waits for a page.
    recipient: Option<Recipient>,
    state: LegState,
    /// The `CSeq` number of the gateway's last request.
    sequence: u32,
    invited_at: Instant,
    /// When ringing times out or, once established, the next keep-alive is due.
    deadline: Instant,
}

impl Leg {
    fn ring(&mut self, pages: &PageRegistry, now: Instant) {
        self.recipient = pages.ring(&self.owner, requests::invite_event(&self.invite));
        self.deadline = now + if self.recipient.is_some() { ANSWER_TIMEOUT } else { PAGE_TIMEOUT };
    }

    fn is_on_page(&self, page: PageId) -> bool {
        self.recipient.as_ref().is_some_and(|recipient| recipient.page == page)
    }

    fn is_in_session(&self, session: &str) -> bool {
        self.recipient.as_ref().is_some_and(|recipient| recipient.session == session)
    }

    fn is_ringing(&self) -> bool {
        matches!(self.state, LegState::Offered | LegState::Early(_))
    }
}

pub struct UserAgent {
    local: SocketAddr,
    asterisk: Option<IpAddr>,
    owner_of: OwnerFn,
    pages: PageRegistry,
    /// The legs, by Call-ID.
    legs: HashMap<String, Leg>,
    transactions: Transactions,
}

impl UserAgent {
    pub fn new(local: SocketAddr, asterisk: Option<IpAddr>, owner_of: OwnerFn) -> Self {
        let (pages, legs, transactions) = Default::default();
        Self { local, asterisk, owner_of, pages, legs, transactions }
    }

    pub fn leg_count(&self) -> usize {
        self.legs.len()
    }

    pub fn take_datagrams(&mut self) -> Vec<(String, SocketAddr)> {
        std::mem::take(&mut self.transactions.outbox)
    }

    pub fn on_action(
        &mut self,
        session: &str,
        client: IpAddr,
        action: &PageAction,
        now: Instant,
    ) -> Result<(), ActionError> {
        use PageAction::{Answer, Connected, HangUp, Reject};
        let (Answer { leg: id, .. }
        | Connected { leg: id }
        | Reject { leg: id }
        | HangUp { leg: id }) = action;
        let leg = self.legs.get_mut(id).filter(|leg| leg.is_in_session(session));
        let leg = leg.ok_or(ActionError::UnknownLeg)?;
        match (action, &leg.state) {
            (Answer { sdp, .. }, LegState::Offered) => {
                let answer = sdp::prepare_answer(sdp, client).map_err(ActionError::InvalidSdp)?;
                (leg.state, leg.deadline) = (LegState::Early(answer.clone()), now + RING_TIMEOUT);
                self.respond_to_invite(id, Status::PROGRESS, &answer, now);
            }
            (Connected { .. }, LegState::Offered) => return Err(ActionError::NoAnswer),
            (Connected { .. }, LegState::Early(answer)) => {
                let answer = answer.clone();
                leg.state = LegState::Established(answer.clone());
                leg.deadline = now + KEEP_ALIVE_INTERVAL;
                Outcome::Connected.counter().inc();
                self.respond_to_invite(id, Status::OK, &answer, now);
            }
            (Answer { .. } | Connected { .. }, _) => {}
            (Reject { .. }, _) => self.stop_ringing(id, Status::UNAVAILABLE, Outcome::Failed, now),
            (HangUp { .. }, _) => self.hang_up(id, now),
        }
        Ok(())
    }

    pub fn on_page_opened(
        &mut self,
        owner: &str,
        session: &str,
        now: Instant,
    ) -> (PageId, mpsc::Receiver<PageEvent>) {
        let page = self.pages.register(owner, session);
        let waiting = self.legs.values_mut().filter(|leg| leg.recipient.is_none());
        for leg in waiting.filter(|leg| leg.owner == owner) {
            leg.ring(&self.pages, now);
        }
        page
    }

    pub fn on_page_closed(&mut self, owner: &str, page: PageId, now: Instant) {
        self.pages.unregister(owner, page);
        for leg in self.legs.values_mut().filter(|leg| leg.is_on_page(page) && leg.is_ringing()) {
            leg.deadline = leg.deadline.min(now + RELOAD_GRACE);
        }
    }

    /// Ends a session's legs, except established conversations: an expired sign-in must not
    /// disconnect a customer.
    pub fn on_session_ended(&mut self, session: &str, now: Instant) {
        for id in self.find_legs(|leg| leg.is_in_session(session)) {
            self.stop_ringing(&id, Status::UNAVAILABLE, Outcome::Unavailable, now);
            if self.legs.get(&id).is_some_and(|leg| requests::token(&leg.invite).is_none()) {
                self.hang_up(&id, now);
            }
        }
    }

    pub fn has_legs(&self, page: PageId) -> bool {
        self.legs.values().any(|leg| leg.is_on_page(page))
    }

    pub fn on_tick(&mut self, now: Instant) {
        for TransactionId { call_id, method, .. } in self.transactions.on_tick(now) {
            tracing::warn!(leg = call_id, method, "SIP transaction with Asterisk timed out");
            self.hang_up(&call_id, now);
        }
        for id in self.find_legs(|leg| leg.deadline <= now) {
            let Some(leg) = self.legs.get_mut(&id) else { continue };
            let outcome = match leg.state {
                LegState::Offered => Outcome::Failed,
                LegState::Early(_) => Outcome::Unanswered,
                LegState::Established(_) | LegState::Closing => {
                    leg.deadline = now + KEEP_ALIVE_INTERVAL;
                    self.send_request(&id, "UPDATE", now);
                    continue;
                }
            };
            self.stop_ringing(&id, Status::UNAVAILABLE, outcome, now);
        }
    }

    fn find_legs(&self, predicate: impl Fn(&Leg) -> bool) -> Vec<String> {
        self.legs.iter().filter(|(_, leg)| predicate(leg)).map(|(id, _)| id.clone()).collect()
    }

    /// Fails a leg's INVITE with `status`, unless the leg is already established.
    fn stop_ringing(&mut self, id: &str, status: Status, outcome: Outcome, now: Instant) {
        let Some(leg) = self.legs.get(id).filter(|leg| leg.is_ringing()) else { return };
        let outcome = if leg.recipient.is_some() { outcome } else { Outcome::Unavailable };
        if matches!(outcome, Outcome::Failed) {
            tracing::warn!(owner = leg.owner, leg = id, "softphone media setup failed");
        }
        outcome.counter().inc();
        self.respond_to_invite(id, status, "", now);
        self.remove_leg(id);
    }

    fn hang_up(&mut self, id: &str, now: Instant) {
        let Some(leg) = self.legs.get_mut(id) else { return };
        if leg.is_ringing() {
            self.stop_ringing(id, Status::DECLINE, Outcome::Unanswered, now);
        } else if self.transactions.is_unacknowledged(&TransactionId::of(&leg.invite)) {
            leg.state = LegState::Closing;
        } else {
            self.send_request(id, "BYE", now);
            self.remove_leg(id);
        }
    }

    fn remove_leg(&mut self, id: &str) {
        if let Some(leg) = self.legs.remove(id) {
            tracing::debug!(owner = leg.owner, leg = id, "softphone leg ended");
            self.pages.notify_ended(&leg.owner, id);
        }
    }

    fn respond_to_invite(&mut self, id: &str, status: Status, sdp: &str, now: Instant) {
        let Some(Leg { invite, tag, peer, owner, .. }) = self.legs.get(id) else { return };
        tracing::debug!(owner, leg = id, status = status.0, "responding to softphone INVITE");
        let response = (invite.response(status, tag, self.local, sdp), *peer);
        self.transactions.send(TransactionId::of(invite), response, status.0 >= 200, now);
    }

    fn send_request(&mut self, call_id: &str, method: &'static str, now: Instant) {
        let Some(leg) = self.legs.get_mut(call_id) else { return };
        leg.sequence += 1;
        let (sequence, peer_uri) = (leg.sequence, format!("sip:{}", leg.peer));
        let uri = leg.invite.contact_uri().unwrap_or(&peer_uri);
        let (from, to) = (&format!("{};tag={}", leg.invite.to, leg.tag), &leg.invite.from);
        let text = OutgoingRequest { method, uri, from, to, call_id, sequence }.format(self.local);
        let (call_id, method) = (call_id.to_owned(), method.to_owned());
        let id = TransactionId { call_id, sequence, method, is_client: true };
        self.transactions.send(id, (text, leg.peer), true, now);
    }
}
