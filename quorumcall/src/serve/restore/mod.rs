//! `--restore`: rebuilds the site from a backup.
//!
//! The new node is restored beside any old one, which [`install`] replaces only afterwards. The site
//! then starts like any other, and [`report`] prints what remains to be done.

mod install;
mod report;

use std::path::{Path, PathBuf};
use std::time::Duration;

use acd::ids::{PrincipalId, SiteId};
use cli::{ErrorCode, Failure};
use client::{Client, Identity};
use i18n::{OnSignal, tr};
use node::backup::{BackupError, BackupFacts, NewNode, RestoreRequest, Restored, SiteFacts};
use node::bootstrap::{CONFIG_FILE, IDENTITY_FILE, OPERATOR_FILE};
use node::config::NodeConfig;
use node::dir::SITE_NODE;
use node::explain::Explain;
use node::program::{fallback_profile, print_restored, say};
use proto::api::v1::GetClusterRequest;

pub use self::install::RestoreRecord;
use self::install::{MissingSite, RestoreStage};
pub use self::report::{check_advertised_address, next_steps};
use super::directory::{self, file_failure};
use super::node_process::wait_for_previous;
use super::settings::{SetupStage, SiteRole, SiteSettings};
use super::{ServeArgs, explained, run_blocking};

/// How long the old nodes may take to prove that they still have a quorum.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);

/// Finishes an interrupted restore, and performs the one that `args` request unless the site comes
/// from it. Returns the record of a restore whose site has not been served yet.
pub async fn prepare(dir: &Path, args: &ServeArgs) -> Result<Option<RestoreRecord>, Failure> {
    let mut record = install::resume(dir)?;
    if let Some(source) = &args.restore {
        let source = match source.to_string_lossy().contains("://") {
            true => source.clone(),
            false => std::path::absolute(source).map_err(|error| file_failure(source, error))?,
        };
        let has_node = dir.join(SITE_NODE).join(CONFIG_FILE).exists();
        if has_node && record.as_ref().is_some_and(|record| record.source == source) {
            say(&tr!("serve-restore-done-before", file = RestoreRecord::path(dir).display()));
        } else {
            record = Some(restore(dir, source, args).await.inspect_err(|_| install::abandon(dir))?);
        }
    }
    Ok(record.filter(|record| record.stage != RestoreStage::Served))
}

async fn restore(dir: &Path, source: PathBuf, args: &ServeArgs) -> Result<RestoreRecord, Failure> {
    let old = OldSite::read(dir)?;
    let _lock = wait_for_previous(dir).await?;
    let (own_dir, own_args) = (dir.to_owned(), args.clone());
    let staged = run_blocking(move || stage_node(&own_dir, &own_args, &old)).await?;
    let (restored, plan) = staged.map_err(|RestoreFailure(failure)| failure)?;
    check_old_cluster_is_down(dir, &plan.old_addresses).await?;

    let admin = restored.operator.as_ref().map_or(plan.settings.admin, ToString::to_string);
    let settings = SiteSettings { stage: SetupStage::Configured, admin, ..plan.settings };
    directory::save_settings(dir, &settings)?;
    if let Some(text) = plan.gateway_toml {
        directory::write(&dir.join(gateway::DEFAULT_CONFIG_FILE), &text)?;
    }
    let record = install::commit(dir, source, plan.missing_sites)?;
    print_restored(&restored, &dir.join(SITE_NODE));
    let replaced = dir.join(SITE_NODE).join(&record.replaced_dir);
    if replaced.exists() {
        say(&tr!("serve-restore-replaced", dir = replaced.display()));
    }
    Ok(record)
}

/// What the directory holds before the restore.
struct OldSite {
    settings: Option<SiteSettings>,
    has_gateway_toml: bool,
    config: Option<NodeConfig>,
    identity: Option<node::identity::Identity>,
}

impl OldSite {
    /// Ignores a damaged node, which may be the reason for the restore.
    fn read(dir: &Path) -> Result<Self, Failure> {
        let (settings, node_dir) = (directory::read_settings(dir)?, dir.join(SITE_NODE));
        if settings.is_none() {
            directory::initial_settings(dir, true)?;
        }
        Ok(Self {
            settings: settings.filter(|settings| settings.stage != SetupStage::New),
            has_gateway_toml: dir.join(gateway::DEFAULT_CONFIG_FILE).exists(),
            config: NodeConfig::load(&node_dir.join(CONFIG_FILE)).ok(),
            identity: node::identity::Identity::load(&node_dir.join(IDENTITY_FILE)).ok(),
        })
    }
}

/// The site that a restore creates.
struct SitePlan {
    /// The options before this start's arguments are applied.
    settings: SiteSettings,
    /// `None` to keep the existing file.
    gateway_toml: Option<String>,
    missing_sites: Vec<MissingSite>,
    /// One node of each site in the backup.
    old_addresses: Vec<String>,
}

/// A [`Failure`] into which the node's errors convert.
struct RestoreFailure(Failure);

impl From<BackupError> for RestoreFailure {
    fn from(error: BackupError) -> Self {
        Self(explained(ErrorCode::NotRestored, error.explain()))
    }
}

fn rejected(why: impl Into<String>, remedy: &str) -> Failure {
    Failure::new(ErrorCode::NotRestored, tr!("serve-restore-failed"), why.into(), remedy)
}

/// Restores the node into the staging directory. Blocks.
fn stage_node(
    dir: &Path,
    args: &ServeArgs,
    old: &OldSite,
) -> Result<(Restored, SitePlan), RestoreFailure> {
    let source = args.restore.as_deref().expect("a restore was requested");
    let (request, mut prompts) =
        args.inputs.prepare(source, &install::staging_dir(dir), OnSignal::Continue)?;
    let old_dir = Some(dir.join(SITE_NODE));
    let request = RestoreRequest { old_dir, admin: args.admin.clone(), ..request };
    let mut planned = None;
    let restored = node::backup::restore(&request, &mut prompts, &mut rand::rng(), |facts| {
        let (site, plan) = plan_site(facts, args, old).map_err(RestoreFailure)?;
        let settings = planned.insert(plan).settings.clone().with_args(args);
        let (node, address) = (facts.node, settings.node_address().clone());
        let config = old.config.clone().unwrap_or_else(|| {
            let profile = facts.profile(&site).unwrap_or_else(fallback_profile);
            NodeConfig::new(node, site.clone(), &address, "".into(), profile)
        });
        let preferred_admin = PrincipalId::new(&settings.admin).ok();
        let config =
            NodeConfig { node, site, listen: settings.listen, address, data: "".into(), ..config };
        Ok::<_, RestoreFailure>(NewNode { config, preferred_admin })
    })?;
    Ok((restored, planned.expect("a successful restore has placed its node")))
}

fn stored_settings(site: &SiteFacts) -> Option<SiteSettings> {
    let stored = toml::from_str(site.serve_toml.as_deref()?).ok()?;
    Some(SiteSettings { has_asterisk: false, ..stored })
}

/// Chooses the site and its options. Those in the directory are newer than the backup's, and suit
/// this machine.
fn plan_site(
    facts: &BackupFacts,
    args: &ServeArgs,
    old: &OldSite,
) -> Result<(SiteId, SitePlan), Failure> {
    if old.identity.as_ref().is_some_and(|node| node.cluster() != facts.cluster) {
        return Err(rejected(tr!("serve-restore-foreign"), tr!("serve-restore-foreign-remedy")));
    }
    let old_site = old.settings.as_ref().and_then(|settings| SiteId::new(&settings.site).ok());
    if let Some((value, requested)) = old_site.as_ref().zip(args.site.as_ref())
        && value != requested
    {
        let why = tr!("serve-option-fixed", flag = "--site", value);
        return Err(rejected(why, tr!("serve-restore-foreign-remedy")));
    }
    let default = facts.default_site().map(|it| it.id.clone());
    let site = args.site.clone().or(old_site).or(default);
    let site = site.ok_or_else(|| {
        rejected(tr!("serve-restore-no-site"), tr!("serve-restore-no-site-remedy"))
    })?;

    let stored = facts.site(&site).and_then(stored_settings);
    let stored_toml = facts.site(&site).and_then(|site| site.gateway_toml.clone());
    let keeps_toml = old.settings.is_some() && old.has_gateway_toml;
    if !keeps_toml && (stored.is_none() || stored_toml.is_none()) {
        say(&tr!("serve-restore-no-options", site));
    }
    let mut settings = old.settings.clone().or_else(|| stored.clone()).unwrap_or_default();
    settings.site = site.to_string();
    if settings.role == SiteRole::Witness {
        settings.role = SiteRole::Joined;
    }
    let gateway_toml = (!keeps_toml).then(|| match stored_toml {
        Some(text) => {
            stored.and_then(|stored| settings.update_gateway_toml(&text, &stored)).unwrap_or(text)
        }
        None => settings.gateway_toml(),
    });

    let has_run = |other: &&SiteFacts| other.address.is_some() || other.serve_toml.is_some();
    let others = facts.sites.iter().filter(|other| other.id != site).filter(has_run);
    let missing_sites =
        others.map(|other| MissingSite { id: other.id.to_string(), is_witness: other.is_witness });
    let old_addresses = facts.sites.iter().filter_map(|site| site.address.clone()).collect();
    let plan =
        SitePlan { settings, gateway_toml, missing_sites: missing_sites.collect(), old_addresses };
    Ok((site, plan))
}

/// Rejects a restore while the old nodes have a quorum, because two clusters would then serve the
/// same customers. A site that has lost its disk must join instead.
async fn check_old_cluster_is_down(dir: &Path, addresses: &[String]) -> Result<(), Failure> {
    let file = install::staging_dir(dir).join(OPERATOR_FILE);
    let admin = Identity::load(&file).map_err(|error| cli::unusable_identity(&file, &error))?;
    let request = GetClusterRequest { linearizable: true };
    match async { Client::new(&admin, addresses, PROBE_TIMEOUT)?.ask(request).await }.await {
        Ok(_) => Err(rejected(
            tr!("serve-restore-running", addresses = addresses.join(", ")),
            tr!("serve-restore-running-remedy"),
        )),
        Err(_) => Ok(()),
    }
}
