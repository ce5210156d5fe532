//! Blind and attended transfers initiated from agents' phones (SIP REFER).
//!
//! The connector at the phone's site submits the transfer. If another site hosts the call, that
//! site's connector ends the channel to the phone. Otherwise this connector notifies the phone,
//! which hangs up. Some phones hang up earlier ([`super::early_hang_ups`]).
//!
//! In an attended transfer the phone has a second call, which must end before Asterisk reports
//! completion to the phone or the application. Asterisk 22.10 uses the second channel at that
//! point, and stops responding to all phones if the channel ends just then
//! (asterisk/asterisk#2166).
//!
//! A phone with two calls may request the transfer on either. On the customer's channel, Asterisk
//! leaves it to the connector. On the other, Asterisk joins customer and colleague itself. The
//! cluster would then still show the customer with the first agent, and another site's call would
//! hairpin through this one. The connector therefore submits a transfer in this case too, even if
//! the join fails ([`super::channel_ends`]). Without a connector the join always fails, and the
//! next connector completes the transfer ([`super::orphaned_customers`]).

use std::collections::{HashMap, HashSet};
use std::time::Duration;

use client::ClientError;
use proto::stored::v1 as stored;
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::work_command as work;
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep, timeout};
use upstream::numbers::{is_dialable, is_keypad_number};

use super::background_requests::{BackgroundResult, send_work_command};
use super::channel_ends::ChannelEnds;
use super::early_hang_ups::EarlyHangUps;
use super::remote::Conversation;
use super::{Connector, Scheduled};
use crate::ari::cause::NORMAL;
use crate::ari::{Channel, Request, Transfer, is_customer_channel, phone};

/// The window for deduplicating transfer events, since Asterisk reports each transfer twice.
const DUPLICATE_EVENT_WINDOW: Duration = Duration::from_millis(500);
/// How long a transfer waits for the consultation channel to end after the connector hangs it up.
/// The transfer then proceeds regardless.
const CALL_END_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a phone has to hang up after being notified that its transfer succeeded. The connector
/// then hangs up the channel itself.
pub(super) const HANG_UP_TIMEOUT: Duration = Duration::from_millis(500);
/// How long a transfer waits for the target agent's session to be restored. Applies to phone-only
/// agents, just after the connector has started. Shorter than the transfer timeout.
const AGENT_RESTORE_TIMEOUT: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// How long Asterisk has to join a phone's two calls in an attended transfer. The connector then
/// hangs up the channel that is no longer needed.
const JOIN_TIMEOUT: Duration = Duration::from_millis(500);

/// The outcome of a call transfer that an agent requested from the phone (SIP REFER).
pub(super) struct TransferOutcome {
    /// The id of the transferring agent's Asterisk channel.
    agent_channel: String,
    /// The contact id of the transferred call, or `None` if another site hosts the call.
    call: Option<String>,
    /// The contact id and offer token of the conversation being transferred.
    conversation: Conversation,
    /// The dialled number, if the connector must transfer the call itself. `None` if the cluster
    /// handles the transfer, or the transfer failed.
    to: Option<String>,
    /// The channel on which the agent consulted the transfer target, or `None` for a blind
    /// transfer.
    consult_channel: Option<String>,
    /// Whether the transfer may proceed: the cluster accepted it, or the target is a number that
    /// the connector dials itself.
    is_accepted: bool,
}

/// A call transfer requested by an agent's phone. It is kept to recognise Asterisk's duplicate
/// reports of the transfer.
#[derive(Debug)]
struct PendingTransfer {
    to: String,
    stage: TransferStage,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TransferStage {
    /// The transfer has not been rejected, or was rejected only a moment ago.
    Requested,
    /// The transfer was rejected; the phone may request it again.
    Rejected,
    /// The transferring phone's channel has ended. All further transfer reports for it are
    /// duplicates: Asterisk repeats a report if the phone was never notified of the outcome.
    ChannelEnded,
}

/// The call transfers in progress that were requested from agents' phones (SIP REFER).
#[derive(Debug, Default)]
pub(super) struct Transfers {
    /// The requested transfers, keyed by the transferring phone's channel id. Used to recognise
    /// Asterisk's duplicate reports.
    pending: HashMap<String, PendingTransfer>,
    /// For each attended transfer, maps the id of the channel being transferred to the id of the
    /// same phone's consultation channel.
    consult_channels: HashMap<String, String>,
    /// Maps the id of a consultation channel to the id of the transferring phone's channel. The
    /// phone is notified that its transfer succeeded only after the consultation channel has ended.
    to_notify: HashMap<String, String>,
    /// The channels of phones that were notified of their transfer's outcome and have not hung up
    /// yet.
    notified: HashSet<String>,
    /// Senders that wake a waiting transfer when its consultation channel ends, keyed by that
    /// channel's id.
    end_waiters: HashMap<String, oneshot::Sender<()>>,
    /// Tracks callers who were transferred into a queue by a third party. The third party's phone
    /// called the queue first, on the caller's behalf. Maps that phone's channel id to the caller's
    /// channel id.
    connected: HashMap<String, String>,
    pub early_hang_ups: EarlyHangUps,
    pub channel_ends: ChannelEnds,
}

impl Transfers {
    /// Registers a phone's transfer to `destination`. Returns `false` for a duplicate: Asterisk
    /// reports each transfer twice, milliseconds apart, once for the ARI application and once for
    /// the phone.
    fn begin(
        &mut self,
        phone_channel: &str,
        destination: &str,
        consult_channel: Option<&String>,
    ) -> bool {
        let is_known = |pending: &PendingTransfer| match pending.stage {
            TransferStage::Requested => pending.to == destination,
            TransferStage::Rejected => false,
            TransferStage::ChannelEnded => true,
        };
        if self.pending.get(phone_channel).is_some_and(is_known) {
            return false;
        }
        self.pending.insert(
            phone_channel.to_owned(),
            PendingTransfer { to: destination.to_owned(), stage: TransferStage::Requested },
        );
        match consult_channel {
            Some(consult_channel) => drop(
                self.consult_channels.insert(phone_channel.to_owned(), consult_channel.clone()),
            ),
            // An earlier attended transfer was rejected.
            None => drop(self.consult_channels.remove(phone_channel)),
        }
        true
    }

    /// Returns the phone's consultation channel, if any, and defers notifying the phone of its
    /// transfer's outcome until that channel ends.
    fn defer_until_consultation_ends(&mut self, phone_channel: &str) -> Option<String> {
        let second = self.consult_channels.remove(phone_channel)?;
        self.to_notify.insert(second.clone(), phone_channel.to_owned());
        Some(second)
    }

    /// Handles the end of a consultation channel. If a transferring phone's success notification
    /// was waiting for this, returns that phone's channel id.
    fn on_consult_channel_ended(&mut self, consult_channel: &str) -> Option<String> {
        self.consult_channels.retain(|_, channel| channel != consult_channel);
        self.to_notify.remove(consult_channel)
    }

    /// Returns whether the channel will end by itself, because its phone has been or is about to be
    /// notified of a transfer's outcome.
    pub fn is_ending(&self, channel_id: &str) -> bool {
        self.notified.contains(channel_id) || self.to_notify.values().any(|by| by == channel_id)
    }

    /// Allows the phone to retry its transfer, or forgets the transfer if the phone's channel has
    /// ended.
    pub fn remove(&mut self, phone_channel: &str) {
        self.pending.retain(|line, pending| {
            line != phone_channel || pending.stage != TransferStage::ChannelEnded
        });
        if let Some(pending) = self.pending.get_mut(phone_channel) {
            pending.stage = TransferStage::Rejected;
        }
    }

    /// Records that a phone's channel is about to end, so that further reports of its transfer are
    /// ignored as duplicates.
    pub fn on_hang_up(&mut self, channel_id: &str) {
        if let Some(pending) = self.pending.get_mut(channel_id) {
            pending.stage = TransferStage::ChannelEnded;
        }
    }

    /// Clears the pending transfers after Asterisk was unreachable, since phones notified of a
    /// transfer's outcome may never hang up.
    pub fn on_asterisk_lost(&mut self) {
        self.pending.clear();
        self.notified.clear();
        self.end_waiters.clear();
        self.connected.clear();
    }

    /// Handles the end of a channel. Returns `true` if its phone had requested a transfer.
    fn on_channel_ended(&mut self, channel_id: &str) -> bool {
        self.on_hang_up(channel_id);
        self.consult_channels.remove(channel_id);
        self.to_notify.retain(|_, by| by != channel_id);
        self.notified.remove(channel_id);
        self.connected.retain(|_, caller| caller != channel_id);
        self.pending.contains_key(channel_id)
    }
}

impl Connector {
    /// Handles a phone's transfer to a queue, a colleague or an external number.
    pub(super) fn on_phone_transfer(&mut self, transfer: Transfer) {
        let Transfer { source_channel, to, consult_channel, .. } = &transfer;
        if is_customer_channel(source_channel)
            && self.transfers.begin(&source_channel.id, to, consult_channel.as_ref())
        {
            self.decide_transfer(transfer);
        }
    }

    /// Handles an attended transfer in which Asterisk replaces the phone's channel `channel_id`
    /// with `replacement`. The replacement leads to the other party of the phone's second call.
    /// Asterisk reports the transfer afterwards, if `replacement` still exists.
    ///
    /// If the phone had called a queue on another person's behalf, that person becomes the
    /// contact's caller. If the phone is an agent's, the agent's customer is transferred.
    pub(super) fn on_channel_replaced(&mut self, channel_id: &str, replacement: &Channel) {
        let call = self.call_for_channel(channel_id);
        if call.is_some_and(|call| call.has_customer_channel(channel_id))
            && !is_customer_channel(replacement)
        {
            self.transfers.connected.insert(channel_id.to_owned(), replacement.id.clone());
            return self
                .with_owner(channel_id, |call, _| call.replace_caller_channel(&replacement.id));
        }
        self.with_owner(channel_id, |call, channel_id| call.on_phone_transfer(channel_id));
        self.deliver_withheld_end(channel_id);
        self.timeline
            .schedule(Instant::now() + JOIN_TIMEOUT, Scheduled::HangUp(replacement.id.clone()));
    }

    /// Handles an attended transfer that Asterisk attempted itself, and submits it to the cluster.
    /// `is_done` is whether Asterisk succeeded. After a failure any of the channels may have ended,
    /// and only the cluster can still connect the customer to the transfer target.
    pub(super) fn on_native_transfer(&mut self, mut transfer: Transfer, is_done: bool) {
        tracing::debug!(
            line = transfer.source_channel.id,
            to = transfer.to,
            is_done,
            "Asterisk reported a transfer"
        );
        if let Some(second) = transfer.consult_channel.take() {
            // An agent called a queue for a customer. End that call, since the transfer goes to the
            // same queue.
            if let Some(line) = self.transfers.connected.remove(&second) {
                self.timeline.schedule(Instant::now() + JOIN_TIMEOUT, Scheduled::HangUp(line));
            }
            if !is_done {
                self.request(Request::hang_up(&second, NORMAL));
            }
        }
        self.decide_transfer(transfer);
    }

    fn decide_transfer(&mut self, transfer: Transfer) {
        let Transfer { source_channel: agent_channel, to, consulted, consult_channel } = transfer;
        let Some(conversation) = Conversation::of(&agent_channel) else { return };
        let Conversation { contact, token } = conversation.clone();
        // The phone may already have hung up, leaving its channel without an owner.
        let about = self.consultations.get(&contact).unwrap_or(&contact).clone();
        let call = Some(about).filter(|about| self.calls.contains_key(about));
        match &call {
            Some(call) => self.with_call(call, |call| call.on_phone_transfer(&agent_channel.id)),
            None => self.transfers.early_hang_ups.asks(conversation.clone(), Instant::now()),
        }
        self.deliver_withheld_end(&agent_channel.id);
        // The caller's site dials the number. If that is another site, its own dial plan validates
        // it.
        let is_asked = !self.context.config.queues.contains_key(&to) && is_keypad_number(&to);
        let line = call.as_ref().filter(|_| is_asked).and_then(|call| self.calls.get(call)?.line());
        let has_number = line.map(|line| {
            let request = Request::check_extension(&line, &agent_channel.dialplan.context, &to);
            self.query_exists(&line, request)
        });
        // The other site's connector ends the channel to the phone as soon as the cluster accepts.
        let far_second = consult_channel.as_ref().filter(|_| call.is_none());
        let is_over = far_second.map(|consult_channel| self.hang_up_consultation(consult_channel));
        let (client, agent_channel) = (self.cluster.client.clone(), agent_channel.id);
        let colleague = self.resolve_target(&to, consulted);
        self.spawn_request(async move {
            let outcome = |to: Option<String>, is_accepted: bool| {
                Some(BackgroundResult::Transfer(TransferOutcome { agent_channel, call, conversation, to, consult_channel, is_accepted }))
            };
            let colleague = colleague.await;
            let colleague = colleague
                .inspect_err(|error| tracing::warn!(%error, "transfer failed"));
            let Ok(colleague) = colleague else { return outcome(None, false) };
            let is_outside = colleague.is_none();
            if let Some(has_number) = has_number.filter(|_| is_outside)
                && !has_number.await
            {
                tracing::info!("transfer failed: the number is not in the dial plan");
                return outcome(None, false);
            }
            let number = Some(to.clone()).filter(|to| is_dialable(to)).map(Target::Number);
            let Some(target) = colleague.or(number) else {
                // The target is a local code known only to the dial plan.
                let is_accepted = is_keypad_number(&to);
                return outcome(Some(to), is_accepted);
            };
            if let Some(is_over) = is_over {
                is_over.await;
            }
            let target = Some(stored::TransferTarget { target: Some(target) });
            let command = work::Command::Transfer(work::Transfer { contact, token, to: target });
            let done = client.command(|channel| send_work_command(channel, command.clone())).await;
            let is_old = |error: &ClientError| matches!(error, ClientError::Refused { code, .. } if code == "needs-upgrade");
            if is_outside && done.as_ref().is_err_and(is_old) {
                return outcome(Some(to), true);
            }
            let done =
                done.inspect_err(|error| tracing::warn!(%error, "transfer failed"));
            outcome(None, done.is_ok())
        });
    }

    /// Hangs up a phone's consultation channel and waits for it to end.
    fn hang_up_consultation(
        &mut self,
        consult_channel: &str,
    ) -> impl Future<Output = ()> + Send + use<> {
        let (tells, receiver) = oneshot::channel();
        self.transfers.end_waiters.insert(consult_channel.to_owned(), tells);
        self.request(Request::hang_up(consult_channel, NORMAL));
        async move {
            // The transfer proceeds even if the end is never reported.
            let _ = timeout(CALL_END_TIMEOUT, receiver).await;
        }
    }

    /// Resolves the number dialled for a transfer to its target. The target is a queue, a flow or the
    /// agent who uses that extension at any site. Yields `None` if it is neither. In an attended
    /// transfer, `consulted` is the phone or trunk that the consultation call reached.
    pub(super) fn resolve_target(
        &mut self,
        dialled: &str,
        consulted: Option<String>,
    ) -> impl Future<Output = Result<Option<Target>, ClientError>> + Send + use<> {
        let config = &self.context.config;
        let flow = || config.flows.get(dialled).map(|flow| Target::Flow(flow.to_string()));
        let mapped = config.queues.get(dialled).cloned().map(Target::Queue).or_else(flow);
        let local_agent = self.agent_of(consulted.as_deref().unwrap_or(dialled));
        let is_here = mapped.is_none().then(|| self.query_exists(dialled, phone(dialled)));
        let (directory, shared) = (self.cluster.directory.clone(), self.context.clone());
        let dialled = dialled.to_owned();
        let is_new = !self.reconciliation.has_recovered() || self.reconciliation.is_first();
        let is_island = self.cluster.is_island();
        async move {
            let Some(is_here) = is_here else { return Ok(mapped) };
            let agent = if let Some(agent) = local_agent.await? {
                Some(agent)
            } else if consulted.is_none() && is_here.await {
                None // A local phone takes precedence, even without an agent.
            } else {
                // The shared endpoint of the automatic trunks names no site.
                let remote_agent = match consulted.filter(|it| it != crate::site_trunks::ENDPOINT) {
                    Some(trunk) => {
                        directory
                            .agent_of(&dialled, shared.config.phones.site_of_trunk(&trunk))
                            .await?
                    }
                    None => {
                        directory.remote_agent_at(&dialled, shared.config.site.as_str()).await?
                    }
                };
                if remote_agent.is_some() && is_island {
                    let last = "this site is partitioned from the phone's site".to_owned();
                    return Err(ClientError::NotYet { last });
                }
                remote_agent
            };
            if let Some(agent) = agent.as_deref().filter(|_| is_new) {
                // The cluster gives up on an agent whose session is lost, so wait for it to be
                // restored. Agents who have gone home never return.
                let back = async {
                    while !directory.is_logged_in(agent).await.unwrap_or(false) {
                        sleep(POLL_INTERVAL).await;
                    }
                };
                let _ = timeout(AGENT_RESTORE_TIMEOUT, back).await;
            }
            Ok(agent.map(Target::Agent))
        }
    }

    /// Applies the outcome of a phone's transfer. On success, hangs up the consultation channel and
    /// dials any external number that the cluster does not handle. On failure, the agent keeps the
    /// customer and may retry.
    pub(super) fn complete_transfer(&mut self, outcome: TransferOutcome) {
        let TransferOutcome { agent_channel, call, conversation, to, consult_channel, is_accepted } =
            outcome;
        // Only the hosting site can transfer a call externally.
        if !is_accepted || to.is_some() && call.is_none() {
            // The agent still has the customer, and may try again.
            self.timeline.schedule(
                Instant::now() + DUPLICATE_EVENT_WINDOW,
                Scheduled::AllowTransferRetry(agent_channel),
            );
            return match call {
                Some(call) => self.with_call(&call, |call| call.notify_transfer_outcome(false)),
                None => self.on_remote_transfer_rejected(&conversation),
            };
        }
        if let Some(consult_channel) = consult_channel {
            self.request(Request::hang_up(&consult_channel, NORMAL));
        }
        if let (Some(call), Some(number)) = (call, to) {
            self.with_call(&call, |call| call.transfer_external_untracked(&number));
        }
    }

    /// Notifies the phone that its transfer succeeded, so that it hangs up.
    pub(super) fn notify_transfer_success(&mut self, phone_channel: String) {
        match self.transfers.defer_until_consultation_ends(&phone_channel) {
            Some(second) => {
                self.request(Request::hang_up(&second, NORMAL));
                self.timeline.schedule(
                    Instant::now() + CALL_END_TIMEOUT,
                    Scheduled::SecondCallTimeout(second),
                );
            }
            None => self.send_transfer_success(phone_channel),
        }
    }

    /// Updates the pending transfers when an Asterisk channel ends. Resumes any transfer that was
    /// waiting for the channel to end. If a transfer was requested on the channel, schedules its
    /// removal.
    pub(super) fn on_transfer_channel_ended(&mut self, channel_id: &str) {
        self.on_consult_channel_ended(channel_id);
        if self.transfers.on_channel_ended(channel_id) {
            self.timeline.schedule(
                Instant::now() + DUPLICATE_EVENT_WINDOW,
                Scheduled::AllowTransferRetry(channel_id.to_owned()),
            );
        }
    }

    /// Continues a transfer after the consultation channel has ended or timed out.
    pub(super) fn on_consult_channel_ended(&mut self, consult_channel: &str) {
        if let Some(tells) = self.transfers.end_waiters.remove(consult_channel) {
            // The transfer may have stopped waiting.
            let _ = tells.send(());
        }
        if let Some(by) = self.transfers.on_consult_channel_ended(consult_channel) {
            self.send_transfer_success(by);
        }
    }

    fn send_transfer_success(&mut self, by: String) {
        self.request(Request::report_transfer(&by, true));
        self.transfers.notified.insert(by.clone());
        self.timeline.schedule(Instant::now() + HANG_UP_TIMEOUT, Scheduled::HangUp(by));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn phone_is_notified_after_consultation_channel_ends() {
        let (mut transfers, second) = (Transfers::default(), "asks".to_owned());
        assert!(transfers.begin("annas", "202", Some(&second)));
        assert!(
            !transfers.begin("annas", "202", Some(&second)),
            "a duplicate report changes nothing"
        );
        assert_eq!(transfers.defer_until_consultation_ends("annas"), Some(second));
        assert_eq!(transfers.on_consult_channel_ended("asks").as_deref(), Some("annas"));
        assert_eq!(transfers.on_consult_channel_ended("asks"), None);
    }

    #[test]
    fn transfer_reported_again_on_hang_up_is_ignored() {
        let mut transfers = Transfers::default();
        assert!(transfers.begin("annas", "299", None));
        // The transfer was rejected, and the agent may retry.
        transfers.remove("annas");
        assert!(transfers.begin("annas", "299", None));
        transfers.remove("annas");
        transfers.on_hang_up("annas");
        assert!(!transfers.begin("annas", "299", None));
        assert!(transfers.on_channel_ended("annas"));
        transfers.remove("annas");
        assert!(!transfers.on_channel_ended("annas"), "no trace remains in the state");
    }

    #[test]
    fn replacement_caller_is_tracked_until_hang_up() {
        let mut transfers = Transfers::default();
        transfers.connected.insert("viras".to_owned(), "olehs".to_owned());
        transfers.on_channel_ended("viras");
        assert_eq!(transfers.connected.get("viras").map(String::as_str), Some("olehs"));
        transfers.on_channel_ended("olehs");
        assert!(transfers.connected.is_empty());
    }

    #[test]
    fn notified_phone_is_dropped_after_losing_asterisk() {
        let mut transfers = Transfers::default();
        transfers.notified.insert("annas".to_owned());
        assert!(transfers.is_ending("annas"));
        transfers.on_asterisk_lost();
        assert!(!transfers.is_ending("annas"));
    }

    #[test]
    fn already_ended_consultation_is_not_awaited() {
        let (mut transfers, second) = (Transfers::default(), "asks".to_owned());
        transfers.begin("annas", "202", Some(&second));
        assert_eq!(transfers.on_consult_channel_ended("asks"), None, "the cluster has not decided");
        assert_eq!(transfers.defer_until_consultation_ends("annas"), None);
        // The phone has hung up both calls.
        transfers.begin("borys", "201", Some(&second));
        transfers.defer_until_consultation_ends("borys");
        transfers.on_channel_ended("borys");
        assert_eq!(transfers.on_consult_channel_ended("asks"), None);
    }
}
