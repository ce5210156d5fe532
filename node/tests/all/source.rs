//! Connections to peers use the `source` address.

use std::net::IpAddr;

use node::seams::{Connector, TcpConnectorFrom};
use tokio::net::TcpListener;
use tokio::time::timeout;

use crate::common::PATIENCE;

#[cfg(target_os = "linux")] // Other systems have only one loopback address by default.
#[tokio::test]
async fn connection_uses_source_address() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let source: IpAddr = "127.0.0.77".parse().unwrap();
    let dialled = TcpConnectorFrom { source }.connect(&address);
    let (dialled, accepted) = tokio::join!(timeout(PATIENCE, dialled), listener.accept());
    dialled.unwrap().unwrap();
    assert_eq!(accepted.unwrap().1.ip(), source);
}

#[tokio::test]
async fn foreign_or_wrong_family_source_is_rejected_with_reason() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let to = listener.local_addr().unwrap().to_string();
    let words = async |source: &str| {
        let dial = TcpConnectorFrom { source: source.parse().unwrap() }.connect(&to);
        match timeout(PATIENCE, dial).await.expect("no timeout") {
            Ok(_) => panic!("connected from {source}"),
            Err(error) => error.to_string(),
        }
    };
    // No machine has this address (RFC 5737).
    let said = words("192.0.2.1").await;
    assert!(said.starts_with("failed to bind source address 192.0.2.1: "), "{said}");
    let said = words("::1").await;
    assert_eq!(said, format!("{to} has no address in the same family as ::1"));
}
