//! Hot desking: agents at other phones, and phones whose owners work elsewhere.

use phone_lab::{Asterisk, Config, with_asterisk};
use proto::api::v1::desktop_request::{Ready, Request, UsePhone};
use proto::stored::v1 as stored;

use crate::phones::agents::access::{PIN, hot_desk_as_dora, set_pin, with_pin_prompts};
use crate::phones::agents::desktop::TestDesktop;
use crate::phones::fixture::PhoneFixture;
use crate::phones::kyiv_config;

const GUEST_AGENT_CONFIG: &str = r#"
[[queue]]
id = "support"
name = "Support"
wrap_up = "60s"

[[queue]]
id = "sales"
name = "Sales"
wrap_up = "0s"

[[agent]]
id = "dora"
name = "Dora"
home_site = "kyiv"
phone = "204"
queues = { support = 1 }

[[agent]]
id = "vira"
name = "Vira"
home_site = "kyiv"
phone = "vira"
queues = { support = 1 }

[[agent]]
id = "borys"
name = "Borys"
home_site = "kyiv"
phone = "borys"
queues = { sales = 1 }
"#;

/// Returns an Asterisk configuration in which agents dial customers without a feature code, as in
/// the sample dial plan.
fn without_feature_code() -> Config {
    const PATTERN: &str = "exten => _0XXXXXXXXX,1,Stasis(";
    kyiv_config().substitute("extensions.conf", &format!(";{PATTERN}"), PATTERN)
}

#[test]
fn hot_desk_agent_logs_in_dials_out_and_transfers() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_with("free-desk", GUEST_AGENT_CONFIG);
        let kyiv = Asterisk::start(with_pin_prompts(without_feature_code()));
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (ann, vira, borys) = (kyiv.caller("ann"), kyiv.phone("vira"), kyiv.phone("borys"));
        assert_eq!(vira.call("*44999").until_ended().await.code, 486, "no agent has this phone");
        set_pin(&centre, "dora");
        hot_desk_as_dora(&vira, &[PIN]).await;
        centre.wait_until_ready("dora");
        centre.wait_for_presence("vira", "offline");

        // Starting a break from the phone keeps the desktop session.
        let mut at_borys = TestDesktop::log_in(&centre, "borys").await;
        assert_eq!(borys.call("*461").until_ended().await.code, 0);
        centre.wait_until_not_ready("borys", "lunch");
        at_borys.request_ok(Request::Ready(Ready {})).await;

        let doras = vira.call("0441234567");
        let anns = ann.next_incoming_call().await;
        let contact = centre.wait_for_only_contact();
        anns.refuse(486);
        assert_eq!(doras.until_ended().await.code, 486);
        assert_eq!(centre.wait_until_closed(&contact), ("busy".into(), "dora".into()));

        let doras = vira.call("*490441234567");
        let anns = ann.next_incoming_call().await;
        anns.answer();
        doras.until_hears("ann").await;
        let contact = centre.wait_for_only_contact();
        doras.transfer("601").await;
        assert_eq!(doras.until_transferred().await, 200);
        at_borys.accept().await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        anns.until_hears("borys").await;
        doras.until_ended().await;

        // She cannot log out before wrap-up ends.
        assert_eq!(vira.call("*47").until_ended().await.code, 486);
        assert_eq!(vira.call("*48").until_ended().await.code, 0);
        assert_eq!(vira.call("*48").until_ended().await.code, 486, "there is nothing left");
        assert_eq!(vira.call("*47").until_ended().await.code, 0);
        centre.wait_for_presence("dora", "offline");
        anns.hang_up();
        boryss.until_ended().await;
        assert_eq!(centre.wait_until_closed(&contact), ("handled".into(), "borys".into()));
    });
}

#[test]
fn visiting_agent_takes_over_phone_and_desktop_session() {
    with_asterisk(async || {
        // Dora is visiting from Lviv, where her own phone is.
        let at_lviv = "home_site = \"lviv\"\nphone = \"204\"";
        let visits = GUEST_AGENT_CONFIG.replace("home_site = \"kyiv\"\nphone = \"204\"", at_lviv);
        assert!(visits.contains(at_lviv));
        let centre = PhoneFixture::bootstrap_with("visitor", &visits);
        let kyiv = Asterisk::start(with_pin_prompts(kyiv_config()));
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (ann, vira) = (kyiv.caller("ann"), kyiv.phone("vira"));
        assert_eq!(vira.call("*45").until_ended().await.code, 0);
        centre.wait_until_ready("vira");
        // A login at Vira's phone takes over Dora's desktop session.
        let _at_dora = TestDesktop::log_in(&centre, "dora").await;
        set_pin(&centre, "dora");
        hot_desk_as_dora(&vira, &[PIN]).await;
        centre.wait_for_presence("vira", "offline");
        let call = ann.call("600");
        let rings = vira.next_incoming_call().await;
        rings.answer();
        call.until_hears("vira").await;
        let contact = centre.wait_for_only_contact();
        call.hang_up();
        rings.until_ended().await;
        centre.wait_for_stage(&contact, "wrap-up");
        assert_eq!(vira.call("*48").until_ended().await.code, 0);
        assert_eq!(centre.wait_until_closed(&contact), ("handled".into(), "dora".into()));
    });
}

#[test]
fn desktop_agent_takes_calls_at_hot_desk_and_home() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("named-phones");
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        // External numbers route to the first external phone.
        let (home, ann, borys) = (kyiv.caller("home"), kyiv.caller("ann"), kyiv.phone("borys"));
        let oleh = kyiv.caller("oleh");
        let mut at_anna = TestDesktop::log_in(&centre, "anna").await;
        for (name, phone, voice) in [("borys", &borys, "borys"), ("+380441112233", &home, "home")] {
            let desk_phone = stored::Phone { name: name.to_owned(), site: "kyiv".to_owned() };
            at_anna
                .request_ok(Request::UsePhone(UsePhone {
                    phone: Some(desk_phone),
                    ..UsePhone::default()
                }))
                .await;
            let call = ann.call("600");
            at_anna.accept().await;
            let rings = phone.next_incoming_call().await;
            rings.answer();
            call.until_hears(voice).await;
            rings.until_hears("ann").await;
            call.hang_up();
            rings.until_ended().await;
        }

        // She switches back to her own phone while still on a call at Borys's phone, and Borys logs
        // in.
        let desk_phone = stored::Phone { name: "borys".to_owned(), site: "kyiv".to_owned() };
        at_anna
            .request_ok(Request::UsePhone(UsePhone {
                phone: Some(desk_phone),
                ..UsePhone::default()
            }))
            .await;
        let call = ann.call("600");
        at_anna.accept().await;
        borys.next_incoming_call().await.answer();
        call.until_hears("borys").await;
        at_anna.request_ok(Request::UsePhone(UsePhone::default())).await;
        let mut at_borys = TestDesktop::log_in(&centre, "borys").await;
        let next = oleh.call("601");
        next.until_hears("music").await;
        centre.wait_for_queue_length(1);
        call.until_hears("borys").await;
        assert_eq!(borys.incoming_count(), 2, "the phone is in use");
        call.hang_up();
        at_borys.accept().await;
        borys.next_incoming_call().await.answer();
        next.until_hears("borys").await;
    });
}
