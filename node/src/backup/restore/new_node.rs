//! Writes the restored node: its configuration, its identities and the start of its epoch.

use std::path::Path;
use std::sync::Arc;

use acd::Centre;
use acd::features::restores::RestoreCommand;
use acd::ids::{NodeId, PrincipalId, SiteId};
use acd::roles::Role;
use acd::text::Label;
use acd::time::LogTime;
use backup::Progress;
use i18n::tr;
use proto::record_gaps::RecordGaps;
use rand::{Rng, RngExt};
use storage::{DiskIdentity, SnapshotStore};

use super::contents::BackupContents;
use super::lists::{AppliedList, Lists};
use super::safeguards::{Reapplied, malformed};
use super::{BackupError, OpenBackup, RestoreRequest, objections};
use crate::bootstrap::{CA_FILE, CONFIG_FILE, IDENTITY_FILE, OPERATOR_FILE};
use crate::config::NodeConfig;
use crate::daemon::FileSecretStore;
use crate::environment::RealDisk;
use crate::identity::{CertificateAuthority, ClusterId, Identity, Validity, write_private};
use crate::recovery::NewEpoch;

/// The node that a restore creates.
pub struct NewNode {
    /// Its `node.toml`, with the id from [`BackupFacts::node`](super::BackupFacts::node).
    pub config: NodeConfig,
    /// Requests an admin's identity even if the CA is kept. Another admin receives it if this one
    /// has been demoted or revoked.
    pub preferred_admin: Option<PrincipalId>,
}

/// The result of a restore.
#[derive(Debug, PartialEq, Eq)]
pub struct Restored {
    pub name: String,
    pub cluster: ClusterId,
    pub node: NodeId,
    pub site: SiteId,
    /// When the backup was taken, in milliseconds since the Unix epoch.
    pub taken_ms: u64,
    /// The index of the last log entry in the backup.
    pub last_index: u64,
    /// The hash of the backup's state, before any list was applied.
    pub state_hash: u128,
    /// The number of record files.
    pub segments: u64,
    /// The number of assets that the state names and the backup lacks.
    pub missing_assets: usize,
    /// The log ranges whose records the backup lacks.
    pub missing_records: RecordGaps,
    /// Whether the cluster has a new CA, which invalidates all existing identities.
    pub is_new_ca: bool,
    /// The admin whose identity is in the node's directory.
    pub operator: Option<PrincipalId>,
    /// The sites in the backup, sorted.
    pub sites: Vec<SiteId>,
    /// Whether the backup's feature level lets its callbacks and replies wait for an operator.
    pub is_holding: bool,
    /// Empty if the operator accepted the loss of later erasures, objections and revocations.
    pub lists: Vec<AppliedList>,
    /// A list or location that was not used, and may be more recent than `lists`.
    pub unused_list: Option<String>,
    /// What the lists changed. Incomplete if an interrupted restore had already written the state.
    pub reapplied: Reapplied,
}

/// Extracts the backup, applies the lists, and starts a new epoch.
pub(super) fn create(
    mut backup: OpenBackup<'_>,
    lists: Lists,
    NewNode { config, preferred_admin }: NewNode,
    request: &RestoreRequest,
    progress: &mut dyn Progress,
    rng: &mut (impl Rng + ?Sized),
) -> Result<Restored, BackupError> {
    let (dir, now) = (&request.data_dir, LogTime(request.now_ms));
    let is_new_ca = request.new_ca || backup.keys.ca().is_none();
    let mut restored = Restored { is_new_ca, ..summarise(&backup.contents, &config.site) };
    if backup.target.has_node() {
        recognise_interrupted(dir, &backup.contents, &mut restored)?;
        backup.target.keep()?;
        return Ok(Restored { lists: lists.applied, unused_list: lists.unused, ..restored });
    }
    // Under the old CA, a revocation can also exclude certificates that are issued offline.
    let is_admin = |centre: &Centre, who: &PrincipalId| {
        centre.roles_of(who).contains(Role::Admin)
            && !centre.is_revoked(who)
            && (is_new_ca || centre.admits_signed(who, 0, now))
    };
    let needs_identity = is_new_ca || preferred_admin.is_some();
    let check_admin = |centre: &Centre| match &request.admin {
        Some(named) if needs_identity && !is_admin(centre, named) => {
            Err(BackupError::Admin { what: tr!("restore-not-an-admin", named) })
        }
        _ => Ok(()),
    };
    check_admin(&backup.contents.centre)?;

    let disk = backup.extract(progress)?;
    let (reapplied, erased) = backup.reapply(&disk, &lists, now, progress)?;
    (restored.reapplied, restored.lists, restored.unused_list) =
        (reapplied, lists.applied, lists.unused);
    let OpenBackup { contents, keys, target, .. } = backup;
    let BackupContents { name, head, at: last_applied, mut centre, .. } = contents;

    let long_lived = Validity::long_lived(request.now_ms);
    let created;
    let ca = match keys.ca().filter(|_| !is_new_ca) {
        Some(ca) => ca,
        None => {
            created = CertificateAuthority::create(ClusterId(rng.random()), long_lived, rng)?;
            &created
        }
    };
    restored.cluster = ca.cluster();
    write_private(&dir.join(CONFIG_FILE), config.to_toml().as_bytes())?;
    ca.issue_to_node(config.node, Validity::for_node(request.now_ms), rng)?
        .save(&dir.join(IDENTITY_FILE))?;
    ca.save(&dir.join(CA_FILE))?;
    if let Some(key) = keys.generated_key(&centre).filter(|_| !is_new_ca) {
        FileSecretStore::new(dir).store_generated_key(&key)?;
    }
    if needs_identity {
        // The lists may have demoted or revoked some of the backup's admins.
        check_admin(&centre)?;
        let preferred = request.admin.iter().chain(&preferred_admin);
        let found = preferred.chain(centre.admins()).find(|who| is_admin(&centre, who)).cloned();
        let admin = match found {
            Some(admin) => admin,
            None => {
                let admin = centre.add_fallback_admin(now).map_err(malformed)?;
                restored.reapplied.fallback_admin.insert(admin).clone()
            }
        };
        let identity = ca.issue_to(&admin, long_lived, rng)?;
        identity
            .save_with_endpoints(&dir.join(OPERATOR_FILE), std::slice::from_ref(&config.address))?;
        restored.operator = Some(admin);
    }

    let mut commands = objections::withdrawals(&centre);
    if restored.is_holding {
        commands
            .push(RestoreCommand::Restored { taken: LogTime(head.taken_ms), restored: now }.into());
    }
    let reason = match &request.reason {
        Some(reason) => reason.clone(),
        None => Label::new(&format!("restored from a backup up to entry {}", last_applied.index))
            .map_err(|why| BackupError::bad(Path::new(&name), why.to_string()))?,
    };
    let epoch = NewEpoch {
        centre: &mut centre,
        last_applied,
        term: last_applied.committed_leader_id().term + 1,
        identity: DiskIdentity {
            cluster: ca.cluster().0,
            node: config.node.0,
            incarnation: rng.random(),
            site: config.site.to_string(),
        },
        address: config.address,
        // Set the top bit, because a cluster's first epoch is a small number.
        epoch: rng.random::<u64>() | 1 << 63,
        new_ca: is_new_ca,
        reason,
        erased,
        commands,
    };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    runtime.map_err(BackupError::file(dir))?.block_on(epoch.write(&disk))?;
    target.keep()?;
    Ok(restored)
}

/// Checks that the node in `dir` comes from an interrupted restore of the same backup, and
/// completes `restored` from its files.
fn recognise_interrupted(
    dir: &Path,
    contents: &BackupContents,
    restored: &mut Restored,
) -> Result<(), BackupError> {
    let disk = RealDisk::new(dir);
    let marker = DiskIdentity::open(&disk)?;
    let latest = SnapshotStore::open_read_only(Arc::new(disk)).latest()?;
    if (marker.node, marker.site.as_str()) != (restored.node.0, restored.site.as_str())
        || latest.and_then(|latest| latest.meta.last_log_id) != Some(contents.at)
    {
        return Err(BackupError::NotEmpty { path: dir.to_owned() });
    }
    restored.cluster = ClusterId(marker.cluster);
    restored.is_new_ca = restored.cluster != contents.cluster;
    if dir.join(OPERATOR_FILE).exists() {
        restored.operator = Some(Identity::load(&dir.join(OPERATOR_FILE))?.principal().clone());
    }
    Ok(())
}

/// Returns the result of a restore that keeps the CA and applies no list.
fn summarise(contents: &BackupContents, site: &SiteId) -> Restored {
    let BackupContents { head, at, centre, .. } = contents;
    let mut sites: Vec<_> = centre.tables().sites().map(|site| site.id().clone()).collect();
    sites.sort();
    Restored {
        name: head.name.clone(),
        cluster: contents.cluster,
        node: centre.node_to_begin_with(),
        site: site.clone(),
        taken_ms: head.taken_ms,
        last_index: at.index,
        state_hash: centre.state_hash(),
        segments: head.segments,
        missing_assets: contents.missing_assets,
        missing_records: contents.missing_records.clone(),
        is_new_ca: false,
        operator: None,
        sites,
        is_holding: centre.version() >= acd::level::SAFE_RESTORES,
        lists: Vec::new(),
        unused_list: None,
        reapplied: Reapplied::default(),
    }
}
