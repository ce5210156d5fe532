//! A gateway whose site is temporarily in island mode.

use client::islands::Side;
use serde_json::{Value, json};
use tokio::sync::watch;

use super::node::{Node, key};
use super::{Gateway, PATIENCE};
use crate::http::nodes::Nodes;

#[tokio::test]
async fn users_follow_island_while_api_clients_stay_on_cluster() {
    let (node, identity) = Node::start().await;
    let address = identity.endpoints[0].clone();
    let (side, follows) = watch::channel(Side::Cluster);
    let nodes = Nodes::known(identity, PATIENCE, 3).following(follows);
    let gateway = Gateway::before(node, nodes).await;
    let mut page = gateway.ask("agent", "GET /seat/events", "").await;
    let (_, state) = page.event().await.expect("the state");
    assert_eq!(state["island"], Value::Null);

    side.send_replace(Side::Island { epoch: 7, site: "kyiv".to_owned(), address });
    let (_, state) = page.event().await.expect("the operation continues");
    assert_eq!(state["island"], "kyiv");
    let done = gateway.ask("agent", "POST /seat/acts", r#"{"do":"ready"}"#).await;
    assert_eq!((done.status, done.json().await), (200, json!({ "done": true })));
    gateway.ask("supervisor", "GET /v1/agents", "").await;
    gateway.ask("supervisor", "GET /v1/contacts/c-1/records", "").await;
    let program = format!("Authorization: Bearer {}\r\n", key("viewer"));
    gateway.send("GET /v1/queues", &program, "").await;
    let on_island = |method| gateway.node.was_asked(Some(7), method);
    assert!(on_island("Desktop/Session") && on_island("Reads/ListAgents"));
    for of_cluster in ["Reads/GetContact", "Reads/ListQueues"] {
        assert!(!on_island(of_cluster), "{of_cluster}");
        assert!(gateway.node.was_asked(None, of_cluster), "{of_cluster}");
    }

    side.send_replace(Side::Cluster);
    let (_, state) = page.event().await.expect("the operation continues");
    assert_eq!((&state["island"], gateway.node.opened()), (&Value::Null, 3));
}
