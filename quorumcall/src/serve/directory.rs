//! A site's directory: `serve.toml`, `gateway.toml`, the gateway's identity, and the node's own
//! directory `node`.

use std::fmt::Display;
use std::fs::{File, TryLockError};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::{env, fs, mem};

use cli::Failure;
use i18n::{SITE_SETTINGS_FILE as SETTINGS_FILE, localise_or_quote, tr};
use node::backup::KEPT_ENTRIES;
use node::bootstrap::CONFIG_FILE;
use node::config::NodeConfig;
use node::dir::SITE_NODE;
use node::program::say;
use proto::files::Output;

use super::addresses::THIS_MACHINE;
use super::join::JoinRequest;
use super::restore::RestoreRecord;
use super::settings::{SetupStage, SiteRole, SiteSettings};
use super::{ServeArgs, failure};

/// The file that a running node keeps locked.
pub const NODE_LOCK_FILE: &str = "node.lock";
const FILE_BYTES_MAX: u64 = 1 << 20;

/// The directory that `--data` names, locked against other `serve` processes.
pub struct LockedDirectory {
    pub path: PathBuf,
    lock: File,
}

impl LockedDirectory {
    /// Creates the directory if necessary.
    pub fn open(args: &ServeArgs) -> Result<Self, Failure> {
        let path = args.data.clone().or_else(default_path);
        let path = path.ok_or_else(|| failure(tr!("serve-no-home"), tr!("serve-data-remedy")))?;
        let path = std::path::absolute(&path).map_err(|error| file_failure(&path, error))?;
        Ok(Self { lock: lock(&path)?, path })
    }
}

/// A site's locked directory and its settings.
pub struct SiteDirectory {
    path: PathBuf,
    pub settings: SiteSettings,
    /// The restore from which the site comes, until the site has been served.
    pub restore: Option<RestoreRecord>,
    /// The settings before this start, until the node has started with the new ones.
    previous: Option<SiteSettings>,
    _lock: File,
}

impl SiteDirectory {
    /// Reads the settings, and stores the options in `args`.
    pub fn open(
        LockedDirectory { path, lock: _lock }: LockedDirectory,
        args: &ServeArgs,
        join: Option<&JoinRequest>,
        restore: Option<RestoreRecord>,
    ) -> Result<Self, Failure> {
        let stored = read_settings(&path)?;
        let previous =
            stored.clone().map_or_else(|| initial_settings(&path, join.is_some()), Ok)?;
        let mut settings = previous.clone();
        match join {
            Some(join) => join.update_settings(&mut settings, args, &path.join(SITE_NODE))?,
            None if settings.stage == SetupStage::New && settings.role != SiteRole::First => {
                return Err(failure(tr!("serve-join-incomplete"), tr!("serve-join-remedy")));
            }
            None => {}
        }
        let mut settings = settings.with_args(args);
        if let Some(address) = THIS_MACHINE.instead_of_centre_name(&settings, &previous) {
            if previous.address.as_ref() != Some(&address) {
                say(&tr!("serve-address-not-centre", address));
            }
            settings.address = Some(address);
        }
        if args.listen.is_none() {
            let is_new = args.address.is_some() && settings.address != previous.address;
            THIS_MACHINE.follow_address(&mut settings, is_new);
        }
        let dir = Self { path, settings, restore, previous: Some(previous.clone()), _lock };
        if join.is_none() {
            dir.check_node(&previous)?;
        }
        node::dir::restrict_permissions(&dir.path)
            .map_err(|error| file_failure(&dir.path, error))?;
        if stored.is_none() {
            // Written first, because it marks the directory as a site's.
            dir.save_settings()?;
        }
        dir.save_changes(&previous)?;
        Ok(dir)
    }

    /// Keeps this start's addresses, even if the site fails later.
    pub fn confirm_addresses(&mut self) {
        self.previous = None;
    }

    /// Forgets unconfirmed addresses, so that a mistyped option does not break the next start.
    pub fn revert_addresses(&mut self) -> Result<(), Failure> {
        let Some(previous) = self.previous.take() else { return Ok(()) };
        let SiteSettings { stage, role, site, admin, .. } = self.settings.clone();
        let failed =
            mem::replace(&mut self.settings, SiteSettings { stage, role, site, admin, ..previous });
        self.save_changes(&failed)
    }

    /// Saves the settings, and updates the generated part of `gateway.toml` unless it has been edited.
    fn save_changes(&self, previous: &SiteSettings) -> Result<(), Failure> {
        let (file, settings) = (self.gateway_config(), &self.settings);
        match read(&file)? {
            None => write(&file, &settings.gateway_toml())?,
            Some(text) => match settings.update_gateway_toml(&text, previous) {
                Some(updated) if updated != text => write(&file, &updated)?,
                None if previous.https != settings.https
                    && settings.update_gateway_toml(&text, settings).is_none() =>
                {
                    return Err(self.edited_failure("--domain"));
                }
                _ => {}
            },
        }
        if *previous == self.settings { Ok(()) } else { self.save_settings() }
    }

    /// Returns the failure for an option that cannot be applied to an edited `gateway.toml`.
    pub fn edited_failure(&self, flag: &str) -> Failure {
        failure(
            tr!("serve-config-edited", flag),
            tr!("serve-config-edited-remedy", file = self.gateway_config().display()),
        )
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    pub fn node_dir(&self) -> PathBuf {
        self.path.join(SITE_NODE)
    }

    /// Returns the identity with which the directory's owner administers the centre.
    pub fn admin_identity(&self) -> PathBuf {
        cli::connection::local_identity(&self.node_dir())
    }

    pub fn gateway_config(&self) -> PathBuf {
        self.path.join(gateway::DEFAULT_CONFIG_FILE)
    }

    pub fn set_stage(&mut self, stage: SetupStage) -> Result<(), Failure> {
        self.settings.stage = stage;
        self.save_settings()
    }

    fn save_settings(&self) -> Result<(), Failure> {
        save_settings(&self.path, &self.settings)
    }

    /// Rejects a site whose node has disappeared, and options that an existing node cannot adopt.
    fn check_node(&self, previous: &SiteSettings) -> Result<(), Failure> {
        let (SiteSettings { stage, site, admin, .. }, node_dir) = (&self.settings, self.node_dir());
        if *stage != SetupStage::New && !node_dir.join(CONFIG_FILE).exists() {
            let why = tr!("serve-node-missing", dir = node_dir.display());
            return Err(failure(why, tr!("serve-node-missing-remedy", site)));
        }
        for (flag, new, value) in
            [("--site", site, &previous.site), ("--admin", admin, &previous.admin)]
        {
            if new != value && has_files(&node_dir) {
                let why = tr!("serve-option-fixed", flag, value);
                return Err(failure(why, tr!("serve-option-fixed-remedy")));
            }
        }
        Ok(())
    }
}

/// Returns whether a node's directory holds anything but what a removed node leaves to its successor.
pub fn has_files(dir: &Path) -> bool {
    node::dir::is_empty(dir, &KEPT_ENTRIES).is_ok_and(|is_empty| !is_empty)
}

fn default_path() -> Option<PathBuf> {
    let variable = |name| env::var_os(name).map(PathBuf::from).filter(|path| path.is_absolute());
    let data = variable("XDG_DATA_HOME").or_else(|| Some(variable("HOME")?.join(".local/share")));
    Some(data?.join("quorumcall"))
}

fn lock(path: &Path) -> Result<File, Failure> {
    if node::dir::is_foreign_owned(path) {
        let why = tr!("serve-directory-foreign", dir = path.display());
        return Err(failure(why, tr!("serve-directory-foreign-remedy")));
    }
    let opened = match node::dir::create_private(path) {
        Err(error) if error.kind() == ErrorKind::AlreadyExists => File::open(path.join(".")),
        created => created.and_then(|()| File::open(path)),
    };
    let dir = opened.map_err(|error| file_failure(path, error))?;
    match dir.try_lock() {
        Ok(()) => Ok(dir),
        Err(TryLockError::WouldBlock) => Err(in_use_failure(path)),
        Err(TryLockError::Error(error)) => Err(file_failure(path, error)),
    }
}

/// Returns the settings for a directory without `serve.toml`, which must be empty or hold a
/// restored node. A site that joins or is restored may also hold a removed node's islands, backups
/// and recordings.
pub fn initial_settings(path: &Path, is_successor: bool) -> Result<SiteSettings, Failure> {
    let file = path.join(SITE_NODE).join(CONFIG_FILE);
    if file.exists() {
        let NodeConfig { site, listen, address, .. } =
            NodeConfig::load(&file).map_err(|error| file_failure(&file, error))?;
        let (stage, site, address) = (SetupStage::Complete, site.to_string(), Some(address));
        return Ok(SiteSettings { stage, site, listen, address, ..SiteSettings::default() });
    }
    let entries = fs::read_dir(path).and_then(Iterator::collect::<io::Result<Vec<_>>>);
    let is_unrelated = |entry: &fs::DirEntry| {
        let name = entry.file_name();
        let is_inherited = name == NODE_LOCK_FILE || name == SITE_NODE && !has_files(&entry.path());
        // An interrupted write of the settings leaves a temporary file.
        !(is_successor && is_inherited)
            && name != "lost+found"
            && !name.to_string_lossy().contains(SETTINGS_FILE)
    };
    if entries.map_err(|error| file_failure(path, error))?.iter().any(is_unrelated) {
        let why = tr!("serve-directory-not-empty", dir = path.display());
        return Err(failure(why, tr!("serve-data-remedy")));
    }
    Ok(SiteSettings::default())
}

pub fn save_settings(path: &Path, settings: &SiteSettings) -> Result<(), Failure> {
    let file = path.join(SETTINGS_FILE);
    write(&file, &toml::to_string(settings).map_err(|error| file_failure(&file, error))?)
}

pub fn read_settings(path: &Path) -> Result<Option<SiteSettings>, Failure> {
    let file = path.join(SETTINGS_FILE);
    let parsed = read(&file)?.map(|text| toml::from_str(&text)).transpose();
    parsed.map_err(|error| file_failure(&file, error.message()))
}

pub fn read(file: &Path) -> Result<Option<String>, Failure> {
    match proto::text_file::read(file, FILE_BYTES_MAX) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        text => text.map(Some).map_err(|error| file_failure(file, error)),
    }
}

pub fn write(file: &Path, text: &str) -> Result<(), Failure> {
    let written =
        Output::create_secret(file).and_then(|output| output.commit_with(text.as_bytes()));
    written.map_err(|error| file_failure(file, error))
}

pub fn in_use_failure(path: &Path) -> Failure {
    failure(tr!("serve-in-use", dir = path.display()), tr!("serve-in-use-remedy"))
}

pub fn file_failure(path: &Path, error: impl Display) -> Failure {
    let why = format!("{}: {}", path.display(), localise_or_quote(&error.to_string()));
    failure(why, tr!("serve-file-remedy"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_joining_site_keeps_the_islands_of_a_removed_node() {
        let dir = tempfile::tempdir().unwrap();
        let node_dir = dir.path().join(SITE_NODE);
        fs::create_dir_all(node_dir.join(node::dir::ISLANDS)).unwrap();
        let is_usable = |is_joining| initial_settings(dir.path(), is_joining).is_ok();
        assert_eq!([true, false].map(is_usable), [true, false]);
        fs::create_dir(node_dir.join("log")).unwrap();
        assert!(!is_usable(true));
    }
}
