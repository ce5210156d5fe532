//! Compares multi-day reports with statistics computed independently from the events.

use node::config::Profile;
use proto::api::v1 as api;
use proto::api::v1::reads_client::ReadsClient;
use proto::stored::v1::{OutgoingCounters, QueueCounters};

use crate::common::*;
use crate::month::{SimulationPlan, requests, simulate};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reports_match_statistics_computed_from_events() {
    let how =
        ClusterOptions { sites: &["kyiv"], profile: Profile::City, ..ClusterOptions::default() };
    let mut cluster = Cluster::bootstrap_with_options(how).await;
    cluster.stop(1).await;
    let data = cluster.setup(1).config.data;
    let plan = SimulationPlan { admin: principal(ADMIN), contacts: 3_000, days: 3, seed: 1 };
    let played = simulate(&data, &plan).await;
    cluster.start(1).await;
    wait_until("it serves", || cluster.node(1).is_serving()).await;

    let reads = ReadsClient::with_origin(cluster.channel(1, &cluster.identity(ADMIN)), origin());
    let (mut reported, mut called) = (QueueCounters::default(), OutgoingCounters::default());
    let (mut repeats, mut resolved) = (0, 0);
    for request in requests(played.from) {
        let answer = reads.clone().get_report(request).await.unwrap().into_inner();
        if let Err(difference) = played.rows.compare(&request, &answer) {
            panic!("{request:?}: {difference}");
        }
        for contacts in answer.rows.iter().filter_map(|row| row.contacts.as_ref()) {
            reported.answered_in_target += contacts.answered_in_target;
            reported.abandoned += contacts.abandoned;
            reported.overflowed += contacts.overflowed;
            reported.transferred += contacts.transferred;
            reported.declined += contacts.declined;
            reported.rona += contacts.rona;
            reported.hold_ms += contacts.hold_ms;
            reported.wrap_up_ms += contacts.wrap_up_ms;
        }
        for again in answer.rows.iter().filter_map(|row| row.repeats.as_ref()) {
            repeats += again.repeats;
            resolved += again.resolved;
        }
        for outgoing in answer.rows.iter().filter_map(|row| row.outgoing.as_ref()) {
            called.calls += outgoing.calls;
            called.reached += outgoing.reached;
            called.talk_ms += outgoing.talk_ms;
        }
    }
    // Guard against a vacuous comparison.
    let counts = [
        reported.answered_in_target,
        reported.abandoned,
        reported.overflowed,
        reported.transferred,
        reported.declined,
        reported.rona,
    ];
    assert!(counts.iter().all(|count| *count > 0), "{reported:?}");
    assert!(reported.hold_ms > 0 && reported.wrap_up_ms > 0, "{reported:?}");
    assert!(
        repeats > 0 && resolved > 0,
        "{repeats} repeat contacts, {resolved} resolved on first contact"
    );
    assert!(called.calls > called.reached && called.talk_ms > 0, "{called:?}");

    let records = cluster.node(1).records().clone();
    wait_until("the daily totals are computed", || records.totals().pending() == Some(0)).await;
    assert!(data.join(storage::totals::TOTALS_DIR).is_dir());
    for request in requests(played.from) {
        let answer = reads.clone().get_report(request).await.unwrap().into_inner();
        if let Err(difference) = played.rows.compare(&request, &answer) {
            panic!("with daily totals, {request:?}: {difference}");
        }
    }

    let from_ms = played.from.0;
    for subject in [api::ReportSubject::Queues, api::ReportSubject::Sites] {
        let request =
            api::GetReportRequest { subject: subject.into(), from_ms, ..Default::default() };
        for row in reads.clone().get_report(request).await.unwrap().into_inner().rows {
            let counted = row.contacts.unwrap_or_default();
            for (number, count) in [
                (api::CountedAs::Abandoned, counted.abandoned),
                (api::CountedAs::Transferred, counted.transferred),
                (api::CountedAs::Declined, counted.declined),
                (api::CountedAs::Rona, counted.rona),
                (api::CountedAs::Overflowed, counted.overflowed),
            ] {
                let id = |is_of: api::ReportSubject| (subject == is_of).then(|| row.id.clone());
                let mut request = api::ListRecordsRequest {
                    from_ms,
                    queue: id(api::ReportSubject::Queues),
                    site: id(api::ReportSubject::Sites),
                    counted_as: Some(number.into()),
                    page_size: 1_000,
                    ..Default::default()
                };
                let mut listed = 0;
                loop {
                    let page = reads.clone().list_records(request.clone()).await.unwrap();
                    let page = page.into_inner();
                    listed += page.contacts.len();
                    request.after = page.next;
                    if request.after.is_none() {
                        break;
                    }
                }
                // Some contacts are declined or transferred twice.
                let is_right = listed <= count as usize && (listed > 0) == (count > 0);
                assert!(is_right, "{} {number:?}: {count}, and {listed} contacts", row.id);
            }
        }
    }
}
