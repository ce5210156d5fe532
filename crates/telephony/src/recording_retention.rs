//! Remembers each queue's last retention period, so that the PBX's recordings of a deleted queue
//! still expire.

use std::path::Path;
use std::{fs, io};

use crate::durable_file::write_durably;
use crate::recordings::RetentionPeriods;

/// A JSON file beside the upload journal's entries, whose extension it must not have.
const FILE_NAME: &str = "retention.periods";

/// Saves the `current` periods in `dir`, and returns them together with those of former queues.
pub(crate) fn with_former_queues(dir: &Path, current: &RetentionPeriods) -> RetentionPeriods {
    let path = dir.join(FILE_NAME);
    update(&path, current).unwrap_or_else(|error| {
        let path = path.display();
        tracing::error!(%error, %path, "cannot update retention periods; deleted queues' recordings are kept");
        current.clone()
    })
}

fn update(path: &Path, current: &RetentionPeriods) -> io::Result<RetentionPeriods> {
    let saved: RetentionPeriods = match fs::read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => RetentionPeriods::new(),
        json => serde_json::from_slice(&json?)?,
    };
    let mut periods = saved.clone();
    periods.extend(current.clone());
    if periods != saved {
        write_durably(path, &serde_json::to_vec(&periods)?)?;
    }
    Ok(periods)
}
