//! Driver for a browser tab that inspects and operates the page as a user would.

mod input;
mod inspection;

use std::cell::RefCell;
use std::collections::HashMap;
use std::path::Path;
use std::{env, fs, thread};

use data_encoding::BASE64;
use i18n::Language;
use serde_json::{Value, json};

pub use self::inspection::AxNode;
use self::inspection::AxSnapshot;
use super::chromium::Browser;
use super::translations::{self, native_name};

/// Script that emulates a pop-up blocker. Headed browsers require user activation to open a window;
/// the headless shell does not.
const POP_UP_BLOCKER: &str = "(() => {
    const {open} = window
    window.open = (...how) => (navigator.userActivation.isActive ? open.apply(window, how) : null)
})()";
/// JavaScript function that delays about half of the page's requests, responses and server-sent
/// events by `ms`. Events keep their order, including the error that ends a stream.
const ADD_JITTER: &str = "ms => {
    const delay = () => (Math.random() < 0.5 ? ms : 0)
    const sleep = time => (time > 0 ? new Promise(done => setTimeout(done, time)) : undefined)
    const {fetch} = window
    window.fetch = async (...request) => {
        await sleep(delay())
        const response = await fetch(...request)
        await sleep(delay())
        return response
    }
    window.EventSource = class extends EventSource {
        #delivered = Promise.resolve()
        #isClosed = false
        close() {
            this.#isClosed = true
            super.close()
        }
        set onerror(listener) {
            this.addEventListener('error', listener)
        }
        addEventListener(type, listener) {
            super.addEventListener(type, event => {
                const due = performance.now() + delay()
                this.#delivered = this.#delivered
                    .then(() => sleep(due - performance.now()))
                    .then(() => this.#isClosed || listener(event))
                    .catch(reportError)
            })
        }
    }
}";
/// Environment variable that sets the jitter, in milliseconds. Jitter exposes races between a
/// test and its page.
const JITTER_VAR: &str = "QUORUMCALL_PAGE_JITTER";
/// Environment variable that names the screenshot directory.
const SCREENSHOTS_VAR: &str = "QUORUMCALL_SCREENSHOTS";

/// Returns whether the tests should save screenshots, as requested by an environment variable.
pub fn screenshots_enabled() -> bool {
    env::var_os(SCREENSHOTS_VAR).is_some()
}

/// A browser tab that a test can inspect and operate as a user would. Closed on drop.
pub struct Page<'a> {
    browser: &'a Browser,
    /// ID of the browser context that holds one user's cookies and storage.
    profile: String,
    target: String,
    session: String,
    /// The messages in the page's language, by their English text.
    translations: RefCell<HashMap<String, String>>,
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
        let translations = RefCell::default();
        let last_snapshot = RefCell::default();
        let page = Self { browser, profile, target, session, translations, last_snapshot };
        page.call("Emulation.setFocusEmulationEnabled", json!({ "enabled": true }));
        page.call("Runtime.enable", json!({}));
        page.call("Log.enable", json!({}));
        // Without this, the browser accepts scripts but never runs them.
        page.call("Page.enable", json!({}));
        let script = json!({ "source": POP_UP_BLOCKER });
        page.call("Page.addScriptToEvaluateOnNewDocument", script);
        if let Ok(ms) = env::var(JITTER_VAR) {
            let ms: u32 = ms.parse().expect("the jitter is a number of milliseconds");
            let script = json!({ "source": format!("({ADD_JITTER})({ms})") });
            page.call("Page.addScriptToEvaluateOnNewDocument", script);
        }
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

    /// Chooses a language in the account menu, which reloads the page. Labels that the test
    /// searches for are then translated into that language.
    pub fn set_language(&self, language: Language) {
        self.open_account_menu();
        self.evaluate("window.isOld = true");
        self.click("menuitemradio", native_name(language));
        self.wait_for_script("window.isOld === undefined");
        self.wait_for_language(language);
    }

    /// Stores a language as another tab would, and reloads the page.
    pub fn set_language_from_other_tab(&self, language: Language) {
        self.evaluate(&format!(
            "localStorage.setItem('quorumcall.language', '{}')",
            language.code()
        ));
        self.reload();
        self.wait_for_language(language);
    }

    /// Waits until the application has started in `language`, and translates labels from then on.
    pub fn wait_for_language(&self, language: Language) {
        let code = language.code();
        self.wait_for_script(&format!(
            "document.documentElement.matches('[lang={code}][data-started]')"
        ));
        let path = self.evaluate("location.pathname");
        self.translations.replace(translations::load(language, path.as_str().expect("a path")));
    }

    /// Opens the account menu, which is "More" on a phone.
    pub fn open_account_menu(&self) {
        self.wait_for_script(
            "[...document.querySelectorAll('.account, .nav__more')]
                .find(button => button.checkVisibility()).click() ?? true",
        );
    }

    /// Returns the exceptions and console errors so far.
    pub fn errors(&self) -> Vec<String> {
        self.browser.errors(&self.session)
    }

    /// Translates an English UI string into the page's language. Names and users' text are returned
    /// unchanged.
    pub fn say(&self, english: &str) -> String {
        self.translations.borrow().get(english).map_or(english, String::as_str).to_owned()
    }

    /// Evaluates JavaScript in the page, awaiting any promise. Returns null if there is no value or
    /// the page is loading.
    pub fn evaluate(&self, script: &str) -> Value {
        let script = json!({ "expression": script, "awaitPromise": true, "returnByValue": true });
        let answer = self.browser.call(&self.session, "Runtime.evaluate", script);
        answer.map_or(Value::Null, |mut answer| answer["result"]["value"].take())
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

    /// Saves a screenshot if screenshots are enabled.
    pub fn screenshot(&self, name: &str) {
        let Some(dir) = env::var_os(SCREENSHOTS_VAR) else { return };
        let picture = self.call("Page.captureScreenshot", json!({}));
        let picture = picture["data"].as_str().expect("a picture");
        let picture = BASE64.decode(picture.as_bytes()).expect("Base64");
        let name = name.replace(['/', '?'], "-");
        fs::create_dir_all(&dir).expect("writable");
        fs::write(Path::new(&dir).join(format!("{name}.png")), picture).expect("writable");
    }

    /// Resizes the viewport. `width` and `height` are in CSS pixels; `scale` is the device pixel
    /// ratio.
    pub fn resize(&self, width: u32, height: u32, scale: u32) {
        let size = json!({ "width": width, "height": height, "deviceScaleFactor": scale, "mobile": false });
        self.call("Emulation.setDeviceMetricsOverride", size);
        self.wait_for_script(&format!("innerWidth === {width}"));
        // Resize handlers run before the next frame.
        self.evaluate("new Promise(requestAnimationFrame)");
    }
}

fn text(answer: Result<Value, String>, name: &str) -> String {
    let answer = answer.unwrap_or_else(|error| panic!("{error}"));
    answer[name].as_str().expect("a text").to_owned()
}
