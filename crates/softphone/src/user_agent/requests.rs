//! Handling of Asterisk's datagrams. Replies always go to a datagram's source address, never to an
//! address in its headers.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use super::{Leg, LegState, UserAgent};
use crate::metrics::{DROPPED, Outcome};
use crate::pages::Invite;
use crate::sdp;
use crate::sip::{Message, StartLine, Status, TransactionId, random_token};

/// Two legs for each of 6,500 pages.
const LEGS_MAX: usize = 13_000;
/// Enough for a conversation, consultations and their replacement legs.
pub(super) const LEGS_PER_OWNER_MAX: usize = 8;
/// An auto-answer leg that is cancelled after this time counts as a media failure.
const MEDIA_SETUP_TIME: Duration = Duration::from_millis(1_500);

pub(super) fn token(invite: &Message) -> Option<u64> {
    invite.header("x-qc-token")?.parse().ok()
}

fn is_auto_answer(invite: &Message) -> bool {
    let mut parameters = invite.headers("call-info").flat_map(|value| value.split([';', ',']));
    parameters.any(|parameter| parameter.trim() == "answer-after=0")
}

pub(super) fn invite_event(invite: &Message) -> Invite {
    Invite {
        leg: invite.call_id.clone(),
        sdp: invite.body.clone(),
        contact: invite.header("x-qc-contact").map(str::to_owned),
        token: token(invite),
        auto_answer: is_auto_answer(invite),
    }
}

impl UserAgent {
    pub fn on_datagram(&mut self, datagram: &[u8], source: SocketAddr, now: Instant) {
        let is_local = source.ip().is_loopback() || source.ip() == self.local.ip();
        let is_asterisk = self.asterisk.map_or(is_local, |asterisk| asterisk == source.ip());
        // `gateway check` sends OPTIONS from this host.
        let is_allowed = is_asterisk || (is_local && datagram.starts_with(b"OPTIONS "));
        let Some(message) = is_allowed.then(|| Message::parse(datagram)).flatten() else {
            // Log ever more rarely, so that a flood cannot fill the log.
            if (DROPPED.inc() + 1).is_power_of_two() {
                let reason = if is_allowed { "malformed" } else { "not `softphone.asterisk`" };
                tracing::warn!(%source, reason, "SIP datagram dropped");
            }
            return;
        };
        let (transaction, id) = (TransactionId::of(&message), &message.call_id);
        match message.start {
            StartLine::Response { code } => {
                let is_final = code >= 200 && self.transactions.acknowledge(&transaction);
                if is_final && code == Status::NO_DIALOG.0 {
                    self.remove_leg(id);
                }
            }
            StartLine::Request { .. } if message.method == "ACK" => {
                self.transactions.acknowledge(&transaction);
                if self.legs.get(id).is_some_and(|leg| matches!(leg.state, LegState::Closing)) {
                    self.hang_up(id, now);
                }
            }
            StartLine::Request { .. } => {
                if !self.transactions.replay(&transaction) {
                    self.on_request(&message, source, now);
                }
            }
        }
    }

    fn on_request(&mut self, request: &Message, source: SocketAddr, now: Instant) {
        let id = &request.call_id;
        let leg = self.legs.get(id).filter(|leg| match request.dialog_tag() {
            Some(tag) => tag == leg.tag,
            None => request.sequence == leg.invite.sequence,
        });
        let tag = leg.map_or_else(random_token, |leg| leg.tag.clone());
        let mut sdp = String::new();
        let status = match (request.method.as_str(), leg) {
            ("CANCEL" | "BYE", None) => Status::NO_DIALOG,
            ("CANCEL" | "BYE", Some(leg)) => {
                let is_late =
                    is_auto_answer(&leg.invite) && now > leg.invited_at + MEDIA_SETUP_TIME;
                let outcome = if is_late { Outcome::Failed } else { Outcome::Unanswered };
                self.stop_ringing(id, Status::TERMINATED, outcome, now);
                if request.method == "BYE" {
                    self.remove_leg(id);
                }
                Status::OK
            }
            _ if request.header("require").is_some() => Status::BAD_EXTENSION,
            ("INVITE", _) if request.dialog_tag().is_none() => {
                let Err(status) = self.on_invite(request, source, now) else { return };
                tracing::info!(user = request.user(), status = status.0, "softphone call rejected");
                Outcome::Unavailable.counter().inc();
                status
            }
            ("OPTIONS", _) => Status::OK,
            ("UPDATE", _) if request.body.is_empty() => Status::OK,
            (
                "INVITE" | "UPDATE",
                Some(Leg { state: LegState::Established(answer), invite, .. }),
            ) if sdp::is_same_session(&invite.body, &request.body) => {
                sdp.clone_from(answer);
                Status::OK
            }
            // This includes dialogs from before a gateway restart. Their media still flows, and 481
            // would make Asterisk end them.
            ("INVITE" | "UPDATE", _) => Status::NOT_ACCEPTABLE,
            _ => Status::NOT_ALLOWED,
        };
        let response = (request.response(status, &tag, self.local, &sdp), source);
        let needs_ack = request.method == "INVITE";
        self.transactions.send(TransactionId::of(request), response, needs_ack, now);
    }

    fn on_invite(
        &mut self,
        invite: &Message,
        peer: SocketAddr,
        now: Instant,
    ) -> Result<(), Status> {
        let id = &invite.call_id;
        if self.legs.contains_key(id) {
            // A duplicate that has outlived its transaction.
            return Ok(());
        }
        let owner = invite.user().and_then(self.owner_of).ok_or(Status::NOT_FOUND)?;
        if invite.body.is_empty() {
            return Err(Status::NOT_ACCEPTABLE);
        }
        let owned = self.legs.values().filter(|leg| leg.owner == owner).count();
        if owned >= LEGS_PER_OWNER_MAX || self.legs.len() >= LEGS_MAX {
            return Err(Status::BUSY);
        }
        let mut leg = Leg {
            invite: invite.clone(),
            peer,
            tag: random_token(),
            owner,
            recipient: None,
            state: LegState::Offered,
            sequence: 0,
            invited_at: now,
            deadline: now,
        };
        leg.ring(&self.pages, now);
        self.legs.insert(id.clone(), leg);
        self.respond_to_invite(id, Status::RINGING, "", now);
        Ok(())
    }
}
