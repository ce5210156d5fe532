//! Keeps pending parts across restarts, as one small JSON file each.
//!
//! A file names its customer. It is deleted once the part is uploaded, or erased on the PBX.

use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};
use std::{fs, io};

use tokio::task::spawn_blocking;
use upstream::service_health::{FailureKind, ServiceHandle, ServiceKind, ServiceRegistry};

use super::part::PendingPart;
use crate::durable_file::write_durably;

/// The name under which unreadable entries appear in `service list`.
const SERVICE_NAME: &str = "upload-journal";

/// The directory of pending parts. Failed writes are only logged, because uploads continue from
/// memory.
pub(super) struct UploadJournal {
    dir: Option<PathBuf>,
    services: ServiceRegistry,
    /// Registered while entries are unreadable.
    failure: Option<ServiceHandle>,
}

impl UploadJournal {
    pub fn new(dir: Option<PathBuf>, services: ServiceRegistry) -> Self {
        Self { dir, services, failure: None }
    }

    /// Returns the readable parts, and raises or clears the alarm for the unreadable ones.
    pub async fn load(&mut self) -> Vec<PendingPart> {
        let (parts, unreadable) = self.access("load", |dir| Ok(read_entries(dir))).await;
        self.failure = (unreadable > 0).then(|| {
            let service = self.services.register(ServiceKind::RecordingFiles, SERVICE_NAME);
            service.set_backlog(unreadable);
            let why = "unreadable upload journal entries; the connector's log names them";
            service.report_failure(FailureKind::Rejected, why);
            service.confirm_failure();
            service
        });
        parts
    }

    /// Returns whether the last [load](Self::load) skipped entries.
    pub fn has_unreadable_entries(&self) -> bool {
        self.failure.is_some()
    }

    /// Creates or replaces a part's file durably.
    pub async fn save(&self, part: PendingPart) {
        self.access("save", move |dir| {
            write_durably(&entry_path(dir, &part.name), &serde_json::to_vec(&part)?)
        })
        .await
    }

    /// Updates the entries' modification times, from which the next connector dates its outage.
    pub async fn touch(&self, names: Vec<String>) {
        self.access("touch", move |dir| {
            names.iter().try_for_each(|name| {
                fs::File::open(entry_path(dir, name))?.set_modified(SystemTime::now())
            })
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
        let Some(dir) = &self.dir else { return T::default() };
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

/// Returns the parts in `dir`, and the number of unreadable entries. Blocks.
fn read_entries(dir: &Path) -> (Vec<PendingPart>, u64) {
    let paths: io::Result<Vec<_>> =
        fs::read_dir(dir).and_then(|files| files.map(|file| Ok(file?.path())).collect());
    let paths = match paths {
        Ok(paths) => paths,
        Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
        Err(error) => {
            tracing::error!(dir = %dir.display(), %error, "cannot list the upload journal");
            return (Vec::new(), 1);
        }
    };
    let (mut parts, mut unreadable) = (Vec::new(), 0);
    for path in paths.iter().filter(|path| path.extension().is_some_and(|it| it == "json")) {
        match read_entry(path) {
            Ok(part) => parts.push(part),
            Err(error) => {
                tracing::error!(path = %path.display(), %error, "unreadable upload journal entry; its recording stays on the PBX");
                unreadable += 1;
            }
        }
    }
    (parts, unreadable)
}

fn read_entry(path: &Path) -> io::Result<PendingPart> {
    let mut part: PendingPart = serde_json::from_slice(&fs::read(path)?)?;
    if part.key_log.is_some() {
        let touched = path.metadata()?.modified()?.duration_since(UNIX_EPOCH).unwrap_or_default();
        part.begin_outage(touched.as_millis() as u64);
    }
    Ok(part)
}

fn entry_path(dir: &Path, name: &str) -> PathBuf {
    dir.join(format!("{}.json", name.replace('/', "_")))
}

#[cfg(test)]
mod tests {
    use upstream::service_health::ServiceState;

    use super::*;
    use crate::recording_upload::{PartEvent, PartOrigin};

    #[tokio::test]
    async fn damaged_entry_is_reported_until_deleted() {
        let (dir, services) =
            (tempfile::tempdir().expect("a directory"), ServiceRegistry::default());
        let mut journal = UploadJournal::new(Some(dir.path().into()), services.clone());
        let entry = dir.path().join("damaged.json");
        fs::write(&entry, "{").expect("writable");
        journal.load().await;
        let service = services.snapshot().pop().expect("a service");
        let expected = (ServiceKind::RecordingFiles, ServiceState::Rejected, Some(1));
        assert_eq!((service.kind, service.state, service.backlog), expected);
        fs::remove_file(entry).expect("writable");
        journal.load().await;
        assert!(services.snapshot().is_empty());
    }

    #[tokio::test]
    async fn journal_keeps_latest_state_and_skips_damaged_files() {
        let dir = tempfile::tempdir().expect("a directory");
        let mut journal = UploadJournal::new(Some(dir.path().join("uploads")), Default::default());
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
