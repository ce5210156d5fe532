//! One sample of each campaign command.

use alloc::boxed::Box;
use alloc::vec;
use alloc::vec::Vec;

use proto::stored::v1::{CampaignSettings, DialCause, DialFault, RowResult};

use super::{CallListPart, CampaignCommand as C, CampaignStatus, DialOrder, default_settings};
use crate::asset::{Asset, AssetId};
use crate::command::{BridgeFailure, Command};
use crate::config::PhoneNumber;
use crate::ids::{CampaignId, ContactId, OfferToken, QueueId, Revision, SiteId, SkillId};
use crate::text::Attributes;
use crate::time::LogTime;

pub(super) fn commands() -> Vec<Command> {
    let id = || CampaignId::new("renewals").unwrap();
    let contact = || ContactId::new("web-1").unwrap();
    let number = || PhoneNumber::new("+380441234567").unwrap();
    let attributes = || Attributes::default().with_prepended("plan", "gold").unwrap();
    let list = || vec![CallListPart { asset: Asset { id: AssetId([3; 32]), bytes: 90 }, rows: 4 }];
    let settings = Box::new(CampaignSettings {
        queue: "sales".into(),
        caller_id: "+380442000000".into(),
        time_zone: "Europe/Kyiv".into(),
        ends_ms: 9_000,
        ..default_settings()
    });
    let order = Box::new(DialOrder {
        revision: Revision(5),
        row: 2,
        number: number(),
        attributes: attributes(),
        customer_day: LogTime(1_000),
        campaign_day: LogTime(2_000),
        expires: LogTime(3_000),
        predictive: true,
    });
    let commands = [
        C::Create { campaign: id(), settings: settings.clone(), list: list(), paused: true },
        C::Configure { campaign: id(), settings, revision: Some(Revision(5)) },
        C::SetStatus { campaign: id(), status: CampaignStatus::Paused },
        C::Delete { campaign: id() },
        C::Export { campaign: id(), part: 1 },
        C::Dial { campaign: id(), order },
        C::Exclude {
            campaign: id(),
            revision: Revision(5),
            blocked: vec![1],
            erased: vec![3],
            invalid: vec![4],
        },
        C::ReplaceList { campaign: id(), erasure: 7, list: list() },
        C::ReportLine { contact: contact(), failure: None },
        C::ReportLine { contact: contact(), failure: Some(BridgeFailure::CustomerBusy) },
        C::RequestCallback {
            contact: contact(),
            queue: QueueId::new("sales").unwrap(),
            number: number(),
            at: Some(LogTime(4_000)),
            site: Some(SiteId::new("kyiv").unwrap()),
            skills: vec![SkillId::new("uk").unwrap()],
            attributes: attributes(),
        },
        C::CancelCallback { contact: contact() },
        C::Append { campaign: id(), known_rows: 4, list: list() },
        C::Refuse { campaign: id(), created_index: 3, rows: vec![0, 2] },
        C::ReportMachine { contact: contact() },
        C::ReportTrunk {
            capacity: proto::stored::v1::TrunkCapacity {
                is_full: true,
                campaign_channels: Some(19),
                interval_ms: 250,
                is_unavailable: true,
            },
        },
        C::ReportDial {
            contact: contact(),
            token: Some(OfferToken(7)),
            failure: BridgeFailure::NoLine,
            cause: DialCause { sip_status: 403, q850_cause: 21, fault: DialFault::Carrier.into() },
        },
        C::ResetRows { campaign: id(), result: RowResult::InvalidNumber },
        C::PostponeCallback { contact: contact(), until: LogTime(5_000) },
    ];
    commands.map(Command::from).into()
}
