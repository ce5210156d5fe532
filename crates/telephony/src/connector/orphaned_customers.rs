//! Recovers customers whose agent's channel ended while no connector was running.
//!
//! Usually the agent hung up and the conversation is over. But the agent may have consulted a
//! colleague, and the phone may have asked Asterisk for an attended transfer
//! ([`super::transfers`]). To complete it, Asterisk puts a channel of its own into the application
//! after half a second. Without a connector this fails (`stasis_app_exec` in `res/res_stasis.c`),
//! and both of the phone's channels are hung up.
//!
//! Asterisk does not remember whom the agent called. While the phone has a second call, its target
//! is therefore stored in a variable on the customer's channel, so that the next connector can
//! complete the transfer.

use std::collections::HashSet;

use client::ClientError;
use proto::api::v1::ContactStatus;
use proto::stored::v1::transfer_target::Target;

use super::Connector;
use super::background_requests::BackgroundResult;
use crate::ari::{Channel, Request, is_customer_channel, phone_of};
use crate::call::{Call, Inventory};
use crate::cluster::reads::READ_RETRY_DELAY;

/// The name of the channel variable that records an agent's second call, such as a consultation. It
/// is set on the customer's channel.
///
/// The value `7,202,borys` means that the agent with offer token 7 dialled 202, and the phone
/// `borys` answered. The last two fields are empty if the second call was inbound.
const SECOND_CALL_VARIABLE: &str = "QC_ASKED";
/// The Asterisk channel variable that holds the name of the channel that answered a dialled call.
const DIALLED_PEER_VARIABLE: &str = "DIALEDPEERNAME";
/// The dial plan application name that Asterisk shows on the channel of a phone that is receiving a
/// call, rather than placing one.
const DIALLED_APPLICATION: &str = "AppDial";

/// A second call on an agent's phone, besides the one with the customer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SecondCall {
    /// The number that the agent dialled for the second call, or empty if that call was inbound.
    to: String,
    /// The phone or trunk that answered the agent's second call, if known.
    answered_by: Option<String>,
}

impl SecondCall {
    /// Parses `saved`, the channel variable that records an agent's second call, such as a
    /// consultation. Returns `None` if it records no call for the offer `token`.
    fn parse(saved: &str, token: u64) -> Option<Self> {
        let (of, call) = saved.split_once(',')?;
        let (to, answered_by) = call.split_once(',').filter(|_| of == token.to_string())?;
        let answered_by =
            Some(answered_by.to_owned()).filter(|answered_by| !answered_by.is_empty());
        Some(Self { to: to.to_owned(), answered_by })
    }
}

/// What to do with a customer after the connector missed the end of the agent's channel.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum OrphanAction {
    /// Do not transfer or requeue the customer: the conversation is over, or the agent's phone has
    /// yet to ring.
    End,
    /// Return the customer to the queue with this id. The customer was on hold when the agent's
    /// channel ended.
    Requeue(String),
    /// Complete the attended transfer that the agent had started. Holds the agent's call to the
    /// transfer target, and a fallback queue id. The queue is used if the target cannot be
    /// identified.
    Transfer(SecondCall, String),
    /// Repeat the lookup, because the contact's state is unknown.
    Retry,
}

impl OrphanAction {
    fn new(
        live: Result<Option<ContactStatus>, ClientError>,
        token: u64,
        saved: Option<&str>,
    ) -> Self {
        let Ok(live) = live else { return Self::Retry };
        let has_customer = |live: &ContactStatus| {
            let is_live = matches!(live.stage.as_str(), "connected" | "held");
            is_live && live.with.as_ref().is_some_and(|with| with.token == token)
        };
        let Some(live) = live.filter(has_customer) else { return Self::End };
        match saved.and_then(|saved| SecondCall::parse(saved, token)) {
            Some(second) => Self::Transfer(second, live.queue),
            None if live.stage == "held" => Self::Requeue(live.queue),
            None => Self::End,
        }
    }
}

impl Connector {
    /// Returns the customer call that an agent is handling, given the channel of the agent's second
    /// call (such as a consultation). Returns `None` if `phone_channel` is not such a second call.
    fn primary_call_for(&self, phone_channel: &Channel) -> Option<&Call> {
        let phone = phone_channel.phone().filter(|_| !is_customer_channel(phone_channel))?;
        let is_at = |call: &&Call| {
            call.agent_phone() == Some(phone) && !call.owns_channel(&phone_channel.id)
        };
        self.calls.values().find(is_at)
    }

    /// Records an agent's answered second call, such as a consultation, in a variable on the
    /// customer's channel. Does nothing if the agent has no customer.
    pub(super) fn record_second_call(&mut self, phone_channel: &Channel) {
        let Some(call) = self.primary_call_for(phone_channel) else { return };
        let (Some(customer), Some((agent, token))) = (call.line(), call.agent()) else { return };
        // After a restart, a trunk to another site is indistinguishable from a phone.
        let (agent, there) =
            (agent.to_owned(), self.agent_of(phone_channel.phone().unwrap_or_default()));
        let was_called = phone_channel.dialplan.app_name == DIALLED_APPLICATION;
        let to = if was_called { String::new() } else { phone_channel.dialplan.exten.clone() };
        let answered_by = self.read_variable(
            &phone_channel.id,
            Request::get_variable(&phone_channel.id, DIALLED_PEER_VARIABLE),
        );
        let phone_channel = phone_channel.id.clone();
        self.spawn_request(async move {
            match there.await {
                Ok(found) if found.as_ref() != Some(&agent) => return None,
                Ok(_) => {}
                // The call may be another agent's, on a shared trunk. A held customer is requeued
                // even without this record.
                Err(error) => {
                    tracing::warn!(agent, ?error, "failed to attribute an agent's second call");
                    return None;
                }
            }
            let answered_by = answered_by.await.unwrap_or_default();
            let saved = format!("{token},{to},{}", phone_of(&answered_by).unwrap_or_default());
            Some(BackgroundResult::SecondCall { line: phone_channel, customer, saved })
        });
    }

    /// Writes the details of an agent's second call (`saved`) to a variable on the `customer`
    /// channel. `channel_id` is the second call's channel. Does nothing if that call has ended.
    pub(super) fn store_second_call_target(
        &mut self,
        channel_id: &str,
        customer: &str,
        saved: &str,
    ) {
        if self.phones.other_calls.has_channel(channel_id) || self.owners.get(channel_id).is_some()
        {
            self.request(Request::set_variable(customer, SECOND_CALL_VARIABLE, saved));
        }
    }

    /// Clears the record of an agent's second call, such as a consultation, from the customer's
    /// channel. Called when the second call ends, since the agent may then return to the customer.
    pub(super) fn clear_second_call(&mut self, phone_channel: &Channel) {
        if let Some(customer) = self.primary_call_for(phone_channel).and_then(Call::line) {
            self.request(Request::set_variable(&customer, SECOND_CALL_VARIABLE, ""));
        }
    }

    /// Clears stale records of agents' second calls, such as consultations, from customers' channel
    /// variables. A record is stale if Asterisk's channel list (`inventory`) shows that the second
    /// call has ended.
    pub(super) fn clear_ended_second_calls(&mut self, inventory: &Inventory) {
        let others = inventory.channels.values().filter(|line| !is_customer_channel(line));
        let phones: HashSet<&str> = others.filter_map(Channel::phone).collect();
        let has_one = |call: &&Call| call.agent_phone().is_some_and(|at| !phones.contains(at));
        let customers: Vec<_> =
            self.calls.values().filter(has_one).filter_map(Call::line).collect();
        for customer in customers {
            self.request(Request::set_variable(&customer, SECOND_CALL_VARIABLE, ""));
        }
    }

    /// Decides in the background whether to end, requeue or transfer the call of `contact`. Used
    /// when the assigned agent has no channel on this Asterisk. `token` identifies the agent's
    /// offer.
    pub(super) fn look_up_agentless_handling(&mut self, contact: &str, token: u64) {
        let line = self.calls.get(contact).and_then(Call::line);
        let saved = line.map(|line| {
            self.read_variable(&line, Request::get_variable(&line, SECOND_CALL_VARIABLE))
        });
        let contact = contact.to_owned();
        self.spawn_lookup(|directory| async move {
            let live = directory.contact(&contact, true).await;
            if let Err(error) = &live {
                tracing::warn!(contact, %error, "failed to look up a call without an agent; will retry");
                tokio::time::sleep(READ_RETRY_DELAY).await;
            }
            let saved = match saved {
                Some(saved) => saved.await,
                None => None,
            };
            let action = OrphanAction::new(live, token, saved.as_deref());
            Some(BackgroundResult::Orphan { contact, token, action })
        });
    }

    pub(super) fn recover_orphan(
        &mut self,
        contact: String,
        token: u64,
        orphan_action: OrphanAction,
    ) {
        let to = match orphan_action {
            OrphanAction::End => None,
            OrphanAction::Retry => {
                if self.calls.get(&contact).and_then(Call::line).is_some() {
                    self.look_up_agentless_handling(&contact, token);
                }
                return;
            }
            OrphanAction::Requeue(queue) => Some(Target::Queue(queue)),
            OrphanAction::Transfer(SecondCall { to, answered_by }, queue) => {
                let found = self.resolve_target(&to, answered_by);
                return self.spawn_request(async move {
                    // Fall back to the queue rather than risk an unintended external transfer.
                    let to = found.await.ok().flatten().or(Some(Target::Queue(queue)));
                    Some(BackgroundResult::TransferTarget { contact, token, to })
                });
            }
        };
        self.with_call(&contact, |call| call.on_agentless_customer(token, to));
    }
}

#[cfg(test)]
mod tests {
    use proto::stored::v1 as stored;

    use super::*;

    #[test]
    fn customer_without_agent_is_transferred_or_requeued() {
        let orphan_action = |stage: &str, token: u64, saved: Option<&str>| {
            let with = Some(stored::Engagement { token: 7, ..Default::default() });
            let (queue, stage) = ("sales".into(), stage.into());
            OrphanAction::new(
                Ok(Some(ContactStatus { queue, stage, with, ..Default::default() })),
                token,
                saved,
            )
        };
        assert_eq!(orphan_action("connected", 7, None), OrphanAction::End, "the agent has hung up");
        assert_eq!(orphan_action("held", 7, Some("")), OrphanAction::Requeue("sales".into()));
        let second = |to: &str, answered_by: Option<&str>| {
            let second = SecondCall { to: to.into(), answered_by: answered_by.map(str::to_owned) };
            OrphanAction::Transfer(second, "sales".into())
        };
        assert_eq!(
            orphan_action("connected", 7, Some("7,202,borys")),
            second("202", Some("borys"))
        );
        assert_eq!(orphan_action("held", 7, Some("7,600,")), second("600", None));
        assert_eq!(
            orphan_action("connected", 7, Some("6,202,borys")),
            OrphanAction::End,
            "it was an earlier agent who hung up"
        );
        assert_eq!(
            orphan_action("held", 6, None),
            OrphanAction::End,
            "another agent has the customer"
        );
        assert_eq!(
            orphan_action("offered", 7, None),
            OrphanAction::End,
            "the phone has not rung yet"
        );
        assert_eq!(OrphanAction::new(Ok(None), 7, None), OrphanAction::End);
    }

    #[test]
    fn failed_lookup_is_not_a_hang_up() {
        let failed = Err(ClientError::Unknown { last: String::new() });
        assert_eq!(OrphanAction::new(failed, 7, None), OrphanAction::Retry);
    }
}
