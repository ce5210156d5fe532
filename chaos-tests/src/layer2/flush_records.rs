//! Ends a run by making every node write its records to disk, where the checks read them.

use std::fs;
use std::time::Duration;

use acd::command::{ConfigCommand, Submission};
use acd::config::{Calendar, Interval};
use acd::ids::CalendarId;
use acd::limits::CALENDAR_INTERVALS_MAX;
use acd::rejection::Rejection;
use acd::text::Label;
use acd::time::LogTime;
use tokio::time::{Instant, sleep, timeout};

use super::RunError;
use super::inject::Injector;
use super::net::nodes;
use super::transport::admin;
use crate::history::Outcome;
use crate::workload::Transport;

/// Number of filler calendars submitted to force a snapshot, which writes the records of all
/// earlier log entries to disk. Each has 3,200 intervals (50 KiB), so together they exceed the
/// snapshot threshold.
const CALENDARS: u64 = 3;
/// Time limit for a healthy cluster to write its records.
const WRITE_TIMEOUT: Duration = Duration::from_secs(30);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
const HOUR_MS: u64 = 3_600_000;

fn calendar(number: u64) -> Result<Calendar, Rejection> {
    let id = format!("every-other-hour-{number}");
    let hour = |n: u64| LogTime((n + 1) * HOUR_MS);
    let open = (0..CALENDAR_INTERVALS_MAX as u64)
        .map(|n| Interval { start: hour(2 * n), end: hour(2 * n + 1) })
        .collect();
    Ok(Calendar { id: CalendarId::new(&id)?, name: Label::new(&id)?, open, covers_until: hour(0) })
}

fn segments(injector: &Injector, node: u64) -> Vec<std::ffi::OsString> {
    // The directory does not exist until the first records are written.
    let found = fs::read_dir(injector.cluster.data_dir(node).join("records")).into_iter().flatten();
    let mut names: Vec<_> = found.flatten().map(|entry| entry.file_name()).collect();
    names.retain(|name| name.to_string_lossy().ends_with(".seg"));
    names.sort();
    names
}

/// Appends filler entries to the log until every node has written its records to disk.
pub(super) async fn write_records(injector: &Injector) -> Result<(), RunError> {
    let before: Vec<_> = nodes().map(|node| segments(injector, node)).collect();
    let until = Instant::now() + WRITE_TIMEOUT;
    for number in 0..CALENDARS {
        let config = calendar(number).map_err(|rejection| RunError(rejection.to_string()))?;
        let put = ConfigCommand::PutCalendar { config, expected: None };
        let put = Submission::new(admin(), put.into());
        let mut targets = nodes().cycle();
        loop {
            let node = targets.next().unwrap_or(1);
            let operation = injector.recorder.record_invocation("closer", node, put.clone());
            let outcome =
                timeout(REQUEST_TIMEOUT, injector.transport.submit(node, put.clone())).await;
            let outcome = outcome.unwrap_or(Outcome::Unknown);
            injector.recorder.record_return(operation, outcome.clone());
            match outcome {
                Outcome::Committed { .. } => break,
                Outcome::Unavailable | Outcome::Unknown if Instant::now() < until => {}
                other => return Err(RunError(format!("a calendar in the end: {other:?}"))),
            }
        }
    }
    for (node, before) in nodes().zip(before) {
        while segments(injector, node) == before {
            if Instant::now() > until {
                return Err(RunError(format!("node {node} writes no records")));
            }
            sleep(POLL_INTERVAL).await;
        }
    }
    Ok(())
}
