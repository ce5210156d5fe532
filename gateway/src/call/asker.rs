//! Monitoring and playback by phone. The requester waits until the connector reports to the cluster
//! whether their phone rings.

use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Command, ListenerCalled};

use crate::ari::LISTENER;
use crate::ari::cause::BUSY;

/// A user who has asked to listen to a contact or its recording.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Asker {
    contact: String,
    phone: stored::Phone,
    /// Whether the phone is on another site's PBX.
    is_far: bool,
    awaits: PhoneReport,
}

/// The phone status that may still need reporting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PhoneReport {
    /// Any outcome: the phone has not rung yet.
    Any,
    /// Only busy: the phone rings at another site, whose connector may still find it in use.
    Busy,
    Nothing,
}

impl Asker {
    /// Creates the listener state for a connector at the site `city`.
    pub fn new(contact: &str, phone: stored::Phone, city: &str) -> Self {
        let is_far = phone.site != city && !phone.name.starts_with('+');
        Self { contact: contact.to_owned(), phone, is_far, awaits: PhoneReport::Any }
    }

    /// Returns the variables for the channel to the listener's phone, which displays `shown`.
    pub fn variables(&self, shown: String) -> Vec<(&'static str, String)> {
        let header = ("PJSIP_HEADER(add,X-QC-Token)", LISTENER.to_owned());
        let header = Some(header).filter(|_| self.is_far);
        [("CONNECTEDLINE(all)", shown)].into_iter().chain(header).collect()
    }

    /// Handles the phone ringing and returns the report to submit. Returns `None` if an outcome was
    /// already reported, or if the phone is at another site, where the call may still be rejected
    /// and success needs no report.
    pub fn rings(&mut self) -> Option<Command> {
        if !self.is_far {
            return self.hears(stored::ListenerPhone::Rings);
        }
        if self.awaits == PhoneReport::Any {
            self.awaits = PhoneReport::Busy;
        }
        None
    }

    /// Returns the command that reports `outcome`, or `None` if an outcome was already reported.
    pub fn hears(&mut self, outcome: stored::ListenerPhone) -> Option<Command> {
        if std::mem::replace(&mut self.awaits, PhoneReport::Nothing) == PhoneReport::Nothing {
            return None;
        }
        let (contact, phone) = (self.contact.clone(), Some(self.phone.clone()));
        Some(Command::ListenerCalled(ListenerCalled { contact, phone, outcome: outcome.into() }))
    }

    /// Handles the end of the phone's channel. Returns the failure to report, or `None` if the
    /// phone rang.
    pub fn on_channel_ended(&mut self, cause: u32) -> Option<Command> {
        match (cause, self.awaits) {
            (BUSY, _) => self.hears(stored::ListenerPhone::Busy),
            (_, PhoneReport::Any) => self.hears(stored::ListenerPhone::Unreachable),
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
        let asker = |site: &str| {
            let phone = stored::Phone { name: "lena".into(), site: site.into() };
            Asker::new("pbx1-1.0", phone, "kyiv")
        };
        let said = |told: Option<Command>| match told {
            Some(Command::ListenerCalled(called)) => Some(called.outcome()),
            _ => None,
        };
        let (mut near, mut far) = (asker("kyiv"), asker("lviv"));
        assert_eq!(said(near.rings()), Some(stored::ListenerPhone::Rings));
        assert_eq!((near.on_channel_ended(BUSY), far.rings()), (None, None));
        let mut heard = far.clone();
        assert_eq!(heard.on_channel_ended(NORMAL), None, "the phone has already rung");
        assert_eq!(said(far.on_channel_ended(BUSY)), Some(stored::ListenerPhone::Busy));
        assert_eq!(
            said(asker("lviv").on_channel_ended(NORMAL)),
            Some(stored::ListenerPhone::Unreachable)
        );
        assert_eq!(
            (near.variables(String::new()).len(), far.variables(String::new()).len()),
            (1, 2)
        );
    }
}
