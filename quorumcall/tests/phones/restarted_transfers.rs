//! Connector restarts during a phone transfer or just after a hold.

use phone_lab::{Asterisk, Call, Phone, with_asterisk};

use crate::centre::{Centre, Connector, until};
use crate::{kyiv, talk};

/// Fixture: a call between Ann and Anna. Vira serves the same queue, and Borys a different one.
struct Story {
    centre: Centre,
    connector: Connector,
    anna: Phone,
    borys: Phone,
    vira: Phone,
    anns: Call,
    annas: Call,
    _ann: Phone,
    kyiv: Asterisk,
}

impl Story {
    async fn begin(name: &str) -> Self {
        let centre = Centre::found(name);
        let kyiv = Asterisk::start(kyiv());
        let connector = centre.connect("kyiv", &kyiv);
        let (anna, borys, vira) = (kyiv.phone("anna"), kyiv.phone("borys"), kyiv.phone("vira"));
        let ann = kyiv.caller("ann");
        anna.call("*45").until_over().await;
        centre.until_ready("anna");
        let (anns, annas) = talk(&ann, &anna, "anna").await;
        for phone in [&borys, &vira] {
            phone.call("*45").until_over().await;
        }
        centre.until_ready("borys");
        centre.until_ready("vira");
        Self { centre, connector, anna, borys, vira, anns, annas, _ann: ann, kyiv }
    }

    /// Has Anna consult Borys and join her two channels, and kills the connector during the half
    /// second that Asterisk needs for the join.
    async fn join_unheard(&mut self) {
        self.annas.hold().await;
        self.anns.until_hears("music").await;
        let asks = self.anna.call("202");
        let asked = self.borys.next_incoming_call().await;
        asked.answer();
        asks.until_hears("borys").await;
        assert_eq!(asks.transfer_to(&self.annas).await, 202);
        until("Asterisk joins the two lines", || {
            asked.is_over()
                || self.kyiv.cli("core show channels concise").contains("_attended@transfer")
        });
        self.connector.kill();
    }

    async fn until_borys_has_her(&self) {
        let boryss = self.borys.next_incoming_call().await;
        boryss.answer();
        self.anns.until_hears("borys").await;
        assert_eq!(self.vira.called(), 0);
    }
}

#[test]
fn attended_transfer_completes_after_failing_without_connector() {
    with_asterisk(async || {
        let mut story = Story::begin("joined-unheard").await;
        story.join_unheard().await;
        story.annas.until_over().await;
        story.connector.start();
        story.until_borys_has_her().await;
    });
}

#[test]
fn attended_transfer_completes_across_connector_restart() {
    with_asterisk(async || {
        let mut story = Story::begin("joined-between").await;
        story.join_unheard().await;
        story.connector.start();
        story.until_borys_has_her().await;
    });
}

#[test]
fn ended_call_is_not_transferred_to_stale_consult_target() {
    with_asterisk(async || {
        let mut story = Story::begin("asked-before").await;
        story.annas.hold().await;
        story.anns.until_hears("music").await;
        let asks = story.anna.call("202");
        let asked = story.borys.next_incoming_call().await;
        asked.answer();
        asks.until_hears("borys").await;
        // The consultation ends while the connector is down, and the call ends during the next
        // restart.
        story.connector.kill();
        asked.hang_up();
        asks.until_over().await;
        story.connector.start();
        story.annas.resume().await;
        story.anns.until_hears("anna").await;
        let contact = story.centre.contact();
        story.centre.until_stage(&contact, "connected");
        story.connector.kill();
        story.annas.hang_up();
        story.anns.until_silent().await;
        story.connector.start();
        story.anns.until_over().await;
        assert_eq!(story.borys.called(), 1);
    });
}

#[test]
fn call_ending_after_hold_closes_despite_connector_restart() {
    with_asterisk(async || {
        let mut story = Story::begin("over-after-hold").await;
        let contact = story.centre.contact();
        story.annas.hold().await;
        story.centre.until_stage(&contact, "held");
        story.annas.resume().await;
        story.centre.until_stage(&contact, "connected");
        story.connector.kill();
        story.annas.hang_up();
        story.anns.until_silent().await;
        story.connector.start();
        story.anns.until_over().await;
        assert_eq!(story.centre.until_closed(&contact), ("handled".into(), "anna".into()));
        assert_eq!(story.vira.called(), 0);
    });
}
