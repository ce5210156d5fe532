//! Keeps pending parts across restarts, as one small JSON file each. The files hold no customer data.

use std::path::{Path, PathBuf};
use std::{fs, io};

use tokio::task::spawn_blocking;

use super::part::PendingPart;
use crate::durable_file::write_durably;

/// The directory of pending parts. Failures are only logged, because uploads continue from memory.
pub(super) struct UploadJournal(pub Option<PathBuf>);

impl UploadJournal {
    /// Returns the parts that an earlier connector left behind.
    pub async fn load(&self) -> Vec<PendingPart> {
        self.access("load", |dir| {
            let mut parts = Vec::new();
            for file in fs::read_dir(dir)? {
                let path = file?.path();
                if path.extension().is_none_or(|extension| extension != "json") {
                    continue;
                }
                match fs::read(&path).and_then(|json| Ok(serde_json::from_slice(&json)?)) {
                    Ok(part) => parts.push(part),
                    Err(error) => {
                        tracing::warn!(path = %path.display(), %error, "skipped an upload journal entry");
                    }
                }
            }
            Ok(parts)
        })
        .await
    }

    /// Creates or replaces a part's file durably.
    pub async fn save(&self, part: PendingPart) {
        self.access("save", move |dir| {
            write_durably(&entry_path(dir, &part.name), &serde_json::to_vec(&part)?)
        })
        .await
    }

    pub async fn remove(&self, name: String) {
        self.access("remove", move |dir| fs::remove_file(entry_path(dir, &name))).await
    }

    async fn access<T: Default + Send + 'static>(
        &self,
        operation: &str,
        job: impl FnOnce(&Path) -> io::Result<T> + Send + 'static,
    ) -> T {
        let Some(dir) = &self.0 else { return T::default() };
        let owned_dir = dir.clone();
        let result = spawn_blocking(move || job(&owned_dir)).await;
        result.unwrap_or_else(|error| Err(error.into())).unwrap_or_else(|error| {
            // The directory is created with its first entry.
            if error.kind() != io::ErrorKind::NotFound {
                tracing::warn!(dir = %dir.display(), operation, %error, "upload journal access failed");
            }
            T::default()
        })
    }
}

fn entry_path(dir: &Path, name: &str) -> PathBuf {
    dir.join(format!("{}.json", name.replace('/', "_")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recording_upload::{PartEvent, PartOrigin};

    #[tokio::test]
    async fn journal_keeps_latest_state_and_skips_damaged_files() {
        let dir = tempfile::tempdir().expect("a directory");
        let journal = UploadJournal(Some(dir.path().join("uploads")));
        assert_eq!(journal.load().await, []);
        let mut part = PendingPart::new("day/a.1-2@support".into(), PartOrigin::default(), 7);
        journal.save(part.clone()).await;
        part.apply(&PartEvent::Paused, 9);
        journal.save(part.clone()).await;
        fs::write(dir.path().join("uploads/damaged.json"), "{").expect("writable");
        assert_eq!(journal.load().await, [part.clone()]);
        journal.remove(part.name).await;
        assert_eq!(journal.load().await, []);
    }
}
