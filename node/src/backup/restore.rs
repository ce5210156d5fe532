//! Creates a new node's directory from a backup.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use acd::Centre;
use acd::features::restores::RestoreCommand;
use acd::ids::{NodeId, PrincipalId, SiteId};
use acd::roles::Role;
use acd::text::Label;
use acd::time::LogTime;
use i18n::tr;
use proto::record_gaps::RecordGaps;
use proto::stored::v1::BackupHead;
use rand::Rng;
use storage::assets::ASSET_DIR;
use storage::disk_identity::MARKER;
use storage::log::{DURABLE_POSITION_FILE, LOG_DIR};
use storage::records::{RECORD_DIR, SORTED_INDEX_DIR};
use storage::snapshots::SNAPSHOT_DIR;
use storage::{DiskIdentity, SnapshotStore};

use super::safeguards::{self, Reapplied, SavedList};
use super::source::{BackupContents, BackupSource, read, write_assets, write_records};
use super::{BackupError, Passphrase, erasures, objections, sealed};
use crate::bootstrap::{CA_FILE, CONFIG_FILE, CertificateValidities, IDENTITY_FILE, OPERATOR_FILE};
use crate::config::{NodeConfig, Profile};
use crate::dir;
use crate::environment::RealDisk;
use crate::identity::{CertificateAuthority, ClusterId, Identity, write_private};
use crate::recovery::NewEpoch;

/// The name of the file whose presence shows that a directory is being restored. If it exists
/// without the disk identity file, the restore may be restarted.
const RESTORE_MARKER: &str = "restoring";
/// The files that a restore writes before the disk identity file, which is written last.
const RESTORED_FILES: [&str; 5] =
    [DURABLE_POSITION_FILE, CONFIG_FILE, IDENTITY_FILE, CA_FILE, OPERATOR_FILE];
const RESTORED_DIRS: [&str; 5] = [LOG_DIR, SNAPSHOT_DIR, RECORD_DIR, SORTED_INDEX_DIR, ASSET_DIR];

/// The backup to restore and the settings of the new node.
#[derive(Debug)]
pub struct Request {
    pub file: PathBuf,
    /// The new node's directory. It must not exist, or be empty apart from
    /// [islands](dir::ISLANDS).
    pub data_dir: PathBuf,
    pub site: SiteId,
    pub listen: String,
    pub address: String,
    pub profile: Profile,
    /// The passphrase for the CA key, and for the whole file if it is encrypted.
    pub passphrase: Option<Passphrase>,
    /// The cluster's CA, if it was stored separately from the backup.
    pub ca: Option<CertificateAuthority>,
    /// Whether to create a new CA even if the backup contains one.
    pub new_ca: bool,
    /// The admin who is issued an identity by a new CA. Defaults to the first admin by name.
    pub admin: Option<PrincipalId>,
    /// The validity periods of new certificates.
    pub validity: CertificateValidities,
    /// Random values for the disk incarnation, the cluster epoch and, with a new CA, the cluster
    /// id.
    pub random_ids: (u128, u64, u128),
    pub reason: Option<Label>,
    /// The latest erasures, objections and revocations: one list for each epoch of the cluster.
    pub lists: Vec<SavedList>,
    /// The wall time, in milliseconds since the Unix epoch.
    pub now_ms: u64,
    /// Whether to omit the keys and the state, which holds secrets, so that no node can start.
    pub is_check: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub struct Restored {
    pub name: String,
    pub cluster: ClusterId,
    pub node: NodeId,
    /// When the backup was taken, in milliseconds since the Unix epoch by the sending node's clock.
    pub taken_ms: u64,
    /// The index of the last log entry in the backup.
    pub last_index: u64,
    pub state_hash: u128,
    /// The number of record files.
    pub segments: u64,
    /// The number of assets that the state names and the backup lacks.
    pub missing_assets: usize,
    /// The log ranges whose records the backup lacks.
    pub missing_records: RecordGaps,
    /// The admin who was issued an identity by a new CA, or `None` if all existing identities
    /// remain valid.
    pub operator: Option<PrincipalId>,
    /// The sites in the backup, sorted.
    pub sites: Vec<SiteId>,
    /// Whether the backup's feature level lets its callbacks and replies wait for an operator.
    pub is_holding: bool,
    /// What the lists changed. Incomplete if an interrupted restore had already written the state.
    pub reapplied: Reapplied,
}

/// Creates a new node's directory from a backup.
///
/// The whole backup is verified before anything is written, and an interrupted restore can be
/// retried. `rng` generates certificate serial numbers; keys come from system entropy.
///
/// # Errors
///
/// Returns a [`BackupError`] if the backup is invalid or cannot be restored.
pub async fn restore(
    request: Request,
    rng: &mut (impl Rng + ?Sized),
) -> Result<Restored, BackupError> {
    let path = request.file.clone();
    let source = BackupSource::open(&path, request.passphrase.as_ref())?;
    let mut contents = read(&source)?;
    if let Some(restored) = finish_interrupted_restore(&request, &contents)? {
        return Ok(restored);
    }
    // Capture this now, so that the hash reflects the backup's state.
    let mut restored = summarise(&contents);
    let BackupContents {
        ref head, at: last_applied, ref mut centre, ref sealed_ca, cluster, ..
    } = contents;
    let existing = centre.erasures().key();
    let given = request.lists.first().and_then(|list| list.erased.key);
    if given.is_some() && existing.is_some() && existing != given {
        let what = "the list of erased customers belongs to another cluster";
        return Err(BackupError::bad(&path, what));
    }
    let (incarnation, epoch, new_cluster) = request.random_ids;
    let sealed = sealed_ca.as_ref().filter(|_| !request.new_ca);
    let (sealed_ca, is_new_ca) = match (sealed, &request.passphrase) {
        _ if request.ca.is_some() => {
            let given = request.ca.filter(|given| given.cluster() == cluster);
            let other = || BackupError::bad(&path, "the specified CA belongs to another cluster");
            (given.ok_or_else(other)?, false)
        }
        (None, _) => {
            // Reject a mistyped name before anything is written.
            select_admin(centre, request.admin.clone())?;
            let cluster = ClusterId(new_cluster);
            (CertificateAuthority::create(cluster, request.validity.long_lived, rng)?, true)
        }
        (Some(_), None) => return Err(BackupError::Sealed { given: false }),
        (Some(sealed), Some(passphrase)) => {
            (sealed::open(sealed, cluster, passphrase, &path)?, false)
        }
    };
    let node = centre.node_to_begin_with();
    let identity = sealed_ca.issue_to_node(node, request.validity.nodes, rng)?;

    let dir = &request.data_dir;
    prepare_dir(dir)?;
    let site = request.site.clone();
    let mut config = NodeConfig::new(node, site, &request.address, "".into(), request.profile);
    config.listen.clone_from(&request.listen);
    write_private(&dir.join(CONFIG_FILE), config.to_toml().as_bytes())?;
    if !request.is_check {
        identity.save(&dir.join(IDENTITY_FILE))?;
        sealed_ca.save(&dir.join(CA_FILE))?;
    }
    let disk = RealDisk::new(dir);
    write_records(&source, &disk, last_applied.index)?;
    if centre.version() >= acd::level::CONTACT_FILES || !centre.assets().is_empty() {
        write_assets(&source, &disk)?;
    }
    let reason = match request.reason {
        Some(reason) => reason,
        None => Label::new(&format!("restored from a backup up to entry {}", last_applied.index))
            .map_err(|why| BackupError::bad(&path, why.to_string()))?,
    };
    restored.cluster = sealed_ca.cluster();
    let now = LogTime(request.now_ms);
    let erased = erasures::reapply(&disk, centre, &request.lists, last_applied.index + 1, now)?;
    restored.reapplied = safeguards::reapply(&disk, centre, head, &request.lists, now)?;
    if request.is_check {
        return Ok(restored);
    }
    if is_new_ca {
        // The lists may have demoted or revoked some of the backup's admins.
        let admin = select_admin(centre, request.admin)?;
        let identity = sealed_ca.issue_to(&admin, request.validity.long_lived, rng)?;
        let nodes = [request.address.clone()];
        identity.save_with_endpoints(&dir.join(OPERATOR_FILE), &nodes)?;
        restored.operator = Some(admin);
    }
    let mut commands = objections::withdrawals(centre);
    if restored.is_holding {
        commands
            .push(RestoreCommand::Restored { taken: LogTime(head.taken_ms), restored: now }.into());
    }
    let beginning = NewEpoch {
        centre,
        last_applied,
        term: last_applied.committed_leader_id().term + 1,
        identity: DiskIdentity {
            cluster: sealed_ca.cluster().0,
            node: node.0,
            incarnation,
            site: request.site.to_string(),
        },
        address: request.address,
        epoch,
        new_ca: is_new_ca,
        reason,
        erased,
        commands,
    };
    beginning.write(&disk).await?;
    let mark = dir.join(RESTORE_MARKER);
    fs::remove_file(&mark).map_err(|error| BackupError::File { path: mark, error })?;
    sync_dir(dir)?;
    Ok(restored)
}

/// Selects the admin who is issued an identity by a new CA.
fn select_admin(
    centre: &Centre,
    requested: Option<PrincipalId>,
) -> Result<PrincipalId, BackupError> {
    let is_admin =
        |who: &PrincipalId| centre.roles_of(who).contains(Role::Admin) && !centre.is_revoked(who);
    match requested {
        Some(requested) if is_admin(&requested) => Ok(requested),
        Some(requested) => {
            let what = tr!("restore-not-an-admin", named = requested);
            Err(BackupError::Admin { what })
        }
        None => centre.admins().find(|admin| is_admin(admin)).cloned().ok_or_else(|| {
            BackupError::Admin {
                what: "no principal has the admin role in this cluster".to_owned(),
            }
        }),
    }
}

/// Finishes an interrupted restore of the same backup that had already written its last file, the
/// disk identity. Returns `None` if there is no such restore.
fn finish_interrupted_restore(
    request: &Request,
    contents: &BackupContents,
) -> Result<Option<Restored>, BackupError> {
    let BackupContents { at, centre, .. } = contents;
    let dir = &request.data_dir;
    let mark = dir.join(RESTORE_MARKER);
    if !mark.exists() || !dir.join(MARKER).exists() {
        return Ok(None);
    }
    let disk = RealDisk::new(dir);
    let marker = DiskIdentity::open(&disk)?;
    let latest = SnapshotStore::open_read_only(Arc::new(disk)).latest()?;
    let node = centre.node_to_begin_with();
    let is_same_node = (marker.node, marker.site.as_str()) == (node.0, request.site.as_str())
        && latest.and_then(|latest| latest.meta.last_log_id) == Some(*at);
    if !is_same_node {
        return Ok(None);
    }
    let operator = match dir.join(OPERATOR_FILE) {
        file if file.exists() => Some(Identity::load(&file)?.principal().clone()),
        _ => None,
    };
    let failed = |error| BackupError::File { path: mark.clone(), error };
    ignore_not_found(fs::remove_file(&mark)).map_err(failed)?;
    sync_dir(dir)?;
    Ok(Some(Restored { cluster: ClusterId(marker.cluster), operator, ..summarise(contents) }))
}

/// Returns the result of a restore that keeps the CA and applies no list.
fn summarise(contents: &BackupContents) -> Restored {
    let BackupContents { head, at, centre, .. } = contents;
    let BackupHead { name, taken_ms, segments, .. } = head.clone();
    let state_hash = centre.state_hash();
    let mut sites: Vec<_> = centre.tables().sites().map(|site| site.id().clone()).collect();
    sites.sort();
    Restored {
        sites,
        is_holding: centre.version() >= acd::level::SAFE_RESTORES,
        reapplied: Reapplied::default(),
        name,
        cluster: contents.cluster,
        node: centre.node_to_begin_with(),
        taken_ms,
        last_index: at.index,
        state_hash,
        segments,
        missing_assets: contents.missing_assets,
        missing_records: contents.missing_records.clone(),
        operator: None,
    }
}

/// Creates the directory, or cleans up after an interrupted restore.
fn prepare_dir(path: &Path) -> Result<(), BackupError> {
    let failed = |error| BackupError::File { path: path.to_owned(), error };
    dir::create_private(path).map_err(failed)?;
    let mark = path.join(RESTORE_MARKER);
    if mark.exists() && !path.join(MARKER).exists() {
        for name in RESTORED_FILES {
            ignore_not_found(fs::remove_file(path.join(name))).map_err(failed)?;
        }
        for name in RESTORED_DIRS {
            ignore_not_found(fs::remove_dir_all(path.join(name))).map_err(failed)?;
        }
    } else if !dir::is_empty(path, &[dir::ISLANDS]).map_err(failed)? {
        return Err(BackupError::NotEmpty { path: path.to_owned() });
    }
    Ok(write_private(&mark, b"a restore is on its way, or was interrupted: run it again\n")?)
}

fn ignore_not_found(removed: io::Result<()>) -> io::Result<()> {
    match removed {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

fn sync_dir(dir: &Path) -> Result<(), BackupError> {
    let synced = File::open(dir).and_then(|dir| dir.sync_all());
    synced.map_err(|error| BackupError::File { path: dir.to_owned(), error })
}
