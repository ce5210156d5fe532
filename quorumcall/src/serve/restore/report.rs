//! The first start of a restored site: its address check, and the remaining steps.

use std::net::TcpListener;

use cli::Failure;
use i18n::tr;
use proto::api::v1::ListHeldRequest;

use super::install::{MissingSite, RestoreStage};
use crate::serve::directory::SiteDirectory;
use crate::serve::setup::connect_as_admin;
use crate::serve::{ServeArgs, failure};

/// Rejects a restored advertised address that does not lead to this machine. `--address` skips the
/// check, which an address behind NAT cannot pass.
pub fn check_advertised_address(dir: &SiteDirectory, args: &ServeArgs) -> Result<(), Failure> {
    let restored = dir.settings.address.as_ref().filter(|_| dir.restore.is_some());
    let Some(address) = restored.filter(|_| args.address.is_none()) else { return Ok(()) };
    let host = address.rsplit_once(':').map_or(address.as_str(), |(host, _)| host);
    match TcpListener::bind(format!("{host}:0")) {
        Ok(_) => Ok(()),
        Err(_) => Err(failure(
            tr!("serve-restore-address-elsewhere", address),
            tr!("serve-restore-address-remedy", address),
        )),
    }
}

/// Returns the lines that name the held work and add the other sites, once after a restore.
/// `command` starts a command line for this site.
pub async fn next_steps(dir: &mut SiteDirectory, command: &str) -> Result<Vec<String>, Failure> {
    let Some(mut record) = dir.restore.take() else { return Ok(Vec::new()) };
    let client = connect_as_admin(dir).await?;
    let held = client.ask(ListHeldRequest { linearizable: true }).await?;
    let mut lines = Vec::new();
    // Below feature level 6, nothing can be held, and the restore has warned of that.
    if held.restored_ms.is_some() {
        lines.push(match held.callbacks + held.replies {
            0 => tr!("serve-restore-nothing-held").to_owned(),
            _ => tr!(
                "serve-restore-held",
                callbacks = held.callbacks,
                replies = held.replies,
                command
            ),
        });
    }
    lines.push(tr!("serve-restore-campaigns").to_owned());
    if !record.missing_sites.is_empty() {
        lines.push(tr!("serve-restore-add-sites").to_owned());
    }
    for MissingSite { id, is_witness } in &record.missing_sites {
        let role = if *is_witness { " --witness" } else { "" };
        lines.push(format!("  {command} site replace {id}{role}"));
    }
    record.advance(dir.path(), RestoreStage::Served)?;
    Ok(lines)
}
