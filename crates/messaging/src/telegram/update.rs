//! Decides what becomes of each update. Updates are read as untyped JSON, so that a new or malformed
//! kind cannot block the bot. Only the kinds listed here are ignored.

use acd::features::conversations::limits::TEXT_BYTES_MAX;
use acd::features::conversations::{InboxId, ThreadKey};
use serde_json::Value;

use super::content::{self, join};
use super::hex_digest;
use super::split::split_text;
use crate::{IncomingMessage, MessageHandling, SetAsideReason};

/// The updates of Bot API 10.1 that are not a user's message. The bot does not subscribe to them,
/// but receives those that predate its first poll.
const IGNORED_UPDATES: &str = "business_connection callback_query channel_post chat_boost \
    chat_join_request chat_member chosen_inline_result deleted_business_messages \
    edited_channel_post inline_query managed_bot message_reaction message_reaction_count \
    my_chat_member poll poll_answer pre_checkout_query purchased_paid_media removed_chat_boost \
    shipping_query";
/// The prefixes of the service messages about a chat's members and settings.
const IGNORED_SERVICE_MESSAGES: &str = "boost_added channel_chat_created chat_background_set \
    chat_owner_ connected_website delete_chat_photo direct_message_price_changed forum_topic_ \
    general_forum_topic_ group_chat_created left_chat_ managed_bot_created \
    message_auto_delete_timer_changed migrate_ new_chat_ paid_message_price_changed \
    pinned_message proximity_alert_triggered supergroup_chat_created video_chat_ \
    write_access_allowed";
const START_PARAMETER_BYTES_MAX: usize = 64;

/// Returns the chat in which the customer has pressed **Start**, possibly through a deep link.
pub(super) fn started_chat(update: &Value) -> Option<i64> {
    let message = &update["message"];
    let text = message["text"].as_str()?;
    let (command, parameter) = text.split_once(' ').unwrap_or((text, ""));
    // Anything else after the command was typed by the customer.
    let is_link = parameter.len() <= START_PARAMETER_BYTES_MAX
        && parameter.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
    private_chat(message).filter(|_| command == "/start" && is_link)
}

fn private_chat(message: &Value) -> Option<i64> {
    message["chat"]["id"].as_i64().filter(|_| message["chat"]["type"] == "private")
}

fn is_ignored(kind: &str, message: &Value) -> bool {
    let mut fields = message.as_object().into_iter().flatten().map(|(field, _)| field);
    IGNORED_UPDATES.split(' ').any(|ignored| ignored == kind)
        || fields.any(|field| IGNORED_SERVICE_MESSAGES.split(' ').any(|it| field.starts_with(it)))
        // A live location is a stream of edits.
        || (kind.starts_with("edited_") && message.get("location").is_some())
}

/// Returns an update's message, in several parts if its text exceeds the cluster's limit.
pub(super) fn parse(inbox: &InboxId, update: &Value) -> Vec<IncomingMessage> {
    let payloads =
        update.as_object().into_iter().flatten().filter(|(kind, _)| *kind != "update_id");
    let payload = payloads.max_by_key(|(kind, _)| kind.ends_with("message"));
    let Some((kind, message)) = payload.filter(|(kind, message)| !is_ignored(kind, message)) else {
        return Vec::new();
    };
    let (sender, is_edit) = (&message["from"], kind.starts_with("edited_"));
    let chat = private_chat(message).filter(|_| kind == "message" || kind == "edited_message");
    // A user's id is also that of their private chat, so no reply ever goes to a group.
    let user = chat.or(sender["id"].as_i64()).unwrap_or_default();
    let thread = match chat {
        Some(chat) => format!("{inbox}/{chat}"),
        None => format!("{inbox}/{}/{user}", message["chat"]["id"]),
    };
    let name = join(sender, &["first_name", "last_name"]);
    let mut content = content::render(message);
    (content.reply_to, content.sender_name) = (user.to_string(), name.clone());
    // The date distinguishes equal message ids after the inbox has moved to another bot.
    let mut id = match message["message_id"].as_i64() {
        Some(id @ 1..) => format!("{id}.{}", message["date"]),
        _ => format!("update.{}", update["update_id"]),
    };
    if is_edit {
        content.text.insert_str(0, "✎ ");
        let version = format!("{}{}", message["edit_date"], content.text);
        id = format!("{id}.{}", hex_digest(version.as_bytes()));
    }
    let date = message[if is_edit { "edit_date" } else { "date" }].as_u64();
    split_long_message(IncomingMessage {
        routing: Default::default(),
        thread: ThreadKey::new(&hex_digest(thread.as_bytes())).expect("a digest is a thread key"),
        id,
        content,
        handling: match chat {
            Some(_) if !is_edit => MessageHandling::Route,
            _ => MessageHandling::Notice(SetAsideReason::Other),
        },
        arrived_at_ms: date.filter(|date| *date > 0).and_then(|date| date.checked_mul(1_000)),
        attributes: vec![
            ("customer", format!("telegram-{user}")),
            ("name", name),
            ("username", join(sender, &["username"])),
            ("language", join(sender, &["language_code"])),
        ],
        acknowledgement: None,
    })
}

/// Splits instead of truncating, because a bot cannot fetch a message's text again.
fn split_long_message(mut message: IncomingMessage) -> Vec<IncomingMessage> {
    if message.content.text.len() <= TEXT_BYTES_MAX {
        return vec![message];
    }
    let text = std::mem::take(&mut message.content.text);
    let parts = split_text(&text).into_iter().enumerate().map(|(index, text)| {
        let mut part = message.clone();
        part.content.text = text.to_owned();
        if index > 0 {
            part.id = format!("{}+{index}", message.id);
            part.content.attachments.clear();
            part.content.locator.clear();
        }
        part
    });
    parts.collect()
}
