//! End-to-end call tests with a real Asterisk, the connector and a three-site cluster, verified by
//! who hears whom.
//!
//! Each test runs in its own network namespace, and needs root and the Asterisk that
//! `.ci/install` unpacks.

mod agents;
mod calls;
mod campaigns;
mod coturn;
mod external_services;
mod faults;
mod fixture;
mod gateway_check;
mod lab;
mod load;
mod recording_store;
mod samples;
mod setup;
mod softphone;
mod transcripts;

use std::time::{Duration, Instant};

use phone_lab::{Asterisk, Call, Config, Phone, with_asterisk};

use fixture::{DEFAULT_CENTRE_CONFIG, PhoneFixture};

/// Returns an Asterisk configuration that routes 600 and 601 to the queues `support` and `sales`.
fn kyiv_config() -> Config {
    let kyiv = Config::new("kyiv", 1).queue("600", "support").queue("601", "sales");
    kyiv.phone("anna", "201").phone("borys", "202").phone("vira", "203")
}

/// Calls the support queue and has `agent` answer. Returns the caller's and the agent's call legs.
async fn connect_call(caller: &Phone, agent: &Phone, voice: &str) -> (Call, Call) {
    let call = caller.call("600");
    let rings = agent.next_incoming_call().await;
    rings.answer();
    call.until_hears(voice).await;
    (call, rings)
}

/// Logs in the agent at `phone`. The feature code times out during a long leader election, so the
/// agent redials until there is a leader.
async fn log_in(phone: &Phone) {
    let started = Instant::now();
    while phone.call("*45").until_ended().await.code != 0 {
        assert!(started.elapsed() < crate::sites::TEST_TIMEOUT, "the agent cannot log in");
    }
}

#[test]
fn caller_hears_music_until_agent_answers() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("picks-up");
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys, caller) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.caller("ann"));

        let call = caller.call("600");
        call.until_hears("music").await;
        anna.call("*45").until_ended().await;
        let rings = anna.next_incoming_call().await;
        rings.answer();
        call.until_hears("anna").await;
        rings.until_hears("ann").await;

        rings.hold().await;
        call.until_hears("music").await;
        rings.resume().await;
        call.until_hears("anna").await;
        call.hold().await;
        rings.until_hears("music").await;
        call.resume().await;
        rings.until_hears("ann").await;

        // Transfer from the phone to a queue that only Borys serves.
        borys.call("*45").until_ended().await;
        centre.wait_until_ready("borys");
        rings.transfer("601").await;
        assert_eq!(rings.until_transferred().await, 200);
        let rings = borys.next_incoming_call().await;
        rings.answer();
        call.until_hears("borys").await;
        let contact = centre.wait_for_only_contact();
        rings.hang_up();
        call.until_ended().await;
        assert_eq!(centre.wait_until_closed(&contact), ("handled".into(), "borys".into()));
    });
}

#[test]
fn unanswered_or_offline_phone_gets_no_further_calls() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("not-picked-up");
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (anna, vira, caller) = (kyiv.phone("anna"), kyiv.phone("vira"), kyiv.caller("ann"));
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");
        anna.switch_off();
        let call = caller.call("600");
        call.until_hears("music").await;
        centre.wait_until_not_ready("anna", "phone-off");

        // The caller keeps their queue position and gets another agent.
        vira.call("*45").until_ended().await;
        let rings = vira.next_incoming_call().await;
        rings.answer();
        call.until_hears("vira").await;
        call.hang_up();
        rings.until_ended().await;
    });
}

#[test]
fn calls_continue_while_connector_and_cluster_are_down() {
    with_asterisk(async || {
        let mut centre = PhoneFixture::with_three_nodes("away", DEFAULT_CENTRE_CONFIG);
        let kyiv = Asterisk::start(kyiv_config().prompt("vm-nobodyavail", Duration::from_secs(5)));
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (anna, ann, oleh) = (kyiv.phone("anna"), kyiv.caller("ann"), kyiv.caller("oleh"));
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");
        let ongoing_call = ann.call("600");
        let rings = anna.next_incoming_call().await;
        rings.answer();
        ongoing_call.until_hears("anna").await;

        connector.kill();
        // A call that arrives before Asterisk notices the disconnect would ring until the connector
        // returns.
        fixture::poll_until("Asterisk knows", || {
            kyiv.log_tail().contains("Deactivating Stasis app 'quorumcall'")
        });
        let waits = oleh.call("600");
        waits.until_hears("music").await;
        ongoing_call.until_hears("anna").await;
        rings.until_hears("ann").await;

        // The connector recovers the conversation and the caller who arrived meanwhile.
        connector.start();
        centre.wait_for_queue_length(1);
        ongoing_call.until_hears("anna").await;
        ongoing_call.hang_up();
        rings.until_ended().await;
        let rings = anna.next_incoming_call().await;
        rings.answer();
        waits.until_hears("anna").await;

        centre.break_quorum();
        waits.until_hears("anna").await;
        rings.hang_up();
        waits.until_ended().await;
        // Logging out fails, since the agent remains logged in at the cluster.
        assert_eq!(anna.call("*47").until_ended().await.code, 486);
        // A new caller waits only briefly for the cluster, then falls through to the dial plan.
        let late = oleh.call("600");
        late.until_hears("music").await;
        late.until_hears("vm-nobodyavail").await;
        late.hang_up();
        late.until_ended().await;
    });
}
