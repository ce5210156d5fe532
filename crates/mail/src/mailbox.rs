//! A mailbox as a source of conversations.

use std::convert::Infallible;

use acd::ids::{InboxId, QueueId};
use messaging::{InboxError, InboxSink, InboxSource, OutgoingReply};
use proto::error_text::ErrorText;
use proto::stored::v1::Channel;
use tokio::sync::{Mutex, Semaphore};
use upstream::originals::{OriginalError, OriginalPart};

use crate::account::Account;
use crate::compose::compose;
use crate::config::MailboxConfig;
use crate::imap::ImapConnection;
use crate::reader::MailReader;
use crate::{original, smtp};

/// The maximum number of concurrent downloads. Servers limit the connections of a user.
const DOWNLOADS_MAX: usize = 2;

/// One IMAP folder, and the SMTP server for its replies.
pub struct Mailbox {
    account: Account,
    reader: Mutex<MailReader>,
    downloads: Semaphore,
}

impl Mailbox {
    /// Creates a mailbox without connecting to its servers.
    pub fn new(config: MailboxConfig) -> Self {
        Self {
            account: Account::new(config),
            reader: Mutex::default(),
            downloads: Semaphore::new(DOWNLOADS_MAX),
        }
    }
}

impl InboxSource for Mailbox {
    const CHANNEL: Channel = Channel::Email;

    fn name(&self) -> &InboxId {
        &self.account.config.name
    }

    fn queue(&self) -> &QueueId {
        &self.account.config.queue
    }

    async fn receive(
        &self,
        cursor: Option<&str>,
        sink: &InboxSink,
    ) -> Result<Infallible, InboxError> {
        self.reader.lock().await.run(&self.account, cursor, sink).await
    }

    async fn send(&self, reply: &OutgoingReply) -> Result<(), InboxError> {
        let mail = compose(&self.account.config, reply)?;
        if reply.is_automatic {
            Ok(smtp::send_automatic(&self.account, &mail).await?)
        } else {
            Ok(smtp::send(&self.account, &mail).await?)
        }
    }

    async fn fetch_original(
        &self,
        locator: &str,
        part: OriginalPart,
    ) -> Result<Vec<u8>, OriginalError> {
        let _permit = self.downloads.acquire().await;
        original::fetch(&self.account, locator, part).await
    }

    async fn check(&self) -> Result<String, ErrorText> {
        ImapConnection::open(&self.account).await.map_err(|error| error.text())?;
        smtp::check(&self.account).await.map_err(|error| error.text())?;
        Ok(self.account.config.address.email.to_string())
    }
}
