//! Invalid or truncated snapshots are rejected with a descriptive error.

use std::sync::LazyLock;

use acd::Centre;
use acd::rejection::Rejection;
use prost::Message;
use proto::stored::v1;

use super::{bytes_of, full_scene};
use crate::generator::CommandGenerator;
use crate::scene::*;

fn refused(bytes: &[u8]) -> String {
    match Centre::restore(bytes) {
        Err(Rejection::BadSnapshot { what }) => what.into(),
        // Reported before the rest of the snapshot is validated.
        Err(other @ Rejection::RulesUnknown { .. }) => other.to_string(),
        Err(other) => panic!("{other:?}"),
        Ok(_) => panic!("an invalid snapshot was restored"),
    }
}

/// Creates a small test centre with one live and one closed call.
fn small_scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.call("c2", "billing", "kyiv");
    s.hang_up("c2", "kyiv");
    s
}

/// The encoded snapshot of a test centre that contains every kind of state.
static FULL_SNAPSHOT: LazyLock<Vec<u8>> = LazyLock::new(|| bytes_of(&full_scene().centre));

#[test]
fn truncated_snapshot_is_rejected() {
    for (bytes, step) in [(&bytes_of(&small_scene().centre), 1), (&*FULL_SNAPSHOT, 13)] {
        for length in (0..bytes.len()).step_by(step) {
            refused(&bytes[..length]);
        }
    }
    assert_eq!(refused(&[]), "cut short: it ends before its trailer");
}

#[test]
fn snapshot_with_trailing_bytes_is_rejected() {
    let whole = &FULL_SNAPSHOT[..];
    for more in [&[0][..], &[0x80], &[1, 2], whole] {
        refused(&[whole, more].concat());
    }
}

#[test]
fn snapshot_with_flipped_bit_is_rejected() {
    // A stride of seven bits visits every bit position in turn.
    for (mut bytes, step) in [(bytes_of(&small_scene().centre), 7), (FULL_SNAPSHOT.to_vec(), 101)] {
        for bit in (0..bytes.len() * 8).step_by(step) {
            bytes[bit / 8] ^= 1 << (bit % 8);
            refused(&bytes);
            bytes[bit / 8] ^= 1 << (bit % 8);
        }
    }
}

#[test]
fn random_bytes_are_rejected() {
    let mut chance = CommandGenerator::new(1);
    for length in 0..3_000 {
        let bytes: Vec<u8> = (0..length).map(|_| chance.below(256) as u8).collect();
        refused(&bytes);
    }
    // A length prefix that would exhaust memory.
    assert_eq!(refused(&[0xff; 64]), "item 1: longer than 131072 bytes");
    refused(&[0xff, 0xff, 0xff, 0xff, 0x0f]);
}

/// Decodes a snapshot into its items.
fn items(bytes: &[u8]) -> Vec<v1::SnapshotItem> {
    let mut rest = bytes;
    let mut items = Vec::new();
    while !rest.is_empty() {
        items.push(v1::SnapshotItem::decode_length_delimited(&mut rest).unwrap());
    }
    items
}

/// Applies `change` to the items of a valid snapshot, keeps the snapshot's trailer valid, and
/// returns the error message from the failed restore.
fn refusal(change: impl FnOnce(&mut Vec<v1::SnapshotItem>)) -> String {
    use v1::snapshot_item::Item;
    let mut items = items(&FULL_SNAPSHOT);
    let Some(Item::Trailer(mut trailer)) = items.pop().and_then(|last| last.item) else {
        panic!("a snapshot ends with its trailer");
    };
    change(&mut items);
    let mut bytes = Vec::new();
    for item in &items {
        item.encode_length_delimited(&mut bytes).unwrap();
    }
    trailer.items = items.len() as u64;
    trailer.checksum = xxhash_rust::xxh3::xxh3_64(&bytes);
    let trailer = v1::SnapshotItem { item: Some(Item::Trailer(trailer)) };
    trailer.encode_length_delimited(&mut bytes).unwrap();
    refused(&bytes)
}

#[test]
fn unknown_format_version_error_names_supported_version() {
    use v1::snapshot_item::Item;
    let message = refusal(|items| {
        items[0].item = Some(Item::Header(v1::SnapshotHeader { format_version: 2 }));
    });
    assert_eq!(message, "item 1: format version 2; this program knows version 1");
}

#[test]
fn error_names_the_invalid_item() {
    use v1::snapshot_item::Item;
    /// Modifies the first snapshot item of the given kind and returns the error from restoring the
    /// snapshot.
    macro_rules! first {
        ($kind:ident, $stored:ident => $change:expr) => {
            refusal(|items| {
                let found = items.iter_mut().find_map(|item| match &mut item.item {
                    Some(Item::$kind(stored)) => Some(stored),
                    _ => None,
                });
                let $stored = found.unwrap();
                $change;
            })
        };
    }
    let assert_contains = |message: String, expected: &str| {
        let (item, what) = message.split_once(": ").unwrap();
        assert!(item.starts_with("item ") && what.contains(expected), "{message}");
    };
    assert_contains(
        first!(Contact, c => c.queue = "nowhere".into()),
        "in a queue that is not there",
    );
    assert_contains(first!(Contact, c => c.site = "nowhere".into()), "at a site that is not there");
    assert_contains(first!(Contact, c => c.step = 2), "at a step that its queue has not");
    assert_contains(first!(Contact, c => c.stage = None), "Contact.stage is missing");
    assert_contains(first!(Contact, c => c.seq = u64::MAX), "a number that has not been drawn");
    assert_contains(first!(Contact, c => c.id = "a b".into()), "not a contact id");
    assert_contains(first!(Contact, c => c.attributes = vec![0xff].into()), "attributes refused");
    assert_contains(first!(Agent, a => a.presence = None), "Agent.presence is missing");
    assert_contains(
        first!(Node, n => n.site = "nowhere".into()),
        "a node at a site that is not there",
    );
    assert_contains(first!(Node, n => n.id = 77), "a number that has not been given");
    assert_contains(
        first!(Queue, q => q.config.as_mut().unwrap().channels.clear()),
        "at least one channel",
    );
    assert_contains(
        first!(Holder, h => h.certificates.resize(9, Default::default())),
        "must have 16",
    );
    assert_contains(first!(Site, s => s.metrics = None), "Site.metrics is missing");
    assert_contains(first!(Centre, c => c.settings = None), "Centre.settings is missing");
    assert_contains(first!(FirstAnswer, f => f.answer = None), "FirstAnswer.answer is missing");
    assert_contains(refusal(|items| items.swap(3, 4)), "out of order");
    assert_contains(refusal(|items| items.insert(5, items[5].clone())), "");
    assert_contains(refusal(|items| _ = items.remove(0)), "begins with its header");
    assert_contains(refusal(|items| _ = items.remove(1)), "");
    let swapped = refusal(|items| {
        let closed = |item: &v1::SnapshotItem| matches!(item.item, Some(Item::ClosedContact(_)));
        let at = items.iter().position(closed).unwrap();
        items[at].item = items[at - 1].item.clone();
    });
    assert_contains(swapped, "twice");
    // The state hash catches changes that per-item validation misses.
    let other = first!(Contact, c => c.failed_offers += 1);
    assert_eq!(other, "the state read has another hash than the state written");
    let lost = refusal(|items| {
        let contact = |item: &v1::SnapshotItem| matches!(item.item, Some(Item::Contact(_)));
        let at = items.iter().position(contact).unwrap();
        items.remove(at);
    });
    assert_eq!(lost, "the state read has another hash than the state written");
    let waits = refusal(|items| {
        let waiting = |item: &&mut v1::SnapshotItem| match &item.item {
            Some(Item::Contact(c)) => c.preferred.is_some(),
            _ => false,
        };
        let item = items.iter_mut().find(waiting).unwrap();
        if let Some(Item::Contact(c)) = &mut item.item {
            c.stage =
                Some(v1::Stage { stage: Some(v1::stage::Stage::Queued(v1::stage::Queued {})) });
            c.preferred.as_mut().unwrap().agent = "nobody".into();
        }
    });
    assert_eq!(waits, "a contact waits for an unknown agent");
}
