//! Internal notes in a transcript. They never enter an outbox, and nodes omit them from the threads
//! that gateways read.

use proto::stored::v1;

use super::MessageContent;
use super::messages::NewMessage;
use crate::apply::Outcome;
use crate::ids::{ContactId, OfferToken, PrincipalId};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::text::Label;

impl Centre {
    fn note_by(
        &self,
        author: &PrincipalId,
        id: Label,
        text: &str,
    ) -> Result<NewMessage, Rejection> {
        let agent = self.agents.by_key(author.as_str());
        let content = MessageContent::new(v1::MessageContent {
            text: text.into(),
            sender_name: agent.map_or(author.as_str(), |it| it.config.name.as_str()).into(),
            is_note: true,
            ..Default::default()
        })?;
        Ok(NewMessage::notice(id, content))
    }

    pub(super) fn add_note(
        &mut self,
        principal: &PrincipalId,
        contact: &ContactId,
        token: OfferToken,
        id: Label,
        text: &str,
    ) -> Outcome {
        let (key, first_reply) = self.agent_receipt(contact, token, &id);
        if let Some(reply) = first_reply {
            return Ok(reply);
        }
        let slots = self.find_own_conversation(principal, contact, token)?;
        let note = NewMessage { receipt: Some(key), ..self.note_by(principal, id, text)? };
        Ok(self.post_message(slots, note))
    }

    pub(super) fn whisper(
        &mut self,
        principal: &PrincipalId,
        contact: &ContactId,
        text: &str,
    ) -> Outcome {
        let slots =
            self.conversation_slots(contact).ok_or_else(|| self.closed_or_unknown(contact))?;
        self.post_message(slots, self.note_by(principal, Label::new(WHISPER_ID)?, text)?);
        Ok(Reply::Done)
    }
}

/// The id of a supervisor's note.
pub const WHISPER_ID: &str = "whisper";
