//! Features that PBX users expect: transfers by keys, call pickup, closing a queue by phone, the
//! rule for empty queues and the `queue_log`.

use std::fs;
use std::process::Command;
use std::time::Duration;

use phone_lab::{Asterisk, Config, with_asterisk};
use serde_json::Value;

use crate::phones::fixture::{
    DEFAULT_CENTRE_CONFIG, PhoneFixture, TRANSFER_FIX_SETTING, poll_until,
};
use crate::phones::{connect_call, kyiv_config, log_in};

/// Puts all phones of `config` into one pickup group.
pub fn with_pickup_group(config: Config) -> Config {
    let template = "[phone](!,quorumcall-phone,lab)\n";
    config.substitute(
        "pjsip.conf",
        template,
        &format!("{template}call_group = 1\npickup_group = 1\n"),
    )
}

#[test]
fn agents_transfer_by_keys_and_the_queue_log_is_read_back() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("transfer-keys");
        let config = kyiv_config().prompt("pbx-invalid", Duration::from_secs(1));
        let kyiv = Asterisk::start(config.prompt("pbx-transfer", Duration::from_secs(1)));
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let setting = format!("{TRANSFER_FIX_SETTING}\nqueue_log = \"queue_log\"");
        connector.reconfigure(TRANSFER_FIX_SETTING, &setting);
        let (anna, borys, ann) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.caller("ann"));
        log_in(&anna).await;
        log_in(&borys).await;
        let (call, annas) = connect_call(&ann, &anna, "anna").await;

        // An unknown number returns the caller to the agent.
        annas.send_dtmf("##");
        call.until_hears("music").await;
        annas.send_dtmf("299#");
        call.until_hears("anna").await;
        assert!(!call.dtmf_digits().contains('9'), "{}", call.dtmf_digits());

        // A consultation ends if the agent cancels it, or if the colleague hangs up.
        for is_cancelled in [true, false] {
            annas.send_dtmf("*7601#");
            let boryss = borys.next_incoming_call().await;
            boryss.answer();
            boryss.until_hears("anna").await;
            call.until_hears("music").await;
            if is_cancelled {
                annas.send_dtmf("*7")
            } else {
                boryss.hang_up()
            }
            boryss.until_ended().await;
            call.until_hears("anna").await;
        }

        // Hanging up completes an attended transfer, without ringing the colleague again.
        annas.send_dtmf("*7601#");
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        annas.until_hears("borys").await;
        annas.hang_up();
        call.until_hears("borys").await;
        boryss.until_hears("ann").await;

        // A pause ends the number of a blind transfer. Anna is in the cool-down for this call.
        let vira = kyiv.phone("vira");
        log_in(&vira).await;
        boryss.send_dtmf("##600");
        boryss.until_ended().await;
        vira.next_incoming_call().await.answer();
        call.until_hears("vira").await;
        call.hang_up();

        let file = connector.recordings_dir().with_file_name("queue_log");
        let log = || fs::read_to_string(&file).unwrap_or_default();
        poll_until("the call is logged", || log().contains("COMPLETECALLER"));
        assert!(log().contains("|support|NONE|ENTERQUEUE|||1"), "no number: {}", log());
        centre.operator().run_ok(&["agent", "log-out", "vira", "--yes", "--reason", "test"]);
        for event in ["ADDMEMBER|PAUSED", "PAUSE|logged-in", "UNPAUSE|", "REMOVEMEMBER|"] {
            poll_until(event, || log().contains(&format!("|support|vira|{event}")));
        }
        let mut replay = Command::new(test_support::quorumcall_binary());
        let output = replay.arg("replay").arg(&file).args(["--local", "-o", "json"]).output();
        let output = output.expect("the binary starts");
        let result: Value = serde_json::from_slice(&output.stdout).expect("JSON");
        for (queue, visits) in [("support", 2), ("sales", 1)] {
            let read = &result["log"]["queues"][queue];
            assert_eq!([&read["entered"], &read["answered"]], [visits; 2], "{result}\n{}", log());
            assert!(read["answered_without_end"].is_null(), "{result}\n{}", log());
        }
    });
}

#[test]
fn pickup_connects_a_ready_agent_and_refuses_others_harmlessly() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("pickup");
        let kyiv = Asterisk::start(with_pickup_group(kyiv_config().phone("lobby", "204")));
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (anna, vira, ann) = (kyiv.phone("anna"), kyiv.phone("vira"), kyiv.caller("ann"));
        log_in(&anna).await;
        log_in(&vira).await;
        let call = ann.call("600");
        let mut annas = anna.next_incoming_call().await;

        // The lobby's phone has no agent, and Borys is not logged in.
        for name in ["lobby", "borys"] {
            kyiv.phone(name).call("*8").until_ended().await;
            annas.until_ended().await;
            annas = anna.next_incoming_call().await;
            call.until_hears("music").await;
        }

        let viras = vira.call("*8");
        call.until_hears("vira").await;
        viras.until_hears("ann").await;
        annas.until_ended().await;
        let contact = centre.wait_for_only_contact();
        centre.wait_for_stage(&contact, "connected");
        centre.wait_until_ready("anna");

        connector.kill();
        connector.start();
        call.until_hears("vira").await;
        viras.hang_up();
        call.until_ended().await;
        assert_eq!(centre.wait_until_closed(&contact), ("handled".into(), "vira".into()));
    });
}

#[test]
fn supervisor_closes_a_queue_by_phone_and_an_empty_queue_overflows() {
    with_asterisk(async || {
        let config = DEFAULT_CENTRE_CONFIG
            .replace("name = \"Support\"", "name = \"Support\"\nempty = { queue = \"sales\" }");
        let config = config + "[[principal]]\nid = \"vira\"\nroles = [\"supervisor\"]\n";
        let centre = PhoneFixture::bootstrap_with("queue-key", &config);
        let kyiv = Asterisk::start(kyiv_config().prompt("vm-nobodyavail", Duration::from_secs(5)));
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (anna, vira, ann) = (kyiv.phone("anna"), kyiv.phone("vira"), kyiv.caller("ann"));

        assert_eq!(anna.call("*47600").until_ended().await.code, 486);
        assert_eq!(vira.call("*47699").until_ended().await.code, 486);
        let lamp = vira.subscribe("*47600");
        assert_eq!(vira.call("*47600").until_ended().await.code, 0);
        lamp.until_lit().await;
        let call = ann.call("600");
        call.until_hears("vm-nobodyavail").await;
        call.hang_up();
        assert_eq!(vira.call("*47600").until_ended().await.code, 0);
        lamp.until_off().await;
        centre.operator().watch_until(&["audit", "list"], |json| {
            json.to_string().contains("phone vira via pbx-kyiv")
        });

        // No agent of `support` is logged in, so the caller reaches Borys in `sales`.
        let borys = kyiv.phone("borys");
        log_in(&borys).await;
        connect_call(&ann, &borys, "borys").await;
    });
}
