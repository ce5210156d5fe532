//! The contexts file, `contexts.toml`.
//!
//! Updates replace the whole file under an exclusive lock. An unreadable file is never overwritten.

use std::collections::BTreeMap;
use std::fs::{DirBuilder, File};
use std::io::{self, ErrorKind};
use std::os::unix::fs::DirBuilderExt;
use std::path::PathBuf;

use i18n::tr;
use serde::{Deserialize, Serialize};

use crate::failure::{ErrorCode, Failure};

pub(crate) const CONTEXTS_MAX: usize = 100;
/// The maximum number of endpoints in a context. No cluster has more voters, and other nodes are
/// discovered through them.
pub(crate) const ENDPOINTS_MAX: usize = 20;
/// The maximum size of `contexts.toml` in bytes: enough for the maximum number of contexts, each
/// with a 4 KiB path and 260-byte endpoints.
const FILE_BYTES_MAX: u64 = 1 << 20;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Contexts {
    /// The name of the current context.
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
    /// The absolute path of the identity file.
    pub identity: PathBuf,
    /// Node addresses. If empty, those in the identity file are used.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub endpoints: Vec<String>,
}

impl Contexts {
    pub(crate) fn find(&self, name: &str) -> Result<&Context, Failure> {
        self.contexts.get(name).ok_or_else(|| {
            let remedy = tr!("context-not-found-remedy");
            let what = tr!("context-not-found", name);
            Failure::new(ErrorCode::NotFound, what, tr!("context-not-found-cause"), remedy)
        })
    }
}

/// The on-disk location of the contexts.
#[derive(Clone, Debug)]
pub(crate) struct ContextStore {
    dir: PathBuf,
    file: PathBuf,
}

impl ContextStore {
    pub(crate) fn in_dir(dir: PathBuf) -> Self {
        Self { file: dir.join("contexts.toml"), dir }
    }

    /// Reads all contexts. A missing file counts as empty.
    pub(crate) fn read(&self) -> Result<Contexts, Failure> {
        let unusable = |why: String| {
            Failure::new(
                ErrorCode::Contexts,
                tr!("context-file-unusable", file = self.file.display()),
                why,
                tr!("context-file-unusable-remedy"),
            )
        };
        let text = match proto::text_file::read(&self.file, FILE_BYTES_MAX) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Contexts::default()),
            Err(error) => {
                return Err(unusable(i18n::localise_received(&error.to_string()).into_owned()));
            }
            Ok(text) => text,
        };
        toml::from_str(&text).map_err(|error| unusable(i18n::reword_parser_error(error.message())))
    }

    /// Applies `change` and saves the result. On failure the file is unchanged.
    pub(crate) fn update<T>(
        &self,
        change: impl FnOnce(&mut Contexts) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let unwritten = |error: io::Error| {
            Failure::new(
                ErrorCode::Contexts,
                tr!("context-file-not-saved", file = self.file.display()),
                error.to_string(),
                tr!("context-file-not-saved-remedy"),
            )
        };
        DirBuilder::new().recursive(true).mode(0o700).create(&self.dir).map_err(unwritten)?;
        // The lock is held until this function returns.
        let dir = File::open(&self.dir).map_err(unwritten)?;
        dir.lock().map_err(unwritten)?;
        let mut contexts = self.read()?;
        let done = change(&mut contexts)?;
        let text =
            toml::to_string(&contexts).map_err(|error| unwritten(io::Error::other(error)))?;
        let output = proto::files::Output::create(&self.file).map_err(unwritten)?;
        output.commit_with(text.as_bytes()).map_err(unwritten)?;
        Ok(done)
    }
}
