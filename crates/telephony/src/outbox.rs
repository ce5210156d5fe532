//! Reports that outlive their calls, kept on disk until the cluster has committed them.
//!
//! Both kinds are idempotent. A file holds customer data, and is deleted on delivery.

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use std::{fs, io};

use client::{Client, ClientError};
use futures::future::join_all;
use proto::api::v1::OptOutRequest;
use proto::stored::v1::contact_command::Annotate;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use tokio::task::{JoinSet, spawn_blocking};
use upstream::service_health::{FailureKind, ServiceHandle, ServiceKind, ServiceRegistry};

use crate::config::ConnectorConfig;
use crate::durable_file::write_durably;

const RETRY_DELAY: Duration = Duration::from_secs(10);
/// The name under which undeliverable reports appear in `service list`.
const SERVICE_NAME: &str = "outbox";

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Report {
    /// A customer has pressed the opt-out key.
    OptOut { number: String },
    /// A flow to which an agent transferred the call has ended.
    FlowResult { contact: String, note: String },
}

/// Owns one delivery task per report. The tasks stop when this is dropped.
pub(crate) struct Outbox {
    dir: Option<PathBuf>,
    courier: Courier,
    tasks: JoinSet<()>,
}

impl Outbox {
    /// Starts delivering the reports that an earlier connector left behind.
    pub fn start(config: &ConnectorConfig, client: watch::Receiver<Client>) -> Self {
        let dir = config.recordings.upload_journal.as_ref().map(|dir| dir.join("outbox"));
        let (courier, mut tasks) =
            (Courier { client, services: config.services.clone() }, JoinSet::new());
        if let Some(dir) = &dir {
            tasks.spawn(courier.clone().resume(dir.clone()));
        }
        Self { dir, courier, tasks }
    }

    pub fn send(&mut self, report: Report) {
        while self.tasks.try_join_next().is_some() {}
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_nanos();
        let path = self.dir.as_ref().map(|dir| dir.join(format!("{now}.json")));
        let courier = self.courier.clone();
        self.tasks.spawn(async move {
            let path = match path {
                Some(path) => save_report(path, report.clone()).await,
                None => None,
            };
            courier.deliver(&report, path.as_deref()).await;
        });
    }
}

#[derive(Clone)]
struct Courier {
    client: watch::Receiver<Client>,
    services: ServiceRegistry,
}

impl Courier {
    /// Delivers the reports in `dir`. Raises an alarm while the directory is unreadable.
    async fn resume(self, dir: PathBuf) {
        let mut alarm = None;
        let paths = loop {
            match list_reports(&dir) {
                Ok(paths) => break paths,
                Err(error) => tracing::error!(?dir, %error, "cannot list the outbox; will retry"),
            }
            alarm.get_or_insert_with(|| self.raise_alarm());
            tokio::time::sleep(RETRY_DELAY).await;
        };
        drop(alarm);
        join_all(paths.iter().map(|path| self.deliver_file(path))).await;
    }

    /// Delivers the report in `file`. Raises an alarm while the file is unreadable.
    async fn deliver_file(&self, file: &Path) {
        let mut alarm = None;
        while may_exist(file) {
            match read_report(file) {
                Ok(report) => return self.deliver(&report, Some(file)).await,
                Err(error) => tracing::error!(?file, %error, "unreadable outbox entry; will retry"),
            }
            alarm.get_or_insert_with(|| self.raise_alarm());
            tokio::time::sleep(RETRY_DELAY).await;
        }
    }

    /// Retries until `report` is committed, or an operator deletes its file.
    async fn deliver(&self, report: &Report, file: Option<&Path>) {
        let mut alarm = None;
        while file.is_none_or(may_exist)
            && let Err(error) = self.submit(report).await
        {
            tracing::error!(?file, %error, "outbox delivery failed; will retry");
            if !matches!(error, ClientError::Unavailable { .. } | ClientError::Unknown { .. }) {
                alarm.get_or_insert_with(|| self.raise_alarm());
            }
            tokio::time::sleep(RETRY_DELAY).await;
        }
        if let Some(Err(error)) = file.filter(|it| may_exist(it)).map(fs::remove_file) {
            tracing::error!(?file, %error, "cannot delete a delivered outbox entry");
        }
    }

    async fn submit(&self, report: &Report) -> Result<(), ClientError> {
        let client = self.client.borrow().clone();
        match report.clone() {
            Report::OptOut { number } => client.opt_out(&OptOutRequest { number }).await.map(drop),
            Report::FlowResult { contact, note } => {
                let command = Annotate { contact, notes: note, ..Default::default() };
                client.annotate_contact(None, &command).await.map(drop)
            }
        }
    }

    /// Raises an alarm that lasts until the returned handle is dropped.
    fn raise_alarm(&self) -> ServiceHandle {
        let service = self.services.register(ServiceKind::PbxFeature, SERVICE_NAME);
        let why = "an opt-out or a flow's result is not stored; the connector's log names its file";
        service.report_failure(FailureKind::Rejected, why);
        service.confirm_failure();
        service
    }
}

/// Returns whether `file` exists or cannot be examined, so that an I/O error drops no report.
fn may_exist(file: &Path) -> bool {
    file.try_exists().unwrap_or(true)
}

fn list_reports(dir: &Path) -> io::Result<Vec<PathBuf>> {
    if !dir.try_exists()? {
        return Ok(Vec::new());
    }
    let paths = fs::read_dir(dir)?.map(|file| file.map(|it| it.path()));
    let mut paths = paths.collect::<io::Result<Vec<_>>>()?;
    paths.retain(|path| path.extension().is_some_and(|it| it == "json"));
    Ok(paths)
}

fn read_report(path: &Path) -> io::Result<Report> {
    Ok(serde_json::from_slice(&fs::read(path)?)?)
}

/// Returns `path` if the file was written. Otherwise the report is delivered from memory.
async fn save_report(path: PathBuf, report: Report) -> Option<PathBuf> {
    let write = move || write_durably(&path, &serde_json::to_vec(&report)?).map(|()| path);
    let result = spawn_blocking(write).await.unwrap_or_else(|error| Err(error.into()));
    result
        .inspect(|path| tracing::debug!(path = %path.display(), "saved an outbox entry"))
        .inspect_err(|error| tracing::error!(%error, "cannot write an outbox entry"))
        .ok()
}
