//! Records the files of replies that were delivered before the upgrade to feature level 7, which
//! would otherwise be deleted as unreferenced. Only their message records name them.

use std::time::Duration;

use acd::features::conversations::limits::{RECENT_FOR, SENT_FILES_BATCH_MAX};
use acd::features::conversations::{ConversationCommand, MessageAuthor};
use acd::record::{ContactFile, MessageRecord};
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;
use storage::StorageError;
use storage::records::{Expiry, SearchKey};
use tonic::Code;

use super::PAGE_MESSAGES_MAX;
use super::records::MessageReader;
use crate::api::common::missing_records::has_recoverable_gap;
use crate::api::features::outbound::{Failure, is_cluster_leader, submit};
use crate::api::reads::service::pagination::{self, PageRequest, read_page};
use crate::errors;
use crate::node::Node;

const CHECK_INTERVAL: Duration = Duration::from_secs(2);
const RETRY_DELAY: Duration = Duration::from_secs(30);

/// Runs until the future is dropped. Waits out a gap in the records, as the garbage collector does.
pub(super) async fn run<RT: AsyncRuntime>(node: Node<RT>) {
    loop {
        RT::sleep(CHECK_INTERVAL).await;
        let is_due = node.state().view().centre().has_unrecorded_files();
        if is_due
            && is_cluster_leader(&node)
            && !has_recoverable_gap(&node)
            && let Err(error) = record_files(&node).await
        {
            tracing::warn!(%error, "failed to record the files of earlier replies; will retry");
            RT::sleep(RETRY_DELAY).await;
        }
    }
}

/// Records each file that a node still has. A repeated record is harmless.
async fn record_files<RT: AsyncRuntime>(node: &Node<RT>) -> Result<(), Failure> {
    let (erasure, from) = {
        let view = node.state().view();
        let centre = view.centre();
        // Restarts extend an asset's grace period, so a file can be older than that.
        let recent = LogTime(centre.now().0.saturating_sub(RECENT_FOR.0));
        let retained = Expiry::at(centre.now(), centre.retention()).contacts;
        (centre.erasures().latest_index(), recent.max(retained))
    };
    let reader = MessageReader::new(node.records(), node.state());
    let sent = RT::spawn_blocking(move || read_sent_files(&reader, from)).await;
    let sent = sent.map_err(|error| Failure::Unavailable(errors::relayed(error)))?;
    let mut stored = Vec::new();
    for file in sent.map_err(pagination::refused)? {
        match node.assets().replicate(file.asset).await {
            Ok(()) => stored.push(file),
            Err(status) if status.code() == Code::NotFound => {}
            Err(status) => return Err(status.into()),
        }
    }
    let command = |files: &[ContactFile], is_last| ConversationCommand::RecordSentFiles {
        files: files.to_vec(),
        erasure,
        is_last,
    };
    for batch in stored.chunks(SENT_FILES_BATCH_MAX) {
        submit(node, command(batch, false)).await?;
    }
    submit(node, command(&[], true)).await
}

/// Returns the attachments of agents' messages since `from`.
fn read_sent_files(
    reader: &MessageReader,
    from: LogTime,
) -> Result<Vec<ContactFile>, StorageError> {
    let recent = reader.state.recent_records();
    let (to, limit) = (LogTime(u64::MAX), PAGE_MESSAGES_MAX as usize);
    let (mut files, mut after) = (Vec::new(), None);
    loop {
        let by = SearchKey::Feature(MessageRecord::timeline_key());
        let page = PageRequest { by, from, to, limit, after, newest_first: false };
        let (found, next) = read_page(&reader.store, &recent, page, |logged| {
            let message = reader.message(logged)?;
            message.posted().filter(|posted| posted.author == MessageAuthor::Agent)?;
            Some(Vec::from_iter(ContactFile::of_message(message)))
        })?;
        files.extend(found.into_iter().flatten());
        after = next;
        if after.is_none() {
            return Ok(files);
        }
    }
}
