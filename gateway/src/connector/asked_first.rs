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

use proto::api::v1::ContactStatus;
use proto::stored::v1::transfer_target::Target;

use super::Connector;
use super::errands::Done;
use crate::ari::{Channel, Request, is_customers, phone_of};
use crate::call::{Call, Inventory};

/// The variable on the customer's channel. `7,202,borys` means that the agent of offer 7 dialled
/// 202 and the phone `borys` answered. The last two fields are empty if the second call was
/// inbound.
const SECOND_CALL_VARIABLE: &str = "QC_ASKED";
/// The Asterisk variable that holds the peer of a dialled call.
const DIALLED_PEER_VARIABLE: &str = "DIALEDPEERNAME";
/// The application that Asterisk shows on a called phone's channel.
const CALLED: &str = "AppDial";

/// A second call on an agent's phone, besides the one with the customer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SecondCall {
    /// The dialled number.
    to: String,
    /// The phone or trunk that answered.
    asked: Option<String>,
}

impl SecondCall {
    /// Parses the variable. Returns `None` if the agent of this offer had no second call.
    fn read(noted: &str, token: u64) -> Option<Self> {
        let (of, call) = noted.split_once(',')?;
        let (to, asked) = call.split_once(',').filter(|_| of == token.to_string())?;
        let asked = Some(asked.to_owned()).filter(|asked| !asked.is_empty());
        Some(Self { to: to.to_owned(), asked })
    }
}

/// What to do with a customer whose agent's channel ended unobserved.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Alone {
    /// The conversation is over, or the phone has yet to ring.
    Over,
    /// The customer was on hold, and returns to this queue.
    Waits(String),
    /// The agent was transferring the customer. The queue is the fallback.
    PassedOn(SecondCall, String),
}

impl Alone {
    fn new(live: Option<ContactStatus>, token: u64, noted: Option<&str>) -> Self {
        let has_customer = |live: &ContactStatus| {
            let is_live = matches!(live.stage.as_str(), "connected" | "held");
            is_live && live.with.as_ref().is_some_and(|with| with.token == token)
        };
        let Some(live) = live.filter(has_customer) else { return Self::Over };
        match noted.and_then(|noted| SecondCall::read(noted, token)) {
            Some(second) => Self::PassedOn(second, live.queue),
            None if live.stage == "held" => Self::Waits(live.queue),
            None => Self::Over,
        }
    }
}

impl Connector {
    /// Returns the customer's call if `line` is a second call on its agent's phone.
    fn primary_call_for(&self, line: &Channel) -> Option<&Call> {
        let phone = line.phone().filter(|_| !is_customers(line))?;
        let is_at =
            |call: &&Call| call.agents_phone() == Some(phone) && !call.owns_channel(&line.id);
        self.calls.values().find(is_at)
    }

    /// Records a phone's answered second call, if its agent has a customer.
    pub(super) fn record_second_call(&mut self, line: &Channel) {
        let Some(call) = self.primary_call_for(line) else { return };
        let (Some(customer), Some((agent, token))) = (call.line(), call.agent()) else { return };
        // After a restart, a trunk to another site is indistinguishable from a phone.
        let (agent, there) = (agent.to_owned(), self.agent_of(line.phone().unwrap_or_default()));
        let was_called = line.dialplan.app_name == CALLED;
        let to = if was_called { String::new() } else { line.dialplan.exten.clone() };
        let asked = self.ask_for(&line.id, Request::variable(&line.id, DIALLED_PEER_VARIABLE));
        let line = line.id.clone();
        self.spawn_request(async move {
            if there.await.ok().flatten() != Some(agent) {
                return None;
            }
            let asked = asked.await.unwrap_or_default();
            let noted = format!("{token},{to},{}", phone_of(&asked).unwrap_or_default());
            Some(Done::Second { line, customer, noted })
        });
    }

    /// Stores the second call's target once it is known, unless that call has already ended.
    pub(super) fn store_second_call_target(&mut self, line: &str, customer: &str, noted: &str) {
        if self.phones.elsewhere.has_line(line) || self.owners.get(line).is_some() {
            self.ask(Request::set(customer, SECOND_CALL_VARIABLE, noted));
        }
    }

    /// Clears the stored second call when its channel ends, since the agent may return to the
    /// customer.
    pub(super) fn clear_second_call(&mut self, line: &Channel) {
        if let Some(customer) = self.primary_call_for(line).and_then(Call::line) {
            self.ask(Request::set(&customer, SECOND_CALL_VARIABLE, ""));
        }
    }

    /// Clears the stored second calls that ended unobserved.
    pub(super) fn clear_ended_second_calls(&mut self, there: &Inventory) {
        let others = there.channels.values().filter(|line| !is_customers(line));
        let phones: HashSet<&str> = others.filter_map(Channel::phone).collect();
        let has_one = |call: &&Call| call.agents_phone().is_some_and(|at| !phones.contains(at));
        let customers: Vec<_> =
            self.calls.values().filter(has_one).filter_map(Call::line).collect();
        for customer in customers {
            self.ask(Request::set(&customer, SECOND_CALL_VARIABLE, ""));
        }
    }

    /// Looks up what to do with a customer whose agent has no channel.
    pub(super) fn look_up_agentless_handling(&mut self, contact: &str, token: u64) {
        let line = self.calls.get(contact).and_then(Call::line);
        let noted =
            line.map(|line| self.ask_for(&line, Request::variable(&line, SECOND_CALL_VARIABLE)));
        let (directory, contact) = (self.cluster.directory.clone(), contact.to_owned());
        self.spawn_request(async move {
            // If the lookup fails, assume that the agent hung up.
            let live = directory.contact(&contact, true).await.unwrap_or_default();
            let noted = match noted {
                Some(noted) => noted.await,
                None => None,
            };
            let alone = Alone::new(live, token, noted.as_deref());
            Some(Done::Alone { contact, token, alone })
        });
    }

    pub(super) fn is_alone(&mut self, contact: String, token: u64, alone: Alone) {
        let to = match alone {
            Alone::Over => None,
            Alone::Waits(queue) => Some(Target::Queue(queue)),
            Alone::PassedOn(SecondCall { to, asked }, queue) => {
                let found = self.colleague(&to, asked);
                return self.spawn_request(async move {
                    // Fall back to the queue rather than risk an unintended external transfer.
                    let to = found.await.ok().flatten().or(Some(Target::Queue(queue)));
                    Some(Done::TransferTarget { contact, token, to })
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
        let alone = |stage: &str, token: u64, noted: Option<&str>| {
            let with = Some(stored::Engagement { token: 7, ..Default::default() });
            let (queue, stage) = ("sales".into(), stage.into());
            Alone::new(
                Some(ContactStatus { queue, stage, with, ..Default::default() }),
                token,
                noted,
            )
        };
        assert_eq!(alone("connected", 7, None), Alone::Over, "the agent has hung up");
        assert_eq!(alone("held", 7, Some("")), Alone::Waits("sales".into()));
        let second = |to: &str, asked: Option<&str>| {
            let second = SecondCall { to: to.into(), asked: asked.map(str::to_owned) };
            Alone::PassedOn(second, "sales".into())
        };
        assert_eq!(alone("connected", 7, Some("7,202,borys")), second("202", Some("borys")));
        assert_eq!(alone("held", 7, Some("7,600,")), second("600", None));
        assert_eq!(
            alone("connected", 7, Some("6,202,borys")),
            Alone::Over,
            "it was an earlier agent who hung up"
        );
        assert_eq!(alone("held", 6, None), Alone::Over, "another agent has the customer");
        assert_eq!(alone("offered", 7, None), Alone::Over, "the phone has not rung yet");
        assert_eq!(Alone::new(None, 7, None), Alone::Over);
    }
}
