//! Reads the files of agents' earlier mails that a forward includes.

use client::{Client, ClientError};
use proto::api::v1 as api;
use proto::stored::v1 as stored;

use crate::{InboxError, OutgoingReply};

/// Exceeds the size of any forward that can be sent.
const BYTES_MAX: u64 = 32 << 20;

/// Returns the files of the mails that `forward` names, except those that are no longer stored.
pub(crate) async fn load(
    client: &Client,
    forward: &OutgoingReply,
) -> Result<Vec<(stored::Asset, Vec<u8>)>, InboxError> {
    let (mut files, mut bytes) = (Vec::new(), 0_u64);
    for mail in &forward.history {
        let is_named =
            forward.content.references.contains(&format!("{} {}", mail.contact, mail.seq));
        let content = mail.message.as_ref().and_then(|posted| posted.content.as_ref());
        let Some(content) = content.filter(|_| is_named) else { continue };
        for (attachment, file) in (0..).zip(&content.attachments) {
            let Some(asset) = &file.asset else { continue };
            bytes += asset.bytes;
            if bytes > BYTES_MAX {
                return Ok(files);
            }
            let (contact, seq) = (mail.contact.clone(), mail.seq);
            match client.ask(api::GetScreenshotRequest { contact, seq, attachment }).await {
                Err(ClientError::NotFound { .. }) => {}
                Err(error) if error.is_data_loss() => {}
                file => files.push((asset.clone(), file?.content.to_vec())),
            }
        }
    }
    Ok(files)
}
