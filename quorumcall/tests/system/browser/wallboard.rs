//! The wallboard: its key, its figures, and unattended operation.

use i18n::Language;
use serde_json::json;
use test_support::ClusterPermit;

use super::fixture::{WebFixture, start_gateway};
use super::hostnames::{start_named_gateways, wait_for_cookie_sync};
use super::{axe, layout};
use crate::world::reserve_address;

/// Script that makes every repeating timer fire at least once a second.
const SHORTEN_INTERVALS: &str =
    "window.setInterval = (set => (run, ms) => set(run, Math.min(ms, 1000)))(setInterval)";
const ADVANCE_ONE_DAY: &str = "window.isOld = true
    performance.now = (now => () => now() + 86_400_000)(performance.now.bind(performance))";
/// Script that supplies what a young test centre lacks: half an hour of history, and hundreds of
/// agents in every state.
const MOCK_BUSY_CENTRE: &str = "(() => {
    const send = fetch
    const at = ago => new Date(Date.now() - ago).toISOString()
    const parcels = [{at: at(1_800_000), level: 0.5}, {at: at(0), level: 0.9}]
    const states = [['talking'], ['wrap-up'], ['ready'], ['unreachable'], ['not-ready'], ['not-ready', 'said'], ['not-ready', 'rona']]
    const agents = Array.from({length: 700}, (_, number) => {
        const [state, reason_kind] = states[number % states.length]
        return {agent: `agent-${number}`, name: 'Volodymyr', state, reason_kind, since: at(0)}
    })
    window.fetch = async (to, how) => {
        if (to.includes('/v1/curves')) return Response.json({queues: {parcels}})
        return to.includes('/v1/agents') ? Response.json({agents}) : send(to, how)
    }
})()";
/// Script that checks that no figure or label is cut off. Sizes are rounded.
const NOTHING_IS_CLIPPED: &str = "[...document.querySelectorAll('.wall, .wall-queue, .wall-group')]
    .every(one => one.scrollWidth <= one.clientWidth + 1 && one.scrollHeight <= one.clientHeight + 1)";
const TWO_ARE_WAITING: &str =
    "document.querySelector('[data-queue=parcels] [data-figure=waiting] dd').textContent === '2'";

#[test]
fn wallboard_authenticates_by_key_and_reloads_daily() {
    let centre = WebFixture::shared();
    let key = centre.world.must_run(&["identity", "key", "add", "lobby", "--name", "lobby screen"]);
    let screen = centre.open_path(&format!("wall#key={}&queues=parcels", key.trim()));
    screen.find("heading", "Parcels");
    screen.wait_for_script("location.hash === '#queues=parcels'");
    assert_eq!(screen.evaluate("document.querySelectorAll('[data-queue]').length"), 1);

    screen.call("Page.addScriptToEvaluateOnNewDocument", json!({ "source": SHORTEN_INTERVALS }));
    screen.reload();
    screen.find("heading", "Parcels");
    screen.evaluate(ADVANCE_ONE_DAY);
    screen.wait_for_script("window.isOld === undefined");
    screen.find("heading", "Parcels");

    screen.press("F");
    screen.wait_for_script("document.fullscreenElement !== null");
    screen.press("L");
    screen.wait_for_language(Language::Ukrainian);
    screen.find("heading", "Contact centre");

    // The key gives no access to other pages.
    screen.navigate(&format!("http://{}/floor", centre.gateway.address));
    screen.wait_for_script("document.querySelector('.sign-in') !== null");
}

#[test]
fn wallboard_fails_over_with_its_key() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("wallboard-failover");
    let [kyiv, _lviv] = start_named_gateways(&centre.world);
    let key = centre.world.must_run(&["identity", "key", "add", "lobby", "--name", "lobby screen"]);
    let link = format!("{}/wall#key={}&queues=parcels", kyiv.web_app_url, key.trim());
    let screen = centre.open_page(&link);
    screen.find("heading", "Parcels");
    screen.wait_for_script("navigator.serviceWorker.controller !== null");
    wait_for_cookie_sync(&screen);

    drop(kyiv);
    for contact in ["parcel-1", "parcel-2"] {
        centre.enqueue_email(contact, "parcels", &json!({}));
    }
    screen.wait_for_script(TWO_ARE_WAITING);
    screen.wait_for_script("document.querySelector('.wall__warning') === null");
    // The page's own site is still down.
    screen.reload();
    screen.wait_for_script(TWO_ARE_WAITING);
}

#[test]
fn admin_turns_screen_into_wallboard() {
    let centre = WebFixture::shared();
    let screen = centre.onboard("zinaida", &centre.gateway);
    screen.find("heading", "Queues");
    screen.open_account_menu();
    screen.click("menuitem", "Use this screen as a wallboard");
    screen.find("button", "Sign out and show wallboard");
    layout::assert_usable(&screen);
    screen.click("button", "Sign out and show wallboard");
    screen.find("heading", "Contact centre");
    screen.reload();
    screen.wait_for_script("/Page \\d of \\d/.test(document.body.textContent)");
    screen.wait_for_script(NOTHING_IS_CLIPPED);

    screen.navigate(&format!("http://{}/floor", centre.gateway.address));
    screen.find("heading", "Sign in");
    let keys = centre.world.must_run(&["identity", "key", "list"]);
    assert!(keys.contains("wallboards") && keys.contains("screen at 127."), "{keys}");
}

#[test]
fn wallboard_shows_labelled_figures_and_warns_of_stale_data() {
    let centre = WebFixture::shared();
    let address = reserve_address();
    let gateway = start_gateway(&centre.world, "kyiv", &address, &address);
    let wallboard = centre.onboard("board", &gateway);
    wallboard.find("heading", "Queues");
    wallboard.call("Page.addScriptToEvaluateOnNewDocument", json!({ "source": MOCK_BUSY_CENTRE }));
    wallboard.navigate(&format!("http://{address}/wall#queues=parcels"));
    for contact in ["parcel-1", "parcel-2"] {
        centre.enqueue_email(contact, "parcels", &json!({}));
    }
    wallboard.wait_for_script(TWO_ARE_WAITING);
    wallboard.wait_for_all(&["Parcels", "In queue", "Longest wait", "Service level", "Etc/GMT"]);

    wallboard.wait_for_script(
        "/^M.+L/.test(document.querySelector('.wall-trend__level').getAttribute('d'))",
    );
    wallboard.find("heading", "100 Missed (RONA)");
    for (width, height) in [(1280, 720), (1024, 768), (720, 1280)] {
        wallboard.resize(width, height, 1);
        wallboard.wait_for_script(NOTHING_IS_CLIPPED);
    }
    axe::assert_accessible(&wallboard);

    drop(gateway);
    wallboard.wait_for_all(&["Data is not current", "No site is responding.", "Last update"]);
    assert_eq!(wallboard.evaluate(TWO_ARE_WAITING), true, "the last figures stay");
    axe::assert_accessible(&wallboard);
    let _gateway = start_gateway(&centre.world, "kyiv", &address, &address);
    wallboard.wait_for_script("document.querySelector('.wall__warning') === null");
}
