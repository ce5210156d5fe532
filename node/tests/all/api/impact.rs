//! Tests of a site drain's predicted impact, and of two operators acting on it concurrently.

use acd::codec::command_to_stored;
use acd::command::{Command, SiteCommand};
use acd::ids::{Revision, SiteId};
use acd::time::Millis;
use proto::api::v1 as api;
use proto::api::v1::answer::Answer as Outcome;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use tonic::Code;

use super::centre::*;
use crate::common::*;

impl TestCentre {
    /// Queries a node for the predicted impact of draining a site.
    async fn impact(&self, node_id: u64, site: &str) -> (api::Freshness, api::SiteImpact) {
        let request = api::GetSiteImpactRequest { linearizable: true, site: site.into() };
        let reads = self.reads(node_id, "vera");
        let response =
            with_retry(async || reads.clone().get_site_impact(request.clone()).await).await;
        (response.freshness.unwrap(), response.impact.unwrap())
    }

    /// Requests a drain of the site `lviv` and returns the outcome, even if it is a rejection.
    async fn drain(&self, node_id: u64, request: &stored::Request, revision: u64) -> Outcome {
        let command: Command = SiteCommand::Drain {
            site: SiteId::new("lviv").unwrap(),
            deadline: Millis::minutes(10),
            expiry: Millis::hours(8),
            callback: false,
            force: false,
            expected: Some(Revision(revision)),
        }
        .into();
        let Some(Group::Site(command)) = command_to_stored(&command).command else { panic!() };
        let rpc_request = api::SteerSiteRequest {
            request: Some(request.clone()),
            reason: Some("maintenance".into()),
            command: Some(command),
        };
        wait_for("an outcome", async || {
            let answer = self.administration(node_id, ADMIN).steer_site(rpc_request.clone()).await;
            let answer = answer.ok()?.into_inner().answer;
            answer.filter(|answer| matches!(answer, Outcome::Committed(_) | Outcome::Refused(_)))
        })
        .await
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn second_concurrent_drain_is_rejected_as_stale() {
    let centre = TestCentre::open("").await;
    let (first, second) = (centre.impact(1, "lviv").await.1, centre.impact(3, "lviv").await.1);
    assert_eq!(first.revision, second.revision);
    let one = request();
    let other = stored::Request { id: vec![7; 16].into(), ..one.clone() };
    assert!(matches!(centre.drain(1, &one, first.revision).await, Outcome::Committed(_)));
    let refused = centre.drain(3, &other, second.revision).await;
    let Outcome::Refused(api::answer::Refused { code, message, .. }) = refused else { panic!() };
    assert_eq!(code, "stale-revision", "{message}");
    let now = centre.impact(3, "lviv").await.1;
    assert_eq!((now.revision, now.drain.is_some()), (first.revision + 1, true));

    // Any node can look up either outcome by request id.
    let reads = centre.reads(2, "vera");
    let outcome = async |id: bytes::Bytes| {
        let rpc_request = api::GetOutcomeRequest { linearizable: true, id };
        let response =
            with_retry(async || reads.clone().get_outcome(rpc_request.clone()).await).await;
        response.answer.and_then(|answer| answer.answer)
    };
    let Some(Outcome::Committed(done)) = outcome(one.id).await else { panic!() };
    assert_eq!((done.index, done.reply.is_some()), (0, true));
    let Some(Outcome::Refused(refused)) = outcome(other.id).await else { panic!() };
    assert_eq!(refused.code, "stale-revision");
    let named = refused.values.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    let (now, before) = (now.revision.to_string(), second.revision.to_string());
    assert!(named.eq([("actual", &*now), ("expected", &*before), ("id", "lviv")]), "{refused:?}");
    assert_eq!(outcome(vec![9; 16].into()).await, None);
    let short = api::GetOutcomeRequest { linearizable: false, id: vec![1].into() };
    assert_eq!(reads.clone().get_outcome(short).await.unwrap_err().code(), Code::InvalidArgument);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn impact_reports_remaining_work_and_quorum() {
    let mut centre = TestCentre::open("").await;
    centre.log_in(1, "anna").await;
    centre.enqueue("c1", "billing").await;
    centre.enqueue("c2", "billing").await;
    let leads = wait_for_leader(&centre.cluster).await;
    // Nodes probe their peers every second.
    let (freshness, kyiv, quorum) = wait_for("all answer", async || {
        let (freshness, impact) = centre.impact(leads, "kyiv").await;
        let quorum = impact.quorum.clone().unwrap();
        (quorum.answer_elsewhere == 2).then_some((freshness, impact, quorum))
    })
    .await;
    assert_eq!((kyiv.offered, kyiv.talking, kyiv.waiting), (1, 0, 1));
    let billing = &kyiv.queues[0];
    assert_eq!((&*billing.queue, billing.waiting, billing.handled), ("billing", 1, 1));
    assert_eq!(
        (billing.load_now_per_mille, billing.load_then_per_mille),
        (Some(2_000), None),
        "no contact remains"
    );
    assert_eq!((quorum.voters, quorum.needed, quorum.kept), (3, 2, true));
    assert_eq!((quorum.leader, freshness.leader), (Some(leads), Some(leads)));
    assert_eq!(quorum.leader_site.as_deref(), Some(SITES[leads as usize - 1]));
    assert_eq!(quorum.voter_sites, ["dnipro", "kyiv", "lviv"]);

    assert_eq!(quorum.drained_needed, [""; 0]);

    // A drained site still votes, so it must not be shut down together with another site.
    let revision = centre.impact(1, "lviv").await.1.revision;
    let drained = centre.drain(1, &request(), revision).await;
    assert!(matches!(drained, Outcome::Committed(_)), "{drained:?}");
    let quorum = centre.impact(leads, "kyiv").await.1.quorum.unwrap();
    assert_eq!((quorum.kept, &quorum.drained_needed[..]), (true, &["lviv".to_owned()][..]));

    // With one site lost, the quorum cannot survive losing another.
    let gone = leads % 3 + 1;
    centre.cluster.stop(gone).await;
    let quorum = wait_for("one does not answer", async || {
        let quorum = centre.impact(leads, SITES[leads as usize - 1]).await.1.quorum.unwrap();
        (quorum.answer_elsewhere == 1).then_some(quorum)
    })
    .await;
    assert!(!quorum.kept, "{quorum:?}");
    let gone = centre.impact(leads, SITES[gone as usize - 1]).await.1.quorum.unwrap();
    assert!(gone.kept, "a node that is already down is no further loss: {gone:?}");

    let request = api::GetSiteImpactRequest { linearizable: false, site: "odesa".into() };
    let refused = centre.reads(leads, "vera").get_site_impact(request).await.unwrap_err();
    assert_eq!(refused.code(), Code::NotFound);
}
