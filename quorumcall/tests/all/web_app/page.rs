//! Driver for a browser tab that inspects and operates the page as a user would.

use std::cell::{Cell, RefCell};
use std::path::Path;
use std::rc::Rc;
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use data_encoding::BASE64;
use i18n::Language;
use serde_json::{Value, json};

use super::browser::Browser;
use super::translations::{native_name, translate};
use crate::world::TEST_TIMEOUT;

/// Minimum interval between polls of a page.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// How long an in-page script waits for a condition before returning.
const SCRIPT_TIMEOUT: Duration = Duration::from_millis(500);
/// How long a cached accessibility tree stays valid while the page appears unchanged.
const TREE_CACHE_TTL: Duration = Duration::from_secs(2);
/// JavaScript function that returns the document's identity, its mutation count, and state that
/// changes without DOM mutations.
const PAGE_STATE: &str = "(() => {
    const name = Symbol.for('state')
    if (!document[name]) {
        let changes = 1
        // Pages also write what is there already. That goes for their title, too, which is given below.
        const isNew = ({type, target, attributeName, oldValue}) => target.parentElement !== document.head
            && (type !== 'attributes' || target.getAttribute(attributeName) !== oldValue)
        const observer = new MutationObserver(all => { changes += Number(all.some(isNew)) })
        observer.observe(document, {attributeOldValue: true, characterData: true, childList: true, subtree: true})
        document[name] = () => {
            const fields = [...document.querySelectorAll('input, select, textarea')].map(({value}) => value)
            const {readyState, title} = document
            return JSON.stringify([performance.timeOrigin, changes, readyState, title, innerWidth, innerHeight, fields])
        }
    }
    return document[name]
})()";
/// JavaScript function that waits until the page state has changed and all the given strings appear
/// in the page's text or accessible names.
const WAIT_FOR_CHANGE: &str = "async (state, before, words, ms) => {
    const bare = text => text.replace(/\\s/g, '').toLowerCase()
    const wanted = words.map(bare)
    const hasWords = () => {
        const named = document.querySelectorAll('[alt], [aria-label], [placeholder], [title], input, select, textarea')
        const names = [...named].flatMap(one => [one.alt, one.ariaLabel, one.placeholder, one.title, one.value])
        const all = bare([document.body?.innerText, ...names].join('\\n'))
        return wanted.every(words => all.includes(words))
    }
    const end = performance.now() + ms
    for (let last; performance.now() < end; await new Promise(done => setTimeout(done, 50))) {
        const now = state()
        if (now !== last && now !== before && hasWords()) return
        last = now
    }
}";
/// Script that emulates a pop-up blocker. Headed browsers require user activation to open a window;
/// the headless shell does not.
const POP_UP_BLOCKER: &str = "(() => {
    const {open} = window
    window.open = (...how) => (navigator.userActivation.isActive ? open.apply(window, how) : null)
})()";
/// JavaScript function that waits for a condition. An exception counts as false.
const WAIT_UNTIL_TRUE: &str = "async (isSo, ms) => {
    const end = performance.now() + ms
    for (;;) {
        try {
            if (isSo() === true) return true
        } catch {}
        if (performance.now() > end) return false
        await new Promise(done => setTimeout(done, 50))
    }
}";
/// Letters of the Ukrainian keyboard layout, in the same key order as `LATIN`.
const UKRAINIAN: &str = "йцукенгшщзфівапролдячсмить";
const LATIN: &str = "qwertyuiopasdfghjklzxcvbnm";
/// Environment variable that names the screenshot directory.
const SCREENSHOTS_VAR: &str = "QUORUMCALL_SCREENSHOTS";
/// JavaScript function that taps an element at its screen position. Returns false if the element is
/// obscured.
const TOUCH: &str = "function () {
    this.scrollIntoView({block: 'center'})
    const {left, top, width, height} = this.getBoundingClientRect()
    const isThere = this.contains(document.elementFromPoint(left + width / 2, top + height / 2))
    if (isThere) this.click()
    return isThere
}";

/// Returns whether the tests should save screenshots, as requested by an environment variable.
pub fn screenshots_enabled() -> bool {
    env::var_os(SCREENSHOTS_VAR).is_some()
}

/// Returns the timeout of each wait on a page. `QUORUMCALL_PAGE_TIMEOUT`, in seconds, makes a test
/// under development fail sooner.
fn wait_timeout() -> Duration {
    let seconds = env::var("QUORUMCALL_PAGE_TIMEOUT").ok().and_then(|text| text.parse().ok());
    seconds.map_or(TEST_TIMEOUT, Duration::from_secs)
}

/// A node of the page's accessibility tree.
#[derive(Clone)]
pub struct AxNode {
    /// The [ARIA role](https://www.w3.org/TR/wai-aria-1.2/#role_definitions). Plain text has the
    /// role `StaticText`.
    pub role: String,
    pub name: String,
    /// The current value, if the node is a form field.
    pub value: String,
    /// Backend node ID for DevTools commands.
    backend_node_id: u64,
}

impl AxNode {
    fn new(node: &Value) -> Self {
        let text = |name: &str| node[name]["value"].as_str().unwrap_or_default().to_owned();
        Self {
            role: text("role"),
            name: text("name"),
            value: text("value"),
            backend_node_id: node["backendDOMNodeId"].as_u64().unwrap_or_default(),
        }
    }
}

/// A cached snapshot of the accessibility tree.
struct AxSnapshot {
    at: Instant,
    state: Value,
    nodes: Rc<[AxNode]>,
}

/// A browser tab that a test can inspect and operate as a user would. Closed on drop.
pub struct Page<'a> {
    browser: &'a Browser,
    /// ID of the browser context that holds one user's cookies and storage.
    profile: String,
    target: String,
    session: String,
    /// The page's current UI language. Labels that tests search for are translated into it.
    language: Cell<Language>,
    last_snapshot: RefCell<Option<AxSnapshot>>,
}

impl Drop for Page<'_> {
    fn drop(&mut self) {
        if thread::panicking() {
            eprintln!("a page showed instead:\n{}", self.diagnostics());
        }
        // The browser may already have exited.
        let _ = self.browser.call("", "Target.closeTarget", json!({ "targetId": self.target }));
    }
}

impl<'a> Page<'a> {
    /// Opens `address` in a fresh browser profile.
    pub fn open(browser: &'a Browser, address: &str) -> Self {
        let profile = browser.call("", "Target.createBrowserContext", json!({}));
        Self::in_profile(browser, text(profile, "browserContextId"), address)
    }

    /// Opens `address` in another tab of the same profile.
    pub fn open_tab(&self, address: &str) -> Self {
        Self::in_profile(self.browser, self.profile.clone(), address)
    }

    fn in_profile(browser: &'a Browser, profile: String, address: &str) -> Self {
        // Use a new window, since background tabs count as hidden.
        let tab = json!({ "url": "about:blank", "browserContextId": profile, "newWindow": true });
        let target = text(browser.call("", "Target.createTarget", tab), "targetId");
        let attach = json!({ "targetId": target, "flatten": true });
        let session = text(browser.call("", "Target.attachToTarget", attach), "sessionId");
        let language = Cell::new(Language::English);
        let last_snapshot = RefCell::default();
        let page = Self { browser, profile, target, session, language, last_snapshot };
        page.call("Emulation.setFocusEmulationEnabled", json!({ "enabled": true }));
        page.call("Runtime.enable", json!({}));
        page.call("Log.enable", json!({}));
        // Without this, the browser accepts scripts but never runs them.
        page.call("Page.enable", json!({}));
        let script = json!({ "source": POP_UP_BLOCKER });
        page.call("Page.addScriptToEvaluateOnNewDocument", script);
        page.navigate(address);
        page
    }

    /// Sends a DevTools command to this page.
    pub fn call(&self, method: &str, params: Value) -> Value {
        let answer = self.browser.call(&self.session, method, params);
        answer.unwrap_or_else(|error| panic!("{error}"))
    }

    /// Navigates to `address`.
    pub fn navigate(&self, address: &str) {
        let answer = self.call("Page.navigate", json!({ "url": address }));
        assert!(answer["errorText"].is_null(), "{address}: {answer}");
    }

    /// Overrides the browser's time zone.
    pub fn set_time_zone(&self, time_zone: &str) {
        self.call("Emulation.setTimezoneOverride", json!({ "timezoneId": time_zone }));
    }

    /// Reloads the page.
    pub fn reload(&self) {
        self.evaluate("window.isOld = true");
        self.call("Page.reload", json!({}));
        self.wait_for_script("window.isOld === undefined");
    }

    // -- Inspection -------------------------------------------------------------------------------

    /// Returns the current accessibility tree. Fetching it is slow, so it is cached until the page
    /// may have changed.
    fn ax_tree(&self) -> Rc<[AxNode]> {
        let (at, state) = (Instant::now(), self.evaluate(&format!("{PAGE_STATE}()")));
        if let Some(last) = &*self.last_snapshot.borrow()
            && state.is_string()
            && last.state == state
            && last.at.elapsed() < TREE_CACHE_TTL
        {
            return last.nodes.clone();
        }
        let tree = self.browser.call(&self.session, "Accessibility.getFullAXTree", json!({}));
        // The tree is unavailable while the page is loading.
        let Ok(tree) = tree else { return Rc::default() };
        let nodes = tree["nodes"].as_array().map_or(&[][..], Vec::as_slice);
        let seen: Rc<[AxNode]> =
            nodes.iter().filter(|node| node["ignored"] != true).map(AxNode::new).collect();
        *self.last_snapshot.borrow_mut() = Some(AxSnapshot { at, state, nodes: seen.clone() });
        seen
    }

    /// Returns the page's content and errors, for diagnostics.
    fn diagnostics(&self) -> String {
        let seen = self.ax_tree();
        let seen = seen.iter().filter(|seen| !seen.name.is_empty());
        let lines = seen.map(|seen| format!("{}: {} {}", seen.role, seen.name, seen.value));
        lines.chain(self.browser.errors(&self.session)).collect::<Vec<_>>().join("\n")
    }

    /// Polls `probe` until it returns a value. Letting `probe` wait inside the page saves the
    /// browser most of the work.
    fn poll_until_some<T>(&self, description: &str, mut probe: impl FnMut() -> Option<T>) -> T {
        let start = Instant::now();
        loop {
            let polled_at = Instant::now();
            if let Some(found) = probe() {
                return found;
            }
            // The actual content is printed on drop.
            assert!(
                start.elapsed() < wait_timeout(),
                "timed out waiting on this page for: {description}"
            );
            // A page that is loading returns without waiting.
            thread::sleep(POLL_INTERVAL.saturating_sub(polled_at.elapsed()));
        }
    }

    /// Calls `probe` after each page change until it returns a value. To save work, changes are
    /// skipped for a while if the page does not yet contain all of `texts`.
    fn wait_for_change<T>(
        &self,
        description: &str,
        texts: &[&str],
        probe: impl Fn() -> Option<T>,
    ) -> T {
        let (mut before, texts) = (Value::Null, json!(texts));
        // CSS can add text. Without `texts`, the condition may depend on state outside the page.
        let longest = if texts == json!([]) { SCRIPT_TIMEOUT } else { TREE_CACHE_TTL };
        self.poll_until_some(description, || {
            let ms = longest.as_millis();
            self.evaluate(&format!("({WAIT_FOR_CHANGE})({PAGE_STATE}, {before}, {texts}, {ms})"));
            let found = probe();
            before =
                self.last_snapshot.borrow().as_ref().map_or(Value::Null, |last| last.state.clone());
            found
        })
    }

    /// Waits until the page's accessibility tree satisfies `condition`. `description` names the
    /// condition in the timeout message.
    pub fn wait_for_condition(&self, description: &str, condition: impl Fn(&[AxNode]) -> bool) {
        self.wait_for_change(description, &[], || condition(&self.ax_tree()).then_some(()));
    }

    /// Waits until every string in `texts` is visible on the page.
    pub fn wait_for_all(&self, texts: &[&str]) {
        let texts: Vec<_> = texts.iter().map(|label| self.say(label)).collect();
        let texts: Vec<_> = texts.iter().map(String::as_str).collect();
        self.wait_for_change(&format!("{texts:?}"), &texts, || {
            let seen = self.ax_tree();
            let is_present = |what: &&str| seen.iter().any(|seen| seen.name.contains(*what));
            texts.iter().all(is_present).then_some(())
        });
    }

    /// Waits until a field contains `value`.
    pub fn wait_for_value(&self, value: &str) {
        self.wait_for_change(&format!("{value:?} in a field"), &[value], || {
            self.ax_tree().iter().any(|seen| seen.value == value).then_some(())
        });
    }

    /// Waits for an element with the ARIA `role` whose accessible name contains `label`, and
    /// returns it.
    pub fn find(&self, role: &str, label: &str) -> AxNode {
        let label = self.say(label);
        self.wait_for_change(&format!("a {role} {label:?}"), &[&label], || {
            self.try_find(role, &label)
        })
    }

    fn try_find(&self, role: &str, label: &str) -> Option<AxNode> {
        let seen = self.ax_tree();
        seen.iter().find(|seen| seen.role == role && seen.name.contains(label)).cloned()
    }

    /// Waits until the text of the element `id` is exactly `label`. Searching the whole page would
    /// not do, because in some languages other elements use the same word.
    pub fn wait_for_exact_text(&self, id: &str, label: &str) {
        let label = json!(self.say(label));
        self.wait_for_script(&format!("document.getElementById('{id}')?.textContent === {label}"));
    }

    /// Translates an English UI string into the page's language.
    pub fn say(&self, english: &str) -> String {
        translate(self.language.get(), english)
    }

    /// Evaluates JavaScript in the page, awaiting any promise. Returns null if there is no value or
    /// the page is loading.
    pub fn evaluate(&self, script: &str) -> Value {
        let script = json!({ "expression": script, "awaitPromise": true, "returnByValue": true });
        let answer = self.browser.call(&self.session, "Runtime.evaluate", script);
        answer.map_or(Value::Null, |mut answer| answer["result"]["value"].take())
    }

    /// Waits until `script` evaluates to true. Intended for conditions that users cannot see.
    pub fn wait_for_script(&self, script: &str) {
        let expression =
            format!("({WAIT_UNTIL_TRUE})(() => ({script}), {})", SCRIPT_TIMEOUT.as_millis());
        self.poll_until_some(script, || (self.evaluate(&expression) == true).then_some(()));
    }

    /// Returns the URLs of all windows in this page's browser profile.
    pub fn window_urls(&self) -> Vec<String> {
        let all = self.browser.call("", "Target.getTargets", json!({}));
        let all = all.unwrap_or_else(|error| panic!("{error}"));
        let all = all["targetInfos"].as_array().expect("a list").iter();
        let own =
            all.filter(|one| one["type"] == "page" && one["browserContextId"] == self.profile);
        own.map(|one| one["url"].as_str().expect("a text").to_owned()).collect()
    }

    /// Waits until the page has no user actions in progress, that is, no element is marked
    /// `aria-busy`.
    pub fn wait_for_actions(&self) {
        self.wait_for_script("!document.querySelector('[aria-busy=true]')");
    }

    /// Waits for any user actions in progress, then returns whether the page shows `label`.
    pub fn shows(&self, label: &str) -> bool {
        self.wait_for_actions();
        self.ax_tree().iter().any(|seen| seen.name.contains(label))
    }

    /// Saves a screenshot if screenshots are enabled.
    pub fn screenshot(&self, name: &str) {
        let Some(dir) = env::var_os(SCREENSHOTS_VAR) else { return };
        let picture = self.call("Page.captureScreenshot", json!({}));
        let picture = picture["data"].as_str().expect("a picture");
        let picture = BASE64.decode(picture.as_bytes()).expect("Base64");
        fs::create_dir_all(&dir).expect("writable");
        fs::write(Path::new(&dir).join(format!("{name}.png")), picture).expect("writable");
    }

    // -- Input ------------------------------------------------------------------------------------

    /// Presses a letter, digit or named key. The prefix `Alt+` holds Alt.
    pub fn press(&self, key: &str) {
        let held = key.strip_prefix("Alt+");
        let key = held.unwrap_or(key);
        let upper = key.to_ascii_uppercase();
        let (code, number, text) = match key {
            "Enter" => (key.to_owned(), 13, "\r"),
            "Tab" => (key.to_owned(), 9, ""),
            "ArrowDown" => (key.to_owned(), 40, ""),
            "Escape" => (key.to_owned(), 27, ""),
            _ if key.starts_with(|key: char| key.is_ascii_digit()) => {
                (format!("Digit{key}"), upper.as_bytes()[0], key)
            }
            _ => (format!("Key{upper}"), upper.as_bytes()[0], key),
        };
        let (text, held) = if held.is_some() { ("", 1) } else { (text, 0) };
        let down = if text.is_empty() { "rawKeyDown" } else { "keyDown" };
        let pressed = json!({
            "type": down, "key": key, "code": code, "windowsVirtualKeyCode": number, "text": text, "modifiers": held,
        });
        self.call("Input.dispatchKeyEvent", pressed);
        let released = json!({
            "type": "keyUp", "key": key, "code": code, "windowsVirtualKeyCode": number,
        });
        self.call("Input.dispatchKeyEvent", released);
    }

    /// Types `text` key by key into the focused element. Ukrainian letters use the key codes of
    /// that layout.
    pub fn type_text(&self, text: &str) {
        for letter in text.chars() {
            let small: String = letter.to_lowercase().collect();
            let place = UKRAINIAN.chars().position(|key| small.starts_with(key));
            let latin = place.and_then(|at| LATIN.chars().nth(at)).unwrap_or(letter);
            let latin = latin.to_ascii_uppercase();
            let code = match latin {
                ' ' => "Space".to_owned(),
                '0'..='9' => format!("Digit{latin}"),
                'A'..='Z' => format!("Key{latin}"),
                _ => String::new(),
            };
            let number =
                if latin.is_ascii_alphanumeric() || latin == ' ' { latin as u32 } else { 0 };
            let key = json!({
                "key": letter, "code": code, "windowsVirtualKeyCode": number, "text": letter,
            });
            for kind in ["keyDown", "keyUp"] {
                let mut event = key.clone();
                event["type"] = kind.into();
                self.call("Input.dispatchKeyEvent", event);
            }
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

    /// Switches the page's UI language. Labels that the test searches for are then translated into
    /// that language.
    pub fn set_language(&self, language: Language) {
        self.select_option("Language", native_name(language));
        self.wait_for_language(language);
    }

    /// Switches the page's UI language as if the user had changed it in another tab.
    pub fn set_language_from_other_tab(&self, language: Language) {
        let code = language.code();
        self.evaluate(&format!(
            "localStorage.setItem('quorumcall.language', '{code}')
            dispatchEvent(new StorageEvent('storage', {{key: 'quorumcall.language'}}))"
        ));
        self.wait_for_language(language);
    }

    fn wait_for_language(&self, language: Language) {
        self.wait_for_script(&format!("document.documentElement.lang === '{}'", language.code()));
        self.language.set(language);
    }

    /// Runs `script` with `this` bound to the element with the given `role` and `label`, retrying
    /// if the page has just replaced that element.
    fn act_on(&self, role: &str, label: &str, script: &str) {
        let function = format!(
            "function () {{\nif (!this.isConnected) return false\n{script}\nreturn true\n}}"
        );
        self.poll_until_some(&format!("a {role} {label:?} that stays"), || {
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

    /// Resizes the viewport. `width` and `height` are in CSS pixels; `scale` is the device pixel
    /// ratio.
    pub fn resize(&self, width: u32, height: u32, scale: u32) {
        let size = json!({ "width": width, "height": height, "deviceScaleFactor": scale, "mobile": false });
        self.call("Emulation.setDeviceMetricsOverride", size);
        self.wait_for_script(&format!("innerWidth === {width}"));
    }
}

fn text(answer: Result<Value, String>, name: &str) -> String {
    let answer = answer.unwrap_or_else(|error| panic!("{error}"));
    answer[name].as_str().expect("a text").to_owned()
}
