//! A browser tab with a softphone, and the voices that its user hears.

use std::ops::Deref;

use phone_lab::{Call, Phone, voices_in};
use serde_json::json;

use super::CUSTOMER;
use crate::browser::page::Page;

/// A [`Page`] with a simulated headset.
pub struct Tab<'a> {
    page: Page<'a>,
    /// The user's id and voice.
    pub user: &'static str,
}

impl<'a> Deref for Tab<'a> {
    type Target = Page<'a>;

    fn deref(&self) -> &Page<'a> {
        &self.page
    }
}

impl<'a> Tab<'a> {
    /// Connects the headset to a blank `page`, and loads `url`.
    pub fn load(page: Page<'a>, user: &'static str, url: &str) -> Self {
        let script = json!({ "source": include_str!("headset.js") });
        page.call("Page.addScriptToEvaluateOnNewDocument", script);
        // Without a GPU, animations take CPU time from the audio.
        let no_motion = json!({ "name": "prefers-reduced-motion", "value": "reduce" });
        page.call("Emulation.setEmulatedMedia", json!({ "features": [no_motion] }));
        page.navigate(url);
        Self { page, user }
    }

    /// Opens the current URL in another tab.
    pub fn duplicate(&self) -> Self {
        let url = self.evaluate("location.href");
        Self::load(self.open_tab("about:blank"), self.user, url.as_str().expect("a URL"))
    }

    /// Waits until the softphone has `status`, such as `ready`.
    pub fn wait_for_softphone(&self, status: &str) {
        self.wait_for_script(&format!("document.documentElement.dataset.softphone === '{status}'"));
    }

    /// Waits until the page's WebRTC connections have exactly these comma-separated `states`.
    pub fn wait_for_connections(&self, states: &str) {
        self.wait_for_script(&format!("headset.connectionStates().join() === '{states}'"));
    }

    /// Makes the microphone fail with the `DOMException` named `error`, or work again.
    pub fn set_microphone_error(&self, error: Option<&str>) {
        self.evaluate(&format!("headset.setMicrophoneError('{}')", error.unwrap_or_default()));
    }

    /// Clicks a button, and waits until its action has finished.
    pub fn perform(&self, label: &str) {
        self.click("button", label);
        self.wait_for_script(
            "![...document.querySelectorAll('[aria-busy=true]')].some(one => one.checkVisibility())",
        );
    }

    pub fn go_available(&self) {
        self.wait_for_softphone("ready");
        self.perform("Go available");
    }

    /// Returns whether the page is playing exactly `voices`, in the form of [`Call::until_hears`].
    pub fn hears(&self, voices: &str) -> bool {
        // DevTools commands have priority, so without a task, polling would starve a busy page.
        let samples = self.evaluate("scheduler.postTask(() => JSON.stringify(headset.samples()))");
        let samples = serde_json::from_str::<Vec<i16>>(samples.as_str().unwrap_or_default());
        samples.is_ok_and(|samples| voices_in(&samples) == [voices])
    }

    /// Waits until the page plays exactly `voices`. An empty string stands for silence.
    #[track_caller]
    pub fn until_hears(&self, voices: &str) {
        let description = format!("{} hears {voices:?}", self.user);
        self.poll_until_some(&description, || self.hears(voices).then_some(()));
    }

    /// Waits until the user and the customer on `call` hear each other.
    pub async fn until_talking(&self, call: &Call) {
        // Browsers conceal packet loss by repeating audio, so only a change proves reception.
        call.mute(true);
        self.until_hears("");
        call.mute(false);
        self.until_hears(CUSTOMER);
        call.until_hears(self.user).await;
    }

    /// Waits until an offer's media path is ready. On a busy machine, reading the accessibility tree
    /// before then makes the page miss the call setup deadline.
    pub fn wait_until_ringing(&self) {
        self.wait_for_connections("connected");
    }

    /// Answers the offer of `call`, and waits for the conversation.
    pub async fn answer(&self, call: &Call) {
        self.wait_until_ringing();
        self.perform("Answer");
        call.until_hears(self.user).await;
        self.until_hears(CUSTOMER);
        self.find("heading", "On call");
    }

    /// Has `customer` call the support queue, and answers.
    pub async fn take_call(&self, customer: &Phone) -> Call {
        let call = customer.call("600");
        self.answer(&call).await;
        call
    }

    pub async fn hold_and_resume(&self, call: &Call) {
        self.perform("Hold");
        call.until_hears("music").await;
        self.until_hears("");
        self.perform("Resume");
        self.until_talking(call).await;
    }

    /// Ends `call` on the page, and waits until both sides have hung up.
    pub async fn end_call(&self, call: &Call) {
        self.perform("End call");
        call.until_ended().await;
        self.wait_for_connections("");
    }
}
