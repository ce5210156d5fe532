//! Numbering, deduplication, privacy, typing, limits and response times.

use acd::codec::{decode_record, encode_record};
use acd::command::{ClusterCommand, Submission};
use acd::features::conversations::limits::{
    CHAT_MESSAGES_MAX, RECEIPTS_MAX, TEXT_BYTES_MAX, TYPING_DURATION,
};
use acd::record::Outcome;
use acd::report::{ResponseCounters, Subject};
use acd::time::LogTime;

use super::*;
use crate::state_machine::snapshots::{bytes_of, restored};
use crate::views::reports::{report, stats_records};

#[test]
fn retries_add_nothing_even_after_close_and_restore() {
    let (mut s, id) = answered(Channel::Email);
    let answer = reply(&s, &id, "hi", None);
    assert_eq!(post(&mut s, answer.clone()), (id.clone(), 2));
    s.complete(&id);
    s.advance(seconds(3_600));
    s.centre = restored(&s.centre);
    assert_eq!(post(&mut s, receive(Channel::Email, "t", "hello")), (id.clone(), 1));
    assert_eq!(post(&mut s, answer), (id.clone(), 2));
    assert_eq!(transcript(&s, &id), ["1 Customer: hello", "2 Agent: hi"]);
    assert_eq!((s.centre.conversation_count(), s.centre.outbox_len()), (0, 1));
    assert_ne!(post(&mut s, receive(Channel::Email, "other", "hello")).0, id);
}

#[test]
fn text_is_only_in_the_records() {
    let (mut s, id) = answered(Channel::Email);
    let events = s.events.len();
    s.apply_ok("anna", reply(&s, &id, "confidential", None));
    assert_eq!(s.events.len(), events);
    assert!(!String::from_utf8_lossy(&bytes_of(&s.centre)).contains("confidential"));
    let record = s.records.last().unwrap();
    assert_eq!(decode_record(encode_record(record).into()).as_ref(), Ok(record));
    let Record::Message(message) = record else { panic!("{record:?}") };
    assert_eq!(message.customers(), [CUSTOMER]);
    let content = &message.posted().unwrap().content;
    assert_eq!(content.sender_name, "anna");
    assert_eq!(format!("{content:?}"), "MessageContent(12 bytes)");
}

#[test]
fn notice_joins_a_conversation_but_opens_none() {
    let (mut s, id) = answered(Channel::Email);
    let notice = |key| {
        let mut command = receive(Channel::Email, key, "bounce");
        let C::Receive { route, .. } = &mut command else { unreachable!() };
        *route = None;
        command
    };
    assert_eq!(s.apply_ok("desk", notice("other")), Reply::Done);
    post(&mut s, notice("t"));
    assert_eq!(transcript(&s, &id), ["1 Customer: hello", "2 System: bounce"]);
    assert_eq!(s.centre.conversation_count(), 1);
}

#[test]
fn acknowledgement_is_sent_once_and_is_no_first_response() {
    let mut s = scene();
    let [id, _] = ["one", "two"].map(|text| {
        let mut command = receive(Channel::Email, "t", text);
        let C::Receive { route: Some(route), .. } = &mut command else { unreachable!() };
        route.acknowledgement = MessageContent::plain("thanks").ok();
        post(&mut s, command).0
    });
    assert_eq!(transcript(&s, &id), ["1 Customer: one", "2 System: thanks", "3 Customer: two"]);
    assert_eq!((s.centre.outbox_len(), conversation(&s, &id).first_reply), (1, None));
}

#[test]
fn typing_is_announced_unrecorded_and_ends_with_a_message() {
    let (mut s, id) = answered(Channel::Chat);
    let records = s.records.len();
    for typing in [
        C::CustomerTyping { inbox: inbox(), thread: thread("t") },
        C::AgentTyping { contact: contact(&id), token: s.token(&id) },
    ] {
        s.apply_ok("desk", typing);
        assert_eq!(s.centre.conversation_changes()[0].thread, thread("t"));
    }
    renew(&mut s, "t");
    assert_eq!((s.records.len(), s.centre.conversation_changes().len()), (records, 0));
    s.apply_ok("anna", reply(&s, &id, "hi", None));
    let chat = conversation(&s, &id);
    assert_eq!(chat.customer_typing_until, s.centre.now().plus(TYPING_DURATION));
    assert_eq!((chat.agent_typing_until, s.centre.outbox_len()), (LogTime(0), 0));
}

#[test]
fn erasure_closes_conversations_and_drops_their_replies() {
    let (mut s, id) = answered(Channel::Email);
    let (waiting, _) = post(&mut s, receive(Channel::Email, "other", "hello"));
    let contacts = vec![contact(&id), contact(&waiting)];
    let erase = ClusterCommand::Erase { key: 7, customers: vec![1], recordings: vec![], contacts };
    let send = Submission::new(principal("anna"), reply(&s, &id, "hi", None).into());
    s.apply_entry(vec![send, Submission::new(principal("olena"), erase.into())]);
    assert_eq!(transcript(&s, &id).len(), 1, "the erasure's own entry records no message");
    assert_eq!(s.record(&waiting).outcome, Outcome::Withdrawn);
    assert!(s.record(&id).customers().is_empty());
    assert_eq!((s.centre.conversation_count(), s.centre.outbox_len()), (0, 0));
}

/// Receives the messages `1..=count` in thread `t`, in one log entry.
fn receive_many(s: &mut Scene, channel: Channel, count: usize) {
    let submit =
        |n: usize| Submission::new(principal("desk"), receive(channel, "t", &n.to_string()).into());
    assert!(s.apply_entry((1..=count).map(submit).collect()).iter().all(Result::is_ok));
}

#[test]
fn deduplication_window_evicts_the_oldest_message() {
    let mut s = scene();
    receive_many(&mut s, Channel::Email, RECEIPTS_MAX);
    s.centre = restored(&s.centre);
    let (_, last) = post(&mut s, receive(Channel::Email, "t", "next"));
    assert_eq!(post(&mut s, receive(Channel::Email, "t", "2")).1, 2);
    assert_eq!(post(&mut s, receive(Channel::Email, "t", "1")).1, last + 1);
    assert_eq!(s.centre.state_hash(), s.centre.recompute_state_hash());
}

#[test]
fn message_size_and_chat_length_are_limited() {
    let is_valid = |bytes| MessageContent::plain(&"a".repeat(bytes)).is_ok();
    assert_eq!([0, TEXT_BYTES_MAX, TEXT_BYTES_MAX + 1].map(is_valid), [false, true, false]);
    let mut s = scene();
    receive_many(&mut s, Channel::Chat, CHAT_MESSAGES_MAX);
    assert_eq!(s.refused("desk", receive(Channel::Chat, "t", "more")).code(), "limit-reached");
}

#[test]
fn records_and_interval_statistics_agree_on_response_times() {
    let (mut s, id) = answered(Channel::Email);
    for text in ["first", "second"] {
        s.advance(seconds(40));
        s.apply_ok("anna", reply(&s, &id, text, None));
    }
    s.end(&id);
    s.advance(seconds(2));
    s.complete(&id);
    let (spam, _) = post(&mut s, receive(Channel::Email, "other", "spam"));
    s.accept(&spam);
    s.complete(&spam);
    s.centre = restored(&s.centre);

    let expected = ResponseCounters {
        responded: 1,
        first_response_sum_ms: 40_000,
        resolved: 1,
        resolution_sum_ms: 80_000,
        open_responded: 1,
        open_first_response_sum_ms: 40_000,
        open_resolved: 1,
        open_resolution_sum_ms: 80_000,
    };
    let contacts = [id, spam].map(|id| Record::Contact(s.record(&id).clone().into()));
    for records in [contacts.to_vec(), stats_records(&s)] {
        let stored = |record| decode_record(encode_record(record).into()).unwrap();
        let records: Vec<_> = records.iter().map(stored).collect();
        for subject in [Subject::Queue, Subject::Agent, Subject::Site] {
            let report = report(&s, &records, subject, None);
            let rows: Vec<_> = report.rows().values().map(|row| row.responses).collect();
            assert_eq!(rows, [expected], "{subject:?}");
        }
    }
}
