//! Extends opening hours and reporting days.
//!
//! Both are computed for 400 days when `centre.toml` is applied. The leader extends them well
//! before they run out, using the timetables stored in the cluster.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::command::ClusterCommand;
use acd::ids::{CalendarId, Revision};
use acd::rejection::Rejection;
use acd::time::{LogTime, Millis};
use acd::timetable::{Rules, Timetable};
use hours::{CompiledHours, InvalidZone, LocalHours, TimeOutOfRange, Zone, compile, day_starts};
use openraft_rt::AsyncRuntime;

use super::tasks::LeaderTasks;

const CHECK_INTERVAL: Duration = Duration::from_secs(60);
/// A timetable (precomputed opening hours or reporting days) is extended once it covers less than
/// this much of the future: half of the computed period, long before an alarm would be raised.
const COVERAGE_MIN: Millis = Millis::days(200);

/// A timetable that is due for extension, with its opening-hours or reporting-day rules.
struct DueTimetable {
    /// The calendar, or `None` for the reporting days.
    calendar: Option<CalendarId>,
    revision: Revision,
    rules: Rules,
}

/// The timetable rules that could not be evaluated, each with its error, by calendar (`None` for
/// the reporting days).
type Failures = BTreeMap<Option<CalendarId>, (Rules, String)>;

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    /// Extends timetables that expire soon.
    pub(super) async fn extend_timetables(self: Arc<Self>) {
        let mut logged = Failures::new();
        loop {
            RT::sleep(CHECK_INTERVAL).await;
            if !self.is_unfenced() || !self.is_established_leader() {
                continue;
            }
            let (now, due) = {
                let view = self.state.view();
                (view.centre().now(), due_timetables(view.centre()))
            };
            let mut failures = Failures::new();
            for due in due {
                match compute_extension(&due, now) {
                    // Ignore the result; the next iteration rereads the state.
                    Ok(command) => drop(self.submit_as_leader(command).await),
                    Err(error) => {
                        failures.insert(due.calendar, (due.rules, error.to_string()));
                    }
                }
            }
            for (of, error) in new_failures(&logged, &failures) {
                let of = of.map_or("reporting days", CalendarId::as_str);
                tracing::warn!(error, of, "failed to extend the timetable");
            }
            logged = failures;
        }
    }
}

/// Returns the timetable evaluation failures that have not been logged yet.
fn new_failures<'a>(
    logged: &Failures,
    failures: &'a Failures,
) -> impl Iterator<Item = (Option<&'a CalendarId>, &'a str)> {
    let news = failures.iter().filter(|(of, failure)| logged.get(*of) != Some(*failure));
    news.map(|(of, (_, error))| (of.as_ref(), error.as_str()))
}

fn due_timetables(centre: &Centre) -> Vec<DueTimetable> {
    let soon = centre.now().plus(COVERAGE_MIN);
    let timetables = centre.timetables().filter(|timetable| !timetable.outdated);
    let due = timetables.filter_map(|Timetable { of, rules, .. }| {
        let (until, revision) = match of {
            Some(id) => {
                let (calendar, revision) = centre.calendar(id)?;
                (calendar.covers_until, revision)
            }
            None => {
                let last = centre.settings().day_starts.last();
                (last.copied().unwrap_or_default(), centre.settings_revision())
            }
        };
        (until < soon).then(|| DueTimetable {
            calendar: of.clone(),
            revision,
            rules: rules.clone(),
        })
    });
    due.collect()
}

/// Returns the time zone of the reporting days, or `None` if none is configured.
pub(crate) fn time_zone(centre: &Centre) -> Result<Option<Zone>, InvalidZone> {
    let days = centre.timetables().find(|timetable| timetable.of.is_none());
    days.map(|days| days.rules.as_str().parse()).transpose()
}

#[derive(Debug, thiserror::Error)]
enum TimetableError {
    #[error("{0}")]
    Hours(#[from] serde_json::Error),
    #[error("{0}")]
    Zone(#[from] InvalidZone),
    #[error("{0}")]
    Time(#[from] TimeOutOfRange),
    #[error("{0}")]
    Rejected(#[from] Rejection),
}

fn compute_extension(due: &DueTimetable, now: LogTime) -> Result<ClusterCommand, TimetableError> {
    let DueTimetable { calendar: of, revision, rules } = due;
    Ok(match of {
        Some(calendar) => {
            let CompiledHours { open, covers_until } =
                compile(&LocalHours::from_stored(rules)?, now)?;
            let (calendar, revision) = (calendar.clone(), *revision);
            ClusterCommand::ExtendCalendar { calendar, revision, open, covers_until }
        }
        None => {
            let zone: Zone = rules.as_str().parse()?;
            ClusterCommand::ExtendDays { revision: *revision, day_starts: day_starts(&zone, now)? }
        }
    })
}

#[cfg(test)]
mod tests {
    use acd::command::{ConfigCommand, Submission};
    use acd::config::{Calendar, Settings};
    use acd::ids::{PrincipalId, SiteId};
    use acd::text::Label;

    use super::*;

    /// The current time in these tests: 2026-12-01, in milliseconds since the Unix epoch.
    const NOW: u64 = 1_796_083_200_000;

    #[test]
    fn hours_and_days_are_extended_before_they_expire() {
        let label = |text| Label::new(text).unwrap();
        let admin = PrincipalId::new("olena").unwrap();
        let id = CalendarId::new("office").unwrap();
        let mut centre = Centre::new();
        let mut index = 0;
        let mut apply = |centre: &mut Centre, who: &str, command: acd::command::Command| {
            index += 1;
            let who = PrincipalId::new(who).unwrap();
            centre
                .apply(index, LogTime(NOW), Submission::new(who, command), &mut Vec::new())
                .unwrap();
        };
        let init = ClusterCommand::Init {
            cluster: label("test"),
            site: SiteId::new("kyiv").unwrap(),
            admin,
            replay: false,
            rules: Some(acd::limits::CLUSTER_VERSION_MAX),
        };
        apply(&mut centre, "olena", init.into());
        let config = Calendar {
            id: id.clone(),
            name: label("office"),
            open: vec![],
            covers_until: LogTime(NOW).plus(Millis::days(100)),
        };
        let expected = None;
        apply(&mut centre, "olena", ConfigCommand::PutCalendar { config, expected }.into());
        let settings = Settings { day_starts: vec![LogTime(NOW)], ..Settings::default() };
        apply(&mut centre, "olena", ConfigCommand::PutSettings { settings, expected }.into());
        assert!(due_timetables(&centre).is_empty(), "no rule extends the hours");

        let hours = r#"{"time_zone":"Europe/Kyiv","weekly":{"mon":["09:00-18:00"]}}"#;
        for (of, rules) in [(Some(id.clone()), hours), (None, "Europe/Kyiv")] {
            let rules = Some(Rules::new(rules).unwrap());
            apply(&mut centre, "olena", ConfigCommand::PutTimetable { of, rules }.into());
        }
        let now = due_timetables(&centre);
        assert_eq!(now.len(), 2);
        for due in now {
            apply(&mut centre, "node-1", compute_extension(&due, LogTime(NOW)).unwrap().into());
        }
        assert!(due_timetables(&centre).is_empty());
        let (calendar, revision) = centre.calendar(&id).unwrap();
        assert_eq!((calendar.open.len(), revision), (57, Revision(1)), "one Monday per week");
        assert_eq!(centre.settings().day_starts.len(), 402);

        // An older release writes the same hours, and then different ones.
        let mut config = calendar.clone();
        config.open.truncate(20);
        config.covers_until = config.open[19].end;
        apply(&mut centre, "olena", ConfigCommand::PutCalendar { config, expected }.into());
        assert_eq!(due_timetables(&centre).len(), 1, "the hours are extended");
        let (calendar, _) = centre.calendar(&id).unwrap();
        let config = Calendar { open: vec![], ..calendar.clone() };
        apply(&mut centre, "olena", ConfigCommand::PutCalendar { config, expected }.into());
        assert!(due_timetables(&centre).is_empty(), "no rule extends these hours");
    }

    #[test]
    fn invalid_rules_are_logged_once() {
        let failure = |rules, error: &str| {
            let rules = Rules::new(rules).unwrap();
            Failures::from([(None, (rules, error.to_owned()))])
        };
        let (none, first) = (Failures::new(), failure("Europe/Kiyv", "no such zone"));
        assert_eq!(new_failures(&none, &first).collect::<Vec<_>>(), [(None, "no such zone")]);
        assert_eq!(new_failures(&first, &first).count(), 0);
        assert_eq!(new_failures(&first, &failure("Europe/Kyjiv", "no such zone")).count(), 1);
        assert_eq!(new_failures(&first, &none).count(), 0);
    }
}
