//! The files that are assets: agents' attachments until their delivery, and visitors' screenshots.

use acd::channel::Channel;
use acd::command::Submission;
use acd::features::conversations::ConversationCommand;
use acd::ids::{ContactId, InboxId, PrincipalId, ThreadKey};
use acd::level;
use i18n::{error_text, rejection_error};
use openraft_rt::AsyncRuntime;
use proto::ATTACHMENT_BYTES_MAX;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use tonic::Status;

use super::access::is_assigned;
use super::{MessagesService, check_current, check_inbox_access};
use crate::api::reads::service::{Viewer, malformed, not_found_status};
use crate::errors;
use crate::rpc::Caller;
use crate::submit::Answer;

impl<RT: AsyncRuntime> MessagesService<RT> {
    pub(super) async fn store_attachment(
        &self,
        caller: &PrincipalId,
        request: api::UploadAttachmentRequest,
    ) -> Result<stored::Asset, Status> {
        let id = ContactId::new(&request.contact).map_err(malformed)?;
        if !(1..=ATTACHMENT_BYTES_MAX).contains(&request.content.len()) {
            return Err(errors::invalid_argument(error_text!(
                "attachment-size",
                max = ATTACHMENT_BYTES_MAX >> 20
            )));
        }
        check_current(&self.node)?;
        let check = self.reads.read_state(Viewer::Unscoped, true, |centre, _| {
            let is_own = centre.conversation(&id).is_some() && is_assigned(centre, caller, &id);
            match centre.contact(&id).filter(|_| is_own).map(|contact| contact.channel) {
                None => Err(not_found_status("contact", id.as_str())),
                Some(Channel::Chat) => {
                    Err(errors::invalid_argument(error_text!("attachment-in-web-chat")))
                }
                Some(_) => Ok(()),
            }
        });
        check.await?;
        let asset = self.node.assets().publish(request.content).await?;
        if self.node.state().view().centre().version() < level::CALL_PRIVACY {
            return Ok(asset.into());
        }
        let keep = ConversationCommand::KeepDraftFile { contact: id, asset };
        match self.node.router().call(&Submission::new(caller.clone(), keep.into())).await {
            Answer::Committed { .. } => Ok(asset.into()),
            Answer::Rejected { code, message, values, .. } => {
                Err(errors::not_found(rejection_error(&code, message, values)))
            }
            Answer::Unavailable { message, .. } | Answer::Unknown { message } => {
                Err(errors::unavailable(errors::relayed(message)))
            }
        }
    }

    pub(super) async fn store_screenshot(
        &self,
        caller: &PrincipalId,
        request: api::UploadScreenshotRequest,
    ) -> Result<stored::Asset, Status> {
        let inbox = InboxId::new(&request.inbox).map_err(malformed)?;
        let thread = ThreadKey::new(&request.thread).map_err(malformed)?;
        check_current(&self.node)?;
        let check = self.reads.read_state(Viewer::Unscoped, true, |centre, _| {
            check_inbox_access(centre, caller, &inbox)?;
            centre
                .check_screenshot(&inbox, &thread, request.content.len() as u64)
                .map_err(malformed)
        });
        check.await?;
        Ok(self.node.assets().publish(request.content).await?.into())
    }

    pub(super) async fn screenshot(
        &self,
        caller: &Caller,
        api::GetScreenshotRequest { contact, seq }: api::GetScreenshotRequest,
    ) -> Result<api::AttachmentContent, Status> {
        // This read authorises and audits the request.
        let message = api::ListMessagesRequest {
            contact: contact.clone(),
            after_seq: seq.saturating_sub(1),
            limit: 1,
            linearizable: true,
        };
        let is_readable = !self.transcript(caller, message).await?.messages.is_empty();
        let asset =
            self.node.state().view().centre().screenshot(&contact, seq).filter(|_| is_readable);
        let asset = asset.ok_or_else(|| errors::not_found(error_text!("screenshot-expired")))?;
        Ok(api::AttachmentContent { content: self.node.assets().read(asset).await? })
    }

    pub(super) async fn attachment(
        &self,
        caller: &PrincipalId,
        request: api::GetAttachmentRequest,
    ) -> Result<api::AttachmentContent, Status> {
        let inbox = InboxId::new(&request.inbox).map_err(malformed)?;
        let find = self.reads.read_state(Viewer::Unscoped, true, |centre, _| {
            check_inbox_access(centre, caller, &inbox)?;
            let mut assets = centre.outbox(&inbox).flat_map(|entry| entry.assets.iter().copied());
            let asset = assets.find(|asset| request.asset == Some((*asset).into()));
            asset.ok_or_else(|| errors::not_found(error_text!("attachment-not-in-outbox")))
        });
        let (_, asset) = find.await?;
        Ok(api::AttachmentContent { content: self.node.assets().read(asset).await? })
    }
}
