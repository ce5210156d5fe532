//! The list of erased customers for `quorumcall node restore`: a file that is given, or that a person names.

use std::path::{Path, PathBuf};

use crate::backup::BackupError;
use language::{ask_typist, tr};
use proto::erased::{self, ErasedList};

/// The largest list, in bytes: twice the size of a full one, in which all recordings have long names.
const LIST_BYTES_MAX: u64 = 64 << 20;

pub(super) fn read(path: &Path) -> Result<ErasedList, BackupError> {
    let failed = |error| BackupError::File { path: path.to_owned(), error };
    let text = proto::files::open(path)
        .and_then(|file| proto::text_file::read_from(file, LIST_BYTES_MAX))
        .map_err(failed)?;
    text.parse().map_err(|what| BackupError::List { path: path.to_owned(), what })
}

/// Asks the person who has typed the command for the file. None: nobody has, or there is no list.
pub(super) fn ask() -> Result<Option<PathBuf>, BackupError> {
    let question =
        tr!("List of erased customers (a file, none if nobody was erased, Enter without a list):");
    let answer = ask_typist(question);
    let answer = answer.map_err(|error| BackupError::File { path: "-".into(), error })?;
    Ok(erased::named(&answer))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_list_of_a_cluster_that_erased_nobody_may_be_empty() {
        assert_eq!(read(Path::new("/dev/null")).unwrap(), ErasedList::default());
    }
}
