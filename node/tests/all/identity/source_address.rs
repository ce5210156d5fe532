//! Connections to peers use the `source` address.

use std::net::IpAddr;

use node::environment::{Connector, TcpConnectorFrom};
use tokio::net::TcpListener;
use tokio::time::timeout;

use crate::common::TEST_TIMEOUT;

#[cfg(target_os = "linux")] // Other systems have only one loopback address by default.
#[tokio::test]
async fn connection_uses_source_address() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let source: IpAddr = "127.0.0.77".parse().unwrap();
    let dialled = TcpConnectorFrom { source }.connect(&address);
    let (dialled, accepted) = tokio::join!(timeout(TEST_TIMEOUT, dialled), listener.accept());
    dialled.unwrap().unwrap();
    assert_eq!(accepted.unwrap().1.ip(), source);
}

#[tokio::test]
async fn foreign_or_wrong_family_source_is_rejected_with_reason() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let to = listener.local_addr().unwrap().to_string();
    let error_for = async |source: &str| {
        let dial = TcpConnectorFrom { source: source.parse().unwrap() }.connect(&to);
        match timeout(TEST_TIMEOUT, dial).await.expect("no timeout") {
            Ok(_) => panic!("connected from {source}"),
            Err(error) => error.to_string(),
        }
    };
    // No machine has this address (RFC 5737).
    let message = error_for("192.0.2.1").await;
    assert!(message.starts_with("failed to bind source address 192.0.2.1: "), "{message}");
    let message = error_for("::1").await;
    assert_eq!(message, format!("{to} has no address in the same family as ::1"));
}
