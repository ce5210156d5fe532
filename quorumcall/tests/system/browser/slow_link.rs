//! Web app load time on a slow link.

mod proxy;

use serde_json::{Value, json};

use super::fixture::WebFixture;
use super::hostnames::start_named_gateways_behind;
use crate::http::Gateway;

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

/// Signs an agent in, and returns the session's cookies.
fn sign_in(centre: &WebFixture, gateway: &Gateway) -> Value {
    let page = centre.onboard("orysia", gateway);
    page.find("heading", "Not ready");
    page.call("Network.getCookies", json!({ "urls": [format!("{}/seat/me", gateway.web_app_url)] }))
}

/// Opens the workspace in a fresh profile, and returns the result of [`RECORD_STARTUP`].
fn measure_load(centre: &WebFixture, gateway: &Gateway, cookies: &Value) -> Value {
    let page = centre.open_page("about:blank");
    page.call("Network.setCookies", cookies.clone());
    // The service worker would start after this measurement, and occupy the link during the next.
    for source in [RECORD_STARTUP, "delete Navigator.prototype.serviceWorker"] {
        page.call("Page.addScriptToEvaluateOnNewDocument", json!({ "source": source }));
    }
    page.navigate(&gateway.web_app_url);
    page.wait_for_script("window.usable !== undefined");
    page.evaluate("usable")
}

#[test]
fn cold_workspace_stays_within_its_transfer_budget() {
    let centre = WebFixture::shared();
    let load = measure_load(&centre, &centre.gateway, &sign_in(&centre, &centre.gateway));
    let bytes = load["bytes"].as_u64().expect("a number");
    // A much smaller figure would mean that a cache was used.
    assert!((TRANSFER_BYTES_MAX / 2..TRANSFER_BYTES_MAX).contains(&bytes), "{load}");
}

#[test]
#[ignore = "benchmark"]
fn measure_cold_workspace_load_on_slow_link() {
    let centre = WebFixture::isolated("slow-link");
    let [kyiv, _lviv] = start_named_gateways_behind(&centre.world, proxy::start);
    let cookies = sign_in(&centre, &kyiv);
    let mut times = [(); 7].map(|()| {
        let load = measure_load(&centre, &kyiv, &cookies);
        println!("{load}");
        assert_eq!(load["protocol"], "h2");
        load["ms"].as_f64().expect("a number")
    });
    times.sort_by(f64::total_cmp);
    println!("usable after {times:.0?} ms");
    let median_ms = times[times.len() / 2];
    println!("cost: cold workspace, median ms = {median_ms:.0}");
    assert!(median_ms < USABLE_WITHIN_MS);
}
