//! A Telegram bot as an inbox, by long polling of the [Bot API](https://core.telegram.org/bots/api).

mod api;
mod config;
mod content;
mod json;
mod split;
#[cfg(test)]
mod tests;
mod update;

use std::collections::VecDeque;
use std::convert::Infallible;

use acd::features::conversations::InboxId;
use acd::ids::QueueId;
use data_encoding::HEXLOWER;
use i18n::error_text;
use proto::error_text::ErrorText;
use proto::stored::v1::Channel;
use ring::digest::{SHA256, digest};
use serde_json::{Value, json};
use tokio::sync::Mutex;
use upstream::originals::{OriginalError, OriginalPart};

use self::api::{BotApi, LONG_POLL_SECS};
pub use self::config::{TelegramConfig, TelegramToml};
use crate::{InboxError, InboxSink, InboxSource, OutgoingReply};

/// The number of sent parts that a bot remembers.
const SENT_PARTS_MAX: usize = 4_096;

/// A Telegram bot, whose private chats are threads.
pub struct TelegramBot {
    api: BotApi,
    /// The contact, sequence number, time and index of recent parts. Telegram has no idempotency
    /// keys, and the retry of a reply with several parts must not repeat the first ones.
    sent_parts: Mutex<VecDeque<(String, u32, u64, usize)>>,
}

impl TelegramBot {
    /// Creates a bot without contacting Telegram.
    pub fn new(config: TelegramConfig) -> Self {
        Self { api: BotApi::new(config), sent_parts: Mutex::default() }
    }

    async fn on_update(&self, update: &Value, sink: &InboxSink) -> Result<(), InboxError> {
        let TelegramConfig { name, greeting, acknowledgement, .. } = &self.api.config;
        if let Some(greeting) = greeting
            && let Some(chat) = update::started_chat(update)
        {
            match self.api.send_message(chat, greeting).await {
                // A customer who has blocked the bot again expects no answer.
                Ok(()) | Err(InboxError::Undeliverable(_)) => return Ok(()),
                // Retrying would delay other customers' messages, so an agent greets instead.
                Err(error) => tracing::warn!(inbox = %name, %error, "Telegram greeting failed"),
            }
        }
        let cursor = update["update_id"].as_i64().unwrap_or_default().to_string();
        for mut message in update::parse(name, update) {
            message.acknowledgement.clone_from(acknowledgement);
            sink.deliver(message, &cursor).await?;
        }
        Ok(())
    }
}

impl InboxSource for TelegramBot {
    const CHANNEL: Channel = Channel::Message;

    fn name(&self) -> &InboxId {
        &self.api.config.name
    }

    fn queue(&self) -> &QueueId {
        &self.api.config.queue
    }

    /// Starts at Telegram's first unconfirmed update, and relies on the cluster's deduplication.
    ///
    /// An offset is sent only once, to confirm the updates just committed. Update ids restart at
    /// random after an idle week, so an old offset, such as the cursor, could discard new messages.
    async fn receive(&self, _: Option<&str>, sink: &InboxSink) -> Result<Infallible, InboxError> {
        // The first poll returns at once, which establishes the inbox's health.
        let (mut offset, mut timeout) = (None, 0);
        loop {
            let mut request =
                json!({ "timeout": timeout, "allowed_updates": ["message", "edited_message"] });
            if let Some(offset) = offset.take() {
                request["offset"] = Value::from(offset);
            }
            let updates = self.api.get_updates(request).await?;
            for (index, update) in updates.iter().enumerate() {
                sink.report_backlog(updates.len() - index);
                self.on_update(update, sink).await?;
                offset = update["update_id"].as_i64().map(|id| id.saturating_add(1)).or(offset);
            }
            sink.report_caught_up();
            timeout = LONG_POLL_SECS;
        }
    }

    async fn send(&self, reply: &OutgoingReply) -> Result<(), InboxError> {
        let chat = reply.last_customer_message().and_then(|message| message.reply_to.parse().ok());
        let chat = chat.ok_or_else(|| {
            InboxError::Undeliverable("the conversation has no Telegram chat".into())
        })?;
        let texts = split::split_text(&reply.content.text);
        for index in 0..texts.len() + reply.files.len() {
            let part = (reply.contact.clone(), reply.seq, reply.at_ms, index);
            if self.sent_parts.lock().await.contains(&part) {
                continue;
            }
            match index.checked_sub(texts.len()) {
                None => self.api.send_message(chat, texts[index]).await?,
                Some(file) => {
                    let name = &reply.content.attachments[file].name;
                    self.api.send_document(chat, name, &reply.files[file]).await?;
                }
            }
            let mut sent = self.sent_parts.lock().await;
            sent.push_front(part);
            sent.truncate(SENT_PARTS_MAX);
        }
        Ok(())
    }

    async fn fetch_original(
        &self,
        locator: &str,
        part: OriginalPart,
    ) -> Result<Vec<u8>, OriginalError> {
        match part {
            OriginalPart::Attachment(index) => {
                self.api.download(locator.split(' ').nth(index).ok_or(OriginalError::Gone)?).await
            }
            _ => Err(OriginalError::Gone),
        }
    }

    async fn check(&self) -> Result<String, ErrorText> {
        // `getUpdates` would interrupt the lease holder's poll.
        let bot = self.api.probe("getMe").await?;
        let webhook = self.api.probe("getWebhookInfo").await?;
        if webhook["url"].as_str().is_some_and(|url| !url.is_empty()) {
            return Err(error_text!("channel-telegram-webhook"));
        }
        Ok(format!("@{}", bot["username"].as_str().unwrap_or_default()))
    }
}

/// Returns a 128-bit hash in hexadecimal.
fn hex_digest(bytes: &[u8]) -> String {
    HEXLOWER.encode(&digest(&SHA256, bytes).as_ref()[..16])
}
