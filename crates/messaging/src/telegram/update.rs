//! Converts Telegram's updates to messages. Updates are read as untyped JSON, so that a new or
//! malformed kind cannot block the bot.

use acd::features::conversations::{InboxId, ThreadKey};
use proto::stored::v1::{MessageAttachment, MessageContent};
use serde_json::Value;

use super::hex_digest;
use crate::IncomingMessage;

/// The fields that can hold a file, with its default name. An animation also sets `document`.
const FILE_FIELDS: [(&str, &str); 6] = [
    ("document", "document"),
    ("photo", "photo.jpg"),
    ("voice", "voice.ogg"),
    ("audio", "audio.mp3"),
    ("video", "video.mp4"),
    ("video_note", "video.mp4"),
];

/// Returns the chat and the message of an update. Ignores groups, channels and service messages.
pub(super) fn parse(inbox: &InboxId, update: &Value) -> Option<(i64, IncomingMessage)> {
    let edited = update.get("edited_message");
    let message = edited.unwrap_or(&update["message"]);
    let chat = message["chat"]["id"].as_i64().filter(|_| message["chat"]["type"] == "private")?;
    let sender = &message["from"];
    let name = join(sender, &["first_name", "last_name"]);
    let mut content = MessageContent {
        reply_to: chat.to_string(),
        sender_name: name.clone(),
        ..Default::default()
    };
    // The date distinguishes equal message ids after the inbox has moved to another bot.
    let mut id = format!("{}.{}", message["message_id"], message["date"]);
    if edited.is_some() {
        // A live location is a stream of edits without text.
        content.text = format!("✎ {}", written_text(message)?);
        id = format!(
            "{id}.{}",
            hex_digest(format!("{}{}", message["edit_date"], content.text).as_bytes())
        );
    } else {
        content.text = written_text(message).or_else(|| describe(message)).unwrap_or_default();
    }
    match attachment(message) {
        Some((file_id, file)) => (content.locator, content.attachments) = (file_id, vec![file]),
        None if content.text.is_empty() => return None,
        None => {}
    }
    let message = IncomingMessage {
        thread: ThreadKey::new(&hex_digest(format!("{inbox}/{chat}").as_bytes())).ok()?,
        id,
        content,
        is_notice: edited.is_some(),
        attributes: vec![
            ("customer", format!("telegram-{chat}")),
            ("name", name),
            ("username", join(sender, &["username"])),
            ("language", join(sender, &["language_code"])),
        ],
        acknowledgement: None,
    };
    Some((chat, message))
}

/// Joins the string fields that `object` has.
fn join(object: &Value, fields: &[&str]) -> String {
    fields.iter().filter_map(|field| object[field].as_str()).collect::<Vec<_>>().join(" ")
}

/// Returns the text or caption, followed by the targets of its links.
fn written_text(message: &Value) -> Option<String> {
    let mut lines = vec![message["text"].as_str().or(message["caption"].as_str())?];
    let entities = message["entities"].as_array().or(message["caption_entities"].as_array());
    lines.extend(entities.into_iter().flatten().filter_map(|entity| entity["url"].as_str()));
    Some(lines.join("\n"))
}

/// Describes content other than text and files, with symbols that need no translation.
fn describe(message: &Value) -> Option<String> {
    if let Some(place) = message.get("location") {
        let venue = join(&message["venue"], &["title", "address"]);
        let text = format!("📍 {}, {} {venue}", place["latitude"], place["longitude"]);
        return Some(text.trim_end().to_owned());
    }
    let kinds: [(&str, &str, &[&str]); 5] = [
        ("contact", "👤", &["first_name", "last_name", "phone_number"]),
        ("sticker", "🏷", &["emoji"]),
        ("poll", "📊", &["question"]),
        ("checklist", "☑", &["title"]),
        ("dice", "🎲", &["emoji"]),
    ];
    kinds.iter().find_map(|(kind, symbol, fields)| {
        Some(format!("{symbol} {}", join(message.get(kind)?, fields)))
    })
}

/// Returns the id and description of the message's file. For a photo, that is its largest size.
fn attachment(message: &Value) -> Option<(String, MessageAttachment)> {
    let (file, name) =
        FILE_FIELDS.iter().find_map(|(field, name)| Some((message.get(field)?, name)))?;
    let file = match file.as_array() {
        Some(sizes) => sizes.iter().max_by_key(|size| size["width"].as_u64())?,
        None => file,
    };
    let attachment = MessageAttachment {
        name: file["file_name"].as_str().unwrap_or(name).to_owned(),
        media_type: join(file, &["mime_type"]),
        bytes: file["file_size"].as_u64().unwrap_or_default(),
        asset: None,
    };
    Some((file["file_id"].as_str()?.to_owned(), attachment))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn convert(kind: &str, mut message: Value) -> Option<IncomingMessage> {
        message["chat"] = json!({ "id": 7, "type": "private" });
        Some(parse(&InboxId::new("bot").unwrap(), &json!({ kind: message }))?.1)
    }

    #[test]
    fn content_becomes_plain_text() {
        for (message, expected) in [
            (
                json!({ "text": "This", "entities": [{ "url": "https://a.test" }] }),
                Some("This\nhttps://a.test"),
            ),
            (
                json!({ "location": { "latitude": 50.45, "longitude": 30.52 } }),
                Some("📍 50.45, 30.52"),
            ),
            (json!({ "contact": { "phone_number": "+380441234567" } }), Some("👤 +380441234567")),
            (json!({ "voice": { "file_id": "v" } }), Some("")),
            (json!({ "pinned_message": {} }), None),
            (json!({ "text": 5, "photo": [], "from": [] }), None),
        ] {
            assert_eq!(convert("message", message).map(|it| it.content.text).as_deref(), expected);
        }
    }

    #[test]
    fn edits_are_notices_with_their_own_ids() {
        let edit = |text| convert("edited_message", json!({ "text": text })).unwrap();
        assert!(edit("a").is_notice);
        assert_eq!(edit("a").id, edit("a").id);
        assert_ne!(edit("a").id, edit("b").id);
        assert!(convert("edited_message", json!({ "location": {} })).is_none());
    }
}
