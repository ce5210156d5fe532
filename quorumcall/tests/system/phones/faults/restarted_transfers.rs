//! Connector restarts during a phone transfer or just after a hold.

use phone_lab::{Asterisk, Call, Phone, with_asterisk};

use crate::phones::fixture::{Connector, PhoneFixture, poll_until};
use crate::phones::{connect_call, kyiv_config};

/// A test fixture with a call between the customer Ann and the agent Anna. Vira serves the same
/// queue as Anna, and Borys a different one.
struct TransferFixture {
    centre: PhoneFixture,
    connector: Connector,
    anna: Phone,
    borys: Phone,
    vira: Phone,
    ann_leg: Call,
    anna_leg: Call,
    _ann: Phone,
    kyiv: Asterisk,
}

impl TransferFixture {
    async fn start_call(name: &str) -> Self {
        let centre = PhoneFixture::bootstrap_centre(name);
        let kyiv = Asterisk::start(kyiv_config());
        let connector = centre.start_connector("kyiv", &kyiv);
        let (anna, borys, vira) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.phone("vira"));
        let ann = kyiv.caller("ann");
        anna.call("*45").until_ended().await;
        centre.wait_until_ready("anna");
        let (ann_leg, anna_leg) = connect_call(&ann, &anna, "anna").await;
        for phone in [&borys, &vira] {
            phone.call("*45").until_ended().await;
        }
        centre.wait_until_ready("borys");
        centre.wait_until_ready("vira");
        Self { centre, connector, anna, borys, vira, ann_leg, anna_leg, _ann: ann, kyiv }
    }

    /// Makes Anna consult Borys and complete an attended transfer, and kills the connector during
    /// the half second that Asterisk needs to join the two channels.
    async fn transfer_while_connector_dies(&mut self) {
        self.anna_leg.hold().await;
        self.ann_leg.until_hears("music").await;
        let consult_leg = self.anna.call("202");
        let consulted_leg = self.borys.next_incoming_call().await;
        consulted_leg.answer();
        consult_leg.until_hears("borys").await;
        assert_eq!(consult_leg.attended_transfer(&self.anna_leg).await, 202);
        poll_until("Asterisk joins the two lines", || {
            consulted_leg.has_ended()
                || self.kyiv.run_cli("core show channels concise").contains("_attended@transfer")
        });
        self.connector.kill();
    }

    async fn wait_for_transfer(&self) {
        let boryss = self.borys.next_incoming_call().await;
        boryss.answer();
        self.ann_leg.until_hears("borys").await;
        assert_eq!(self.vira.incoming_count(), 0);
    }
}

#[test]
fn attended_transfer_completes_after_failing_without_connector() {
    with_asterisk(async || {
        let mut fixture = TransferFixture::start_call("joined-unheard").await;
        fixture.transfer_while_connector_dies().await;
        fixture.anna_leg.until_ended().await;
        fixture.connector.start();
        fixture.wait_for_transfer().await;
    });
}

#[test]
fn attended_transfer_completes_across_connector_restart() {
    with_asterisk(async || {
        let mut fixture = TransferFixture::start_call("joined-between").await;
        fixture.transfer_while_connector_dies().await;
        fixture.connector.start();
        fixture.wait_for_transfer().await;
    });
}

#[test]
fn ended_call_is_not_transferred_to_stale_consult_target() {
    with_asterisk(async || {
        let mut fixture = TransferFixture::start_call("asked-before").await;
        fixture.anna_leg.hold().await;
        fixture.ann_leg.until_hears("music").await;
        let consult_leg = fixture.anna.call("202");
        let consulted_leg = fixture.borys.next_incoming_call().await;
        consulted_leg.answer();
        consult_leg.until_hears("borys").await;
        // The consultation ends while the connector is down, and the call ends during the next
        // restart.
        fixture.connector.kill();
        consulted_leg.hang_up();
        consult_leg.until_ended().await;
        fixture.connector.start();
        fixture.anna_leg.resume().await;
        fixture.ann_leg.until_hears("anna").await;
        let contact = fixture.centre.wait_for_only_contact();
        fixture.centre.wait_for_stage(&contact, "connected");
        fixture.connector.kill();
        fixture.anna_leg.hang_up();
        fixture.ann_leg.until_silent().await;
        fixture.connector.start();
        fixture.ann_leg.until_ended().await;
        assert_eq!(fixture.borys.incoming_count(), 1);
    });
}

#[test]
fn call_ending_after_hold_closes_despite_connector_restart() {
    with_asterisk(async || {
        let mut fixture = TransferFixture::start_call("over-after-hold").await;
        let contact = fixture.centre.wait_for_only_contact();
        fixture.anna_leg.hold().await;
        fixture.centre.wait_for_stage(&contact, "held");
        fixture.anna_leg.resume().await;
        fixture.centre.wait_for_stage(&contact, "connected");
        fixture.connector.kill();
        fixture.anna_leg.hang_up();
        fixture.ann_leg.until_silent().await;
        fixture.connector.start();
        fixture.ann_leg.until_ended().await;
        assert_eq!(fixture.centre.wait_until_closed(&contact), ("handled".into(), "anna".into()));
        assert_eq!(fixture.vira.incoming_count(), 0);
    });
}
