//! Copies agents' replies to the mailbox's Sent folder.

use crate::account::Account;
use crate::config::MailboxConfig;
use crate::error::MailError;
use crate::imap::{ImapConnection, encode_folder};

/// The SMTP servers that store a copy themselves.
const COPYING_SERVERS: [&str; 4] =
    ["smtp.gmail.com", "smtp.googlemail.com", "smtp.office365.com", "smtp-mail.outlook.com"];
/// The usual names on servers that mark no folder as `\Sent`.
const USUAL_NAMES: [&str; 5] = ["Sent", "Sent Items", "Sent Messages", "INBOX.Sent", "INBOX/Sent"];

pub(crate) fn needs_copies(config: &MailboxConfig) -> bool {
    match &config.sent_folder {
        Some(folder) => !folder.is_empty(),
        None => !COPYING_SERVERS.iter().any(|host| host.eq_ignore_ascii_case(&config.smtp.host)),
    }
}

/// Appends the mail `raw` to the Sent folder, which is created if necessary.
pub(crate) async fn store_copy(account: &Account, raw: &[u8]) -> Result<(), MailError> {
    let mut connection = ImapConnection::open(account).await?;
    let folders = connection.list_folders().await?;
    let usual = || {
        folders.iter().find(|it| USUAL_NAMES.iter().any(|name| name.eq_ignore_ascii_case(&it.name)))
    };
    let found = folders.iter().find(|it| it.is_sent).or_else(usual).map_or("Sent", |it| &it.name);
    let name =
        account.config.sent_folder.as_deref().map_or_else(|| found.to_owned(), encode_folder);
    if folders.iter().all(|it| it.name != name) {
        connection.create_folder(&name).await?;
    }
    connection.append(&name, raw).await
}
