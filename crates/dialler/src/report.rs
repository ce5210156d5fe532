//! A campaign's progress and activity, as the API reports them.

use acd::Centre;
use acd::features::campaigns::{Campaign, CampaignStatus};
use acd::time::LogTime;
use proto::api::v1::campaign_report::RowCount;
use proto::api::v1::{CampaignActivity as Activity, CampaignReport};
use proto::stored::v1::{CampaignDay, RowResult};

use crate::calling_hours::{day_start, is_open, parse_zone};
use crate::planner::lead_time;

/// Reports on `campaign` at `now`, without reading its list or listing its callbacks.
pub fn report(centre: &Centre, campaign: &Campaign, now: LogTime) -> CampaignReport {
    let (now, staffing) = (now.max(centre.now()), centre.campaign_staffing(campaign));
    let zone = parse_zone(&campaign.settings.time_zone).unwrap_or_else(|_| hours::Zone::utc());
    let today = day_start(&zone, now).unwrap_or_default();
    let rows_with = |wanted: i32| campaign.progress.count(|result, _| result as i32 == wanted);
    let (calls, remaining) = (rows_with(RowResult::InProgress.into()), campaign.remaining());
    let sites: Vec<_> = centre.campaign_connectors_at(now).map(|(_, site)| site).collect();
    let is_suspended =
        !sites.is_empty() && sites.iter().all(|at| campaign.next_probe(at).is_some());
    let activity = match lead_time(centre, campaign, now) {
        _ if campaign.has_ended(now) => Activity::Ended,
        _ if remaining == 0 => Activity::Completed,
        _ if campaign.status == CampaignStatus::Paused => Activity::Paused,
        _ if is_suspended => Activity::Suspended,
        _ if calls > 0 => Activity::Dialling,
        None => Activity::QueueClosed,
        Some(lead) if !is_open(&campaign.settings, &zone, now, lead) => Activity::OutsideHours,
        _ if centre.campaign_connectors_at(now).all(|(id, _)| centre.trunk_room(id, now) == 0) => {
            Activity::NoTrunk
        }
        _ if staffing.available == 0 => Activity::NoAgents,
        _ => Activity::Waiting,
    };
    let results = (RowResult::Pending as i32..=RowResult::CallAgain as i32)
        .map(|result| RowCount { result, rows: rows_with(result) });
    let mut stored = proto::stored::v1::Campaign::from(campaign);
    stored.settings = Some(centre.effective_campaign_settings(&campaign.settings));
    let is_over = matches!(activity, Activity::Ended | Activity::Completed);
    stored.rejection_runs.retain(|run| run.suspension.is_some() && !is_over);
    CampaignReport {
        campaign: Some(stored),
        activity: activity.into(),
        rows: campaign.progress.rows(),
        remaining,
        results: results.filter(|count| count.rows > 0).collect(),
        today: Some(campaign.day(today)),
        total: Some(campaign.days.iter().fold(CampaignDay::default(), add_day)),
        calls,
        ringing: staffing.ringing as u32,
        can_overdial: campaign.abandon_budget(today) > 0,
        callbacks: Vec::new(),
        refusing_rows: None,
    }
}

fn add_day(sum: CampaignDay, day: &CampaignDay) -> CampaignDay {
    CampaignDay {
        start_ms: 0,
        mistaken_permille: 0,
        attempts: sum.attempts + day.attempts,
        answered: sum.answered + day.answered,
        abandoned: sum.abandoned + day.abandoned,
        machines: sum.machines + day.machines,
        conversions: sum.conversions + day.conversions,
        handle_ms: sum.handle_ms.saturating_add(day.handle_ms),
    }
}
