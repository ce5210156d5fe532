//! Finds the message that names the customer of an e-mail thread that is too long to read in full.

use acd::features::conversations::{CUSTOMER_CHANGE_ID, MessageAuthor};
use acd::ids::{InboxId, ThreadKey};
use acd::record::MessageRecord;
use acd::time::LogTime;
use mail_thread::is_mail;
use proto::api::v1 as api;
use storage::StorageError;
use storage::records::{LoggedRecord, SearchKey, cursor_of};

use super::records::{MessageReader, message_to_wire};

/// Returns the latest change of the customer that precedes `oldest` in its thread, or else the
/// thread's first mail. Ignores records before `since`. Returns `None` unless `oldest` is an e-mail.
pub(super) fn find_customer_message(
    reader: &MessageReader,
    oldest: &api::RecordedMessage,
    since: LogTime,
) -> Result<Option<api::RecordedMessage>, StorageError> {
    let ids = InboxId::new(&oldest.inbox).ok().zip(ThreadKey::new(&oldest.thread).ok());
    let Some((inbox, thread)) = ids.filter(|_| is_mail(oldest)) else { return Ok(None) };
    // Fetch these before reading the disk, so that no record is missed in between.
    let recent = reader.state.recent_of_thread(&thread);
    let mut found = None;
    let mut visit = |logged: &LoggedRecord| {
        let message = reader.message(logged).filter(|it| it.inbox == inbox && it.thread == thread);
        let Some(posted) = message.and_then(MessageRecord::posted) else { return };
        let names_customer = match posted.author {
            MessageAuthor::System => posted.id.as_str() == CUSTOMER_CHANGE_ID,
            MessageAuthor::Customer | MessageAuthor::Agent => found.is_none(),
        };
        if names_customer
            && !posted.content.is_note
            && logged.timestamp >= since
            && cursor_of(logged) < oldest.cursor
        {
            found = message_to_wire(logged);
        }
    };
    let by = SearchKey::Feature(MessageRecord::thread_key(&inbox, &thread));
    reader.store.find_each(by, |logged| visit(&logged))?;
    for logged in &recent {
        visit(logged);
    }
    Ok(found)
}
