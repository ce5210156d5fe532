//! Versions of Asterisk that end, with all calls, when a phone transfers in a certain way.
//!
//! The connector decides about the transfers by phones' keys, so Asterisk leaves them to it
//! (`PJSIP_TRANSFER_HANDLING()=ari-only`). Older versions crash if such a phone wants no news of its
//! transfer (`Refer-Sub: false`, RFC 4488; asterisk/asterisk#2021). With them, Asterisk carries out
//! transfers itself:
//!
//! - after a consultation, as it does for phones that ask on their second line ([`super::transfers`]);
//! - otherwise to a context that leads here. Asterisk makes one for each application, which has every
//!   extension (`app_create` in `res/stasis/app.c`).
//!
//! The phone's line has left the conversation by then. So if the transfer is refused, the caller does
//! not stay with the agent, but gets the next one, as if the phone had hung up early.
//!
//! For phones here that another city rings, the dial plan does the same. It reads how from a global
//! variable. An older dial plan does not, so the connector repeats it as soon as such a phone rings.

use serde::Deserialize;
use tokio::time::Instant;

use super::transfers::HANGS_UP_WITHIN;
use super::{Connector, Due};
use crate::ari::{
    Channel, Request, Transfer, has_transfer_fix, is_customers, is_unsupported, system,
};

/// The global variable of the dial plan with the handling of transfers.
const HANDLING: &str = "QC_TRANSFERS";

/// What is known of the fault in the present Asterisk.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) enum TransferFault {
    /// Nothing, so it counts as present.
    #[default]
    Unknown,
    /// The same, and this is the number of the question for the version.
    Asked(u64),
    /// Asterisk can leave transfers to the connector.
    Absent,
    /// Lines from before may still have the handling that is dangerous here.
    Found,
    /// It is present, and no line has that handling any more.
    Avoided,
}

#[derive(Deserialize)]
struct Info {
    system: System,
}

#[derive(Deserialize)]
struct System {
    version: String,
}

impl Connector {
    /// Asks for the version of an Asterisk that is connected anew. Until it answers, it counts as old.
    pub(super) fn ask_for_version(&mut self) {
        self.asterisk.transfer_fault =
            TransferFault::Asked(self.asterisk.link.ask("version", system()));
    }

    /// Whether this is the answer with the version.
    pub(super) fn is_version(&mut self, number: u64, body: &str) -> bool {
        if self.asterisk.transfer_fault != TransferFault::Asked(number) {
            return false;
        }
        let version = serde_json::from_str::<Info>(body).map(|info| info.system.version);
        let version = version.unwrap_or_else(|_| "unknown".to_owned());
        if is_unsupported(&version) {
            tracing::warn!(
                version,
                "unsupported Asterisk version; upgrade to 20.20, 22.10, 23.4 or a later release of these branches"
            );
        }
        let is_fixed = self.shared.config.has_transfer_fix || has_transfer_fix(&version);
        self.asterisk.transfer_fault =
            if is_fixed { TransferFault::Absent } else { TransferFault::Found };
        self.ask(Request::set_global(HANDLING, if is_fixed { "ari-only" } else { "core" }));
        if !is_fixed {
            tracing::warn!(
                version,
                "a transfer by a phone can end this version of Asterisk, with all calls. So Asterisk carries out \
                 transfers itself: if one is refused, the agent loses the caller, who gets the next agent. Install \
                 Asterisk 20.21, 22.11, 23.5 or newer (docs/asterisk.md, Versions of Asterisk)"
            );
        }
        true
    }

    /// Has Asterisk carry out the transfers on a new line itself, if it cannot leave them to the connector.
    pub(super) fn protect(&self, request: Request) -> Request {
        match self.asterisk.transfer_fault {
            TransferFault::Absent => request,
            _ => request.keeps_transfers(&self.own_context()),
        }
    }

    /// The same for a phone's line that exists: one that another city rings, or that an earlier connector
    /// has made.
    pub(super) fn protect_line(&mut self, line: &Channel) {
        let may_fail = self.asterisk.transfer_fault != TransferFault::Absent;
        if may_fail && is_customers(line) && line.phone().is_some() {
            for request in Request::keep_transfers(&line.id, &self.own_context()) {
                self.ask(request);
            }
        }
    }

    /// The same for all lines, once for each connection to Asterisk.
    pub(super) fn protect_lines<'a>(&mut self, lines: impl Iterator<Item = &'a Channel>) {
        if self.asterisk.transfer_fault == TransferFault::Found {
            self.asterisk.transfer_fault = TransferFault::Avoided;
            lines.for_each(|line| self.protect_line(line));
        }
    }

    /// The context that Asterisk has made for this application.
    fn own_context(&self) -> String {
        format!("stasis-{}", self.shared.config.asterisk.application)
    }

    /// Whether Asterisk sends this line here because a phone transfers.
    pub(super) fn is_sent(&self, line: &Channel) -> bool {
        line.dialplan.context == self.own_context()
    }

    /// Handles a transfer without a consultation that Asterisk has carried out. `by` is the phone's line.
    pub(super) fn phone_has_sent(&mut self, by: Channel, to: String) {
        if is_customers(&by) {
            // The phone was told that it has worked.
            self.timeline.note(Instant::now() + HANGS_UP_WITHIN, Due::HangUp(by.id.clone()));
            self.has_joined(Transfer { by, to, asked: None, second: None }, true);
        }
    }

    /// Handles a line that Asterisk sends here. It leads to another city whose customer a phone here
    /// transfers. Or it stands in for a phone whose customer is here, and ends with its other half.
    pub(super) fn line_is_sent(&mut self, line: &Channel) {
        if is_customers(line) {
            let (by, to) = (line.clone(), line.dialplan.exten.clone());
            self.has_joined(Transfer { by, to, asked: None, second: None }, true);
            self.phone_has_left(line);
        }
    }
}
