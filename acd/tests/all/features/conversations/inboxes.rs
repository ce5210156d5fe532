//! Leases, ownership, outboxes and deletion of inboxes.

use acd::command::ClusterCommand;
use acd::features::conversations::limits::{DRAFT_FILES_MAX, INBOXES_MAX, LEASE_DURATION};
use acd::features::conversations::{InboxProgress, MessageBody};
use acd::ids::NodeId;
use acd::level;
use proto::stored::v1;

use super::*;
use crate::features::prompts::asset;
use crate::state_machine::snapshots::restored;

fn lease(holder: &str, cursor: Option<&str>) -> C {
    C::Lease { inbox: inbox(), holder: label(holder), cursor: cursor.map(label) }
}

fn mail_at(holder: &str, cursor: &str) -> C {
    let mut command = receive(Channel::Email, "t", cursor);
    let C::Receive { progress, .. } = &mut command else { unreachable!() };
    *progress = Some(InboxProgress { holder: label(holder), cursor: label(cursor) });
    command
}

/// Returns the failure of each recorded delivery result.
fn deliveries(s: &Scene) -> Vec<Option<String>> {
    let failure = |record: &Record| {
        let Record::Message(record) = record else { return None };
        let MessageBody::Delivery(delivery) = &record.body else { return None };
        Some(delivery.failure.as_ref().map(ToString::to_string))
    };
    s.records.iter().filter_map(failure).collect()
}

#[test]
fn next_holder_resumes_at_the_cursor_and_fences_the_previous_one() {
    let mut s = scene();
    assert_eq!(s.apply_ok("desk", lease("kyiv", None)), Reply::Leased { cursor: None });
    post(&mut s, mail_at("kyiv", "1"));
    s.centre = restored(&s.centre);
    assert_eq!(s.refused("desk", lease("lviv", None)).code(), "in-use");
    s.advance(LEASE_DURATION);
    assert_eq!(s.apply_ok("desk", lease("lviv", None)), Reply::Leased { cursor: Some(label("1")) });
    for stale in [mail_at("kyiv", "2"), lease("kyiv", Some("2"))] {
        assert_eq!(s.refused("desk", stale).code(), "lease-lost");
    }
    s.apply_ok("desk", lease("lviv", Some("2")));
    assert_eq!(s.centre.inbox(&inbox()).unwrap().cursor, Some(label("2")));
}

#[test]
fn unroutable_message_leaves_the_cursor_unchanged() {
    let mut s = Scene::new();
    s.apply_ok("desk", lease("kyiv", None));
    assert_eq!(s.refused("desk", mail_at("kyiv", "1")).code(), "unknown");
    s.put_queue(queue_config("support"));
    assert_eq!(s.refused("desk", mail_at("kyiv", "1")).code(), "channel-not-taken");
    assert_eq!(s.refused("desk", receive(Channel::Voice, "t", "hello")).code(), "malformed");
}

#[test]
fn adapter_uses_only_its_own_inbox() {
    let mut s = scene();
    let message = || receive(Channel::Message, "t", "hello");
    s.apply_ok("edge-kyiv", message());
    assert_eq!(s.refused("edge-lviv", message()).code(), "not-yours");
    s.apply_ok("desk", lease("kyiv", None));
    assert_eq!(s.refused("edge-kyiv", message()).code(), "not-yours");
}

#[test]
fn finalisation_records_the_files_of_undelivered_replies() {
    let (mut s, id) = answered_at(level::CONTACT_FILES - 1, Channel::Email);
    let file = v1::MessageAttachment { asset: Some(asset(1).into()), ..Default::default() };
    let content = v1::MessageContent { attachments: vec![file], ..Default::default() };
    let (content, token) = (MessageContent::new(content).unwrap(), s.token(&id));
    let send = C::Send { contact: contact(&id), token, id: label("1"), content, read: None };
    s.apply_ok("anna", send);
    s.complete(&id);
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: level::CONTACT_FILES });
    let files = s.records.iter().filter_map(|record| match record {
        Record::File(file) => Some((file.asset, file.about.value("customer"))),
        _ => None,
    });
    assert_eq!(Vec::from_iter(files), [(asset(1), Some(CUSTOMER.to_owned()))]);
}

#[test]
fn earlier_files_are_recorded_unless_an_erasure_intervenes() {
    let (mut s, id) = answered_at(level::CONTACT_FILES - 1, Channel::Email);
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: level::CONTACT_FILES });
    let (contact, about) = (contact(&id), Attributes::default());
    let file = acd::record::ContactFile { contact, asset: asset(1), about, is_voicemail: false };
    let before = s.centre.erasures().latest_index();
    erase_customer(&mut s);
    let after = s.centre.erasures().latest_index();
    for (erasure, is_last, expected) in
        [(before, true, (0, true)), (after, false, (1, true)), (after, true, (2, false))]
    {
        s.apply_ok("node-1", C::RecordSentFiles { files: vec![file.clone()], erasure, is_last });
        let files = s.records.iter().filter(|it| matches!(it, Record::File(_))).count();
        reload(&mut s);
        assert_eq!((files, s.centre.has_unrecorded_files()), expected);
    }
}

#[test]
fn reply_and_attachment_outlive_the_contact_until_delivery() {
    let (mut s, id) = answered(Channel::Email);
    let with_file = |asset| {
        let attachments = vec![v1::MessageAttachment { asset, ..Default::default() }];
        let content =
            MessageContent::new(v1::MessageContent { attachments, ..Default::default() }).unwrap();
        C::Send { contact: contact(&id), token: s.token(&id), id: label("1"), content, read: None }
    };
    let (invalid, valid) = (with_file(None), with_file(Some(asset(1).into())));
    assert_eq!(s.refused("anna", invalid).code(), "malformed");
    s.apply_ok("anna", valid);
    let index = s.index;
    s.complete(&id);
    s.centre = restored(&s.centre);
    assert!(s.centre.outbox(&inbox()).map(|entry| (entry.seq, entry.index)).eq([(2, index)]));
    assert_eq!(s.centre.assets(), [asset(1)].into());
    for failure in [None, Some(label("late"))] {
        s.apply_ok(
            "desk",
            C::ReportDelivery { inbox: inbox(), contact: contact(&id), seq: 2, failure },
        );
    }
    assert_eq!(deliveries(&s), [None]);
    assert!(s.centre.assets().is_empty());
}

#[test]
fn draft_files_are_released_only_by_their_own_customers_erasure() {
    let (mut s, id) = answered(Channel::Email);
    let keep = |n| C::KeepDraftFile { contact: contact(&id), asset: asset(n) };
    for n in (0..=DRAFT_FILES_MAX as u16).chain([5]) {
        s.apply_ok("anna", keep(n));
    }
    let erase = |customer, contacts| {
        let (customers, recordings) = (vec![customer], vec![]);
        ClusterCommand::Erase { key: 7, customers, recordings, contacts }
    };
    s.apply_ok("olena", erase(1, vec![contact("other")]));
    s.centre = restored(&s.centre);
    assert_eq!(s.centre.assets(), (1..=DRAFT_FILES_MAX as u16).map(asset).collect());
    erase_customer(&mut s);
    assert!(s.centre.assets().is_empty());
    s.apply_ok("anna", keep(1));
    s.apply_ok("olena", erase(2, vec![contact(&id)]));
    assert!(s.centre.assets().is_empty());
    assert_eq!(s.refused("anna", keep(1)).code(), "unknown");
}

#[test]
fn deleting_an_unused_inbox_fails_its_replies_and_makes_room() {
    let (mut s, id) = answered(Channel::Email);
    let create = |n: usize| {
        let inbox = InboxId::new(&n.to_string()).unwrap();
        C::Lease { inbox, holder: label("kyiv"), cursor: None }
    };
    for n in 1..INBOXES_MAX {
        s.apply_ok("desk", create(n));
    }
    assert_eq!(s.refused("desk", create(0)).code(), "limit-reached");
    let delete = || C::DeleteInbox { inbox: inbox() };
    s.apply_ok("anna", reply(&s, &id, "hi", None));
    assert_eq!(s.refused("olena", delete()).code(), "in-use");
    s.complete(&id);
    s.apply_ok("desk", lease("kyiv", None));
    assert_eq!(s.refused("olena", delete()).code(), "in-use");
    s.advance(LEASE_DURATION);
    s.apply_ok("olena", delete());
    assert_eq!(deliveries(&s), [Some("the inbox was deleted".into())]);
    s.apply_ok("desk", create(0));
}

#[test]
fn inboxes_need_level_5_and_a_quorum() {
    let mut old = Scene::at_level(level::CONVERSATIONS - 1);
    assert_eq!(old.refused("desk", lease("kyiv", None)).code(), "needs-upgrade");
    let (mut s, _) = answered(Channel::Chat);
    crate::cluster::islands::enable_island_mode(&mut s);
    s.now += 10_000;
    s.apply_ok("node-1", ClusterCommand::Isolated { epoch: 7, node: NodeId(1) });
    assert_eq!(s.centre.conversation_count(), 0);
    assert_eq!(s.refused("desk", receive(Channel::Chat, "t", "more")).code(), "cut-off");
}
