//! Preview campaigns with a desktop agent.

use phone_lab::{Asterisk, with_asterisk};
use proto::api::v1::desktop_event::Stage;
use proto::stored::v1::work_command::{CallBackAt, Command, Decline};
use proto::stored::v1::{DialMode, RowResult};

use super::{Supervisor, answer_next, now_ms, row_of, rows};
use crate::phones::agents::desktop::TestDesktop;
use crate::phones::fixture::{PhoneFixture, poll_until};
use crate::phones::kyiv_config;

#[test]
fn accepted_previews_are_dialled_once_with_the_campaign_caller_id() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("campaign-preview");
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let (customers, anna) = (kyiv.caller("ann"), kyiv.phone("anna"));
        let mut desktop = TestDesktop::log_in(&centre, "anna").await;
        let supervisor = Supervisor::of(&centre);
        supervisor.start_campaign(DialMode::Preview, rows(4)).await;

        desktop.accept().await;
        desktop.wait_for_item(Stage::Accepted).await;
        let unanswered = customers.next_incoming_call().await;
        unanswered.until_ended().await;
        assert!(unanswered.started_at().elapsed().as_secs() >= 20, "the ring time");

        let (contact, token) = desktop.wait_for_item(Stage::Offered).await;
        desktop.send_work(Command::Decline(Decline { contact: contact.clone(), token })).await;
        desktop.wait_until_gone(&contact).await;

        desktop.accept().await;
        let call = answer_next(&customers, "anna").await;
        assert_eq!(row_of(&call), 2);
        let (contact, token) = desktop.wait_for_item(Stage::Connected).await;
        let (callback, at_ms) = ("promised".to_owned(), now_ms() + 5_000);
        let promise = CallBackAt { contact, token, callback, at_ms, number: None };
        desktop.send_work(Command::CallBackAt(promise)).await;
        call.hang_up();

        // The last row is offered before or after the promised callback.
        for _ in 0..2 {
            if desktop.accept().await.0 == "promised" {
                let call = answer_next(&customers, "anna").await;
                assert_eq!(row_of(&call), 2);
                desktop.wait_until_connected("promised").await;
                call.hang_up();
                continue;
            }
            desktop.wait_for_item(Stage::Accepted).await;
            // The restarted connector finds only the agent's leg.
            let call = customers.next_incoming_call().await;
            let agent_leg = anna.last_call();
            connector.kill();
            call.refuse(486);
            poll_until("the line has ended", || {
                !kyiv.run_cli("core show channels concise").contains("PJSIP/trunk")
            });
            connector.start();
            agent_leg.until_ended().await;
        }
        supervisor.wait_until(|report| report.remaining == 1).await;
        let results = supervisor.results().await;
        assert_eq!(
            [results[0], results[2], results[3]],
            [RowResult::NoAnswer, RowResult::Reached, RowResult::Failed]
        );
        assert_eq!((results[1], customers.incoming_count()), (RowResult::Skipped, 4));
    });
}
