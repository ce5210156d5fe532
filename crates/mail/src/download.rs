//! Downloads mail, and distinguishes an unreadable mail from a failing server.
//!
//! A mail is unreadable only if it has failed repeatedly, and fails again directly after another mail
//! has downloaded. Until then every error is the server's, and the read position does not move.

use std::time::Duration;

use jiff::Timestamp;
use tokio::time::Instant;

use crate::account::Account;
use crate::cursor::MailCursor;
use crate::error::MailError;
use crate::imap::{ImapConnection, MailSummary};

/// The number of failures after which a mail is compared with other mail.
const FAILURES_MIN: u32 = 3;

#[derive(Debug)]
pub(crate) enum MailDownload {
    Complete {
        summary: MailSummary,
        raw: Vec<u8>,
    },
    /// `headers` is empty if the server cannot return those either.
    Unreadable {
        summary: MailSummary,
        headers: Vec<u8>,
    },
    /// The mail has left the folder, or precedes the imported period.
    Skipped,
}

/// Consecutive failures of one mail.
struct FailureStreak {
    uid: u32,
    count: u32,
    since: Instant,
}

impl FailureStreak {
    /// Returns whether `error` has lasted too long for a passing fault.
    fn is_persistent(&self, error: &MailError) -> bool {
        self.count >= FAILURES_MIN
            && grace_period(error).is_some_and(|grace| self.since.elapsed() >= grace)
    }
}

/// Returns how long a mail that fails with `error` may delay later mail, or `None` if the error
/// concerns the whole account.
fn grace_period(error: &MailError) -> Option<Duration> {
    match error {
        MailError::Damaged(_) => Some(Duration::ZERO),
        MailError::Imap(_) => Some(Duration::from_secs(45)),
        // Some servers report a permanent defect of one mail as temporary.
        MailError::Unavailable(_) | MailError::TimedOut(_) => Some(Duration::from_secs(600)),
        _ => None,
    }
}

#[derive(Default)]
pub(crate) struct MailDownloader {
    streak: Option<FailureStreak>,
}

impl MailDownloader {
    /// Downloads the mail `uid`. May replace `connection`, which must be dropped after an error.
    pub async fn download(
        &mut self,
        account: &Account,
        connection: &mut ImapConnection,
        cursor: &MailCursor,
        uid: u32,
    ) -> Result<MailDownload, MailError> {
        let earlier = self.streak.take().filter(|streak| streak.uid == uid);
        let error = match fetch(connection, cursor, uid).await {
            Err(error) if grace_period(&error).is_some() => error,
            result => return result,
        };
        let streak = earlier.unwrap_or(FailureStreak { uid, count: 0, since: Instant::now() });
        let streak = self.streak.insert(FailureStreak { count: streak.count + 1, ..streak });
        if !streak.is_persistent(&error)
            || !probe_other_mail(account, connection, uid, streak.count).await?
        {
            return Err(error);
        }
        match fetch(connection, cursor, uid).await {
            Err(error) if streak.is_persistent(&error) => salvage(account, connection, uid).await,
            result => result,
        }
    }
}

async fn fetch(
    connection: &mut ImapConnection,
    cursor: &MailCursor,
    uid: u32,
) -> Result<MailDownload, MailError> {
    Ok(match connection.summary(uid).await?.filter(|&mail| !cursor.is_excluded(mail, None)) {
        Some(summary) => {
            MailDownload::Complete { summary, raw: connection.download(summary).await? }
        }
        None => MailDownload::Skipped,
    })
}

/// Downloads one of the newest mails other than `uid`, and returns whether there is any. Each
/// `attempt` selects another, because several mails may be unreadable.
async fn probe_other_mail(
    account: &Account,
    connection: &mut ImapConnection,
    uid: u32,
    attempt: u32,
) -> Result<bool, MailError> {
    const CANDIDATES_MAX: u32 = 100;
    connection.reopen(account).await?;
    let first = connection.last_uid.saturating_sub(CANDIDATES_MAX).max(1);
    let uids = connection.search(&format!("UID {first}:*")).await?;
    let others: Vec<u32> = uids.into_iter().rev().filter(|&other| other != uid).collect();
    let index = (attempt - FAILURES_MIN) as usize % others.len().max(1);
    let Some(&other) = others.get(index) else { return Ok(false) };
    let Some(summary) = connection.summary(other).await? else { return Ok(false) };
    connection.download(summary).await.map(|_| true)
}

/// Reads what remains of an unreadable mail, so that an agent can answer its sender.
async fn salvage(
    account: &Account,
    connection: &mut ImapConnection,
    uid: u32,
) -> Result<MailDownload, MailError> {
    let mut summary =
        MailSummary { uid, arrived_at: Timestamp::now().as_second(), ..MailSummary::default() };
    connection.reopen(account).await?;
    let headers = match connection.summary(uid).await {
        Ok(Some(found)) => {
            summary = found;
            connection.download_headers(uid).await
        }
        Ok(None) => return Ok(MailDownload::Skipped),
        Err(error) => Err(error),
    };
    match headers {
        Err(error) if grace_period(&error).is_some() => {
            connection.reopen(account).await?;
            Ok(MailDownload::Unreadable { summary, headers: Vec::new() })
        }
        headers => Ok(MailDownload::Unreadable { summary, headers: headers? }),
    }
}
