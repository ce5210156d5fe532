//! Reads a folder's mail in order, from a replicated position.

use std::convert::Infallible;

use acd::ids::ThreadKey;
use acd::limits::CUSTOMER_BYTES_MAX;
use jiff::Timestamp;
use messaging::{InboxError, InboxSink, IncomingMessage};
use tracing::{info, warn};

use crate::account::Account;
use crate::acknowledgement::AcknowledgementLimiter;
use crate::config::MailboxConfig;
use crate::cursor::{DAY_SECS, MailCursor};
use crate::error::MailError;
use crate::imap::{ImapConnection, MailSummary};
use crate::message::run_parser;
use crate::text::digest;
use crate::triage::{MailHandling, TriagedMail, triage};

/// The number of failed downloads after which a mail is enqueued without its content.
const DOWNLOAD_ATTEMPTS_MAX: u32 = 3;

/// The local state of a mailbox's reader, which outlives its connections.
#[derive(Default)]
pub(crate) struct MailReader {
    /// The UID whose download failed last, and the number of its failures.
    failures: (u32, u32),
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
        let mut connection = ImapConnection::open(account).await?;
        let mut cursor = resume(&account.config, &connection, position);
        sink.advance(&cursor.to_string()).await?;
        info!(inbox = %account.config.name, uid = cursor.uid, "mail folder opened");
        loop {
            let mut uids = connection.search(&cursor.search_criteria()).await?;
            // The range `N:*` includes the last mail even if its UID is below N.
            uids.retain(|&uid| uid > cursor.uid);
            for uid in uids {
                let read = self.read(account, &mut connection, &mut cursor, uid).await;
                match read.inspect_err(|_| self.failures = (uid, self.failure_count(uid) + 1))? {
                    Some(message) => sink.deliver(message, &cursor.to_string()).await?,
                    None => {
                        info!(inbox = %account.config.name, uid, "automatic or old mail skipped");
                        sink.advance(&cursor.to_string()).await?;
                    }
                }
            }
            sink.report_caught_up();
            connection.wait_for_mail().await?;
        }
    }

    fn failure_count(&self, uid: u32) -> u32 {
        if self.failures.0 == uid { self.failures.1 } else { 0 }
    }

    /// Moves `cursor` past the mail `uid`, and returns the mail unless it is skipped.
    async fn read(
        &mut self,
        account: &Account,
        connection: &mut ImapConnection,
        cursor: &mut MailCursor,
        uid: u32,
    ) -> Result<Option<IncomingMessage>, MailError> {
        cursor.uid = uid;
        let now = Timestamp::now().as_second();
        let summary = if self.failure_count(uid) <= DOWNLOAD_ATTEMPTS_MAX {
            connection.summary(uid).await?
        } else {
            // Even the metadata is unreadable. The UID in place of the size keeps placeholders distinct.
            Some(MailSummary { uid, bytes: uid, arrived_at: now, is_seen: false })
        };
        let Some(summary) = summary.filter(|&mail| !cursor.is_excluded(mail, None)) else {
            return Ok(None);
        };
        let mail = self.download(account, connection, summary).await?;
        let Some(mail) = mail.filter(|mail| !cursor.is_excluded(summary, mail.sent_at)) else {
            return Ok(None);
        };
        cursor.advance(summary, now);
        let mut message = IncomingMessage {
            thread: ThreadKey::new(&mail.thread).expect("32 hexadecimal digits are a valid key"),
            id: mail.id,
            content: mail.content,
            is_notice: mail.handling == MailHandling::Notice,
            attributes: Vec::new(),
            acknowledgement: None,
        };
        if let MailHandling::Route { customer, may_acknowledge } = mail.handling {
            message.acknowledgement = account.config.acknowledgement.clone().filter(|_| {
                may_acknowledge
                    && now - summary.arrived_at < DAY_SECS
                    && self.acknowledgements.try_claim(&customer, &message.id, now)
            });
            if !(1..=CUSTOMER_BYTES_MAX).contains(&customer.len()) {
                // Without a customer id, the mail could not be erased.
                message.attributes.push(("customer", format!("mail-{}", mail.thread)));
            }
            // The sender of a bounce is not the customer.
            if message.content.reply_to == customer && !message.content.sender_name.is_empty() {
                message.attributes.push(("name", message.content.sender_name.clone()));
            }
            message.attributes.extend((!customer.is_empty()).then_some(("from", customer)));
        }
        Ok(Some(message))
    }

    /// Downloads and classifies a mail. An unreadable mail yields a placeholder, so that it is neither
    /// lost nor blocks the folder.
    async fn download(
        &self,
        account: &Account,
        connection: &mut ImapConnection,
        summary: MailSummary,
    ) -> Result<Option<TriagedMail>, MailError> {
        let uid = summary.uid;
        if self.failure_count(uid) < DOWNLOAD_ATTEMPTS_MAX {
            let raw = connection.download(summary).await?;
            let own_address = account.config.address.email.to_string();
            if let Some(mail) = run_parser(move || triage(&raw, summary, &own_address)).await {
                return Ok(mail);
            }
        }
        warn!(inbox = %account.config.name, uid, "mail is unreadable; enqueuing it as a file");
        Ok(triage(&[], summary, ""))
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
    if cursor.reconcile(epoch, connection.last_uid) {
        warn!(inbox = %config.name, "the folder's UIDs changed; rescanning by arrival time");
    }
    cursor
}
