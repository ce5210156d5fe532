//! Conversion of updates to messages.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use acd::features::conversations::InboxId;
use serde_json::{Value, json};

use super::json::parse_lossy;
use super::update;
use crate::limits::fit_content;
use crate::{IncomingMessage, MessageHandling};

fn parse(update: Value) -> Vec<IncomingMessage> {
    update::parse(&InboxId::new("bot").unwrap(), &update)
}

fn private(kind: &str, mut message: Value) -> Value {
    message["chat"] = json!({ "id": 7, "type": "private" });
    json!({ "update_id": 1, kind: message })
}

#[test]
fn content_and_its_context_become_plain_text() {
    let offer = json!({ "from": { "first_name": "Shop" }, "text": "Order 1\nOrder 2" });
    let bank = json!({ "type": "channel", "chat": { "title": "Bank" } });
    for (message, expected) in [
        (
            json!({ "text": "This", "entities": [{ "url": "https://a.test" }] }),
            "This\nhttps://a.test",
        ),
        (json!({ "location": { "latitude": 50.45, "longitude": 30.52 } }), "📍 50.45, 30.52"),
        (json!({ "contact": { "phone_number": "+380441234567" } }), "👤 +380441234567"),
        (
            json!({ "poll": { "question": "When?", "options": [{ "text": "Now" }] } }),
            "📊 When?\n• Now",
        ),
        (
            json!({ "text": "📦\nSix?\n30 5", "entities": [
                { "type": "expandable_blockquote", "offset": 0, "length": 7 },
                { "type": "strikethrough", "offset": 8, "length": 2 },
            ] }),
            "> 📦\n> Six?\n~30~ 5",
        ),
        (json!({ "voice": { "file_id": "v" } }), ""),
        (json!({ "story": { "id": 1 } }), "❓ [story]"),
        (json!({ "hologram": {}, "caption": "Look" }), "Look\n❓ [hologram]"),
        (json!({ "photo": [], "from": [] }), "❓ [photo]"),
        (json!({ "rich_message": { "blocks": [] } }), "❓ [rich_message]"),
        (json!({ "text": "No", "reply_to_message": offer }), "↩ Shop\n> Order 1\n> Order 2\nNo"),
        (
            json!({ "text": "No", "reply_to_message": offer, "quote": { "text": "2" } }),
            "↩ Shop\n> 2\nNo",
        ),
        (json!({ "text": "Hi", "reply_to_message": { "forum_topic_created": {} } }), "Hi"),
        (json!({ "text": "Paid", "forward_origin": bank }), "↪ Bank\n> Paid"),
        (
            json!({ "text": "?", "external_reply": { "origin": bank, "video": { "file_id": "v" } } }),
            "↩ Bank\n> 📎 video.mp4\n?",
        ),
    ] {
        let message = parse(private("message", message)).remove(0);
        assert_eq!((&*message.content.text, message.handling), (expected, MessageHandling::Route));
    }
}

#[test]
fn rich_message_keeps_its_text_links_and_files() {
    let text = |text: &str| json!({ "type": "paragraph", "text": text });
    let blocks = json!([
        { "type": "heading", "text": ["See ", { "type": "url", "text": "it", "url": "a.test" }] },
        { "type": "list", "items": [{ "label": "1.", "has_checkbox": true, "blocks": [text("A")] }] },
        { "type": "table", "cells": [[{ "text": "B" }, {}, { "text": ["C", "D"] }], [{ "text": "E" }]] },
        { "type": "details", "summary": "F", "blocks": [{ "type": "blockquote", "blocks": [text("G")] }] },
        { "type": "photo", "photo": [{ "file_id": "p" }], "caption": { "text": "H" } },
        { "type": "voice_note", "voice_note": { "file_id": "v" }, "caption": { "text": "I" } },
        { "type": "hologram" },
    ]);
    let update = private("message", json!({ "rich_message": { "blocks": blocks } }));
    let content = parse(update).remove(0).content;
    assert_eq!(content.text, "See it (a.test)\n1. ☐ A\nB |  | CD\nE\nF\n> G\nH\nI\n❓ [hologram]");
    assert_eq!((&*content.locator, content.attachments.len()), ("p v", 2));
}

#[test]
fn long_message_is_split_without_loss() {
    let text = "слово ".repeat(5_000);
    let parts =
        parse(private("message", json!({ "rich_message": { "blocks": [{ "text": text }] } })));
    assert_ne!(parts[0].id, parts[1].id);
    let stored = parts.into_iter().map(|it| fit_content(it.content).unwrap().text.clone());
    assert_eq!(stored.collect::<String>(), text);
}

#[test]
fn edits_are_notices_with_their_own_ids_and_times() {
    let convert = |kind: &str, text: &str| {
        parse(private(kind, json!({ "text": text, "date": 5, "edit_date": 9 }))).remove(0)
    };
    let edit = |text| convert("edited_message", text);
    assert_ne!(edit("a").handling, MessageHandling::Route);
    assert_eq!(edit("a").id, edit("a").id);
    assert_ne!(edit("a").id, edit("b").id);
    assert_eq!(edit("a").arrived_at_ms, Some(9_000));
    assert_eq!(convert("message", "a").arrived_at_ms, Some(5_000));
    let replaced = parse(private("edited_message", json!({ "video": { "file_id": "v" } })));
    assert_eq!(replaced[0].content.locator, "v");
}

#[test]
fn updates_outside_private_chats_are_set_aside_unless_known_to_be_empty() {
    for ignored in [
        private("edited_message", json!({ "location": {} })),
        private("message", json!({ "pinned_message": {} })),
        private("my_chat_member", json!({})),
    ] {
        assert!(parse(ignored).is_empty());
    }
    let group = json!({ "message": { "chat": { "id": -1 }, "from": { "id": 7 }, "text": "Hi" } });
    assert_eq!(parse(group.clone())[0].content.reply_to, "7");
    for update in [group, json!({ "message": 5 }), private("future_kind", json!({}))] {
        assert_ne!(parse(update)[0].handling, MessageHandling::Route);
    }
}

#[test]
fn greeting_does_not_swallow_a_question() {
    for (text, chat) in [("/start", Some(7)), ("/start ad-1", Some(7)), ("/start my order?", None)]
    {
        assert_eq!(update::started_chat(&private("message", json!({ "text": text }))), chat);
    }
}

#[test]
fn one_unparsable_value_does_not_spoil_its_batch() {
    let deep = format!("{}\"]\"{}", "[".repeat(200), "]".repeat(200));
    let batch = parse_lossy(format!(r#"["\ud83d \ud83d\udce6 \\ud83d \"", {deep}, 7]"#).as_bytes());
    assert_eq!((&batch[0], &batch[2]), (&json!("\u{fffd} 📦 \\ud83d \""), &json!(7)));
}

/// Returns a pseudo-random value with the Bot API's field names.
fn arbitrary(seed: u64, depth: u32) -> Value {
    let fields = "text caption rich_message blocks cells type url label photo file_id file_name \
                  poll options quote reply_to_message forward_origin entities date message_id from";
    let fields: Vec<_> = fields.split(' ').collect();
    let draw = |index: u64| BuildHasherDefault::<DefaultHasher>::default().hash_one((seed, index));
    let field = |index| fields[draw(index) as usize % fields.len()];
    match draw(0) % if depth == 0 { 3 } else { 8 } {
        0 => Value::Null,
        1 => draw(1).into(),
        2 => "📦\n\"[\\".repeat(draw(1) as usize % 3).into(),
        3 => (1..3).map(|at| arbitrary(draw(at), depth - 1)).collect(),
        _ => (1..6).map(|at| (field(at), arbitrary(draw(at + 9), depth - 1))).collect(),
    }
}

#[test]
fn arbitrary_messages_are_always_stored() {
    for seed in 0..500 {
        let message = arbitrary(seed, 4);
        assert_eq!(parse_lossy(format!(r#"["\ud800", {message}]"#).as_bytes())[1], message);
        let content = parse(json!({ "message": message })).remove(0).content;
        assert!(!content.text.is_empty() || !content.attachments.is_empty(), "{message}");
        assert!(fit_content(content).is_ok(), "{message}");
    }
}
