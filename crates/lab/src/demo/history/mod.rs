//! Generates the days before the demo's start, so that reports, forecasts and searches have data.
//!
//! The history continues the live traffic backwards, at its pace of several contacts per second.
//! That is too many to simulate while the cluster bootstraps. So the agents' shifts and a sample of
//! the contacts run through a copy of the state machine, in simulated time and without Raft, and the
//! interval statistics are modelled from the shifts.
//!
//! The records are installed on every node before its first start, as the segment of log entry 0.
//! That entry is Raft's initial membership, which has no records of its own.

mod customers;
mod day;
mod shifts;
mod statistics;

use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io, mem, panic, thread};

use acd::Centre;
use acd::command::{ClusterCommand, Command, SiteCommand, Submission};
use acd::ids::{PrincipalId, SiteId};
use acd::record::Record;
use acd::rejection::Rejection;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use centre_file::CentreFileError;
use hours::{TimeOutOfRange, Zone};
use i18n::tr;
use jiff::civil::{Date, Time};
use jiff::{Timestamp, ToSpan, ZonedDateTime};
use storage::disk::RealDisk;
use storage::records::{LoggedRecord, RECORD_DIR, SORTED_INDEX_DIR};
use storage::{RecordStore, SortedIndex, StorageError, without_yielding};

use self::day::Day;
use self::shifts::PEAK_HOURS;
use super::scenario::plan::{self, SITES};
use crate::local::OPERATOR;

/// How long before the history the centre is configured. A report on a period before the first
/// interval statistics would scan all records.
const CONFIGURED_BEFORE: Millis = Millis::days(800);

/// An error generating or installing the demo's history.
#[derive(Debug, thiserror::Error)]
pub(super) enum HistoryError {
    #[error(transparent)]
    Centre(#[from] CentreFileError),
    #[error(transparent)]
    Rejected(#[from] Rejection),
    #[error(transparent)]
    Time(#[from] TimeOutOfRange),
    #[error(transparent)]
    Storage(#[from] StorageError),
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// The extent and the inputs of the generated history.
#[derive(Clone, Copy, Debug)]
pub(super) struct History {
    /// The number of whole days before today.
    days: u8,
    agents: u8,
    seed: u64,
    /// The end of the history: the time at which the demo starts.
    end: LogTime,
}

impl History {
    /// Plans `days` days of history, and the part of today before `now`. Returns `None` if `days`
    /// is 0.
    pub fn plan(days: u8, agents: u8, seed: u64, now: LogTime) -> Option<Self> {
        (days > 0).then_some(Self { days, agents, seed, end: now })
    }

    /// Returns the text that labels the traffic as accelerated and the history as generated.
    pub fn notice(&self) -> String {
        let end = self.local_end(&plan::time_zone());
        tr!("demo-history-notice", end = end.strftime("%Y-%m-%d %H:%M %Z").to_string())
    }

    fn local_end(&self, zone: &Zone) -> ZonedDateTime {
        let end = Timestamp::from_millisecond(self.end.0.cast_signed()).unwrap_or_default();
        end.to_zoned_datetime(zone.time_zone().clone())
    }

    /// Simulates all days, in parallel, and returns their records in order.
    pub fn generate(&self) -> Result<Vec<LoggedRecord>, HistoryError> {
        let zone = plan::time_zone();
        let first_date = self.local_end(&zone).date().saturating_sub(i64::from(self.days).days());
        let start = zone.opening_instant(first_date.to_datetime(Time::midnight()))?;
        let mut days = self.days(&zone)?;
        days.retain(|day| day.end > start);
        let centre = &self.configured_centre()?;
        let agents = &plan::agents(self.agents);
        let threads = thread::available_parallelism().map_or(1, NonZero::get);
        let simulated: Result<Vec<_>, Rejection> = thread::scope(|scope| {
            let spawn = |days: &[Day]| {
                let days = days.to_vec();
                scope.spawn(move || {
                    let simulate = |day| day::simulate(centre.clone(), day, agents, self.seed);
                    days.into_iter().map(simulate).collect::<Vec<_>>()
                })
            };
            let workers: Vec<_> = days.chunks(days.len().div_ceil(threads)).map(spawn).collect();
            let results = workers.into_iter().map(thread::ScopedJoinHandle::join);
            results.flat_map(|days| days.unwrap_or_else(|why| panic::resume_unwind(why))).collect()
        });
        let mut records: Vec<_> =
            simulated?.into_iter().flatten().filter(|(at, _)| *at > start).collect();
        // The first statistics of each kind cover the time since the centre was configured.
        let mut is_covered = [false; 2];
        for (_, record) in &mut records {
            if let Record::Tally(stats) = record
                && !mem::replace(&mut is_covered[usize::from(stats.is_of_agents())], true)
            {
                stats.since = centre.now();
            }
        }
        let logged =
            |(ordinal, (timestamp, record))| LoggedRecord { index: 0, ordinal, timestamp, record };
        Ok((0..).zip(records).map(logged).collect())
    }

    /// Returns the working days up to today, oldest first.
    ///
    /// The live traffic is always at its peak, and the history must lead up to it. So the working
    /// day is moved by whole hours until the demo starts within its peak hours.
    fn days(&self, zone: &Zone) -> Result<Vec<Day>, TimeOutOfRange> {
        let end = self.local_end(zone);
        let delay = end.hour() - end.hour().clamp(*PEAK_HOURS.start(), *PEAK_HOURS.end());
        let start_of = |date: Date| {
            let midnight = date.to_datetime(Time::midnight());
            zone.opening_instant(midnight.saturating_add(i64::from(delay).hours()))
        };
        let day = |days_ago: u8| {
            let date = end.date().saturating_sub(i64::from(days_ago).days());
            Ok(Day {
                days_ago,
                weekday: date.weekday(),
                start: start_of(date)?,
                end: start_of(date.saturating_add(1.day()))?.min(self.end),
            })
        };
        // A delayed working day reaches into the next date.
        (0..=self.days + 1).rev().map(day).collect()
    }

    /// Returns the demo's centre with one node per site, numbered in the order of [`SITES`].
    fn configured_centre(&self) -> Result<Centre, HistoryError> {
        let at = LogTime(self.end.0.saturating_sub(CONFIGURED_BEFORE.0));
        let admin = PrincipalId::new(OPERATOR)?;
        let init = ClusterCommand::Init {
            cluster: Label::new("history")?,
            site: SiteId::new(SITES[0])?,
            admin: admin.clone(),
            replay: false,
            rules: Some(acd::limits::CLUSTER_VERSION_MAX),
        };
        let mut commands = vec![Command::from(init)];
        let mut file = plan::centre(self.agents, at, false)?;
        // No queue uses the calendars, and no leader would extend them.
        file.calendars.clear();
        commands.extend(file.to_commands(at)?);
        for site in &SITES[1..] {
            commands.push(SiteCommand::AddNode { site: SiteId::new(site)? }.into());
        }
        let mut centre = Centre::new();
        for (index, command) in (1..).zip(commands) {
            centre.apply(index, at, Submission::new(admin.clone(), command), &mut Vec::new())?;
        }
        Ok(centre)
    }
}

/// Writes and indexes `records` in the directory `scratch`, copies the files into the nodes' data
/// directories, and removes `scratch`.
pub(super) fn install(
    records: Vec<LoggedRecord>,
    scratch: &Path,
    data_dirs: &[PathBuf],
) -> Result<(), HistoryError> {
    fs::create_dir(scratch)?;
    let disk = RealDisk::new(scratch);
    let store = RecordStore::open(Arc::new(disk.clone()), Box::new(SortedIndex::open(disk)?))?;
    without_yielding(|| store.write_segment(0..=0, records))?;
    drop(store);
    for name in [RECORD_DIR, SORTED_INDEX_DIR] {
        for data_dir in data_dirs {
            copy_files(&scratch.join(name), &data_dir.join(name))?;
        }
    }
    Ok(fs::remove_dir_all(scratch)?)
}

/// Copies the files of a directory. Its subdirectories hold only the index catalogue, which a node
/// rebuilds.
fn copy_files(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        if entry.file_type()?.is_file() {
            fs::copy(entry.path(), to.join(entry.file_name()))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use acd::record::{ContactRecord, Outcome};
    use acd::report::{Report, ReportSpec, Subject};
    use storage::records::{RecordQuery, SearchKey};
    use workforce::rebalance::LOOKBACK;

    use super::*;
    use crate::demo::scenario::plan::AGENTS_MAX;

    /// Tuesday 2026-12-22, 14:10 in Kyiv.
    const NOW: LogTime = LogTime(1_797_941_400_000);
    /// Monday 2026-12-21, 00:00 in Kyiv.
    const MONDAY: LogTime = LogTime(1_797_804_000_000);

    fn generate(days: u8, agents: u8, seed: u64) -> Vec<LoggedRecord> {
        let history = History::plan(days, agents, seed, NOW).expect("some days");
        history.generate().expect("a history")
    }

    fn contacts(records: &[LoggedRecord]) -> impl Iterator<Item = &ContactRecord> + Clone {
        records.iter().filter_map(|logged| match &logged.record {
            Record::Contact(contact) => Some(&**contact),
            _ => None,
        })
    }

    /// Returns the contacts per second that the statistics of `subject` count as answered.
    fn answer_rate(
        records: &[LoggedRecord],
        subject: Subject,
        from: LogTime,
        length: Millis,
    ) -> f64 {
        let mut report = Report::new(subject, from..from.plus(length), ReportSpec::default());
        let stats = records.iter().filter(|logged| matches!(logged.record, Record::Tally(_)));
        stats.for_each(|logged| report.add(&logged.record));
        let answered: u32 = report.rows().values().map(|row| row.contacts.answered).sum();
        f64::from(answered) * 1_000.0 / length.0 as f64
    }

    #[test]
    fn history_has_daily_and_weekly_shape() {
        let records = generate(2, AGENTS_MAX, 1);
        assert!(records.is_sorted_by_key(|logged| logged.timestamp));
        let rate =
            |subject, from, hours| answer_rate(&records, subject, from, Millis::hours(hours));
        let queues = |from, hours| rate(Subject::Queue, from, hours);
        let sunday = LogTime(MONDAY.0 - Millis::days(1).0);
        assert!(queues(MONDAY, 24) > 1.5 * queues(sunday, 24));
        assert!(queues(MONDAY.plus(Millis::hours(9)), 4) > 4.0 * queues(MONDAY, 4));
        for subject in [Subject::Agent, Subject::Site] {
            assert_eq!(rate(subject, sunday, 48), queues(sunday, 48), "{subject:?}");
        }
    }

    #[test]
    fn history_leads_up_to_live_traffic_at_any_start_time() {
        let quarter = Millis::minutes(15);
        // Monday just after midnight and in the morning, and Sunday in the late evening.
        for (seed, minutes) in [(1, 7), (2, 8 * 60 + 22), (3, 7 * 24 * 60 - 8)] {
            let now = MONDAY.plus(Millis::minutes(minutes));
            let history = History::plan(1, AGENTS_MAX, seed, now).expect("a day");
            let records = history.generate().expect("no command is rejected");
            assert!(records.iter().all(|logged| logged.timestamp <= now));
            assert!(contacts(&records).all(|contact| contact.closed.plus(LOOKBACK) <= now));
            let on_shift = records.iter().filter_map(|logged| match &logged.record {
                Record::Agent(state) if now.since(state.ended) < Millis::minutes(1) => {
                    Some(&state.agent)
                }
                _ => None,
            });
            assert_eq!(on_shift.collect::<BTreeSet<_>>().len(), usize::from(AGENTS_MAX));
            let rate = |quarters_ago: u64| {
                let from = LogTime((now.0 / quarter.0 - quarters_ago) * quarter.0);
                answer_rate(&records, Subject::Queue, from, quarter)
            };
            assert!((0..96).all(|quarters_ago| rate(quarters_ago) > 0.0), "no interval is empty");
            // Sixty live agents answer five to six contacts per second.
            assert!((4.0..6.5).contains(&rate(1)), "{} after {minutes} minutes", rate(1));
        }
    }

    #[test]
    fn no_command_is_rejected_with_any_staffing() {
        for (seed, agents) in (1..).zip([1, 2, 3, 5, 9, 20]) {
            assert!(contacts(&generate(3, agents, seed)).count() > 100);
        }
    }

    #[test]
    fn contacts_are_labelled_and_have_dispositions_and_notes() {
        let records = generate(1, AGENTS_MAX, 1);
        let all = contacts(&records);
        assert!(all.clone().all(|contact| contact.attributes.value("generated").is_some()));
        let handled = all.clone().filter(|contact| contact.outcome == Outcome::Handled);
        assert!(handled.clone().count() * 10 > all.count() * 8);
        assert!(handled.clone().any(|contact| contact.transfers > 0));
        assert!(handled.clone().any(|contact| contact.notes.is_some()));
        let dispositions: BTreeSet<_> = handled.filter_map(|it| it.disposition.clone()).collect();
        assert_eq!(dispositions.len(), 6, "{dispositions:?}");
    }

    #[test]
    fn history_depends_only_on_its_inputs() {
        assert!(generate(1, 1, 7) == generate(1, 1, 7));
        assert!(generate(1, 1, 7) != generate(1, 1, 8));
        assert!(History::plan(0, AGENTS_MAX, 1, NOW).is_none());
    }

    #[test]
    fn notice_fits_the_gateways_limit_in_every_language() {
        use i18n::Language::{English, Russian, Ukrainian};
        // The name of the zone is longer in summer.
        let history = History::plan(1, 1, 1, NOW.plus(Millis::days(180))).expect("a day");
        for language in [English, Ukrainian, Russian] {
            let notice = language.scope(|| history.notice());
            assert!(notice.chars().count() <= 120, "{notice}");
        }
    }

    #[test]
    fn installed_history_is_searchable() {
        let dir = tempfile::tempdir().expect("a directory");
        let (records, node) = (generate(1, 8, 1), dir.path().join("node"));
        let first = records[..10].to_vec();
        install(records, &dir.path().join("scratch"), std::slice::from_ref(&node))
            .expect("writable");
        let disk = RealDisk::new(node);
        let index = Box::new(SortedIndex::open(disk.clone()).expect("an index"));
        let store = RecordStore::open(Arc::new(disk), index).expect("a store");
        let (by, from, to) = (SearchKey::Time, LogTime(0), NOW);
        let page = store.find(&RecordQuery { by, from, to, limit: 1, after: None });
        assert!(first.contains(&page.expect("a page").records[0]));
        assert_eq!(store.covered_to(), Some(0));
    }
}
