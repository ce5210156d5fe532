//! Delivers voicemails from Asterisk to the cluster.
//!
//! Asterisk's recording directory is the spool: a file is deleted only once its contact is committed.
//! A message therefore outlasts a lost quorum, island mode, and restarts of the connector or Asterisk.

mod message;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use acd::features::prompts::wav;
use acd::features::voicemail::limits::{DURATION_MAX, DURATION_MIN};
use client::{Client, ClientError};
use proto::api::v1::DeliverVoicemailRequest;
use tokio::sync::{mpsc, watch};
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::{Instant, sleep, sleep_until};

use self::message::DIRECTORY;
pub use self::message::RecordedMessage;
use crate::ari::{AriLogin, BoxError, RecordingFiles};
use crate::config::ConnectorConfig;

/// The pause after Asterisk or the cluster was unavailable.
const RETRY_INTERVAL: Duration = Duration::from_secs(2);
/// The interval between attempts at a message that the cluster rejects, and the longest interval
/// between attempts to list the spool.
const SLOW_RETRY_INTERVAL: Duration = Duration::from_secs(60);

/// Owns the tasks that deliver voicemails, which stop when this is dropped.
pub struct VoicemailSpool {
    messages: mpsc::UnboundedSender<RecordedMessage>,
    _tasks: JoinSet<()>,
}

impl VoicemailSpool {
    /// Starts delivering, beginning with the messages that an earlier connector left behind.
    pub fn start(config: &ConnectorConfig, client: watch::Receiver<Client>) -> Self {
        let (messages, received) = mpsc::unbounded_channel();
        let (login, directory) = (config.asterisk.clone(), config.recordings.folder.clone());
        let mut tasks = JoinSet::new();
        tasks.spawn(recover(login.clone(), directory, messages.clone()));
        tasks.spawn(Courier { login, client }.run(received));
        Self { messages, _tasks: tasks }
    }

    /// Delivers `message` once Asterisk has finished recording it.
    pub fn deliver(&self, message: RecordedMessage) {
        // The task runs as long as `self` exists.
        let _ = self.messages.send(message);
    }
}

/// Sends the messages that are already in the spool to `found`.
async fn recover(
    login: AriLogin,
    directory: PathBuf,
    found: mpsc::UnboundedSender<RecordedMessage>,
) {
    // ARI can only list all recordings, which is expensive on a PBX that records calls.
    let mut names = spawn_blocking(move || list_on_disk(&directory)).await.unwrap_or_default();
    let mut pause = RETRY_INTERVAL;
    while names.is_none() {
        match RecordingFiles(&login).list().await {
            Ok(all) => names = Some(all),
            Err(error) => {
                // Asterisk also fails while its recording directory does not exist.
                tracing::debug!(%error, "failed to list voicemails; will retry");
                sleep(pause).await;
                pause = SLOW_RETRY_INTERVAL.min(2 * pause);
            }
        }
    }
    for message in names.iter().flatten().filter_map(|name| RecordedMessage::from_name(name)) {
        let _ = found.send(message);
    }
}

/// Lists the spool. Returns `None` if `recordings` is unreadable, or is empty and so may not be this
/// Asterisk's directory.
fn list_on_disk(recordings: &Path) -> Option<Vec<String>> {
    fs::read_dir(recordings).ok()?.next()?.ok()?;
    let spool = recordings.join(DIRECTORY);
    if !spool.try_exists().ok()? {
        return Some(Vec::new());
    }
    let name = |path: PathBuf| Some(format!("{DIRECTORY}/{}", path.file_stem()?.to_str()?));
    Some(fs::read_dir(spool).ok()?.flatten().filter_map(|file| name(file.path())).collect())
}

/// Moves one message at a time, so that a backlog does not saturate the site's link.
struct Courier {
    login: AriLogin,
    client: watch::Receiver<Client>,
}

struct PendingMessage {
    message: RecordedMessage,
    due: Instant,
    /// When the message was left, which the cluster compares with its customer's erasure.
    recorded: SystemTime,
    /// Whether only the file's deletion remains. The cluster forgets closed contacts, so it would
    /// not recognise a late retry.
    is_committed: bool,
}

impl Courier {
    async fn run(self, mut received: mpsc::UnboundedReceiver<RecordedMessage>) {
        // By name, which starts with the channel id and so sorts by the time of the call.
        let mut pending = BTreeMap::<String, PendingMessage>::new();
        loop {
            let due = pending.values().map(|it| it.due).min();
            tokio::select! {
                biased;
                message = received.recv() => {
                    let Some(message) = message else { return };
                    let recorded = message.call_started.unwrap_or_else(SystemTime::now);
                    let new =
                        PendingMessage { message, due: Instant::now(), recorded, is_committed: false };
                    pending.insert(new.message.name.clone(), new);
                }
                () = sleep_until(due.unwrap_or_else(Instant::now)), if due.is_some() => {
                    self.deliver_oldest(&mut pending).await;
                }
            }
        }
    }

    async fn deliver_oldest(&self, pending: &mut BTreeMap<String, PendingMessage>) {
        let (now, spooled) = (Instant::now(), pending.len());
        let Some(oldest) = pending.values_mut().find(|it| it.due <= now) else { return };
        let RecordedMessage { name, contact, queue, .. } = oldest.message.clone();
        match self.deliver(oldest).await {
            Ok(true) => drop(pending.remove(&name)),
            Ok(false) => oldest.due = now + RETRY_INTERVAL,
            Err(error) => {
                tracing::warn!(contact, queue, spooled, %error, "voicemail delivery failed; will retry");
                match error.downcast_ref() {
                    // All messages would fail, so they keep their order.
                    Some(ClientError::Unavailable { .. } | ClientError::Unknown { .. }) => {
                        sleep(RETRY_INTERVAL).await;
                    }
                    _ => oldest.due = Instant::now() + SLOW_RETRY_INTERVAL,
                }
            }
        }
    }

    /// Enqueues a message and deletes its file. Returns `false` if the caller is still speaking.
    async fn deliver(&self, pending: &mut PendingMessage) -> Result<bool, BoxError> {
        let RecordedMessage { name, contact, queue, attributes, .. } = pending.message.clone();
        let files = RecordingFiles(&self.login);
        if files.is_live(&name).await? {
            return Ok(false);
        }
        if !pending.is_committed
            && let Some(wav) = files.fetch(&name, DURATION_MAX).await?
            && wav::duration(wav.len() as u64) >= DURATION_MIN
        {
            // If the clock has gone back, the message counts as new.
            let age_ms = pending.recorded.elapsed().unwrap_or_default().as_millis() as u64;
            let request =
                DeliverVoicemailRequest { contact, queue, attributes, wav: wav.into(), age_ms };
            let client = self.client.borrow().clone();
            client.deliver_voicemail(&request).await?;
            pending.is_committed = true;
            tracing::info!(
                contact = request.contact,
                queue = request.queue,
                "delivered a voicemail"
            );
        }
        files.delete(&name).await?;
        Ok(true)
    }
}
