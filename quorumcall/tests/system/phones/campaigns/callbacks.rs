//! Callbacks that no caller has requested on the line, and do-not-call for agents' own calls.

use client::Client;
use phone_lab::{Asterisk, AutoResponse, Dial, with_asterisk};
use proto::stored::v1::campaign_command::RequestCallback;

use super::{Supervisor, answer_next, number};
use crate::phones::fixture::{DEFAULT_CENTRE_CONFIG, PhoneFixture};
use crate::phones::{kyiv_config, log_in};
use crate::sites::TEST_TIMEOUT;

const QUEUE_OPTIONS: &str = r#"name = "Support"
call_back_abandoned = true
target = { percent = 80, within = "20s", short_abandon = "0s" }"#;
const WEB_SITE: &str = "[[principal]]\nid = \"shop\"\nroles = [\"ingress\"]\nsite = \"kyiv\"\n";

#[test]
fn requested_and_abandoned_calls_are_returned_but_listed_numbers_are_not_dialled() {
    with_asterisk(async || {
        let config = DEFAULT_CENTRE_CONFIG.replace("name = \"Support\"", QUEUE_OPTIONS) + WEB_SITE;
        let centre = PhoneFixture::bootstrap_with("requested-callbacks", &config);
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector("kyiv", &kyiv);
        connector.reconfigure("[phones]", "[numbers]\ncountry = \"380\"\n[phones]");
        let (customers, anna) = (kyiv.caller("ann"), kyiv.phone("anna"));
        anna.set_auto_response(AutoResponse::Answer);

        let abandoned = customers.dial(Dial::to("600").from(number(0)));
        abandoned.until_hears("music").await;
        let contact = centre.wait_for_only_contact();
        abandoned.hang_up();
        assert_eq!(centre.wait_until_closed(&contact).0, "abandoned");

        log_in(&anna).await;
        Supervisor::of(&centre).add_do_not_call(1).await;
        let listed = anna.call(&number(1).replace("+38", "*49"));
        assert_eq!(listed.until_ended().await.code, 486);
        connector.wait_for_log("do-not-call");

        let shop = Client::new(&centre.identity("shop"), &[], TEST_TIMEOUT).expect("nodes");
        let (contact, queue) = ("web-1".to_owned(), "support".to_owned());
        let request = RequestCallback { contact, queue, number: number(2), ..Default::default() };
        shop.create_callback(None, &request).await.expect("created");
        let call = answer_next(&customers, "anna").await;
        assert_eq!(call.number(), number(2));
        centre.wait_for_stage("web-1", "connected");
        call.hang_up();

        // The abandoned call is returned after a minute, which is longer than a phone waits.
        centre
            .cli()
            .watch_until(&["contact", "list"], |json| json["contacts"][0]["stage"] == "accepted");
        assert_eq!(answer_next(&customers, "anna").await.number(), number(0));
    });
}
