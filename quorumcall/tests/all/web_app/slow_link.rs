//! Web app load time on a slow link.

use std::time::Instant;

use serde_json::json;

use super::fixture::WebFixture;
use crate::world::TEST_TIMEOUT;

/// Bandwidth of the emulated slow link in each direction, in bytes per second (400 kbit/s).
const SLOW_LINK_BYTES_PER_S: u32 = 50_000;
const LATENCY_MS: u32 = 300;
const USABLE_WITHIN_MS: f64 = 3_000.0;
/// Script that records when the workspace becomes usable, and the requests and bytes loaded by
/// then.
const RECORD_STARTUP: &str = "new MutationObserver(() => {
    if (window.usable || document.getElementById('ready')?.hidden !== false) return
    const loaded = performance.getEntries().filter(({transferSize}) => transferSize)
    const bytes = loaded.reduce((sum, {transferSize}) => sum + transferSize, 0)
    window.usable = {ms: performance.now(), requests: loaded.length, bytes}
}).observe(document, {attributes: true, childList: true, subtree: true})";

#[test]
fn workspace_loads_quickly_on_slow_link_with_cold_cache() {
    let centre = WebFixture::shared();
    let orysia = centre.onboard("orysia", &centre.gateway);
    orysia.find("heading", "Not ready");
    orysia.call("Page.addScriptToEvaluateOnNewDocument", json!({ "source": RECORD_STARTUP }));
    orysia.call("Network.enable", json!({}));
    let line = json!({
        "offline": false, "latency": LATENCY_MS, "downloadThroughput": SLOW_LINK_BYTES_PER_S,
        "uploadThroughput": SLOW_LINK_BYTES_PER_S,
    });
    orysia.call("Network.emulateNetworkConditions", line);
    let start = Instant::now();
    loop {
        let kept = json!({
            "origin": centre.gateway.web_app_url, "storageTypes": "cache_storage,service_workers",
        });
        orysia.call("Storage.clearDataForOrigin", kept);
        orysia.call("Network.clearBrowserCache", json!({}));
        orysia.reload();
        orysia.wait_for_script("window.usable !== undefined");
        let usable = orysia.evaluate("usable");
        println!("{usable}");
        let number = |name: &str| usable[name].as_f64().expect("a number");
        assert!(number("requests") <= 15.0 && number("bytes") < 45_000.0, "{usable}");
        if number("ms") < USABLE_WITHIN_MS {
            break;
        }
        // Retry, since the machine may be busy.
        assert!(start.elapsed() < TEST_TIMEOUT, "{usable}");
    }
}
