//! Consultations with, and transfers to, external parties.

use phone_lab::{Asterisk, with_asterisk};
use proto::api::v1::desktop_event::Stage;
use proto::stored::v1 as stored;
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::work_command::{self as work, Command};

use crate::phones::agents::desktop::TestDesktop;
use crate::phones::fixture::PhoneFixture;
use crate::phones::kyiv_config;

/// Returns an external number as a transfer target.
pub fn external_target() -> Option<stored::TransferTarget> {
    Some(stored::TransferTarget { target: Some(Target::Number("0447654321".to_owned())) })
}

#[test]
fn external_consultation_ends_in_transfer_or_conference() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_centre("asks-outside");
        let kyiv = Asterisk::start(kyiv_config());
        let mut connector = centre.start_connector("kyiv", &kyiv);
        // External numbers route to the first external phone.
        let (bank_phone, ann, anna) = (kyiv.caller("bank"), kyiv.caller("ann"), kyiv.phone("anna"));
        let mut at_anna = TestDesktop::log_in(&centre, "anna").await;

        for (consult, in_conference) in [("first", false), ("second", true)] {
            let call = ann.call("600");
            let (contact, token) = at_anna.accept().await;
            let annas = anna.next_incoming_call().await;
            annas.answer();
            call.until_hears("anna").await;
            at_anna.wait_for_item(Stage::Connected).await;

            let (consult_id, to) = (consult.to_owned(), external_target());
            let consult_command =
                work::Consult { contact: contact.clone(), token, consult: consult_id.clone(), to };
            at_anna.send_work(Command::Consult(consult_command)).await;
            let banks = bank_phone.next_incoming_call().await;
            banks.answer();
            annas.until_hears("bank").await;
            call.until_hears("music").await;
            at_anna.wait_until_connected(consult).await;

            if in_conference {
                let contact = contact.clone();
                let conference = work::Conference { contact, token, consult: consult_id };
                at_anna.send_work(Command::Conference(conference)).await;
                call.until_hears("anna+bank").await;
                annas.until_hears("ann+bank").await;
                annas.hang_up();
            } else {
                let transfer =
                    work::Transfer { contact: contact.clone(), token, to: external_target() };
                at_anna.send_work(Command::Transfer(transfer)).await;
            }
            call.until_hears("bank").await;
            banks.until_hears("ann").await;
            annas.until_ended().await;
            assert_eq!(centre.wait_until_closed(&contact), ("passed-out".into(), "anna".into()));

            // The call continues without a connector, and the restarted connector clears both legs.
            connector.kill();
            connector.start();
            call.until_hears("bank").await;
            call.hang_up();
            banks.until_ended().await;
        }
        assert_eq!(bank_phone.incoming_count(), 2);
    });
}
