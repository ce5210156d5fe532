//! Supervisor monitor, whisper and barge.

use std::time::Duration;

use phone_lab::{Asterisk, with_asterisk};

use crate::phones::fixture::{DEFAULT_CENTRE_CONFIG, PhoneFixture};
use crate::phones::{connect_call, kyiv_config};

#[test]
fn supervisor_monitors_whispers_and_barges_from_phone() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("supervisor");
        let kyiv = Asterisk::start(kyiv_config().prompt("beep", Duration::from_millis(800)));
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (anna, vira, ann) = (kyiv.phone("anna"), kyiv.phone("vira"), kyiv.caller("ann"));
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");
        let call = ann.call("600");
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;
        // The cluster is notified slightly later.
        centre.wait_for_stage(&centre.wait_for_only_contact(), "connected");

        let listen = ["agent", "listen", "anna", "--phone", "vira", "--reason", "coaching"];
        for (how, agent_hears, caller_hears) in [
            (None, "ann", "anna"),
            (Some("--whisper"), "ann+vira", "anna"),
            (Some("--barge"), "ann+vira", "anna+vira"),
        ] {
            let how: Vec<&str> = how.into_iter().collect();
            centre.must_succeed(&[&listen[..], &how].concat());
            let monitor_leg = vira.next_incoming_call().await;
            monitor_leg.answer();
            monitor_leg.until_hears("ann+anna").await;
            annas.until_hears(agent_hears).await;
            call.until_hears(caller_hears).await;
            monitor_leg.hang_up();
            monitor_leg.until_ended().await;
            annas.until_hears("ann").await;
            call.until_hears("anna").await;
        }
        // Agents can be notified by a tone where the law requires it.
        connector.reconfigure("[phones]\n", "[phones]\ntell_when_overheard = true\n");
        for (how, tone) in [(None, "ann+beep"), (Some("--barge"), "beep")] {
            let how: Vec<&str> = how.into_iter().collect();
            centre.must_succeed(&[&listen[..], &how].concat());
            let monitor_leg = vira.next_incoming_call().await;
            monitor_leg.answer();
            annas.until_hears(tone).await;
            monitor_leg.until_hears("ann+anna").await;
            monitor_leg.hang_up();
            monitor_leg.until_ended().await;
            annas.until_hears("ann").await;
        }
        // Losing the role ends the supervisor's call, but not the customer's.
        centre.must_succeed(&listen);
        let monitor_leg = vira.next_incoming_call().await;
        monitor_leg.answer();
        monitor_leg.until_hears("ann+anna").await;
        centre.apply(
            "[[principal]]\nid = \"operator\"\nroles = [\"viewer\", \"operator\", \"admin\"]\n",
        );
        monitor_leg.until_ended().await;
        call.until_hears("anna").await;
        call.hang_up();
        annas.until_ended().await;
    });
}

const LISTENER: &str = r#"
[[principal]]
id = "operator"
roles = ["viewer", "supervisor", "operator", "admin", "listener"]
"#;

#[test]
fn monitoring_request_reports_why_phone_does_not_ring() {
    with_asterisk(async || {
        let recorded = "recording = { share = 100, keep = \"90d\" }\noffer_timeout";
        let recorded = DEFAULT_CENTRE_CONFIG.replacen("offer_timeout", recorded, 1);
        let centre =
            PhoneFixture::bootstrap_with("does-not-ring", &format!("{recorded}{LISTENER}"));
        let kyiv = Asterisk::start(kyiv_config());
        let connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys, vira) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.phone("vira"));
        for (phone, agent) in [(&anna, "anna"), (&vira, "vira")] {
            phone.call("*45").until_ended().await;
            centre.wait_until_ready(agent);
        }
        let (call, annas) = connect_call(&kyiv.caller("ann"), &anna, "anna").await;
        let contact = centre.wait_for_only_contact();
        connector.wait_for_any_log("RecordingSet");
        // Vira makes an internal call, which only the PBX knows about.
        let viras = vira.call("202");
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        viras.until_hears("borys").await;
        centre.wait_until_not_ready("vira", "other-call");

        let in_a_call = "cannot ring vira: the phone is on another call";
        for (phone, why) in [
            ("vira", in_a_call),
            ("nobody", "cannot ring nobody: the phone is off or unreachable"),
            ("anna", "agent anna still has active contacts"),
        ] {
            let ends = ["--phone", phone, "--reason", "coaching"];
            centre.wait_for_rejection(&[&["agent", "listen", "anna"], &ends[..]].concat(), why);
            centre.wait_for_rejection(&[&["recording", "play", &contact], &ends[..]].concat(), why);
        }
        assert_eq!((anna.incoming_count(), vira.incoming_count()), (1, 0));
        viras.until_hears("borys").await;
        viras.hang_up();
        boryss.until_ended().await;
        call.hang_up();
        annas.until_ended().await;
    });
}
