//! Stops local phones from ringing while they are in a call.
//!
//! Another site's connector knows only its own calls and what the cluster reports. But after a
//! restore the cluster has lost later conversations, and it never knows of supervisors' calls. The
//! phone's local connector therefore hangs up such a channel as busy. For an offer, it first
//! reports the phone as in use, so that the agent gets no other offers and is not at fault.
//!
//! The connector's own offers are ended in the same way, since the agent may have placed a call
//! just before or while the phone rang.
//!
//! The phone may ring briefly. Asterisk forwards the cause to the other site (`wait_for_answer` in
//! `apps/app_dial.c`, and `quorumcall-cities` in the dial plan).

use std::time::Duration;

use tokio::time::timeout;

use super::Connector;
use super::errands::Done;
use super::far::Talk;
use crate::ari::cause::BUSY;
use crate::ari::{Channel, Request, is_monitor_channel};

/// Timeout for each request to the cluster, during which the agent's phone keeps ringing.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(1);

impl Connector {
    /// Checks whether a ringing phone is already in a call.
    pub(super) fn guard(&mut self, line: &Channel) {
        let Some(phone) = line.phone().filter(|_| line.rings() && !self.is_ours(line)) else {
            return;
        };
        match Talk::of(line) {
            Some(talk) => self.guard_offer(&line.id, phone, &talk),
            // A monitoring request is waiting for the outcome, and does not affect the agent's
            // state.
            None if is_monitor_channel(line) && self.talks(phone) => {
                tracing::info!(phone, "monitoring rejected: the phone is in a call");
                self.ask(Request::hang_up(&line.id, BUSY));
            }
            None => {}
        }
    }

    /// Checks the other channels ringing the phone whose agent is in a call on `line`.
    pub(super) fn guard_ringing(&mut self, line: &str) {
        let Some(phone) = self.phones.elsewhere.busy_phone_on(line) else { return };
        self.phones.far.ringing(phone).for_each(|(line, talk)| self.guard_offer(line, phone, talk));
        for (line, contact, token) in self.calls.values().flat_map(|call| call.ringing(phone)) {
            self.guard_offer(line, phone, &Talk { contact: contact.to_owned(), token });
        }
        if self.talks(phone) {
            for ear in self.ringing_listener_channels(phone) {
                self.ask(Request::hang_up(&ear, BUSY));
            }
        }
    }

    fn guard_offer(&self, line: &str, phone: &str, talk: &Talk) {
        let is_busy = self.has_local_call(phone, &talk.contact);
        let before = self.phones.far.in_doubt(phone).find(|before| before.contact != talk.contact);
        if !is_busy && before.is_none() {
            return;
        }
        let (directory, life) = (self.cluster.directory.clone(), self.phones.far.life());
        let site = self.shared.config.site.as_str().to_owned();
        let told = self.report_phone_in_use(phone.to_owned(), true);
        let (line, phone, before) = (line.to_owned(), phone.to_owned(), before.cloned());
        let contact = talk.contact.clone();
        self.spawn_request(async move {
            if let Some(talk) = before.filter(|_| !is_busy) {
                // The agent may have capacity for two contacts.
                let knows = directory.has_call(&phone, &site, &talk.contact);
                if let Ok(Ok(true)) = timeout(REQUEST_TIMEOUT, knows).await {
                    return Some(Done::RemoteCallKnown { talk, life });
                }
            }
            tracing::info!(phone, "ringing phone is already in another call");
            let is_told = timeout(REQUEST_TIMEOUT, told).await.is_ok();
            Some(Done::PhoneBusy { line, phone, contact, is_told })
        });
    }

    /// Hangs up a channel to a phone that is in another call, unless the agent has answered or that
    /// call has ended. The cluster is notified of the end of that call even if the phone is no
    /// longer ringing.
    pub(super) fn refuse(&mut self, line: &str, phone: String, contact: &str, is_told: bool) {
        let is_busy = self.has_other_call(&phone, contact);
        if is_busy && self.phones.far.rings(line) {
            self.ask(Request::hang_up(line, BUSY));
        } else if is_busy {
            let mut given_back = None;
            self.with_owner(line, |call, line| given_back = call.give_back(line));
            // The agent may have accepted on a desktop, so keep the phone from ringing again.
            self.phones.in_use.extend(given_back);
        }
        if is_busy != is_told {
            self.phone_in_use(phone, is_busy);
        }
    }
}
