//! Shortens external input to the cluster's limits, because a rejected message would block its inbox.

use acd::features::conversations::MessageContent;
use acd::features::conversations::limits::{ATTACHMENTS_MAX, TEXT_BYTES_MAX};
use acd::limits::LABEL_BYTES_MAX;
use acd::rejection::Rejection;
use acd::text::{Attributes, Label};
use proto::stored::v1 as stored;

use crate::IncomingMessage;

const FIELD_BYTES_MAX: usize = 1_000;
const NAME_BYTES_MAX: usize = 255;
/// Stands for a text that is empty.
const PLACEHOLDER: &str = "—";

/// Shortens `text` at a character boundary, and returns whether it was too long.
fn truncate(text: &mut String, bytes_max: usize) -> bool {
    let is_long = text.len() > bytes_max;
    if is_long {
        text.truncate((0..=bytes_max).rfind(|end| text.is_char_boundary(*end)).unwrap_or(0));
    }
    is_long
}

pub(crate) fn fit_content(
    mut content: stored::MessageContent,
) -> Result<MessageContent, Rejection> {
    content.truncated |= truncate(&mut content.text, TEXT_BYTES_MAX);
    content.truncated |= content.attachments.len() > ATTACHMENTS_MAX;
    content.attachments.truncate(ATTACHMENTS_MAX);
    let stored::MessageContent { subject, reply_to, message_id, locator, sender_name, .. } =
        &mut content;
    for field in [subject, reply_to, message_id, locator, sender_name] {
        truncate(field, FIELD_BYTES_MAX);
    }
    for file in &mut content.attachments {
        truncate(&mut file.name, NAME_BYTES_MAX);
        truncate(&mut file.media_type, NAME_BYTES_MAX);
    }
    if content.text.is_empty() && content.subject.is_empty() && content.attachments.is_empty() {
        content.text = PLACEHOLDER.to_owned();
    }
    MessageContent::new(content.clone()).or_else(|_| {
        // With the limits above, the remaining metadata always fits.
        content.references.clear();
        content.to.truncate(2);
        content.cc.truncate(2);
        content.truncated = true;
        content.attachments.iter_mut().for_each(|file| file.media_type.clear());
        MessageContent::new(content)
    })
}

/// Keeps only what an agent needs to read and answer a message, and what its erasure needs.
pub(crate) fn reduce_to_essentials(mut message: IncomingMessage) -> IncomingMessage {
    let mut full = std::mem::take(&mut message.content);
    truncate(&mut full.from, NAME_BYTES_MAX);
    message.content = stored::MessageContent {
        text: full.text,
        subject: full.subject,
        from: full.from,
        reply_to: full.reply_to,
        message_id: full.message_id,
        locator: full.locator,
        is_echo: full.is_echo,
        truncated: true,
        ..Default::default()
    };
    message
        .attributes
        .retain(|(name, _)| ["from", "customer", "sender", "unverified"].contains(name));
    message.acknowledgement = None;
    message
}

/// Encodes the attributes that have a value.
pub(crate) fn fit_attributes(items: Vec<(&str, String)>) -> Result<Attributes, Rejection> {
    let mut items = items.into_iter().filter(|(_, value)| !value.is_empty());
    items.try_fold(Attributes::default(), |attributes, (name, mut value)| {
        truncate(&mut value, NAME_BYTES_MAX);
        attributes.with_appended(name, &value)
    })
}

pub(crate) fn fit_label(text: &str) -> Label {
    let mut text = text.replace(char::is_control, " ");
    truncate(&mut text, LABEL_BYTES_MAX);
    Label::new(if text.is_empty() { PLACEHOLDER } else { &text }).expect("the text fits a label")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn message_with_unusable_metadata_keeps_its_text() {
        let (text, to) = ("Hello".to_owned(), vec!["x".repeat(100_000)]);
        let content = stored::MessageContent { text, to, ..Default::default() };
        assert!(fit_content(content.clone()).is_err());
        let reduced = reduce_to_essentials(IncomingMessage {
            thread: acd::ids::ThreadKey::new("t").unwrap(),
            id: "1".to_owned(),
            content,
            handling: crate::MessageHandling::Route,
            arrived_at_ms: None,
            attributes: vec![("from", "a@customer.test".to_owned())],
            acknowledgement: None,
            routing: Default::default(),
        });
        assert_eq!(reduced.attributes.len(), 1);
        assert_eq!(fit_content(reduced.content).unwrap().text, "Hello");
    }

    #[test]
    fn oversized_and_empty_input_is_accepted() {
        let long = || "€".repeat(10_000);
        let file = stored::MessageAttachment {
            name: long(),
            media_type: long(),
            bytes: u64::MAX,
            asset: None,
        };
        let content = stored::MessageContent {
            text: long(),
            subject: long(),
            reply_to: long(),
            message_id: long(),
            locator: long(),
            sender_name: long(),
            references: vec![long(); 3],
            attachments: vec![file; 40],
            ..Default::default()
        };
        let content = fit_content(content).unwrap();
        assert!(content.truncated);
        assert_eq!((content.text.len(), content.attachments.len()), (16_383, 32));
        assert_eq!(fit_content(stored::MessageContent::default()).unwrap().text, PLACEHOLDER);
        assert!(fit_attributes(vec![("name", long()), ("from", long())]).is_ok());
        assert_eq!(fit_label(&format!("550\r\n{}", long())).as_str().len(), 200);
    }
}
