//! Recent events of sites, nodes, drills and alarms, and operational commands.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::time::Duration;

use cli::audit_log::AuditRow;
use client::{Client, ClientError};
use proto::api::v1 as api;
use proto::api::v1::watch_request::Kind;
use proto::stored::v1::event::Event;

use super::operational_commands::is_operational;
use super::past_event::PastEvent;

/// The maximum number of recent events kept, which is more than fit on a screen.
const EVENTS_MAX: usize = 100;
const REFRESH_INTERVAL: Duration = Duration::from_secs(10);
/// How far back the first query for recent events goes.
const LOOKBACK_MS: u64 = 24 * 3_600_000;
/// The overlap between consecutive queries for events, since the node that served the previous one
/// may have been lagging.
const OVERLAP_MS: u64 = 60_000;
/// The number of events requested per page.
const PAGE_SIZE: u32 = 1_000;
/// The maximum number of pages read per query.
const PAGES_MAX: usize = 10;

#[derive(Default)]
pub(crate) struct RecentEvents {
    /// The events, newest first.
    pub events: Vec<PastEvent>,
    /// The log time up to which events have been read, if any have.
    read_ms: Option<u64>,
    /// Whether the last read failed.
    pub last_read_failed: bool,
    /// When the next read is due.
    due: Duration,
    in_flight: bool,
}

impl RecentEvents {
    /// Returns whether a read is due and, if so, marks it as in flight.
    pub(crate) fn start_if_due(&mut self, now: Duration) -> bool {
        let is_due = now >= self.due && !self.in_flight;
        if is_due {
            (self.due, self.in_flight) = (now + REFRESH_INTERVAL, true);
        }
        is_due
    }

    /// Makes the next read due at once, because something has happened.
    pub(crate) fn expire(&mut self) {
        self.due = Duration::ZERO;
    }

    /// Returns the log time at which the next read starts.
    pub(crate) fn next_start_ms(&self, now_ms: u64) -> u64 {
        match self.read_ms {
            Some(read_ms) => read_ms.saturating_sub(OVERLAP_MS),
            None => now_ms.saturating_sub(LOOKBACK_MS),
        }
    }

    pub(crate) fn is_loaded(&self) -> bool {
        self.read_ms.is_some()
    }

    /// Merges the events up to `to_ms` (newest first), or records a failed read if `events` is
    /// `None`.
    pub(crate) fn merge(&mut self, to_ms: u64, events: Option<Vec<api::PastEvent>>) {
        (self.last_read_failed, self.in_flight) = (events.is_none(), false);
        let Some(mut events) = events else { return };
        events.retain(|event| !is_routine(event));
        self.read_ms = Some(to_ms);
        let known_ids: BTreeSet<_> = self
            .events
            .iter()
            .flat_map(|event| event.grouped_ids.iter().chain([&event.id]))
            .collect();
        let mut all = PastEvent::convert_unknown(events, &known_ids);
        all.append(&mut self.events);
        all.sort_by_key(|event| Reverse(event.at_ms));
        PastEvent::reword_alarms(&mut all);
        PastEvent::group_actions(&mut all);
        all.truncate(EVENTS_MAX);
        self.events = all;
    }
}

/// Returns whether an event is one of the thousands of daily checkpoints, or an audit entry that
/// changed neither routing nor availability.
fn is_routine(past: &api::PastEvent) -> bool {
    match past.event.as_ref().and_then(|event| event.event.as_ref()) {
        Some(Event::Checkpoint(_)) => true,
        Some(Event::Audit(record)) => {
            record.refused.is_some() || !is_operational(AuditRow::command_name(record))
        }
        _ => false,
    }
}

/// Reads events from the cluster, newest first.
pub(crate) async fn read(
    client: &Client,
    from_ms: u64,
    to_ms: u64,
) -> Result<Vec<api::PastEvent>, ClientError> {
    let kinds = [Kind::Cluster, Kind::Alarm, Kind::Audit].map(Into::into).to_vec();
    let mut request =
        api::ListEventsRequest { from_ms, to_ms, kinds, size: PAGE_SIZE, before: None };
    let mut events = Vec::new();
    for _ in 0..PAGES_MAX {
        let page = client.events(&request).await?;
        events.extend(page.events.into_iter().filter(|event| !is_routine(event)));
        request.before = page.next;
        if request.before.is_none() || events.len() >= EVENTS_MAX {
            break;
        }
    }
    Ok(events)
}

#[cfg(test)]
mod tests {
    use proto::stored::v1 as stored;

    use super::*;

    fn leader_elected(index: u64, at_ms: u64) -> api::PastEvent {
        let event = Event::TermStarted(stored::event::TermStarted { leader: 1, gap_ms: 300 });
        api::PastEvent { at_ms, index, event: Some(stored::Event { event: Some(event) }) }
    }

    #[test]
    fn cleared_alarm_shows_its_text() {
        let alarm = || "node-silent:4".to_owned();
        let raised = stored::event::AlarmRaised {
            alarm: alarm(),
            text: "node 4 at lviv is unreachable".into(),
            critical: false,
        };
        let past = |at_ms: u64, event| api::PastEvent {
            at_ms,
            index: at_ms,
            event: Some(stored::Event { event: Some(event) }),
        };
        let mut recent = RecentEvents::default();
        recent.merge(60_000, Some(vec![past(50_000, Event::AlarmRaised(raised))]));
        recent.merge(180_000, Some(vec![past(170_000, Event::AlarmCleared(alarm()))]));
        assert_eq!(recent.events[0].description, "cleared: node 4 at lviv is unreachable");
    }

    #[test]
    fn site_loss_omits_redundant_alarms() {
        use stored::event::{AlarmRaised, SiteChanged};
        use stored::site_state::{Active, Lost, State, Suspect};
        let site = |state| {
            let state = Some(stored::SiteState { state: Some(state) });
            Event::Site(SiteChanged { site: "lviv".into(), state })
        };
        let raised = |alarm: &str, text: &str| {
            let (alarm, text) = (alarm.to_owned(), text.to_owned());
            Event::AlarmRaised(AlarmRaised { alarm, text, critical: false })
        };
        let unreachable = "no node of lviv answers: its agents get no new offers";
        let sign_in = stored::duty_command::SignIn::default();
        let command = Some(stored::duty_command::Command::SignIn(sign_in));
        let command = stored::any_command::Command::Duty(stored::DutyCommand { command });
        let signs_in = Event::Audit(stored::AuditRecord {
            principal: "you".into(),
            command: Some(stored::AnyCommand { command: Some(command) }),
            ..Default::default()
        });
        let loss = [
            raised("node-silent:3", "node 3 at lviv is unreachable"),
            raised("node-silent:1", "node 1 at kyiv is unreachable"),
            site(State::Suspect(Suspect {})),
            raised("site-silent:lviv", unreachable),
            Event::AlarmCleared("node-silent:3".into()),
            site(State::Lost(Lost {})),
            raised("site-lost:lviv", "lviv is lost: no offers there, its agents are unreachable"),
            Event::AlarmCleared("site-silent:lviv".into()),
            signs_in,
            Event::AlarmCleared("node-silent:1".into()),
        ];
        let past = |(index, event): (u64, Event)| api::PastEvent {
            at_ms: 60_000 + index,
            index,
            event: Some(stored::Event { event: Some(event) }),
        };
        let mut events: Vec<_> = (0..).zip(loss).map(past).collect();
        events.reverse();
        let descriptions = |recent: &RecentEvents| -> Vec<String> {
            recent.events.iter().map(|event| event.description.clone()).collect()
        };
        let mut recent = RecentEvents::default();
        recent.merge(70_000, Some(events));
        let mut expected = vec![
            "cleared: node 1 at kyiv is unreachable",
            "lviv is lost",
            "lviv not responding",
            "node 1 at kyiv is unreachable",
            "node 3 at lviv is unreachable",
        ];
        assert_eq!(descriptions(&recent), expected);

        recent.merge(80_000, Some(vec![past((20, site(State::Active(Active {}))))]));
        expected.insert(0, "lviv is in service");
        assert_eq!(descriptions(&recent), expected);
    }

    #[test]
    fn unreachable_drained_site_is_reported_by_its_alarm() {
        use stored::event::{AlarmRaised, SiteChanged};
        use stored::site_state::{Drained, State};
        let state = Some(stored::SiteState { state: Some(State::Drained(Drained {})) });
        let unreachable = || "site-silent:lviv".to_owned();
        let text = "no node of lviv answers: its agents get no new offers".to_owned();
        let events = [
            Event::AlarmCleared(unreachable()),
            Event::AlarmRaised(AlarmRaised { alarm: unreachable(), text, critical: false }),
            Event::Site(SiteChanged { site: "lviv".into(), state }),
        ];
        let past = |(index, event): (u64, Event)| api::PastEvent {
            at_ms: 60_000 - index,
            index: 60 - index,
            event: Some(stored::Event { event: Some(event) }),
        };
        let mut recent = RecentEvents::default();
        recent.merge(70_000, Some((0..).zip(events).map(past).collect()));
        let descriptions: Vec<_> = recent.events.iter().map(|event| &*event.description).collect();
        let unreachable = "all nodes at lviv are unreachable: no contacts are routed there";
        assert_eq!(descriptions, ["lviv is reachable", unreachable, "lviv is drained"]);
    }

    #[test]
    fn event_read_twice_is_listed_once() {
        let mut recent = RecentEvents::default();
        assert_eq!(recent.next_start_ms(100_000_000), 100_000_000 - LOOKBACK_MS);
        recent.merge(70_000, Some(vec![leader_elected(9, 60_000), leader_elected(7, 50_000)]));
        assert_eq!(recent.next_start_ms(100_000_000), 10_000);
        // The previous node did not have the second event yet.
        recent.merge(
            80_000,
            Some(vec![
                leader_elected(9, 60_000),
                leader_elected(8, 55_000),
                leader_elected(7, 50_000),
            ]),
        );
        let times: Vec<_> = recent.events.iter().map(|event| event.at_ms).collect();
        assert_eq!(times, [60_000, 55_000, 50_000]);
        recent.merge(90_000, None);
        assert!(recent.last_read_failed && recent.events.len() == 3);
    }

    #[test]
    fn site_loss_is_listed_once() {
        use stored::event::{AlarmRaised, SiteChanged};
        use stored::site_state::{Lost, State};
        let state = Some(stored::SiteState { state: Some(State::Lost(Lost {})) });
        let lost = SiteChanged { site: "lviv".into(), state };
        let alarm = || "site-lost:lviv".to_owned();
        let raised = AlarmRaised { alarm: alarm(), text: "lviv is lost".into(), critical: true };
        let events = [Event::AlarmCleared(alarm()), Event::AlarmRaised(raised), Event::Site(lost)];
        let past = |(index, event): (u64, Event)| api::PastEvent {
            at_ms: 60_000 - index,
            index: 60 - index,
            event: Some(stored::Event { event: Some(event) }),
        };
        let mut recent = RecentEvents::default();
        recent.merge(70_000, Some((0..).zip(events).map(past).collect()));
        let descriptions: Vec<_> = recent.events.iter().map(|event| &*event.description).collect();
        assert_eq!(descriptions, ["lviv is lost"]);
    }
}
