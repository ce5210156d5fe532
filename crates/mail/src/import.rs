//! Offers the unread mail from before a mailbox was added, and imports it once an administrator
//! accepts. New mail is read between the batches.

use jiff::Timestamp;
use messaging::{InboxError, InboxSink};
use tracing::debug;

use crate::account::Account;
use crate::cursor::{MailCursor, SkippedMail};
use crate::error::MailError;
use crate::imap::ImapConnection;
use crate::reader::MailReader;

const BATCH_MAILS: usize = 50;

/// Updates the offer, and imports a batch if it is accepted. Returns whether a batch was imported.
pub(crate) async fn advance(
    reader: &mut MailReader,
    account: &Account,
    connection: &mut ImapConnection,
    cursor: &mut MailCursor,
    sink: &InboxSink,
) -> Result<bool, InboxError> {
    let Some(mut skipped) = cursor.skipped else { return Ok(false) };
    if skipped.last_uid == 0 {
        skipped.last_uid = find_last_skipped(connection, cursor).await?;
        cursor.skipped = Some(skipped);
    }
    let uids = search_unread(connection, skipped).await?;
    let mut decision = sink.offer_import(uids.len()).await;
    if decision == Ok(Some(false)) {
        decision = sink.offer_import(0).await.map(|_| Some(false));
    }
    match decision {
        // New mail must not wait for a cluster that cannot record offers yet.
        Err(error) => debug!(inbox = %account.config.name, %error, "import offer failed"),
        Ok(decision) if decision == Some(false) || uids.is_empty() => {
            cursor.skipped = None;
            sink.advance(&cursor.to_string()).await?;
        }
        Ok(None) => {}
        Ok(Some(_)) => {
            // This position excludes no mail.
            let mut all =
                MailCursor::initial(cursor.epoch.clone(), 0, 0, Timestamp::now().as_second());
            for &uid in uids.iter().take(BATCH_MAILS) {
                let mail = reader.read(account, connection, &mut all, uid).await?;
                cursor.skipped = Some(SkippedMail { after_uid: uid, ..skipped });
                let position = cursor.to_string();
                match mail {
                    Some(mail) => sink.deliver(mail.into_threaded(sink).await?, &position).await?,
                    None => sink.advance(&position).await?,
                }
            }
            return Ok(true);
        }
    }
    Ok(false)
}

async fn search_unread(
    connection: &mut ImapConnection,
    SkippedMail { after_uid, last_uid }: SkippedMail,
) -> Result<Vec<u32>, MailError> {
    // IMAP would swap the bounds of an empty range.
    if after_uid >= last_uid {
        return Ok(Vec::new());
    }
    connection.search(&format!("UID {}:{last_uid} UNSEEN", after_uid + 1)).await
}

/// Returns the UID of the last unread mail that arrived before the mailbox was added, or 0.
async fn find_last_skipped(
    connection: &mut ImapConnection,
    cursor: &MailCursor,
) -> Result<u32, MailError> {
    let Some(criteria) = cursor.skipped_criteria() else { return Ok(0) };
    for uid in connection.search(&criteria).await?.into_iter().rev() {
        if connection.summary(uid).await?.is_some_and(|mail| cursor.predates_mailbox(mail)) {
            return Ok(uid);
        }
    }
    Ok(0)
}
