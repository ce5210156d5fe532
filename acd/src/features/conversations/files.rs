//! Writes the [`ContactFile`] records, which keep assets after the state has released them.

use alloc::vec::Vec;

use super::Conversations;
use crate::asset::Asset;
use crate::ids::ContactId;
use crate::level;
use crate::output::record::raw_identifiers;
use crate::record::ContactFile;
use crate::state::centre::Centre;
use crate::text::Attributes;

impl Centre {
    /// Returns the files that the last log entry added to contacts.
    pub(crate) fn file_records(&self) -> Vec<ContactFile> {
        let state = &self.features.conversations;
        let mut files = state.files.clone();
        if self.supports_level(level::CONTACT_FILES) {
            for record in &state.records {
                let Some(message) = record.posted() else { continue };
                files.extend(message.content.assets().map(|asset| ContactFile {
                    contact: record.contact.clone(),
                    asset,
                    about: message.about.clone(),
                    is_voicemail: false,
                }));
            }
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

    /// Records the voicemails, screenshots and undelivered attachments that the state holds at
    /// finalisation.
    pub(crate) fn migrate_contact_files(&mut self) {
        for (id, audio) in self.live_voicemails() {
            self.record_voicemail(&id, audio);
        }
        self.migrate_screenshots();
        let Conversations { inboxes, files, .. } = &mut self.features.conversations;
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
