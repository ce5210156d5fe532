//! Looks up a contact that was reassigned while its agent was away.

use acd::board::Board;
use acd::channel::Channel;
use acd::codec::channel_to_stored;
use acd::contact::Contact;
use acd::ids::{AgentId, ContactId, QueueId};
use acd::record::{ContactRecord, Record};
use acd::text::Attributes;
use acd::time::{LogTime, Millis};
use acd::way::{Happened, Moment, Plain};
use bytes::Bytes;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use tonic::Status;

use super::SeatService;
use crate::api::lacking::{not_found, unreadable};
use crate::api::reads::{Viewer, malformed};
use crate::api::ways::{CHUNK_EVENTS_MAX, HistoryReader};
use crate::storage::StorageError;
use crate::storage::records::{Forgotten, LoggedRecord, RecordStore};

impl<RT: AsyncRuntime> SeatService<RT> {
    pub(super) async fn returned(
        &self,
        agent: AgentId,
        request: api::GetReturnedRequest,
    ) -> Result<api::Returned, Status> {
        let id = ContactId::new(&request.contact).map_err(malformed)?;
        let (records, state) = (self.records.clone(), self.reads.node().state().clone());
        let looked = self.reads.look(
            Viewer::Unscoped,
            // Read linearizably: a lagging node may not know of the reassignment or of all
            // erasures, and the web app does not retry after "not found".
            true,
            |centre, _| Ok((centre.contact_slot(&id), Forgotten::by(centre), id)),
            move |board, _, (slot, forgotten, id)| {
                // Fetch these before reading the disk, so that no record is missed in between.
                let recent = state.recent_of_contact(&id);
                let (ways, mut room) = (HistoryReader::new(&records, &recent), CHUNK_EVENTS_MAX);
                let Some(slot) = slot else {
                    let (record, incomplete) = last_record(&records, &recent, &id, &forgotten)?;
                    let Some(mut record) = record else { return Ok((None, incomplete)) };
                    ways.complete(&mut record, &mut room)?;
                    let ContactRecord { arrived, channel, attributes, way, .. } = &*record;
                    let told = returned(board, &agent, (*arrived, *channel), attributes, way);
                    return Ok((told, false));
                };
                let Contact { id, arrived, channel, attributes, way, .. } = board.contact(slot);
                let way = ways.whole((id, *arrived), way.passages(), way.moments(), &mut room)?;
                let told = returned(board, &agent, (*arrived, *channel), attributes, &way);
                Ok::<_, StorageError>((told, false))
            },
        );
        let (_, found) = looked.await?;
        let (found, incomplete) = found.map_err(|error| unreadable(&error))?;
        let contact = request.contact;
        found.ok_or_else(|| {
            let nothing = format!("{contact} was not requeued after losing its agent");
            not_found(self.reads.node(), &nothing, incomplete)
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
    forgotten: &Forgotten,
) -> Result<(Option<Box<ContactRecord>>, bool), StorageError> {
    // Check for gaps first: records fetched from a peer during the search may be missed.
    let lacked = records.is_index_incomplete();
    let on_disk = records.contact(id)?;
    let all = on_disk.into_iter().chain(recent.iter().cloned());
    let mut of_contact = all.filter_map(|logged| match logged.record {
        Record::Contact(record) if !forgotten.has(logged.index, &record) => Some(record),
        _ => None,
    });
    let last = of_contact.next_back();
    Ok((last, lacked || records.is_index_incomplete()))
}

fn returned(
    board: &Board,
    agent: &AgentId,
    (arrived, channel): (LogTime, Channel),
    attributes: &Attributes,
    way: &[Moment],
) -> Option<api::Returned> {
    let Reassignment { away, queue, colleague } = find_reassignment(agent, way)?;
    let colleague = colleague.map(|id| board.names_of_agents(&[id.to_string()]).concat());
    Some(api::Returned {
        since_ms: arrived.plus(away).0,
        queue_name: board.names_of_queues(&[queue.to_string()]).concat(),
        channel: channel_to_stored(&channel),
        attributes: Bytes::copy_from_slice(attributes.as_bytes()),
        colleague,
    })
}

/// The reassignment of a contact whose agent did not return.
struct Reassignment<'a> {
    /// When the agent went away, relative to the contact's arrival.
    away: Millis,
    queue: &'a QueueId,
    /// The colleague who took over, or `None` if the contact was requeued.
    colleague: Option<&'a AgentId>,
}

/// Finds the reassignment in a contact's history. Returns `None` if there was none, or if the agent
/// has had the contact again since.
fn find_reassignment<'a>(agent: &AgentId, way: &'a [Moment]) -> Option<Reassignment<'a>> {
    let (mut is_theirs, mut away, mut given) = (false, None, None);
    for (at, Moment { after, what }) in way.iter().enumerate() {
        match what {
            Happened::Offered { agent: with, .. } => {
                is_theirs = with == agent;
                away = None;
                given = given.filter(|_| !is_theirs);
            }
            Happened::Plain(Plain::Orphaned) => away = Some(*after),
            Happened::Plain(Plain::Adopted) => away = None,
            // A transfer while the agent was present was deliberate and does not count.
            Happened::Transferred(queue) if is_theirs => {
                let colleague = takeover_agent(&way[at..]);
                given = away.map(|away| Reassignment { away, queue, colleague });
            }
            _ => {}
        }
    }
    given
}

/// Returns the conference colleague who took over the customer.
///
/// A takeover connects at the instant of the transfer, whereas an ordinary offer is answered later.
fn takeover_agent(way: &[Moment]) -> Option<&AgentId> {
    let [passed_on, offered, connected, ..] = way else { return None };
    let is_at_once = connected.after == passed_on.after;
    match (&offered.what, &connected.what) {
        (Happened::Offered { agent, .. }, Happened::Plain(Plain::Connected)) if is_at_once => {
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

    fn offered(id: &str) -> Happened {
        Happened::Offered { agent: agent(id), site: SiteId::new("kyiv").unwrap() }
    }

    fn passed_on() -> Happened {
        Happened::Transferred(QueueId::new("sales").unwrap())
    }

    #[test]
    fn contact_is_returned_if_agent_stayed_away() {
        let [connected, orphaned, adopted] =
            [Plain::Connected, Plain::Orphaned, Plain::Adopted].map(Happened::Plain);
        let left = [offered("anna"), connected, orphaned, passed_on()];
        let found = |parts: &[&[Happened]]| {
            let way = (0..).zip(parts.concat());
            let way: Vec<_> =
                way.map(|(after, what)| Moment { after: Millis(after), what }).collect();
            let given = find_reassignment(&agent("anna"), &way);
            given.map(|given| (given.away.0, given.queue.to_string()))
        };
        let since = Some((2, "sales".to_owned()));
        assert_eq!(found(&[&left]), since);
        assert_eq!(
            found(&[&left, &[offered("ihor"), passed_on()]]),
            since,
            "other agents have had the contact since"
        );
        assert_eq!(
            found(&[&left, &[offered("anna")]]),
            None,
            "the contact was offered to the agent again"
        );
        assert_eq!(
            found(&[&left[..3], &[adopted, passed_on()]]),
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
        let plain = Happened::Plain;
        let colleague = |answered: u64| {
            let way = [
                (0, offered("anna")),
                (1, plain(Plain::Connected)),
                (2, plain(Plain::Orphaned)),
                (600, passed_on()),
                (600, offered("ihor")),
                (answered, plain(Plain::Connected)),
            ];
            let way = way.map(|(after, what)| Moment { after: Millis(after), what });
            let given = find_reassignment(&agent("anna"), &way).expect("the agent did not return");
            given.colleague.map(AgentId::to_string)
        };
        assert_eq!(colleague(600).as_deref(), Some("ihor"));
        assert_eq!(colleague(604), None);
    }
}
