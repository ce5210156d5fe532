//! Chat visitors' images. A chat has no source from which to fetch a file, so each is an asset.
//!
//! From [`level::CONTACT_FILES`], records keep the images, and the state lists only those of live
//! chats, to count them. Below that level, the state keeps the latest images for a limited time.

use alloc::{format, string::String, vec::Vec};

use super::customer_table::{CustomerEntry, stored_entity};
use super::{ConversationSlots, Conversations, MessageContent, limits};
use crate::asset::Asset;
use crate::channel::Channel;
use crate::codec::stored::{malformed, stored_messages};
use crate::config::limit;
use crate::ids::{ContactId, InboxId, ThreadKey};
use crate::level;
use crate::output::record::{erasure_identifiers, raw_identifiers};
use crate::record::ContactFile;
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::text::{Attributes, Label};
use crate::time::{LogTime, Millis};

/// How long a discarded screenshot stays listed, so that nodes delete its asset promptly.
const DISCARDED_FOR: Millis = Millis::days(1);

#[derive(Clone)]
pub(super) struct Screenshot {
    /// The message's contact and sequence number, separated by a space.
    id: Label,
    pub(super) asset: Asset,
    about: Attributes,
    expires: LogTime,
    pub(super) is_discarded: bool,
}

stored_messages! { Screenshot { id, asset, about, is_discarded; expires as expires_ms } }
stored_entity!(Screenshot by id);

impl Screenshot {
    fn contact(&self) -> &str {
        self.id.as_str().rsplit_once(' ').map_or("", |(contact, _)| contact)
    }
}

impl CustomerEntry for Screenshot {
    fn ids(&self) -> Vec<String> {
        erasure_identifiers(raw_identifiers(Channel::Chat, &self.about, None), level::SHARED_INBOX)
    }

    fn deadline(&self) -> Option<LogTime> {
        Some(self.expires)
    }
}

impl Conversations {
    pub(super) fn discard_screenshot(&mut self, screenshot: Screenshot, now: LogTime) {
        let (about, expires) = (Attributes::default(), now.plus(DISCARDED_FOR));
        self.discarded.insert(Screenshot { about, expires, is_discarded: true, ..screenshot });
        if self.discarded.len() > limits::SCREENSHOTS_MAX {
            self.discarded.pop_due(LogTime(u64::MAX));
        }
    }

    pub(super) fn expire_screenshots(&mut self, now: LogTime) {
        while self.discarded.pop_due(now).is_some() {}
        while let Some(expired) = self.screenshots.pop_due(now) {
            self.discard_screenshot(expired, now);
        }
    }
}

impl Centre {
    /// Removes a closed chat's images from the state, if records keep them.
    pub(super) fn release_screenshots(&mut self, contact: &ContactId) {
        if self.supports_level(level::CONTACT_FILES) {
            let screenshots = &mut self.features.conversations.screenshots;
            if screenshots.len() > 0 {
                screenshots.remove_where(|it| it.contact() == contact.as_str());
            }
        }
    }

    /// Records all images, and removes those of closed chats from the state.
    pub(super) fn migrate_screenshots(&mut self) {
        let Conversations { screenshots, files, live, .. } = &mut self.features.conversations;
        // The table's order differs between replicas.
        let mut sorted: Vec<_> = screenshots.iter().collect();
        sorted.sort_by(|a, b| a.id.as_str().cmp(b.id.as_str()));
        files.extend(sorted.into_iter().filter_map(|it| {
            let (contact, about) = (ContactId::new(it.contact()).ok()?, it.about.clone());
            Some(ContactFile { contact, asset: it.asset, about, is_voicemail: false })
        }));
        screenshots.remove_where(|it| live.by_key(it.contact()).is_none());
    }

    /// Returns the image of message `seq` of `contact`, if the state lists it.
    pub fn screenshot(&self, contact: &str, seq: u32) -> Option<Asset> {
        Some(self.features.conversations.screenshots.get(&format!("{contact} {seq}"))?.asset)
    }

    /// Iterates over the images that were recently erased, or have expired.
    pub fn discarded_screenshots(&self) -> impl Iterator<Item = Asset> {
        self.features.conversations.discarded.iter().map(|it| it.asset)
    }

    /// Checks that a thread can receive an image of `bytes` bytes.
    ///
    /// # Errors
    ///
    /// Fails without an open chat, at a limit, and below feature level 6.
    pub fn check_screenshot(
        &self,
        inbox: &InboxId,
        thread: &ThreadKey,
        bytes: u64,
    ) -> Result<(), Rejection> {
        let contact =
            self.thread_conversation(inbox, thread).and_then(|it| self.contact(&it.contact));
        let chat = contact
            .filter(|it| it.channel == Channel::Chat && self.supports_level(level::SHARED_INBOX));
        let prefix = format!("{} ", chat.ok_or_else(misplaced_asset)?.id);
        let own = self
            .features
            .conversations
            .screenshots
            .iter()
            .filter(|it| it.id.as_str().starts_with(&prefix));
        limit("screenshots in a chat", own.count() + 1, limits::CHAT_SCREENSHOTS_MAX)?;
        limit("bytes of a screenshot", bytes as usize, limits::SCREENSHOT_BYTES_MAX)
    }

    /// Checks that an incoming message has no asset, or one screenshot.
    pub(super) fn check_inbound_assets(
        &self,
        inbox: &InboxId,
        thread: &ThreadKey,
        content: &MessageContent,
    ) -> Result<(), Rejection> {
        match content.assets().next() {
            None => Ok(()),
            Some(asset) if content.attachments.len() == 1 => {
                self.check_screenshot(inbox, thread, asset.bytes)
            }
            Some(_) => Err(misplaced_asset()),
        }
    }

    /// Keeps the image of a chat's last message.
    pub(super) fn keep_screenshot(
        &mut self,
        slots: ConversationSlots,
        asset: Asset,
    ) -> Result<(), Rejection> {
        let (contact, now, expires) =
            (self.contacts.get(slots.contact), self.now(), self.recent_until());
        let state = &mut self.features.conversations;
        let id =
            Label::new(&format!("{} {}", contact.id, state.live.get(slots.conversation).last_seq))?;
        if state.screenshots.len() >= limits::SCREENSHOTS_MAX
            && let Some(oldest) = state.screenshots.pop_due(LogTime(u64::MAX))
        {
            state.discard_screenshot(oldest, now);
        }
        state.screenshots.insert(Screenshot {
            id,
            asset,
            about: contact.consultation_subject(),
            expires,
            is_discarded: false,
        });
        Ok(())
    }
}

pub(super) fn misplaced_asset() -> Rejection {
    malformed("only an agent's reply can refer to assets".into())
}
