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
use super::background_requests::BackgroundResult;
use super::remote::Conversation;
use crate::ari::cause::BUSY;
use crate::ari::{Channel, Request, is_monitor_channel};

/// The timeout for each cluster request made while stopping a busy phone from ringing. The phone
/// keeps ringing during the request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(1);

impl Connector {
    /// Rejects a call from another site as busy if the local phone is already in a call.
    /// `ringing_channel` is the channel that rings the phone.
    pub(super) fn check_phone_busy(&mut self, ringing_channel: &Channel) {
        let Some(phone) = ringing_channel
            .phone()
            .filter(|_| ringing_channel.is_ringing() && !self.is_hosted_here(ringing_channel))
        else {
            return;
        };
        match Conversation::of(ringing_channel) {
            Some(conversation) => {
                self.check_remote_offer(&ringing_channel.id, phone, &conversation)
            }
            // A monitoring request is waiting for the outcome, and does not affect the agent's
            // state.
            None if is_monitor_channel(ringing_channel) && self.is_in_call(phone) => {
                tracing::info!(phone, "monitoring rejected: the phone is in a call");
                self.request(Request::hang_up(&ringing_channel.id, BUSY));
            }
            None => {}
        }
    }

    /// Stops a local phone from ringing once the call on `channel_id` has made it busy. Applies to
    /// offers, supervisor monitoring and recording playback.
    pub(super) fn check_ringing_channels(&mut self, channel_id: &str) {
        let Some(phone) = self.phones.other_calls.busy_phone_on(channel_id) else { return };
        self.phones.remote.ringing_channels(phone).for_each(|(channel_id, conversation)| {
            self.check_remote_offer(channel_id, phone, conversation)
        });
        for (channel_id, contact, token) in
            self.calls.values().flat_map(|call| call.ringing_legs(phone))
        {
            self.check_remote_offer(
                channel_id,
                phone,
                &Conversation { contact: contact.to_owned(), token },
            );
        }
        if self.is_in_call(phone) {
            for monitor_channel in self.ringing_listener_channels(phone) {
                self.request(Request::hang_up(&monitor_channel, BUSY));
            }
        }
    }

    fn check_remote_offer(&self, line: &str, phone: &str, conversation: &Conversation) {
        let is_busy = self.has_local_call(phone, &conversation.contact);
        let before = self
            .phones
            .remote
            .unconfirmed(phone)
            .find(|before| before.contact != conversation.contact);
        if !is_busy && before.is_none() {
            return;
        }
        let (directory, epoch) = (self.cluster.directory.clone(), self.phones.remote.epoch());
        let site = self.context.config.site.as_str().to_owned();
        let report = self.report_phone_in_use(phone.to_owned(), true);
        let (line, phone, before) = (line.to_owned(), phone.to_owned(), before.cloned());
        let contact = conversation.contact.clone();
        self.spawn_request(async move {
            if let Some(conversation) = before.filter(|_| !is_busy) {
                // The agent may have capacity for two contacts.
                let knows = directory.has_call(&phone, &site, &conversation.contact);
                if let Ok(Ok(true)) = timeout(REQUEST_TIMEOUT, knows).await {
                    return Some(BackgroundResult::RemoteCallKnown { conversation, epoch });
                }
            }
            tracing::info!(phone, "ringing phone is already in another call");
            let is_reported = timeout(REQUEST_TIMEOUT, report).await.is_ok();
            Some(BackgroundResult::PhoneBusy { line, phone, contact, is_reported })
        });
    }

    /// Cancels an unanswered offer if `phone` is still busy with a different call. The offer is for
    /// `contact` and rings on `channel_id`.
    ///
    /// `is_reported` is whether the phone was reported to the cluster as busy. If that does not
    /// match the phone's state, sends a correction.
    pub(super) fn refuse(
        &mut self,
        channel_id: &str,
        phone: String,
        contact: &str,
        is_reported: bool,
    ) {
        let is_busy = self.has_other_call(&phone, contact);
        if is_busy && self.phones.remote.is_ringing(channel_id) {
            self.request(Request::hang_up(channel_id, BUSY));
        } else if is_busy {
            let mut failed_offer = None;
            self.with_owner(channel_id, |call, channel_id| {
                failed_offer = call.fail_busy_offer(channel_id)
            });
            // The agent may have accepted on a desktop, so keep the phone from ringing again.
            self.phones.busy_offers.extend(failed_offer);
        }
        if is_busy != is_reported {
            self.spawn_phone_report(phone, is_busy);
        }
    }
}
