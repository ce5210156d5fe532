//! Sample records and errors.

use acd::channel::Channel;
use acd::config::Priority;
use acd::contact::Origin;
use acd::event::OfferEnd;
use acd::event_history::{CarryOver, ChunkSummary, HistoryChunk, HistoryEntry, HistoryEvent};
use acd::ids::{AgentId, ContactId, PrincipalId, QueueId, Seq, SiteId};
use acd::record::{Amended, Amendment, ContactRecord, Outcome, Record};
use acd::text::Attributes;
use acd::time::{LogTime, Millis};

use crate::error::StorageError;

/// Returns the record of handled sample contact `n`.
pub fn contact(n: u64) -> ContactRecord {
    ContactRecord {
        contact: ContactId::new(&format!("call-{n}")).unwrap(),
        seq: Seq(n),
        channel: Channel::Voice,
        priority: Priority::new(2).unwrap(),
        ingress: PrincipalId::new("sip").unwrap(),
        site: SiteId::new("kyiv").unwrap(),
        queue: QueueId::new(["billing", "sales"][n as usize % 2]).unwrap(),
        agent: n.is_multiple_of(3).then(|| AgentId::new("anna").unwrap()),
        agent_site: None,
        token: None,
        outcome: Outcome::Handled,
        arrived: LogTime(n),
        entered_queue: LogTime(n),
        answered: None,
        closed: LogTime(n),
        talk: Millis(n),
        hold: Millis::ZERO,
        wrap_up: Millis::ZERO,
        transfers: 0,
        failed_offers: 0,
        disposition: None,
        resolved: None,
        recording: None,
        consult_of: None,
        attributes: Attributes::default(),
        passages: None,
        way: Vec::new(),
        notes: None,
        origin: None,
        targets: Vec::new(),
        about: Attributes::default(),
        conversation: None,
        script: None,
    }
}

/// Returns the state that a waiting contact carries over from one history chunk to the next.
fn carry_over() -> CarryOver {
    CarryOver {
        queue: QueueId::new("billing").unwrap(),
        entered: Millis::ZERO,
        is_call: false,
        with: None,
        wrap_ups: Vec::new(),
    }
}

/// Returns a history chunk of `contact`. `earlier` is the number of history entries that precede
/// the chunk.
pub fn history_chunk(contact: &ContactRecord, earlier: u32, entries: Vec<HistoryEntry>) -> Record {
    let chunk = HistoryChunk {
        arrived: contact.arrived,
        origin: Origin { channel: contact.channel, site: contact.site.clone() },
        channel: contact.channel,
        is_question: false,
        earlier,
        carried: carry_over(),
        moments: entries,
        targets: Vec::new(),
    };
    let what = Amended::Passage(Box::new(chunk));
    Record::Amendment(Box::new(Amendment { contact: contact.contact.clone(), what }))
}

/// Returns a contact record's summary of history chunks that hold `entry_count` entries in total.
pub fn chunk_summary(entry_count: u32) -> Option<Box<ChunkSummary>> {
    let (queues, agents, sites) = (Vec::new(), Vec::new(), Vec::new());
    Some(Box::new(ChunkSummary {
        moments: entry_count,
        queues,
        agents,
        sites,
        carried: carry_over(),
    }))
}

/// Returns a history in which Anna in Lviv declines the contact `after` its arrival.
pub fn declined_history(after: Millis) -> Vec<HistoryEntry> {
    let (agent, site) = (AgentId::new("anna").unwrap(), SiteId::new("lviv").unwrap());
    let history =
        [HistoryEvent::Offered { agent, site }, HistoryEvent::OfferEnded(OfferEnd::Declined)];
    history.map(|what| HistoryEntry { after, what }).to_vec()
}

/// Returns one error of each variant.
pub fn storage_errors() -> Vec<StorageError> {
    let file = || String::from("f");
    let what = || String::from("w");
    vec![
        StorageError::io("read", "f")(rustix::io::Errno::NOENT.into()),
        StorageError::NewerVersion { file: file(), version: 3, known: what() },
        StorageError::OlderVersion { file: file(), version: 1, known: what() },
        StorageError::MarkerExists { file: file() },
        StorageError::NoMarker { file: file() },
        StorageError::MarkerDamaged { file: file(), what: what() },
        StorageError::ForeignMarker { file: file(), what: what() },
        StorageError::LogDamaged { file: file(), at: 1, what: what() },
        StorageError::UnexpectedFile { file: file() },
        StorageError::LogInUse { file: file() },
        StorageError::LogRejected { file: file(), action: "append", what: what() },
        StorageError::SnapshotDamaged { file: file(), what: what() },
        StorageError::UnknownFeatureLevel { version: 2, known: 1 },
        StorageError::SnapshotRejected { file: file(), what: what() },
        StorageError::SegmentDamaged { file: file(), what: what() },
        StorageError::SegmentMissing { folder: file(), from: 1, to: 2 },
        StorageError::SegmentOutOfOrder { folder: file(), from: 1, to: 2, covered_to: 3 },
        StorageError::IndexDamaged { file: file(), what: what() },
        StorageError::Unindexed { segments: 7 },
        StorageError::BadCursor { what: what() },
    ]
}
