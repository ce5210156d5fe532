//! Stores the site's options in the cluster, so that every backup can rebuild the site.

use std::time::Duration;

use cli::{Failure, unusable_identity};
use client::{Client, ClientError, Identity};
use i18n::tr;
use node::bootstrap::{CONFIG_FILE, IDENTITY_FILE};
use node::config::NodeConfig;
use node::program::say;
use proto::api::v1::{BackupSecret, SetSiteOptionsRequest};
use tokio::time::sleep;

use super::NODE_WAIT;
use super::directory::{SiteDirectory, file_failure, read};
use super::settings::{SetupStage, SiteSettings};

/// Shorter than the delay of the first backup after an upgrade is finalised.
const RETRY_INTERVAL: Duration = Duration::from_secs(20);

/// Returns a task that stores the current options. It waits for a quorum and for feature level 7.
///
/// `gateway` supplies the other nodes' addresses, since the local node may lack the CA key, which
/// encrypts `gateway.toml`.
pub fn store<'a>(dir: &SiteDirectory, gateway: &'a Identity) -> impl Future<Output = ()> + use<'a> {
    let request = build_request(dir);
    let (file, local) = (dir.node_dir().join(IDENTITY_FILE), dir.settings.node_address().clone());
    let send = async move {
        let request = request?;
        loop {
            // The node may renew its certificate in the meantime.
            let node = Identity::load(&file).map_err(|error| unusable_identity(&file, &error))?;
            let mut addresses = vec![local.clone()];
            addresses.extend(gateway.nodes().into_iter().filter(|address| *address != local));
            match Client::new(&node, &addresses, NODE_WAIT)?.set_site_options(request.clone()).await
            {
                Ok(_) => return Ok(()),
                Err(error) if is_temporary(&error) => sleep(RETRY_INTERVAL).await,
                Err(error) => return Err(Failure::from(error)),
            }
        }
    };
    async {
        match send.await {
            Ok(()) => tracing::info!("stored the site's options in the cluster"),
            Err(Failure { why, .. }) => say(&tr!("serve-options-not-stored", why)),
        }
    }
}

fn is_temporary(error: &ClientError) -> bool {
    match error {
        ClientError::Refused { code, .. } => code == "needs-upgrade",
        // Nodes do not admit a member that they have not learnt of yet.
        ClientError::NotPermitted { .. } => true,
        ClientError::Unavailable { .. }
        | ClientError::NotYet { .. }
        | ClientError::Unknown { .. } => true,
        _ => false,
    }
}

fn build_request(dir: &SiteDirectory) -> Result<SetSiteOptionsRequest, Failure> {
    let file = dir.node_dir().join(CONFIG_FILE);
    let config = NodeConfig::load(&file).map_err(|error| file_failure(&file, error))?;
    // The stage describes the directory, and would make every first start look like a change.
    let settings = SiteSettings { stage: SetupStage::Complete, ..dir.settings.clone() };
    Ok(SetSiteOptionsRequest {
        site: settings.site.clone(),
        profile: config.timing.profile().map(|profile| profile.keyword().to_owned()),
        serve_toml: toml::to_string(&settings).map_err(|error| file_failure(dir.path(), error))?,
        gateway_toml: read(&dir.gateway_config())?.map(|value| BackupSecret { value }),
    })
}
