//! Pagination of the lists of erased customers.

use std::collections::BTreeSet;

use acd::command::ClusterCommand;
use acd::limits::ERASED_AT_ONCE_MAX;
use acd::roles::Role;
use acd::text::Label;
use proto::api::v1 as api;
use proto::api::v1::reads_client::ReadsClient;
use proto::api::v1::restores_client::RestoresClient;

use crate::common::joining::bootstrap;
use crate::common::*;

const COUNT: usize = 21_000;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn admins_page_through_all_erasures_and_connectors_read_only_recordings() {
    let cluster = bootstrap(&["kyiv"]).await;
    cluster.grant("edge", &[Role::Ingress, Role::Gateway], Some("kyiv")).await;
    let erase = |customers, recordings| ClusterCommand::Erase {
        key: 7,
        customers,
        recordings,
        contacts: Vec::new(),
    };
    let customers: Vec<_> = (0..COUNT as u128).map(|n| n << 113).collect();
    for batch in customers.chunks(ERASED_AT_ONCE_MAX) {
        cluster.reply(1, ADMIN, erase(batch.to_vec(), Vec::new())).await;
    }
    let recording = Label::new("kyiv:2026-12-21/pbx1-7-*").unwrap();
    cluster.reply(1, ADMIN, erase(vec![customers[COUNT - 1]], vec![recording])).await;
    let expected: BTreeSet<_> = customers.iter().map(|hash| hash.to_be_bytes().to_vec()).collect();
    let channel = |who: &str| cluster.channel(1, &cluster.identity(who));

    let mut reads = ReadsClient::with_origin(channel(ADMIN), origin());
    let (mut listed, mut after) = (Vec::new(), Some(0));
    while after.is_some() {
        let request = api::ListErasuresRequest { linearizable: true, after };
        let page = reads.list_erasures(request).await.unwrap().into_inner();
        assert!(page.customers.len() < COUNT && page.total == Some(COUNT as u64));
        listed.extend(page.customers.iter().map(|erasure| erasure.customer.to_vec()));
        after = page.next;
    }
    assert!(listed.iter().eq(&expected));

    let mut restores = RestoresClient::with_origin(channel(ADMIN), origin());
    let mut export = async |erasure_times_from| {
        let request = api::ExportSafeguardsRequest {
            linearizable: true,
            erasure_times_from,
            ..Default::default()
        };
        restores.export_safeguards(request).await.map(tonic::Response::into_inner)
    };
    let first = export(None).await.unwrap();
    let second = export(first.next_erasure_time.clone()).await.unwrap();
    assert_eq!(second.next_erasure_time, None);
    let times = [first, second].map(|page| page.safeguards.unwrap().erasure_times).concat();
    assert!(times.iter().map(|time| time.customer.to_vec()).eq(expected));
    let rejected = export(Some(vec![1].into())).await.unwrap_err();
    assert_eq!(rejected.code(), tonic::Code::InvalidArgument);

    let mut reads = ReadsClient::with_origin(channel("edge"), origin());
    let request = api::ListErasuresRequest { linearizable: true, after: None };
    let page = reads.list_erasures(request).await.unwrap().into_inner();
    assert_eq!((page.customers.len(), page.next, page.total), (1, None, None));
    assert_eq!(page.customers[0].recordings, ["kyiv:2026-12-21/pbx1-7-*"]);
}
