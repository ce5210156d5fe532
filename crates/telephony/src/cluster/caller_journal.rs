//! Keeps the callers who were turned away, or left before a queue, on disk, until the cluster records them.
//!
//! Each caller has one file: the end of the call in milliseconds since the Unix epoch, as eight
//! big-endian bytes, and then the encoded report. A thread does the I/O, so no call waits for the
//! disk. The cluster drops the data of a customer who was erased in the meantime.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::mpsc;
use std::thread::{self, JoinHandle};
use std::time::{Duration, UNIX_EPOCH};
use std::{fs, io};

use prost::Message;
use proto::stored::v1::CallerReport;
use upstream::service_health::{FailureKind, ServiceHandle, ServiceKind, ServiceRegistry};

use crate::durable_file::write_durably;

const EXTENSION: &str = "caller";
/// The name under which a failure appears in `service list`.
const SERVICE_NAME: &str = "caller-journal";

/// A file's new content, or `None` to delete the file.
type FileUpdate = (PathBuf, Option<Vec<u8>>);

/// The journal's files. Dropping it waits for the pending writes.
pub(crate) struct CallerJournal {
    dir: PathBuf,
    files: BTreeMap<String, PathBuf>,
    /// The time at which the journal was opened, and a counter. Together they name a new file.
    opened: Duration,
    written: u64,
    writer: Option<(mpsc::Sender<FileUpdate>, JoinHandle<()>)>,
    /// Raised while the journal has entries that could not be read at the start.
    _read_alarm: Option<ServiceHandle>,
}

impl CallerJournal {
    /// Opens the journal in `dir`, and returns its reports with their current ages. Blocks on I/O.
    pub fn open(dir: PathBuf, services: ServiceRegistry) -> (Self, Vec<CallerReport>) {
        let (mut files, mut reports, mut is_damaged) = (BTreeMap::new(), Vec::new(), false);
        let paths = list_entries(&dir).unwrap_or_else(|error| {
            tracing::error!(?dir, %error, "cannot list the caller journal");
            is_damaged = true;
            Vec::new()
        });
        for file in paths {
            match read_entry(&file) {
                Ok(report) => {
                    files.insert(report.call.clone(), file);
                    reports.push(report);
                }
                Err(error) => {
                    tracing::error!(?file, %error, "unreadable caller journal entry");
                    is_damaged = true;
                }
            }
        }
        let read_alarm = is_damaged.then(|| raise_alarm(&services));
        let (sender, updates) = mpsc::channel();
        let writer = Some((sender, thread::spawn(move || write_updates(updates, &services))));
        let opened = unix_time();
        (Self { dir, files, opened, written: 0, writer, _read_alarm: read_alarm }, reports)
    }

    /// Saves `report`, whose `age_ms` is the time since its call ended.
    pub fn save(&mut self, report: &CallerReport) {
        self.remove(&report.call);
        self.written += 1;
        let name = format!("{}-{}.{EXTENSION}", self.opened.as_nanos(), self.written);
        let file = self.dir.join(name);
        let ended_ms = (unix_time().as_millis() as u64).saturating_sub(report.age_ms);
        let mut content = ended_ms.to_be_bytes().to_vec();
        content.extend(report.encode_to_vec());
        self.files.insert(report.call.clone(), file.clone());
        self.send((file, Some(content)));
    }

    /// Deletes the entry of `call`, if there is one.
    pub fn remove(&mut self, call: &str) {
        if let Some(file) = self.files.remove(call) {
            self.send((file, None));
        }
    }

    fn send(&self, update: FileUpdate) {
        if self.writer.as_ref().is_none_or(|(sender, _)| sender.send(update).is_err()) {
            tracing::error!("caller journal not updated: its writer has stopped");
        }
    }
}

impl Drop for CallerJournal {
    fn drop(&mut self) {
        if let Some((sender, writer)) = self.writer.take() {
            drop(sender);
            if writer.join().is_err() {
                tracing::error!("the caller journal's writer panicked");
            }
        }
    }
}

fn unix_time() -> Duration {
    UNIX_EPOCH.elapsed().unwrap_or_default()
}

fn list_entries(dir: &Path) -> io::Result<Vec<PathBuf>> {
    if !dir.try_exists()? {
        return Ok(Vec::new());
    }
    let mut entries = Vec::new();
    for file in fs::read_dir(dir)? {
        let file = file?.path();
        match file.extension().and_then(|extension| extension.to_str()) {
            Some(EXTENSION) => entries.push(file),
            // An interrupted write may hold a caller's number.
            Some("tmp") => fs::remove_file(file)?,
            _ => {}
        }
    }
    Ok(entries)
}

fn read_entry(file: &Path) -> io::Result<CallerReport> {
    let content = fs::read(file)?;
    let (ended_ms, report) =
        content.split_first_chunk::<8>().ok_or(io::ErrorKind::UnexpectedEof)?;
    let report = CallerReport::decode(report).map_err(io::Error::other)?;
    let age_ms = (unix_time().as_millis() as u64).saturating_sub(u64::from_be_bytes(*ended_ms));
    Ok(CallerReport { age_ms, ..report })
}

/// Applies the updates in order. A failure raises an alarm until an update succeeds.
fn write_updates(updates: mpsc::Receiver<FileUpdate>, services: &ServiceRegistry) {
    let mut alarm = None;
    for (file, content) in updates {
        let result = match content {
            Some(content) => write_durably(&file, &content),
            None if file.exists() => fs::remove_file(&file),
            None => Ok(()),
        };
        if let Err(error) = result {
            tracing::error!(?file, %error, "cannot update the caller journal");
            alarm.get_or_insert_with(|| raise_alarm(services));
        } else {
            drop(alarm.take());
        }
    }
}

/// Raises an alarm that lasts until the returned handle is dropped.
fn raise_alarm(services: &ServiceRegistry) -> ServiceHandle {
    let service = services.register(ServiceKind::PbxFeature, SERVICE_NAME);
    let why = "a caller who was turned away is not stored; the connector's log names the file";
    service.report_failure(FailureKind::Rejected, why);
    service.confirm_failure();
    service
}
