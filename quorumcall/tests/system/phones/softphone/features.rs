//! A softphone does everything that a desk phone does.

use phone_lab::recorded_voices;
use proto::stored::v1::DialMode;

use super::laptop::Laptop;
use super::site::Site;
use super::{CENTRE_CONFIG, CUSTOMER, with_browsers};
use crate::phones::calls::recording::recording_files;
use crate::phones::campaigns::{Supervisor, answer_next, rows};
use crate::phones::fixture::{PhoneFixture, poll_until};
use crate::sites::text;

#[test]
fn ring_all_call_is_held_conferenced_transferred_and_recorded() {
    with_browsers(async || {
        let centre = PhoneFixture::bootstrap_with("softphone-features", CENTRE_CONFIG);
        let kyiv = Site::kyiv(&centre);
        let customer = kyiv.asterisk.caller(CUSTOMER);
        let laptops = ["anna", "borys"].map(|user| Laptop::start(&centre, user));
        let anna = laptops[0].start_shift(&centre, &kyiv);
        let borys = laptops[1].sign_in(&centre, &kyiv);
        borys.find("heading", "Not ready");
        borys.press("Alt+P");
        borys.click("menuitem", "My phone");
        borys.click("radio", "This computer");
        borys.perform("Save");
        borys.go_available();

        let call = customer.call("601");
        borys.wait_until_ringing();
        call.until_hears("music").await;
        anna.answer(&call).await;
        borys.find("heading", "Available");
        borys.wait_for_connections("");
        let contact = centre.wait_for_only_contact();
        anna.wait_for_all(&["Loss ", "Jitter "]);
        anna.hold_and_resume(&call).await;

        anna.click("button", "Consult");
        anna.perform("Borys");
        borys.wait_until_ringing();
        borys.perform("Answer");
        borys.until_hears("anna");
        anna.until_hears("borys");
        call.until_hears("music").await;
        // A reload preserves the consultation, and then the conference.
        anna.reload();
        anna.until_hears("borys");
        call.until_hears("music").await;
        anna.perform("Conference");
        call.until_hears("anna+borys").await;
        borys.reload();
        borys.until_hears("ann+anna");
        anna.until_hears("ann+borys");
        anna.perform("Complete transfer");
        anna.wait_for_connections("");
        borys.until_talking(&call).await;

        anna.find("heading", "Available");
        borys.click("button", "Transfer");
        borys.perform("Anna");
        call.until_hears("music").await;
        anna.answer(&call).await;
        borys.wait_for_connections("");
        // The queue has no wrap-up, so the report that follows the hang-up would be too late.
        let show = ["contact", "show", &contact, "-o", "json"];
        centre.cli().retry_until(&show, |output| text(&output.stdout).contains("call-quality"));
        call.hang_up();
        anna.wait_for_connections("");
        assert_eq!(centre.wait_until_closed(&contact), ("handled".into(), "anna".into()));

        poll_until("the recordings have both agents", || {
            let files = recording_files(&kyiv.gateway.recordings_dir());
            let voices: Vec<_> =
                files.iter().flat_map(|file| recorded_voices(file)).flatten().collect();
            ["ann+anna", "ann+borys"].iter().all(|part| voices.contains(&(*part).to_owned()))
        });
        let timeline = centre.cli().run_ok(&show);
        assert!(timeline.contains("call-quality"), "{timeline}");
        centre.cli().retry_until(&["report", "agents", "--quality", "-o", "json"], |output| {
            text(&output.stdout).contains("jitter_ms")
        });
    });
}

#[test]
fn agent_dials_out_is_monitored_and_takes_campaign_call() {
    with_browsers(async || {
        let centre = PhoneFixture::bootstrap_with("softphone-outbound", CENTRE_CONFIG);
        let kyiv = Site::kyiv(&centre);
        let customer = kyiv.asterisk.caller(CUSTOMER);
        let laptops = ["anna", "olena"].map(|user| Laptop::start(&centre, user));
        let olena = laptops[1].sign_in(&centre, &kyiv);
        let anna = laptops[0].start_shift(&centre, &kyiv);

        anna.press_shortcut("Alt+D");
        anna.select_option("Queue", "Support");
        anna.fill("textbox", "Number", "+380 67 000 12 34");
        anna.press("Enter");
        let call = answer_next(&customer, "anna").await;
        assert_eq!(call.number(), "+380670001234");
        anna.until_hears(CUSTOMER);
        anna.perform("Keypad");
        anna.fill("textbox", "Tones sent", "42#");
        call.until_dtmf_received("42#").await;

        for (mode, agent_hears, customer_hears) in [
            ("Monitor", "ann", "anna"),
            ("Whisper", "ann+olena", "anna"),
            ("Barge", "ann+olena", "anna+olena"),
        ] {
            olena.click("button", mode);
            olena.click("radio", "This computer");
            olena.fill("textbox", "Reason", "coaching");
            olena.perform("Call my phone");
            olena.until_hears("ann+anna");
            if mode == "Whisper" {
                // The supervisor follows the agent to the replacement leg.
                anna.reload();
            }
            anna.until_hears(agent_hears);
            call.until_hears(customer_hears).await;
            olena.until_hears("ann+anna");
            olena.perform("Stop monitoring");
            olena.wait_for_connections("");
            anna.until_talking(&call).await;
        }
        anna.end_call(&call).await;

        Supervisor::of(&centre).start_campaign(DialMode::Progressive, rows(1)).await;
        let call = answer_next(&customer, "anna").await;
        anna.until_hears(CUSTOMER);
        anna.find("heading", "On call");
        anna.end_call(&call).await;
    });
}
