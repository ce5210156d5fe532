//! The leader's task that removes erased customers from campaigns' lists.

use std::time::Duration;

use acd::features::campaigns::limits::EXCLUDED_AT_ONCE_MAX;
use acd::features::campaigns::{Campaign, CampaignCommand};
use dialler::list::Eraser;
use openraft_rt::AsyncRuntime;
use prost::Message;

use super::read_part;
use crate::api::features::outbound::{Failure, compute, is_cluster_leader, submit};
use crate::node::Node;

const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// Runs until the future is dropped.
pub(super) async fn run<RT: AsyncRuntime>(node: Node<RT>) {
    loop {
        RT::sleep(CHECK_INTERVAL).await;
        for (campaign, eraser) in pending(&node) {
            let id = campaign.id.clone();
            if let Err(error) = rewrite_list(&node, campaign, eraser).await {
                tracing::warn!(campaign = %id, %error, "failed to apply an erasure to a list; will retry");
            }
        }
    }
}

/// Returns the campaigns with a pending erasure. Running ones are first, because they are waiting.
fn pending<RT: AsyncRuntime>(node: &Node<RT>) -> Vec<(Campaign, Eraser)> {
    if !is_cluster_leader(node) {
        return Vec::new();
    }
    let view = node.state().view();
    let mut campaigns: Vec<_> =
        view.centre().campaigns().filter(|it| it.pending_erasure != 0).collect();
    campaigns.sort_by_key(|campaign| !campaign.is_running(view.centre().now()));
    campaigns.into_iter().map(|it| (it.clone(), Eraser::new(view.centre(), it))).collect()
}

async fn rewrite_list<RT: AsyncRuntime>(
    node: &Node<RT>,
    campaign: Campaign,
    eraser: Eraser,
) -> Result<(), Failure> {
    let Campaign { id, mut list, pending_erasure, revision, .. } = campaign;
    let (mut erased, mut first) = (Vec::new(), 0_u32);
    for part in &mut list {
        let (mut rows, eraser) = (read_part(node, part.asset).await?, eraser.clone());
        let rewrite = move || {
            if !eraser.apply(&mut rows) {
                return Ok(None);
            }
            let blank = (first..).zip(&rows.rows).filter(|(_, row)| row.number.is_empty());
            Ok(Some((rows.encode_to_vec(), blank.map(|(at, _)| at).collect::<Vec<_>>())))
        };
        if let Some((content, blank)) = compute::<RT, _>(rewrite).await? {
            part.asset = node.assets().publish(content.into()).await?;
            erased.extend(blank);
        }
        first += part.rows;
    }
    // The state machine then drops the hashes of these rows' numbers.
    for erased in erased.chunks(EXCLUDED_AT_ONCE_MAX) {
        let (campaign, erased) = (id.clone(), erased.to_vec());
        submit(
            node,
            CampaignCommand::Exclude {
                campaign,
                revision,
                blocked: Vec::new(),
                erased,
                invalid: Vec::new(),
            },
        )
        .await?;
    }
    submit(node, CampaignCommand::ReplaceList { campaign: id, erasure: pending_erasure, list })
        .await
}
