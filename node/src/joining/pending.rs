//! Persistent state of a join in progress (`join.pending`).
//!
//! The file holds the joiner's random values. It is written before the first request, so that a
//! joiner that was killed retries as the same node, and is removed when the join completes. A new
//! token replaces an attempt that the cluster never answered, since the old token may have been
//! lost.

use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};
use storage::disk_identity::MARKER;

use super::{JOINED_FILE, JoinError, JoinGrant, JoinedRecord, Token};
use crate::bootstrap::{CONFIG_FILE, IDENTITY_FILE};
use crate::config::{NodeConfig, Profile};
use crate::dir::{BACKUPS, ISLANDS, RECORDINGS, create_private, is_empty};
use crate::identity::{NewKey, parse_hex, read_private, write_private};

/// Name of the file that records a join in progress.
pub const PENDING_FILE: &str = "join.pending";

/// A joining node that has no identity yet.
pub struct PendingJoin {
    dir: PathBuf,
    /// Whether this join attempt created the node's directory.
    created_dir: bool,
    /// Whether this join attempt was newly started rather than resumed, in which case no earlier
    /// request can have used its key and disk incarnation.
    is_new: bool,
    /// Locks the directory against attempts with other tokens. `None` if another command holds the
    /// lock or the file system does not support locks.
    _lock: Option<File>,
    pub key: NewKey,
    /// The incarnation of the joiner's disk.
    pub incarnation: u128,
}

#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct RawPendingJoin {
    token: String,
    address: String,
    incarnation: String,
    key: String,
}

impl RawPendingJoin {
    fn read(dir: &Path) -> Result<Self, JoinError> {
        let text = String::from_utf8(read_private(&dir.join(PENDING_FILE))?);
        toml::from_str(&text.map_err(|_| damaged(dir))?).map_err(|_| damaged(dir))
    }
}

fn damaged(dir: &Path) -> JoinError {
    JoinError::Dir {
        path: dir.to_owned(),
        what: "its join.pending file cannot be read",
        remedy: "specify another directory; if the token was already used, first remove the node \
                 that it created",
    }
}

impl PendingJoin {
    /// Resumes the join attempt recorded in `dir`, or starts a new one. Returns `None` if the node
    /// has already joined.
    ///
    /// # Errors
    ///
    /// Returns `JoinError::Dir`, without changing anything, if the directory has other content.
    pub fn resume_or_start(
        dir: &Path,
        token: &Token,
        incarnation: u128,
        address: &str,
    ) -> Result<Option<Self>, JoinError> {
        let refused = |what, remedy| JoinError::Dir { path: dir.to_owned(), what, remedy };
        let failed = |error| JoinError::File { path: dir.to_owned(), error };
        let path = dir.join(PENDING_FILE);
        let exists = |file: &str| dir.join(file).exists();
        if !path.exists() && exists(MARKER) && exists(IDENTITY_FILE) {
            return Ok(None);
        }
        let created_dir = !dir.exists();
        create_private(dir).map_err(failed)?;
        let lock = File::open(dir).ok().filter(|dir| dir.try_lock().is_ok());
        // An early crash may have left the temporary file behind.
        let unfinished = format!("{PENDING_FILE}.new");
        let allowed = [PENDING_FILE, &unfinished, ISLANDS, BACKUPS, RECORDINGS];
        let has_others = !is_empty(dir, &allowed).map_err(failed)?;
        if path.exists() {
            let written = RawPendingJoin::read(dir)?;
            if parse_hex(&written.token) == Ok(token.hash()) {
                return Self::resume_join(dir, &written, address, lock).map(Some);
            }
            // Other files mean that the cluster answered the earlier attempt.
            if has_others || lock.is_none() {
                return Err(refused(
                    "the directory belongs to a join attempt with a different token",
                    "retry with that token (if it has expired, the directory is released for a \
                     new one), or specify another directory",
                ));
            }
        } else if has_others {
            return Err(refused(
                "the directory contains files that do not belong to a joining node",
                "specify a new directory; to rejoin a former node, empty its directory except for \
                 `island`, `backups` and `recording-store`",
            ));
        }
        let pending = Self {
            dir: dir.to_owned(),
            created_dir,
            is_new: true,
            _lock: lock,
            key: NewKey::generate()?,
            incarnation,
        };
        let written = RawPendingJoin {
            token: format!("{:032x}", token.hash()),
            address: address.to_owned(),
            incarnation: format!("{incarnation:032x}"),
            key: HEXLOWER.encode(pending.key.pkcs8_der()),
        };
        // Serialising a struct of strings cannot fail.
        let text = toml::to_string(&written).expect("TOML");
        write_private(&path, text.as_bytes())?;
        Ok(Some(pending))
    }

    /// Returns the advertised address of the unfinished join attempt in `dir`, if there is one.
    pub(crate) fn recorded_address(dir: &Path) -> Option<String> {
        // `resume_or_start` reports a damaged file.
        RawPendingJoin::read(dir).ok().map(|written| written.address)
    }

    fn resume_join(
        dir: &Path,
        written: &RawPendingJoin,
        address: &str,
        lock: Option<File>,
    ) -> Result<Self, JoinError> {
        if written.address != address {
            return Err(JoinError::Dir {
                path: dir.to_owned(),
                what: "the directory belongs to a join attempt with a different address, which \
                       the cluster may already have registered",
                remedy: "use the same --listen and --address as before, or specify another directory",
            });
        }
        let key = HEXLOWER.decode(written.key.as_bytes()).map_err(|_| damaged(dir))?;
        let incarnation = parse_hex(&written.incarnation).map_err(|_| damaged(dir))?;
        Ok(Self {
            dir: dir.to_owned(),
            created_dir: false,
            is_new: false,
            _lock: lock,
            key: NewKey::parse(&key)?,
            incarnation,
        })
    }

    pub fn folder(&self) -> &Path {
        &self.dir
    }

    /// Returns whether `error` proves that the cluster has no record of the joiner.
    pub fn is_unregistered_after(&self, error: &JoinError) -> bool {
        match error {
            // A node that has joined gets its answer even after the token expires, and a used token
            // cannot be revoked.
            JoinError::Rejected { code, .. } => {
                self.is_new || matches!(code.as_str(), "token-expired" | "token-revoked")
            }
            // An earlier attempt may have succeeded and its response been lost.
            JoinError::OtherCa { .. } | JoinError::OtherCluster { .. } => self.is_new,
            // Every node checked for existing membership before reporting this.
            JoinError::Unreachable { .. } => true,
            _ => false,
        }
    }

    /// Removes the files of a failed join attempt.
    ///
    /// # Errors
    ///
    /// Returns [`JoinError::File`] if they cannot be removed.
    pub fn undo(self) -> Result<(), JoinError> {
        let remove = |path: PathBuf, how: fn(&Path) -> std::io::Result<()>| match how(&path) {
            Err(error) if error.kind() != ErrorKind::NotFound => {
                Err(JoinError::File { path, error })
            }
            _ => Ok(()),
        };
        remove(self.dir.join(PENDING_FILE), |path| fs::remove_file(path))?;
        if self.created_dir {
            remove(self.dir, |path| fs::remove_dir(path))?;
        }
        Ok(())
    }

    /// Writes the node's new identity and configuration. The caller must then create the data
    /// directory and call [`PendingJoin::finish`].
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be written or the cluster's response is invalid.
    pub fn write_node_files(
        &self,
        grant: &JoinGrant,
        listen: &str,
        address: &str,
    ) -> Result<NodeConfig, JoinError> {
        let identity =
            self.key.identity(grant.certificate.clone(), grant.ca_certificate.clone())?;
        if identity.node() != Some(grant.node) {
            return Err(JoinError::Answer { what: "the certificate was issued to another node" });
        }
        let record = JoinedRecord {
            cluster: identity.cluster(),
            node: grant.node,
            incarnation: self.incarnation,
            members: grant.members.clone(),
        };
        let (node, site) = (grant.node, grant.site.clone());
        let mut config = NodeConfig::new(node, site, address, "".into(), Profile::Metro);
        config.timing = grant.timing;
        config.listen = listen.to_owned();
        identity.save(&self.dir.join(IDENTITY_FILE))?;
        write_private(&self.dir.join(CONFIG_FILE), config.to_toml().as_bytes())?;
        write_private(&self.dir.join(JOINED_FILE), record.to_toml().as_bytes())?;
        Ok(config)
    }

    /// Completes the join by removing `join.pending`.
    ///
    /// # Errors
    ///
    /// Returns [`JoinError::File`] if the removal fails; the command can be repeated.
    pub fn finish(self) -> Result<(), JoinError> {
        let path = self.dir.join(PENDING_FILE);
        fs::remove_file(&path).map_err(|error| JoinError::File { path, error })
    }
}
