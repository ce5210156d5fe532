//! The campaign, requested callbacks, and customers who object to being called.

use std::ops::Range;

use acd::Centre;
use acd::asset::Asset;
use acd::config::PhoneNumber;
use acd::features::campaigns::{CallListPart, CampaignCommand, RowState, default_settings};
use acd::ids::{CampaignId, ContactId, QueueId};
use acd::text::Attributes;
use acd::time::Millis;
use proto::api::v1::campaigns_client::CampaignsClient;
use proto::api::v1::change_do_not_call_request::Change;
use proto::api::v1::do_not_call_client::DoNotCallClient;
use proto::api::v1::{ChangeDoNotCallRequest, UploadDoNotCallRequest};
use proto::stored::v1::do_not_call_command::Import;
use proto::stored::v1::{CallListRow, CallListRows, CampaignSettings, DialMode, RowResult};

use super::actor::{Actor, Environment, RpcAttempt};
use super::setup::{GATEWAY, OUTBOUND_QUEUE, valid};
use crate::history::{Objection, Outcome};
use crate::sim::clock::START_MS;

const ROWS: u32 = 32;
/// The other rows are added while the campaign runs.
const FIRST_ROWS: u32 = 24;
/// The number of row 0. Customers who request callbacks have the numbers after the last row's.
const FIRST_NUMBER: u64 = 380_501_000_000;
const CALLBACKS: u32 = 6;
const PREMIUM_NUMBER: &str = "+380900212345";

fn number_of(customer: u32) -> String {
    format!("+{}", FIRST_NUMBER + u64::from(customer))
}

pub(super) fn settings(seed: u64) -> CampaignSettings {
    let mode = if seed.is_multiple_of(2) { DialMode::Progressive } else { DialMode::Preview };
    CampaignSettings {
        queue: OUTBOUND_QUEUE.into(),
        caller_id: "+380441234567".into(),
        time_zone: "UTC".into(),
        mode: mode.into(),
        ends_ms: START_MS + Millis::days(1).0,
        weekdays: (1..=7).collect(),
        from_minute: 0,
        to_minute: 24 * 60,
        attempts: 2,
        retry_no_answer_minutes: 1,
        retry_busy_minutes: 1,
        ..default_settings()
    }
}

/// Returns each row's number and progress.
pub(super) fn rows(centre: &Centre) -> Vec<(String, RowState)> {
    let Some(campaign) = centre.campaigns().next() else { return Vec::new() };
    (0..ROWS).filter_map(|row| Some((number_of(row), campaign.progress.get(row)?))).collect()
}

async fn upload(manager: &mut Actor<'_>, Range { start, end }: Range<u32>) -> Vec<CallListPart> {
    let upload = manager.call(|RpcAttempt { channel, origin, .. }| async move {
        let row = |row| CallListRow { number: number_of(row), ..CallListRow::default() };
        let list = CallListRows { rows: (start..end).map(row).collect(), ..Default::default() };
        CampaignsClient::with_origin(channel, origin).upload(list).await
    });
    let asset = valid(Asset::try_from(upload.await.asset.unwrap_or_default()));
    vec![CallListPart { asset, rows: end - start }]
}

/// Creates the campaign, and waits until every row has a result and retries have started.
pub(super) async fn run_campaign(environment: &Environment) {
    let mut manager = environment.administrator("campaign");
    let list = upload(&mut manager, 0..FIRST_ROWS).await;
    let create = CampaignCommand::Create {
        campaign: valid(CampaignId::new("spring")),
        settings: settings(environment.seed).into(),
        list,
        paused: false,
    };
    manager.administer(create).await;
    manager.pause(2_000, 10_000).await;
    let list = upload(&mut manager, FIRST_ROWS..ROWS).await;
    manager
        .administer(CampaignCommand::Append {
            campaign: valid(CampaignId::new("spring")),
            known_rows: FIRST_ROWS,
            list,
        })
        .await;
    let is_done = |centre: &Centre| {
        let rows = rows(centre);
        let is_settled = |row: &RowState| match row.result {
            RowResult::InProgress => false,
            result => result == RowResult::DoNotCall || row.attempts > 0,
        };
        rows.len() == ROWS as usize
            && rows.iter().all(|(_, row)| is_settled(row))
            && rows.iter().any(|(_, row)| row.attempts > 1)
    };
    manager.wait_until(is_done).await;
}

/// Lists numbers singly and in bulk. Some callbacks are requested before their objection, some
/// after it, and some customers object only to marketing.
pub(super) async fn run_objections(environment: &Environment) {
    let mut manager = environment.administrator("objections");
    let mut website = environment.actor("website", GATEWAY);
    for round in 0..CALLBACKS {
        manager.pause(2_000, 10_000).await;
        let (row, customer) = (manager.rng.below(ROWS.into()) as u32, ROWS + round);
        if round % 3 == 1 {
            import(environment, &mut manager, [row, customer]).await;
        }
        if round % 3 == 2 {
            change_list(&mut manager, &Change::AddMarketing(number_of(customer))).await;
        }
        request_callback(&mut website, customer, &number_of(customer)).await;
        if round == CALLBACKS / 2 {
            let outcome = request_callback(&mut website, ROWS + CALLBACKS, PREMIUM_NUMBER).await;
            let is_gated =
                matches!(&outcome, Outcome::Rejected { code, .. } if code == "premium-number");
            assert!(is_gated, "the callback to a premium-rate number got {outcome:?}");
        }
        if round % 3 == 0 {
            for number in [customer, row].map(number_of) {
                let index = change_list(&mut manager, &Change::Add(number.clone())).await;
                let objection = Objection { number, index, is_imported: false };
                environment.ledger.borrow_mut().objections.push(objection);
            }
        }
    }
}

async fn request_callback(website: &mut Actor<'_>, customer: u32, number: &str) -> Outcome {
    let request = CampaignCommand::RequestCallback {
        contact: valid(ContactId::new(&format!("callback-{customer}"))),
        queue: valid(QueueId::new(OUTBOUND_QUEUE)),
        number: valid(PhoneNumber::new(number)),
        at: Some(website.read(|centre| centre.now().plus(Millis::seconds(8))).await),
        site: None,
        skills: Vec::new(),
        attributes: Attributes::default(),
    };
    loop {
        let outcome = website.submit(request.clone()).await;
        if outcome.index().is_some() {
            return outcome;
        }
        website.read(|_| ()).await;
    }
}

async fn import(environment: &Environment, manager: &mut Actor<'_>, customers: [u32; 2]) {
    let upload = manager.call(|RpcAttempt { channel, origin, .. }| async move {
        let numbers = customers.map(|customer| FIRST_NUMBER + u64::from(customer)).to_vec();
        DoNotCallClient::with_origin(channel, origin)
            .upload(UploadDoNotCallRequest { numbers })
            .await
    });
    let import = Import { list: format!("registry-{}", customers[1]), parts: vec![upload.await] };
    let index = change_list(manager, &Change::Import(import)).await;
    let objection = |customer| Objection { number: number_of(customer), index, is_imported: true };
    environment.ledger.borrow_mut().objections.extend(customers.map(objection));
}

async fn change_list(manager: &mut Actor<'_>, change: &Change) -> u64 {
    let committed = manager.commit(|RpcAttempt { channel, origin, request }| async move {
        let (reason, change) = (Some("objection".into()), Some(change.clone()));
        let request = ChangeDoNotCallRequest { request, reason, change };
        DoNotCallClient::with_origin(channel, origin).change(request).await
    });
    committed.await
}
