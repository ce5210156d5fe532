//! Calls rejected by phones and trunks: which party is blamed, and that the caller keeps their
//! queue position.

use phone_lab::{Asterisk, AutoResponse, Config, Dial, with_asterisk};
use proto::api::v1::desktop_event::Stage;
use proto::api::v1::desktop_request::{Call, NotReady, Ready, Request};
use proto::stored::v1::work_command::{self as work, Command};

use crate::phones::agents::desktop::TestDesktop;
use crate::phones::calls::external_parties::external_target;
use crate::phones::fixture::PhoneFixture;
use crate::phones::kyiv_config;

/// Configuration of a queue that never offers a caller to the same agent twice and does not retry
/// failed callbacks.
const QUEUE: &str = r#"
[[queue]]
id = "support"
name = "Support"
cool_down = "10m"
wrap_up = "0s"
callbacks = { attempts = 1, pause = "10m" }
"#;

/// Returns the configuration of an agent in the queue, with their phone.
fn agent_config(name: &str, site: &str, phone: &str) -> String {
    format!(
        "[[agent]]\nid = \"{name}\"\nname = \"{name}\"\nhome_site = \"{site}\"\nphone = \"{phone}\"\n\
         queues = {{ support = 1 }}\n"
    )
}

const AT_KYIV: [&str; 6] = ["anna", "borys", "vira", "dora", "ira", "egor"];
const AT_LVIV: [&str; 4] = ["lena", "marko", "ihor", "olha"];

/// The first dial plan step for calls from other sites. Tests replace it with `TRUNK_FULL` to
/// simulate a full trunk.
const TRUNK_ACCEPTS: &str = ",1,Set(__QC_CONTACT=";
const TRUNK_FULL: &str = ",1,Hangup(34) ; ";

#[test]
fn rejecting_phone_is_blamed_but_full_trunk_is_not() {
    with_asterisk(async || {
        let at_kyiv = AT_KYIV.map(|name| agent_config(name, "kyiv", name)).concat();
        let at_lviv = AT_LVIV.map(|name| agent_config(name, "lviv", name)).concat();
        let centre =
            PhoneFixture::with_three_nodes("refusals", &format!("{QUEUE}{at_kyiv}{at_lviv}"));
        let kyiv = Asterisk::start(
            kyiv_config()
                .phone("dora", "204")
                .phone("ira", "205")
                .phone("egor", "206")
                .trunk_to_site("lviv", 2),
        );
        let lviv = Config::new("lviv", 2).queue("600", "support").trunk_to_site("kyiv", 1);
        let lviv = lviv.phone("lena", "301").phone("marko", "302").phone("ihor", "304");
        let lviv = lviv.phone("olha", "303");
        let lviv = Asterisk::start(lviv);
        let _connectors =
            [centre.start_connector("kyiv", &kyiv), centre.start_connector("lviv", &lviv)];
        let [anna, borys, vira, dora, ira, egor] = AT_KYIV.map(|name| kyiv.phone(name));
        let [lena, marko, ihor, olha] = AT_LVIV.map(|name| lviv.phone(name));
        let (ann, oleh, ivan) = (kyiv.caller("ann"), kyiv.caller("oleh"), lviv.caller("ivan"));
        kyiv.wait_until_reachable("lviv");

        let call = ann.call("600");
        call.until_hears("music").await;
        let contact = centre.wait_for_only_contact();
        for (phone, agent, code, declines) in [
            (&anna, "anna", 480, false),
            (&borys, "borys", 486, true),
            (&vira, "vira", 503, false),
            (&dora, "dora", 603, true),
            (&ira, "ira", 404, false),
            (&egor, "egor", 302, false),
            (&lena, "lena", 480, false),
            (&marko, "marko", 503, false),
            (&ihor, "ihor", 302, false),
        ] {
            phone.set_auto_response(AutoResponse::Reject(code));
            phone.call("*45").until_ended().await;
            if declines {
                centre.wait_for_offer_end(&contact, agent, "declined");
                centre.wait_until_ready(agent);
            } else {
                centre.wait_for_offer_end(&contact, agent, "bridge-failed");
                centre.wait_until_not_ready(agent, "phone-off");
            }
            call.until_hears("music").await;
        }

        // The caller is still ahead of later arrivals.
        let later = oleh.call("600");
        centre.wait_for_queue_length(2);
        olha.call("*45").until_ended().await;
        for (waits, who) in [(&call, "ann"), (&later, "oleh")] {
            let rings = olha.next_incoming_call().await;
            rings.answer();
            waits.until_hears("olha").await;
            rings.until_hears(who).await;
            waits.hang_up();
            rings.until_ended().await;
        }
        centre.wait_for_no_contacts();

        lviv.edit_config("extensions.conf", TRUNK_ACCEPTS, TRUNK_FULL, "pbx_config.so");
        let call = ann.call("600");
        call.until_hears("music").await;
        centre.wait_for_offer_end(&centre.wait_for_only_contact(), "olha", "bridge-failed");
        centre.wait_until_ready("olha");
        assert_eq!(olha.incoming_count(), 2);
        // Local callers still reach her, and the Kyiv caller gets an agent in Kyiv.
        let near = ivan.call("600");
        let olhas = olha.next_incoming_call().await;
        olhas.answer();
        near.until_hears("olha").await;
        anna.set_auto_response(AutoResponse::Ring);
        anna.call("*45").until_ended().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;
        for (call, rings) in [(near, olhas), (call, annas)] {
            call.hang_up();
            rings.until_ended().await;
        }
    });
}

#[test]
fn full_outbound_trunk_blames_no_agent_and_loses_no_customer() {
    with_asterisk(async || {
        let agents =
            agent_config("anna", "kyiv", "anna") + &agent_config("vira", "kyiv", "+380441112233");
        let centre = PhoneFixture::bootstrap_with("no-line", &format!("{QUEUE}{agents}"));
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        // All external calls go to this phone.
        let provider = kyiv.caller("provider");
        provider.set_auto_response(AutoResponse::Reject(503));
        let (ann, oleh, anna) = (kyiv.caller("ann"), kyiv.caller("oleh"), kyiv.phone("anna"));
        let mut at_anna = TestDesktop::log_in(&centre, "anna").await;
        let unreached = ("unreached".to_owned(), "anna".to_owned());

        // Anna calls a customer.
        let (contact, queue) = ("to-ann".to_owned(), "support".to_owned());
        let number = "0441234567".to_owned();
        at_anna.request_ok(Request::Call(Call { contact, queue, number, ..Call::default() })).await;
        anna.next_incoming_call().await.until_ended().await;
        assert_eq!(centre.wait_until_closed("to-ann"), unreached);

        // She consults an external number and keeps her customer.
        let call = ann.call("600");
        let (contact, token) = at_anna.accept().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;
        at_anna.wait_for_item(Stage::Connected).await;
        let (consult, to) = ("question".to_owned(), external_target());
        at_anna.send_work(Command::Consult(work::Consult { contact, token, consult, to })).await;
        assert_eq!(centre.wait_until_closed("question"), unreached);
        call.until_hears("anna").await;
        annas.until_hears("ann").await;

        // Vira works from home, so her caller goes to Anna.
        let mut at_vira = TestDesktop::log_in(&centre, "vira").await;
        let next = oleh.call("600");
        let (contact, _) = at_vira.accept().await;
        centre.wait_for_offer_end(&contact, "vira", "bridge-failed");
        centre.wait_until_ready("vira");
        next.until_hears("music").await;
        call.hang_up();
        annas.until_ended().await;
        assert_eq!(at_anna.accept().await.0, contact);
        let annas = anna.next_incoming_call().await;
        annas.answer();
        next.until_hears("anna").await;
        next.hang_up();
        annas.until_ended().await;

        // A callback that gets no channel does not use up the queue's single attempt.
        for desk in [&mut at_anna, &mut at_vira] {
            desk.request_ok(Request::NotReady(NotReady { reason: "lunch".into() })).await;
        }
        let call = ann.dial(Dial::to("600").from("0441234567"));
        call.until_hears("music").await;
        call.send_dtmf("1");
        call.until_ended().await;
        at_anna.request_ok(Request::Ready(Ready {})).await;
        let (contact, _) = at_anna.accept().await;
        anna.next_incoming_call().await.until_ended().await;
        centre.wait_for_stage(&contact, "scheduled");
        centre.wait_until_ready("anna");
        assert_eq!(provider.incoming_count(), 4);
    });
}
