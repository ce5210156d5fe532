//! Compares the fast encoder of events and records with the general one.

use alloc::{boxed::Box, format, vec, vec::Vec};

use prost::Message;
use proto::stored::v1;

use super::fast_decode_tests::TestRng;
use super::record::encode_record_general;
use super::stored::Stored;
use super::{append_record, encode_events, encode_record, event_to_stored, fast_encode};
use crate::config::{Grade, Priority, ServiceTarget};
use crate::contact::Origin;
use crate::event::{ContactEvent, Event, OfferReason};
use crate::event_history::{HistoryEntry, HistoryEvent};
use crate::ids::{AgentId, ContactId, OfferToken, PrincipalId, QueueId, Seq, SiteId};
use crate::record::{ContactRecord, Record};
use crate::rejection::Rejection;
use crate::text::{Attributes, Label, Notes};
use crate::time::{AttendedTime, LogTime, Millis};

impl TestRng {
    /// Returns an id of random length.
    fn random_id<T>(&mut self, parse: impl Fn(&str) -> Result<T, Rejection>) -> T {
        parse(&format!("id-{}", "x".repeat(self.below(60) as usize))).unwrap()
    }

    /// Returns a random variant of the enum `T`, chosen among the protobuf values 1 to `count`.
    fn variant<T: Stored<i32>>(&mut self, count: u64) -> T {
        T::from_stored(1 + self.below(count) as i32, "").unwrap()
    }

    fn millis(&mut self) -> Millis {
        Millis(self.number())
    }

    fn time(&mut self) -> LogTime {
        LogTime(self.number())
    }

    fn history_event(&mut self) -> HistoryEntry {
        let what = match self.below(12) {
            0 => HistoryEvent::Enqueued(self.random_id(QueueId::new)),
            1 => HistoryEvent::Overflowed {
                to: self.random_id(QueueId::new),
                cause: self.variant(6),
            },
            2 => HistoryEvent::Transferred(self.random_id(QueueId::new)),
            3 => HistoryEvent::Offered {
                agent: self.random_id(AgentId::new),
                site: self.random_id(SiteId::new),
            },
            4 => HistoryEvent::OfferEnded(self.variant(9)),
            5 => HistoryEvent::Consulted(self.random_id(ContactId::new)),
            6 => HistoryEvent::Conferred(self.random_id(ContactId::new)),
            7 => HistoryEvent::WrappedUp(self.random_id(AgentId::new)),
            8 => HistoryEvent::BecameCallback(self.maybe(|chance| chance.variant(6))),
            9 => HistoryEvent::LeftOut(self.below(300) as u32),
            10 => HistoryEvent::Shortened { count: self.below(300) as u32, hold: self.millis() },
            _ => HistoryEvent::Plain(self.variant(13)),
        };
        HistoryEntry { after: self.millis(), what }
    }

    fn contact_record(&mut self) -> ContactRecord {
        let target = |chance: &mut Self| ServiceTarget {
            percent: chance.below(101) as u8,
            within: chance.millis(),
            short_abandon: chance.millis(),
        };
        ContactRecord {
            contact: self.random_id(ContactId::new),
            seq: Seq(self.number()),
            channel: self.variant(6),
            priority: Priority::new(self.below(10) as u32).unwrap(),
            ingress: self.random_id(PrincipalId::new),
            site: self.random_id(SiteId::new),
            queue: self.random_id(QueueId::new),
            agent: self.maybe(|chance| chance.random_id(AgentId::new)),
            agent_site: self.maybe(|chance| chance.random_id(SiteId::new)),
            token: self.maybe(|chance| OfferToken(chance.number())),
            outcome: self.variant(17),
            arrived: self.time(),
            entered_queue: self.time(),
            answered: self.maybe(Self::time),
            closed: self.time(),
            talk: self.millis(),
            hold: self.millis(),
            wrap_up: self.millis(),
            transfers: self.below(256) as u8,
            failed_offers: self.number() as u32,
            disposition: self.maybe(|chance| chance.random_id(Label::new)),
            resolved: self.maybe(|chance| chance.below(2) == 0),
            recording: self.maybe(|chance| chance.random_id(Label::new)),
            consult_of: self.maybe(|chance| chance.random_id(ContactId::new)),
            attributes: Attributes::new(&self.attributes()).unwrap(),
            way: (0..self.below(6)).map(|_| self.history_event()).collect(),
            notes: self.maybe(|chance| chance.random_id(Notes::new)),
            origin: self.maybe(|chance| Origin {
                channel: chance.variant(6),
                site: chance.random_id(SiteId::new),
            }),
            targets: (0..self.below(3)).map(|_| target(self)).collect(),
            about: Attributes::new(&self.attributes()).unwrap(),
            passages: None,
            conversation: None,
            script: None,
        }
    }

    /// Returns a random contact event of a kind that the fast encoder supports.
    fn event(&mut self) -> ContactEvent {
        let (token, agent) = (OfferToken(self.number()), self.random_id(AgentId::new));
        match self.below(7) {
            0 => ContactEvent::Enqueued {
                queue: self.random_id(QueueId::new),
                channel: self.variant(6),
                priority: Priority::new(self.below(10) as u32).unwrap(),
                effective: self.number() as i64,
                site: self.random_id(SiteId::new),
                ingress: self.random_id(PrincipalId::new),
            },
            1 => ContactEvent::Offered {
                token,
                agent,
                site: self.random_id(SiteId::new),
                queue: self.random_id(QueueId::new),
                deadline: AttendedTime(self.number()),
                auto_answer: self.below(2) == 0,
                reason: OfferReason {
                    preferred: self.below(2) == 0,
                    step: self.below(256) as u8,
                    grade: Grade::new(1 + self.below(10) as u32).unwrap(),
                    site: self.variant(5),
                    strategy: self.variant(4),
                    key: self.number(),
                },
            },
            2 => ContactEvent::OfferEnded { token, agent, end: self.variant(9) },
            3 => ContactEvent::Accepted { token, agent },
            4 => ContactEvent::Connected { token, agent, waited: self.millis() },
            5 => ContactEvent::WrapUpStarted { agent },
            _ => ContactEvent::Closed(Box::new(self.contact_record())),
        }
    }
}

/// Encodes `events` as a `KeptEntry`, the message in which nodes store a log entry's events, using
/// the general encoder rather than the fast one.
fn encode_general_entry(events: &[Event]) -> Vec<u8> {
    let events = events.iter().map(event_to_stored).collect();
    v1::KeptEntry { events, ..v1::KeptEntry::default() }.encode_to_vec()
}

/// Checks that the fast and general encoders produce the same bytes, since the data on disk must
/// not depend on the encoder.
#[test]
fn fast_and_general_encoders_produce_same_bytes() {
    let mut chance = TestRng(1);
    let mut records = 0;
    for _ in 0..10_000 {
        let (contact, what) = (chance.random_id(ContactId::new), chance.event());
        let event = Event::Contact { contact, what };
        let mut quick = vec![7];
        assert!(fast_encode::event(&event, 3, &mut quick).is_some(), "{event:?}");
        assert_eq!(quick[1..], encode_general_entry(core::slice::from_ref(&event)), "{event:?}");
        if let Event::Contact { what: ContactEvent::Closed(record), .. } = event {
            let record = Record::Contact(record);
            let general = encode_record_general(&record);
            assert_eq!(encode_record(&record), general, "{record:?}");
            let mut within = Vec::new();
            append_record(&record, 4, &mut within);
            let record = general.into();
            let logged = v1::SegmentRecord { record, ..v1::SegmentRecord::default() };
            assert_eq!(within, logged.encode_to_vec());
            records += 1;
        }
    }
    assert!(records > 1_000, "{records} records must be a meaningful sample");
}

#[test]
fn unsupported_events_keep_their_order() {
    let mut chance = TestRng(2);
    let mut events: Vec<Event> = Vec::new();
    for _ in 0..10 {
        let contact = chance.random_id(ContactId::new);
        events.push(Event::Contact { contact: contact.clone(), what: chance.event() });
        events.push(Event::Contact { contact, what: ContactEvent::Held });
        events.push(Event::QueueReopened { queue: chance.random_id(QueueId::new) });
    }
    let mut written = Vec::new();
    encode_events(&events, 3, &mut written);
    assert_eq!(written, encode_general_entry(&events));
}
