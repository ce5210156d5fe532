//! A recorded message, and the name of its file on Asterisk.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use acd::text::Attributes;
use bytes::Bytes;
use upstream::contact::{CALLBACK_ATTRIBUTE, decode_attributes};

/// The directory of voicemails, within Asterisk's recording directory.
pub(super) const DIRECTORY: &str = "quorumcall-voicemail";
/// The attributes that a file's name preserves.
const NUMBERS: [&str; 2] = ["from", CALLBACK_ATTRIBUTE];
/// Maximum length of a number in a file's name, which may have 255 bytes in all.
const NUMBER_BYTES_MAX: usize = 24;

/// A voicemail that the cluster does not have yet.
#[derive(Clone, Debug, PartialEq)]
pub struct RecordedMessage {
    /// The recording's name, `DIRECTORY/CONTACT@QUEUE@FROM@CALLBACK`, which is all that a restarted
    /// connector knows of the message. It contains customer data, so it must not be logged.
    pub name: String,
    pub(super) contact: String,
    pub(super) queue: String,
    pub(super) attributes: Bytes,
    /// The time of the call, for a message that an earlier connector left behind.
    pub(super) call_started: Option<SystemTime>,
}

impl RecordedMessage {
    /// Describes the message that the caller with the encoded `attributes` leaves for `queue`.
    pub fn new(contact: &str, queue: &str, attributes: Bytes) -> Self {
        let is_safe = |c: char| c.is_ascii_alphanumeric() || "+-._".contains(c);
        let contact = contact.replace(|c| !is_safe(c), "_");
        let mut decoded = decode_attributes(&attributes);
        decoded.retain(|_, value| value.len() <= NUMBER_BYTES_MAX && value.chars().all(is_safe));
        let [from, callback] = NUMBERS.map(|name| decoded.remove(name).unwrap_or_default());
        let name = format!("{DIRECTORY}/{contact}@{queue}@{from}@{callback}");
        Self { name, contact, queue: queue.to_owned(), attributes, call_started: None }
    }

    /// Recovers a message from a recording's name. Returns `None` for any other recording.
    pub(super) fn from_name(name: &str) -> Option<Self> {
        let parts: Vec<_> = name.strip_prefix(DIRECTORY)?.strip_prefix('/')?.split('@').collect();
        let [contact, queue, from, callback] = parts[..] else { return None };
        let mut numbers =
            NUMBERS.into_iter().zip([from, callback]).filter(|(_, it)| !it.is_empty());
        let append = |all: Attributes, (name, number)| all.with_appended(name, number).ok();
        let attributes = numbers.try_fold(Attributes::default(), append)?;
        Some(Self {
            name: name.to_owned(),
            contact: contact.to_owned(),
            queue: queue.to_owned(),
            attributes: Bytes::copy_from_slice(attributes.as_bytes()),
            call_started: call_start(contact),
        })
    }
}

/// Returns the time in a contact id that Asterisk has generated: `[SYSTEM-]SECONDS.N`, with a suffix.
fn call_start(contact: &str) -> Option<SystemTime> {
    let seconds = contact
        .rsplit(['-', '.'])
        .filter(|part| part.len() == 10)
        .find_map(|it| it.parse().ok())?;
    Some(UNIX_EPOCH + Duration::from_secs(seconds))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(contact: &str, from: &str) -> RecordedMessage {
        let attributes = Attributes::default().with_appended("from", from).unwrap();
        RecordedMessage::new(contact, "support", Bytes::copy_from_slice(attributes.as_bytes()))
    }

    #[test]
    fn name_preserves_the_contact_queue_and_number() {
        let message = message("pbx1-17.4.vm2", "+380441234567");
        assert_eq!(RecordedMessage::from_name(&message.name), Some(message));
        for other in ["2027-01-04/pbx1-17.4-1@support", "quorumcall-voicemail/a@b", ""] {
            assert_eq!(RecordedMessage::from_name(other), None);
        }
    }

    #[test]
    fn recovered_message_is_dated_by_its_call() {
        let name = message("pbx-1-1798296540.10.vm2", "+380441234567").name;
        let started = RecordedMessage::from_name(&name).unwrap().call_started;
        assert_eq!(started, Some(UNIX_EPOCH + Duration::from_secs(1_798_296_540)));
    }

    #[test]
    fn caller_id_cannot_choose_the_path_or_queue() {
        for from in ["../../etc/x", "1@sales", "é", &"1".repeat(200)] {
            assert_eq!(message("a/b@c", from).name, "quorumcall-voicemail/a_b_c@support@@");
        }
    }
}
