//! Numbers that are channels reach their queue or flow without a change to the dial plan.

use std::fs;

use phone_lab::{Asterisk, with_asterisk};

use crate::phones::fixture::PhoneFixture;
use crate::phones::kyiv_config;

const CHANNELS: &str = r#"
[[flow]]
id = "main"
name = "Main"
step = [{ id = "start", queue = "support" }]

[[queue]]
id = "unstaffed"
name = "Unstaffed"

[[channel]]
id = "direct"
name = "Direct"
queue = "support"
phone.number = "+380441110001"

[[channel]]
id = "menu"
name = "Menu"
queue = "unstaffed"
phone = { number = "7002", flow = "main" }
"#;

#[test]
fn dialled_number_reaches_its_queue_or_flow() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("numbers");
        let file = centre.file("channels.toml");
        let config = centre.cli().run_ok(&["config", "export"]);
        let config =
            config.replace("[settings]\n", "[settings]\nnumbers = { country = \"380\" }\n");
        fs::write(&file, config + CHANNELS).unwrap();
        centre.cli().run_ok(&["apply", "-f", &file, "--yes"]);
        let kyiv = Asterisk::start(kyiv_config().substitute(
            "pjsip.conf",
            "context = from-trunk",
            "context = quorumcall-to-header",
        ));
        let connector = centre.start_connector_with("kyiv", &kyiv, "");
        let (ann, anna) = (kyiv.caller("ann"), kyiv.phone("anna"));
        anna.call("*45").until_ended().await;
        for number in ["380441110001", "0441110001", "00380441110001", "7002", "600"] {
            let call = ann.call(number);
            let rings = anna.next_incoming_call().await;
            rings.answer();
            call.until_hears("anna").await;
            call.hang_up();
            rings.until_ended().await;
        }
        assert_eq!(ann.call("7999").until_answered().await, Err(404));

        drop(connector);
        assert_eq!(ann.call("7999").until_answered().await, Err(503));
        let call = ann.call("380441110001");
        assert_eq!(call.until_answered().await, Ok(()));
        let _connector = centre.start_connector_with("kyiv", &kyiv, "");
        anna.next_incoming_call().await.answer();
        call.until_hears("anna").await;
    });
}
