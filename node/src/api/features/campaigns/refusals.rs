//! Stops the stored rows of customers who refuse calls, and counts the refusals within a list.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acd::asset::Asset;
use acd::command::Submission;
use acd::features::campaigns::limits::{CAMPAIGNS_MAX, EXCLUDED_AT_ONCE_MAX, PARTS_MAX};
use acd::features::campaigns::{Campaign, CampaignCommand, is_final};
use acd::features::do_not_call::DoNotCallCommand;
use acd::features::do_not_call::limits::WITHDRAWN_AT_ONCE_MAX;
use acd::level;
use dialler::refusals::{digits_of, find_rows};
use futures::lock::Mutex;
use i18n::{error_text, rejection_error};
use openraft_rt::AsyncRuntime;
use proto::stored::v1::CallListPart;

use crate::api::features::outbound::{Failure, compute, submit};
use crate::node::Node;
use crate::rpc::Caller;
use crate::submit::{Answer, describe_auth_origin};

/// Stops the rows with `numbers` in all campaigns that have not ended, on behalf of `caller`.
/// Returns the number of those rows. The replica must be current. Reads all lists.
pub(super) async fn stop_rows<RT: AsyncRuntime>(
    node: &Node<RT>,
    caller: &Caller,
    numbers: BTreeSet<u64>,
) -> Result<u32, Failure> {
    if numbers.is_empty() {
        return Ok(0);
    }
    let (campaigns, way, has_command) = {
        let view = node.state().view();
        let centre = view.centre();
        let campaigns = centre.campaigns().filter(|it| !it.has_ended(centre.now()));
        (
            campaigns.cloned().collect::<Vec<_>>(),
            describe_auth_origin(centre, caller),
            centre.version() >= level::CAMPAIGN_SAFEGUARDS,
        )
    };
    let (numbers, mut stopped) = (Arc::new(numbers), 0);
    for campaign in campaigns {
        let rows = open_rows(node, &campaign, &numbers).await?;
        stopped += rows.len() as u32;
        let Campaign { id, created_index, revision, .. } = campaign;
        for rows in rows.chunks(EXCLUDED_AT_ONCE_MAX) {
            let (campaign, rows) = (id.clone(), rows.to_vec());
            if !has_command {
                let exclude = CampaignCommand::Exclude {
                    campaign,
                    revision,
                    blocked: rows,
                    erased: Vec::new(),
                    invalid: Vec::new(),
                };
                submit(node, exclude).await?;
                continue;
            }
            let refuse = CampaignCommand::Refuse { campaign, created_index, rows };
            let submission = Submission::new(caller.principal.clone(), refuse.into());
            match node.router().call(&Submission { way: way.clone(), ..submission }).await {
                Answer::Committed { .. } => {}
                Answer::Rejected { code, message, values, .. } => {
                    return Err(Failure::Unavailable(rejection_error(&code, message, values)));
                }
                _ => return Err(Failure::Unavailable(error_text!("client-no-response"))),
            }
        }
    }
    if !has_command {
        withdraw_attempts(node, &numbers).await?;
    }
    Ok(stopped)
}

/// Returns the rows of `campaign` that have one of `numbers`, and could still be dialled.
async fn open_rows<RT: AsyncRuntime>(
    node: &Node<RT>,
    campaign: &Campaign,
    numbers: &Arc<BTreeSet<u64>>,
) -> Result<Vec<u32>, Failure> {
    let (mut rows, mut first) = (Vec::new(), 0);
    for part in &campaign.list {
        let (content, numbers) = (node.assets().read(part.asset).await?, numbers.clone());
        let found = compute::<RT, _>(move || find_rows(content, &numbers)).await?;
        rows.extend(found.into_iter().map(|at| first + at));
        first += part.rows;
    }
    rows.retain(|row| campaign.progress.get(*row).is_some_and(|state| !is_final(state.result)));
    Ok(rows)
}

/// Withdraws the campaigns' pending calls to `numbers`, which `Exclude` leaves alone.
async fn withdraw_attempts<RT: AsyncRuntime>(
    node: &Node<RT>,
    numbers: &BTreeSet<u64>,
) -> Result<(), Failure> {
    let contacts: Vec<_> = {
        let view = node.state().view();
        let calls = view.centre().pending_calls().into_iter().filter(|(contact, number)| {
            view.centre().is_marketing_call(contact)
                && digits_of(number).is_some_and(|it| numbers.contains(&it))
        });
        calls.map(|(contact, _)| contact.id.clone()).collect()
    };
    for contacts in contacts.chunks(WITHDRAWN_AT_ONCE_MAX) {
        submit(node, DoNotCallCommand::Withdraw { contacts: contacts.to_vec() }).await?;
    }
    Ok(())
}

/// A cache of the number of refusals in each list asset.
#[derive(Default)]
pub(super) struct RefusalCounts(Mutex<BTreeMap<Asset, u32>>);

impl RefusalCounts {
    /// Counts the refusals in `list`. Returns `None` if this node lacks a part: fetching the part
    /// would stall the read during a partition.
    pub async fn count<RT: AsyncRuntime>(
        &self,
        node: &Node<RT>,
        list: &[CallListPart],
    ) -> Result<Option<u32>, Failure> {
        let mut total = 0;
        for part in list {
            let asset = Asset::try_from(part.asset.clone().unwrap_or_default())?;
            let mut counts = self.0.lock().await;
            if let Some(count) = counts.get(&asset) {
                total += count;
                continue;
            }
            let Some(content) = node.assets().read_local(asset).await? else { return Ok(None) };
            let count = compute::<RT, _>(|| dialler::list::count_refusals(content)).await?;
            if counts.len() >= CAMPAIGNS_MAX * PARTS_MAX {
                counts.clear();
            }
            counts.insert(asset, count);
            total += count;
        }
        Ok(Some(total))
    }
}
