//! A chat between two browsers through the loss of a site, a gateway and the visitor's connection.

use rustix::process::{Signal, kill_process};
use serde_json::json;
use test_support::ClusterPermit;

use super::fixture::{agent, apply, queues, start_gateways};
use super::widget::{ROOT, Widget, agent_transcript, reply};
use crate::browser::fixture::WebFixture;

/// Drops the responses to a page's messages after the cluster has stored them, and blocks new event
/// streams, so that the widget cannot know the outcome.
const LOSE_RESPONSES: &str = "const send = fetch
    window.lost = 0
    window.fetch = async (url, options) => {
        if (url.endsWith('/messages') && (await send(url, options)).ok) window.lost++
        throw new TypeError('connection reset')
    }";

fn set_offline(widget: &Widget<'_>, offline: bool) {
    widget.call("Network.enable", json!({}));
    let conditions = json!({ "offline": offline, "latency": 0, "downloadThroughput": -1, "uploadThroughput": -1 });
    widget.call("Network.emulateNetworkConditions", conditions);
}

#[test]
fn transcripts_are_equal_after_site_gateway_and_connection_failures() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::with_three_sites("chat-failover");
    let world = &centre.world;
    apply(world, &[queues("10m"), agent("Olha", "shop")]);
    let status = world.wait_for_status("a leader", |status| status["leader"].is_u64());
    let mut sites = ["kyiv", "lviv", "dnipro"];
    sites.rotate_left(status["leader"].as_u64().expect("a node id") as usize - 1);
    let [first, second, _third] = start_gateways(world, sites);

    let olha = centre.start_agent("olha", &first.gateway);
    let widget = Widget(centre.open_page(&format!("{}/en", first.origin)));
    widget.activate("Open chat");
    widget.send("visitor 1");
    olha.click("button", "Answer");
    reply(&olha, "agent 1");
    let both_write = |round: usize| {
        widget.send(&format!("visitor {round}"));
        reply(&olha, &format!("agent {round}"));
    };
    let check_transcripts = |rounds: usize| {
        // Each side shows its own message in the final position once it has read the message back.
        let transcript = widget.poll_until_some("equal transcripts", || {
            Some(widget.transcript(2 * rounds))
                .filter(|own| *own == agent_transcript(&olha, 2 * rounds))
        });
        for author in ["visitor", "agent"] {
            let written = (1..=rounds).map(|round| format!("{author} {round}"));
            let shown = transcript.iter().filter(|text| text.starts_with(author)).cloned();
            assert!(shown.eq(written), "{transcript:?}");
        }
    };
    check_transcripts(1);

    // The leader's site loses power with messages in flight: no connection is closed.
    both_write(2);
    world.signal(sites[0], Signal::STOP);
    kill_process(first.gateway.pid(), Signal::STOP).expect("the gateway is running");
    both_write(3);
    check_transcripts(3);
    drop(first);

    // The gateway to which both sides have moved crashes.
    both_write(4);
    drop(second);
    both_write(5);
    check_transcripts(5);

    set_offline(&widget, true);
    widget.evaluate(LOSE_RESPONSES);
    both_write(6);
    widget.wait_for_text("Reconnecting");
    set_offline(&widget, false);
    widget.wait_for_script("lost >= 2");
    both_write(7);
    widget
        .wait_for_script(&format!("{ROOT}.querySelectorAll('[data-status=pending]').length === 2"));
    // The script's gateway is still down, so the new page depends on the browser's cache.
    widget.reload();
    check_transcripts(7);
}
