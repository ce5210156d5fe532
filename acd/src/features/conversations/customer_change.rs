//! Changes the customer of an e-mail, such as one that a colleague has forwarded.

use super::MessageContent;
use super::messages::NewMessage;
use super::recipients::check_address;
use crate::apply::Outcome;
use crate::codec::stored::malformed;
use crate::event::ContactEvent;
use crate::ids::{ContactId, PrincipalId};
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::text::{Attributes, Label};

/// The id of the notice that a thread's customer has changed. Its text is the new address.
pub const CUSTOMER_CHANGE_ID: &str = "customer changed";

/// The attributes that describe an e-mail's sender, apart from `from`.
const SENDER_ATTRIBUTES: [&str; 4] = ["customer", "name", "sender", "unverified"];

impl Centre {
    pub(super) fn change_customer(
        &mut self,
        principal: &PrincipalId,
        id: &ContactId,
        address: &Label,
    ) -> Outcome {
        let contact = self.find_answered(principal, id)?;
        let is_open = self.inactive_contact(id).is_none();
        let live = &self.features.conversations.live;
        let slots = self
            .conversation_slots(id)
            .filter(|slots| is_open && live.get(slots.conversation).has_envelope)
            .ok_or_else(|| malformed("only an open e-mail can change its customer".into()))?;
        check_address(address.as_str())?;
        let before = &self.contacts.get(contact).attributes;
        if before.value("from").as_deref() == Some(address.as_str()) {
            return Ok(Reply::Done);
        }
        let mut patch = Attributes::default().with_appended("from", address.as_str())?;
        for name in SENDER_ATTRIBUTES {
            patch = patch.with_appended(name, "")?;
        }
        let attributes = before.patched(&patch)?;
        let content = MessageContent::plain(address.as_str())?;
        let notice = NewMessage::notice(Label::new(CUSTOMER_CHANGE_ID)?, content);

        self.contacts.get_mut(contact).attributes = attributes;
        self.emit_contact_event(contact, ContactEvent::AttributesChanged);
        self.post_message(slots, notice);
        Ok(Reply::Done)
    }
}
