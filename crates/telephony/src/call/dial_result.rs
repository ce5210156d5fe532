//! Reports an unanswered call to a customer with its SIP status and Q.850 cause.

use client::{ClientError, Committed};
use proto::stored::v1::campaign_command::ReportDial;
use proto::stored::v1::contact_command::{BridgeFailedBecause, Command};
use proto::stored::v1::{BridgeFailure, DialCause};

use super::arrival::is_final;
use super::customer::Customer;
use super::outbound::hang_up_cause;
use super::{Call, CallAction};
use crate::trunk::DialTarget;

impl Call {
    /// Returns the customer's channel while the customer is being dialled.
    pub fn dialling_channel(&self) -> Option<&str> {
        self.customer.channel().filter(|channel| self.customer.is_ringing_on(channel))
    }

    pub fn dial_target(&self) -> DialTarget {
        DialTarget {
            number: self.arrival.callback_number().to_owned(),
            caller_id: self.outbound_caller_id(),
            is_callback: self.kind.is_callback(),
            ring_timeout: self.customer_ring_timeout(),
        }
    }

    /// Sets whether a timeout of the current call to the customer would be the trunk's fault.
    pub fn set_trunk_suspect(&mut self, is_suspect: bool) {
        self.is_trunk_suspect = is_suspect;
    }

    /// Returns the failure to report if the offer ends while the customer is being dialled.
    pub(super) fn dial_timeout_failure(&self) -> BridgeFailure {
        if self.is_trunk_suspect { BridgeFailure::NoLine } else { BridgeFailure::CustomerNoAnswer }
    }

    /// Reports the end of the call to the customer, and hangs up the agent's leg.
    pub fn on_dial_failed(&mut self, failure: BridgeFailure, cause: DialCause) {
        self.customer = Customer::Absent;
        let token = self.leg.as_ref().map(|leg| leg.token);
        if self.end_unanswered_line() || token.is_some() {
            let (contact, failure, cause) = (self.contact.clone(), failure.into(), Some(cause));
            self.actions.push(CallAction::ReportDial(ReportDial {
                contact,
                token,
                failure,
                cause,
            }));
        }
        if let Some(leg) = self.leg.take() {
            self.hang_up_leg(leg, hang_up_cause(failure));
        }
    }

    /// Handles the cluster's response to [`CallAction::ReportDial`].
    pub fn on_dial_report_result(
        &mut self,
        report: ReportDial,
        result: Result<Committed, ClientError>,
    ) {
        match (&result, report.token) {
            (Err(error), _) if !is_final(error) => {
                self.actions.push(CallAction::ReportDial(report))
            }
            (Err(_), _) => self.report_without_cause(&report),
            (Ok(_), None) => self.finish(),
            (Ok(_), Some(token)) => {
                let failed =
                    BridgeFailedBecause { contact: report.contact, token, why: report.failure };
                self.on_command_result(Command::BridgeFailedBecause(failed), result);
            }
        }
    }

    /// Sends `report` in the form that islands and clusters below feature level 6 accept.
    pub fn report_without_cause(&mut self, report: &ReportDial) {
        match report.token {
            Some(token) => self.report_offer_failure(&report.contact, token, report.failure()),
            None => self.actions.push(CallAction::ReportLine(Some(report.failure()))),
        }
    }
}
