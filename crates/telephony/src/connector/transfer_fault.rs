//! Workaround for Asterisk versions that crash, dropping all calls, on certain phone transfers.
//!
//! Normally Asterisk leaves phone transfers to the connector
//! (`PJSIP_TRANSFER_HANDLING()=ari-only`). Older versions then crash if the phone declines progress
//! notifications (`Refer-Sub: false`, RFC 4488; asterisk/asterisk#2021). On those versions Asterisk
//! performs transfers itself:
//!
//! - attended transfers, as it does for phones that request them on their second channel
//!   ([`super::transfers`]);
//! - blind transfers, into a context that leads to the connector. Asterisk creates one per
//!   application, matching every extension (`app_create` in `res/stasis/app.c`).
//!
//! By then the phone's channel has left the conversation. If the transfer is rejected, the caller
//! therefore goes to the next agent, as if the phone had hung up early.
//!
//! For local phones rung by another site, the dial plan applies the same setting, which it reads
//! from a global variable. Older dial plans do not, so the connector also sets it as soon as such a
//! phone rings.

use serde::Deserialize;
use tokio::time::Instant;

use super::transfers::HANG_UP_TIMEOUT;
use super::{Connector, Scheduled};
use crate::ari::{
    Channel, Request, Transfer, has_transfer_fix, is_customer_channel, is_unsupported, system_info,
};

/// The global dial plan variable that selects whether Asterisk or the connector performs transfers
/// initiated from phones.
const TRANSFER_HANDLING_VARIABLE: &str = "QC_TRANSFERS";

/// Whether the connected Asterisk has bug asterisk/asterisk#2021, which crashes it on certain phone
/// transfers.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) enum TransferFault {
    /// It is unknown whether Asterisk has the bug that crashes it on phone transfers
    /// (asterisk/asterisk#2021), so the bug is assumed present.
    #[default]
    Unknown,
    /// Asterisk's version has been requested with this request id. Until the response arrives, the
    /// transfer crash bug (asterisk/asterisk#2021) is assumed present.
    Checking(u64),
    /// Asterisk does not have the transfer crash bug (asterisk/asterisk#2021), so the connector can
    /// safely handle phone transfers.
    Absent,
    /// Asterisk has the transfer crash bug (asterisk/asterisk#2021), and existing channels may
    /// still use the transfer handling that triggers it.
    Present,
    /// Asterisk has the transfer crash bug (asterisk/asterisk#2021), but no channel uses the
    /// transfer handling that triggers it any more.
    Mitigated,
}

#[derive(Deserialize)]
struct AsteriskInfo {
    system: AsteriskSystemInfo,
}

#[derive(Deserialize)]
struct AsteriskSystemInfo {
    version: String,
}

impl Connector {
    /// Requests the version of a newly connected Asterisk, which is assumed to have the transfer
    /// crash bug (asterisk/asterisk#2021) until it responds.
    pub(super) fn request_version(&mut self) {
        self.asterisk.transfer_fault =
            TransferFault::Checking(self.asterisk.link.request("version", system_info()));
    }

    /// Handles Asterisk's response that gives its version, and decides whether to work around the
    /// transfer crash bug (asterisk/asterisk#2021). Returns `false` if `number` belongs to a
    /// different request.
    pub(super) fn on_version_response(&mut self, number: u64, body: &str) -> bool {
        if self.asterisk.transfer_fault != TransferFault::Checking(number) {
            return false;
        }
        let version = serde_json::from_str::<AsteriskInfo>(body).map(|info| info.system.version);
        let version = version.unwrap_or_else(|_| "unknown".to_owned());
        if is_unsupported(&version) {
            tracing::warn!(
                version,
                "unsupported Asterisk version; upgrade to 20.20, 22.10, 23.4 or a later release of these branches"
            );
        }
        let is_fixed = self.context.config.has_transfer_fix || has_transfer_fix(&version);
        self.asterisk.transfer_fault =
            if is_fixed { TransferFault::Absent } else { TransferFault::Present };
        self.request(Request::set_global(
            TRANSFER_HANDLING_VARIABLE,
            if is_fixed { "ari-only" } else { "core" },
        ));
        if !is_fixed {
            tracing::warn!(
                version,
                "a phone-initiated transfer can crash this Asterisk version and drop all calls, \
                 so Asterisk will handle transfers itself: if one is rejected, the agent loses \
                 the caller, who is routed to the next agent. Install Asterisk 20.21, 22.11, \
                 23.5 or newer (docs/asterisk.md, Versions of Asterisk)"
            );
        }
        true
    }

    /// Applies the workaround for Asterisk's transfer crash bug (asterisk/asterisk#2021) to
    /// `request`, if the bug may be present. Asterisk then performs the new channel's transfers
    /// itself. Leaving them to the Stasis application would trigger the crash.
    pub(super) fn apply_transfer_workaround(&self, request: Request) -> Request {
        match self.asterisk.transfer_fault {
            TransferFault::Absent => request,
            _ => request.with_native_transfers(&self.app_context()),
        }
    }

    /// Applies the workaround for Asterisk's transfer crash bug (asterisk/asterisk#2021) to an
    /// existing phone channel: one rung by another site, or created by a previous connector.
    pub(super) fn protect_channel(&mut self, phone_channel: &Channel) {
        let may_fail = self.asterisk.transfer_fault != TransferFault::Absent;
        if may_fail && is_customer_channel(phone_channel) && phone_channel.phone().is_some() {
            for request in Request::set_native_transfers(&phone_channel.id, &self.app_context()) {
                self.request(request);
            }
        }
    }

    /// Applies the workaround for Asterisk's transfer crash bug (asterisk/asterisk#2021) to all
    /// existing channels, once per connection to Asterisk.
    pub(super) fn protect_channels<'a>(&mut self, channels: impl Iterator<Item = &'a Channel>) {
        if self.asterisk.transfer_fault == TransferFault::Present {
            self.asterisk.transfer_fault = TransferFault::Mitigated;
            channels.for_each(|line| self.protect_channel(line));
        }
    }

    /// Returns the dial plan context that Asterisk created for this Stasis application.
    fn app_context(&self) -> String {
        format!("stasis-{}", self.context.config.asterisk.application)
    }

    /// Returns whether Asterisk sent `channel` to the Stasis application because of a phone's
    /// transfer.
    pub(super) fn is_transferred_here(&self, channel: &Channel) -> bool {
        channel.dialplan.context == self.app_context()
    }

    /// Handles a blind transfer that Asterisk has performed. `phone_channel` is the transferring
    /// phone's channel.
    pub(super) fn on_blind_transfer(&mut self, phone_channel: Channel, destination: String) {
        if is_customer_channel(&phone_channel) {
            // The phone has been notified of success.
            self.timeline.schedule(
                Instant::now() + HANG_UP_TIMEOUT,
                Scheduled::HangUp(phone_channel.id.clone()),
            );
            self.on_native_transfer(
                Transfer {
                    source_channel: phone_channel,
                    to: destination,
                    consulted: None,
                    consult_channel: None,
                },
                true,
            );
        }
    }

    /// Handles a channel that entered the Stasis application through a phone's blind transfer.
    ///
    /// If another site hosts the customer, the channel leads to that site, and the transfer is
    /// submitted to the cluster. If the customer is local, the channel is only a stand-in for the
    /// phone, and ends without further action.
    pub(super) fn on_channel_transferred(&mut self, transferred_channel: &Channel) {
        if is_customer_channel(transferred_channel) {
            let (source_channel, to) =
                (transferred_channel.clone(), transferred_channel.dialplan.exten.clone());
            self.on_native_transfer(
                Transfer { source_channel, to, consulted: None, consult_channel: None },
                true,
            );
            self.on_local_phone_gone(transferred_channel);
        }
    }
}
