//! Ownership check for the data directory.

use std::path::Path;

use i18n::tr;

use crate::dir::is_foreign_owned;
use crate::explain::Explanation;
use crate::program::failure::Failure;

/// Rejects a directory owned by another user, such as the service's directory when running as root.
pub fn check_owner(data_dir: &Path) -> Result<(), Failure> {
    if !is_foreign_owned(data_dir) {
        return Ok(());
    }
    Err(Explanation::new(
        "E-FOLDER-OWNER",
        tr!("node-directory-other-owner", file = data_dir.display()),
        "the directory belongs to another user, whose node could not read files that you create",
        "run the same command as that user; for the service: `runuser -u quorumcall -- …`",
    )
    .into())
}
