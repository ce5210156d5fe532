use super::super::manifest::FORMAT;
use super::Action::*;
use super::*;

const DAY_MS: u64 = 86_400_000;

/// Returns the time at which the given day of January 1970 starts in UTC.
fn start_ms(day: u64) -> u64 {
    (day - 1) * DAY_MS
}

/// Returns a cluster on 5 January, with ten contacts on each day since the 2nd.
fn cluster() -> api::ListDayDigestsResponse {
    let day = |day| api::DayDigest { date: format!("1970-01-0{day}"), contacts: 10, digest: day };
    api::ListDayDigestsResponse {
        freshness: Some(api::Freshness { now_ms: start_ms(5) + 1, ..Default::default() }),
        days: (2_u64..=5).map(day).collect(),
        epoch: 1,
        ..Default::default()
    }
}

/// Removes a contact from 2 January.
fn shrunk(mut cluster: api::ListDayDigestsResponse) -> api::ListDayDigestsResponse {
    cluster.days[0].contacts -= 1;
    cluster.days[0].digest += 100;
    cluster
}

fn with_erasure(index: u64, cluster: api::ListDayDigestsResponse) -> api::ListDayDigestsResponse {
    api::ListDayDigestsResponse { erasure_index: index, ..cluster }
}

/// Updates `manifest` as a successful run does, and returns the action for each day.
fn run_with(
    manifest: &mut Manifest,
    cluster: &api::ListDayDigestsResponse,
    allow_incomplete: bool,
) -> Vec<Action> {
    let plan = plan(manifest, cluster, allow_incomplete).expect("valid dates");
    manifest.begin(&plan);
    let written = plan.iter().filter(|planned| planned.action == Write);
    manifest.days.extend(written.map(|planned| (planned.day, planned.current)));
    plan.iter().map(|planned| planned.action).collect()
}

fn run(manifest: &mut Manifest, cluster: &api::ListDayDigestsResponse) -> Vec<Action> {
    run_with(manifest, cluster, false)
}

/// Returns the manifest after the first run, which omits the current day.
fn exported() -> Manifest {
    let (cluster_id, time_zone, days) = ("0f".to_owned(), Zone::utc(), BTreeMap::new());
    let mut manifest = Manifest { format: FORMAT, cluster: cluster_id, time_zone, days };
    assert_eq!(run(&mut manifest, &cluster()), [Write; 3]);
    manifest
}

#[test]
fn only_changed_days_are_written() {
    let (mut manifest, mut cluster) = (exported(), cluster());
    assert_eq!(run(&mut manifest, &cluster), [Keep; 3]);
    cluster.days[1].digest += 1;
    assert_eq!(run(&mut manifest, &cluster), [Keep, Write, Keep]);
    let mut erased = with_erasure(7, shrunk(cluster));
    erased.days.remove(2);
    assert_eq!(run(&mut manifest, &erased), [Write, Keep, Write]);
    assert_eq!(run(&mut manifest, &erased), [Keep; 3]);
}

#[test]
fn unfinished_erasure_is_not_a_loss() {
    let erasing = api::ListDayDigestsResponse { awaits_erasure: true, ..shrunk(cluster()) };
    assert_eq!(run(&mut exported(), &erasing), [Write, Keep, Keep]);
}

#[test]
fn interrupted_rewrite_is_repeated() {
    let erased = with_erasure(7, shrunk(cluster()));
    // The file may have either content, whichever the cluster has at the next run.
    for next in [&erased, &cluster()] {
        let mut manifest = exported();
        manifest.begin(&plan(&manifest, &erased, false).expect("valid dates"));
        assert_eq!(run(&mut manifest, next), [Write, Keep, Keep]);
    }
}

#[test]
fn expired_day_is_archived_and_later_erasures_are_reported() {
    let mut manifest = exported();
    assert_eq!(run(&mut manifest, &with_erasure(7, cluster())), [Keep; 3]);
    // Only a part of the day has expired.
    let mut expired = with_erasure(7, shrunk(cluster()));
    expired.expired_before_ms = start_ms(2) + 1;
    assert_eq!(run(&mut manifest, &expired), [ArchiveExpired, Keep, Keep]);
    assert!(manifest.unerased_days(7).is_empty());

    // A longer retention period does not bring the contacts back.
    assert_eq!(run(&mut manifest, &with_erasure(9, shrunk(cluster()))), [ArchiveLost, Keep, Keep]);
    assert_eq!(manifest.unerased_days(9), ["1970-01-02".parse::<Day>().expect("a date")]);
    manifest.confirm_erasures(9);
    assert!(manifest.unerased_days(9).is_empty());
}

#[test]
fn contacts_lost_by_the_cluster_stay_in_their_file() {
    let restored = api::ListDayDigestsResponse { epoch: 2, ..with_erasure(7, shrunk(cluster())) };
    for lost in [restored, shrunk(cluster())] {
        let mut manifest = exported();
        assert_eq!(run(&mut manifest, &lost), [ArchiveLost, Keep, Keep]);
        let erased = with_erasure(9, lost);
        assert_eq!(run(&mut manifest, &erased), [ArchiveLost, Keep, Keep]);
        assert_eq!(manifest.unerased_days(9).len(), 1);

        let other_files = manifest.days.keys().skip(1).copied().collect();
        manifest.match_files(&other_files);
        assert_eq!(run(&mut manifest, &erased), [Write, Keep, Keep], "the file was deleted");
    }
}

#[test]
fn files_without_a_manifest_are_rewritten_or_archived() {
    let (mut manifest, mut cluster) = (exported(), with_erasure(7, cluster()));
    let files = std::mem::take(&mut manifest.days).into_keys().collect();
    manifest.match_files(&files);
    cluster.days.remove(0);
    assert_eq!(run(&mut manifest, &cluster), [ArchiveLost, Write, Write]);
    assert_eq!(manifest.unerased_days(7).len(), 1);
}

#[test]
fn incomplete_days_wait_unless_allowed() {
    let mut gaps = with_erasure(7, shrunk(cluster()));
    gaps.days.iter_mut().for_each(|day| day.digest += 1);
    (gaps.missing_until_ms, gaps.incomplete_since_ms) = (Some(start_ms(2)), Some(start_ms(4)));
    assert_eq!(run(&mut exported(), &gaps), [Postpone, Write, Postpone]);
    assert_eq!(run_with(&mut exported(), &gaps, true), [ArchiveLost, Write, Write]);
}

#[test]
fn days_follow_daylight_saving_time() {
    let hours = |zone: &str, day: &str| {
        let range = range_of(day.parse().expect(day), &zone.parse().expect(zone)).expect(day);
        (range.end - range.start) / 3_600_000
    };
    assert_eq!(hours("Europe/Kyiv", "2026-10-25"), 25);
    assert_eq!(hours("America/Santiago", "2026-09-06"), 23, "this day has no midnight");
}
