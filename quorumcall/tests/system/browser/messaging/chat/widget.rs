//! Operates the widget, whose shadow tree the general page helpers do not observe, and the agent's
//! side of a chat.

use std::ops::Deref;

use serde_json::json;

use crate::browser::page::Page;

pub const ROOT: &str = "document.querySelector('quorumcall-chat').shadowRoot";

pub struct Widget<'a>(pub Page<'a>);

impl<'a> Deref for Widget<'a> {
    type Target = Page<'a>;

    fn deref(&self) -> &Page<'a> {
        &self.0
    }
}

impl Widget<'_> {
    /// Clicks the visible, enabled button with the name `label`.
    pub fn activate(&self, label: &str) {
        self.wait_for_script(&format!(
            "[...{ROOT}.querySelectorAll('button:enabled')].find(button => button.checkVisibility()
                && (button.ariaLabel ?? button.textContent) === {}).click() ?? true",
            json!(label)
        ));
    }

    pub fn wait_for_text(&self, text: &str) {
        self.wait_for_script(&format!(
            "[...{ROOT}.children].some(part => part.checkVisibility() && part.innerText.includes({}))",
            json!(text)
        ));
    }

    /// Enters `text` in the focused field, and presses `key`.
    pub fn enter(&self, text: &str, key: &str) {
        self.call("Input.insertText", json!({ "text": text }));
        self.press(key);
    }

    pub fn send(&self, text: &str) {
        self.enter(text, "Enter");
    }

    /// Waits until the widget shows `count` messages, all with a quorum, and returns their texts.
    pub fn transcript(&self, count: usize) -> Vec<String> {
        stored_texts(self, ROOT, ".bubble", count)
    }
}

pub fn reply(agent: &Page<'_>, text: &str) {
    agent.fill("textbox", "Reply", text);
    agent.press("Enter");
}

/// Like [`Widget::transcript`], for the workspace's selected conversation.
pub fn agent_transcript(agent: &Page<'_>, count: usize) -> Vec<String> {
    stored_texts(agent, "document.querySelector('.panel--selected')", ".message__text", count)
}

fn stored_texts(page: &Page<'_>, root: &str, text_class: &str, count: usize) -> Vec<String> {
    let texts = format!(
        "[...{root}.querySelectorAll('.message {text_class}')].map(text => text.textContent)"
    );
    page.wait_for_script(&format!(
        "{texts}.length === {count} && !{root}.querySelector('[data-status=pending]')"
    ));
    serde_json::from_value(page.evaluate(&texts)).expect("strings")
}
