//! Compares the failure matrix with real nodes on virtual time, in which its failures are injected.
//!
//! A run injects one failure, and observes the quorum and each queue. If a quorum remains, the run
//! reads the degraded cluster's matrix, injects a second failure, and observes the quorum again.

mod centre;
mod layout;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::time::Duration;

use chaos_tests::sim::{NodeRuntime, World, run};
use openraft_rt::AsyncRuntime;
use proto::api::v1::failure_scenario::Kind;
use proto::api::v1::{FailureAssessment, weakness};
use rand::RngExt;

use self::centre::SimulatedCentre;
use self::layout::Layout;

/// The kinds of first failure for even and odd seeds.
const FIRST_FAILURES: [&[Kind]; 2] =
    [&[Kind::SiteAndAgents], &[Kind::Site, Kind::Node, Kind::Link]];
const SECOND_FAILURES: &[Kind] = &[Kind::Site, Kind::Node, Kind::Link, Kind::SitePair];
/// The wait beyond the predicted recovery, for a lost node's detection and a site's return.
const MARGIN: Duration = Duration::from_secs(4);
/// How long a cluster that is predicted to have no quorum gets to prove otherwise.
const NO_QUORUM_WAIT: Duration = Duration::from_secs(5);
/// The time until all nodes know of a failed link.
const LINK_REPORT_DELAY: Duration = Duration::from_secs(6);

/// A yes-or-no statement of the matrix, beside the observation.
#[derive(Debug)]
struct Comparison {
    statement: &'static str,
    predicted: bool,
    observed: bool,
    context: String,
}

/// Draws a kind among those that `rows` have, and then a row of that kind.
fn draw_row(world: &World, rows: &[FailureAssessment], kinds: &[Kind]) -> FailureAssessment {
    let of_kind = |kind: &Kind| -> Vec<_> {
        rows.iter().filter(|row| row.scenario.as_ref().unwrap().kind() == *kind).collect()
    };
    let groups: Vec<_> = kinds.iter().map(of_kind).filter(|group| !group.is_empty()).collect();
    let mut rng = world.rng();
    let group = &groups[rng.random_range(0..groups.len())];
    group[rng.random_range(0..group.len())].clone()
}

/// Injects a row's failure, and returns the leader if the cluster commits writes after the recovery.
async fn inject(centre: &mut SimulatedCentre, row: &FailureAssessment) -> Option<u64> {
    centre.inject(row.scenario.as_ref().unwrap());
    let node = *centre.running_nodes().first()?;
    // A node must also respond while the cluster fails over.
    NodeRuntime::sleep(Duration::from_secs(1)).await;
    centre.matrix(node).await;
    let recovery = row.recovery_ms.map(Duration::from_millis);
    NodeRuntime::sleep(recovery.map_or(NO_QUORUM_WAIT, |recovery| recovery + MARGIN)).await;
    centre.writable_leader().await
}

async fn compare(world: World) -> Vec<Comparison> {
    let seed = world.seed();
    let mut centre = SimulatedCentre::start(world.clone(), Layout::draw(seed)).await;
    let leader = centre.writable_leader().await.expect("a quorum");
    let served_before = centre.served_queues(leader).await;
    let first = draw_row(&world, &centre.matrix(leader).await, FIRST_FAILURES[seed as usize % 2]);
    let context = format!("seed {seed}, {:?}, {:?}", centre.layout.nodes, first.scenario);
    let quorum = |row: &FailureAssessment, leader: Option<u64>, context| Comparison {
        statement: "a quorum remains",
        predicted: row.keeps_quorum,
        observed: leader.is_some(),
        context,
    };

    let leader = inject(&mut centre, &first).await;
    let mut comparisons = vec![quorum(&first, leader, context.clone())];
    let Some(leader) = leader else { return comparisons };
    let served = centre.served_queues(leader).await;
    let weaknesses = first.weaknesses.iter().filter(|it| it.kind() == weakness::Kind::Queue);
    let unserved: BTreeSet<_> = weaknesses.map(|it| it.subject.clone()).collect();
    comparisons.extend(served_before.union(&unserved).map(|queue| Comparison {
        statement: "the queue loses its agents",
        predicted: unserved.contains(queue),
        observed: served_before.contains(queue) && !served.contains(queue),
        context: format!("{context}, {queue}"),
    }));

    if first.scenario.as_ref().unwrap().kind() == Kind::Link {
        NodeRuntime::sleep(LINK_REPORT_DELAY).await;
    }
    let second = draw_row(&world, &centre.matrix(leader).await, SECOND_FAILURES);
    let leader = inject(&mut centre, &second).await;
    comparisons.push(quorum(&second, leader, format!("{context}, then {:?}", second.scenario)));
    comparisons
}

/// Asserts that all statements are true, and that each kind was answered with both yes and no.
fn assert_agreement(seeds: Range<u64>) {
    let comparisons = seeds.flat_map(|seed| run(seed, compare));
    let (mut counts, mut disagreements) = (BTreeMap::new(), Vec::new());
    for Comparison { statement, predicted, observed, context } in comparisons {
        *counts.entry((statement, predicted)).or_insert(0) += 1;
        let line = format!("{context}: \"{statement}\" is {observed}");
        println!("{line}");
        disagreements.extend((predicted != observed).then_some(line));
    }
    println!("predictions: {counts:?}");
    assert!(disagreements.is_empty(), "{}", disagreements.join("\n"));
    assert_eq!(counts.len(), 4, "the seeds lack an outcome");
}

#[test]
fn matrix_agrees_with_injected_failures() {
    assert_agreement(0..3);
}

#[test]
#[ignore = "slow: `chaos-tests/soak` runs it"]
fn matrix_agrees_with_injected_failures_in_fifty_topologies() {
    let first = std::env::var("QUORUMCALL_SEED").map_or(0, |seed| seed.parse().expect("a seed"));
    assert_agreement(first..first + 50);
}
