//! Validates the other id of a customer link.
//!
//! Everyone who is linked to the same id shares one history, export and erasure. Free text, such as a
//! first name, would therefore join strangers.

use acd::command::NumberKind;
use acd::customer_id::canonical;
use acd::features::conversations::is_email_address;
use acd::ids::PrincipalId;
use acd::record::Record;
use acd::time::LogTime;
use i18n::error_text;
use i18n::numbers::{classify, customer_id_variants, normalise_customer_id};
use openraft_rt::AsyncRuntime;
use storage::StorageError;
use storage::records::{ErasedCustomers, Expiry, SearchKey};
use tonic::Status;

use super::MessagesService;
use super::access::agent_of;
use super::records::MessageReader;
use crate::api::reads::service::pagination::{PageRequest, read_page};
use crate::errors;

impl<RT: AsyncRuntime> MessagesService<RT> {
    /// Returns the normalised form of `text` if it is a valid e-mail address or telephone number, or
    /// the id of a customer whom the agent `principal` can find in the workspace's search.
    pub(in crate::api::features) async fn resolve_link_target(
        &self,
        principal: &PrincipalId,
        text: &str,
    ) -> Result<String, Status> {
        let board = self.node.state().view().centre().board();
        let id = normalise_customer_id(&board, text.trim());
        let is_number = classify(None, &id).is_some_and(|it| it.kind == NumberKind::Public);
        if is_number || is_email_address(&canonical(&id)) {
            return Ok(id);
        }
        // The agent may have found the customer through another node.
        self.reads.read_barrier(true).await?;
        let principal = principal.clone();
        let read = self.read_records(&self.read_permits, move |reader| {
            Ok(is_visible_customer(reader, &principal, &id)?.then_some(id))
        });
        read.await?.ok_or_else(|| errors::invalid_argument(error_text!("link-customer-unknown")))
    }
}

/// Returns whether `id` is the customer of a closed contact that the agent `principal` may see. An id
/// that occurs only in earlier links does not count.
fn is_visible_customer(
    reader: &MessageReader,
    principal: &PrincipalId,
    id: &str,
) -> Result<bool, StorageError> {
    let (board, agent, erased, from) = {
        let view = reader.state.view();
        let centre = view.centre();
        let Some(agent) = agent_of(centre, principal) else { return Ok(false) };
        let retained_since = Expiry::at(centre.now(), centre.retention()).contacts;
        (centre.board(), agent.clone(), ErasedCustomers::by(centre), retained_since)
    };
    let visible = board.past_seen(&agent, None);
    let recent = reader.state.recent_records();
    let by = SearchKey::Customers(customer_id_variants(&board, id));
    let to = LogTime(u64::MAX);
    let page = PageRequest { by, from, to, limit: 1, after: None, newest_first: true };
    let (found, _) = read_page(&reader.store, &recent, page, |logged| {
        let Record::Contact(record) = &logged.record else { return None };
        let is_match = visible.has(&record.queue)
            && normalise_customer_id(&board, &record.established_customer()?) == id
            && !erased.must_erase(logged.index, record);
        is_match.then_some(())
    })?;
    Ok(!found.is_empty())
}
