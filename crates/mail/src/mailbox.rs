//! A mailbox as a source of conversations.

use std::convert::Infallible;

use acd::ids::{InboxId, QueueId};
use lettre::Message;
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
use crate::{forward, original, sent, smtp};

/// The maximum number of concurrent downloads. Servers limit the connections of a user.
const DOWNLOADS_MAX: usize = 2;

/// One IMAP folder, and the SMTP server for its replies.
pub struct Mailbox {
    account: Account,
    reader: Mutex<MailReader>,
    downloads: Semaphore,
    /// Held while a reply is copied, so that only one connection creates the Sent folder.
    copying: Mutex<()>,
}

impl Mailbox {
    /// Creates a mailbox without connecting to its servers.
    pub fn new(config: MailboxConfig) -> Self {
        Self {
            account: Account::new(config),
            reader: Mutex::default(),
            downloads: Semaphore::new(DOWNLOADS_MAX),
            copying: Mutex::default(),
        }
    }

    /// Composes a reply, or a forward with the originals of its mails.
    async fn to_mail(&self, reply: &OutgoingReply) -> Result<Message, InboxError> {
        if !reply.content.is_forward {
            return Ok(compose(&self.account.config, reply)?);
        }
        let fetch =
            |locator: String, part| async move { self.fetch_original(&locator, part).await };
        Ok(compose(&self.account.config, &forward::load(reply, fetch).await?)?)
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
        let mail = self.to_mail(reply).await?;
        if reply.is_automatic {
            Ok(smtp::send_automatic(&self.account, &mail).await?)
        } else {
            Ok(smtp::send(&self.account, &mail).await?)
        }
    }

    async fn archive(&self, reply: &OutgoingReply) -> Option<Result<(), InboxError>> {
        if reply.is_automatic || !sent::needs_copies(&self.account.config) {
            return None;
        }
        let _only_copy = self.copying.lock().await;
        let copy = async {
            Ok(sent::store_copy(&self.account, &self.to_mail(reply).await?.formatted()).await?)
        };
        Some(copy.await)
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
