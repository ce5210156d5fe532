//! Failed replies in a cluster whose upgrade from feature level 5 has not been finalised.

use std::fs;
use std::net::TcpListener;

use acd::features::conversations::{ConversationCommand, MessageContent};
use acd::text::Label;
use client::{Desktop, Endpoint};
use tokio::time::timeout;

use super::cluster::{ReleasedCluster, current_binary, wait_for};
use super::environment::{AFTER_LEVEL_5, run_at};
use super::level_5::FIXTURE;
use crate::http::Gateway;
use crate::messaging::reads::{accept, receive};
use crate::sites::TEST_TIMEOUT;
use crate::world::{json, reserve_address};

const QUEUE_AND_AGENT: &str = r#"
[[queue]]
id = "returns"
name = "Returns"
channels = ["email"]

[[agent]]
id = "iryna"
name = "Iryna"
home_site = "kyiv"
queues = { returns = 1 }
"#;

#[test]
fn gateway_returns_failed_reply_before_finalisation() {
    run_at(AFTER_LEVEL_5, || {
        let cluster = ReleasedCluster::start(current_binary(), FIXTURE);
        let dir = &cluster.dir;
        let centre = cluster.run_ok("config export") + QUEUE_AND_AGENT;
        fs::write(dir.join("returns.toml"), centre).expect("writable");
        cluster.run_ok("apply -f returns.toml --yes --reason test");
        // The gateway would otherwise deliver events to the fixture's webhook address.
        cluster.run_ok("webhook remove crm --yes --reason test");
        cluster.catch_up();
        let contact = cluster
            .with_client("web", 1, async |web| receive(&web, "returns", "olena", "Where?").await);
        cluster.with_client("iryna", 1, async |agent| {
            let endpoints = agent.nodes().map(|(name, channel)| Endpoint {
                site: "kyiv".into(),
                address: name.into(),
                channel: channel.clone(),
            });
            let mut desktop = Desktop::new("iryna", endpoints.collect(), TEST_TIMEOUT);
            let token = timeout(TEST_TIMEOUT, accept(&mut desktop)).await.expect("an offer");
            let (id, content) = (Label::new("1").unwrap(), MessageContent::plain("Odesa").unwrap());
            let send = ConversationCommand::Send { contact, token, id, content, read: None };
            agent.submit_conversation(None, &send).await.expect("the reply is accepted");
        });

        // The mail has no reply address, so the delivery fails without a mail server.
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let server = listener.local_addr().expect("bound");
        let mailbox = format!(
            "[[mailbox]]\nname = 'returns'\nqueue = 'returns'\naddress = 'returns@shop.test'\n\
             imap = 'imaps://{server}'\nsmtp = 'smtps://{server}'\npassword_file = 'password'\n"
        );
        fs::write(dir.join("password"), "unused").expect("writable");
        fs::copy(cluster.issue_identity("web"), dir.join("gateway.identity")).expect("writable");
        let _gateway =
            Gateway::start_binary(current_binary(), dir, "kyiv", &reserve_address(), &mailbox);
        let found = wait_for(TEST_TIMEOUT, || {
            let found = cluster.run_ok("message search Odesa delivered -o json");
            if found.contains("This reply was not delivered") { Ok(found) } else { Err(found) }
        });
        assert_eq!(json(&found)["messages"][0]["author"], "customer", "{found}");
    });
}
