//! Workaround for Asterisk versions in which a phone transfer crashes the process and drops all
//! calls.

use phone_lab::{Asterisk, Config, Phone, with_asterisk};

use crate::between_cities::TWO_CITIES;
use crate::centre::{Centre, HAS_FIX, until};
use crate::{kyiv, talk};

/// Waits until transfers on this phone's channel are handled by Asterisk itself.
fn until_protected(asterisk: &Asterisk, phone: &str) {
    until("the line is protected", || {
        let lines = asterisk.cli("core show channels concise");
        let mut names = lines.lines().filter_map(|line| line.split('!').next());
        let line = names.find(|name| name.starts_with(&format!("PJSIP/{phone}-")));
        line.is_some_and(|line| {
            asterisk.cli(&format!("core show channel {line}")).contains("stasis-quorumcall")
        })
    });
}

/// Transfers the phone's call without subscribing to progress notifications, and hangs up once the
/// transfer is accepted.
async fn send(phone: &Phone, to: &str) {
    let talks = phone.last();
    assert_eq!(talks.transfer_without_notify(to).await, 200);
    talks.hang_up();
}

#[test]
fn calls_survive_transfer_without_notifications() {
    with_asterisk(async || {
        let centre = Centre::found("transfer-fault");
        let kyiv = Asterisk::start(kyiv());
        let mut connector = centre.connect("kyiv", &kyiv);
        let (anna, borys, vira) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.phone("vira"));
        let (ann, oleh) = (kyiv.caller("ann"), kyiv.caller("oleh"));
        anna.call("*45").until_over().await;
        centre.until_ready("anna");
        let (call, annas) = talk(&ann, &anna, "anna").await;
        vira.call("*45").until_over().await;
        centre.until_ready("vira");
        let (other, viras) = talk(&oleh, &vira, "vira").await;
        borys.call("*45").until_over().await;
        centre.until_ready("borys");

        // The channels were created by a connector that did not apply the workaround.
        connector.change(HAS_FIX, "");
        connector.until_says("can crash this Asterisk version");
        until_protected(&kyiv, "anna");
        send(&anna, "borys").await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        call.until_hears("borys").await;
        annas.until_over().await;
        other.until_hears("vira").await;

        // The current connector created this channel. Other phones do wait for notifications.
        centre.until_ready("anna");
        assert_eq!(boryss.transfer("anna").await, 202);
        assert_eq!(boryss.until_transferred().await, 200);
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;

        // Attended transfer to Borys.
        centre.until_ready("borys");
        annas.hold().await;
        call.until_hears("music").await;
        let asks = anna.call("202");
        let asked = borys.next_incoming_call().await;
        asked.answer();
        asks.until_hears("borys").await;
        annas.transfer_to(&asks).await;
        annas.until_over().await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        call.until_hears("borys").await;

        // The target does not exist, so the caller waits for the next agent.
        viras.hang_up();
        other.until_over().await;
        centre.until_ready("vira");
        anna.call("*461").until_over().await;
        centre.until_not_ready("anna", "lunch");
        send(&borys, "nobody").await;
        let rings = vira.next_incoming_call().await;
        rings.answer();
        call.until_hears("vira").await;
        call.hang_up();
        rings.until_over().await;
        centre.until_no_contact();
    });
}

#[test]
fn calls_survive_cross_site_transfer_without_notifications() {
    with_asterisk(async || {
        let centre = Centre::with_three_nodes("far-transfer-fault", TWO_CITIES);
        let kyiv = Config::new("kyiv", 1).queue("600", "support").phone("borys", "202");
        let kyiv = Asterisk::start(kyiv.city("lviv", 2));
        let lviv = Config::new("lviv", 2).phone("lena", "301").phone("marko", "302");
        let lviv = Asterisk::start(lviv.phone("olha", "303").city("kyiv", 1));
        kyiv.until_reachable("lviv");
        lviv.until_reachable("kyiv");
        let mut connectors = [centre.connect("kyiv", &kyiv), centre.connect("lviv", &lviv)];
        for connector in &mut connectors {
            connector.change(HAS_FIX, "");
            connector.until_says("can crash this Asterisk version");
        }
        let (lena, borys, ann) = (lviv.phone("lena"), kyiv.phone("borys"), kyiv.caller("ann"));
        let (marko, olha) = (lviv.phone("marko"), lviv.phone("olha"));
        let chat = marko.call("303");
        olha.next_incoming_call().await.answer();
        chat.until_hears("olha").await;

        lena.call("*45").until_over().await;
        centre.until_ready("lena");
        let (call, _) = talk(&ann, &lena, "lena").await;
        borys.call("*45").until_over().await;
        centre.until_ready("borys");
        // The second target does not exist, so the caller waits for the next agent.
        for to in ["borys", "nobody"] {
            send(&lena, to).await;
            let boryss = borys.next_incoming_call().await;
            boryss.answer();
            call.until_hears("borys").await;
            chat.until_hears("olha").await;
            centre.until_ready("lena");
            boryss.transfer("lena").await;
            lena.next_incoming_call().await.answer();
            call.until_hears("lena").await;
            centre.until_ready("borys");
        }
        call.hang_up();
        lena.until_over().await;
        chat.until_hears("olha").await;
    });
}
