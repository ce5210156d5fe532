use super::*;

const MINUTE_S: u64 = 60;
const HOUR_S: u64 = 3_600;
const DAY_S: u64 = 86_400;
const START: LogTime = LogTime(1_800_000_000_000);

/// A location whose jobs end at once.
struct Timeline {
    schedule: Schedule,
    report: BackupReport,
    conditions: Conditions,
    /// The kind of failure of each save and mirror, of each check, and of each rotation.
    save_failure: Option<FailureKind>,
    check_failure: Option<FailureKind>,
    rotation_failure: Option<FailureKind>,
    /// The seconds since [`START`] at which each job ran.
    saves: Vec<u64>,
    checks: Vec<u64>,
}

fn outcome<T>(failure: Option<FailureKind>, value: T) -> Result<T, JobFailure> {
    failure.map_or(Ok(value), |kind| Err(JobFailure::new(kind, "injected")))
}

impl Timeline {
    fn new(is_local: bool) -> Self {
        let (report, origin) = (BackupReport::default(), Origin::Own(Records::Complete));
        Self {
            schedule: Schedule::new(is_local, &report),
            report,
            conditions: Conditions {
                uptime: Duration::ZERO,
                now: START,
                rank: 0,
                request: 0,
                origin,
            },
            save_failure: None,
            check_failure: None,
            rotation_failure: None,
            saves: Vec::new(),
            checks: Vec::new(),
        }
    }

    fn restart(&mut self) {
        self.schedule = Schedule::new(self.schedule.is_local, &self.report);
        self.conditions.uptime = Duration::ZERO;
    }

    fn run(&mut self, seconds: u64) {
        // Every delay of the schedule is a multiple of the longer step.
        let step = if seconds > HOUR_S { 5 } else { 1 };
        for _ in 0..seconds / step {
            while let Some(job) = self.schedule.next(&mut self.report, self.conditions) {
                self.execute(job);
            }
            self.conditions.uptime += Duration::from_secs(step);
            self.conditions.now = self.conditions.now.plus(Millis::seconds(step));
        }
    }

    fn execute(&mut self, job: Job) {
        let Self { schedule, report, .. } = self;
        let conditions = self.conditions;
        let second = conditions.now.since(START).0 / 1_000;
        match job {
            Job::Rotate => {
                schedule.on_rotated(report, outcome(self.rotation_failure, ()), conditions);
            }
            Job::Save { .. } => {
                self.saves.push(second);
                let is_incomplete = conditions.origin != Origin::Own(Records::Complete);
                let taken_ms = conditions.now.0;
                let saved = SavedBackup { taken_ms, is_incomplete, ..Default::default() };
                schedule.on_saved(report, outcome(self.save_failure, saved), conditions);
            }
            Job::Mirror(voter) => {
                self.saves.push(second);
                let copied = (voter.newest.map(|it| it.taken_ms), voter.list_ms);
                schedule.on_mirrored(report, voter, outcome(self.save_failure, copied), conditions);
            }
            Job::Check(backup) => {
                self.checks.push(second);
                schedule.on_checked(report, backup, outcome(self.check_failure, ()), conditions);
            }
        }
    }

    fn failure(&self) -> Option<FailureKind> {
        self.report.failure.as_ref().map(|failure| failure.kind())
    }

    fn is_unrestorable(&self) -> bool {
        self.report.check.as_ref().is_some_and(|check| check.error.is_some())
    }
}

#[test]
fn backs_up_twice_a_day_and_checks_weekly() {
    let mut node = Timeline::new(true);
    node.run(7 * DAY_S + HOUR_S);
    assert_eq!(node.saves, Vec::from_iter((0..15).map(|n| MINUTE_S + n * 12 * HOUR_S)));
    assert_eq!(node.checks, [MINUTE_S, MINUTE_S + 7 * DAY_S]);
}

#[test]
fn nodes_take_turns() {
    let mut node = Timeline::new(true);
    node.conditions.rank = 2;
    node.run(100);
    node.conditions.request = 7;
    node.run(10);
    node.run(13 * HOUR_S);
    assert_eq!(node.saves, [80, 102, 125 + 12 * HOUR_S]);
    assert_eq!(node.report.request, 7);
}

#[test]
fn restart_neither_repeats_nor_skips_a_backup() {
    let mut node = Timeline::new(true);
    for _ in 0..4 {
        node.run(4 * HOUR_S);
        node.restart();
    }
    assert_eq!(node.saves, [MINUTE_S, MINUTE_S + 12 * HOUR_S]);
    // The node is down when the next backup is due.
    node.conditions.now = START.plus(Millis::days(5));
    node.run(HOUR_S);
    assert_eq!(node.saves[2..], [5 * DAY_S + MINUTE_S]);
    assert_eq!(node.checks, [MINUTE_S]);
}

#[test]
fn new_destination_is_used_at_once_and_a_new_uploader_continues() {
    let mut destination = Timeline::new(false);
    destination.run(HOUR_S);
    destination.restart();
    destination.conditions.rank = 1;
    destination.run(12 * HOUR_S);
    assert_eq!(destination.saves, [0, 12 * HOUR_S]);
}

#[test]
fn failed_backup_is_retried_with_backoff_and_reported_if_it_persists() {
    let mut destination = Timeline::new(false);
    destination.save_failure = Some(FailureKind::Unspecified);
    destination.run(15);
    assert_eq!(destination.failure(), None);
    destination.run(21);
    assert_eq!(destination.saves, [0, 5, 15, 35]);
    assert_eq!(destination.failure(), Some(FailureKind::Unspecified));
    destination.run(DAY_S);
    assert!(destination.saves.windows(2).all(|pair| pair[1] - pair[0] <= HOUR_S + 5));
    assert!(destination.saves.len() < 40);
    destination.save_failure = None;
    destination.run(2 * HOUR_S);
    assert_eq!((destination.failure(), destination.report.count), (None, 1));
}

#[test]
fn failed_request_is_reported_at_once_and_retried_after_a_restart() {
    let mut destination = Timeline::new(false);
    destination.run(10);
    (destination.conditions.request, destination.save_failure) =
        (3, Some(FailureKind::Unspecified));
    destination.run(1);
    assert_eq!((destination.report.request, destination.failure().is_some()), (3, true));
    destination.save_failure = None;
    destination.restart();
    destination.run(1);
    assert_eq!(destination.failure(), None);
    assert_eq!(destination.saves, [0, 10, 11]);
}

#[test]
fn requested_backup_outlasts_an_election_but_not_an_outage() {
    for (failures, has_failed) in [(1, false), (REQUEST_RETRIES_MAX + 1, true)] {
        let mut node = Timeline::new(true);
        node.run(1);
        node.conditions.request = 3;
        for _ in 0..failures {
            let job = node.schedule.next(&mut node.report, node.conditions);
            assert_eq!((job, node.failure()), (Some(Job::Save { is_requested: true }), None));
            let failure = tonic::Status::unavailable("no leader").into();
            node.schedule.on_saved(&mut node.report, Err(failure), node.conditions);
            node.conditions.uptime += REQUEST_RETRY_DELAY;
        }
        node.run(1);
        assert_eq!((node.report.request, node.failure().is_some()), (3, has_failed));
    }
}

#[test]
fn skipped_backup_is_reported_at_once() {
    let mut node = Timeline::new(true);
    node.save_failure = Some(FailureKind::NoSpace);
    node.run(MINUTE_S + 1);
    assert_eq!(node.failure(), Some(FailureKind::NoSpace));
}

#[test]
fn missing_records_delay_a_backup_but_do_not_prevent_it() {
    let mut lost = Timeline::new(true);
    lost.conditions.origin = Origin::Own(Records::Lost);
    lost.run(HOUR_S);
    assert_eq!(lost.saves, [MINUTE_S]);

    let mut node = Timeline::new(true);
    node.conditions.origin = Origin::Own(Records::Backfilling);
    node.run(HOUR_S);
    assert!(node.report.newest.unwrap().is_incomplete);
    node.conditions.origin = Origin::Own(Records::Complete);
    node.run(HOUR_S);
    assert_eq!(node.saves, [BACKFILL_WAIT.as_secs(), HOUR_S]);
    assert!(!node.report.newest.unwrap().is_incomplete);
}

#[test]
fn unrestorable_backup_is_replaced_once_and_checked_again() {
    let mut node = Timeline::new(true);
    node.check_failure = Some(FailureKind::Unspecified);
    node.run(HOUR_S);
    assert!(node.is_unrestorable());
    assert_eq!((node.saves.len(), node.checks.len()), (2, 6));
    node.check_failure = None;
    node.run(12 * HOUR_S);
    assert!(!node.is_unrestorable());
    assert_eq!((node.saves.len(), node.checks.len()), (3, 7));
}

#[test]
fn check_without_scratch_space_is_reported_as_skipped() {
    let mut node = Timeline::new(true);
    node.check_failure = Some(FailureKind::NoSpace);
    node.run(HOUR_S);
    assert!(node.report.check.is_none() && node.report.check_skipped.is_some());
    node.check_failure = None;
    node.run(HOUR_S);
    assert!(node.report.check.is_some() && !node.is_unrestorable());
    assert_eq!(node.report.check_skipped, None);
}

#[test]
fn failed_rotation_is_reported_and_causes_no_further_backups() {
    let mut destination = Timeline::new(false);
    destination.rotation_failure = Some(FailureKind::Unspecified);
    destination.run(6 * HOUR_S);
    assert_eq!((destination.saves.len(), destination.failure().is_some()), (1, true));
    destination.rotation_failure = None;
    destination.run(2 * HOUR_S);
    assert_eq!((destination.saves.len(), destination.failure()), (1, None));
}

#[test]
fn learner_mirrors_each_change_of_the_voter() {
    let newest = Some(SavedBackup { taken_ms: START.0, node: 1, ..Default::default() });
    let mut voter = VoterBackups { node: 1, newest, list_ms: Some(START.0), request: 4 };
    let mut learner = Timeline::new(true);
    learner.conditions.origin = Origin::Voter(voter);
    learner.run(100);
    assert_eq!((learner.report.newest, learner.report.request), (newest, 4));

    voter.list_ms = Some(START.0 + 100_000);
    learner.conditions.origin = Origin::Voter(voter);
    learner.save_failure = Some(FailureKind::Unspecified);
    learner.run(60);
    assert!(learner.report.list_failure.is_some());
    learner.save_failure = None;
    learner.run(30);
    assert_eq!(learner.saves, [0, 100, 105, 115, 135, 165]);
    assert_eq!((learner.report.list_ms, learner.report.count), (voter.list_ms, 1));
    assert!(learner.report.list_failure.is_none() && learner.checks.is_empty());
}

#[test]
fn cluster_without_the_key_reports_it() {
    for (request, seconds) in [(0, HOUR_S), (5, STAGGER.as_secs())] {
        let mut node = Timeline::new(true);
        (node.conditions.origin, node.conditions.request) = (Origin::None, request);
        node.run(seconds);
        assert_eq!(node.failure(), None);
        node.run(1);
        assert_eq!((node.failure(), node.report.request), (Some(FailureKind::NoKey), request));
    }
}
