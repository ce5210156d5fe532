//! Stores the site's options in the cluster, for a replacement machine and for a restore.

use std::time::Duration;

use cli::Failure;
use client::ClientError;
use i18n::tr;
use node::bootstrap::CONFIG_FILE;
use node::config::NodeConfig;
use node::program::say;
use proto::api::v1::{BackupSecret, SetSiteOptionsRequest};
use tokio::time::sleep;

use super::directory::{SiteDirectory, file_failure, read};
use super::settings::{SetupStage, SiteRole, SiteSettings};
use super::setup::NodeConnector;

/// Shorter than the delay of the first backup after an upgrade is finalised.
const RETRY_INTERVAL: Duration = Duration::from_secs(20);

/// Returns a task that stores the current options. It waits for a quorum and for feature level 7.
pub fn store(dir: &SiteDirectory) -> impl Future<Output = ()> + use<> {
    let (request, connector) = (build_request(dir), NodeConnector::new(dir));
    let send = async move {
        let request = request?;
        loop {
            // The node may renew its certificate in the meantime.
            match connector.connect()?.client.set_site_options(request.clone()).await {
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
    let (stage, has_asterisk) = (SetupStage::Complete, asterisk_setup::is_set_up(dir.path()));
    let settings = SiteSettings { stage, has_asterisk, ..dir.settings.clone() };
    let gateway_toml = read(&dir.gateway_config())?.filter(|_| settings.role != SiteRole::Witness);
    Ok(SetSiteOptionsRequest {
        site: settings.site.clone(),
        profile: config.timing.profile().map(|profile| profile.keyword().to_owned()),
        serve_toml: toml::to_string(&settings).map_err(|error| file_failure(dir.path(), error))?,
        gateway_toml: gateway_toml.map(|value| BackupSecret { value }),
    })
}
