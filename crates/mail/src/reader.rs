//! Reads a folder's mail in order, from a replicated position.

use std::convert::Infallible;
use std::sync::Arc;

use jiff::Timestamp;
use messaging::{InboxError, InboxSink};
use tracing::{info, warn};

use crate::account::Account;
use crate::acknowledgement::AcknowledgementLimiter;
use crate::config::MailboxConfig;
use crate::cursor::{DAY_SECS, MailCursor};
use crate::download::{MailDownload, MailDownloader};
use crate::error::MailError;
use crate::imap::ImapConnection;
use crate::message::{MailHeaders, run_parser};
use crate::read_mail::ReadMail;
use crate::text::digest;
use crate::triage::{placeholder, triage};

/// The epoch of a folder that has never been opened. It causes a scan by arrival time.
const UNOPENED_EPOCH: &str = "unopened";

/// The local state of a mailbox's reader, which outlives its connections.
#[derive(Default)]
pub(crate) struct MailReader {
    downloader: MailDownloader,
    acknowledgements: AcknowledgementLimiter,
}

impl MailReader {
    /// Passes each mail after `position` to `sink`, until the server or the cluster fails.
    pub async fn run(
        &mut self,
        account: &Account,
        position: Option<&str>,
        sink: &InboxSink,
    ) -> Result<Infallible, InboxError> {
        let started_at = Timestamp::now().as_second();
        let opened = ImapConnection::open(account).await;
        if opened.is_err() && position.is_none() {
            // Mail that arrives before the first successful login must not count as old.
            let days = account.config.import_days;
            let cursor = MailCursor::initial(UNOPENED_EPOCH.to_owned(), 0, days, started_at);
            sink.advance(&cursor.to_string()).await?;
        }
        let mut connection = opened?;
        let mut cursor = resume(&account.config, &connection, position);
        sink.advance(&cursor.to_string()).await?;
        info!(inbox = %account.config.name, uid = cursor.uid, "mail folder opened");
        loop {
            let mut uids = connection.search(&cursor.search_criteria()).await?;
            // The range `N:*` includes the last mail even if its UID is below N.
            uids.retain(|&uid| uid > cursor.uid);
            for (index, &uid) in uids.iter().enumerate() {
                sink.report_backlog(uids.len() - index);
                match self.read(account, &mut connection, &mut cursor, uid).await? {
                    Some(mail) => {
                        sink.deliver(mail.into_threaded(sink).await?, &cursor.to_string()).await?
                    }
                    None => {
                        info!(inbox = %account.config.name, uid, "deleted or old mail skipped");
                        sink.advance(&cursor.to_string()).await?;
                    }
                }
            }
            sink.report_caught_up();
            if !crate::import::advance(self, account, &mut connection, &mut cursor, sink).await? {
                connection.wait_for_mail().await?;
            }
        }
    }

    /// Moves `cursor` past the mail `uid`, and returns the mail unless it is skipped.
    pub async fn read(
        &mut self,
        account: &Account,
        connection: &mut ImapConnection,
        cursor: &mut MailCursor,
        uid: u32,
    ) -> Result<Option<ReadMail>, MailError> {
        cursor.uid = uid;
        let download = self.downloader.download(account, connection, cursor, uid).await?;
        let (summary, raw, parsed) = match download {
            MailDownload::Skipped => return Ok(None),
            MailDownload::Complete { summary, raw } if !raw.is_empty() => {
                let (raw, own_address) = (Arc::new(raw), account.config.own_addresses());
                let shared = raw.clone();
                (summary, shared, run_parser(move || triage(&raw, summary, &own_address)).await)
            }
            MailDownload::Complete { summary, raw }
            | MailDownload::Unreadable { summary, headers: raw } => (summary, Arc::new(raw), None),
        };
        let mail = match parsed {
            Some(mail) => mail,
            None => {
                warn!(inbox = %account.config.name, uid, "mail is unreadable; enqueuing it as a file");
                let headers = run_parser(move || MailHeaders::parse(&raw)).await;
                placeholder(headers.unwrap_or_default(), summary, &cursor.epoch)
            }
        };
        if cursor.is_excluded(summary, mail.sent_at) {
            return Ok(None);
        }
        let now = Timestamp::now().as_second();
        cursor.advance(summary, now);
        let acknowledgement = account.config.acknowledgement.clone().filter(|_| {
            mail.may_acknowledge
                && now - summary.arrived_at < DAY_SECS
                && self.acknowledgements.try_claim(&mail.customer, &mail.id, now)
        });
        Ok(Some(ReadMail::new(mail, &account.config, summary.arrived_at, acknowledgement)))
    }
}

/// Returns the position at which to continue in the opened folder.
fn resume(
    config: &MailboxConfig,
    connection: &ImapConnection,
    position: Option<&str>,
) -> MailCursor {
    // Different folders may have the same UIDVALIDITY.
    let epoch = digest(8, &[&config.user, &config.folder, &connection.uid_validity.to_string()]);
    let Some(mut cursor) = position.and_then(MailCursor::parse) else {
        let now = Timestamp::now().as_second();
        return MailCursor::initial(epoch, connection.last_uid, config.import_days, now);
    };
    let was_opened = cursor.epoch != UNOPENED_EPOCH;
    if cursor.reconcile(epoch, connection.last_uid) && was_opened {
        warn!(inbox = %config.name, "the folder's UIDs changed; rescanning by arrival time");
    }
    cursor
}
