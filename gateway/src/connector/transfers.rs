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
//! the join fails ([`super::line_ends`]). Without a connector the join always fails, and the next
//! connector completes the transfer ([`super::asked_first`]).

use std::collections::{HashMap, HashSet};
use std::time::Duration;

use client::ClientError;
use proto::stored::v1 as stored;
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::work_command as work;
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep, timeout};

use super::early_hang_ups::EarlyHangUps;
use super::errands::{Done, send};
use super::far::Talk;
use super::line_ends::ChannelEnds;
use super::{Connector, Due};
use crate::ari::cause::NORMAL;
use crate::ari::{Channel, Request, Transfer, is_customers, phone};
use crate::numbers::{is_dialable, is_number};

/// Asterisk reports each transfer twice within this time.
const DUPLICATE_EVENT_WINDOW: Duration = Duration::from_millis(500);
/// Time allowed for a phone to hang up and for Asterisk to end a call.
const CALL_END_TIMEOUT: Duration = Duration::from_secs(2);
/// Time allowed for a phone to hang up after being notified.
pub(super) const HANG_UP_TIMEOUT: Duration = Duration::from_millis(500);
/// Time allowed for phone-only agents to be restored after the connector starts, and the polling
/// interval. Shorter than the transfer timeout.
const AGENT_RESTORE_TIMEOUT: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// Time allowed for Asterisk to join a phone's two channels.
const JOIN_TIMEOUT: Duration = Duration::from_millis(500);

/// The outcome of a phone's transfer.
pub(super) struct PassedOn {
    /// The agent's channel.
    by: String,
    /// The call's contact, or `None` if another site hosts the call.
    call: Option<String>,
    /// The conversation.
    talk: Talk,
    /// An external number that the cluster does not handle, or `None` if the cluster knows the
    /// target.
    to: Option<String>,
    /// The phone's consultation channel.
    second: Option<String>,
    /// Whether the cluster accepted the transfer.
    is_done: bool,
}

/// A transfer requested by a phone.
#[derive(Debug)]
struct PendingTransfer {
    to: String,
    stage: TransferStage,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TransferStage {
    /// Not rejected, or rejected only a moment ago.
    Asked,
    /// Rejected; the phone may request the same transfer again.
    Refused,
    /// The channel has ended. Asterisk then reports again any transfer whose phone was not
    /// notified.
    ChannelEnded,
}

/// The transfers in progress.
#[derive(Debug, Default)]
pub(super) struct Transfers {
    /// Transfers by the phone's channel, for deduplicating repeated reports.
    begun: HashMap<String, PendingTransfer>,
    /// The phone's consultation channel, by the channel being transferred.
    seconds: HashMap<String, String>,
    /// The phone channel to notify once a consultation channel has ended, by consultation channel.
    untold: HashMap<String, String>,
    /// Channels of phones that were notified and have not hung up yet.
    told: HashSet<String>,
    /// Consultation channels whose end a transfer is waiting for.
    ends: HashMap<String, oneshot::Sender<()>>,
    /// The channels of callers on whose behalf a phone called a queue, by that phone's channel.
    connected: HashMap<String, String>,
    pub early_hang_ups: EarlyHangUps,
    pub line_ends: ChannelEnds,
}

impl Transfers {
    /// Registers a transfer. Returns `false` for a duplicate: Asterisk reports each one for the
    /// application and for the phone, milliseconds apart.
    fn begin(&mut self, by: &str, to: &str, second: Option<&String>) -> bool {
        let is_known = |begun: &PendingTransfer| match begun.stage {
            TransferStage::Asked => begun.to == to,
            TransferStage::Refused => false,
            TransferStage::ChannelEnded => true,
        };
        if self.begun.get(by).is_some_and(is_known) {
            return false;
        }
        self.begun.insert(
            by.to_owned(),
            PendingTransfer { to: to.to_owned(), stage: TransferStage::Asked },
        );
        match second {
            Some(second) => drop(self.seconds.insert(by.to_owned(), second.clone())),
            // An earlier attended transfer was rejected.
            None => drop(self.seconds.remove(by)),
        }
        true
    }

    /// Returns the phone's consultation channel, if any, and defers notifying the phone until it
    /// ends.
    fn defer_until_consultation_ends(&mut self, by: &str) -> Option<String> {
        let second = self.seconds.remove(by)?;
        self.untold.insert(second.clone(), by.to_owned());
        Some(second)
    }

    /// Handles the end of a consultation channel, and returns the phone channel that was waiting
    /// for it.
    fn second_is_over(&mut self, second: &str) -> Option<String> {
        self.seconds.retain(|_, known| known != second);
        self.untold.remove(second)
    }

    /// Returns whether the channel will end by itself, because its phone has been or is about to be
    /// notified.
    pub fn has(&self, line: &str) -> bool {
        self.told.contains(line) || self.untold.values().any(|by| by == line)
    }

    /// Allows the phone to retry the transfer, or discards the entry if its channel has ended.
    pub fn forget(&mut self, by: &str) {
        self.begun.retain(|line, begun| line != by || begun.stage != TransferStage::ChannelEnded);
        if let Some(begun) = self.begun.get_mut(by) {
            begun.stage = TransferStage::Refused;
        }
    }

    /// Records that a phone's channel is about to end.
    pub fn hangs_up(&mut self, line: &str) {
        if let Some(begun) = self.begun.get_mut(line) {
            begun.stage = TransferStage::ChannelEnded;
        }
    }

    /// Resets the state after Asterisk was unreachable, since notified phones may never hang up.
    pub fn lost_touch(&mut self) {
        self.begun.clear();
        self.told.clear();
        self.ends.clear();
        self.connected.clear();
    }

    /// Handles the end of a channel. Returns `true` if its phone had requested a transfer.
    fn is_gone(&mut self, line: &str) -> bool {
        self.hangs_up(line);
        self.seconds.remove(line);
        self.untold.retain(|_, by| by != line);
        self.told.remove(line);
        self.connected.retain(|_, caller| caller != line);
        self.begun.contains_key(line)
    }
}

impl Connector {
    /// Handles a phone's transfer to a queue, a colleague or an external number.
    pub(super) fn pass_on(&mut self, transfer: Transfer) {
        let Transfer { by, to, second, .. } = &transfer;
        if is_customers(by) && self.transfers.begin(&by.id, to, second.as_ref()) {
            self.decide_transfer(transfer);
        }
    }

    /// Handles Asterisk replacing a phone's channel with `by`, which leads to the peer of the
    /// phone's second channel. Asterisk reports the transfer afterwards, if `by` still exists.
    ///
    /// If the phone called a queue on another person's behalf, that person becomes the caller. An
    /// agent's customer is transferred instead.
    pub(super) fn is_replaced(&mut self, line: &str, by: &Channel) {
        let call = self.call_for_channel(line);
        if call.is_some_and(|call| call.has_line(line)) && !is_customers(by) {
            self.transfers.connected.insert(line.to_owned(), by.id.clone());
            return self.with_owner(line, |call, _| call.replace_caller_channel(&by.id));
        }
        self.with_owner(line, |call, line| call.on_phone_transfer(line));
        self.deliver_withheld_end(line);
        self.timeline.note(Instant::now() + JOIN_TIMEOUT, Due::HangUp(by.id.clone()));
    }

    /// Handles a transfer that Asterisk performed, or failed to perform, itself. After a failure
    /// any of the channels may have ended, and only the cluster can still connect customer and
    /// colleague.
    pub(super) fn on_native_transfer(&mut self, mut transfer: Transfer, is_done: bool) {
        tracing::debug!(
            line = transfer.by.id,
            to = transfer.to,
            is_done,
            "Asterisk reported a transfer"
        );
        if let Some(second) = transfer.second.take() {
            // An agent called a queue for a customer. End that call, since the transfer goes to the
            // same queue.
            if let Some(line) = self.transfers.connected.remove(&second) {
                self.timeline.note(Instant::now() + JOIN_TIMEOUT, Due::HangUp(line));
            }
            if !is_done {
                self.ask(Request::hang_up(&second, NORMAL));
            }
        }
        self.decide_transfer(transfer);
    }

    fn decide_transfer(&mut self, transfer: Transfer) {
        let Transfer { by, to, asked, second } = transfer;
        let Some(talk) = Talk::of(&by) else { return };
        let Talk { contact, token } = talk.clone();
        // The phone may already have hung up, leaving its channel without an owner.
        let about = self.questions.get(&contact).unwrap_or(&contact).clone();
        let call = Some(about).filter(|about| self.calls.contains_key(about));
        match &call {
            Some(call) => self.with_call(call, |call| call.on_phone_transfer(&by.id)),
            None => self.transfers.early_hang_ups.asks(talk.clone(), Instant::now()),
        }
        self.deliver_withheld_end(&by.id);
        // The caller's site dials the number. If that is another site, its own dial plan validates
        // it.
        let is_asked = !self.shared.config.queues.contains_key(&to) && is_number(&to);
        let line = call.as_ref().filter(|_| is_asked).and_then(|call| self.calls.get(call)?.line());
        let has_number = line.map(|line| {
            let asks = Request::extension(&line, &by.dialplan.context, &to);
            self.query_exists(&line, asks)
        });
        // The other site's connector ends the channel to the phone as soon as the cluster accepts.
        let far_second = second.as_ref().filter(|_| call.is_none());
        let is_over = far_second.map(|second| self.hang_up_consultation(second));
        let (client, by) = (self.cluster.client.clone(), by.id);
        let colleague = self.colleague(&to, asked);
        self.spawn_request(async move {
            let passed_on = |to: Option<String>, is_done: bool| {
                Some(Done::Transfer(PassedOn { by, call, talk, to, second, is_done }))
            };
            let colleague = colleague.await;
            let colleague = colleague
                .inspect_err(|error| tracing::warn!(%error, "transfer failed"));
            let Ok(colleague) = colleague else { return passed_on(None, false) };
            let is_outside = colleague.is_none();
            if let Some(has_number) = has_number.filter(|_| is_outside)
                && !has_number.await
            {
                tracing::info!("transfer failed: the number is not in the dial plan");
                return passed_on(None, false);
            }
            let number = Some(to.clone()).filter(|to| is_dialable(to)).map(Target::Number);
            let Some(target) = colleague.or(number) else {
                // The target is a local code known only to the dial plan.
                let is_done = is_number(&to);
                return passed_on(Some(to), is_done);
            };
            if let Some(is_over) = is_over {
                is_over.await;
            }
            let target = Some(stored::TransferTarget { target: Some(target) });
            let command = work::Command::Transfer(work::Transfer { contact, token, to: target });
            let done = client.command(|channel| send(channel, command.clone())).await;
            let is_old = |error: &ClientError| matches!(error, ClientError::Refused { code, .. } if code == "needs-upgrade");
            if is_outside && done.as_ref().is_err_and(is_old) {
                return passed_on(Some(to), true);
            }
            let done =
                done.inspect_err(|error| tracing::warn!(%error, "transfer failed"));
            passed_on(None, done.is_ok())
        });
    }

    /// Hangs up a phone's consultation channel and waits for it to end.
    fn hang_up_consultation(&mut self, second: &str) -> impl Future<Output = ()> + Send + use<> {
        let (tells, told) = oneshot::channel();
        self.transfers.ends.insert(second.to_owned(), tells);
        self.ask(Request::hang_up(second, NORMAL));
        async move {
            // The transfer proceeds even if the end is never reported.
            let _ = timeout(CALL_END_TIMEOUT, told).await;
        }
    }

    /// Resolves a dialled number to a queue, or to the agent at that phone at any site. `asked` is
    /// the consulted endpoint.
    pub(super) fn colleague(
        &mut self,
        dialled: &str,
        asked: Option<String>,
    ) -> impl Future<Output = Result<Option<Target>, ClientError>> + Send + use<> {
        let queue = self.shared.config.queues.get(dialled).cloned();
        let here = self.agent_of(asked.as_deref().unwrap_or(dialled));
        let is_here = queue.is_none().then(|| self.query_exists(dialled, phone(dialled)));
        let (directory, shared) = (self.cluster.directory.clone(), self.shared.clone());
        let dialled = dialled.to_owned();
        let is_new = !self.reconciliation.is_known() || self.reconciliation.is_first();
        let is_island = self.cluster.is_island();
        async move {
            let Some(is_here) = is_here else { return Ok(queue.map(Target::Queue)) };
            let agent = if let Some(agent) = here.await? {
                Some(agent)
            } else if asked.is_none() && is_here.await {
                None // A local phone takes precedence, even without an agent.
            } else {
                let there = match asked {
                    Some(trunk) => {
                        directory.agent_of(&dialled, shared.config.phones.city(&trunk)).await?
                    }
                    None => {
                        directory.remote_agent_at(&dialled, shared.config.site.as_str()).await?
                    }
                };
                if there.is_some() && is_island {
                    let last = "this site is partitioned from the phone's site".to_owned();
                    return Err(ClientError::NotYet { last });
                }
                there
            };
            if let Some(agent) = agent.as_deref().filter(|_| is_new) {
                // The cluster gives up on an agent whose session is lost, so wait for it to be
                // restored. Agents who have gone home never return.
                let back = async {
                    while !directory.is_at_work(agent).await.unwrap_or(false) {
                        sleep(POLL_INTERVAL).await;
                    }
                };
                let _ = timeout(AGENT_RESTORE_TIMEOUT, back).await;
            }
            Ok(agent.map(Target::Agent))
        }
    }

    /// Completes a transfer once the cluster has decided, or if it concerns only this site.
    pub(super) fn passed_on(&mut self, passed_on: PassedOn) {
        let PassedOn { by, call, talk, to, second, is_done } = passed_on;
        // Only the hosting site can transfer a call externally.
        if !is_done || to.is_some() && call.is_none() {
            // The agent still has the customer, and may try again.
            self.timeline
                .note(Instant::now() + DUPLICATE_EVENT_WINDOW, Due::AllowTransferRetry(by));
            return match call {
                Some(call) => self.with_call(&call, |call| call.notify_transfer_outcome(false)),
                None => self.on_remote_transfer_rejected(&talk),
            };
        }
        if let Some(second) = second {
            self.ask(Request::hang_up(&second, NORMAL));
        }
        if let (Some(call), Some(number)) = (call, to) {
            self.with_call(&call, |call| call.transfer_external_untracked(&number));
        }
    }

    /// Notifies the phone that its transfer succeeded, so that it hangs up.
    pub(super) fn notify_transfer_success(&mut self, by: String) {
        match self.transfers.defer_until_consultation_ends(&by) {
            Some(second) => {
                self.ask(Request::hang_up(&second, NORMAL));
                self.timeline
                    .note(Instant::now() + CALL_END_TIMEOUT, Due::SecondCallTimeout(second));
            }
            None => self.send_transfer_success(by),
        }
    }

    /// Handles the end of a channel that may be involved in a transfer.
    pub(super) fn on_transfer_channel_ended(&mut self, line: &str) {
        self.second_is_over(line);
        if self.transfers.is_gone(line) {
            self.timeline.note(
                Instant::now() + DUPLICATE_EVENT_WINDOW,
                Due::AllowTransferRetry(line.to_owned()),
            );
        }
    }

    /// Continues a transfer after the consultation channel has ended or timed out.
    pub(super) fn second_is_over(&mut self, second: &str) {
        if let Some(tells) = self.transfers.ends.remove(second) {
            // The transfer may have stopped waiting.
            let _ = tells.send(());
        }
        if let Some(by) = self.transfers.second_is_over(second) {
            self.send_transfer_success(by);
        }
    }

    fn send_transfer_success(&mut self, by: String) {
        self.ask(Request::transferred(&by, true));
        self.transfers.told.insert(by.clone());
        self.timeline.note(Instant::now() + HANG_UP_TIMEOUT, Due::HangUp(by));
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
        assert_eq!(transfers.second_is_over("asks").as_deref(), Some("annas"));
        assert_eq!(transfers.second_is_over("asks"), None);
    }

    #[test]
    fn transfer_reported_again_on_hang_up_is_ignored() {
        let mut transfers = Transfers::default();
        assert!(transfers.begin("annas", "299", None));
        // The transfer was rejected, and the agent may retry.
        transfers.forget("annas");
        assert!(transfers.begin("annas", "299", None));
        transfers.forget("annas");
        transfers.hangs_up("annas");
        assert!(!transfers.begin("annas", "299", None));
        assert!(transfers.is_gone("annas"));
        transfers.forget("annas");
        assert!(!transfers.is_gone("annas"), "no trace remains in the state");
    }

    #[test]
    fn replacement_caller_is_tracked_until_hang_up() {
        let mut transfers = Transfers::default();
        transfers.connected.insert("viras".to_owned(), "olehs".to_owned());
        transfers.is_gone("viras");
        assert_eq!(transfers.connected.get("viras").map(String::as_str), Some("olehs"));
        transfers.is_gone("olehs");
        assert!(transfers.connected.is_empty());
    }

    #[test]
    fn notified_phone_is_dropped_after_losing_asterisk() {
        let mut transfers = Transfers::default();
        transfers.told.insert("annas".to_owned());
        assert!(transfers.has("annas"));
        transfers.lost_touch();
        assert!(!transfers.has("annas"));
    }

    #[test]
    fn already_ended_consultation_is_not_awaited() {
        let (mut transfers, second) = (Transfers::default(), "asks".to_owned());
        transfers.begin("annas", "202", Some(&second));
        assert_eq!(transfers.second_is_over("asks"), None, "the cluster has not decided");
        assert_eq!(transfers.defer_until_consultation_ends("annas"), None);
        // The phone has hung up both calls.
        transfers.begin("borys", "201", Some(&second));
        transfers.defer_until_consultation_ends("borys");
        transfers.is_gone("borys");
        assert_eq!(transfers.second_is_over("asks"), None);
    }
}
