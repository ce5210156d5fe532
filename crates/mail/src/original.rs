//! Finds an ingested mail again, also after it has been moved to another folder.

use std::fmt;

use upstream::originals::{OriginalError, OriginalPart};

use crate::account::Account;
use crate::error::MailError;
use crate::imap::{ImapConnection, MailSummary, quote};
use crate::message::{ParsedMail, fingerprint, run_parser};

/// The maximum number of mails with the same Message-ID that are compared with a locator.
const CANDIDATES_MAX: usize = 5;

/// Downloads the mail at `locator`, and extracts `part`.
pub(crate) async fn fetch(
    account: &Account,
    locator: &str,
    part: OriginalPart,
) -> Result<Vec<u8>, OriginalError> {
    let locator = MailLocator::parse(locator).ok_or(OriginalError::Gone)?;
    let found = locator.download(account).await;
    let found = found.map_err(|error| OriginalError::Unavailable(error.to_string()))?;
    let (summary, raw) = found.ok_or(OriginalError::Gone)?;
    let was_readable = locator.fingerprint != summary.fingerprint();
    let extract = move || match part {
        OriginalPart::Text => Ok(ParsedMail::parse(&raw).text().into_bytes()),
        OriginalPart::Html => Ok(ParsedMail::parse(&raw).sanitised_html().into_bytes()),
        _ if summary.is_oversized() => Err(OriginalError::TooLarge),
        // The attachment after the mail's own is `message.eml`.
        OriginalPart::Attachment(index) if was_readable => {
            let attachment = ParsedMail::parse(&raw).attachment(index);
            Ok(attachment.unwrap_or(raw))
        }
        OriginalPart::Attachment(_) | OriginalPart::Raw => Ok(raw),
    };
    run_parser(extract)
        .await
        .ok_or_else(|| OriginalError::Unavailable("malformed mail".to_owned()))?
}

/// A stored reference to a mail.
pub(crate) struct MailLocator {
    uid: u32,
    /// Prevents a reassigned UID from opening another customer's mail.
    fingerprint: String,
    message_id: String,
}

impl MailLocator {
    /// Creates a locator. `fingerprint` is that of the headers, or of an unreadable mail's summary.
    pub fn new(uid: u32, fingerprint: String, message_id: &str) -> Self {
        Self { uid, fingerprint, message_id: message_id.to_owned() }
    }

    fn parse(text: &str) -> Option<Self> {
        let mut fields = text.splitn(3, ':');
        Some(Self {
            uid: fields.next()?.parse().ok()?,
            fingerprint: fields.next()?.to_owned(),
            message_id: fields.next()?.to_owned(),
        })
    }

    /// Downloads the mail by its UID, or else by its Message-ID. Returns `None` if no folder
    /// has it.
    async fn download(
        &self,
        account: &Account,
    ) -> Result<Option<(MailSummary, Vec<u8>)>, MailError> {
        let mut connection = ImapConnection::open(account).await?;
        let found = self.download_if_matching(&mut connection, self.uid).await?;
        if found.is_some() || self.message_id.is_empty() {
            return Ok(found);
        }
        if let Some(found) = self.search_folder(&mut connection).await? {
            return Ok(Some(found));
        }
        for folder in connection.list_folders().await? {
            match connection.examine(&folder.name).await {
                // A listed folder may be closed to this user. A lost connection fails the last command.
                Err(MailError::Imap(_)) => continue,
                opened => opened?,
            }
            if let Some(found) = self.search_folder(&mut connection).await? {
                return Ok(Some(found));
            }
        }
        connection.examine("INBOX").await.map(|()| None)
    }

    async fn search_folder(
        &self,
        connection: &mut ImapConnection,
    ) -> Result<Option<(MailSummary, Vec<u8>)>, MailError> {
        let criteria = format!("HEADER Message-ID {}", quote(&format!("<{}>", self.message_id)));
        for uid in connection.search(&criteria).await?.into_iter().take(CANDIDATES_MAX) {
            if let Some(found) = self.download_if_matching(connection, uid).await? {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }

    async fn download_if_matching(
        &self,
        connection: &mut ImapConnection,
        uid: u32,
    ) -> Result<Option<(MailSummary, Vec<u8>)>, MailError> {
        let Some(summary) = connection.summary(uid).await? else { return Ok(None) };
        let raw = connection.download(summary).await?;
        let expected = self.fingerprint.clone();
        let compare = move || {
            let is_match = summary.fingerprint() == expected || fingerprint(&raw) == expected;
            is_match.then_some((summary, raw))
        };
        Ok(run_parser(compare).await.flatten())
    }
}

impl fmt::Display for MailLocator {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{}", self.uid, self.fingerprint, self.message_id)
    }
}
