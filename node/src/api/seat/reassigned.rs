//! Looks up a contact that was reassigned while its agent was away.

use acd::board::Board;
use acd::channel::Channel;
use acd::codec::channel_to_stored;
use acd::contact::Contact;
use acd::event_history::{HistoryEntry, HistoryEvent, SimpleEvent};
use acd::ids::{AgentId, ContactId, QueueId};
use acd::record::{ContactRecord, Record};
use acd::text::Attributes;
use acd::time::{LogTime, Millis};
use bytes::Bytes;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use storage::StorageError;
use storage::records::{ErasedCustomers, LoggedRecord, RecordStore};
use tonic::Status;

use super::WorkspaceService;
use crate::api::common::contact_history::{CHUNK_EVENTS_MAX, HistoryReader};
use crate::api::common::missing_records::{not_found, unreadable_error};
use crate::api::reads::service::{Viewer, malformed};

impl<RT: AsyncRuntime> WorkspaceService<RT> {
    pub(super) async fn reassigned_contact(
        &self,
        agent: AgentId,
        request: api::GetReturnedRequest,
    ) -> Result<api::Returned, Status> {
        let id = ContactId::new(&request.contact).map_err(malformed)?;
        let (records, state) = (self.records.clone(), self.reads.node().state().clone());
        let scan = self.reads.scan(
            Viewer::Unscoped,
            // Read linearizably: a lagging node may not know of the reassignment or of all
            // erasures, and the web app does not retry after "not found".
            true,
            |centre, _| Ok((centre.contact_slot(&id), ErasedCustomers::by(centre), id)),
            move |board, _, (slot, forgotten, id)| {
                // Fetch these before reading the disk, so that no record is missed in between.
                let recent = state.recent_of_contact(&id);
                let (histories, mut room) =
                    (HistoryReader::new(&records, &recent), CHUNK_EVENTS_MAX);
                let Some(slot) = slot else {
                    let (record, incomplete) = last_record(&records, &recent, &id, &forgotten)?;
                    let Some(mut record) = record else { return Ok((None, incomplete)) };
                    histories.complete_history(&mut record, &mut room)?;
                    let ContactRecord { arrived, channel, attributes, way: history, .. } = &*record;
                    let response = reassignment_to_wire(
                        board,
                        &agent,
                        (*arrived, *channel),
                        attributes,
                        history,
                    );
                    return Ok((response, false));
                };
                let Contact { id, arrived, channel, attributes, way: history, .. } =
                    board.contact(slot);
                let history = histories.whole(
                    (id, *arrived),
                    history.chunk_summary(),
                    history.entries(),
                    &mut room,
                )?;
                let response =
                    reassignment_to_wire(board, &agent, (*arrived, *channel), attributes, &history);
                Ok::<_, StorageError>((response, false))
            },
        );
        let (_, found) = scan.await?;
        let (found, incomplete) = found.map_err(|error| unreadable_error(&error))?;
        let contact = request.contact;
        found.ok_or_else(|| {
            let nothing = error_text!("contact-not-requeued", contact);
            not_found(self.reads.node(), nothing, incomplete)
        })
    }
}

/// Returns the latest record of a closed contact, and whether this node may lack records.
///
/// The record is `None` if there is none or the customer was erased.
fn last_record(
    records: &RecordStore,
    recent: &[LoggedRecord],
    id: &ContactId,
    erased: &ErasedCustomers,
) -> Result<(Option<Box<ContactRecord>>, bool), StorageError> {
    // Check for gaps first: records fetched from a peer during the search may be missed.
    let lacked = records.is_index_incomplete();
    let on_disk = records.contact(id)?;
    let all = on_disk.into_iter().chain(recent.iter().cloned());
    let mut of_contact = all.filter_map(|logged| match logged.record {
        Record::Contact(record) if !erased.must_erase(logged.index, &record) => Some(record),
        _ => None,
    });
    let last = of_contact.next_back();
    Ok((last, lacked || records.is_index_incomplete()))
}

fn reassignment_to_wire(
    board: &Board,
    agent: &AgentId,
    (arrived, channel): (LogTime, Channel),
    attributes: &Attributes,
    history: &[HistoryEntry],
) -> Option<api::Returned> {
    let Reassignment { away_at, queue, colleague } = find_reassignment(agent, history)?;
    let colleague = colleague.map(|id| board.names_of_agents(&[id.to_string()]).concat());
    Some(api::Returned {
        since_ms: arrived.plus(away_at).0,
        queue_name: board.names_of_queues(&[queue.to_string()]).concat(),
        channel: channel_to_stored(&channel),
        attributes: Bytes::copy_from_slice(attributes.as_bytes()),
        colleague,
    })
}

/// The reassignment of a contact whose agent did not return.
struct Reassignment<'a> {
    /// When the agent went away, relative to the contact's arrival.
    away_at: Millis,
    queue: &'a QueueId,
    /// The colleague who took over, or `None` if the contact was requeued.
    colleague: Option<&'a AgentId>,
}

/// Finds the reassignment in a contact's history. Returns `None` if there was none, or if the agent
/// has had the contact again since.
fn find_reassignment<'a>(agent: &AgentId, history: &'a [HistoryEntry]) -> Option<Reassignment<'a>> {
    let (mut is_theirs, mut away_at, mut given) = (false, None, None);
    for (at, HistoryEntry { after, what }) in history.iter().enumerate() {
        match what {
            HistoryEvent::Offered { agent: with, .. } => {
                is_theirs = with == agent;
                away_at = None;
                given = given.filter(|_| !is_theirs);
            }
            HistoryEvent::Plain(SimpleEvent::Orphaned) => away_at = Some(*after),
            HistoryEvent::Plain(SimpleEvent::Adopted) => away_at = None,
            // A transfer while the agent was present was deliberate and does not count.
            HistoryEvent::Transferred(queue) if is_theirs => {
                let colleague = takeover_agent(&history[at..]);
                given = away_at.map(|away_at| Reassignment { away_at, queue, colleague });
            }
            _ => {}
        }
    }
    given
}

/// Returns the conference colleague who took over the customer.
///
/// A takeover connects at the instant of the transfer, whereas an ordinary offer is answered later.
fn takeover_agent(history: &[HistoryEntry]) -> Option<&AgentId> {
    let [transferred, offered, connected, ..] = history else { return None };
    let is_at_once = connected.after == transferred.after;
    match (&offered.what, &connected.what) {
        (HistoryEvent::Offered { agent, .. }, HistoryEvent::Plain(SimpleEvent::Connected))
            if is_at_once =>
        {
            Some(agent)
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use acd::ids::SiteId;

    use super::*;

    fn agent(id: &str) -> AgentId {
        AgentId::new(id).unwrap()
    }

    fn offered(id: &str) -> HistoryEvent {
        HistoryEvent::Offered { agent: agent(id), site: SiteId::new("kyiv").unwrap() }
    }

    fn transferred() -> HistoryEvent {
        HistoryEvent::Transferred(QueueId::new("sales").unwrap())
    }

    #[test]
    fn contact_is_returned_if_agent_stayed_away() {
        let [connected, orphaned, adopted] =
            [SimpleEvent::Connected, SimpleEvent::Orphaned, SimpleEvent::Adopted]
                .map(HistoryEvent::Plain);
        let left = [offered("anna"), connected, orphaned, transferred()];
        let found = |parts: &[&[HistoryEvent]]| {
            let history = (0..).zip(parts.concat());
            let history: Vec<_> =
                history.map(|(after, what)| HistoryEntry { after: Millis(after), what }).collect();
            let given = find_reassignment(&agent("anna"), &history);
            given.map(|given| (given.away_at.0, given.queue.to_string()))
        };
        let since = Some((2, "sales".to_owned()));
        assert_eq!(found(&[&left]), since);
        assert_eq!(
            found(&[&left, &[offered("ihor"), transferred()]]),
            since,
            "other agents have had the contact since"
        );
        assert_eq!(
            found(&[&left, &[offered("anna")]]),
            None,
            "the contact was offered to the agent again"
        );
        assert_eq!(
            found(&[&left[..3], &[adopted, transferred()]]),
            None,
            "the agent was back by then"
        );
        assert_eq!(
            found(&[&[offered("ihor")], &left[1..]]),
            None,
            "the contact belonged to another agent"
        );
    }

    #[test]
    fn conference_takeover_is_distinguished_from_answered_offer() {
        let plain = HistoryEvent::Plain;
        let colleague = |answered: u64| {
            let history = [
                (0, offered("anna")),
                (1, plain(SimpleEvent::Connected)),
                (2, plain(SimpleEvent::Orphaned)),
                (600, transferred()),
                (600, offered("ihor")),
                (answered, plain(SimpleEvent::Connected)),
            ];
            let history = history.map(|(after, what)| HistoryEntry { after: Millis(after), what });
            let given =
                find_reassignment(&agent("anna"), &history).expect("the agent did not return");
            given.colleague.map(AgentId::to_string)
        };
        assert_eq!(colleague(600).as_deref(), Some("ihor"));
        assert_eq!(colleague(604), None);
    }
}
