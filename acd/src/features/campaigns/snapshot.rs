//! The snapshot items of campaigns.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use proto::stored::v1::snapshot_item::Item;
use proto::stored::v1::{self, RowResult};

use super::number_index::NumberIndex;
use super::progress::CHUNK_ROWS;
use super::{CallListPart, Campaign, CampaignCall, Campaigns, RowState, limits};
use crate::asset::Asset;
use crate::codec::stored::{Stored, malformed, stored_messages, unknown_enum_value};
use crate::config::limit;
use crate::features::dispatch::misrouted;
use crate::features::{ItemKey, ItemKind};
use crate::ids::{CampaignId, PrincipalId, Revision, SiteId};
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::time::LogTime;

stored_messages! {
    CampaignCall { contact, campaign, row, ringing, fallback, is_refused; day as day_ms, closed as closed_ms }
}

impl Stored<i32> for RowResult {
    fn to_stored(&self) -> i32 {
        (*self).into()
    }

    fn from_stored(stored: i32, at: &'static str) -> Result<Self, Rejection> {
        Self::try_from(stored).map_err(|_| unknown_enum_value(at, stored))
    }
}

impl From<&Campaign> for v1::Campaign {
    fn from(campaign: &Campaign) -> Self {
        Self {
            id: campaign.id.to_string(),
            settings: Some(campaign.settings.clone()),
            status: campaign.status.to_stored(),
            revision: campaign.revision.0,
            list: campaign.list.to_stored(),
            created_by: campaign.created_by.to_string(),
            created_ms: campaign.created.0,
            created_index: campaign.created_index,
            days: campaign.days.clone(),
            pending_erasure: campaign.pending_erasure,
            reserved: campaign.reserved.to_stored(),
            rejection_runs: campaign.rejection_runs.clone(),
            former_consents: campaign.former_consents.clone(),
        }
    }
}

pub(super) fn write(state: &Campaigns, kind: ItemKind, out: &mut impl FnMut(Item)) {
    match kind {
        ItemKind::Campaign => state.by_id.values().for_each(|it| out(Item::Campaign(it.into()))),
        ItemKind::CampaignProgress => {
            for (id, campaign) in &state.by_id {
                for (&chunk, rows) in &campaign.progress.chunks {
                    let causes = campaign.progress.details.get(&chunk);
                    let causes = causes.map(|causes| causes.to_vec()).unwrap_or_default();
                    let (campaign, rows) = (id.to_string(), rows.to_vec());
                    out(Item::CampaignProgress(v1::CampaignProgress {
                        campaign,
                        chunk,
                        rows,
                        causes,
                    }));
                }
            }
        }
        ItemKind::CampaignCall => {
            state.calls.values().for_each(|it| out(Item::CampaignCall(it.to_stored())))
        }
        ItemKind::RecentAttempts => {
            let own = state.by_id.values().flat_map(|it| it.dialled.items(it.id.as_str()));
            state.recent_attempts.items("").chain(own).for_each(|it| out(Item::RecentAttempts(it)))
        }
        _ if state.discarded.is_empty() && state.trunks.is_empty() && state.backoffs.is_empty() => {
        }
        _ => {
            let backoff = |(site, until): (&SiteId, &LogTime)| v1::TrunkBackoff {
                site: site.to_string(),
                until_ms: until.0,
            };
            out(Item::DiallerState(v1::DiallerState {
                discarded: state.discarded.iter().copied().map(Into::into).collect(),
                backoffs: state.backoffs.iter().map(backoff).collect(),
                trunks: state.trunks.values().cloned().collect(),
            }));
        }
    }
}

pub(super) fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
    match item {
        Item::Campaign(stored) => restore_campaign(centre, stored),
        Item::CampaignProgress(v1::CampaignProgress { campaign, chunk, rows, causes }) => {
            let progress = &mut centre.campaign_mut(&CampaignId::new(&campaign)?)?.progress;
            let first = chunk.saturating_mul(CHUNK_ROWS as u32);
            if rows.len() != CHUNK_ROWS || causes.len() > CHUNK_ROWS || first >= progress.rows() {
                return Err(malformed("CampaignProgress.rows".into()));
            }
            for (row, bits) in (first..).zip(rows) {
                progress.update(row, |state| *state = RowState::unpack(bits));
            }
            for (row, bits) in (first..).zip(causes) {
                progress.set_details(row, bits);
            }
            Ok(ItemKey::Text(format!("{campaign} {chunk:010}")))
        }
        Item::CampaignCall(stored) => {
            let call = CampaignCall::from_stored(stored, "CampaignCall")?;
            centre.find_campaign(&call.campaign)?;
            let key = ItemKey::Text(call.contact.to_string());
            centre.features.campaigns.calls.insert(call.contact.clone(), call);
            Ok(key)
        }
        Item::RecentAttempts(v1::RecentAttempts { bucket, attempts, campaign }) => {
            if campaign.is_empty() {
                centre.features.campaigns.recent_attempts.restore(bucket, attempts)?;
                return Ok(ItemKey::Number(bucket.into()));
            }
            centre.campaign_mut(&CampaignId::new(&campaign)?)?.dialled.restore(bucket, attempts)?;
            Ok(ItemKey::Text(format!("{campaign} {bucket:04}")))
        }
        Item::DiallerState(v1::DiallerState { discarded, backoffs, trunks }) => {
            limit("parts of a list", discarded.len(), limits::DISCARDED_MAX)?;
            let state = &mut centre.features.campaigns;
            state.discarded =
                discarded.into_iter().map(Asset::try_from).collect::<Result<_, _>>()?;
            for trunk in trunks {
                state.trunks.insert(PrincipalId::new(&trunk.connector)?, trunk);
            }
            for v1::TrunkBackoff { site, until_ms } in backoffs {
                state.backoffs.insert(SiteId::new(&site)?, LogTime(until_ms));
            }
            Ok(ItemKey::Number(0))
        }
        _ => misrouted(),
    }
}

fn restore_campaign(centre: &mut Centre, stored: v1::Campaign) -> Result<ItemKey, Rejection> {
    let list: Vec<CallListPart> = Stored::from_stored(stored.list, "Campaign.list")?;
    let campaign = Campaign {
        id: CampaignId::new(&stored.id)?,
        settings: Stored::from_stored(stored.settings, "Campaign.settings")?,
        status: Stored::from_stored(stored.status, "Campaign.status")?,
        revision: Revision(stored.revision),
        progress: centre.admit_list(&list, limits::EXTENDED_PARTS_MAX)?,
        list,
        created_by: PrincipalId::new(&stored.created_by)?,
        created: LogTime(stored.created_ms),
        created_index: stored.created_index,
        days: stored.days,
        pending_erasure: stored.pending_erasure,
        rejection_runs: stored.rejection_runs,
        former_consents: stored.former_consents,
        dialled: NumberIndex::default(),
        reserved: Stored::from_stored(stored.reserved, "Campaign.reserved")?,
    };
    for agent in &campaign.reserved {
        let slot = centre.find_agent(agent)?;
        centre.agents.get_mut(slot).is_reserved = true;
    }
    centre.features.campaigns.by_id.insert(campaign.id.clone(), campaign);
    Ok(ItemKey::Text(stored.id))
}
