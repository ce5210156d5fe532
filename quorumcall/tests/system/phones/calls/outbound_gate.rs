//! Nodes classify what agents and flows dial, and only permitted numbers reach the carrier.

use phone_lab::{Asterisk, with_asterisk};

use super::ivr::{FLOW_NUMBER, FLOWS_LOADED, with_flow};
use crate::phones::fixture::PhoneFixture;
use crate::phones::kyiv_config;

/// The PBX's own outbound route, which a flow's transfer takes.
const ROUTE: &str = "[from-agents]\nexten => _0441X.,1,Dial(PJSIP/${EXTEN}@trunk)\n";
const FLOW: &str = "[[flow]]\nid = 'main'\nname = 'Main'\n[[flow.step]]\nid = 'out'\ntransfer = ";

#[test]
fn only_permitted_numbers_reach_the_carrier() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("outbound-gate");
        let kyiv = Asterisk::start(with_flow(kyiv_config()).append("extensions.conf", ROUTE));
        let connector = centre.start_connector("kyiv", &kyiv);
        let (carrier, anna) = (kyiv.caller("ann"), kyiv.phone("anna"));
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");
        centre.must_succeed(&["dnc", "add", "+380441000001", "--yes", "--reason", "objected"]);
        let dial = |number: &str| anna.call(&format!("*49{number}"));

        // The centre has no country yet.
        for number in ["0441000001", "380441000001", "00380441000001"] {
            assert_eq!(dial(number).until_ended().await.code, 486, "{number}");
        }
        connector.wait_for_log_count("on the do-not-call list", 3);

        let settings =
            "[settings]\nnumbers = { country = '380' }\nallowed_prefixes = ['+3809003']\n";
        centre.apply(&centre.cli().run_ok(&["config", "export"]).replace("[settings]\n", settings));
        for (number, cause) in
            [("0900212345", "premium-rate"), ("067123456", "no such telephone number")]
        {
            assert_eq!(dial(number).until_ended().await.code, 486, "{number}");
            connector.wait_for_log(cause);
        }
        assert_eq!(carrier.incoming_count(), 0);

        let _allowed = dial("0900312345");
        // The connector may not have read the plan yet, and then dials the number as typed.
        assert!(carrier.next_incoming_call().await.number().ends_with("0900312345"));

        let has_alarm = |json: &serde_json::Value| json.to_string().contains("flow-transfer@kyiv");
        centre.apply(&format!("{FLOW}'0441000001'"));
        connector.wait_for_log_count(FLOWS_LOADED, 1);
        let rejected = carrier.call(FLOW_NUMBER);
        rejected.until_hears("music").await;
        centre.cli().watch_until(&["alarm", "list"], has_alarm);

        centre.apply(&format!("{FLOW}'0441000002'"));
        connector.wait_for_log_count(FLOWS_LOADED, 2);
        let _transferred = carrier.call(FLOW_NUMBER);
        assert!(carrier.next_incoming_call().await.number().ends_with("441000002"));
    });
}
