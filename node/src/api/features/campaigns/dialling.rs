//! The leader's task that starts campaign calls.
//!
//! The task holds only caches, so a new leader continues where the last one stopped.

use std::collections::BTreeMap;
use std::time::Duration;

use acd::command::CallPurpose;
use acd::features::campaigns::{CallListPart, Campaign};
use acd::ids::CampaignId;
use acd::level;
use dialler::{Planner, Situation};
use futures::future::join_all;
use i18n::numbers::classify;
use openraft_rt::AsyncRuntime;

use super::running;
use crate::api::features::outbound::{Failure, compute, is_cluster_leader, submit};
use crate::node::Node;

/// Interval between plans while a campaign is running.
const PLAN_INTERVAL: Duration = Duration::from_millis(100);
/// Interval between checks for a running campaign, and the delay after a failure.
const IDLE_INTERVAL: Duration = Duration::from_secs(1);

/// A planner, with the campaign's creation index and the list for which it was built.
struct CachedPlanner {
    created_index: u64,
    list: Vec<CallListPart>,
    planner: Planner,
}

/// Runs until the future is dropped.
pub(super) async fn run<RT: AsyncRuntime>(node: Node<RT>) {
    let mut planners = BTreeMap::new();
    for round in 0..=usize::MAX {
        let mut ids: Vec<_> =
            running(node.state().view().centre()).map(|it| it.id.clone()).collect();
        if ids.is_empty() || !is_cluster_leader(&node) {
            planners.clear();
            RT::sleep(IDLE_INTERVAL).await;
            continue;
        }
        planners.retain(|id, _| ids.contains(id));
        // Campaigns that share agents take turns to go first.
        let first = round % ids.len();
        ids.rotate_left(first);
        for campaign in ids {
            if let Err(error) = dial(&node, &campaign, &mut planners).await {
                tracing::warn!(%campaign, %error, "failed to read a campaign's list; will retry");
                RT::sleep(IDLE_INTERVAL).await;
            }
        }
        RT::sleep(PLAN_INTERVAL).await;
    }
}

async fn load<RT: AsyncRuntime>(
    node: &Node<RT>,
    campaign: Campaign,
) -> Result<CachedPlanner, Failure> {
    let mut assets = Vec::new();
    for part in &campaign.list {
        assets.push(node.assets().read(part.asset).await?);
    }
    let (created_index, list) = (campaign.created_index, campaign.list.clone());
    let planner = compute::<RT, _>(move || Planner::new(&campaign, assets)).await?;
    Ok(CachedPlanner { created_index, list, planner })
}

/// Plans and submits the next calls of one campaign.
async fn dial<RT: AsyncRuntime>(
    node: &Node<RT>,
    id: &CampaignId,
    planners: &mut BTreeMap<CampaignId, CachedPlanner>,
) -> Result<(), Failure> {
    let index = node.state().do_not_call_index();
    let now = node.now();
    let (situation, recent, allowed) = {
        let view = node.state().view();
        let centre = view.centre();
        let campaign = centre.campaign(id).filter(|_| index.is_current(centre.do_not_call()));
        (
            campaign.and_then(|it| Situation::of(centre, it, now)),
            centre.recent_do_not_call().clone(),
            (centre.version() >= level::OUTBOUND_GATE).then(|| centre.allowed_prefixes().clone()),
        )
    };
    let Some(situation) = situation else { return Ok(()) };
    let Campaign { created_index, list, .. } = &situation.campaign;
    let is_current = |it: &CachedPlanner| (&it.created_index, &it.list) == (created_index, list);
    let Some(mut cached) = planners.remove(id).filter(is_current) else {
        planners.insert(id.clone(), load(node, situation.campaign).await?);
        return Ok(());
    };
    let plan = move || {
        // A row that the outbound gate would reject is excluded, instead of being ordered again.
        let is_invalid = |number: &str| {
            let Some(allowed) = &allowed else { return false };
            classify(None, number)
                .is_some_and(|it| it.check(CallPurpose::Marketing, allowed).is_err())
        };
        let is_blocked = |number: &str| index.check(number, &recent).listed;
        let commands = cached.planner.plan(&situation, is_blocked, is_invalid);
        Ok((cached, commands))
    };
    let (cached, commands) = compute::<RT, _>(plan).await?;
    planners.insert(id.clone(), cached);
    let results = join_all(commands.into_iter().map(|command| submit(node, command))).await;
    // Rejections are normal, because the state moves on. The next scan finds the row again.
    for error in results.into_iter().filter_map(Result::err) {
        tracing::debug!(campaign = %id, %error, "dial order was not committed");
    }
    Ok(())
}
