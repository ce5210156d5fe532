//! Tests of the lab itself: phones call each other through a real Asterisk.

use std::time::Duration;

use phone_lab::{Asterisk, AutoResponse, Config, Dial, network, recorded_voices, with_asterisk};

fn kyiv() -> Config {
    Config::new("kyiv", 1).phone("anna", "101").phone("borys", "102").phone("olha", "103")
}

#[test]
fn phones_hear_each_other_and_hold_music() {
    with_asterisk(async || {
        let kyiv = Asterisk::start(kyiv());
        let (anna, borys) = (kyiv.phone("anna"), kyiv.phone("borys"));

        anna.call("102");
        let call = borys.next_incoming_call().await;
        assert_eq!(call.header("From").split('<').next(), Some("\"anna\" "));
        call.answer();
        anna.until_hears("borys").await;
        borys.until_hears("anna").await;

        call.send_dtmf("12#");
        anna.last_call().until_dtmf_received("12#").await;

        call.hold().await;
        anna.until_hears("music").await;
        borys.until_silent().await;
        call.resume().await;
        anna.until_hears("borys").await;
        assert_eq!(borys.audible_voices().await, ["anna"]);

        call.hang_up();
        assert!(!anna.until_ended().await.is_local);
    });
}

#[test]
fn rejection_and_cancellation_reach_peer() {
    with_asterisk(async || {
        let kyiv = Asterisk::start(kyiv());
        let (anna, borys) = (kyiv.phone("anna"), kyiv.phone("borys"));

        borys.set_auto_response(AutoResponse::Reject(486));
        assert_eq!(anna.call("102").until_ended().await.code, 486);

        borys.set_auto_response(AutoResponse::Ring);
        let call = anna.call("102");
        let ring = borys.next_incoming_call().await;
        call.until_ringing().await;
        ring.refuse(480);
        assert_eq!(call.until_ended().await.code, 480);

        let call = anna.call("102");
        let ring = borys.next_incoming_call().await;
        call.hang_up();
        assert_eq!(ring.until_ended().await.code, 487);
        assert!(call.until_ended().await.is_local);
        assert_eq!(borys.incoming_count(), 3);
    });
}

#[test]
fn registered_phone_is_reachable_and_honours_auto_answer() {
    with_asterisk(async || {
        let now = "[from-agents]\nexten => 204,1,Set(__QC_ANSWER=now)\n\
                   \x20same => n,Dial(PJSIP/free,60,b(quorumcall-leg^s^1))\n";
        let config = kyiv().registering_phone("free", "104").append("extensions.conf", now);
        let kyiv = Asterisk::start(config);
        let (anna, free) = (kyiv.phone("anna"), kyiv.phone("free"));

        assert!(anna.call("104").until_ended().await.code >= 400);
        free.register().await;
        let call = anna.call("104");
        free.next_incoming_call().await.refuse(486);
        assert_eq!(call.until_ended().await.code, 486);

        let call = anna.call("204");
        call.until_hears("free").await;
        call.hang_up();
        free.until_ended().await;

        free.unregister().await;
        assert!(anna.call("104").until_ended().await.code >= 400);
        assert_eq!(free.incoming_count(), 2);
    });
}

#[test]
fn phone_makes_blind_and_attended_transfers() {
    with_asterisk(async || {
        let kyiv = Asterisk::start(kyiv());
        let [anna, borys, olha] = ["anna", "borys", "olha"].map(|name| kyiv.phone(name));

        // A blind transfer.
        let call = anna.call("102");
        let first = borys.next_incoming_call().await;
        first.answer();
        call.until_hears("borys").await;
        assert_eq!(first.transfer("103").await, 202);
        olha.next_incoming_call().await.answer();
        call.until_hears("olha").await;
        assert_eq!(first.until_transferred().await, 200);
        first.until_ended().await;

        // An attended transfer, after consulting the colleague.
        let back = olha.last_call();
        back.hold().await;
        let consultation = olha.call("102");
        borys.next_incoming_call().await.answer();
        consultation.until_hears("borys").await;
        assert_eq!(back.attended_transfer(&consultation).await, 202);
        call.until_hears("borys").await;
        borys.until_hears("anna").await;
        consultation.until_ended().await;
    });
}

#[test]
fn conference_participants_hear_each_other() {
    with_asterisk(async || {
        let config = kyiv().append("modules.conf", "load = app_confbridge.so\n");
        let config = config.append("confbridge.conf", "[default_user]\ntype = user\nquiet = yes\n");
        let room = "[from-agents]\nexten => 300,1,ConfBridge(1)\n";
        let kyiv = Asterisk::start(config.append("extensions.conf", room));
        let [anna, borys, olha] = ["anna", "borys", "olha"].map(|name| kyiv.phone(name));
        for phone in [&anna, &borys, &olha] {
            phone.call("300");
        }
        anna.until_hears("borys+olha").await;
        borys.until_hears("anna+olha").await;
        olha.until_hears("anna+borys").await;
    });
}

#[test]
fn killed_asterisk_leaves_silence_and_restarts() {
    with_asterisk(async || {
        let mut kyiv = Asterisk::start(kyiv());
        let (anna, borys) = (kyiv.phone("anna"), kyiv.phone("borys"));
        borys.set_auto_response(AutoResponse::Answer);

        let lost = anna.call("102");
        lost.until_hears("borys").await;
        kyiv.kill();
        lost.until_silent().await;
        assert!(!lost.has_ended());

        // The first INVITE is lost and retransmitted.
        let call = anna.call("102");
        kyiv.boot();
        call.until_hears("borys").await;
    });
}

#[test]
fn caller_hears_music_without_connector_until_switched_off() {
    with_asterisk(async || {
        let announced =
            "[from-trunk]\nexten => 700,1,Playback(queue-thankyou)\n same => n,MusicOnHold()\n";
        let config = kyiv().queue("600", "support").append("extensions.conf", announced);
        let kyiv = Asterisk::start(config.prompt("queue-thankyou", Duration::from_secs(1)));
        let caller = kyiv.caller("maria");
        let call = caller.dial(Dial::to("600").from("+380441234567").header("X-Customer", "17"));
        call.until_hears("music").await;
        assert!(kyiv.run_cli("core show channels concise").contains("+380441234567"));
        call.hang_up();

        // An announcement, and then a phone that loses power during a call.
        let call = caller.call("700");
        call.until_hears("queue-thankyou").await;
        call.until_hears("music").await;
        caller.switch_off();
        call.until_ended().await;
        caller.switch_on();
        caller.call("600").until_hears("music").await;
    });
}

#[test]
fn recording_identifies_voices_and_lamp_tracks_phone() {
    with_asterisk(async || {
        let recorded_for = Duration::from_millis(500);
        let record = "[from-agents]\nexten => 202,1,MixMonitor(FOLDER/spool/recording/call.wav)\n\
                      \x20same => n,Dial(PJSIP/borys)\n";
        let config = kyiv().append("modules.conf", "load = app_mixmonitor.so\n");
        let kyiv = Asterisk::start(config.append("extensions.conf", record));
        let [anna, borys, olha] = ["anna", "borys", "olha"].map(|name| kyiv.phone(name));
        let lamp = olha.subscribe("102");
        lamp.until_off().await;

        let call = anna.call("202");
        let ring = borys.next_incoming_call().await;
        lamp.until_blinking().await;
        ring.answer();
        call.until_hears("borys").await;
        ring.until_hears("anna").await;
        lamp.until_lit().await;
        tokio::time::sleep(recorded_for).await;
        call.mute(true);
        ring.until_silent().await;
        tokio::time::sleep(recorded_for).await;
        call.hang_up();
        lamp.until_off().await;

        kyiv.wait_for_log("End MixMonitor Recording");
        let mut voices =
            recorded_voices(&kyiv.recordings_dir().join("call.wav")).expect("a recording");
        // On a busy machine audio may be late, which is recorded as silence.
        voices.retain(|voice| !voice.is_empty());
        voices.dedup();
        assert_eq!(voices, ["anna+borys", "borys"]);
    });
}

#[test]
fn phones_at_two_sites_hear_each_other() {
    with_asterisk(async || {
        // Extension 202 calls Anna as an agent, with a contact header.
        let dial = "[from-agents]\nexten => 201,1,Dial(PJSIP/anna@kyiv,60)\n\
                    exten => 202,1,Dial(PJSIP/anna@kyiv,60,b(for-contact^s^1))\n\
                    [for-contact]\nexten => s,1,Set(PJSIP_HEADER(add,X-QC-Contact)=pbx2-1.0)\n\
                    \x20same => n,Return()\n";
        let lviv = Config::new("lviv", 2)
            .phone("lena", "111")
            .trunk_to_site("kyiv", 1)
            .music("music of Lviv");
        let lviv = Asterisk::start(lviv.append("extensions.conf", dial));
        let kyiv = Asterisk::start(kyiv().trunk_to_site("lviv", 2));
        lviv.wait_until_reachable("kyiv");
        let (lena, anna) = (lviv.phone("lena"), kyiv.phone("anna"));

        let call = lena.call("201");
        let ring = anna.next_incoming_call().await;
        ring.answer();
        call.until_hears("anna").await;
        ring.until_hears("lena").await;
        ring.hold().await;
        call.until_hears("music of Lviv").await;
        ring.resume().await;
        call.until_hears("anna").await;

        network::cut_link(lviv.sip_address().ip(), kyiv.sip_address().ip());
        call.until_silent().await;
        network::heal();
        call.until_hears("anna").await;
        call.hang_up();
        ring.until_ended().await;

        // When the agent hangs up, the call ends without waiting for the absent connector.
        lviv.wait_until_reachable("kyiv");
        let call = lena.call("202");
        let ring = anna.next_incoming_call().await;
        ring.answer();
        call.until_hears("anna").await;
        ring.hang_up();
        call.until_ended().await;
    });
}

#[test]
fn phone_handles_many_concurrent_calls() {
    with_asterisk(async || {
        let direct = "[from-trunk]\nexten => 102,1,Dial(PJSIP/borys)\n";
        let kyiv = Asterisk::start(kyiv().append("extensions.conf", direct));
        let (caller, borys) = (kyiv.caller("maria"), kyiv.phone("borys"));
        borys.set_auto_response(AutoResponse::Answer);
        let mut calls = Vec::new();
        for _ in 0..25 {
            calls.push(caller.call("102"));
            tokio::time::sleep(Duration::from_millis(40)).await; // 25 calls per second.
        }
        for call in &calls {
            call.until_hears("borys").await;
            borys.next_incoming_call().await.until_hears("maria").await;
        }
        for call in &calls {
            call.hang_up();
        }
        assert_eq!(borys.incoming_count(), calls.len());
    });
}
