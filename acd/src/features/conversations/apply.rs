//! Dispatch of conversation commands.

use super::receive::InboundMessage;
use super::{ConversationCommand, limits};
use crate::apply::Outcome;
use crate::codec::stored::missing;
use crate::config::limit;
use crate::ids::PrincipalId;
use crate::reply::Reply;
use crate::state::centre::Centre;

impl Centre {
    pub(super) fn conversation_command(
        &mut self,
        principal: &PrincipalId,
        command: ConversationCommand,
    ) -> Outcome {
        use ConversationCommand as C;
        if let Some(inbox) = command.inbox() {
            self.check_inbox_access(principal, inbox)?;
        }
        let typing_until = self.clocks.now.plus(limits::TYPING_DURATION);
        match command {
            C::Lease { inbox, holder, cursor } => {
                self.lease_inbox(principal, &inbox, holder, cursor)
            }
            C::Receive { inbox, thread, id, content, route, progress } => {
                let inbound = InboundMessage { inbox, thread, id, content, route, progress };
                self.receive_message(principal, inbound)
            }
            C::ReportDelivery { inbox, contact, seq, failure } => {
                self.report_delivery(&inbox, &contact, seq, failure)
            }
            C::ReportBounce { contact, seq, failure, origin } => {
                self.report_bounce(*origin, contact, seq, failure)
            }
            C::Release { contact, origin, content } => {
                self.release_message(contact, origin.map(|origin| *origin).zip(content))
            }
            C::CustomerTyping { inbox, thread } => {
                if let Some(slots) = self.find_thread(&inbox, &thread) {
                    let conversation = self.features.conversations.change(slots.conversation);
                    conversation.customer_typing_until = typing_until;
                }
                Ok(Reply::Done)
            }
            C::RenewPresence { inbox, threads } => {
                limit("threads in a presence renewal", threads.len(), limits::PRESENCE_BATCH_MAX)?;
                for thread in &threads {
                    if let Some(slots) = self.find_thread(&inbox, thread) {
                        self.renew_presence(slots);
                        self.note_visitor_site(principal, slots.contact);
                    }
                }
                Ok(Reply::Done)
            }
            C::ReportDisconnection { inbox, threads } => self.mark_disconnected(&inbox, &threads),
            C::Leave { inbox, thread } => match self.find_thread(&inbox, &thread) {
                Some(slots) => self.leave_conversation(slots),
                None => Ok(Reply::Done),
            },
            C::DeleteInbox { inbox } => self.delete_inbox(&inbox),
            C::Send { contact, token, id, content, read } => {
                self.send_reply(principal, &contact, token, id, content, read)
            }
            C::AgentTyping { contact, token } => {
                let slot = self.find_own_conversation(principal, &contact, token)?.conversation;
                self.features.conversations.change(slot).agent_typing_until = typing_until;
                Ok(Reply::Done)
            }
            C::MarkRead { contact, token, seq } => {
                let slots = self.find_own_conversation(principal, &contact, token)?;
                self.mark_messages_read(slots, seq)
            }
            C::Park { contact, token, until, awaits_customer } => {
                self.park(principal, &contact, token, until, awaits_customer)
            }
            C::Pick { contact } => self.pick(principal, &contact),
            C::StartMail { id, inbox, queue, to } => {
                self.start_mail(principal, &id, inbox, queue, &to)
            }
            C::AddNote { contact, token, id, content } => {
                self.add_note(principal, &contact, token, id, &content.text)
            }
            C::Whisper { contact, content } => self.whisper(
                principal,
                &contact,
                &content.ok_or_else(|| missing("Whisper.content"))?.text,
            ),
            C::Assign { contacts, agent } => {
                self.assign_conversations(principal, &contacts, &agent)
            }
            C::Close { contacts } => self.close_conversations(&contacts),
            C::OfferImport { inbox, unread } => self.offer_import(&inbox, unread),
            C::DecideImport { inbox, accept } => self.decide_import(&inbox, accept),
            C::Block { contact, whole_sender } => self.block_sender(contact, whole_sender),
            C::Unblock { contact } => self.unblock_sender(&contact),
            C::NameCustomer { contact, name } => self.name_customer(
                principal,
                &contact,
                &name.ok_or_else(|| missing("NameCustomer.name"))?,
            ),
            C::ChangeCustomer { contact, address } => self.change_customer(
                principal,
                &contact,
                &address.ok_or_else(|| missing("ChangeCustomer.address"))?,
            ),
            C::LinkCustomer { contact, customer } => self.link_customer(
                principal,
                contact,
                &customer.ok_or_else(|| missing("LinkCustomer.customer"))?,
            ),
            C::UnlinkCustomer { contact } => self.unlink_customer(principal, &contact),
            C::KeepDraftFile { contact, asset } => self.keep_draft_file(&contact, asset),
            C::RecordSentFiles { files, erasure, is_last } => {
                self.record_sent_files(files, erasure, is_last)
            }
        }
    }
}
