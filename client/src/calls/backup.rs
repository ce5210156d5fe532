//! Backups, streamed from a node.

use std::time::Duration;

use bytes::Bytes;
use proto::api::v1 as api;
use proto::api::v1::backups_client::BackupsClient;
use proto::error_text::ErrorText;
use proto::record_gaps::RecordGaps;
use proto::stored::v1::BackupSegment;
use tokio::time::{Instant, sleep, timeout};
use tonic::{Code, Status, Streaming};

use crate::calls::older_node::explain_unknown_query;
use crate::connection::Client;
use crate::connection::error::{
    ClientError, can_retry_elsewhere, failed, format_status, is_retry_later,
};

/// Timeout for a backup's first chunk, which is long because the node first writes out its state.
const FIRST_CHUNK_TIMEOUT: Duration = Duration::from_secs(150);
/// Timeout for each backup chunk after the first.
const CHUNK_TIMEOUT: Duration = Duration::from_secs(60);
/// Number of passes over all nodes before a backup request fails. A lagging node may catch up
/// between passes.
const ROUNDS_MAX: usize = 3;
const ROUND_DELAY: Duration = Duration::from_secs(2);
/// The text that identifies the error from a node without the CA key. Nodes of earlier releases
/// signal this condition only in the error message.
const NO_CA_KEY: &str = "does not keep the authority's key";

/// A backup being streamed from a node.
pub struct Backup {
    endpoint: String,
    stream: Streaming<api::SaveBackupResponse>,
    first: Option<api::SaveBackupResponse>,
}

/// The options of a backup request that are the same for every attempt.
#[derive(Default)]
struct BackupOptions<'a> {
    reason: Option<&'a str>,
    /// The records that the backup may lack.
    lost: Vec<BackupSegment>,
    /// The caller's objects, for an incremental backup.
    stored: Option<&'a api::StoredBackupObjects>,
    /// The endpoint to try first.
    preferred: Option<&'a str>,
}

fn ranges_to_wire(gaps: &RecordGaps) -> Vec<BackupSegment> {
    gaps.ranges.iter().map(|it| BackupSegment { from: *it.start(), to: *it.end() }).collect()
}

/// Converts a node's rejection of a backup request.
fn rejected(status: &Status, is_incremental: bool) -> ClientError {
    let needs_upgrade = status.code() == Code::Unimplemented
        || ErrorText::from_status(status).is_some_and(|text| text.id.ends_with("needs-upgrade"));
    match is_incremental && needs_upgrade {
        true => explain_unknown_query(failed(status), acd::level::INCREMENTAL_BACKUPS),
        false => failed(status),
    }
}

impl Client {
    /// Requests a backup from each node in turn until one starts sending.
    ///
    /// `passphrase` encrypts the CA key; without it, the backup omits the key. `reason` is recorded
    /// in the audit log.
    pub async fn backup(
        &self,
        passphrase: Option<&str>,
        reason: Option<&str>,
    ) -> Result<Backup, ClientError> {
        let options = BackupOptions { reason, ..BackupOptions::default() };
        self.request_backup(passphrase, &options, &mut false).await
    }

    /// Requests a backup like [`backup`](Self::backup), but leaves the CA key out if no reachable
    /// node has it, as when the key is kept offline.
    pub async fn backup_with_ca_key_if_available(
        &self,
        passphrase: Option<&str>,
        reason: Option<&str>,
    ) -> Result<Backup, ClientError> {
        self.backup_without_records(passphrase, reason, &RecordGaps::default()).await
    }

    /// Like [`Self::backup_with_ca_key_if_available`], but accepts a backup that lacks the records
    /// of the `lost` log ranges, if no reachable node has them.
    pub async fn backup_without_records(
        &self,
        passphrase: Option<&str>,
        reason: Option<&str>,
        lost: &RecordGaps,
    ) -> Result<Backup, ClientError> {
        let options = BackupOptions { reason, lost: ranges_to_wire(lost), ..Default::default() };
        self.request_with_ca_key_if_available(passphrase, &options).await
    }

    /// Like [`Self::backup_without_records`], but omits the content of the `stored` objects. Read the
    /// result with `next_message`. Needs feature level 6.
    ///
    /// The endpoint `preferred` is tried first. It should be the source of the stored objects,
    /// because each node divides the records into its own files.
    pub async fn incremental_backup(
        &self,
        passphrase: Option<&str>,
        reason: Option<&str>,
        lost: &RecordGaps,
        stored: &api::StoredBackupObjects,
        preferred: Option<&str>,
    ) -> Result<Backup, ClientError> {
        let options =
            BackupOptions { reason, lost: ranges_to_wire(lost), stored: Some(stored), preferred };
        self.request_with_ca_key_if_available(passphrase, &options).await
    }

    async fn request_with_ca_key_if_available(
        &self,
        passphrase: Option<&str>,
        options: &BackupOptions<'_>,
    ) -> Result<Backup, ClientError> {
        let mut lacks_key = false;
        match self.request_backup(passphrase, options, &mut lacks_key).await {
            Err(ClientError::Unavailable { .. } | ClientError::NotYet { .. }) if lacks_key => {
                self.request_backup(None, options, &mut false).await
            }
            result => result,
        }
    }

    /// Requests a backup from each node in turn. Sets `lacks_key` if a node declines because it has
    /// no CA key.
    async fn request_backup(
        &self,
        passphrase: Option<&str>,
        options: &BackupOptions<'_>,
        lacks_key: &mut bool,
    ) -> Result<Backup, ClientError> {
        let began = Instant::now();
        let mut nodes: Vec<_> = self.nodes().collect();
        nodes.sort_by_key(|(endpoint, _)| Some(*endpoint) != options.preferred);
        let (mut last, mut are_all_too_early) = (String::new(), false);
        for round in 0..ROUNDS_MAX {
            if round > 0 {
                sleep(ROUND_DELAY).await;
            }
            last.clear();
            are_all_too_early = true;
            for &(endpoint, channel) in &nodes {
                // Use a new request per node, so that each node's backup gets its own audit entry.
                let rpc_request = api::SaveBackupRequest {
                    passphrase: passphrase.map(str::to_owned),
                    request: Some(self.attach_elevation(self.new_request().await)),
                    reason: options.reason.map(str::to_owned),
                    without_records: options.lost.clone(),
                };
                let mut client = BackupsClient::new(channel.clone());
                let started = timeout(FIRST_CHUNK_TIMEOUT, async {
                    let response = match options.stored.cloned() {
                        None => client.save(rpc_request).await?,
                        stored => {
                            let backup = Some(rpc_request);
                            let request = api::SaveIncrementalBackupRequest { backup, stored };
                            client.save_incremental(request).await?
                        }
                    };
                    let mut stream = response.into_inner();
                    let first = stream.message().await?;
                    Ok((stream, first))
                });
                match started.await {
                    Ok(Ok((stream, first))) => {
                        return Ok(Backup { endpoint: endpoint.to_owned(), stream, first });
                    }
                    Ok(Err(status)) if can_retry_elsewhere(&status) => {
                        let has_no_key = status.message().contains(NO_CA_KEY);
                        *lacks_key |= has_no_key;
                        // Another round would not help in either case.
                        are_all_too_early &= has_no_key || is_retry_later(status.metadata());
                        last.push_str(&format!("{endpoint}: {}; ", format_status(&status)));
                    }
                    Ok(Err(status)) => return Err(rejected(&status, options.stored.is_some())),
                    Err(_) => {
                        are_all_too_early = false;
                        last.push_str(&format!("{endpoint}: no response before the timeout; "));
                    }
                }
            }
            if are_all_too_early {
                break;
            }
        }
        let last = last.trim_end_matches("; ").to_owned();
        Err(match are_all_too_early {
            true => ClientError::NotYet { last },
            false => ClientError::Unavailable {
                within: Duration::from_secs(began.elapsed().as_secs()),
                last,
            },
        })
    }
}

impl Backup {
    /// Returns the endpoint of the node that is sending the backup.
    pub fn endpoint(&self) -> &str {
        &self.endpoint
    }

    /// Returns the next chunk, or `None` once the backup is complete.
    #[doc(alias = "next_chunk")]
    pub async fn piece(&mut self) -> Result<Option<Bytes>, ClientError> {
        Ok(self.next_message().await?.map(|message| message.bytes))
    }

    /// Like [`Self::piece`], but includes the objects of an incremental backup.
    pub async fn next_message(&mut self) -> Result<Option<api::SaveBackupResponse>, ClientError> {
        if let Some(first) = self.first.take() {
            return Ok(Some(first));
        }
        let broken = |message: String| ClientError::Failed { code: Code::Unavailable, message };
        match timeout(CHUNK_TIMEOUT, self.stream.message()).await {
            Ok(Ok(message)) => Ok(message),
            Ok(Err(status)) => Err(failed(&status)),
            Err(_) => Err(broken(format!("{} stopped sending data", self.endpoint))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn node_without_incremental_backups_needs_an_upgrade() {
        let error = rejected(&Status::unimplemented(""), true);
        assert!(matches!(error, ClientError::Refused { code, .. } if code == "needs-upgrade"));
        let error = rejected(&Status::failed_precondition("another cause"), true);
        assert!(matches!(error, ClientError::Failed { .. }));
    }
}
