//! Withholds past contacts and their events until the node has caught up, since a node that was
//! offline may have missed customer erasures.

use std::time::Duration;

use i18n::error_text;
use openraft_rt::AsyncRuntime;
use tonic::Status;

use crate::errors;
use crate::node::{NORMAL_LAG_MAX, Node};

/// Maximum time that a read waits for the node to catch up. Clients fail over to another node after
/// one second.
const CATCH_UP_TIMEOUT: Duration = Duration::from_millis(800);
/// Delay between attempts to catch up while there is no leader.
const RETRY_DELAY: Duration = Duration::from_millis(50);

/// Ensures that this node knows of all erasures: it has caught up with the leader since it started
/// and is not lagging far behind.
///
/// No erasure can commit without a quorum, so a node that has caught up once keeps serving past
/// contacts during quorum loss. A node that started afterwards serves only the current state, since
/// the other nodes may have committed an erasure before they went down.
///
/// # Errors
///
/// Returns `Unavailable` if the node cannot catch up in time; another node may be able to answer.
pub(crate) async fn ensure_erasures_applied<RT: AsyncRuntime>(
    node: &Node<RT>,
) -> Result<(), Status> {
    if node.streams().is_admitting() && node.freshness().lag <= NORMAL_LAG_MAX {
        return Ok(());
    }
    let caught_up = async {
        while node.catch_up().await.is_err() {
            RT::sleep(RETRY_DELAY).await;
        }
    };
    RT::timeout(CATCH_UP_TIMEOUT, caught_up)
        .await
        .map_err(|_| errors::unavailable(error_text!("records-erasures-unconfirmed")))
}
