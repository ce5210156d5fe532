//! Carriers that limit channels and calls per second, require a number format, or play announcements.

use acd::features::campaigns::default_settings;
use phone_lab::{Asterisk, AutoResponse, Call, CarrierLimits, Config, Phone, with_asterisk};
use proto::api::v1::desktop_request::{self, Request};
use proto::stored::v1::DialMode;

use super::{POLL_INTERVAL, Supervisor, answer_next, rows};
use crate::phones::agents::desktop::TestDesktop;
use crate::phones::fixture::{Connector, PhoneFixture};
use crate::phones::{kyiv_config, log_in};

const LIMITS: CarrierLimits = CarrierLimits { channels: 30, calls_per_second: 5 };
const RESERVE: usize = 10;
/// Campaigns leave one channel to agents' calls and callbacks.
const CAMPAIGN_CHANNELS: usize = LIMITS.channels - RESERVE - 1;
const TRUNK: &str = "channels = 30\ninbound_reserve = 10\ncalls_per_second = 5\n";
const QUEUES: &str = "[[queue]]\nid = 'support'\nname = 'Support'\nwrap_up = '0s'\n[[queue]]\nid = 'sales'\nname = 'Sales'\n";

fn start_connector(centre: &PhoneFixture, site: &str, pbx: &Asterisk, trunk: &str) -> Connector {
    let mut connector = centre.connector(site, pbx, "");
    connector.append_config(&format!("[trunk]\n{trunk}"));
    connector.start();
    connector
}

fn start_carrier(pbx: &Asterisk) -> Phone {
    let carrier = pbx.caller("ann");
    carrier.set_limits(LIMITS);
    carrier
}

/// Answers `count` calls, and waits until each has an agent's voice.
async fn answer_calls(carrier: &Phone, count: usize) -> Vec<Call> {
    let mut calls = Vec::new();
    while calls.len() < count {
        let call = carrier.next_incoming_call().await;
        call.answer();
        while !call.audible_voices().await.iter().any(|voice| voice.starts_with("agent")) {
            assert!(
                !call.has_ended() && call.started_at().elapsed() < crate::sites::TEST_TIMEOUT,
                "{call:?}"
            );
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        calls.push(call);
    }
    calls
}

#[test]
fn two_campaigns_share_the_limits_and_leave_a_failed_carrier() {
    with_asterisk(async || {
        let names: Vec<_> = (0..32).map(|index| format!("agent{index}")).collect();
        let (mut file, mut pbx) = (QUEUES.to_owned(), Config::new("kyiv", 1).queue("601", "sales"));
        for (number, id) in (201..).zip(&names) {
            file += &format!(
                "[[agent]]\nid = '{id}'\nname = '{id}'\nhome_site = 'kyiv'\nphone = '{id}'\nqueues = {{ support = 1 }}\n"
            );
            pbx = pbx.phone(id, &format!("{number}"));
        }
        let centre = PhoneFixture::bootstrap_with("trunk-limits", &file);
        let kyiv = Asterisk::start(pbx.trunk_to_site("lviv", 2));
        let carrier = start_carrier(&kyiv);
        let _connector = start_connector(&centre, "kyiv", &kyiv, TRUNK);
        let phones: Vec<_> = names.iter().map(|name| kyiv.phone(name)).collect();
        for phone in &phones {
            phone.set_auto_response(AutoResponse::Answer);
            log_in(phone).await;
        }
        let supervisor = Supervisor::of(&centre);
        for (id, rows) in ["first", "second"].iter().zip(rows(200).chunks(100)) {
            supervisor
                .start_with(id, DialMode::Progressive, rows.to_vec(), default_settings())
                .await;
        }
        let first = answer_calls(&carrier, CAMPAIGN_CHANNELS).await;
        for _ in 0..RESERVE {
            assert!(
                carrier.active_calls() < LIMITS.channels,
                "the carrier would refuse this caller"
            );
            carrier.call("601").until_hears("music").await;
        }
        first.iter().for_each(Call::hang_up);
        let second = answer_calls(&carrier, CAMPAIGN_CHANNELS).await;
        let of_first = first.iter().chain(&second).filter(|call| super::row_of(call) < 100).count();
        assert!((1..2 * CAMPAIGN_CHANNELS).contains(&of_first), "both campaigns dial");
        assert_eq!(carrier.incoming_count(), 2 * CAMPAIGN_CHANNELS);

        carrier.set_auto_response(AutoResponse::Reject(503));
        let lviv = Asterisk::start(Config::new("lviv", 2).trunk_to_site("kyiv", 1));
        let other = start_carrier(&lviv);
        lviv.wait_until_reachable("kyiv");
        let _connector = start_connector(&centre, "lviv", &lviv, TRUNK);
        second.iter().for_each(Call::hang_up);
        // Only 13 agents were idle, so the others have moved from the failed carrier.
        answer_calls(&other, CAMPAIGN_CHANNELS).await;
        assert_eq!([carrier.excess_count(), other.excess_count()], [0, 0]);
    });
}

#[test]
fn carrier_receives_its_own_number_format_and_header() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("trunk-formats");

        let kyiv = Asterisk::start(kyiv_config());
        let formats = "number_format = 'national'\ncaller_id_format = 'digits'\ncaller_id_header = 'P-Preferred-Identity: <sip:{number}@carrier.example>'\n[numbers]\ncountry = '380'";
        let _connector = start_connector(&centre, "kyiv", &kyiv, formats);
        let (carrier, anna) = (start_carrier(&kyiv), kyiv.phone("anna"));
        anna.set_auto_response(AutoResponse::Answer);
        log_in(&anna).await;
        Supervisor::of(&centre).start_campaign(DialMode::Progressive, rows(1)).await;
        let call = answer_next(&carrier, "anna").await;
        assert_eq!(call.number(), "0320000000");
        assert!(call.header("From").contains("sip:380440009999@"), "{}", call.header("From"));
        assert_eq!(call.header("P-Preferred-Identity"), "<sip:380440009999@carrier.example>");
    });
}

#[test]
fn agent_hears_early_media_before_a_rejection_or_an_answer() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("early-media");
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (carrier, anna) = (start_carrier(&kyiv), kyiv.phone("anna"));
        anna.set_auto_response(AutoResponse::Answer);
        let mut desktop = TestDesktop::log_in(&centre, "anna").await;
        for contact in ["rejected", "answered"] {
            let call = desktop_request::Call {
                contact: contact.into(),
                queue: "support".into(),
                number: super::number(1),
                ..Default::default()
            };
            desktop.request_ok(Request::Call(call)).await;
            let call = carrier.next_incoming_call().await;
            call.start_early_media();
            anna.until_hears("ann").await;
            if contact == "rejected" {
                call.refuse(404);
            } else {
                call.answer();
                desktop.wait_until_connected(contact).await;
                call.until_hears("anna").await;
                assert_eq!(anna.audible_voices().await, ["ann"]);
                call.hang_up();
            }
            anna.until_ended().await;
            assert_eq!(centre.wait_until_closed(contact).0 == "handled", contact == "answered");
        }
    });
}
