//! The records that keep contacts' files.

use alloc::{format, string::String, vec, vec::Vec};

use super::record::{erasure_identifiers, raw_identifiers};
use crate::asset::Asset;
use crate::channel::Channel;
use crate::codec::stored::stored_messages;
use crate::ids::ContactId;
use crate::limits::CLUSTER_VERSION_MAX;
use crate::record::{
    FeatureRecord, KeyAccess, MessageRecord, RecordKey, RecordKind, RetentionClass,
};
use crate::text::Attributes;

/// A reference to a voicemail, a screenshot or a file that an agent sent. Nodes keep and back up the
/// asset until this record expires or is erased with its contact.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ContactFile {
    /// The contact to which the file belongs.
    pub contact: ContactId,
    /// The file's content.
    pub asset: Asset,
    /// The customer's identifiers, each as a `customer` attribute.
    pub about: Attributes,
    /// Whether the file is the contact's voicemail. Otherwise a message names it.
    pub is_voicemail: bool,
}

stored_messages! { ContactFile { contact, asset, about, is_voicemail } }

impl ContactFile {
    pub(crate) const KIND: RecordKind = RecordKind {
        name: "files",
        retention: RetentionClass::Contacts,
        is_written_live: true,
        export_field: Some("files"),
    };

    /// Iterates over the files of a message's stored attachments.
    pub fn of_message(record: &MessageRecord) -> impl Iterator<Item = Self> {
        record.posted().into_iter().flat_map(move |message| {
            message.content.assets().map(move |asset| Self {
                contact: record.contact.clone(),
                asset,
                about: message.about.clone(),
                is_voicemail: false,
            })
        })
    }

    /// Returns the key of all files.
    pub fn timeline_key() -> RecordKey {
        Self::KIND.key(KeyAccess::Timeline, "files".into())
    }

    /// Returns the key of a contact's voicemail.
    pub fn voicemail_key(contact: &ContactId) -> RecordKey {
        Self::KIND.key(KeyAccess::Lookup, format!("{contact} voicemail"))
    }
}

impl FeatureRecord for ContactFile {
    fn keys(&self) -> Vec<RecordKey> {
        let mut keys = vec![Self::timeline_key()];
        keys.extend(self.is_voicemail.then(|| Self::voicemail_key(&self.contact)));
        keys
    }

    fn contact(&self) -> Option<&ContactId> {
        Some(&self.contact)
    }

    fn erasure_ids(&self) -> Vec<String> {
        let ids = raw_identifiers(Channel::Message, &self.about, None);
        erasure_identifiers(ids, CLUSTER_VERSION_MAX)
    }
}
