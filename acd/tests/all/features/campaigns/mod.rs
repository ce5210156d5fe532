//! Campaigns, requested callbacks and the do-not-call list.

mod attempts;
pub mod callbacks;
mod dial_results;
mod do_not_call;
mod gate;
mod guard;
mod late_results;
mod limits;
mod safeguards;

use acd::command::{BridgeFailure, ContactCommand};
use acd::config::{PhoneNumber, QueueConfig};
use acd::features::campaigns::{
    CallListPart, Campaign, CampaignCommand, CampaignStatus, DialOrder, default_settings,
};
use acd::ids::{CampaignId, Revision};
use acd::roles::Role;
use acd::text::Attributes;
use acd::time::{LogTime, Millis};
use proto::stored::v1::{CampaignSettings, DialMode, RowResult};

use super::prompts::{asset, put};
use crate::scene::*;

pub fn id() -> CampaignId {
    CampaignId::new("renewals").unwrap()
}

fn number(row: u32) -> PhoneNumber {
    PhoneNumber::new(&format!("+38032{row:07}")).unwrap()
}

pub fn create(mode: DialMode, now: u64) -> CampaignCommand {
    let settings = Box::new(CampaignSettings {
        queue: "sales".into(),
        caller_id: "+380442000000".into(),
        mode: mode.into(),
        time_zone: "UTC".into(),
        ends_ms: now + Millis::days(30).0,
        machine_disposition: Some("machine".into()),
        conversion_dispositions: vec!["sold".into()],
        retry_dispositions: vec!["later".into()],
        abandon_limit_permille: 50,
        abandon_prompt: Some("sorry".into()),
        consent: Some("contract".into()),
        ..default_settings()
    });
    let list = vec![CallListPart { asset: asset(9), rows: 5_000 }];
    CampaignCommand::Create { campaign: id(), settings, list, paused: false }
}

fn sales() -> QueueConfig {
    QueueConfig { channels: all_channels(), wrap_up: seconds(30), ..queue_config("sales") }
}

/// Creates a centre with a campaign, connectors in Kyiv and Lviv, and the agent `anna` in Kyiv.
fn scene(mode: DialMode) -> Scene {
    with_campaign(Scene::new(), mode)
}

fn with_campaign(mut s: Scene, mode: DialMode) -> Scene {
    s.put_queue(sales());
    for site in ["kyiv", "lviv"] {
        s.grant(&format!("edge-{site}"), &[Role::Ingress, Role::Gateway], Some(site));
        s.attach(&format!("edge-{site}"), site);
    }
    s.add_ready_agent("anna", "kyiv", &[("sales", 1)]);
    s.apply_ok("olena", put("sorry", None, 1));
    s.apply_ok("olena", create(mode, s.now));
    s
}

fn campaign(s: &Scene) -> &Campaign {
    s.centre.campaign(&id()).unwrap()
}

fn today(s: &Scene) -> LogTime {
    LogTime(s.now - s.now % Millis::days(1).0)
}

fn row(s: &Scene, row: u32) -> (RowResult, u32) {
    let state = campaign(s).progress.get(row).unwrap();
    (state.result, state.attempts)
}

fn order(s: &Scene, row: u32, predictive: bool) -> CampaignCommand {
    let order = DialOrder {
        revision: s.centre.campaign(&id()).map_or(Revision(0), |it| it.revision),
        row,
        number: number(row),
        attributes: Attributes::default(),
        customer_day: today(s),
        campaign_day: today(s),
        expires: LogTime(s.now + 10_000),
        predictive,
    };
    CampaignCommand::Dial { campaign: id(), order: order.into() }
}

fn newest_contact(s: &Scene) -> String {
    s.centre.tables().contacts().max_by_key(|contact| contact.seq).unwrap().id.to_string()
}

/// Starts an attempt, and returns its contact.
fn dial(s: &mut Scene, row: u32, predictive: bool) -> String {
    s.apply_ok("node-1", order(s, row, predictive));
    newest_contact(s)
}

fn dial_error(s: &mut Scene, row: u32, predictive: bool) -> String {
    s.refused("node-1", order(s, row, predictive)).code().to_owned()
}

fn fail(s: &mut Scene, call: &str, why: BridgeFailure) {
    let (contact, token) = (contact(call), s.token(call));
    s.apply_ok("edge-kyiv", ContactCommand::BridgeFailedBecause { contact, token, why });
}

fn set_status(status: CampaignStatus) -> CampaignCommand {
    CampaignCommand::SetStatus { campaign: id(), status }
}

fn caller(id: &str, row: u32) -> acd::command::Enqueue {
    let attributes = Attributes::default().with_prepended("from", number(row).as_str()).unwrap();
    acd::command::Enqueue { attributes, ..call(id, "sales") }
}
