//! Reads a page's accessibility tree, and waits for its content.

use std::rc::Rc;
use std::time::{Duration, Instant};
use std::{env, thread};

use serde_json::{Value, json};

use super::Page;
use crate::sites::TEST_TIMEOUT;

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
        // Ignore writes of unchanged values. The title is compared below.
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
    pub(super) backend_node_id: u64,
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
pub(super) struct AxSnapshot {
    at: Instant,
    state: Value,
    nodes: Rc<[AxNode]>,
}

impl Page<'_> {
    /// Returns the current accessibility tree. Fetching it is slow, so it is cached until the page
    /// may have changed.
    pub fn ax_tree(&self) -> Rc<[AxNode]> {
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
    pub(super) fn diagnostics(&self) -> String {
        let seen = self.ax_tree();
        let seen = seen.iter().filter(|seen| !seen.name.is_empty() && seen.role != "InlineTextBox");
        let lines = seen.map(|seen| format!("{}: {} {}", seen.role, seen.name, seen.value));
        lines.chain(self.errors()).collect::<Vec<_>>().join("\n")
    }

    /// Polls `probe` until it returns a value. Letting `probe` wait inside the page saves the
    /// browser most of the work.
    #[track_caller]
    pub fn poll_until_some<T>(&self, description: &str, mut probe: impl FnMut() -> Option<T>) -> T {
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
    pub(super) fn wait_for_change<T>(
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
    /// returns it. An exact match takes precedence.
    pub fn find(&self, role: &str, label: &str) -> AxNode {
        let label = self.say(label);
        self.wait_for_change(&format!("a {role} {label:?}"), &[&label], || {
            self.try_find(role, &label)
        })
    }

    pub(super) fn try_find(&self, role: &str, label: &str) -> Option<AxNode> {
        let seen = self.ax_tree();
        let matches = seen.iter().filter(|seen| seen.role == role && seen.name.contains(label));
        matches.min_by_key(|seen| seen.name.trim() != label).cloned()
    }

    /// Waits until the text of the element `id` is exactly `label`. Searching the whole page would
    /// not do, because in some languages other elements use the same word.
    pub fn wait_for_exact_text(&self, id: &str, label: &str) {
        let label = json!(self.say(label));
        self.wait_for_script(&format!("document.getElementById('{id}')?.textContent === {label}"));
    }

    /// Waits until `script` evaluates to true. Intended for conditions that users cannot see.
    pub fn wait_for_script(&self, script: &str) {
        let expression =
            format!("({WAIT_UNTIL_TRUE})(() => ({script}), {})", SCRIPT_TIMEOUT.as_millis());
        self.poll_until_some(script, || (self.evaluate(&expression) == true).then_some(()));
    }

    /// Waits until the page has no user actions in progress, that is, no element is marked
    /// `aria-busy`.
    pub fn wait_for_actions(&self) {
        self.wait_for_script("!document.querySelector('[aria-busy=true]')");
    }

    /// Waits until the application has started and shows no loading indicator.
    pub fn wait_until_loaded(&self) {
        self.wait_for_script(
            "'started' in document.documentElement.dataset
                && ![...document.querySelectorAll('.empty--loading, .page:empty')].some(one => one.checkVisibility())",
        );
    }

    /// Waits for any user actions in progress, then returns whether the page shows `label`.
    pub fn shows(&self, label: &str) -> bool {
        self.wait_for_actions();
        self.ax_tree().iter().any(|seen| seen.name.contains(label))
    }
}
