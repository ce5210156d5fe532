//! One call at a time: a customer on a call is not called back, and a phone in use does not ring.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use phone_lab::{Asterisk, Dial, network, with_asterisk};
use proto::api::v1::desktop_event::Stage;
use proto::stored::v1 as stored;
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::work_command::{self as work, Command};

use crate::phones::agents::desktop::TestDesktop;
use crate::phones::calls::outbound::EXTERNAL_ROUTE;
use crate::phones::fixture::{DEFAULT_CENTRE_CONFIG, PhoneFixture};
use crate::phones::{connect_call, kyiv_config};

#[test]
fn agent_gets_next_caller_after_orphaned_call_ends() {
    with_asterisk(async || {
        let impatient = format!("{DEFAULT_CENTRE_CONFIG}[settings]\norphan_after = \"2s\"\n");
        let centre = PhoneFixture::bootstrap_with("outlasts", &impatient);
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (anna, ann, oleh) = (kyiv.phone("anna"), kyiv.caller("ann"), kyiv.caller("oleh"));
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");
        let (call, annas) = connect_call(&ann, &anna, "anna").await;
        let contact = centre.wait_for_only_contact();
        let next = oleh.call("600");
        next.until_hears("music").await;

        // The cluster orphans a conversation whose connector is gone.
        connector.kill();
        assert_eq!(centre.wait_until_closed(&contact).0, "orphaned");
        connector.start();
        connector.wait_for_log("verdict=Closed");
        centre.wait_until_not_ready("anna", "other-call");
        call.until_hears("anna").await;
        annas.until_hears("ann").await;
        next.until_hears("music").await;
        assert_eq!(anna.incoming_count(), 1, "the agent is in a call");

        call.hang_up();
        annas.until_ended().await;
        anna.next_incoming_call().await.answer();
        next.until_hears("anna").await;
        next.hang_up();
        anna.until_ended().await;
    });
}

/// Site configuration that disables island mode for Kyiv, and returns Kyiv to service as soon as it
/// is reachable.
const KYIV_SITE_CONFIG: &str =
    "[[site]]\nid = \"kyiv\"\nname = \"kyiv\"\nisland = \"never\"\nreturn_after = \"0s\"\n";

#[test]
fn agent_talking_through_long_partition_gets_next_caller() {
    with_asterisk(async || {
        let impatient = format!("{DEFAULT_CENTRE_CONFIG}[settings]\norphan_after = \"1s\"\n");
        let mut centre = PhoneFixture::with_partitionable_links("talks-on", &impatient);
        centre.apply(KYIV_SITE_CONFIG);
        let kyiv = Asterisk::start(kyiv_config());
        let connector = centre.start_connector("kyiv", &kyiv);
        let (anna, ann, oleh) = (kyiv.phone("anna"), kyiv.caller("ann"), kyiv.caller("oleh"));
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");
        let (call, annas) = connect_call(&ann, &anna, "anna").await;
        let contact = centre.wait_for_only_contact();
        let next = oleh.call("600");
        centre.wait_for_queue_length(1);

        centre.partition_kyiv();
        // A running node takes up to 20 s to detect a lost connector; a restarted node knows
        // immediately.
        centre.kill(2);
        centre.restart_node(2);
        let outcome = centre.wait_for_remote_close(&contact).await;
        assert_eq!(outcome, stored::Outcome::Orphaned);
        network::heal();
        connector.wait_for_log("verdict=Closed");
        centre.wait_until_in_service("kyiv");
        centre.wait_until_not_ready("anna", "other-call");
        centre.wait_for_queue_length(1);
        call.until_hears("anna").await;
        annas.until_hears("ann").await;
        next.until_hears("music").await;
        assert_eq!(anna.incoming_count(), 1, "the agent is in a call");

        call.hang_up();
        annas.until_ended().await;
        anna.next_incoming_call().await.answer();
        next.until_hears("anna").await;
        next.hang_up();
        anna.until_ended().await;
    });
}

#[test]
fn scheduled_callback_waits_for_customer_and_dials_once() {
    const LATER: Duration = Duration::from_secs(1);

    with_asterisk(async || {
        // Do not reserve the callback for the agent who scheduled it.
        let anybody = DEFAULT_CENTRE_CONFIG
            .replace("offer_timeout", "preferred_wait = \"0s\"\noffer_timeout");
        let centre = PhoneFixture::bootstrap_with("promised", &anybody);
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys, vira) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.phone("vira"));
        let ann = kyiv.caller("ann");
        let mut at_anna = TestDesktop::log_in(&centre, "anna").await;
        let call = ann.dial(Dial::to("600").from("+380441234567"));
        let (contact, token) = at_anna.accept().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;
        at_anna.wait_for_item(Stage::Connected).await;
        vira.call("*45").until_ended().await;
        centre.wait_until_ready("vira");

        // The callback becomes due during the call.
        let at = (SystemTime::now() + LATER).duration_since(UNIX_EPOCH).expect("a time");
        let (promised, at_ms) = ("promised".to_owned(), at.as_millis() as u64);
        let (about, callback) = (contact.clone(), promised.clone());
        let promise = work::CallBackAt { contact: about, token, callback, at_ms, number: None };
        at_anna.send_work(Command::CallBackAt(promise)).await;
        centre.operator().watch_until(&["contact", "show", &promised], |json| {
            let history = json["way"].as_array().map_or(&[][..], Vec::as_slice);
            // On a busy machine, it may have been due before it was scheduled.
            json["live"]["arrived_ms"].as_u64().is_some_and(|arrived| arrived >= at_ms)
                || history.iter().any(|step| step["what"] == "due")
        });

        // Ann waits for Borys, and talks with him. Anna and Vira are free.
        let to = Some(stored::TransferTarget { target: Some(Target::Queue("sales".to_owned())) });
        at_anna.send_work(Command::Transfer(work::Transfer { contact, token, to })).await;
        annas.until_ended().await;
        call.until_hears("music").await;
        centre.wait_until_ready("anna");
        borys.call("*45").until_ended().await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        call.until_hears("borys").await;
        assert_eq!((ann.incoming_count(), anna.incoming_count(), vira.incoming_count()), (0, 1, 0));
        centre.wait_for_stage(&promised, "scheduled");

        call.hang_up();
        boryss.until_ended().await;
        at_anna.accept().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        let back = ann.next_incoming_call().await;
        back.answer();
        back.until_hears("anna").await;
        back.hang_up();
        annas.until_ended().await;
        assert_eq!(centre.wait_until_closed(&promised), ("handled".into(), "anna".into()));
        assert_eq!((ann.incoming_count(), vira.incoming_count()), (1, 0));
    });
}

/// Dial plan with a long-running IVR menu at 602 and a long-running survey.
const MENU_AND_SURVEY: &str = "[globals]\nQC_SURVEY=how-was-it\n\
    [from-trunk]\nexten => 602,1,Answer()\n same => n,MusicOnHold()\n";

#[test]
fn no_callback_during_survey_or_ivr_menu() {
    const NUMBER: &str = "0441234567";

    with_asterisk(async || {
        let anybody = DEFAULT_CENTRE_CONFIG
            .replace("offer_timeout", "preferred_wait = \"0s\"\noffer_timeout");
        let anybody = anybody.replacen("wrap_up = \"0s\"", "wrap_up = \"10m\"", 1);
        let centre = PhoneFixture::bootstrap_with("open-lines", &anybody);
        let kyiv = kyiv_config().prompt("how-was-it", Duration::from_secs(60));
        let kyiv = Asterisk::start(kyiv.append("extensions.conf", MENU_AND_SURVEY));
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (anna, vira, ann) = (kyiv.phone("anna"), kyiv.phone("vira"), kyiv.caller("ann"));
        let mut at_anna = TestDesktop::log_in(&centre, "anna").await;
        let call = ann.dial(Dial::to("600").from(NUMBER));
        let (contact, token) = at_anna.accept().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;
        at_anna.wait_for_item(Stage::Connected).await;
        vira.call("*45").until_ended().await;
        centre.wait_until_ready("vira");

        // Schedule the callback during the survey, which a restarted connector finds in progress.
        annas.hang_up();
        call.until_hears("how-was-it").await;
        connector.wait_for_log("customer is still connected without a contact");
        let (callback, at_ms) = ("promised".to_owned(), 0);
        let promise = work::CallBackAt { contact, token, callback, at_ms, number: None };
        at_anna.send_work(Command::CallBackAt(promise)).await;
        centre.wait_for_stage("promised", "scheduled");
        assert_eq!(vira.call(&format!("*49{NUMBER}")).until_ended().await.code, 486);
        connector.kill();
        connector.start();
        connector.wait_for_log("customer is still connected without a contact");

        // Oleh cannot be dialled while he is in the IVR menu, which only the connector can see.
        let oleh = kyiv.caller("oleh");
        let menu = oleh.dial(Dial::to("602").from("0447654321"));
        menu.until_hears("music").await;
        assert_eq!(vira.call("*490447654321").until_ended().await.code, 486);
        menu.hang_up();

        // Ann calls the menu from another phone before her callback.
        let menu = oleh.dial(Dial::to("602").from(NUMBER));
        menu.until_hears("music").await;
        assert_eq!((ann.incoming_count(), vira.incoming_count()), (0, 0));
        call.hang_up();
        let viras = vira.next_incoming_call().await;
        viras.answer();
        viras.until_ended().await;
        centre.wait_for_offer_end("promised", "vira", "withdrawn");
        assert_eq!(ann.incoming_count(), 0);

        menu.hang_up();
        let viras = vira.next_incoming_call().await;
        viras.answer();
        let back = ann.next_incoming_call().await;
        back.answer();
        back.until_hears("vira").await;
        back.hang_up();
        viras.until_ended().await;
        centre.wait_for_stage("promised", "wrap-up");
    });
}

/// Configuration of an additional agent, Olha, who shares Anna's phone.
const OLHA_CONFIG: &str = r#"
[[agent]]
id = "olha"
name = "Olha"
home_site = "kyiv"
phone = "anna"
queues = { support = 1 }
"#;

#[test]
fn busy_customers_and_phones_are_not_rung() {
    const NUMBER: &str = "0441234567";

    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_with(
            "one-line",
            &format!("{DEFAULT_CENTRE_CONFIG}{OLHA_CONFIG}"),
        );
        let kyiv = Asterisk::start(kyiv_config().append("extensions.conf", EXTERNAL_ROUTE));
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys, vira) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.phone("vira"));
        let (ann, oleh) = (kyiv.caller("ann"), kyiv.caller("oleh"));

        // Ann requests a callback, then calls again.
        let first = ann.dial(Dial::to("600").from(NUMBER));
        first.until_hears("music").await;
        first.send_dtmf("1");
        first.until_ended().await;
        let callback = centre.wait_for_only_contact();
        let call = ann.dial(Dial::to("600").from(NUMBER));
        centre.wait_for_queue_length(2);
        anna.call("*45").until_ended().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;
        vira.call("*45").until_ended().await;
        centre.wait_until_ready("vira");
        centre.wait_for_stage(&callback, "scheduled");
        assert_eq!(vira.call(&format!("*49{NUMBER}")).until_ended().await.code, 486);

        // A supervisor monitors from Vira's phone, so Oleh waits until Vira is available.
        centre
            .must_succeed(&["agent", "listen", "anna", "--phone", "vira", "--reason", "coaching"]);
        let monitor_leg = vira.next_incoming_call().await;
        monitor_leg.answer();
        monitor_leg.until_hears("ann+anna").await;
        centre.wait_until_not_ready("vira", "other-call");
        let next = oleh.call("600");
        next.until_hears("music").await;
        assert_eq!((ann.incoming_count(), vira.incoming_count()), (0, 1));
        monitor_leg.hang_up();
        let viras = vira.next_incoming_call().await;
        viras.answer();
        next.until_hears("vira").await;

        // Olha is next for a call, but Anna is using their shared phone.
        let mut at_olha = TestDesktop::log_in(&centre, "olha").await;
        centre.wait_until_ready("olha");
        next.hang_up();
        viras.until_ended().await;
        vira.call("*461").until_ended().await;
        centre.wait_until_not_ready("vira", "lunch");
        let next = oleh.call("600");
        next.until_hears("music").await;
        assert_eq!((ann.incoming_count(), anna.incoming_count()), (0, 1));

        // Ann hangs up. The phone rings for Olha, then for Anna, who makes Ann's callback.
        call.hang_up();
        annas.until_ended().await;
        at_olha.accept().await;
        let olhas = anna.next_incoming_call().await;
        olhas.answer();
        next.until_hears("anna").await;
        assert_eq!(ann.incoming_count(), 0);
        next.hang_up();
        olhas.until_ended().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        let back = ann.next_incoming_call().await;
        back.answer();
        back.until_hears("anna").await;
        back.hang_up();
        annas.until_ended().await;
        assert_eq!(centre.wait_until_closed(&callback), ("handled".into(), "anna".into()));

        // Borys calls the queue that he serves.
        borys.call("*45").until_ended().await;
        centre.wait_until_ready("borys");
        let own = borys.call("601");
        own.until_hears("music").await;
        centre.wait_until_not_ready("borys", "other-call");
        assert_eq!(borys.incoming_count(), 0);
        own.hang_up();
    });
}
