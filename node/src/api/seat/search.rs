//! An agent's search for closed contacts: those of a customer, or the agent's own.
//!
//! Results follow each queue's `past_for`, like the history in a screen pop. A complete number or
//! id is looked up in the index. Any other text is compared with the customers' names and numbers in
//! the column files.

use std::time::Duration;

use acd::channel::Channel;
use acd::ids::{AgentId, QueueId};
use acd::limits::CUSTOMER_BYTES_MAX;
use acd::record::{ContactRecord, Record};
use acd::time::LogTime;
use i18n::error_text;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1 as api;
use storage::StorageError;
use storage::records::{
    CUSTOMER_ATTRIBUTES, ErasedCustomers, Expiry, LoggedRecord, RecordStore, SearchKey,
    SearchRange, SearchTarget, Tag,
};
use tonic::Status;

use super::WorkspaceService;
use super::screen_pop::past_contact;
use crate::api::common::catch_up::ensure_erasures_applied;
use crate::api::common::missing_records::unreadable_error;
use crate::api::reads::records::access::audit_agent_search;
use crate::api::reads::records::column_page::column_page;
use crate::api::reads::records::read_audit::audit_customer_read;
use crate::api::reads::records::search::has_any;
use crate::api::reads::records::text_search::TextQuery;
use crate::api::reads::service::pagination::{Page, PageRequest, read_page};
use crate::api::reads::service::{ScanPool, Viewer, not_found_status};
use crate::errors;
use crate::replica::ReplicaState;
use crate::rpc::Caller;

/// Maximum number of contacts in a response.
const RESULTS_MAX: usize = 50;
/// Minimum number of letters and digits in a search, so that it cannot list every customer.
const TEXT_CHARS_MIN: usize = 3;
/// Time after which a search by name returns what it has found, since clients wait for 10 s.
const TEXT_SEARCH_TIMEOUT: Duration = Duration::from_secs(7);

/// The contacts that an agent searches for.
enum Criterion {
    /// The agent's own contacts.
    Own,
    /// The contacts of the customer with exactly this number, address or id.
    Customer(String),
    /// The contacts whose customer's name or number contains the terms.
    Text(TextQuery),
}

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
        let customer = text.clone().filter(|text| text.len() <= CUSTOMER_BYTES_MAX);
        let exact = match customer {
            Some(customer) => Some(self.find(&agent, Criterion::Customer(customer)).await?),
            None => None,
        };
        let (found, is_customer) = match exact.filter(|exact| !exact.contacts.is_empty()) {
            Some(exact) => (exact, true),
            None => {
                (self.find(&agent, query.map_or(Criterion::Own, Criterion::Text)).await?, false)
            }
        };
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

    /// Returns the latest contacts that meet `criterion` and that the agent may see.
    async fn find(
        &self,
        agent: &AgentId,
        criterion: Criterion,
    ) -> Result<api::FoundContacts, Status> {
        let started_at = RT::Instant::now();
        let (records, state) = (self.records.clone(), self.reads.node().state().clone());
        // An island has only the records since the partition.
        let incomplete = self.reads.incomplete_since().is_some()
            || self.island_host.is_some()
            || records.is_index_incomplete();
        let pool = match criterion {
            Criterion::Text(_) => ScanPool::Searches,
            Criterion::Own | Criterion::Customer(_) => ScanPool::General,
        };
        let scan = self.reads.scan_in(
            pool,
            Viewer::Unscoped,
            false,
            |centre, _| {
                let slot = centre.agent_slot(agent);
                let slot = slot.ok_or_else(|| not_found_status("agent", agent.as_str()))?;
                let retained_since = Expiry::at(centre.now(), centre.retention()).contacts;
                let queues: Vec<QueueId> =
                    centre.tables().queues().map(|queue| queue.id().clone()).collect();
                Ok((slot, ErasedCustomers::by(centre), retained_since, queues))
            },
            move |board, _, (slot, erased, from, queues)| {
                let (agent, to) = (board.agent(slot), LogTime(u64::MAX));
                let visible = board.past_seen(agent, None);
                let recent = state.recent_records();
                let pick = |logged: &LoggedRecord, is_match: &dyn Fn(&ContactRecord) -> bool| {
                    let Record::Contact(record) = &logged.record else { return None };
                    let is_shown = record.consult_of.is_none()
                        && visible.has(&record.queue)
                        && is_match(record)
                        && !erased.must_erase(logged.index, record);
                    is_shown.then(|| record.clone())
                };
                let look_up = |by, is_match: &dyn Fn(&ContactRecord) -> bool| {
                    let limit = RESULTS_MAX;
                    let page = PageRequest { by, from, to, limit, after: None, newest_first: true };
                    read_page(&records, &recent, page, |logged| pick(logged, is_match))
                };
                let (found, next): Page<_> = match &criterion {
                    Criterion::Own => {
                        let is_own = |record: &ContactRecord| record.agents().contains(&agent.id());
                        look_up(SearchKey::Agent(agent.id().clone()), &is_own)?
                    }
                    Criterion::Customer(customer) => {
                        let ids = i18n::numbers::customer_id_variants(board, customer);
                        let has_id = |record: &ContactRecord| has_any(&record.customers(), &ids);
                        look_up(SearchKey::Customers(ids.clone()), &has_id)?
                    }
                    Criterion::Text(_)
                        if !queues.is_empty() && !queues.iter().any(|it| visible.has(it)) =>
                    {
                        (Vec::new(), None)
                    }
                    Criterion::Text(query) => {
                        let mut filter = query.column_filter(SearchTarget::Customers);
                        if !queues.iter().all(|it| visible.has(it)) {
                            let queues = queues.iter().filter(|it| visible.has(it));
                            filter.require_any(queues.map(Tag::Queue));
                        }
                        let has_text = |record: &ContactRecord| {
                            let items =
                                record.attributes.items(|name| CUSTOMER_ATTRIBUTES.contains(&name));
                            query.occurs_in(items.map(|(_, value)| value))
                        };
                        let (view, mut found) = (records.view(&recent), Vec::new());
                        let mut range =
                            SearchRange { time: from..to, after: None, newest_first: true };
                        loop {
                            let room = RESULTS_MAX - found.len();
                            let is_full = |page: &[_]| page.len() >= room;
                            let (page, next) =
                                column_page(&view, &filter, &range, is_full, |logged| {
                                    Ok(pick(logged, &has_text))
                                })?;
                            found.extend(page);
                            let elapsed = RT::Instant::now().saturating_duration_since(started_at);
                            if next.is_none()
                                || found.len() == RESULTS_MAX
                                || elapsed >= TEXT_SEARCH_TIMEOUT
                            {
                                break (found, next);
                            }
                            range.after = next;
                        }
                    }
                };
                let contacts = found.iter().map(|record| summarise(&records, &state, record));
                let (contacts, more) = (contacts.collect(), next.is_some());
                Ok::<_, StorageError>(api::FoundContacts { contacts, more, incomplete })
            },
        );
        scan.await?.1.map_err(|error| unreadable_error(&error))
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
        customer: record.established_customer(),
        duration_ms: record.talk.0.saturating_add(record.hold.0),
    }
}
