//! Outbound campaigns, requested callbacks and the do-not-call list.

mod callbacks;
mod carrier_fault;
mod machines;
mod predictive;
mod preview;
mod site_loss;
mod trunks;

use std::time::{Duration, Instant};

use acd::features::campaigns::{CallListPart, CampaignCommand, default_settings};
use acd::ids::CampaignId;
use client::Client;
use jiff::Timestamp;
use phone_lab::{Call, Phone};
use proto::api::v1 as api;
use proto::api::v1::change_do_not_call_request::Change;
use proto::stored::v1::{CallListRow, CallListRows, CampaignSettings, DialMode, RowResult};
use tokio::time::sleep;

use crate::phones::fixture::PhoneFixture;
use crate::sites::TEST_TIMEOUT;

const CAMPAIGN: &str = "renewals";
const CALLER_ID: &str = "+380440009999";
const NUMBER_PREFIX: &str = "+380320";
/// The id and the voice of the prompt for abandoned calls.
const ABANDON_PROMPT: &str = "sorry";
const POLL_INTERVAL: Duration = Duration::from_millis(50);

fn number(row: usize) -> String {
    format!("{NUMBER_PREFIX}{row:06}")
}

/// Returns the row that `call` is for, and checks its caller ID.
fn row_of(call: &Call) -> usize {
    // A trunk's `from_user` would replace the number in `From`.
    for name in ["From", "P-Asserted-Identity"] {
        let value = call.header(name);
        assert!(value.contains(&format!("sip:{CALLER_ID}@")), "{name}: {value}");
    }
    call.number().strip_prefix(NUMBER_PREFIX).and_then(|row| row.parse().ok()).expect("a row")
}

/// Answers the next call to `customers`, and waits for the voice of `agent`.
pub async fn answer_next(customers: &Phone, agent: &str) -> Call {
    let call = customers.next_incoming_call().await;
    call.answer();
    call.until_hears(agent).await;
    call
}

/// Returns a time zone in which the current hour is `hour`.
fn zone_at(hour: i64) -> String {
    let utc_hour = Timestamp::now().as_second() / 3_600;
    format!("Etc/GMT{:+}", (utc_hour - hour + 12).rem_euclid(24) - 12)
}

fn now_ms() -> u64 {
    Timestamp::now().as_millisecond().unsigned_abs()
}

pub fn rows(count: usize) -> Vec<CallListRow> {
    let row =
        |row| CallListRow { number: number(row), time_zone: zone_at(12), ..Default::default() };
    (0..count).map(row).collect()
}

/// Manages the test's campaign through the client library.
pub struct Supervisor(Client);

impl Supervisor {
    pub fn of(centre: &PhoneFixture) -> Self {
        Self(centre.operator_client())
    }

    /// Starts a campaign with one attempt per row, in a time zone where it is noon.
    pub async fn start_campaign(&self, mode: DialMode, rows: Vec<CallListRow>) {
        self.start_with(CAMPAIGN, mode, rows, default_settings()).await;
    }

    async fn start_with(
        &self,
        id: &str,
        mode: DialMode,
        rows: Vec<CallListRow>,
        other_settings: CampaignSettings,
    ) {
        let part = self.0.ask(CallListRows { rows, ..Default::default() }).await.expect("uploaded");
        let asset = part.asset.expect("an asset").try_into().expect("a valid asset");
        let settings = CampaignSettings {
            queue: "support".into(),
            caller_id: CALLER_ID.into(),
            mode: mode.into(),
            time_zone: zone_at(12),
            weekdays: (1..=7).collect(),
            ends_ms: now_ms() + 86_400_000,
            attempts: 1,
            abandon_limit_permille: 50,
            abandon_prompt: (mode == DialMode::Predictive).then(|| ABANDON_PROMPT.into()),
            ..other_settings
        };
        let create = CampaignCommand::Create {
            campaign: CampaignId::new(id).expect("a valid id"),
            settings: settings.into(),
            list: vec![CallListPart { asset, rows: part.rows }],
            paused: false,
        };
        self.0.administer(&create.into(), Some("test")).await.expect("created");
    }

    async fn add_do_not_call(&self, row: usize) {
        let change = Change::Add(number(row));
        self.0.change_do_not_call(None, change, Some("test")).await.expect("listed");
    }

    async fn report(&self) -> api::CampaignReport {
        let request = api::ListCampaignsRequest { linearizable: true, campaign: None };
        self.0.ask(request).await.expect("a list").campaigns.remove(0)
    }

    async fn wait_until(
        &self,
        condition: impl Fn(&api::CampaignReport) -> bool,
    ) -> api::CampaignReport {
        let start = Instant::now();
        loop {
            let report = self.report().await;
            if condition(&report) {
                return report;
            }
            assert!(start.elapsed() < TEST_TIMEOUT, "{report:?}");
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Hangs up `call` once the cluster knows of a conversation. Voices are audible before that.
    async fn end_conversation(&self, call: &Call) {
        let start = Instant::now();
        loop {
            let request = api::ListContactsRequest { page_size: 100, ..Default::default() };
            let contacts = self.0.ask(request).await.expect("a list").contacts;
            if contacts.iter().any(|contact| contact.stage == "connected") {
                return call.hang_up();
            }
            assert!(start.elapsed() < TEST_TIMEOUT, "{contacts:?}");
            sleep(POLL_INTERVAL).await;
        }
    }

    async fn results(&self) -> Vec<RowResult> {
        let request = api::ListCampaignRowsRequest { campaign: CAMPAIGN.into(), part: 0 };
        let progress = self.0.ask(request).await.expect("rows").progress;
        progress.iter().map(|row| row.result()).collect()
    }
}
