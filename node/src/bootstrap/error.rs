//! Cluster bootstrap errors.

use std::io;
use std::path::PathBuf;

use crate::config::ConfigError;
use crate::explain::{Explain, Explanation};
use crate::identity::IdentityError;
use i18n::tr;

#[derive(Debug, thiserror::Error)]
#[error("{}", self.line())]
pub enum BootstrapError {
    Plan(#[from] ConfigError),
    /// An identity cannot be created or written.
    Identity(#[from] IdentityError),
    /// The directory is not empty.
    NotEmpty {
        path: PathBuf,
    },
    Dir {
        path: PathBuf,
        error: io::Error,
    },
}

impl Explain for BootstrapError {
    fn explain(&self) -> Explanation {
        match self {
            Self::Plan(error) => error.explain(),
            Self::Identity(error) => error.explain(),
            Self::NotEmpty { path } => Explanation::new(
                "E-FOUND-NOT-EMPTY",
                tr!("bootstrap-directory-unusable", file = path.display()),
                "the directory is not empty and may hold the only copy of another cluster's key",
                "specify a directory that is empty or does not exist",
            ),
            Self::Dir { path, error } => Explanation::new(
                "E-FOUND-FOLDER",
                tr!("file-unusable", file = path.display()),
                error.to_string(),
                "specify a directory that this user can create",
            ),
        }
    }
}
