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
use crate::compose::{QUOTED_MESSAGES_MAX, compose};
use crate::config::MailboxConfig;
use crate::imap::ImapConnection;
use crate::participants::MailThread;
use crate::reader::MailReader;
use crate::sent;
use crate::{original, smtp};

/// The maximum number of concurrent downloads. Servers limit the connections of a user.
const DOWNLOADS_MAX: usize = 2;
/// The maximum size of the received attachments in a forwarded mail.
const FORWARDED_BYTES_MAX: u64 = 25_000_000;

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

    /// Composes a reply. A forwarded mail also gets the received attachments of the mails that it quotes.
    async fn to_mail(&self, reply: &OutgoingReply) -> Result<Message, InboxError> {
        if !reply.content.is_forward {
            return Ok(compose(&self.account.config, reply)?);
        }
        let (mut whole, mut bytes) = (reply.clone(), 0);
        let quoted = MailThread::new(&reply.history).0.into_iter().rev().take(QUOTED_MESSAGES_MAX);
        for mail in Vec::from_iter(quoted.filter(|mail| mail.is_received)) {
            for (index, file) in mail.content.attachments.iter().enumerate() {
                bytes += file.bytes;
                if bytes > FORWARDED_BYTES_MAX {
                    return Err(InboxError::Undeliverable(
                        "the attachments to forward exceed 25 MB".to_owned(),
                    ));
                }
                let fetched = self
                    .fetch_original(&mail.content.locator, OriginalPart::Attachment(index))
                    .await;
                whole.files.push(fetched.map_err(|error| match error {
                    OriginalError::Unavailable(why) => InboxError::Temporary(why),
                    error => {
                        InboxError::Undeliverable(format!("cannot forward {}: {error}", file.name))
                    }
                })?);
                whole.content.attachments.push(file.clone());
            }
        }
        Ok(compose(&self.account.config, &whole)?)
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
