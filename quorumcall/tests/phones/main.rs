//! Calls through a real Asterisk, the connector and a cluster of three cities, told by who hears whom.
//!
//! Each test runs in a network of its own. Where there is no Asterisk, it says so.

mod availability;
mod between_cities;
mod callback;
mod centre;
#[allow(dead_code, reason = "the tests of the program need more of it")]
#[path = "../all/cities/mod.rs"]
mod cities;
mod city_lost;
mod dead_phones;
mod demo;
mod desk;
mod dial_plan;
mod free_desk;
mod freepbx;
mod guarded;
mod island;
mod island_start;
mod keys;
mod load;
mod new_beginning;
mod nodes;
mod one_line;
mod outcomes;
mod outgoing;
mod outsiders;
mod passing_on;
mod password;
#[path = "../all/receiver.rs"]
mod receiver;
mod recording;
mod refusals;
mod restarted_transfers;
mod restarts;
mod ringing;
mod supervisor;
mod transfer_fault;

use std::time::Duration;

use phone_lab::{Asterisk, Call, Config, Phone, with_asterisk};

use centre::{CENTRE, Centre};

/// An Asterisk whose numbers 600 and 601 lead to the queues `support` and `sales`.
fn kyiv() -> Config {
    let kyiv = Config::new("kyiv", 1).queue("600", "support").queue("601", "sales");
    kyiv.phone("anna", "201").phone("borys", "202").phone("vira", "203")
}

/// Somebody calls 600, and an agent with this voice picks up: the two ends of their conversation.
async fn talk(caller: &Phone, agent: &Phone, voice: &str) -> (Call, Call) {
    let call = caller.call("600");
    let rings = agent.until_rings().await;
    rings.answer();
    call.until_hears(voice).await;
    (call, rings)
}

#[test]
fn a_caller_waits_with_music_and_talks_with_whoever_picks_up() {
    with_asterisk(async || {
        let centre = Centre::found("picks-up");
        let kyiv = Asterisk::start(kyiv());
        let _connector = centre.connect("kyiv", &kyiv);
        let (anna, borys, caller) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.caller("ann"));

        let call = caller.call("600");
        call.until_hears("music").await;
        anna.call("*45").until_over().await;
        let rings = anna.until_rings().await;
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

        // Passed on by the phone's keys, to a queue that only Borys serves.
        borys.call("*45").until_over().await;
        centre.until_ready("borys");
        rings.transfer("601").await;
        assert_eq!(rings.until_transferred().await, 200);
        let rings = borys.until_rings().await;
        rings.answer();
        call.until_hears("borys").await;
        let contact = centre.contact();
        rings.hang_up();
        call.until_over().await;
        assert_eq!(centre.until_closed(&contact), ("handled".into(), "borys".into()));
    });
}

#[test]
fn a_phone_that_is_not_picked_up_or_is_off_does_not_ring_for_the_next_caller() {
    with_asterisk(async || {
        let centre = Centre::found("not-picked-up");
        let kyiv = Asterisk::start(kyiv());
        let _connector = centre.connect("kyiv", &kyiv);
        let (anna, vira, caller) = (kyiv.phone("anna"), kyiv.phone("vira"), kyiv.caller("ann"));
        anna.call("*45").until_over().await;
        centre.until_ready("anna");
        anna.switch_off();
        let call = caller.call("600");
        call.until_hears("music").await;
        centre.until_not_ready("anna", "phone-off");

        // The place is kept, and somebody else comes.
        vira.call("*45").until_over().await;
        let rings = vira.until_rings().await;
        rings.answer();
        call.until_hears("vira").await;
        call.hang_up();
        rings.until_over().await;
    });
}

#[test]
fn people_go_on_talking_while_connector_and_cluster_are_away() {
    with_asterisk(async || {
        let mut centre = Centre::with_three_nodes("away", CENTRE);
        let kyiv = Asterisk::start(kyiv().sound("vm-nobodyavail", Duration::from_secs(5)));
        let mut connector = centre.connect("kyiv", &kyiv);
        let (anna, ann, oleh) = (kyiv.phone("anna"), kyiv.caller("ann"), kyiv.caller("oleh"));
        anna.call("*45").until_over().await;
        centre.until_ready("anna");
        let talk = ann.call("600");
        let rings = anna.until_rings().await;
        rings.answer();
        talk.until_hears("anna").await;

        connector.kill();
        // A call that comes before Asterisk has noticed rings until the connector is back.
        centre::until("Asterisk knows", || {
            kyiv.log().contains("Deactivating Stasis app 'quorumcall'")
        });
        let waits = oleh.call("600");
        waits.until_hears("music").await;
        talk.until_hears("anna").await;
        rings.until_hears("ann").await;

        // It finds the conversation, and the caller who came meanwhile.
        connector.start();
        centre.until_waiting(1);
        talk.until_hears("anna").await;
        talk.hang_up();
        rings.until_over().await;
        let rings = anna.until_rings().await;
        rings.answer();
        waits.until_hears("anna").await;

        centre.stop_majority();
        waits.until_hears("anna").await;
        rings.hang_up();
        waits.until_over().await;
        // Nobody goes home who is still logged in.
        assert_eq!(anna.call("*47").until_over().await.code, 486);
        // A new caller does not wait for the cluster for long: the dial plan goes on.
        let late = oleh.call("600");
        late.until_hears("music").await;
        late.until_hears("vm-nobodyavail").await;
        late.hang_up();
        late.until_over().await;
    });
}
