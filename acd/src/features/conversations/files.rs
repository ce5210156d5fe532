//! Writes the [`ContactFile`] records, which keep assets after the state has released them.

use alloc::vec::Vec;

use super::{Conversations, limits};
use crate::apply::Outcome;
use crate::asset::Asset;
use crate::ids::ContactId;
use crate::level;
use crate::output::record::raw_identifiers;
use crate::record::ContactFile;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::text::Attributes;

impl Centre {
    /// Returns the files that the last log entry added to contacts.
    pub(crate) fn file_records(&self) -> Vec<ContactFile> {
        let state = &self.features.conversations;
        let mut files = state.files.clone();
        if self.supports_level(level::CONTACT_FILES) {
            files.extend(state.records.iter().flat_map(ContactFile::of_message));
        }
        files
    }

    /// Records `audio` as the voicemail of the live contact `id`.
    pub(crate) fn record_voicemail(&mut self, id: &ContactId, audio: Asset) {
        let Some(contact) = self.contact(id) else { return };
        let about = contact.consultation_subject();
        let file = ContactFile { contact: id.clone(), asset: audio, about, is_voicemail: true };
        self.features.conversations.files.push(file);
    }

    /// Returns whether the leader has yet to record the files of replies that were delivered before
    /// finalisation. Only the message records name them.
    pub fn has_unrecorded_files(&self) -> bool {
        self.inboxes().any(|inbox| inbox.has_unrecorded_files)
    }

    pub(super) fn record_sent_files(
        &mut self,
        files: Vec<ContactFile>,
        erasure: u64,
        is_last: bool,
    ) -> Outcome {
        // A record that follows its customer's erasure would survive it.
        if erasure == self.erasures.latest_index() {
            let state = &mut self.features.conversations;
            state.files.extend(files.into_iter().take(limits::SENT_FILES_BATCH_MAX));
            state.inboxes.values_mut().for_each(|it| it.inbox.has_unrecorded_files &= !is_last);
        }
        Ok(Reply::Done)
    }

    /// Records the voicemails, screenshots and undelivered attachments that the state holds at
    /// finalisation.
    pub(crate) fn migrate_contact_files(&mut self) {
        for (id, audio) in self.live_voicemails() {
            self.record_voicemail(&id, audio);
        }
        self.migrate_screenshots();
        let Conversations { inboxes, files, .. } = &mut self.features.conversations;
        inboxes.values_mut().for_each(|it| it.inbox.has_unrecorded_files = true);
        for reply in inboxes.values().flat_map(|inbox| inbox.outbox.iter()) {
            // Without its customer's identifiers, a file could outlast their erasure.
            let Some(route) = &reply.route else { continue };
            let ids = raw_identifiers(route.channel, &route.attributes, None);
            let about = ids.iter().fold(Attributes::default(), |about, id| {
                about.with_prepended("customer", id).unwrap_or(about)
            });
            files.extend(reply.assets.iter().map(|asset| ContactFile {
                contact: reply.contact.clone(),
                asset: *asset,
                about: about.clone(),
                is_voicemail: false,
            }));
        }
    }
}
