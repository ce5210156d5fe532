//! The record of an installation: its options, and what an undo must remove or restore.
//!
//! `#include` lines are not recorded. The undo searches for them, because users may move them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use cli::Failure;
use data_encoding::HEXLOWER;
use i18n::tr;
use ring::digest::{SHA256, digest};
use serde::{Deserialize, Serialize};

use crate::layout::{Layout, read, read_lossy};
use crate::samples::{self, ARI, DIAL_PLAN};
use crate::{SetupArgs, dial_plan, moved, rejected, rtp_filter};

/// The record's file name, in the gateway's directory.
pub(crate) const RECORD_FILE: &str = "asterisk-setup.json";

/// The options that shape the generated files. Later runs default to them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Settings {
    pub site: String,
    pub number: String,
    pub queue: String,
    pub keys: String,
    pub phones: String,
}

impl Settings {
    /// Returns the default options, with an empty site.
    fn defaults(layout: &Layout) -> Self {
        Self {
            site: String::new(),
            number: samples::NUMBER.into(),
            queue: samples::QUEUE.into(),
            // FreePBX's own queues use *45 to *47.
            keys: if layout.is_freepbx { "*1" } else { samples::KEYS }.into(),
            phones: samples::PHONES.into(),
        }
    }

    /// Returns these settings with the options that `args` gives.
    pub fn with(&self, args: &SetupArgs) -> Self {
        let choose = |given: &Option<String>, old: &String| given.as_ref().unwrap_or(old).clone();
        Self {
            site: choose(&args.site, &self.site),
            number: choose(&args.number, &self.number),
            queue: choose(&args.queue, &self.queue),
            keys: choose(&args.keys, &self.keys),
            phones: choose(&args.phones, &self.phones),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Record {
    pub asterisk_dir: PathBuf,
    pub spool_dir: PathBuf,
    pub settings: Settings,
    /// Quorumcall queue ids by the number of the FreePBX queue that they replace.
    pub moved: BTreeMap<String, String>,
    /// The setup's own files, each with the fingerprints of the contents generated for it. A file
    /// with any other content has been edited.
    pub files: BTreeMap<PathBuf, BTreeSet<String>>,
    /// The directories that the setup created.
    pub directories: BTreeSet<PathBuf>,
    /// The previous owners of files that the setup handed to the gateway's account.
    pub owners: BTreeMap<PathBuf, u32>,
}

impl Record {
    /// Reads the record in `gateway_dir`, if there is one.
    pub fn load(gateway_dir: &Path) -> Result<Option<Self>, Failure> {
        let path = gateway_dir.join(RECORD_FILE);
        let Some(content) = read(&path)? else { return Ok(None) };
        serde_json::from_slice(&content).map_err(|error| {
            let why = tr!("setup-record-damaged", path = path.display(), error);
            rejected(why, tr!("setup-record-damaged-remedy"))
        })
    }

    /// Reconstructs the record from the files that the `set-up` script or a manual installation
    /// left. The record has no files if there is no such installation.
    pub fn discover(layout: &Layout) -> Result<Self, Failure> {
        let mut record = Self {
            asterisk_dir: layout.asterisk_dir.clone(),
            spool_dir: layout.spool_dir.clone(),
            settings: Settings::defaults(layout),
            moved: BTreeMap::new(),
            files: BTreeMap::new(),
            directories: BTreeSet::new(),
            owners: BTreeMap::new(),
        };
        let names = samples::file_names();
        let paths = names.map(|name| layout.asterisk_dir.join(name)).filter(|path| path.exists());
        record.files.extend(paths.map(|path| (path, BTreeSet::new())));
        if let Some(text) = read_lossy(&layout.asterisk_dir.join(DIAL_PLAN.name))? {
            dial_plan::recover_settings(&text, layout.is_freepbx, &mut record.settings);
        }
        if let Some(text) = read_lossy(&layout.asterisk_dir.join(moved::FILE))? {
            record.moved = dial_plan::queue_routes(&text).collect();
        }
        let filter = rtp_filter::path(layout);
        if let Some(text) = read_lossy(&filter)?.filter(|text| rtp_filter::is_generated(text)) {
            record.add_generated(&filter, &text);
        }
        let gateway = samples::read_gateway_config(layout)?;
        if let Some(site) = gateway.get("site").and_then(toml::Value::as_str) {
            site.clone_into(&mut record.settings.site);
        }
        // A gateway.toml that does not use this ARI user was written for another purpose.
        let ari = read_lossy(&layout.asterisk_dir.join(ARI.name))?;
        let password = ari.as_deref().and_then(samples::ari_password);
        if password.is_some() && password == samples::gateway_password(&gateway) {
            record.files.insert(layout.gateway_config(), BTreeSet::new());
        }
        Ok(record)
    }

    /// Records `text` as generated content of the file at `path`.
    pub fn add_generated(&mut self, path: &Path, text: &str) {
        self.files.entry(path.to_owned()).or_default().insert(fingerprint(text));
    }

    /// Returns whether `text`, the content of the file at `path`, was not generated by the setup.
    pub fn is_edited(&self, path: &Path, text: &str) -> bool {
        !self.files.get(path).is_some_and(|generated| generated.contains(&fingerprint(text)))
    }
}

/// Hashes a file's content, apart from the entries of moved queues in `gateway.toml`.
fn fingerprint(text: &str) -> String {
    HEXLOWER.encode(digest(&SHA256, moved::without_transfers(text).as_bytes()).as_ref())
}
