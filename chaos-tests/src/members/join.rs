//! Joins a node using the production code over the simulated network. The secrets generated before
//! the request are stored in real files, which survive simulated crashes.

use std::sync::Arc;
use std::time::Duration;

use node::bootstrap::IDENTITY_FILE;
use node::identity::{Credentials, Identity, NewKey};
use node::joining::{JOINED_FILE, JoinError, JoinedRecord, PendingJoin, Token, request_join};
use openraft_rt::AsyncRuntime;

use crate::cluster::{Cluster, NodeSetup, PORT};
use crate::sim::{Host, NodeRuntime, SimWallClock};

/// Time that a joining node's machine takes to reboot after a power loss.
const REBOOT_DELAY: Duration = Duration::from_millis(700);
/// PKCS #8 prefix of an Ed25519 key (RFC 8410, section 7). The 32 key bytes follow it.
const ED25519_PKCS8_PREFIX: [u8; 16] =
    [0x30, 0x2e, 2, 1, 0, 0x30, 5, 6, 3, 0x2b, 0x65, 0x70, 4, 0x22, 4, 0x20];

/// Derives an Ed25519 key from a seeded random number. The key's hash enters the log, so a truly
/// random key would make the history non-deterministic.
fn derive_key(random: u128) -> NewKey {
    let bytes = [&ED25519_PKCS8_PREFIX[..], &random.to_be_bytes(), &random.to_le_bytes()].concat();
    NewKey::parse(&bytes).expect("any 32 bytes are a valid key")
}

/// Joins the cluster as node `node_id`, retrying as needed, and returns the node's configuration.
///
/// # Panics
///
/// Panics if the cluster rejects the node or assigns a different ID.
pub(super) async fn join(
    cluster: &Arc<Cluster>,
    token: Token,
    node_id: u64,
    key_seed: u128,
    incarnation: u128,
) -> NodeSetup {
    let (world, host) = (cluster.world().clone(), Host::Node(node_id));
    let dir = tempfile::tempdir().expect("a temporary directory");
    let data = dir.path().join("node");
    let (token, address) = (Arc::new(token), host.address(PORT));
    loop {
        let begun = PendingJoin::resume_or_start(&data, &token, incarnation, &address);
        let mut pending =
            begun.expect("a folder").expect("the directory has not been used to join");
        pending.key = derive_key(key_seed);
        let request = {
            let connector = Arc::new(cluster.network().connector(host));
            let clock = Arc::new(SimWallClock::new(&world, host));
            let (token, address) = (token.clone(), address.clone());
            let network = cluster.network().clone();
            world.spawn_on(host, async move {
                // Listen as the real binary does, since the cluster checks that the node is
                // reachable.
                let listener = network.listen(host, PORT).expect("the port is not in use yet");
                let request =
                    request_join::<NodeRuntime>(connector, clock, &token, &pending, &address).await;
                drop(listener);
                (request, pending)
            })
        };
        let (joined, pending) = match request.await {
            Ok((Ok(joined), pending)) => (joined, pending),
            Ok((
                Err(error @ (JoinError::NoResponse { .. } | JoinError::Unreachable { .. })),
                _,
            )) => {
                world.record_event(format_args!("node {node_id} has no answer: {error}"));
                continue;
            }
            Ok((Err(error), _)) => panic!("node {node_id} failed to join: {error}"),
            // The machine lost power. Retry with the same secrets.
            Err(_) => {
                NodeRuntime::sleep(REBOOT_DELAY).await;
                continue;
            }
        };
        assert_eq!(joined.node.0, node_id, "no other node joins concurrently");
        let settled = pending.write_node_files(&joined, &address, &address);
        let config = settled.expect("the cluster's response is valid");
        pending.finish().expect("a folder");
        let identity = Identity::load(&data.join(IDENTITY_FILE)).expect("the file was written");
        let record = JoinedRecord::load(&data.join(JOINED_FILE)).expect("the file was written");
        let clock = Arc::new(SimWallClock::new(&world, host));
        return NodeSetup {
            config,
            credentials: Credentials::new(identity, clock).expect("the identity is valid"),
            bootstrap: None,
            seed_members: record.raft_members(),
        };
    }
}
