//! The keys, retention and erasure of message records.

use alloc::{format, string::String, vec, vec::Vec};

use xxhash_rust::xxh3::xxh3_64;

use super::{InboxId, MessageRecord, ThreadKey};
use crate::ids::ContactId;
use crate::record::{FeatureRecord, KeyAccess, RecordKey, RecordKind, RetentionClass};

impl MessageRecord {
    pub(crate) const KIND: RecordKind = RecordKind {
        name: "messages",
        retention: RetentionClass::Contacts,
        is_written_live: true,
        export_field: Some("messages"),
    };

    /// Returns the key of all messages.
    pub fn timeline_key() -> RecordKey {
        Self::KIND.key(KeyAccess::Timeline, "messages".into())
    }

    /// Returns the key of a contact's messages and their delivery results.
    pub fn transcript_key(contact: &ContactId) -> RecordKey {
        Self::KIND.key(KeyAccess::Lookup, format!("{contact} messages"))
    }

    /// Returns the key of a thread's messages. It is hashed, so readers must verify the thread in
    /// the record.
    pub fn thread_key(inbox: &InboxId, thread: &ThreadKey) -> RecordKey {
        let hash = xxh3_64(thread.as_str().as_bytes());
        Self::KIND.key(KeyAccess::Lookup, format!("{inbox} thread {hash:016x}"))
    }
}

impl FeatureRecord for MessageRecord {
    fn keys(&self) -> Vec<RecordKey> {
        let mut keys = vec![Self::transcript_key(&self.contact)];
        if self.posted().is_some() {
            keys.extend([Self::timeline_key(), Self::thread_key(&self.inbox, &self.thread)]);
        }
        keys
    }

    fn contact(&self) -> Option<&ContactId> {
        Some(&self.contact)
    }

    fn erasure_ids(&self) -> Vec<String> {
        self.customers_as_written()
    }
}
