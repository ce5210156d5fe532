//! DTMF tones from the keypad of an agent's desktop.

use proto::stored::v1::contact_event::DtmfRequested;

use super::Call;
use super::consult::ConsultedParty;
use crate::ari::Request;

/// Number of request ids that a call remembers in order to recognise retries.
const REMEMBERED_IDS: usize = 16;

impl Call {
    /// Plays tones to the customer, or to the external party if `contact` is a consultation. A retry
    /// plays nothing, because a repeated digit would select a different option in an IVR menu.
    pub(super) fn send_dtmf(&mut self, contact: &str, request: &DtmfRequested) {
        if self.played_dtmf.contains(&request.id) {
            return;
        }
        if self.played_dtmf.len() == REMEMBERED_IDS {
            self.played_dtmf.pop_front();
        }
        self.played_dtmf.push_back(request.id);
        let channel = match self.consults.get(contact) {
            None => self.line().filter(|_| contact == self.contact),
            Some(consult) => {
                let is_external = matches!(consult.party, ConsultedParty::External { .. });
                consult.leg.as_ref().filter(|_| is_external).map(|leg| leg.channel.clone())
            }
        };
        if let Some(channel) = channel {
            self.request(Request::send_dtmf(&channel, &request.digits));
        }
    }
}
