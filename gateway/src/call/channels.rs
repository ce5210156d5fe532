//! Handles Asterisk's events and responses for a call's channels.

use std::time::Duration;

use proto::stored::v1 as stored;

use super::customer::Customer;
use super::leg::{AcceptStage, Place, Stage};
use super::{Alarm, Asked, Call, NO_RING_TIMEOUT};
use crate::ari::Request;
use crate::ari::cause::{ANSWERED_ELSEWHERE, NORMAL};

/// Maximum ring time. Offers last at most 10 minutes.
const RING_TIME_MAX: Duration = Duration::from_secs(600);

impl Call {
    /// Handles the response to a request.
    pub fn answered(&mut self, asked: Asked, status: u16) {
        let is_done = (200..300).contains(&status);
        match asked {
            Asked::Nothing => {}
            Asked::Recording => self.on_record_response(status),
            // The channel was created before a restart, or requested twice.
            Asked::Line(_) | Asked::Customer | Asked::Listener(_) if status == 409 => {}
            Asked::Line(token) if !is_done => self.on_no_channel(token),
            Asked::Customer if !is_done => {
                self.on_customer_unreachable(stored::BridgeFailure::NoLine)
            }
            Asked::Joined(token) => self.joined(token, is_done),
            Asked::Listener(number) if !is_done => self.on_listener_dial_failed(number),
            Asked::Line(_) | Asked::Customer | Asked::Listener(_) => {}
        }
    }

    /// Handles a channel created by this call entering the application: dials it, or hangs it up if
    /// no longer needed.
    pub fn started(&mut self, channel: &str) {
        if !self.owns_channel(channel) {
            return self.ask(Request::hang_up(channel, ANSWERED_ELSEWHERE));
        }
        if self.customer.is_called(channel) {
            let patience = self.shared.config.phones.ring_customers_for;
            return self.ask(Request::dial(channel, patience));
        }
        if self.on_listener_started(channel) {
            return;
        }
        let phones = &self.shared.config.phones;
        let (ring_for, ring_customers_for) = (phones.ring_for, phones.ring_customers_for);
        let Some(leg) = self.leg_mut(channel).filter(|leg| leg.stage == Stage::Made) else {
            return;
        };
        leg.stage = Stage::Dialled;
        // If answering accepts the offer, the phone rings until the cluster ends the offer.
        let patience = match leg.outsider() {
            Some(_) => ring_customers_for,
            None if leg.agreed == AcceptStage::Nothing => RING_TIME_MAX,
            None => ring_for,
        };
        let (token, place) = (leg.token, leg.place);
        self.ask(Request::dial(channel, patience));
        if place != Place::External {
            self.wake(NO_RING_TIMEOUT, Alarm::Silent(token));
        }
    }

    /// Handles a channel that starts ringing or is answered.
    pub fn changed(&mut self, channel: &str, is_up: bool) {
        if self.customer.is_called(channel) {
            if is_up {
                self.on_customer_answered();
            }
            return;
        }
        self.on_listener_ringing(channel);
        if is_up && self.on_listener_answered(channel) {
            return;
        }
        let Some(leg) = self.leg_mut(channel) else { return };
        if !is_up {
            if leg.stage < Stage::Rings {
                leg.stage = Stage::Rings;
            }
            return;
        }
        if leg.stage >= Stage::Up {
            return;
        }
        leg.stage = Stage::Up;
        self.on_phone_answered(channel);
    }

    /// Handles a channel that has ended or left the application.
    pub fn gone(&mut self, channel: &str, cause: u32) {
        if self.customer.channel() == Some(channel) {
            self.on_customer_gone(cause);
        } else if !self.on_listener_gone(channel, cause) {
            self.on_leg_gone(channel, cause);
        }
        self.there.forget(channel);
    }

    /// Handles a hang-up request or a channel leaving the application. This is the last event for a
    /// customer; for a phone, the cause follows with [`gone`](Self::gone).
    pub fn left(&mut self, channel: &str) {
        if self.has_line(channel) {
            self.gone(channel, NORMAL);
        }
    }

    /// Returns whether `channel` belongs to a customer who is on the line.
    pub fn has_line(&self, channel: &str) -> bool {
        matches!(&self.customer, Customer::Here { channel: line, .. } if line == channel)
    }
}
