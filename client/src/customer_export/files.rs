//! The voicemails, screenshots and sent files of a customer export.

use acd::features::voicemail::DURATION_ATTRIBUTE;
use data_encoding::BASE64;
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;

use super::contacts::attribute;
use super::{Attribute, CustomerExport, ExportGap, Source};
use crate::ClientError;

/// The size from which an export, which is built in memory, includes no further file.
const CONTENT_BYTES_MAX: usize = 200 << 20;

/// A file that the cluster stores with one of the customer's contacts.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[schemars(inline)]
pub struct ExportedFile {
    /// ID of the contact.
    pub contact: String,
    /// The `seq` of the file's message. Null for a voicemail.
    pub message: Option<u32>,
    /// File name.
    pub name: String,
    /// The content, in Base64.
    pub content: String,
}

/// A file to read: a message's attachment by `seq` and index, or else the contact's voicemail.
pub(super) struct FileLocation {
    contact: String,
    attachment: Option<(u32, u32)>,
    name: String,
}

/// Returns the attachments of `recorded` that the cluster stores, unlike those in a mailbox.
pub(super) fn stored_attachments(recorded: &api::RecordedMessage) -> Vec<FileLocation> {
    let content = recorded.message.as_ref().and_then(|posted| posted.content.as_ref());
    let files = (0..).zip(content.into_iter().flat_map(|content| &content.attachments));
    files
        .filter(|(_, file)| file.asset.is_some())
        .map(|(index, file)| FileLocation {
            contact: recorded.contact.clone(),
            attachment: Some((recorded.seq, index)),
            name: file.name.clone(),
        })
        .collect()
}

fn voicemail_of(contact: &str, attributes: &[Attribute]) -> Option<FileLocation> {
    attribute(attributes, DURATION_ATTRIBUTE).map(|_| FileLocation {
        contact: contact.to_owned(),
        attachment: None,
        name: "voicemail.wav".to_owned(),
    })
}

impl CustomerExport {
    /// Adds the contacts' voicemails and `attachments`. A file that was deleted below feature level 7
    /// is no gap, because the cluster no longer holds it.
    pub(super) async fn add_files(
        &mut self,
        source: Source<'_>,
        attachments: Vec<FileLocation>,
    ) -> Result<(), ClientError> {
        let closed = self.own.contacts.iter().map(|it| voicemail_of(&it.contact, &it.attributes));
        let live = self.own.live.iter().map(|it| voicemail_of(&it.id, &it.attributes));
        let locations: Vec<_> = closed.chain(live).flatten().chain(attachments).collect();
        let mut bytes = 0;
        for FileLocation { contact, attachment, name } in locations {
            if bytes >= CONTENT_BYTES_MAX {
                self.gaps.insert(ExportGap::Files);
                break;
            }
            let content = match attachment {
                Some((seq, attachment)) => {
                    let contact = contact.clone();
                    let request = api::GetScreenshotRequest { contact, seq, attachment };
                    source.query(request).await.map(|file| file.content)
                }
                None => source.client.voicemail_audio(source.owner, &contact).await,
            };
            let content = match content {
                Err(ClientError::NotFound { .. }) => continue,
                Err(error)
                    if error.is_data_loss()
                        || matches!(error, ClientError::NotPermitted { .. }) =>
                {
                    self.gaps.insert(ExportGap::Files);
                    continue;
                }
                content => BASE64.encode(&content?),
            };
            bytes += content.len();
            let message = attachment.map(|(seq, _)| seq);
            self.own.files.push(ExportedFile { contact, message, name, content });
        }
        Ok(())
    }
}
