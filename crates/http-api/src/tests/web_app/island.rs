//! A gateway whose site is temporarily in island mode.

use client::islands::Side;
use serde_json::{Value, json};
use tokio::sync::watch;

use super::{Gateway, TEST_TIMEOUT};
use crate::cluster::nodes::Nodes;
use crate::mock_node::{MockNode, key};

#[tokio::test]
async fn users_follow_island_while_api_clients_stay_on_cluster() {
    let (node, identity) = MockNode::start().await;
    let address = identity.endpoints[0].clone();
    let (side, follows) = watch::channel(Side::Cluster);
    let nodes = Nodes::without_discovery(identity, TEST_TIMEOUT, 3).with_side(follows);
    let gateway = Gateway::with_node(node, nodes).await;
    let mut page = gateway.request_as("agent", "GET /seat/events", "").await;
    let (_, state) = page.next_event().await.expect("the state");
    assert_eq!(state["island"], Value::Null);

    side.send_replace(Side::Island { epoch: 7, site: "kyiv".to_owned(), address });
    let (_, state) = page.next_event().await.expect("the operation continues");
    assert_eq!(state["island"], "kyiv");
    let done = gateway.request_as("agent", "POST /seat/acts", r#"{"do":"ready"}"#).await;
    assert_eq!((done.status, done.json().await), (200, json!({ "done": true })));
    gateway.request_as("supervisor", "GET /v1/agents", "").await;
    gateway.request_as("supervisor", "GET /v1/contacts/c-1/records", "").await;
    let program = format!("Authorization: Bearer {}\r\n", key("viewer"));
    gateway.send("GET /v1/queues", &program, "").await;
    let on_island = |method| gateway.node.was_called(Some(7), method);
    assert!(on_island("Desktop/Session") && on_island("Reads/ListAgents"));
    for of_cluster in ["Reads/GetContact", "Reads/ListQueues"] {
        assert!(!on_island(of_cluster), "{of_cluster}");
        assert!(gateway.node.was_called(None, of_cluster), "{of_cluster}");
    }

    side.send_replace(Side::Cluster);
    let (_, state) = page.next_event().await.expect("the operation continues");
    assert_eq!((&state["island"], gateway.node.opened_stream_count()), (&Value::Null, 3));
}
