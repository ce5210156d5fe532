//! Web app load time on a slow link.

use serde_json::{Value, json};

use super::fixture::WebFixture;
use super::hostnames::start_named_gateways;
use super::page::Page;
use crate::http::Gateway;

/// Bandwidth of the emulated slow link in each direction, in bytes per second (400 kbit/s).
const SLOW_LINK_BYTES_PER_S: u32 = 50_000;
const LATENCY_MS: u32 = 80;
const TRANSFER_BYTES_MAX: u64 = 100_000;
const USABLE_WITHIN_MS: f64 = 3_000.0;
/// Script that records when the workspace becomes usable, and the requests and bytes loaded by
/// then.
const RECORD_STARTUP: &str = "new MutationObserver(() => {
    if (window.usable || document.getElementById('state')?.textContent !== 'Not ready') return
    const loaded = performance.getEntries().filter(({transferSize}) => transferSize)
    const bytes = loaded.reduce((sum, {encodedBodySize}) => sum + encodedBodySize, 0)
    window.usable = {ms: performance.now(), requests: loaded.length, bytes, protocol: loaded[0].nextHopProtocol}
}).observe(document, {characterData: true, childList: true, subtree: true})";

/// Opens an agent's workspace, and disables its caches for later loads.
fn open_uncached<'a>(centre: &'a WebFixture, gateway: &Gateway) -> Page<'a> {
    let page = centre.onboard("orysia", gateway);
    page.find("heading", "Not ready");
    page.call("Page.addScriptToEvaluateOnNewDocument", json!({ "source": RECORD_STARTUP }));
    page.call("Network.enable", json!({}));
    page.call("Network.setBypassServiceWorker", json!({ "bypass": true }));
    page.call("Network.setCacheDisabled", json!({ "cacheDisabled": true }));
    page
}

/// Reloads the page, and returns the result of [`RECORD_STARTUP`].
fn measure_load(page: &Page<'_>) -> Value {
    page.reload();
    page.wait_for_script("window.usable !== undefined");
    page.evaluate("usable")
}

#[test]
fn cold_workspace_stays_within_its_transfer_budget() {
    let centre = WebFixture::shared();
    let load = measure_load(&open_uncached(&centre, &centre.gateway));
    let bytes = load["bytes"].as_u64().expect("a number");
    // A much smaller figure would mean that a cache was used.
    assert!((TRANSFER_BYTES_MAX / 2..TRANSFER_BYTES_MAX).contains(&bytes), "{load}");
}

#[test]
#[ignore = "benchmark"]
fn measure_cold_workspace_load_on_slow_link() {
    let centre = WebFixture::isolated("slow-link");
    let [gateway, _other] = start_named_gateways(&centre.world);
    let page = open_uncached(&centre, &gateway);
    let link = json!({
        "offline": false, "latency": LATENCY_MS, "downloadThroughput": SLOW_LINK_BYTES_PER_S,
        "uploadThroughput": SLOW_LINK_BYTES_PER_S,
    });
    page.call("Network.emulateNetworkConditions", link);
    let mut times = [(); 7].map(|()| {
        let load = measure_load(&page);
        println!("{load}");
        assert_eq!(load["protocol"], "h2");
        // The emulation omits the round trips of the TCP and TLS handshakes.
        load["ms"].as_f64().expect("a number") + f64::from(2 * LATENCY_MS)
    });
    times.sort_by(f64::total_cmp);
    println!("usable after {times:.0?} ms");
    assert!(times[times.len() / 2] < USABLE_WITHIN_MS);
}
