//! Keyboard, pointer and form input.

use serde_json::{Value, json};

use super::{AxNode, Page};

/// Letters of the Ukrainian keyboard layout, in the same key order as `LATIN`.
const UKRAINIAN: &str = "йцукенгшщзфівапролдячсмить";
const LATIN: &str = "qwertyuiopasdfghjklzxcvbnm";
/// JavaScript function that taps an element at its screen position. Returns false if the element is
/// obscured.
const TOUCH: &str = "function () {
    this.scrollIntoView({block: 'center'})
    const {left, top, width, height} = this.getBoundingClientRect()
    const isThere = this.contains(document.elementFromPoint(left + width / 2, top + height / 2))
    if (isThere) this.click()
    return isThere
}";
/// The DevTools bit of the Shift key.
const SHIFT: u8 = 8;
const MODIFIERS: [(&str, u8); 3] = [("Alt+", 1), ("Ctrl+", 2), ("Shift+", SHIFT)];
/// Named keys and their Windows virtual-key codes.
const NAMED_KEYS: [(&str, u32); 12] = [
    ("Backspace", 8),
    ("Tab", 9),
    ("Enter", 13),
    ("Escape", 27),
    ("Space", 32),
    ("End", 35),
    ("Home", 36),
    ("ArrowLeft", 37),
    ("ArrowUp", 38),
    ("ArrowRight", 39),
    ("ArrowDown", 40),
    ("Delete", 46),
];

/// Returns a key's `KeyboardEvent.code` and virtual-key code. Ukrainian letters have the codes of
/// their place in that layout.
fn key_codes(name: &str) -> (String, u32) {
    if let Some((_, number)) = NAMED_KEYS.iter().find(|(key, _)| *key == name) {
        return (name.to_owned(), *number);
    }
    let character: char = name.parse().unwrap_or_else(|_| panic!("unknown key {name:?}"));
    let place = UKRAINIAN.chars().position(|key| name.to_lowercase().starts_with(key));
    match place.and_then(|at| LATIN.chars().nth(at)).unwrap_or(character).to_ascii_uppercase() {
        ' ' => key_codes("Space"),
        '/' | '?' => ("Slash".to_owned(), 191),
        digit @ '0'..='9' => (format!("Digit{digit}"), digit.into()),
        letter @ 'A'..='Z' => (format!("Key{letter}"), letter.into()),
        _ => (String::new(), 0),
    }
}

impl Page<'_> {
    /// Presses a character or named key, with any of the prefixes `Alt+`, `Ctrl+` and `Shift+`.
    pub fn press(&self, keys: &str) {
        let (mut name, mut modifiers) = (keys, 0);
        while let Some((prefix, bit)) =
            MODIFIERS.iter().find(|(prefix, _)| name.starts_with(prefix))
        {
            name = &name[prefix.len()..];
            modifiers |= bit;
        }
        let (code, number) = key_codes(name);
        let key = if name == "Space" { " " } else { name };
        let text = match key {
            _ if modifiers & !SHIFT != 0 => "",
            "Enter" => "\r",
            _ if key.chars().count() == 1 => key,
            _ => "",
        };
        for kind in [if text.is_empty() { "rawKeyDown" } else { "keyDown" }, "keyUp"] {
            let event = json!({
                "type": kind, "key": key, "code": code, "windowsVirtualKeyCode": number,
                "text": text, "modifiers": modifiers,
            });
            self.call("Input.dispatchKeyEvent", event);
        }
    }

    /// Presses the workspace shortcut `keys`, such as `Alt+E`, once its control is visible, enabled
    /// and idle, and no dialog is open. The workspace ignores the shortcut until then.
    pub fn press_shortcut(&self, keys: &str) {
        let key = keys.strip_prefix("Alt+").expect("the shortcut starts with Alt");
        self.wait_for_script(&format!(
            "[...document.querySelectorAll('[data-key=\"{key}\"]:not(:disabled, [aria-busy=true])')]
                .some(control => control.checkVisibility()) && !document.querySelector('dialog:modal')"
        ));
        self.press(keys);
    }

    /// Types `text` key by key into the focused element.
    pub fn type_text(&self, text: &str) {
        for character in text.chars() {
            self.press(&character.to_string());
        }
    }

    /// Clicks the element with the ARIA `role` whose accessible name contains `label`.
    pub fn click(&self, role: &str, label: &str) {
        self.act_on(role, label, "this.click()");
    }

    /// Taps the element with the given `role` and `label`, once no other element obscures it.
    pub fn touch(&self, role: &str, label: &str) {
        self.find(role, label);
        let label = self.say(label);
        self.wait_for_change(&format!("a {role} {label:?} to touch"), &[], || {
            let seen = self.try_find(role, &label)?;
            (self.call_on_element(TOUCH, &seen) == true).then_some(())
        });
    }

    /// Replaces the content of the form field with the given `role` and `label` with `text`.
    pub fn fill(&self, role: &str, label: &str, text: &str) {
        self.act_on(role, label, "this.focus(); this.select()");
        self.call("Input.insertText", json!({ "text": text }));
    }

    /// Selects an option in a drop-down list.
    pub fn select_option(&self, label: &str, choice: &str) {
        let choice = json!(choice);
        let choose = format!(
            "this.value = [...this.options].find(option => option.text === {choice}).value
            for (const type of ['input', 'change']) this.dispatchEvent(new Event(type, {{bubbles: true}}))"
        );
        self.act_on("combobox", label, &choose);
    }

    /// Runs `script` with `this` bound to the element with the given `role` and `label`, retrying
    /// while that element is disabled, or if the page has just replaced it.
    fn act_on(&self, role: &str, label: &str, script: &str) {
        let function = format!(
            "function () {{\nif (!this.isConnected || this.disabled) return false\n{script}\nreturn true\n}}"
        );
        self.poll_until_some(&format!("an enabled {role} {label:?}"), || {
            (self.call_on_element(&function, &self.find(role, label)) == true).then_some(())
        });
    }

    /// Calls the JavaScript `function` with `this` bound to `element`, and returns the result, or
    /// null if the element is gone.
    fn call_on_element(&self, function: &str, element: &AxNode) -> Value {
        let node = json!({ "backendNodeId": element.backend_node_id });
        let Ok(found) = self.browser.call(&self.session, "DOM.resolveNode", node) else {
            return Value::Null;
        };
        let object = &found["object"]["objectId"];
        let call = json!({
            "objectId": object, "functionDeclaration": function, "returnByValue": true,
        });
        self.call("Runtime.callFunctionOn", call)["result"]["value"].take()
    }
}
