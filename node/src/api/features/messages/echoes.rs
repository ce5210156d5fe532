//! Keeps bounces and other echoes of an erased customer's mail out of the log and the records.

use acd::features::conversations::{ConversationCommand, ConversationRoute, MessageContent};
use acd::ids::ThreadKey;
use acd::record::{Record, customers};
use acd::rejection::Rejection;
use acd::text::Label;
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;
use proto::stored::v1 as stored;
use storage::StorageError;
use storage::records::ErasedCustomers;
use tonic::Status;

use super::MessagesService;
use super::records::MessageReader;
use crate::api::common::missing_records::{
    peer_may_have_more, retry_later_error, still_replicating,
};
use crate::api::reads::records::customers::CustomerLookup;
use crate::errors;

/// Replaces the thread, id and text of a dropped message.
const PLACEHOLDER: &str = "quorumcall.erased";

impl<RT: AsyncRuntime> MessagesService<RT> {
    /// Reduces the receipt of an echo, or of a message that is read again after a restore, to its
    /// read position if its customer is erased.
    pub(super) async fn filter_echo(
        &self,
        command: &mut ConversationCommand,
    ) -> Result<(), Status> {
        let ConversationCommand::Receive { thread, id, content, route, .. } = command else {
            return Ok(());
        };
        let Some(recipient) = route.as_deref() else { return Ok(()) };
        let is_reread = self.node.state().view().centre().is_erased_reread(recipient, content);
        if !is_reread && !content.is_echo {
            return Ok(());
        }
        let invalid = |rejection: Rejection| errors::internal(rejection);
        if is_reread || self.is_still_erased(recipient).await? {
            tracing::info!(is_reread, "dropped a message from or about an erased customer");
            *thread = ThreadKey::new(PLACEHOLDER).map_err(invalid)?;
            *id = Label::new(PLACEHOLDER).map_err(invalid)?;
            *content = MessageContent::plain(PLACEHOLDER).map_err(invalid)?;
            *route = None;
        } else {
            let unmarked = stored::MessageContent { is_echo: false, ..(**content).clone() };
            *content = MessageContent::new(unmarked).map_err(invalid)?;
        }
        Ok(())
    }

    /// Returns whether the customer of `route` was erased, and has had no contact since.
    async fn is_still_erased(&self, route: &ConversationRoute) -> Result<bool, Status> {
        self.reads.read_barrier(true).await?;
        let ids = customers(route.channel, &route.attributes);
        let erased_at = self.node.state().view().centre().erasure_time(&ids);
        let Some(erased_at) = erased_at else { return Ok(false) };
        let read = self.read_records(&self.read_permits, move |reader| {
            Ok((has_contact(reader, &ids)?, reader.is_incomplete_since(erased_at)))
        });
        match read.await? {
            (false, true) if peer_may_have_more(&self.node) => {
                Err(retry_later_error(still_replicating()))
            }
            (has_contact, _) => Ok(!has_contact),
        }
    }
}

/// Returns whether a customer has an open conversation, or a record that no erasure covers.
fn has_contact(reader: &MessageReader, ids: &[String]) -> Result<bool, StorageError> {
    let erased = {
        let view = reader.state.view();
        let centre = view.centre();
        let open = centre.conversations().filter_map(|it| centre.contact(&it.contact));
        if open.flat_map(|it| customers(it.channel, &it.attributes)).any(|id| ids.contains(&id)) {
            return Ok(true);
        }
        ErasedCustomers::by(centre)
    };
    let recent = reader.state.recent_records();
    let lookup = CustomerLookup::new(&reader.store, &recent);
    for id in ids {
        let is_found = lookup.any(id, LogTime(0)..LogTime(u64::MAX), |logged| {
            Ok(matches!(&logged.record, Record::Contact(it) if !erased.must_erase(logged.index, it)))
        })?;
        if is_found {
            return Ok(true);
        }
    }
    Ok(false)
}
