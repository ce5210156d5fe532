//! Outbound calls by agents. Once the agent's phone is up, they proceed like callbacks.

use std::sync::Arc;

use proto::stored::v1 as stored;

use super::customer::Customer;
use super::leg::{AcceptStage, Leg, Stage};
use super::{Act, Arrival, Call, Course, Shared};
use crate::ari::cause::BUSY;
use crate::ari::{Channel, Request};
use crate::numbers::{is_customers, is_dialable};

/// How an agent started an outbound call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outgoing {
    /// From the desktop: the agent's phone rings first.
    Desktop,
    /// By dialling the number on the phone.
    Phone,
}

impl Call {
    /// Creates an outbound call started from the desktop.
    pub fn outgoing(shared: Arc<Shared>, contact: &str) -> Self {
        let mut call = Self::absent(shared, contact);
        call.course = Course::Outgoing(Outgoing::Desktop);
        call
    }

    /// Creates an outbound call dialled on an agent's phone, which hears ringback until the
    /// customer answers.
    pub fn dialled(
        shared: Arc<Shared>,
        line: &Channel,
        agent: &str,
        queue: &str,
        number: &str,
    ) -> Self {
        let mut call = Self::outgoing(shared, &line.id);
        call.course = Course::Outgoing(Outgoing::Phone);
        let (queue, number) = (queue.to_owned(), number.to_owned());
        call.arrival = Arrival { queue, number, ..Arrival::default() };
        call.acts.push(Act::Own(line.id.clone()));
        // Have Asterisk leave the phone's transfers to the connector, as on channels that the
        // connector creates.
        call.ask(Request::set(&line.id, "PJSIP_TRANSFER_HANDLING()", "ari-only"));
        let endpoint = line.phone().unwrap_or_default().to_owned();
        let leg = Leg { endpoint, ..Leg::new(0, agent, &line.id) };
        call.spare = Some(Leg { agreed: AcceptStage::Accepted, stage: Stage::Dials, ..leg });
        call
    }

    /// Ends an outbound call that the cluster rejected or did not respond to. In the latter case
    /// the cluster may still have the contact.
    pub fn on_outbound_rejected(&mut self) {
        if let Some(phone) = self.spare.take() {
            self.hang_up_leg(phone, BUSY);
        }
        self.course = Course::Waits;
        self.report_hang_up();
    }

    /// Returns whether the dialling phone hung up before the customer was called.
    pub(super) fn is_outbound_abandoned(&self) -> bool {
        let is_waited_for = self.leg.is_some() || self.spare.is_some();
        self.course == Course::Outgoing(Outgoing::Phone)
            && self.customer == Customer::Away
            && !is_waited_for
    }

    /// Returns whether `number` may be dialled. Callbacks are more restricted than outbound calls,
    /// since caller ID can be spoofed.
    pub(super) fn can_dial(&self, number: &str) -> bool {
        match self.course {
            Course::Outgoing(_) => is_dialable(number),
            _ => is_customers(number),
        }
    }
}

/// Returns the Q.850 cause that shows a failure on the dialling phone.
pub(super) fn shown(why: stored::BridgeFailure) -> u32 {
    match why {
        stored::BridgeFailure::CustomerBusy => BUSY,
        stored::BridgeFailure::CustomerWrongNumber => 1,
        stored::BridgeFailure::CustomerNoAnswer => 19,
        _ => 34,
    }
}
