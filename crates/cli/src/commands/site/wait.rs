//! Follows a drain. The drain runs in the cluster and continues if this process exits.

use std::time::Duration;

use acd::ids::SiteId;
use client::{Client, ClientError};
use i18n::{localise_received, localise_static, tr};
use proto::api::v1 as api;
use tokio::time::sleep;

use super::impact::ImpactReport;
use crate::connection::ClusterConnection;
use crate::failure::{ErrorCode, Failure};
use crate::output::time;
use crate::process::StopSignals;
use crate::terminal::Terminal;
use crate::text::sanitise;

/// The interval at which a drain's progress is polled.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Waits until a site is drained, reporting progress.
///
/// # Errors
///
/// Fails if the drain ends before the site is drained, or on Ctrl-C.
pub(super) fn wait_until_drained(
    connection: &ClusterConnection,
    site: &SiteId,
    terminal: &mut dyn Terminal,
) -> Result<(), Failure> {
    connection.request(|client| follow(client, site, terminal))
}

async fn follow(client: Client, site: &SiteId, terminal: &mut dyn Terminal) -> Result<(), Failure> {
    let stop = StopSignals::listen().map_err(|error| {
        Failure::new(
            ErrorCode::System,
            tr!("drain-wait-failed", site),
            tr!("signal-handler-failed", error),
            tr!("drain-wait-failed-remedy", site),
        )
    })?;
    let request = api::GetSiteImpactRequest { linearizable: true, site: site.to_string() };
    let mut last_message = String::new();
    loop {
        let answer = tokio::select! {
            biased;
            () = stop.requested() => return Err(interrupted(site)),
            answer = client.ask(request.clone()) => answer,
        };
        let line = match answer {
            Ok(answer) => {
                let (_, now) = ImpactReport::of(answer)?;
                match now.state {
                    "drained" => return Ok(()),
                    "draining" => drain_progress(&now),
                    state => return Err(not_drained(site, state)),
                }
            }
            Err(ClientError::Unavailable { last, .. }) => {
                let why = localise_received(&last);
                tr!("drain-wait-retrying", why = sanitise(&why))
            }
            Err(error) => return Err(error.into()),
        };
        if line != last_message {
            terminal.say(&format!("{site}: {line}"));
            last_message = line;
        }
        tokio::select! {
            biased;
            () = stop.requested() => return Err(interrupted(site)),
            () = sleep(POLL_INTERVAL) => {}
        }
    }
}

fn drain_progress(now: &ImpactReport) -> String {
    let left = now.progress().remaining_text();
    match &now.drain {
        Some(drain) if !drain.deadline_passed => {
            // Omit the remaining time, which would print a new line every second.
            let deadline = tr!("drain-deadline", time = time(drain.deadline_ms));
            format!("{left}; {deadline}")
        }
        Some(_) => format!("{left}; {}", tr!("drain-wait-deadline-passed")),
        None => left,
    }
}

fn not_drained(site: &SiteId, state: &'static str) -> Failure {
    Failure::new(
        ErrorCode::NotDrained,
        tr!("drain-ended-early", site),
        tr!("drain-ended-early-cause", state = localise_static(state)),
        tr!("drain-ended-early-remedy", site),
    )
}

fn interrupted(site: &SiteId) -> Failure {
    Failure::new(
        ErrorCode::Interrupted,
        tr!("drain-wait-interrupted", site),
        tr!("follow-interrupted-cause"),
        tr!("drain-wait-interrupted-remedy", site),
    )
}
