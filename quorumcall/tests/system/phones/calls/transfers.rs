//! Calls that change agent, by transfer or by failure.

use phone_lab::{Asterisk, Call, with_asterisk};

use crate::phones::fixture::{PhoneFixture, poll_until};
use crate::phones::kyiv_config;

#[test]
fn caller_follows_phone_transfers_and_survives_dead_phone() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("passing-on");
        // Asterisk detects a dead phone by the RTP timeout.
        let (usual, soon) = ("rtp_timeout = 30                ; ends", "rtp_timeout = 2 ; ends");
        let kyiv = kyiv_config().substitute("pjsip.conf", usual, soon);
        let kyiv = Asterisk::start(kyiv);
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys, vira) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.phone("vira"));
        let ann = kyiv.caller("ann");
        anna.call("*45").until_ended().await;

        // Vira is logged out. She calls a queue for Borys and transfers him to the agent who
        // answers.
        let call = borys.call("203");
        let viras = vira.next_incoming_call().await;
        viras.answer();
        call.until_hears("vira").await;
        viras.hold().await;
        let consult_leg = vira.call("600");
        let annas = anna.next_incoming_call().await;
        annas.answer();
        consult_leg.until_hears("anna").await;
        viras.attended_transfer(&consult_leg).await;
        viras.until_ended().await;
        call.until_hears("anna").await;
        annas.hold().await;
        call.until_hears("music").await;
        annas.resume().await;
        annas.until_hears("borys").await;
        annas.hang_up();
        call.until_ended().await;

        // This time she blind-transfers the answering agent to him.
        let consult_leg = vira.call("600");
        let annas = anna.next_incoming_call().await;
        annas.answer();
        consult_leg.until_hears("anna").await;
        assert_eq!(consult_leg.transfer("202").await, 202);
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        annas.until_hears("borys").await;
        boryss.until_hears("anna").await;
        consult_leg.until_ended().await;
        annas.hang_up();
        boryss.until_ended().await;

        borys.call("*45").until_ended().await;
        centre.wait_for_ready_count(2);
        let call = ann.call("600");
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;

        // Anna makes an attended transfer to Borys from her phone.
        annas.hold().await;
        call.until_hears("music").await;
        let consult_leg = anna.call("202");
        let consulted_leg = borys.next_incoming_call().await;
        consulted_leg.answer();
        consult_leg.until_hears("borys").await;
        annas.attended_transfer(&consult_leg).await;
        assert_eq!(annas.until_transferred().await, 200);
        consulted_leg.until_ended().await;
        annas.until_ended().await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        call.until_hears("borys").await;

        // Borys makes an attended transfer to a queue, where Anna answers.
        boryss.hold().await;
        call.until_hears("music").await;
        let consult_leg = borys.call("600");
        let consulted_leg = anna.next_incoming_call().await;
        consulted_leg.answer();
        consult_leg.until_hears("anna").await;
        boryss.attended_transfer(&consult_leg).await;
        assert_eq!(boryss.until_transferred().await, 200);
        consulted_leg.until_ended().await;
        boryss.until_ended().await;
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;

        // A phone that loses power sends no BYE.
        vira.call("*45").until_ended().await;
        centre.wait_until_ready("vira");
        anna.switch_off();
        let viras = vira.next_incoming_call().await;
        viras.answer();
        call.until_hears("vira").await;

        // Blind transfer to a colleague, by phone name.
        centre.wait_until_ready("borys");
        // The target does not exist, so the customer stays and she can retry.
        for slip in ["nobody", "299"] {
            viras.transfer(slip).await;
            assert!(viras.until_transferred().await >= 400, "{slip}");
            call.until_hears("vira").await;
        }
        viras.transfer("borys").await;
        assert_eq!(viras.until_transferred().await, 200);
        viras.until_ended().await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        call.until_hears("borys").await;

        // Some phones do not wait for the transfer result. The second target does not exist, so the
        // caller goes to the next agent, Vira again.
        centre.wait_until_ready("vira");
        let mut current_leg = boryss;
        for to in ["vira", "nobody"] {
            current_leg.transfer(to).await;
            current_leg.hang_up();
            current_leg = vira.next_incoming_call().await;
            current_leg.answer();
            call.until_hears("vira").await;
        }

        // She consults Borys and has Asterisk join her two channels. That takes half a second, and
        // fails if he hangs up meanwhile.
        centre.wait_until_ready("borys");
        current_leg.hold().await;
        call.until_hears("music").await;
        let consult_leg = vira.call("202");
        let consulted_leg = borys.next_incoming_call().await;
        consulted_leg.answer();
        consult_leg.until_hears("borys").await;
        assert_eq!(consult_leg.attended_transfer(&current_leg).await, 202);
        let until_joins = |consulted_leg: &Call| {
            poll_until("Asterisk joins the two lines", || {
                let lines = kyiv.run_cli("core show channels concise");
                consulted_leg.has_ended() || lines.contains("_attended@transfer")
            });
        };
        until_joins(&consulted_leg);
        consulted_leg.hang_up();
        current_leg.until_ended().await;
        let boryss = borys.next_incoming_call().await;
        boryss.answer();
        call.until_hears("borys").await;

        // Borys does the same with Anna, who is on a break. The connector restarts at that moment,
        // which also makes the join fail.
        anna.switch_on();
        anna.call("*461").until_ended().await;
        centre.wait_until_not_ready("anna", "lunch");
        centre.wait_until_ready("vira");
        boryss.hold().await;
        call.until_hears("music").await;
        let consult_leg = borys.call("201");
        let consulted_leg = anna.next_incoming_call().await;
        consulted_leg.answer();
        consult_leg.until_hears("anna").await;
        assert_eq!(consult_leg.attended_transfer(&boryss).await, 202);
        until_joins(&consulted_leg);
        connector.kill();
        boryss.until_ended().await;
        connector.start();
        let viras = vira.next_incoming_call().await;
        viras.answer();
        call.until_hears("vira").await;

        // A second connector takes over without affecting the call. The first logs an error and
        // exits.
        let mut second = centre.start_connector("kyiv", &kyiv);
        connector.wait_until_exited();
        connector.wait_for_any_log("E-GATEWAY-REPLACED");
        call.until_hears("vira").await;
        call.hang_up();
        viras.until_ended().await;
        second.kill();
    });
}
