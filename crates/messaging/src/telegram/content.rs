//! Renders a message as plain text and attachments, with symbols that need no translation.

use acd::features::conversations::limits::ATTACHMENTS_MAX;
use proto::stored::v1::{MessageAttachment, MessageContent};
use serde_json::Value;

/// The fields that can hold a file, with its default name. An animation also sets `document`, and a
/// live photo `photo`.
const FILE_FIELDS: [(&str, &str); 9] = [
    ("document", "document"),
    ("photo", "photo.jpg"),
    ("voice", "voice.ogg"),
    ("voice_note", "voice.ogg"),
    ("audio", "audio.mp3"),
    ("video", "video.mp4"),
    ("video_note", "video.mp4"),
    ("animation", "animation.mp4"),
    ("live_photo", "video.mp4"),
];
/// Content other than text and files: its field, its symbol and the fields that describe it.
const DESCRIBED_KINDS: [(&str, &str, &[&str]); 11] = [
    ("location", "📍", &["latitude", "longitude"]),
    ("venue", "📍", &["title", "address"]),
    ("contact", "👤", &["first_name", "last_name", "phone_number"]),
    ("sticker", "🏷", &["emoji"]),
    ("poll", "📊", &["question", "description"]),
    ("checklist", "☑", &["title"]),
    ("checklist_tasks_added", "☑", &[]),
    ("dice", "🎲", &["emoji", "value"]),
    ("game", "🎮", &["title", "description"]),
    ("invoice", "🧾", &["title", "description"]),
    ("web_app_data", "🌐", &["button_text", "data"]),
];
/// The fields that a placeholder does not name, because they are not content.
const ENVELOPE_FIELDS: &str = "chat date edit_date entities external_reply forward_date forward_from \
    forward_from_chat forward_origin from link_preview_options message_id quote reply_markup \
    reply_to_message reply_to_story sender_chat via_bot direct_messages_topic suggested_post_info";
/// The cluster's limit for a locator, which holds the space-separated ids of the attachments.
const LOCATOR_BYTES_MAX: usize = 1_000;
/// How much of an answered message is repeated.
const EXCERPT_CHARS_MAX: usize = 200;

/// Renders a message, preceded by what it answers or where it was forwarded from.
pub(super) fn render(message: &Value) -> MessageContent {
    let mut content = render_body(message);
    if let Some(author) = forwarded_from(message) {
        content.text = join_lines([format!("↪ {author}"), quote(&content.text)]);
    }
    content.text = join_lines([reply_context(message).unwrap_or_default(), content.text]);
    content
}

fn render_body(message: &Value) -> MessageContent {
    let mut content = MessageContent::default();
    let rich = render_rich(&message["rich_message"], "\n", &mut content);
    let plain = join(message, &["text", "caption"]);
    // A rich message's `text`, if any, may only repeat its beginning.
    let mut lines =
        if rich.contains(&plain) { vec![rich] } else { vec![mark_entities(&plain, message), rich] };
    let media = render_media(message, &mut content);
    if media.is_empty() && content.attachments.is_empty() {
        // A caption belongs to media, which is then of an unknown kind.
        if lines.concat().trim().is_empty() || message.get("caption").is_some() {
            lines.push(placeholder(message));
        }
    } else {
        lines.push(media);
    }
    content.text = join_lines(lines);
    let buttons = items(&message["reply_markup"]["inline_keyboard"]).iter().flat_map(items);
    let links = items(&message["entities"]).iter().chain(items(&message["caption_entities"]));
    let links = links.chain(buttons).chain([&message["link_preview_options"]]);
    for url in links.filter_map(|link| link["url"].as_str()) {
        if !content.text.split_whitespace().any(|word| word == url) {
            content.text = format!("{}\n{url}", content.text);
        }
    }
    content
}

/// Marks the deletions and quotations in a message's `text`. Entities count UTF-16 code units.
fn mark_entities(text: &str, message: &Value) -> String {
    /// Telegram's own limit.
    const ENTITIES_MAX: usize = 100;
    let [deletions, quotations] = ["strikethrough", "blockquote"].map(|kind| {
        let all = items(&message["entities"]).iter().chain(items(&message["caption_entities"]));
        let ranges = all.filter(|it| join(it, &["type"]).ends_with(kind)).filter_map(|entity| {
            let start = entity["offset"].as_u64()?;
            Some(start..start.checked_add(entity["length"].as_u64()?)?)
        });
        ranges.take(ENTITIES_MAX).collect::<Vec<_>>()
    });
    let is_deleted = |offset: u64| deletions.iter().any(|range| range.contains(&offset));
    let (mut marked, mut offset) = (String::new(), 0_u64);
    for c in text.chars() {
        let starts_line = marked.is_empty() || marked.ends_with('\n');
        if starts_line && quotations.iter().any(|range| range.contains(&offset)) {
            marked.push_str("> ");
        }
        let next = offset + c.len_utf16() as u64;
        if is_deleted(offset) && (offset == 0 || !is_deleted(offset - 1)) {
            marked.push('~');
        }
        marked.push(c);
        if is_deleted(offset) && !is_deleted(next) {
            marked.push('~');
        }
        offset = next;
    }
    marked
}

/// Attaches the file of a message or a rich block, and describes its other media.
fn render_media(object: &Value, content: &mut MessageContent) -> String {
    let mut lines = Vec::new();
    if let Some((id, file)) = attachment(object) {
        let locator = format!("{} {id}", content.locator).trim_start().to_owned();
        if locator.len() <= LOCATOR_BYTES_MAX && content.attachments.len() < ATTACHMENTS_MAX {
            content.locator = locator;
            content.attachments.push(file);
        } else {
            lines.push(format!("❓ [{}]", file.name));
        }
    }
    for (kind, symbol, fields) in DESCRIBED_KINDS {
        let Some(media) = object.get(kind) else { continue };
        let separator = if kind == "location" { ", " } else { " " };
        lines.push(format!("{symbol} {}", join(media, fields).replace(' ', separator)));
        let entries = items(&media["options"]).iter().chain(items(&media["tasks"]));
        lines.extend(entries.map(|entry| format!("• {}", join(entry, &["text"]))));
    }
    join_lines(lines)
}

/// Flattens rich blocks or rich text. Fields are read regardless of the node's type, so that new
/// types keep their text. `separator` joins the elements of an array.
fn render_rich(node: &Value, separator: &str, content: &mut MessageContent) -> String {
    if let Value::Array(children) = node {
        // The only nested arrays of blocks are a table's rows.
        let inner = if separator == "\n" { " | " } else { "" };
        let parts: Vec<_> = children.iter().map(|it| render_rich(it, inner, content)).collect();
        return parts.join(separator);
    }
    if !node.is_object() {
        return node.as_str().unwrap_or_default().to_owned();
    }
    let files = content.attachments.len();
    let mut lines = vec![render_media(node, content)];
    for (fields, separator) in [
        ("title summary text alternative_text expression", ""),
        ("blocks items cells", "\n"),
        ("caption credit", ""),
    ] {
        lines.extend(fields.split(' ').map(|field| render_rich(&node[field], separator, content)));
    }
    let mut text = join_lines(lines);
    let target = join(node, &["url", "email_address", "phone_number"]);
    if !target.is_empty() && target != text {
        text = format!("{text} ({target})");
    }
    if node["has_checkbox"] == true {
        text.insert_str(0, if node["is_checked"] == true { "☑ " } else { "☐ " });
    }
    if let Some(label) = node["label"].as_str() {
        text = format!("{label} {text}");
    }
    let is_unread = text.is_empty() && content.attachments.len() == files;
    match node["type"].as_str() {
        Some("divider") => "———".to_owned(),
        Some("strikethrough") => format!("~{text}~"),
        Some("superscript") => format!("^{text}"),
        Some(kind) if kind.ends_with("quote") => quote(&text),
        Some(kind) if is_unread && kind != "anchor" && node["text"] != "" => format!("❓ [{kind}]"),
        _ => text,
    }
}

/// Names the fields of content that cannot be shown.
fn placeholder(message: &Value) -> String {
    let fields = message.as_object().into_iter().flatten().map(|(field, _)| field.as_str());
    let is_content = |field: &&str| {
        !field.starts_with("caption") && !ENVELOPE_FIELDS.split(' ').any(|it| it == *field)
    };
    format!("❓ [{}]", fields.filter(is_content).collect::<Vec<_>>().join(", "))
}

fn forwarded_from(message: &Value) -> Option<String> {
    // Servers before Bot API 7.0 describe the origin in the message itself.
    let origin = message.get("forward_origin").or(message.get("forward_date").and(Some(message)));
    origin.map(author_of)
}

fn author_of(origin: &Value) -> String {
    let fields = "forward_from forward_from_chat forward_sender_name sender_user sender_user_name \
                  sender_chat from chat";
    match fields.split(' ').find_map(|field| origin.get(field)) {
        Some(Value::String(name)) => name.clone(),
        Some(author) => join(author, &["title", "first_name", "last_name"]),
        None => String::new(),
    }
}

/// Returns the author and the quoted part or beginning of the message that `message` answers.
fn reply_context(message: &Value) -> Option<String> {
    let fields = ["external_reply", "reply_to_story", "reply_to_message", "quote"];
    // Every message in a topic formally answers the topic's creation.
    let mut answered = fields.iter().filter_map(|field| message.get(field));
    let answered = answered.find(|it| it.get("forum_topic_created").is_none())?;
    let excerpt = match message["quote"]["text"].as_str() {
        Some(quoted) => quoted.to_owned(),
        None if message.get("reply_to_story").is_some() => "❓ [story]".to_owned(),
        None => {
            let MessageContent { text, attachments, .. } = render_body(answered);
            let files = attachments.iter().map(|file| format!("📎 {}", file.name));
            let mut text = join_lines(files.chain([text]));
            if let Some((end, _)) = text.char_indices().nth(EXCERPT_CHARS_MAX) {
                text.replace_range(end.., "…");
            }
            text
        }
    };
    let author = author_of(answered.get("origin").unwrap_or(answered));
    Some(format!("↩ {author}\n{}", quote(&excerpt)))
}

/// Returns the id and description of the object's file. For a photo, that is its largest size.
fn attachment(object: &Value) -> Option<(&str, MessageAttachment)> {
    FILE_FIELDS.iter().find_map(|(field, name)| {
        let largest = items(&object[field]).iter().max_by_key(|size| size["width"].as_u64());
        let file = largest.unwrap_or(&object[field]);
        let id = file["file_id"].as_str().filter(|id| !id.is_empty())?;
        let attachment = MessageAttachment {
            name: file["file_name"].as_str().filter(|it| !it.is_empty()).unwrap_or(name).to_owned(),
            media_type: join(file, &["mime_type"]),
            bytes: file["file_size"].as_u64().unwrap_or_default(),
            asset: None,
        };
        Some((id, attachment))
    })
}

fn items(array: &Value) -> &[Value] {
    array.as_array().map(Vec::as_slice).unwrap_or_default()
}

/// Joins the string and number fields that `object` has.
pub(super) fn join(object: &Value, fields: &[&str]) -> String {
    let values = fields.iter().filter_map(|field| match &object[field] {
        Value::String(text) => Some(text.clone()),
        Value::Number(number) => Some(number.to_string()),
        _ => None,
    });
    values.collect::<Vec<_>>().join(" ")
}

fn join_lines(lines: impl IntoIterator<Item = String>) -> String {
    lines.into_iter().filter(|line| !line.is_empty()).collect::<Vec<_>>().join("\n")
}

fn quote(text: &str) -> String {
    join_lines(text.lines().map(|line| format!("> {line}")))
}
