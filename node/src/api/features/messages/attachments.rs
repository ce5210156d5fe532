//! The files that are assets: agents' attachments and visitors' screenshots.

use acd::asset::Asset;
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
use tonic::{Code, Status};

use super::access::is_assigned;
use super::{MessagesService, check_current, check_inbox_access};
use crate::api::reads::service::{Viewer, malformed, not_found_status};
use crate::assets::UploadKind;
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
        self.node.assets().check_budget(UploadKind::Attachment)?;
        let asset = self.node.assets().publish(request.content).await?;
        if self.node.state().view().centre().version() < level::CONTACT_FILES {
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
        self.node.assets().check_budget(UploadKind::Screenshot)?;
        Ok(self.node.assets().publish(request.content).await?.into())
    }

    /// Returns a visitor's screenshot, or a file that an agent sent.
    pub(super) async fn screenshot(
        &self,
        caller: &Caller,
        api::GetScreenshotRequest { contact, seq, attachment }: api::GetScreenshotRequest,
    ) -> Result<api::AttachmentContent, Status> {
        // This read authorises and audits the request.
        let message = api::ListMessagesRequest {
            contact,
            after_seq: seq.saturating_sub(1),
            limit: 1,
            linearizable: true,
        };
        let mut page = self.transcript(caller, message).await?;
        let asset = page.messages.pop().filter(|it| it.seq == seq).and_then(|recorded| {
            let file = recorded.message?.content?.attachments.into_iter().nth(attachment as usize);
            Asset::try_from(file?.asset?).ok()
        });
        let not_stored = || errors::not_found(error_text!("screenshot-expired"));
        let asset = asset.ok_or_else(not_stored)?;
        match self.node.assets().read_contact_file(asset, self.node.state()).await {
            Err(status) if status.code() == Code::NotFound => Err(not_stored()),
            content => Ok(api::AttachmentContent { content: content? }),
        }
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
