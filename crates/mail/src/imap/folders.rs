//! Commands about an account's other folders. Names are in their encoded form.

use async_imap::error::Error as ImapError;
use async_imap::imap_proto::{MailboxDatum, NameAttribute, Response};

use super::{ImapConnection, quote};
use crate::error::MailError;
use crate::responses::classify_imap;

pub(crate) struct Folder {
    pub name: String,
    /// Whether the server marks the folder as `\Sent` (RFC 6154).
    pub is_sent: bool,
}

impl ImapConnection {
    /// Lists the folders that can hold mail.
    pub async fn list_folders(&mut self) -> Result<Vec<Folder>, MailError> {
        let mut folders = Vec::new();
        self.run(r#"LIST "" "*""#, |response| {
            if let Response::MailboxData(MailboxDatum::List(listed)) = response
                && !listed.name_attributes.contains(&NameAttribute::NoSelect)
            {
                folders.push(Folder {
                    name: listed.name.to_string(),
                    is_sent: listed.name_attributes.contains(&NameAttribute::Sent),
                });
            }
        })
        .await?;
        Ok(folders)
    }

    /// Opens another folder for reading. `uid_validity` and `last_uid` keep their values.
    pub async fn examine(&mut self, folder: &str) -> Result<(), MailError> {
        self.run(&format!("EXAMINE {}", quote(folder)), |_| {}).await
    }

    pub async fn create_folder(&mut self, folder: &str) -> Result<(), MailError> {
        self.run(&format!("CREATE {}", quote(folder)), |_| {}).await?;
        self.run(&format!("SUBSCRIBE {}", quote(folder)), |_| {}).await
    }

    /// Stores the mail `raw` in `folder`, marked as read. The caller must limit the time.
    pub async fn append(&mut self, folder: &str, raw: &[u8]) -> Result<(), MailError> {
        self.session.append(folder, Some("(\\Seen)"), None, raw).await.map_err(
            |error| match error {
                ImapError::No(reason) => classify_imap(&reason),
                error => error.into(),
            },
        )
    }
}
