//! An agent's transfer of the customer to an IVR flow, such as a payment.
//!
//! ```text
//! idle → requested → running ─ the flow ends → returning ─ no key for a moment → idle
//! ```
//!
//! Until the call is idle again, the customer is in no bridge, so no agent or recording hears them.

use std::mem::take;
use std::time::Duration;

use acd::features::ivr::Destination;
use ivr::{Attributes, Exit};
use prost::Message;
use proto::stored::v1::contact_command::{Command, FinishFlow};
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::{self as stored, FlowTransfer, work_command as work};

use super::customer::Customer;
use super::hold::Hold;
use super::{Call, CallAction, CallTimer};
use crate::ari::{Channel, Request};

/// How long the customer must press no key before the agent hears them again.
const QUIET_TIME: Duration = Duration::from_secs(2);

/// How a transferred customer has left a flow.
#[derive(Debug)]
pub struct FlowEnd {
    pub exit: Exit,
    /// As in [`FinishFlow`].
    pub result: String,
    pub attributes: Attributes,
    /// The longest pause between the keys of a sensitive input that was interrupted.
    pub key_timeout: Option<Duration>,
}

#[derive(Debug, Default)]
enum Stage {
    #[default]
    Idle,
    Requested(FlowTransfer),
    Running,
    Returning(FlowEnd),
}

#[derive(Debug, Default)]
pub(super) struct FlowTransferState {
    /// The id of the latest transfer that has started.
    id: u64,
    stage: Stage,
    is_cancelled: bool,
    /// Identifies the latest timer.
    timer: u32,
}

impl FlowTransferState {
    pub fn is_active(&self) -> bool {
        !matches!(self.stage, Stage::Idle)
    }

    /// Returns whether the customer may still be typing a secret that the flow no longer collects.
    pub fn is_input_interrupted(&self) -> bool {
        matches!(self.stage, Stage::Returning(FlowEnd { key_timeout: Some(_), .. }))
    }
}

impl Call {
    pub(super) fn on_flow_requested(&mut self, token: u64, flow: &FlowTransfer) {
        let is_new = flow.id != self.flow.id && !self.flow.is_active() && self.line().is_some();
        let Some(leg) = self.leg.as_mut().filter(|leg| is_new && leg.token == token) else {
            return;
        };
        leg.hold = Hold::ByDesktop;
        // No agent waits for a voicemail.
        if leg.has_ended()
            || Destination::new(&flow.destination).is_ok_and(|it| it.voicemail().is_some())
        {
            let end = work::End { contact: self.contact.clone(), token };
            self.actions.push(CallAction::SubmitWork(work::Command::End(end)));
        }
        (self.flow.id, self.flow.is_cancelled) = (flow.id, false);
        self.flow.stage = Stage::Requested(flow.clone());
        self.reset_key_transfer();
        self.notify_transfer_outcome(true);
    }

    /// Starts a requested flow, and cancels one whose customer was retrieved or transferred.
    pub(super) fn reconcile_flow(&mut self) {
        let Some(line) = self.line().filter(|_| self.flow.is_active()) else { return };
        if let Stage::Requested(flow) = &self.flow.stage {
            let mut channel = Channel { id: line, ..Channel::default() };
            self.arrival.callback_number().clone_into(&mut channel.caller.number);
            channel.language =
                self.arrival.language.as_ref().map(ToString::to_string).unwrap_or_default();
            channel.channelvars.insert("QC_CONTACT".into(), self.contact.clone());
            let start = CallAction::StartFlow(channel.clone().into(), flow.clone());
            // If the flow dials an unknown number, the dial plan returns the caller to this queue.
            self.request(Request::set_variable(&channel.id, "QC_QUEUE", &self.arrival.queue));
            self.actions.push(start);
            self.flow.stage = Stage::Running;
        } else if self.leg.as_ref().is_none_or(|leg| leg.hold != Hold::ByDesktop) {
            self.cancel_flow(line);
        }
    }

    fn cancel_flow(&mut self, line: String) {
        if !std::mem::replace(&mut self.flow.is_cancelled, true) {
            self.actions.push(CallAction::CancelFlow(line));
        }
    }

    pub fn on_flow_ended(&mut self, end: FlowEnd) {
        self.flow.stage = Stage::Returning(end);
        match self.line() {
            Some(_) => self.restart_quiet_time(),
            None => drop(self.report_flow_end()),
        }
    }

    /// Delays the return of a customer who is still typing.
    pub(super) fn restart_quiet_time(&mut self) {
        if let Stage::Returning(end) = &self.flow.stage {
            let quiet_time = QUIET_TIME.max(end.key_timeout.unwrap_or_default());
            self.flow.timer += 1;
            self.set_timer(quiet_time, CallTimer::FlowReturn(self.flow.timer));
        }
    }

    /// Reports the result of a flow that has ended, and returns its exit.
    pub(super) fn report_flow_end(&mut self) -> Option<Exit> {
        let Stage::Returning(FlowEnd { exit, result, attributes, .. }) = &mut self.flow.stage
        else {
            return None;
        };
        let items =
            take(attributes).into_iter().map(|(name, value)| stored::Attribute { name, value });
        let attributes = stored::Attributes { items: items.collect() }.encode_to_vec().into();
        let (contact, result, exit) = (self.contact.clone(), take(result), exit.clone());
        self.submit(Command::FinishFlow(FinishFlow {
            contact,
            id: self.flow.id,
            result,
            attributes,
        }));
        self.flow.stage = Stage::Idle;
        Some(exit)
    }

    /// Returns the customer to the agent without waiting for a quorum, or follows the flow's exit.
    pub(super) fn on_flow_return_due(&mut self, timer: u32) {
        let Some(exit) = (timer == self.flow.timer).then(|| self.report_flow_end()).flatten()
        else {
            return;
        };
        if self.flow.is_cancelled {
            // The agent may have requested another flow meanwhile.
            return self.repeat_controls_report();
        }
        self.on_retrieved();
        match exit {
            Exit::Queue { queue, .. } if queue.as_str() != self.arrival.queue => {
                self.transfer_or_return(Target::Queue(queue.to_string()))
            }
            Exit::Transfer(number) => self.transfer_or_return(Target::Number(number.to_string())),
            Exit::Queue { .. } | Exit::HangUp => {}
        }
    }

    /// Leaves the customer in the flow when the call ends with `outcome`. Returns `false` if the
    /// customer must return to the dial plan instead.
    pub(super) fn release_to_flow(&mut self, outcome: &str) -> bool {
        let Some(line) = self.line().filter(|_| self.flow.is_active()) else { return false };
        if outcome != "handled" {
            self.cancel_flow(line);
            return false;
        }
        self.customer = Customer::Absent;
        self.pbx.remove(&line);
        let exit = self.report_flow_end();
        if self.flow.is_cancelled {
            // A survey would take the rest of a card number as its answers.
            self.actions.push(CallAction::FollowExit(line, Exit::HangUp));
        } else if let Some(exit) = exit {
            self.actions.push(CallAction::FollowExit(line, exit));
        }
        true
    }
}
