//! Receives an incremental backup from a node, for an archive.

use std::cell::RefCell;
use std::time::Instant;

use backup::{Archive, Keys, Progress, SavedList, Source, Spool, Summary};
use i18n::tr;
use prost::Message;
use proto::api::v1::{SaveBackupResponse, StoredBackupObjects};

use super::{BackupRequest, PROGRESS_INTERVAL, read_list};
use crate::commands::snapshot::progress::TerminalProgress;
use crate::failure::Failure;
use crate::terminal::Terminal;

/// The terminal, on which both the source and the archive report.
#[derive(Clone, Copy)]
struct SharedProgress<'a, 't>(&'a RefCell<TerminalProgress<'t>>);

impl Progress for SharedProgress<'_, '_> {
    fn on_message(&mut self, text: &str) {
        self.0.borrow_mut().on_message(text);
    }
}

/// Returns a node's next message, or `None` after the last.
type Receiver<'a> = Box<dyn FnMut() -> Result<Option<SaveBackupResponse>, Failure> + 'a>;

/// A node's backup stream.
pub(super) struct NodeSource<'a, 't> {
    request: BackupRequest<'a>,
    progress: SharedProgress<'a, 't>,
    receive: Receiver<'a>,
    /// Holds the whole stream, if the archive may be too slow for the node.
    spool: Option<Spool>,
    bytes: usize,
    reported_at: Instant,
}

impl NodeSource<'_, '_> {
    pub fn save(
        request: BackupRequest<'_>,
        archive: &Archive,
        keys: &Keys,
        terminal: &mut dyn Terminal,
    ) -> Result<Summary, Failure> {
        let terminal = RefCell::new(TerminalProgress(terminal));
        let mut progress = SharedProgress(&terminal);
        let spool = archive.storage().is_remote().then(Spool::create).transpose()?;
        let reported_at = Instant::now();
        let mut source = NodeSource {
            request,
            progress,
            receive: Box::new(|| Ok(None)),
            spool,
            bytes: 0,
            reported_at,
        };
        archive.save(&mut source, keys, &mut progress)
    }
}

impl Source for NodeSource<'_, '_> {
    type Error = Failure;

    fn start(
        &mut self,
        stored: StoredBackupObjects,
        previous: Option<&str>,
    ) -> Result<String, Failure> {
        let BackupRequest { connection, seals, reason, lost, .. } = self.request;
        let mut stream = connection.request(|client| async move {
            client.incremental_backup(seals, reason, lost, &stored, previous).await
        })?;
        let endpoint = stream.endpoint().to_owned();
        self.progress.on_message(&tr!("backup-receiving", node = endpoint));
        self.receive = Box::new(move || {
            let next = stream.next_message();
            connection.request(|_| next)
        });
        if let Some(spool) = &mut self.spool {
            while let Some(message) = (self.receive)()? {
                spool.push(&message)?;
            }
        }
        Ok(endpoint)
    }

    fn next_message(&mut self) -> Result<Option<SaveBackupResponse>, Failure> {
        let message = match &mut self.spool {
            Some(spool) => spool.pop()?,
            None => (self.receive)()?,
        };
        self.bytes += message.as_ref().map_or(0, Message::encoded_len);
        if self.reported_at.elapsed() >= PROGRESS_INTERVAL {
            self.reported_at = Instant::now();
            let text = tr!("s3-increment-progress", sum = self.bytes / 1_000_000);
            self.progress.on_message(&format!("  {text}"));
        }
        Ok(message)
    }

    fn list(&mut self) -> Result<SavedList, Failure> {
        read_list(self.request.connection)
    }
}
