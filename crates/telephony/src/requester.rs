//! Monitoring and playback by phone. The requester waits until the connector reports to the cluster
//! whether their phone rings.

use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, ListenerCalled};

use crate::ari::MONITOR_TOKEN;
use crate::ari::cause::BUSY;
use crate::softphone;

/// A supervisor's request to monitor a call, or play its recording, on their phone. Tracks whether
/// the connector has reported the phone's status (ringing, busy or unreachable) to the cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListenRequester {
    contact: String,
    phone: stored::Phone,
    /// Whether the requesting supervisor's phone is on another site's PBX.
    is_remote: bool,
    awaited_report: PhoneReport,
}

/// The phone status that the connector may still have to report to the cluster. Applies when it
/// rings a supervisor's phone for monitoring or playback.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PhoneReport {
    /// The supervisor's phone has not rung yet, so any result (ringing, busy or unreachable) must
    /// be reported to the cluster.
    Any,
    /// Only a busy status remains to be reported. The supervisor's phone appears to be ringing at
    /// another site, but that site's connector may still find it in use.
    Busy,
    Nothing,
}

impl ListenRequester {
    /// Creates the state for a supervisor's request to monitor `contact`, or hear its recording, on
    /// `phone`. `site` is this connector's site.
    pub fn new(contact: &str, phone: stored::Phone, site: &str) -> Self {
        let is_remote = phone.site != site && !phone.name.starts_with('+');
        Self { contact: contact.to_owned(), phone, is_remote, awaited_report: PhoneReport::Any }
    }

    /// Returns the channel variables for the call to the supervisor's phone, which displays
    /// `caller_id`.
    pub fn variables(&self, caller_id: String) -> Vec<(&'static str, String)> {
        let header = ("PJSIP_HEADER(add,X-QC-Token)", MONITOR_TOKEN.to_owned());
        let header = self.is_remote.then_some(header);
        let softphone = softphone::requested_call_variables(&self.phone.name, self.is_remote);
        [("CONNECTEDLINE(all)", caller_id)].into_iter().chain(header).chain(softphone).collect()
    }

    /// Handles the supervisor's phone starting to ring. Returns the command that reports this to
    /// the cluster, unless a status was already reported.
    ///
    /// Returns `None` for a phone at another site. That site may still reject the call, and only
    /// failures are reported for remote phones.
    pub fn on_ringing(&mut self) -> Option<Command> {
        if !self.is_remote {
            return self.report(stored::ListenerPhone::Rings);
        }
        if self.awaited_report == PhoneReport::Any {
            self.awaited_report = PhoneReport::Busy;
        }
        None
    }

    /// Returns the command that reports to the cluster whether the supervisor's phone rings, is
    /// busy or is unreachable. Returns `None` if a result was already reported.
    pub fn report(&mut self, outcome: stored::ListenerPhone) -> Option<Command> {
        if std::mem::replace(&mut self.awaited_report, PhoneReport::Nothing) == PhoneReport::Nothing
        {
            return None;
        }
        let (contact, phone) = (self.contact.clone(), Some(self.phone.clone()));
        Some(Command::ListenerCalled(ListenerCalled { contact, phone, outcome: outcome.into() }))
    }

    /// Handles the end of the channel to the supervisor's phone, with the Q.850 `cause`. If the
    /// phone was busy or never rang, returns the command that reports this to the cluster.
    pub fn on_channel_ended(&mut self, cause: u32) -> Option<Command> {
        match (cause, self.awaited_report) {
            (BUSY, _) => self.report(stored::ListenerPhone::Busy),
            (_, PhoneReport::Any) => self.report(stored::ListenerPhone::Unreachable),
            _ => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ari::cause::NORMAL;

    #[test]
    fn remote_phone_may_report_busy_after_ringing() {
        let requester = |site: &str| {
            let phone = stored::Phone { name: "lena".into(), site: site.into() };
            ListenRequester::new("pbx1-1.0", phone, "kyiv")
        };
        let outcome_of = |command: Option<Command>| match command {
            Some(Command::ListenerCalled(called)) => Some(called.outcome()),
            _ => None,
        };
        let (mut near, mut remote) = (requester("kyiv"), requester("lviv"));
        assert_eq!(outcome_of(near.on_ringing()), Some(stored::ListenerPhone::Rings));
        assert_eq!((near.on_channel_ended(BUSY), remote.on_ringing()), (None, None));
        let mut reported = remote.clone();
        assert_eq!(reported.on_channel_ended(NORMAL), None, "the phone has already rung");
        assert_eq!(outcome_of(remote.on_channel_ended(BUSY)), Some(stored::ListenerPhone::Busy));
        assert_eq!(
            outcome_of(requester("lviv").on_channel_ended(NORMAL)),
            Some(stored::ListenerPhone::Unreachable)
        );
        assert_eq!(
            (near.variables(String::new()).len(), remote.variables(String::new()).len()),
            (1, 2)
        );
    }
}
