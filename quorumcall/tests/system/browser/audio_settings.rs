//! The softphone's microphone check and audio settings, with Chromium's fake devices. Calls need
//! Asterisk, and are tested in `tests/system/phones`.

use serde_json::json;

use super::agent::choose_status;
use super::fixture::WebFixture;
use super::layout::assert_usable;
use super::page::Page;
use crate::http::Gateway;
use crate::world::{loopback_ip, reserve_address};

/// Script that exposes the latest microphone track and the selected outputs. While `window.failure`
/// names an error, opening a microphone fails with that error.
const OBSERVE_DEVICES: &str = "{
    const open = MediaDevices.prototype.getUserMedia
    MediaDevices.prototype.getUserMedia = async function (constraints) {
        if (window.failure) throw new DOMException('', window.failure)
        const stream = await open.call(this, constraints)
        window.track = stream.getTracks()[0]
        return stream
    }
    window.outputs = {}
    for (const {name, prototype} of [AudioContext, HTMLMediaElement]) {
        const select = prototype.setSinkId
        prototype.setSinkId = async function (id) {
            await select.call(this, id)
            const devices = await navigator.mediaDevices.enumerateDevices()
            outputs[name] = devices.find(({deviceId}) => deviceId === id)?.label
        }
    }
}";
const IS_READY: &str = "document.documentElement.dataset.softphone === 'ready'";

fn select_this_computer(page: &Page<'_>) {
    page.evaluate("window.failure = 'NotAllowedError'");
    choose_status(page, "My phone");
    page.click("radio", "This computer");
    page.click("button", "Save");
    page.wait_for_all(&["Microphone blocked"]);
    page.evaluate("window.failure = null");
    page.click("button", "Save");
    page.wait_for_script(IS_READY);
}

fn select_and_test_devices(page: &Page<'_>) {
    page.click("button", "Audio settings");
    page.select_option("Microphone", "Fake Audio Input 2");
    page.wait_for_script("track.label === 'Fake Audio Input 2'");
    page.wait_for_script("document.querySelector('[role=meter]').ariaValueNow > 0");
    page.select_option("Speaker", "Fake Audio Output 1");
    page.select_option("Ringer", "Fake Audio Output 2");
    page.wait_for_script("outputs.AudioContext === 'Fake Audio Output 2'");
    page.click("button", "Start echo test");
    page.wait_for_all(&["If you heard yourself clearly"]);
    page.wait_for_script("outputs.HTMLMediaElement === 'Fake Audio Output 1'");
    assert_usable(page);
    page.click("button", "Done");
}

#[test]
fn agent_selects_audio_devices_and_needs_a_microphone_to_go_available() {
    let centre = WebFixture::shared();
    let (address, ip) = (reserve_address(), loopback_ip());
    let settings = format!(
        "[pages]\naddress = \"http://{address}\"\n[softphone]\nmedia_address = \"{ip}\"\nlisten = \"{address}\"\n"
    );
    let gateway = Gateway::serve(&centre.world, "kyiv", &address, &settings);
    let page = centre.onboard("yevhen", &gateway);
    page.find("heading", "Not ready");
    page.evaluate(OBSERVE_DEVICES);
    page.call("Page.addScriptToEvaluateOnNewDocument", json!({ "source": OBSERVE_DEVICES }));
    select_this_computer(&page);
    select_and_test_devices(&page);

    page.reload();
    page.wait_for_script(IS_READY);
    page.click("button", "Go available");
    page.find("heading", "Available");
    page.evaluate(
        "failure = 'NotFoundError'; track.stop(); track.dispatchEvent(new Event('ended'))",
    );
    page.wait_for_all(&["No microphone found"]);
    page.click("button", "Go available");
    page.wait_for_all(&["You cannot take calls yet"]);
    page.wait_for_actions();
    page.find("heading", "Not ready");

    page.evaluate(
        "failure = null; navigator.mediaDevices.dispatchEvent(new Event('devicechange'))",
    );
    page.wait_for_script(IS_READY);
    page.click("button", "Go available");
    page.find("heading", "Available");
    choose_status(&page, "Go offline");
    page.wait_for_script("track.readyState === 'ended'");
}
