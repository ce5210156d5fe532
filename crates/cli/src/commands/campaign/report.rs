//! A campaign's progress and rates.

use acd::metrics::Ratio;
use call_list::result_code;
use i18n::tr;
use proto::api::v1::campaign_report::RowCount;
use proto::api::v1::{CampaignActivity, CampaignReport};
use proto::stored::v1::{CampaignDay, RejectionRun};
use serde::{Serialize, Serializer};

use super::settings_view::SettingsView;
use crate::output::{percent, time};
use crate::text::campaign::{activity_name, enum_code};

/// Maximum number of callbacks that a line of text names.
const NAMED_CALLBACKS_MAX: usize = 10;

/// A campaign with its progress.
#[derive(Clone, Debug, Serialize)]
pub struct CampaignRow {
    pub id: String,
    status: String,
    /// Whether the campaign is dialling, or why not.
    #[serde(serialize_with = "serialize_activity")]
    pub activity: CampaignActivity,
    pub(super) revision: u64,
    pub(super) settings: SettingsView,
    pub(super) created_by: String,
    pub(super) created_ms: u64,
    pub(super) rows: u32,
    /// The rows that are in progress or have an attempt left.
    pub(super) remaining: u32,
    /// The stored rows that refuse calls. `None` if the node has not counted them.
    pub(super) refusing_rows: Option<u32>,
    #[serde(serialize_with = "serialize_results")]
    pub(super) results: Vec<RowCount>,
    pub(super) calls: u32,
    ringing: u32,
    pub(super) can_overdial: bool,
    pub(super) suspensions: Vec<Suspension>,
    /// The ids of the pending promised callbacks.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    callbacks: Vec<String>,
    pub(super) today: AttemptCounts,
    pub(super) total: AttemptCounts,
    pub(super) days: Vec<AttemptCounts>,
    /// The number of parts of the list.
    #[serde(skip)]
    pub(super) parts: u32,
}

impl From<CampaignReport> for CampaignRow {
    fn from(report: CampaignReport) -> Self {
        let (activity, campaign) = (report.activity(), report.campaign.unwrap_or_default());
        Self {
            status: enum_code(campaign.status().as_str_name()),
            id: campaign.id,
            activity,
            revision: campaign.revision,
            settings: SettingsView(campaign.settings.unwrap_or_default()),
            created_by: campaign.created_by,
            created_ms: campaign.created_ms,
            rows: report.rows,
            remaining: report.remaining,
            refusing_rows: report.refusing_rows,
            results: report.results,
            calls: report.calls,
            ringing: report.ringing,
            can_overdial: report.can_overdial,
            suspensions: campaign.rejection_runs.into_iter().filter_map(Suspension::of).collect(),
            callbacks: report.callbacks,
            today: report.today.unwrap_or_default().into(),
            total: report.total.unwrap_or_default().into(),
            days: campaign.days.into_iter().map(Into::into).collect(),
            parts: campaign.list.len() as u32,
        }
    }
}

impl CampaignRow {
    /// Returns the time from which no call starts.
    pub fn ends_ms(&self) -> u64 {
        self.settings.0.ends_ms
    }

    /// Returns whether today's abandonment is above the limit, which only a failure can cause.
    pub fn is_over_limit(&self) -> bool {
        self.today.exceeds(&self.settings)
    }

    /// Summarises the progress and the activity in one line.
    pub fn summary(&self) -> String {
        let (done, rows, activity) = (self.done(), self.rows, activity_name(self.activity));
        match self.is_over_limit() {
            true => format!("{done}/{rows}, {}", tr!("campaign-over-limit")),
            false => format!("{done}/{rows}, {activity}"),
        }
    }

    /// Counts the pending promised callbacks and names the first, or returns `None` without any.
    pub(super) fn callback_list(&self) -> Option<String> {
        let named = self.callbacks.chunks(NAMED_CALLBACKS_MAX).next()?;
        let more = if named.len() < self.callbacks.len() { ", …" } else { "" };
        Some(format!("{} ({}{more})", self.callbacks.len(), named.join(", ")))
    }

    /// Returns the number of rows that will not be dialled again.
    pub(super) fn done(&self) -> u32 {
        self.rows.saturating_sub(self.remaining)
    }
}

/// A site whose carrier rejects the campaign's calls.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Suspension {
    site: String,
    since_ms: u64,
    sip_status: Option<u32>,
    q850_cause: Option<u32>,
}

impl Suspension {
    fn of(run: RejectionRun) -> Option<Self> {
        let suspension = run.suspension?;
        let cause = suspension.cause.unwrap_or_default();
        let [sip_status, q850_cause] =
            [cause.sip_status, cause.q850_cause].map(|code| (code > 0).then_some(code));
        Some(Self { site: run.site, since_ms: suspension.since_ms, sip_status, q850_cause })
    }

    pub fn text(&self) -> String {
        let [status, cause] = [self.sip_status, self.q850_cause]
            .map(|code| code.map_or("–".into(), |it| it.to_string()));
        tr!("campaign-suspension", site = self.site, since = time(self.since_ms), status, cause)
    }
}

/// The finished attempts of a day, or of all days.
#[derive(Clone, Debug, Serialize)]
pub(super) struct AttemptCounts {
    /// The start of the day. `None` for the total.
    pub start_ms: Option<u64>,
    pub attempts: u32,
    pub answered: u32,
    pub abandoned: u32,
    pub machines: u32,
    pub conversions: u32,
    handle_ms: u64,
}

impl From<CampaignDay> for AttemptCounts {
    fn from(day: CampaignDay) -> Self {
        let CampaignDay {
            mistaken_permille: _,
            start_ms,
            attempts,
            answered,
            abandoned,
            machines,
            conversions,
            handle_ms,
        } = day;
        let start_ms = (start_ms > 0).then_some(start_ms);
        Self { start_ms, attempts, answered, abandoned, machines, conversions, handle_ms }
    }
}

impl AttemptCounts {
    /// Formats the share of attempts that a person answered.
    pub fn connect_rate(&self) -> String {
        rate(self.answered, self.attempts)
    }

    /// Formats the abandoned share of answered calls, with a mark if it exceeds the limit.
    pub fn abandon_rate(&self, settings: &SettingsView) -> String {
        let mark = if self.exceeds(settings) { "! " } else { "" };
        format!("{mark}{}", rate(self.abandoned, self.answered))
    }

    fn exceeds(&self, SettingsView(settings): &SettingsView) -> bool {
        u64::from(self.abandoned) * 1_000
            > u64::from(self.answered) * u64::from(settings.abandon_limit_permille)
    }
}

/// Formats a percentage, or a dash if `of` is zero.
pub(super) fn rate(part: u32, of: u32) -> String {
    if of == 0 { "–".into() } else { percent(Ratio { part: part.into(), of: of.into() }) }
}

fn serialize_activity<S: Serializer>(
    activity: &CampaignActivity,
    out: S,
) -> Result<S::Ok, S::Error> {
    out.serialize_str(&enum_code(activity.as_str_name()))
}

fn serialize_results<S: Serializer>(results: &[RowCount], out: S) -> Result<S::Ok, S::Error> {
    out.collect_map(results.iter().map(|count| (result_code(count.result()), count.rows)))
}
