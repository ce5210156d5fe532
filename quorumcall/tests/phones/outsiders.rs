//! Consultations with, and transfers to, external parties.

use phone_lab::{Asterisk, with_asterisk};
use proto::api::v1::desktop_event::Stage;
use proto::stored::v1 as stored;
use proto::stored::v1::transfer_target::Target;
use proto::stored::v1::work_command::{self as work, Command};

use crate::centre::Centre;
use crate::desk::Desk;
use crate::kyiv;

/// Returns an external number as a transfer target.
pub fn bank() -> Option<stored::TransferTarget> {
    Some(stored::TransferTarget { target: Some(Target::Number("0447654321".to_owned())) })
}

#[test]
fn external_consultation_ends_in_transfer_or_conference() {
    with_asterisk(async || {
        let centre = Centre::found("asks-outside");
        let kyiv = Asterisk::start(kyiv());
        let mut connector = centre.connect("kyiv", &kyiv);
        // External numbers route to the first external phone.
        let (bank_phone, ann, anna) = (kyiv.caller("bank"), kyiv.caller("ann"), kyiv.phone("anna"));
        let mut at_anna = Desk::open(&centre, "anna").await;

        for (consult, in_conference) in [("first", false), ("second", true)] {
            let call = ann.call("600");
            let (contact, token) = at_anna.accept().await;
            let annas = anna.next_incoming_call().await;
            annas.answer();
            call.until_hears("anna").await;
            at_anna.until(Stage::Connected).await;

            let (asked, to) = (consult.to_owned(), bank());
            let ask = work::Consult { contact: contact.clone(), token, consult: asked.clone(), to };
            at_anna.work(Command::Consult(ask)).await;
            let banks = bank_phone.next_incoming_call().await;
            banks.answer();
            annas.until_hears("bank").await;
            call.until_hears("music").await;
            at_anna.until_talks_with(consult).await;

            if in_conference {
                let contact = contact.clone();
                let conference = work::Conference { contact, token, consult: asked };
                at_anna.work(Command::Conference(conference)).await;
                call.until_hears("anna+bank").await;
                annas.until_hears("ann+bank").await;
                annas.hang_up();
            } else {
                let transfer = work::Transfer { contact: contact.clone(), token, to: bank() };
                at_anna.work(Command::Transfer(transfer)).await;
            }
            call.until_hears("bank").await;
            banks.until_hears("ann").await;
            annas.until_over().await;
            assert_eq!(centre.until_closed(&contact), ("passed-out".into(), "anna".into()));

            // The call continues without a connector, and the restarted connector clears both legs.
            connector.kill();
            connector.start();
            call.until_hears("bank").await;
            call.hang_up();
            banks.until_over().await;
        }
        assert_eq!(bank_phone.called(), 2);
    });
}
