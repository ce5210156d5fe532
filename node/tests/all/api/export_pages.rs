//! The pages of a long export.

use std::collections::BTreeSet;

use acd::text::Attributes;
use futures::{StreamExt, stream};
use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;

use super::centre::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn long_page_ends_at_its_size_limit_without_gaps() {
    const CONTACTS: usize = 2_200;
    let centre = &TestCentre::open("").await;
    let attributes = &Attributes::default().with_prepended("note", &"x".repeat(3_800)).unwrap();
    let edge = &centre.contacts(1, "edge");
    let close = |number| async move {
        let (contact, attributes) = (format!("c-{number}"), attributes.as_bytes().to_vec().into());
        let call = stored::Enqueue { attributes, ..call(&contact, "billing") };
        retry_until_committed(async || edge.clone().enqueue(call.clone()).await).await;
        let hang_up = stored::contact_command::HangUp { contact };
        retry_until_committed(async || edge.clone().hang_up(hang_up.clone()).await).await;
    };
    stream::iter(0..CONTACTS).for_each_concurrent(32, close).await;

    let reads = centre.reads(1, "vera").max_decoding_message_size(5 << 20);
    let mut query =
        api::ListRecordsRequest { linearizable: true, page_size: 1_000, ..Default::default() };
    let (mut lengths, mut ids) = (Vec::new(), BTreeSet::new());
    while lengths.is_empty() || query.after.is_some() {
        let mut page = with_retry(async || {
            let mut request = tonic::Request::new(query.clone());
            request.metadata_mut().insert(proto::WITHOUT_HISTORY, 1.into());
            reads.clone().list_records(request).await
        })
        .await;
        assert_eq!(page.encoded_contacts.is_empty(), lengths.is_empty());
        let decode = |bytes| api::RecordedContact::decode(bytes).unwrap();
        page.contacts.extend(page.encoded_contacts.into_iter().map(decode));
        lengths.push(page.contacts.len());
        ids.extend(page.contacts.into_iter().map(|it| it.record.unwrap().contact));
        query.after = page.next;
    }
    assert!(matches!(lengths[..], [1_000, long, _] if long > 1_000), "{lengths:?}");
    assert_eq!((ids.len(), lengths.iter().sum()), (CONTACTS, CONTACTS));
}
