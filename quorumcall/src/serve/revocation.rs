//! Revokes the gateway certificates of a site's previous machine. Its node's certificate ends with
//! the node's removal.

use std::fs;
use std::path::PathBuf;

use acd::command::{Command, IdentityCommand};
use cli::Failure;
use client::Identity;
use i18n::tr;
use node::program::say;
use proto::api::v1::{GetClusterRequest, ListIdentitiesRequest};

use super::directory::{self, SiteDirectory, file_failure};
use super::setup::{AUDIT_REASON, connect_as_admin};

/// An empty file, which exists until the revocation has succeeded.
fn marker(dir: &SiteDirectory) -> PathBuf {
    dir.path().join("revocation.pending")
}

/// Records that this machine has taken another one's place.
pub fn schedule(dir: &SiteDirectory) -> Result<(), Failure> {
    directory::write(&marker(dir), "")
}

/// Performs a scheduled revocation, which spares the `gateway`'s own certificate. The next start
/// retries a failed one.
pub async fn complete(dir: &SiteDirectory, gateway: &Identity) {
    if marker(dir).exists()
        && let Err(Failure { why, .. }) = revoke_others(dir, gateway).await
    {
        say(&tr!("serve-revocation-failed", principal = gateway.principal, why));
    }
}

async fn revoke_others(dir: &SiteDirectory, gateway: &Identity) -> Result<(), Failure> {
    let client = connect_as_admin(dir).await?;
    let cluster = client.ask(GetClusterRequest { linearizable: true }).await?.cluster;
    let nodes = cluster.into_iter().flat_map(|cluster| cluster.nodes);
    if nodes.filter(|node| node.site == dir.settings.site && !node.leaving).count() > 1 {
        // The site's other machines have the same principal.
        say(&tr!("serve-revocation-shared", principal = gateway.principal));
    } else if let Some(own) = gateway.serial {
        let principal = Some(gateway.principal.to_string());
        let query = ListIdentitiesRequest { linearizable: true, principal, ..Default::default() };
        let rows = client.identities(query).await?.identities;
        let serials = rows
            .iter()
            .flat_map(|row| &row.certificates)
            .flat_map(|it| <[u8; 16]>::try_from(&it.serial[..]));
        for serial in serials.map(u128::from_be_bytes).filter(|serial| *serial != own) {
            let (principal, serial) = (gateway.principal.clone(), Some(serial));
            let revoke = IdentityCommand::Revoke { principal, serial, expected: None };
            client.administer(&Command::Identity(revoke), AUDIT_REASON).await?;
        }
    }
    fs::remove_file(marker(dir)).map_err(|error| file_failure(&marker(dir), error))
}
