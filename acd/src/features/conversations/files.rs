//! Writes the [`ContactFile`] records, which keep assets after the state has released them.

use alloc::vec::Vec;

use crate::asset::Asset;
use crate::ids::ContactId;
use crate::level;
use crate::record::ContactFile;
use crate::state::centre::Centre;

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

    /// Records the voicemails and screenshots that the state holds at finalisation.
    pub(crate) fn migrate_contact_files(&mut self) {
        for (id, audio) in self.live_voicemails() {
            self.record_voicemail(&id, audio);
        }
        self.migrate_screenshots();
    }
}
