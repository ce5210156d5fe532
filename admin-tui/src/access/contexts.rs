//! The file of contexts, `contexts.toml`.
//!
//! A program replaces the whole file, and only one program at a time. A file that cannot be read is
//! never replaced.

use std::collections::BTreeMap;
use std::fs::{DirBuilder, File};
use std::io::{self, ErrorKind};
use std::os::unix::fs::DirBuilderExt;
use std::path::PathBuf;

use language::tr;
use serde::{Deserialize, Serialize};

use crate::failure::{ErrorCode, Failure};

pub(crate) const CONTEXTS_MAX: usize = 100;
/// Most endpoints of a context. No cluster has more voters, and they lead to the other nodes.
pub(crate) const ENDPOINTS_MAX: usize = 20;
/// Largest file in bytes: as many contexts as allowed, each with a path of 4 KiB and endpoints of
/// 260 bytes.
const FILE_BYTES_MAX: u64 = 1 << 20;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Contexts {
    /// The name of the context in use.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub in_use: Option<String>,
    /// Contexts by name.
    #[serde(default, rename = "context")]
    pub contexts: BTreeMap<String, Context>,
}

/// The operator's identity for a cluster, and the addresses of its nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Context {
    /// The full path of the identity file.
    pub identity: PathBuf,
    /// Empty: the identity names the nodes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub endpoints: Vec<String>,
}

impl Contexts {
    pub(crate) fn find(&self, name: &str) -> Result<&Context, Failure> {
        self.contexts.get(name).ok_or_else(|| {
            let remedy = tr!(
                "`quorumcall context list` shows what there is, `quorumcall context add` makes one"
            );
            let what = tr!("there is no context {name}", name);
            Failure::new(ErrorCode::NotFound, what, tr!("none was added under this name"), remedy)
        })
    }
}

/// The place of the contexts on the disk.
#[derive(Clone, Debug)]
pub(crate) struct Store {
    folder: PathBuf,
    file: PathBuf,
}

impl Store {
    pub(crate) fn in_folder(folder: PathBuf) -> Self {
        Self { file: folder.join("contexts.toml"), folder }
    }

    /// All contexts. Empty if there is no file.
    pub(crate) fn read(&self) -> Result<Contexts, Failure> {
        let unusable = |why: String| {
            Failure::new(
                ErrorCode::Contexts,
                tr!("{file} cannot be used, and is left as it is", file = self.file.display()),
                why,
                tr!(
                    "correct it, or move it away and add the contexts again; --identity FILE does \
                 without it"
                ),
            )
        };
        let text = match proto::text_file::read(&self.file, FILE_BYTES_MAX) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Contexts::default()),
            Err(error) => {
                return Err(unusable(language::received(&error.to_string()).into_owned()));
            }
            Ok(text) => text,
        };
        toml::from_str(&text).map_err(|error| unusable(language::parser_message(error.message())))
    }

    /// Changes the contexts. If that fails, the file stays as it is.
    pub(crate) fn change<T>(
        &self,
        change: impl FnOnce(&mut Contexts) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let unwritten = |error: io::Error| {
            Failure::new(
                ErrorCode::Contexts,
                tr!("{file} was not changed", file = self.file.display()),
                error.to_string(),
                tr!("check the folder, its owner and the room on the disk"),
            )
        };
        DirBuilder::new().recursive(true).mode(0o700).create(&self.folder).map_err(unwritten)?;
        // Locked until the end of this function.
        let folder = File::open(&self.folder).map_err(unwritten)?;
        folder.lock().map_err(unwritten)?;
        let mut contexts = self.read()?;
        let done = change(&mut contexts)?;
        let text =
            toml::to_string(&contexts).map_err(|error| unwritten(io::Error::other(error)))?;
        let output = proto::files::Output::create(&self.file).map_err(unwritten)?;
        output.commit_with(text.as_bytes()).map_err(unwritten)?;
        Ok(done)
    }
}
