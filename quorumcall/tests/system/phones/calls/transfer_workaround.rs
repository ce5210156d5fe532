//! Workaround for Asterisk versions in which a phone transfer crashes the process and drops all
//! calls.

use phone_lab::{Asterisk, Config, Phone, with_asterisk};

use crate::phones::calls::cross_site::TWO_SITES;
use crate::phones::fixture::{PhoneFixture, TRANSFER_FIX_SETTING, poll_until};
use crate::phones::{connect_call, kyiv_config};

/// Waits until the transfer crash workaround is active on `phone`'s channel, so that Asterisk
/// itself handles its transfers.
fn wait_until_protected(asterisk: &Asterisk, phone: &str) {
    poll_until("the line is protected", || {
        let lines = asterisk.run_cli("core show channels concise");
        let mut names = lines.lines().filter_map(|line| line.split('!').next());
        let line = names.find(|name| name.starts_with(&format!("PJSIP/{phone}-")));
        line.is_some_and(|line| {
            asterisk.run_cli(&format!("core show channel {line}")).contains("stasis-quorumcall")
        })
    });
}

/// Transfers the phone's call without subscribing to progress notifications, and hangs up once the
/// transfer is accepted.
async fn blind_transfer(phone: &Phone, to: &str) {
    let leg = phone.last_call();
    assert_eq!(leg.transfer_without_notify(to).await, 200);
    leg.hang_up();
}

#[test]
fn calls_survive_transfer_without_notifications() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("transfer-fault");
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys, vira) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.phone("vira"));
        let (ann, oleh) = (kyiv.caller("ann"), kyiv.caller("oleh"));
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");
        let (call, annas) = connect_call(&ann, &anna, "anna").await;
        vira.call("*45").until_ended().await;
        centre.wait_until_ready("vira");
        let (other, viras) = connect_call(&oleh, &vira, "vira").await;
        borys.call("*45").until_ended().await;
        centre.wait_until_ready("borys");

        // The channels were created by a connector that did not apply the workaround.
        connector.reconfigure(TRANSFER_FIX_SETTING, "");
        connector.wait_for_log("can crash this Asterisk version");
        wait_until_protected(&kyiv, "anna");
        blind_transfer(&anna, "borys").await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        call.until_hears("borys").await;
        annas.until_ended().await;
        other.until_hears("vira").await;

        // The current connector created this channel. Other phones do wait for notifications.
        centre.wait_until_ready("anna");
        assert_eq!(boryss.transfer("anna").await, 202);
        assert_eq!(boryss.until_transferred().await, 200);
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;

        // Attended transfer to Borys.
        centre.wait_until_ready("borys");
        annas.hold().await;
        call.until_hears("music").await;
        let consult_leg = anna.call("202");
        let consulted_leg = borys.next_incoming_call().await;
        consulted_leg.answer();
        consult_leg.until_hears("borys").await;
        annas.attended_transfer(&consult_leg).await;
        annas.until_ended().await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        call.until_hears("borys").await;

        // The target does not exist, so the caller waits for the next agent.
        viras.hang_up();
        other.until_ended().await;
        centre.wait_until_ready("vira");
        anna.call("*461").until_ended().await;
        centre.wait_until_not_ready("anna", "lunch");
        blind_transfer(&borys, "nobody").await;
        let rings = vira.next_incoming_call().await;
        rings.answer();
        call.until_hears("vira").await;
        call.hang_up();
        rings.until_ended().await;
        centre.wait_for_no_contacts();
    });
}

#[test]
fn calls_survive_cross_site_transfer_without_notifications() {
    with_asterisk(async || {
        let centre = PhoneFixture::with_three_nodes("far-transfer-fault", TWO_SITES);
        let kyiv = Config::new("kyiv", 1).queue("600", "support").phone("borys", "202");
        let kyiv = Asterisk::start(kyiv.trunk_to_site("lviv", 2));
        let lviv = Config::new("lviv", 2).phone("lena", "301").phone("marko", "302");
        let lviv = Asterisk::start(lviv.phone("olha", "303").trunk_to_site("kyiv", 1));
        kyiv.wait_until_reachable("lviv");
        lviv.wait_until_reachable("kyiv");
        let mut connectors =
            [centre.start_connector("kyiv", &kyiv), centre.start_connector("lviv", &lviv)];
        for connector in &mut connectors {
            connector.reconfigure(TRANSFER_FIX_SETTING, "");
            connector.wait_for_log("can crash this Asterisk version");
        }
        let (lena, borys, ann) = (lviv.phone("lena"), kyiv.phone("borys"), kyiv.caller("ann"));
        let (marko, olha) = (lviv.phone("marko"), lviv.phone("olha"));
        let chat = marko.call("303");
        olha.next_incoming_call().await.answer();
        chat.until_hears("olha").await;

        lena.call("*45").until_ended().await;
        centre.wait_until_ready("lena");
        let (call, _) = connect_call(&ann, &lena, "lena").await;
        borys.call("*45").until_ended().await;
        centre.wait_until_ready("borys");
        // The second target does not exist, so the caller waits for the next agent.
        for to in ["borys", "nobody"] {
            blind_transfer(&lena, to).await;
            let boryss = borys.next_incoming_call().await;
            boryss.answer();
            call.until_hears("borys").await;
            chat.until_hears("olha").await;
            centre.wait_until_ready("lena");
            boryss.transfer("lena").await;
            lena.next_incoming_call().await.answer();
            call.until_hears("lena").await;
            centre.wait_until_ready("borys");
        }
        call.hang_up();
        lena.until_ended().await;
        chat.until_hears("olha").await;
    });
}
