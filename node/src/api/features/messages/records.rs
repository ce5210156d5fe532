//! Reads message records from the segments and from memory, without those of erased customers.

use std::sync::Arc;

use acd::ids::{ContactId, InboxId, ThreadKey};
use acd::record::{ContactRecord, MessageRecord, Record};
use acd::time::LogTime;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::message_record::Body;
use storage::StorageError;
use storage::records::{ErasedCustomers, LoggedRecord, RecordStore, SearchKey, cursor_of};

use crate::api::reads::live::contacts::latest_records;
use crate::api::reads::service::pagination::{PageRequest, read_page};
use crate::replica::ReplicaState;

/// One request's access to the records. Its methods block.
pub(super) struct MessageReader {
    pub store: Arc<RecordStore>,
    pub state: ReplicaState,
    erased: ErasedCustomers,
    /// The end of the gaps in the records before the read, which may miss records that are
    /// backfilled meanwhile.
    incomplete_until: Option<LogTime>,
}

impl MessageReader {
    pub fn new(store: &Arc<RecordStore>, state: &ReplicaState) -> Self {
        let erased = ErasedCustomers::by(state.view().centre());
        let incomplete_until = store.incomplete_until();
        Self { store: store.clone(), state: state.clone(), erased, incomplete_until }
    }

    /// Returns whether the reads so far may have missed records written at or after `time`.
    pub fn is_incomplete_since(&self, time: LogTime) -> bool {
        self.incomplete_until.max(self.store.incomplete_until()) >= Some(time)
    }

    /// Returns the message or delivery result in `logged`, unless its customer was erased.
    pub fn message<'a>(&self, logged: &'a LoggedRecord) -> Option<&'a MessageRecord> {
        let Record::Message(message) = &logged.record else { return None };
        (!self.erased.must_erase_live(logged)).then_some(message)
    }

    /// Returns a closed contact's record, unless it has expired or its customer was erased.
    pub fn closed_contact(&self, id: &ContactId) -> Result<Option<ContactRecord>, StorageError> {
        let recent = self.state.recent_of_contact(id);
        let found = latest_records(&self.store, &recent, id, &self.erased, |_| true)?;
        Ok(found.latest().map(|(record, _)| record.clone()))
    }

    /// Returns up to `limit` of a thread's messages that satisfy `is_wanted`, newest first.
    pub fn latest_of_thread(
        &self,
        (inbox, thread): &(InboxId, ThreadKey),
        limit: usize,
        is_wanted: impl Fn(&MessageRecord) -> bool,
    ) -> Result<Vec<MessageRecord>, StorageError> {
        let recent = self.state.recent_of_thread(thread);
        let by = SearchKey::Feature(MessageRecord::thread_key(inbox, thread));
        let page = PageRequest {
            by,
            from: LogTime(0),
            to: LogTime(u64::MAX),
            limit,
            after: None,
            newest_first: true,
        };
        let (messages, _) = read_page(&self.store, &recent, page, |logged| {
            let message =
                self.message(logged).filter(|it| it.inbox == *inbox && it.thread == *thread);
            message.filter(|it| it.posted().is_some() && is_wanted(it)).cloned()
        })?;
        Ok(messages)
    }

    /// Returns the inbox and thread of a contact, if it is a conversation.
    pub fn thread_of(
        &self,
        contact: &ContactId,
    ) -> Result<Option<(InboxId, ThreadKey)>, StorageError> {
        let mut found = {
            let view = self.state.view();
            let live =
                view.centre().conversation(contact).map(|it| (it.inbox.clone(), it.thread.clone()));
            live.or_else(|| {
                view.centre()
                    .inactive_contact(contact)
                    .map(|it| (it.inbox.clone(), it.thread.clone()))
            })
        };
        if found.is_none() {
            self.visit_transcript(contact, |_, it| {
                found = Some((it.inbox.clone(), it.thread.clone()))
            })?;
        }
        Ok(found)
    }

    /// Visits a contact's messages and delivery results in log order.
    pub fn visit_transcript(
        &self,
        contact: &ContactId,
        mut visitor: impl FnMut(&LoggedRecord, &MessageRecord),
    ) -> Result<(), StorageError> {
        // Fetch these before reading the disk, so that no record is missed in between.
        let recent = self.state.recent_of_contact(contact);
        let mut last = None;
        let mut visit = |logged: LoggedRecord| {
            let position = Some((logged.index, logged.ordinal));
            if let Some(message) = self.message(&logged).filter(|_| position > last) {
                last = position;
                visitor(&logged, message);
            }
        };
        self.store
            .find_each(SearchKey::Feature(MessageRecord::transcript_key(contact)), &mut visit)?;
        recent.into_iter().for_each(visit);
        Ok(())
    }
}

/// Converts a message for a response. Returns `None` for any other record.
pub(super) fn message_to_wire(logged: &LoggedRecord) -> Option<api::RecordedMessage> {
    let Record::Message(message) = &logged.record else { return None };
    let stored::MessageRecord { contact, seq, inbox, thread, at_ms, body } = (&**message).into();
    let Body::Posted(posted) = body? else { return None };
    let (message, cursor) = (Some(posted), cursor_of(logged));
    Some(api::RecordedMessage {
        contact,
        seq,
        inbox,
        thread,
        at_ms,
        message,
        cursor,
        ..Default::default()
    })
}
