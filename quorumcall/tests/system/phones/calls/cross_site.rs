//! Calls whose caller and agent are at different sites, connected by a trunk.

use std::net::UdpSocket;

use phone_lab::{Asterisk, Call, Config, Phone, network, with_asterisk};

use crate::phones::calls::outbound::EXTERNAL_ROUTE;
use crate::phones::connect_call;
use crate::phones::fixture::PhoneFixture;

pub const TWO_SITES: &str = r#"
[[queue]]
id = "support"
name = "Support"
cool_down = "0s"
wrap_up = "0s"

[[queue]]
id = "sales"
name = "Sales"
cool_down = "0s"
wrap_up = "0s"

[[agent]]
id = "lena"
name = "Lena"
home_site = "lviv"
phone = "lena"
queues = { support = 1 }

[[agent]]
id = "borys"
name = "Borys"
home_site = "kyiv"
phone = "borys"
queues = { sales = 1, support = 1 }
"#;

/// Dial plan that routes calls from Lviv to the agent Borys in Kyiv, over the automatic trunk.
const ROUTE_TO_BORYS: &str = "[from-agents]\nexten => borys,1,Set(_QC_PEER_SITE=kyiv)\n\
    same => n,Dial(PJSIP/kyiv+borys@quorumcall-sites,30)\n";
/// Without the site's variable, a transfer finds the colleague by the unique name of the phone.
const ROUTE_TO_LENA: &str =
    "[from-agents]\nexten => lena,1,Dial(PJSIP/lviv+lena@quorumcall-sites,30)\n";

/// Asks Kyiv's relay, from a socket that is not Asterisk's, to ring Lena.
fn send_foreign_invite() {
    let invite = "INVITE sip:lviv+lena@127.0.1.11:5071 SIP/2.0\r\n\
        Via: SIP/2.0/UDP 127.0.1.10:5060;branch=z9hG4bK1\r\nFrom: <sip:stranger@pbx>;tag=1\r\n\
        To: <sip:lena@pbx>\r\nCall-ID: 1\r\nCSeq: 1 INVITE\r\nContact: <sip:pbx>\r\n\r\n";
    let socket = UdpSocket::bind("127.0.1.10:0").expect("a free port");
    socket.send_to(invite.as_bytes(), "127.0.1.11:5071").expect("a local address");
}

/// Performs an attended transfer to the colleague `name`. The phone signals the transfer on the
/// caller's leg, or on the colleague's leg if `on_colleague_leg` is set.
async fn attended_transfer(
    caller: &Call,
    [agent, colleague]: [&Phone; 2],
    name: &str,
    on_colleague_leg: bool,
) {
    let agent_leg = agent.last_call();
    agent_leg.until_hears("ann").await;
    agent_leg.hold().await;
    caller.until_hears("music").await;
    let consult_leg = agent.call(name);
    let consulted_leg = colleague.next_incoming_call().await;
    consulted_leg.answer();
    consult_leg.until_hears(name).await;
    let accepted = match on_colleague_leg {
        true => consult_leg.attended_transfer(&agent_leg).await,
        false => agent_leg.attended_transfer(&consult_leg).await,
    };
    assert_eq!(accepted, 202);
    consulted_leg.until_ended().await;
    agent_leg.until_ended().await;
    colleague.next_incoming_call().await.answer();
    caller.until_hears(name).await;
}

#[test]
fn remote_phone_rings_transfers_and_survives_asterisk_stop() {
    with_asterisk(async || {
        let centre = PhoneFixture::with_three_nodes("two-cities", TWO_SITES);
        let kyiv = Config::new("kyiv", 1).queue("600", "support").phone("borys", "202");
        let kyiv =
            kyiv.append("extensions.conf", EXTERNAL_ROUTE).append("extensions.conf", ROUTE_TO_LENA);
        let lviv = Config::new("lviv", 2).queue("601", "sales").phone("lena", "301");
        let lviv = lviv.append("extensions.conf", ROUTE_TO_BORYS);
        let kyiv = Asterisk::start(kyiv.automatic_trunks());
        let mut lviv = Asterisk::start(lviv.automatic_trunks().music("lviv's music"));
        let _in_kyiv = centre.start_connector_from(kyiv.sip_address().ip(), "kyiv", &kyiv);
        let mut in_lviv = centre.start_connector_from(lviv.sip_address().ip(), "lviv", &lviv);
        let (lena, borys, ann) = (lviv.phone("lena"), kyiv.phone("borys"), kyiv.caller("ann"));
        centre.wait_for_site_trunks();
        send_foreign_invite();

        lena.call("*45").until_ended().await;
        centre.wait_until_ready("lena");
        let call = ann.call("600");
        let lenas = lena.next_incoming_call().await;
        assert!(lenas.header("From").contains("support: ann"), "{}", lenas.header("From"));
        lenas.answer();
        call.until_hears("lena").await;
        lenas.until_hears("ann").await;
        // Asterisk retransmits the hold until the relay is back.
        in_lviv.kill();
        lenas.hold().await;
        in_lviv.start();
        call.until_hears("music").await;
        lenas.resume().await;
        call.until_hears("lena").await;

        borys.call("*45").until_ended().await;
        centre.wait_until_ready("borys");
        lenas.transfer("601").await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        call.until_hears("borys").await;
        lenas.until_ended().await;

        // Transfer between the agents from their phones: first blind, by phone name, then attended.
        centre.wait_until_ready("lena");
        boryss.transfer("lena").await;
        assert_eq!(boryss.until_transferred().await, 200);
        boryss.until_ended().await;
        let lenas = lena.next_incoming_call().await;
        lenas.answer();
        call.until_hears("lena").await;
        for joins in [false, true] {
            attended_transfer(&call, [&lena, &borys], "borys", joins).await;
            attended_transfer(&call, [&borys, &lena], "lena", joins).await;
        }
        call.hang_up();
        lena.until_ended().await;

        // Some phones do not wait for the transfer result. The first target does not exist, so the
        // caller goes to the next agent, Lena again. The external number is dialled from the
        // caller's site.
        borys.call("*461").until_ended().await;
        centre.wait_until_not_ready("borys", "lunch");
        let call = ann.call("600");
        for to in ["nobody", "0447654321"] {
            let lenas = lena.next_incoming_call().await;
            lenas.answer();
            call.until_hears("lena").await;
            lenas.hold().await;
            call.until_hears("music").await;
            lenas.transfer(to).await;
            lenas.hang_up();
        }
        let outside = ann.next_incoming_call().await;
        outside.answer();
        outside.until_hears("ann").await;
        call.hang_up();
        outside.until_ended().await;

        // Stop the Asterisk at the agent's site: the caller goes to another agent.
        let call = ann.call("600");
        lena.next_incoming_call().await.answer();
        call.until_hears("lena").await;
        borys.call("*45").until_ended().await;
        centre.wait_until_ready("borys");
        lviv.stop();
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        call.until_hears("borys").await;
        call.hang_up();
        boryss.until_ended().await;
    });
}

/// The `pjsip.conf` line with the contact address of Lena's phone. Tests replace it to make
/// Asterisk probe (qualify) that phone periodically.
const LENAS_PHONE: &str = "contact = sip:lena@127.0.2.31:5060\n";
const QUALIFIED_PHONE: &str =
    "contact = sip:lena@127.0.2.31:5060\nqualify_frequency = 2\nqualify_timeout = 1.6\n";

#[test]
fn caller_is_rerouted_when_remote_phone_or_link_fails() {
    with_asterisk(async || {
        let centre = PhoneFixture::with_three_nodes("line-cut", TWO_SITES);
        // Asterisk detects a failed link by the RTP timeout.
        let soon =
            |site: Config| site.substitute("pjsip.conf", "rtp_timeout = 10 ", "rtp_timeout = 2 ");
        let kyiv = Config::new("kyiv", 1).queue("600", "support").phone("borys", "202");
        let kyiv = Asterisk::start(soon(kyiv.trunk_to_site("lviv", 2)));
        let lviv = Config::new("lviv", 2).phone("lena", "301").trunk_to_site("kyiv", 1);
        let lviv =
            Asterisk::start(soon(lviv.substitute("pjsip.conf", LENAS_PHONE, QUALIFIED_PHONE)));
        let _in_kyiv = centre.start_connector("kyiv", &kyiv);
        let mut in_lviv = centre.start_connector("lviv", &lviv);
        let (lena, borys, ann) = (lviv.phone("lena"), kyiv.phone("borys"), kyiv.caller("ann"));
        kyiv.wait_until_reachable("lviv");
        lena.call("*45").until_ended().await;
        centre.wait_until_ready("lena");
        let (call, lenas) = connect_call(&ann, &lena, "lena").await;
        lenas.until_hears("ann").await;
        borys.call("*45").until_ended().await;
        centre.wait_until_ready("borys");

        network::cut_link(kyiv.sip_address().ip(), lviv.sip_address().ip());
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        call.until_hears("borys").await;
        boryss.until_hears("ann").await;
        // Lena is not left on a call whose audio has stopped.
        lenas.until_ended().await;
        call.hang_up();
        boryss.until_ended().await;

        // A held call is silent anyway, so Asterisk detects the failure by qualifying phones and
        // trunks.
        network::heal();
        kyiv.wait_until_reachable("lviv");
        for (is_cut, is_unheard) in [(false, false), (false, true), (true, false)] {
            borys.call("*461").until_ended().await;
            lena.call("*45").until_ended().await;
            let (call, lenas) = connect_call(&ann, &lena, "lena").await;
            lenas.hold().await;
            call.until_hears("music").await;
            borys.call("*45").until_ended().await;
            if is_unheard {
                in_lviv.kill();
            }
            match is_cut {
                true => network::cut_link(kyiv.sip_address().ip(), lviv.sip_address().ip()),
                false => lena.switch_off(),
            }
            if is_unheard {
                // Asterisk reports only changes, and no connector is running to receive this one.
                lviv.wait_until_unreachable("lena");
                in_lviv.start();
            }
            let boryss = borys.next_incoming_call().await;
            boryss.answer();
            call.until_hears("borys").await;
            call.hang_up();
            boryss.until_ended().await;
            if !is_cut {
                lena.switch_on();
                lviv.wait_until_reachable("lena");
            }
        }
    });
}
