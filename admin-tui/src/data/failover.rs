//! The phases of a drill or failover, with their times.
//!
//! The cluster records drills itself. For unplanned losses and drains, the console derives the
//! phases from the nodes' event history.

use cli::commands::drill_report;
use cli::connection::ClusterConnection;
use cli::output::missing_field_failure;
use cli::text::labels;
use cli::{ErrorCode, Failure};
use client::labels::drilled_site;
use client::{Client, ClientError};
use i18n::tr;
use proto::api::v1 as api;
use proto::api::v1::watch_request::Kind;
use proto::stored::v1 as stored;
use stored::contact_event::Event as OfContact;
use stored::drill::NewLeader;
use stored::drill_plan::Scenario;
use stored::event::Event;

/// How far back to search the event history for a site's loss.
const LOOKBACK_MS: u64 = 24 * 3_600_000;
/// A leader election within this time of a site's failure is attributed to that failure.
const ELECTION_WINDOW_MS: u64 = 10_000;
/// How long after a site's failure to search for the first offer at another site. A later offer
/// means only that there were no callers.
const FIRST_OFFER_WINDOW_MS: u64 = 60_000;
/// The number of past events requested per page.
const PAGE_SIZE: u32 = 1_000;
/// The maximum number of pages of past events read per query.
const PAGES_MAX: usize = 10;

/// The drill id that selects the most recent drill.
pub(crate) const LAST_DRILL: u64 = 0;

/// An event that takes a site out of service.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Loss {
    /// The drill with this id.
    Drill(u64),
    /// An unplanned loss of this site.
    Site(String),
    /// A drain or planned failover of this site.
    Drain(String),
}

/// The log time of each phase of a failover in milliseconds, or `None` if the phase was not reached
/// or not reported.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct FailoverProgress {
    pub site: String,
    /// The start of the failure or, if unplanned, the last known moment before it. 0 if the start
    /// of a drain is unknown.
    pub began_ms: u64,
    /// When the site became suspect.
    pub suspect_ms: Option<u64>,
    /// When the site was declared lost.
    pub lost_ms: Option<u64>,
    /// The leader elected because of the loss. `None` if the leader was at another site.
    pub leader: Option<NewLeader>,
    /// When the first offer was made at another site.
    pub offer_ms: Option<u64>,
    /// When the site finished draining.
    pub drained_ms: Option<u64>,
    /// When the site became reachable again.
    pub returning_ms: Option<u64>,
    /// When the site returned to service.
    pub active_ms: Option<u64>,
    /// The cluster's record of the drill. `None` if this is not a drill.
    pub drill: Option<stored::Drill>,
    /// The deviations listed in the drill report.
    pub deviations: Vec<String>,
}

impl FailoverProgress {
    pub(crate) fn for_drill(drill: stored::Drill, deviations: Vec<String>) -> Self {
        Self {
            site: drilled_site(&drill).to_owned(),
            began_ms: drill.started_ms,
            suspect_ms: drill.suspect_ms,
            lost_ms: drill.lost_ms,
            leader: drill.leader.clone(),
            offer_ms: drill.offer_ms,
            drained_ms: None,
            returning_ms: drill.returning_ms,
            active_ms: drill.active_ms,
            drill: Some(drill),
            deviations,
        }
    }

    /// Derives a site's most recent loss from events in chronological order.
    fn latest_loss<'a>(
        site: &str,
        events: impl Iterator<Item = &'a api::PastEvent>,
    ) -> Option<Self> {
        let mut last: Option<Self> = None;
        let mut leader: Option<NewLeader> = None;
        for api::PastEvent { at_ms, event, .. } in events {
            let at_ms = *at_ms;
            match event.as_ref().and_then(|event| event.event.as_ref()) {
                Some(Event::TermStarted(term)) if term.gap_ms > 0 => {
                    let (node, gap_ms) = (term.leader, term.gap_ms);
                    leader = Some(NewLeader { node, site: String::new(), at_ms, gap_ms });
                    if let Some(loss) = &mut last
                        && loss.leader.is_none()
                        && at_ms <= loss.began_ms + ELECTION_WINDOW_MS
                    {
                        loss.leader = leader.clone();
                    }
                }
                Some(Event::Site(changed)) if changed.site == site => {
                    let state = labels::site_state(changed.state.as_ref());
                    let is_new = last.as_ref().is_none_or(|loss| loss.active_ms.is_some());
                    if matches!(state, "suspect" | "lost") && is_new {
                        let near = |leader: &NewLeader| at_ms <= leader.at_ms + ELECTION_WINDOW_MS;
                        let leader = leader.clone().filter(near);
                        // The new leader detects the failure, but it began when the old leader
                        // stopped responding.
                        let unheard = leader
                            .as_ref()
                            .map(|leader| leader.at_ms.saturating_sub(leader.gap_ms));
                        let began_ms = unheard.map_or(at_ms, |unheard| unheard.min(at_ms));
                        let site = site.to_owned();
                        last = Some(Self { site, began_ms, leader, ..Self::default() });
                    }
                    let Some(loss) = &mut last else { continue };
                    if matches!(state, "suspect" | "lost") {
                        // The site may have returned and failed again.
                        loss.returning_ms = None;
                    }
                    match state {
                        "suspect" => _ = loss.suspect_ms.get_or_insert(at_ms),
                        "lost" => _ = loss.lost_ms.get_or_insert(at_ms),
                        "returning" => loss.returning_ms = Some(at_ms),
                        "active" => _ = loss.active_ms.get_or_insert(at_ms),
                        _ => {}
                    }
                }
                _ => {}
            }
        }
        last
    }

    /// Derives a site's most recent drain from events in chronological order.
    fn latest_drain<'a>(
        site: &str,
        events: impl Iterator<Item = &'a api::PastEvent>,
    ) -> Option<Self> {
        let mut last: Option<Self> = None;
        let mut leader: Option<NewLeader> = None;
        for api::PastEvent { at_ms, event, .. } in events {
            let at_ms = *at_ms;
            match event.as_ref().and_then(|event| event.event.as_ref()) {
                Some(Event::TermStarted(term)) => {
                    let (node, gap_ms) = (term.leader, term.gap_ms);
                    leader = Some(NewLeader { node, site: String::new(), at_ms, gap_ms });
                }
                Some(Event::Site(changed)) if changed.site == site => {
                    let state = labels::site_state(changed.state.as_ref());
                    let is_new = last.as_ref().is_none_or(|drain| drain.active_ms.is_some());
                    if matches!(state, "draining" | "drained") && is_new {
                        // Leadership leaves the site just before the drain.
                        let near = |leader: &NewLeader| at_ms <= leader.at_ms + ELECTION_WINDOW_MS;
                        let leader = leader.clone().filter(near);
                        let began_ms = leader.as_ref().map_or(at_ms, |leader| leader.at_ms);
                        let site = site.to_owned();
                        last = Some(Self { site, began_ms, leader, ..Self::default() });
                    }
                    let Some(drain) = &mut last else { continue };
                    match state {
                        "drained" => _ = drain.drained_ms.get_or_insert(at_ms),
                        "active" => _ = drain.active_ms.get_or_insert(at_ms),
                        _ => {}
                    }
                }
                _ => {}
            }
        }
        last
    }

    /// Returns the drill's scenario, or `None` if this is not a drill.
    pub(crate) fn scenario(&self) -> Option<&Scenario> {
        self.drill.as_ref()?.plan.as_ref()?.scenario.as_ref()
    }

    /// Returns whether the whole site is affected, rather than only its PBX or one of its links.
    pub(crate) fn is_site_loss(&self) -> bool {
        matches!(self.scenario(), Some(Scenario::SiteLoss(_)) | None)
    }

    /// Returns whether the drill has ended or the drain has finished, so that polling can stop.
    pub(crate) fn is_settled(&self) -> bool {
        self.is_over() || self.drained_ms.is_some()
    }

    /// Returns whether the drill has ended. An unplanned loss never counts as over.
    pub(crate) fn is_over(&self) -> bool {
        self.drill.as_ref().is_some_and(|drill| drill.ended_ms.is_some())
    }
}

/// Reads the progress of a drill, site loss or drain from the cluster.
pub(crate) fn read(
    connection: &ClusterConnection,
    loss: &Loss,
    now_ms: u64,
) -> Result<FailoverProgress, Failure> {
    match loss {
        Loss::Drill(number) => {
            let report = drill_report(connection, *number).map_err(|failure| match *number {
                LAST_DRILL if failure.code == ErrorCode::NotFound => {
                    Failure { why: tr!("console-no-drills").into(), ..failure }
                }
                _ => failure,
            });
            let api::DrillReport { drill, deviations, .. } = report?;
            let drill = drill
                .ok_or_else(|| missing_field_failure(tr!("response-missing-drill-results")))?;
            Ok(FailoverProgress::for_drill(drill, deviations))
        }
        Loss::Drain(site) => {
            let found = connection.request(|client| read_events(client, loss, site, now_ms))?;
            // The dashboard snapshot supplies the rest.
            Ok(found.unwrap_or_else(|| FailoverProgress {
                site: site.clone(),
                ..FailoverProgress::default()
            }))
        }
        Loss::Site(site) => {
            let found = connection.request(|client| read_events(client, loss, site, now_ms))?;
            found.ok_or_else(|| {
                Failure::new(
                    ErrorCode::NotFound,
                    tr!("console-no-site-failure", site),
                    tr!("console-no-site-failure-cause", site),
                    tr!("console-no-site-failure-remedy", site),
                )
            })
        }
    }
}

async fn read_events(
    client: Client,
    loss: &Loss,
    site: &str,
    now_ms: u64,
) -> Result<Option<FailoverProgress>, ClientError> {
    let mut request = api::ListEventsRequest {
        from_ms: now_ms.saturating_sub(LOOKBACK_MS),
        // Include events that occur during the read.
        to_ms: now_ms + ELECTION_WINDOW_MS,
        kinds: vec![Kind::Cluster.into()],
        size: PAGE_SIZE,
        before: None,
    };
    // Nodes return the newest event first.
    let mut events: Vec<api::PastEvent> = Vec::new();
    let mut found = None;
    for _ in 0..PAGES_MAX {
        let page = client.events(&request).await?;
        events.extend(page.events);
        found = match loss {
            Loss::Drain(_) => FailoverProgress::latest_drain(site, events.iter().rev()),
            _ => FailoverProgress::latest_loss(site, events.iter().rev()),
        };
        let oldest_ms = events.last().map_or(0, |event| event.at_ms);
        // Read a little further back, since the election may precede the recorded loss.
        let is_whole = |loss: &FailoverProgress| oldest_ms + ELECTION_WINDOW_MS < loss.began_ms;
        request.before = page.next;
        if request.before.is_none() || found.as_ref().is_some_and(is_whole) {
            break;
        }
    }
    if let (Loss::Site(_), Some(loss)) = (loss, &mut found) {
        let from_ms = loss.leader.as_ref().map_or(loss.began_ms, |leader| leader.at_ms);
        loss.offer_ms = first_offer(&client, site, from_ms, now_ms).await?;
    }
    Ok(found)
}

/// Finds the time of the first offer at another site.
///
/// The search window starts at one second and doubles, because contact events are numerous and the
/// offer is almost always in the first second.
async fn first_offer(
    client: &Client,
    site: &str,
    from_ms: u64,
    now_ms: u64,
) -> Result<Option<u64>, ClientError> {
    let is_offer =
        |event: &&api::PastEvent| match event.event.as_ref().and_then(|e| e.event.as_ref()) {
            Some(Event::Contact(stored::ContactEvent {
                event: Some(OfContact::Offered(offer)),
                ..
            })) => offer.site != site,
            _ => false,
        };
    let (mut begin_ms, mut length_ms) = (from_ms, 1_000);
    while begin_ms <= now_ms.min(from_ms + FIRST_OFFER_WINDOW_MS) {
        let mut request = api::ListEventsRequest {
            from_ms: begin_ms,
            to_ms: begin_ms + length_ms,
            kinds: vec![Kind::Contact.into()],
            size: PAGE_SIZE,
            before: None,
        };
        let mut first = None;
        for page in 0.. {
            // Too many events: report the first offer as unknown.
            if page == PAGES_MAX {
                return Ok(None);
            }
            let answer = client.events(&request).await?;
            // Nodes return the newest event first.
            first = answer.events.iter().rfind(is_offer).map(|event| event.at_ms).or(first);
            request.before = answer.next;
            if request.before.is_none() {
                break;
            }
        }
        if first.is_some() {
            return Ok(first);
        }
        begin_ms += length_ms;
        length_ms *= 2;
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use stored::event::{SiteChanged, TermStarted};
    use stored::site_state::{Active, Lost, Returning, State, Suspect};

    use super::*;

    fn at(at_ms: u64, event: Event) -> api::PastEvent {
        api::PastEvent { at_ms, index: at_ms, event: Some(stored::Event { event: Some(event) }) }
    }

    fn site(site: &str, state: State) -> Event {
        let state = Some(stored::SiteState { state: Some(state) });
        Event::Site(SiteChanged { site: site.into(), state })
    }

    fn leader_elected(leader: u64, gap_ms: u64) -> Event {
        Event::TermStarted(TermStarted { leader, gap_ms })
    }

    #[test]
    fn leader_site_loss_begins_when_leadership_lapses() {
        let events = [
            at(1_000, leader_elected(1, 300)),
            at(100_480, leader_elected(3, 480)),
            at(100_500, site("kyiv", State::Suspect(Suspect {}))),
            at(103_000, site("kyiv", State::Lost(Lost {}))),
            at(104_000, site("lviv", State::Suspect(Suspect {}))),
            at(160_000, site("kyiv", State::Returning(Returning { until_ms: None }))),
        ];
        let progress = FailoverProgress::latest_loss("kyiv", events.iter()).expect("a loss");
        assert_eq!((progress.began_ms, progress.suspect_ms), (100_000, Some(100_500)));
        assert_eq!((progress.lost_ms, progress.returning_ms), (Some(103_000), Some(160_000)));
        assert_eq!(progress.leader.map(|leader| (leader.node, leader.gap_ms)), Some((3, 480)));
        assert_eq!(progress.active_ms, None);
    }

    #[test]
    fn latest_loss_ignores_earlier_elections() {
        let events = [
            at(1_000, site("lviv", State::Lost(Lost {}))),
            at(2_000, site("lviv", State::Active(Active {}))),
            at(50_000, leader_elected(2, 400)),
            at(90_000, site("lviv", State::Suspect(Suspect {}))),
            at(92_500, site("lviv", State::Lost(Lost {}))),
        ];
        let progress = FailoverProgress::latest_loss("lviv", events.iter()).expect("a loss");
        assert_eq!((progress.began_ms, progress.lost_ms), (90_000, Some(92_500)));
        assert_eq!((progress.leader, progress.active_ms), (None, None));
        assert_eq!(FailoverProgress::latest_loss("dnipro", events.iter()), None);
    }

    #[test]
    fn drain_runs_from_leader_transfer_until_drained() {
        use stored::site_state::{Drained, Draining};
        let events = [
            at(1_000, site("kyiv", State::Drained(Drained {}))),
            at(2_000, site("kyiv", State::Active(Active {}))),
            at(50_000, leader_elected(2, 0)),
            at(50_300, site("kyiv", State::Draining(Draining {}))),
            at(61_000, site("kyiv", State::Drained(Drained {}))),
        ];
        let progress = FailoverProgress::latest_drain("kyiv", events.iter()).expect("a drain");
        assert_eq!((progress.began_ms, progress.drained_ms), (50_000, Some(61_000)));
        assert_eq!(progress.leader.map(|leader| leader.node), Some(2));
        assert_eq!(FailoverProgress::latest_drain("lviv", events.iter()), None);
    }
}
