//! Replies to chat visitors who have left.

use serde_json::json;

use super::MailCentre;
use crate::browser::messaging::chat::clients::{
    Agent, Visitor, items, texts, wait_for, wait_for_offer,
};
use crate::browser::messaging::chat::fixture::{agent, apply, queues, start_gateways};

/// Checks that a reply is e-mailed as soon as its visitor has closed the site, and quotes nothing.
/// A gateway must be running the mailbox `support`.
pub(super) fn check_chat_reply_is_mailed(centre: &MailCentre) {
    let world = &centre.fixture.world;
    apply(world, &[queues("10m"), agent("Olha", "shop")]);
    let [server] = start_gateways(world, ["kyiv"]);
    let (olha, mut session) = Agent::start(world, &server, "olha");
    let visitor = Visitor::new(&server, 1);
    visitor.submit("messages", json!({ "text": "Visit my shop", "email": "taras@customer.test" }));
    let offer = wait_for_offer(&mut session);
    olha.accept(&offer);
    wait_for(&mut visitor.events(), |event| event["status"]["stage"] == "connected");

    let state = wait_for(&mut session, |state| {
        items(&state["conversations"]).iter().any(|it| it["is_reply_mailed"] == true)
    });
    assert_eq!(state["conversations"][0]["customer_left"], false, "presence has yet to expire");
    olha.reply(&offer, "It ships today.");
    let mail = centre.servers.wait_for_mail("taras", "It ships today.");
    assert_eq!(mail.subject(), Some(&*server.origin.replace("http://", "Re: ")));
    assert!(!mail.body_text(0).expect("a text").contains("Visit my shop"));
    wait_for(&mut visitor.events(), |event| texts(event).contains(&"It ships today."));
}
