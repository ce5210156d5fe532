//! The indexing, retention and erasure of quality reviews.

use acd::features::quality::{Review, ReviewComment, ReviewTarget, ScoreCard, ScoreItem};
use acd::record::{ReviewComments, ReviewKey, ReviewRecord};

use super::messages::{closed, indexes, named, on_disk, write_each};
use super::*;

/// Returns contact `n`'s record, the comments on its review, and the closed review.
fn reviewed(n: u64, customer: &str) -> [Record; 3] {
    let contact = contact(n).contact;
    let target = ReviewTarget {
        contact: contact.to_string(),
        agent: format!("agent-{n}"),
        queue: "billing".into(),
        channel: proto::stored::v1::Channel::Voice.into(),
        at_ms: n,
    };
    let item =
        ScoreItem { id: "solved".into(), name: "Solved".into(), weight: 1, ..Default::default() };
    let card =
        ScoreCard { id: "calls".into(), name: "Calls".into(), items: vec![item], revision: 1 };
    let review = Review { id: n, target: Some(target), ..Default::default() };
    let comments = vec![ReviewComment { text: customer.into(), ..Default::default() }];
    [
        closed(n, named(customer)),
        Record::ReviewComments(Box::new(ReviewComments { review: n, contact, comments })),
        Record::Review(Box::new(ReviewRecord { review, card })),
    ]
}

#[test]
fn points_outlive_the_comments_of_erased_and_expired_contacts() {
    let dir = new_dir();
    let store = in_files(&dir);
    write_each(&store, reviewed(1, "olena").into_iter().chain(reviewed(2, "petro")));
    let by_contact = ReviewKey::Contact(contact(2).contact.to_string());
    for key in [ReviewKey::Id(2), ReviewKey::Agent("agent-2".into()), by_contact] {
        assert_eq!(indexes(&store, SearchKey::Feature(key.into())), [6]);
    }
    assert_eq!(indexes(&store, SearchKey::Feature(ReviewComments::key(2))), [5]);
    assert_eq!(indexes(&store, SearchKey::Time), [1, 4]);

    let erased = ErasedCustomers::with_erasures(Erasures::of_all(5, [hashed(5, "olena")], 7));
    while store.erase_step(&erased, UnrecordedContacts::default).unwrap() {}
    assert_eq!(on_disk(&store), [3, 4, 5, 6]);
    let expiry = Expiry { contacts: LogTime(9_000), ..Expiry::default() };
    while store.expire(expiry, UnrecordedContacts::default).unwrap() {}
    assert_eq!(on_disk(&store), [3, 6]);
    assert_eq!(indexes(&store, SearchKey::Feature(ReviewKey::All.into())), [3, 6]);
}
