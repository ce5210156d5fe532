//! An agent's search for closed contacts: those of a customer, or the agent's own.
//!
//! Results follow each queue's `past_for`, like the history in a screen pop. A complete number or
//! id is looked up in the index. Any other text is compared with the names and numbers in a bounded
//! number of the latest records.

use acd::channel::Channel;
use acd::ids::AgentId;
use acd::limits::CUSTOMER_BYTES_MAX;
use acd::record::{ContactRecord, Record};
use acd::time::LogTime;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use storage::StorageError;
use storage::records::{ErasedCustomers, Expiry, LoggedRecord, RecordStore, SearchKey};
use tonic::Status;

use super::WorkspaceService;
use super::screen_pop::past_contact;
use crate::api::common::catch_up::ensure_erasures_applied;
use crate::api::common::missing_records::unreadable_error;
use crate::api::reads::records::access::audit_agent_search;
use crate::api::reads::records::read_audit::audit_customer_read;
use crate::api::reads::records::text_search::TextQuery;
use crate::api::reads::service::Viewer;
use crate::api::reads::service::not_found_status;
use crate::api::reads::service::pagination::{PageRequest, read_page};
use crate::errors;
use crate::replica::ReplicaState;
use crate::rpc::Caller;

/// Maximum number of contacts in a response.
const RESULTS_MAX: usize = 50;
/// Minimum number of letters and digits in a search, so that it cannot list every customer.
const TEXT_CHARS_MIN: usize = 3;
/// The page size of a search by name or partial number. `read_page` scans at most ten pages.
const SCAN_PAGE_ROWS: usize = 1_000;
/// The attributes that identify a customer. A search compares no other attribute, and no notes.
const CUSTOMER_ATTRIBUTES: [&str; 5] = ["name", "from", "to", "callback", "customer"];

/// Returns the terms of a search for a customer.
fn parse_query(text: &str) -> Result<TextQuery, Status> {
    let request = api::ListRecordsRequest { text: Some(text.to_owned()), ..Default::default() };
    let is_specific = text.chars().filter(|c| c.is_alphanumeric()).count() >= TEXT_CHARS_MIN;
    TextQuery::parse(&request)?.filter(|_| is_specific).ok_or_else(|| {
        errors::invalid_argument(error_text!("search-text-too-short", min = TEXT_CHARS_MIN))
    })
}

impl<RT: AsyncRuntime> WorkspaceService<RT> {
    pub(super) async fn search(
        &self,
        caller: &Caller,
        agent: AgentId,
        text: Option<String>,
    ) -> Result<api::FoundContacts, Status> {
        let query = text.as_deref().map(parse_query).transpose()?;
        let node = self.reads.node();
        ensure_erasures_applied(node).await?;
        let (records, state) = (self.records.clone(), node.state().clone());
        // An island has only the records since the partition.
        let incomplete = self.reads.incomplete_since().is_some()
            || self.island_host.is_some()
            || records.is_index_incomplete();
        let customer = text.clone().filter(|text| text.len() <= CUSTOMER_BYTES_MAX);
        let scan = self.reads.scan(
            Viewer::Unscoped,
            false,
            |centre, _| {
                let slot = centre.agent_slot(&agent);
                let slot = slot.ok_or_else(|| not_found_status("agent", agent.as_str()))?;
                let retained_since = Expiry::at(centre.now(), centre.retention()).contacts;
                Ok((slot, ErasedCustomers::by(centre), retained_since))
            },
            move |board, _, (slot, erased, from)| {
                let agent = board.agent(slot);
                let visible = board.past_seen(agent, None);
                let recent = state.recent_records();
                let find = |by, limit, is_match: &dyn Fn(&ContactRecord) -> bool| {
                    let to = LogTime(u64::MAX);
                    let page = PageRequest { by, from, to, limit, after: None, newest_first: true };
                    let pick = |logged: &LoggedRecord| match &logged.record {
                        Record::Contact(record)
                            if record.consult_of.is_none()
                                && visible.has(&record.queue)
                                && is_match(record)
                                && !erased.must_erase(logged.index, record) =>
                        {
                            Some(record.clone())
                        }
                        _ => None,
                    };
                    read_page(&records, &recent, page, pick)
                };
                let mut is_customer = false;
                let (found, next) = match &query {
                    None => {
                        let is_own = |record: &ContactRecord| record.agents().contains(&agent.id());
                        find(SearchKey::Agent(agent.id().clone()), RESULTS_MAX, &is_own)?
                    }
                    Some(query) => {
                        let ids = customer.iter();
                        let ids: Vec<_> = ids
                            .flat_map(|id| i18n::numbers::customer_id_variants(board, id))
                            .collect();
                        let has_id = |record: &ContactRecord| {
                            record.customers().iter().any(|customer| ids.contains(customer))
                        };
                        let has_text = |record: &ContactRecord| {
                            let items =
                                record.attributes.items(|name| CUSTOMER_ATTRIBUTES.contains(&name));
                            query.occurs_in(items.map(|(_, value)| value))
                        };
                        let exact = match ids.is_empty() {
                            true => (Vec::new(), None),
                            false => find(SearchKey::Customers(ids.clone()), RESULTS_MAX, &has_id)?,
                        };
                        is_customer = !exact.0.is_empty();
                        match is_customer {
                            true => exact,
                            false => find(SearchKey::Time, SCAN_PAGE_ROWS, &has_text)?,
                        }
                    }
                };
                let more = next.is_some() || found.len() > RESULTS_MAX;
                let shown = found.iter().take(RESULTS_MAX);
                let contacts = shown.map(|record| summarise(&records, &state, record)).collect();
                let found = api::FoundContacts { contacts, more, incomplete };
                Ok::<_, StorageError>((found, is_customer))
            },
        );
        let (found, is_customer) = scan.await?.1.map_err(|error| unreadable_error(&error))?;
        match text {
            Some(text) => {
                let latest = found.contacts.first().filter(|_| is_customer);
                let latest = latest.map(|latest| latest.contact.clone());
                audit_agent_search(node, caller, &text, latest, found.contacts.len()).await?;
            }
            None if found.contacts.is_empty() => {}
            // The workspace reloads this list after every contact, so it is one entry an hour.
            None => audit_customer_read(node, caller, None, None).await?,
        }
        Ok(found)
    }
}

fn summarise(
    records: &RecordStore,
    state: &ReplicaState,
    record: &ContactRecord,
) -> api::found_contacts::Contact {
    let attribute = |wanted: &str| {
        let mut values = record.attributes.items(|name| name == wanted).map(|(_, value)| value);
        values.find(|value| !value.is_empty()).map(str::to_owned)
    };
    let address = match record.channel {
        Channel::Outgoing => attribute("to"),
        _ => attribute("callback").or_else(|| attribute("from")),
    };
    api::found_contacts::Contact {
        contact: record.contact.to_string(),
        summary: Some(past_contact(records, state, record)),
        name: attribute("name"),
        address,
        duration_ms: record.talk.0.saturating_add(record.hold.0),
    }
}
