//! Screen pop: details of a contact and its customer.

use acd::board::Board;
use acd::channel::Channel;
use acd::codec::contact_record_to_stored;
use acd::contact::Contact;
use acd::event::OfferEnd;
use acd::event_history::{HistoryEntry, HistoryEvent, SimpleEvent};
use acd::features::scripts::ScriptRevision;
use acd::ids::{AgentId, ContactId, OfferToken};
use acd::record::{Amended, ContactRecord, Record};
use acd::time::LogTime;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::card::{Past, Why};
use storage::records::{ErasedCustomers, LoggedRecord, RecordStore, SearchKey};
use tonic::Status;

use super::WorkspaceService;
use crate::api::common::catch_up::ensure_erasures_applied;
use crate::api::reads::service::pagination::{PageRequest, read_page};
use crate::api::reads::service::{ScanPool, Viewer, malformed};
use crate::errors;
use crate::island::HostResources;
use crate::replica::ReplicaState;

/// Maximum number of earlier contacts shown in a screen pop.
const PAST_CONTACTS_MAX: usize = 10;
/// Maximum number of a customer's earlier contacts looked up for a screen pop. Those not shown are
/// only counted.
const COUNTED_MAX: usize = 100;

impl<RT: AsyncRuntime> WorkspaceService<RT> {
    pub(super) async fn screen_pop(
        &self,
        agent: AgentId,
        request: api::GetCardRequest,
    ) -> Result<api::Card, Status> {
        let id = ContactId::new(&request.contact).map_err(malformed)?;
        let token = OfferToken(request.token);
        let knows_erased = ensure_erasures_applied(self.reads.node()).await.is_ok();
        let (records, state) = (self.records.clone(), self.reads.node().state().clone());
        let island_host =
            self.island_host.clone().map(|HostResources { records, state, .. }| {
                let forgotten = ErasedCustomers::by(state.view().centre());
                (records, state, forgotten)
            });
        let scan = self.reads.scan_in(
            ScanPool::ScreenPops,
            Viewer::Unscoped,
            false,
            |centre, _| {
                let contact = centre.contact(&id);
                let is_match = contact.into_iter().flat_map(Contact::engagements).any(|with| {
                    with.token == token && *centre.tables().agent(with.agent).id() == agent
                });
                let wraps_up = || {
                    let agent = centre.agent(&agent);
                    let mut transferred = agent.into_iter().flat_map(|agent| &agent.passed_on);
                    transferred
                        .any(|transferred| transferred.contact == id && transferred.token == token)
                };
                let slot = centre.contact_slot(&id).filter(|_| is_match || wraps_up());
                let not_theirs =
                    || errors::not_found(error_text!("contact-not-assigned", id, agent));
                let slot = slot.ok_or_else(not_theirs)?;
                // A consulted colleague sees the consulting agent's customer.
                let asks_for = contact.and_then(|contact| contact.consult_of());
                let asks_for = asks_for.and_then(|asks_for| centre.contact_slot(asks_for));
                let agent = centre.agent_slot(&agent).ok_or_else(not_theirs)?;
                let island_start = centre.island().map(|own| own.island.began);
                let cutoffs = (ErasedCustomers::by(centre), island_start.unwrap_or_default());
                let script = contact.filter(|_| is_match).and_then(|it| centre.script_for(it));
                Ok((agent, slot, asks_for.unwrap_or(slot), is_match, cutoffs, script.cloned()))
            },
            move |board, _, (agent, contact, of_customer, is_match, cutoffs, script)| {
                let (forgotten, island_start) = cutoffs;
                let (contact, of_customer) = (board.contact(contact), board.contact(of_customer));
                let customer = of_customer.established_customer();
                let past = match customer.filter(|_| knows_erased) {
                    Some(customer) => {
                        let names = i18n::numbers::customer_id_variants(board, &customer);
                        let seen =
                            board.past_seen(board.agent(agent), is_match.then_some(of_customer));
                        let is_match = |logged: &LoggedRecord, record: &ContactRecord| {
                            seen.has(&record.queue) && !forgotten.must_erase(logged.index, record)
                        };
                        let own =
                            past_contacts(&records, &state, &names, &of_customer.id, is_match);
                        match &island_host {
                            Some((records, state, erased)) => {
                                // Later contacts may be the island's own, already being merged.
                                let is_match = |logged: &LoggedRecord, record: &ContactRecord| {
                                    record.closed < island_start
                                        && is_match(logged, record)
                                        && !erased.must_erase(logged.index, record)
                                };
                                let id = &of_customer.id;
                                own.append_older(past_contacts(
                                    records, state, &names, id, is_match,
                                ))
                            }
                            None => own,
                        }
                    }
                    None => PastContacts { is_complete: knows_erased, ..PastContacts::default() },
                };
                build_screen_pop(board, contact, of_customer, past, script.as_ref())
            },
        );
        let is_partial = self.reads.incomplete_since().is_some();
        let (_, screen_pop) = scan.await?;
        Ok(api::Card { incomplete: screen_pop.incomplete || is_partial, ..screen_pop })
    }
}

/// Earlier contacts of a customer.
#[derive(Default)]
struct PastContacts {
    contacts: Vec<Past>,
    more_count: usize,
    is_complete: bool,
}

impl PastContacts {
    /// Appends the customer's contacts from before the site entered island mode, which the island's
    /// own records lack.
    fn append_older(mut self, older: Self) -> Self {
        let room = PAST_CONTACTS_MAX - self.contacts.len();
        self.more_count += older.more_count + older.contacts.len().saturating_sub(room);
        self.contacts.extend(older.contacts.into_iter().take(room));
        Self { is_complete: older.is_complete, ..self }
    }
}

fn build_screen_pop(
    board: &Board,
    contact: &Contact,
    of_customer: &Contact,
    earlier: PastContacts,
    script: Option<&ScriptRevision>,
) -> api::Card {
    let Contact { channel, transfers, arrived, entered_queue, way, .. } = contact;
    let is_requeued = *transfers > 0 || was_interrupted(way.entries());
    let since = wait_start(*channel, is_requeued, *arrived, *entered_queue);
    // A transferred customer starts a new wait.
    let until = contact.answered.filter(|answered| *answered >= since).unwrap_or(board.now());
    let page = board.queue(of_customer.queue).card.page.as_ref();
    let ids = of_customer
        .established_customer()
        .map(|id| i18n::numbers::customer_id_variants(board, &id));
    let Contact { id, channel, attributes, .. } = of_customer;
    api::Card {
        links: board.customer_links(&ids.unwrap_or_default()).into_iter().map(Into::into).collect(),
        queue_name: board.names_of_queues(&[board.queue(contact.queue).id().to_string()]).concat(),
        why: why(contact).into(),
        waited_ms: until.since(since).0,
        past: earlier.contacts,
        more: u32::try_from(earlier.more_count).unwrap_or(u32::MAX),
        incomplete: !earlier.is_complete,
        url: page.and_then(|page| page.url.of(id, *channel, attributes)),
        framed: page.is_some_and(|page| page.framed),
        by_hand: page.is_some_and(|page| page.by_hand),
        script: script.map(Into::into),
        script_progress: script.and(contact.script_progress()).map(Into::into),
    }
}

/// Returns the start of the current wait. Time before a callback, transfer or interruption does not
/// count.
fn wait_start(channel: Channel, is_requeued: bool, arrived: LogTime, entered: LogTime) -> LogTime {
    if is_requeued || channel == Channel::Callback { entered } else { arrived }
}

/// Returns whether a contact lost its ingress and left its agent after it had been answered.
fn was_interrupted(history: &[HistoryEntry]) -> bool {
    let events = history.iter().map(|entry| &entry.what);
    events
        .skip_while(|event| **event != HistoryEvent::Plain(SimpleEvent::Connected))
        .any(|event| *event == HistoryEvent::OfferEnded(OfferEnd::IngressLost))
}

fn why(contact: &Contact) -> Why {
    let is_preferred = contact.stage.engagement().is_some_and(|with| with.reason.preferred);
    if contact.consult_of().is_some() {
        Why::Asked
    } else if contact.transfers > 0 && (is_preferred || contact.channel == Channel::Outgoing) {
        Why::PassedOn
    } else if contact.channel == Channel::Callback {
        Why::Callback
    } else if is_preferred {
        Why::Preferred
    } else {
        Why::Unspecified
    }
}

fn past_contacts(
    records: &RecordStore,
    state: &ReplicaState,
    names: &[String],
    excluded: &ContactId,
    is_match: impl Fn(&LoggedRecord, &ContactRecord) -> bool,
) -> PastContacts {
    // Fetch these before reading the disk, so that no record is missed in between.
    let recent = names.iter().flat_map(|name| state.recent_of_customer(name));
    let mut recent: Vec<_> = recent.collect();
    recent.sort_by_key(|logged| (logged.index, logged.ordinal));
    let wanted = PageRequest {
        by: SearchKey::Customers(names.to_vec()),
        from: LogTime(0),
        to: LogTime(u64::MAX),
        limit: COUNTED_MAX,
        after: None,
        newest_first: true,
    };
    let is_earlier = |logged: &LoggedRecord, record: &ContactRecord| {
        record.consult_of.is_none()
            && record.contact != *excluded
            && record.customer().is_some_and(|customer| names.contains(&customer))
            && is_match(logged, record)
    };
    let pick = |logged: &LoggedRecord| match &logged.record {
        Record::Contact(record) if is_earlier(logged, record) => Some(record.clone()),
        _ => None,
    };
    // Check for gaps first: records fetched from a peer during the search may be missed.
    let lacked = records.is_index_incomplete();
    let found = match read_page(records, &recent, wanted, pick) {
        Ok((found, _)) => found,
        Err(error) => {
            tracing::warn!(%error, "failed to load earlier contacts for the screen pop");
            return PastContacts::default();
        }
    };
    let contacts =
        found.iter().take(PAST_CONTACTS_MAX).map(|record| past_contact(records, state, record));
    let more_count = found.len().saturating_sub(PAST_CONTACTS_MAX);
    let contacts = contacts.collect();
    PastContacts { contacts, more_count, is_complete: !lacked && !records.is_index_incomplete() }
}

/// Summarises a closed contact, including notes and dispositions added after it closed.
pub(super) fn past_contact(
    records: &RecordStore,
    state: &ReplicaState,
    record: &ContactRecord,
) -> Past {
    let ContactRecord { channel, transfers, arrived, entered_queue, way, .. } = record;
    let is_requeued = *transfers > 0 || was_interrupted(way);
    let since = wait_start(*channel, is_requeued, *arrived, *entered_queue);
    let stored = contact_record_to_stored(record);
    let mut past = Past {
        arrived_ms: stored.arrived_ms,
        channel: stored.channel,
        queue: stored.queue,
        outcome: stored.outcome,
        agent: stored.agent,
        disposition: stored.disposition,
        notes: String::new(),
        contact: stored.contact,
        messages: stored.conversation.map_or(0, |summary| summary.messages),
        is_voicemail: acd::features::voicemail::is_voicemail(record),
        waited_ms: record.answered.unwrap_or(record.closed).since(since).0,
    };
    let mut notes = record.notes.clone().unwrap_or_default();
    // Apply notes and dispositions added after the contact closed.
    let mut add = |logged: &LoggedRecord| {
        let Record::Amendment(amendment) = &logged.record else { return };
        if amendment.contact != record.contact || logged.timestamp < record.closed {
            return;
        }
        match &amendment.what {
            Amended::Disposition { disposition, .. } => {
                past.disposition = Some(disposition.to_string());
            }
            Amended::Notes(later) => notes = notes.and(later),
            _ => {}
        }
    };
    // Again, fetch recent records before reading the disk.
    let recent = state.recent_of_contact(&record.contact);
    match records.contact(&record.contact) {
        Ok(on_disk) => on_disk.iter().for_each(&mut add),
        Err(error) => tracing::warn!(%error, "failed to load amendments for the screen pop"),
    }
    recent.iter().for_each(add);
    notes.as_str().clone_into(&mut past.notes);
    past
}
