//! Keeps each node's index current. The leader also creates the list's key, archives single
//! entries, and withdraws the pending calls that the state machine cannot find in the list: those
//! that a bulk list forbids, and those without a country code.

use std::collections::BTreeMap;
use std::time::Duration;

use acd::command::ContactCommand;
use acd::contact::Contact;
use acd::features::do_not_call::DoNotCallCommand;
use acd::features::do_not_call::limits::{ARCHIVE_AT, WITHDRAWN_AT_ONCE_MAX};
use acd::ids::Revision;
use acd::{Centre, level};
use dialler::do_not_call::{DoNotCallIndex, encode_archive};
use openraft_rt::AsyncRuntime;

use crate::api::features::outbound::{Failure, compute, ensure_key, is_cluster_leader, submit};
use crate::node::Node;
use crate::submit::find_listed;

/// Minimum interval between comparisons of the index with the state. Calls are rejected while they differ.
const CHECK_INTERVAL: Duration = Duration::from_millis(200);
const RETRY_DELAY: Duration = Duration::from_secs(2);

/// Runs until the future is dropped.
pub(super) async fn run<RT: AsyncRuntime>(node: Node<RT>) {
    let mut swept = Revision::default();
    loop {
        let applied = node.state().next_applied();
        if let Err(error) = step(&node, &mut swept).await {
            tracing::warn!(%error, "failed to update the do-not-call index; will retry");
            RT::sleep(RETRY_DELAY).await;
        } else {
            // A new leader also begins with an entry.
            applied.await;
        }
        RT::sleep(CHECK_INTERVAL).await;
    }
}

/// Returns whether the list lacks the key with which an island would record objections. Only a
/// centre with a connector has calls.
fn needs_key(centre: &Centre) -> bool {
    centre.version() >= level::OUTBOUND_GATE
        && centre.do_not_call().is_none()
        && centre.connectors().next().is_some()
}

async fn step<RT: AsyncRuntime>(node: &Node<RT>, swept: &mut Revision) -> Result<(), Failure> {
    if needs_key(node.state().view().centre()) && is_cluster_leader(node) {
        ensure_key(node).await?;
    }
    let (revision, recent) = {
        let view = node.state().view();
        let Some(list) = view.centre().do_not_call() else { return Ok(()) };
        (list.assets_revision, view.centre().recent_do_not_call().clone())
    };
    refresh_index(node).await?;
    if !is_cluster_leader(node) {
        return Ok(());
    }
    screen_rescues(node).await?;
    let latest = recent.values().map(|entry| entry.change.revision).fold(revision, Ord::max);
    if *swept != latest {
        withdraw_listed_calls(node).await?;
        *swept = latest;
    }
    if recent.len() >= ARCHIVE_AT {
        let (content, through) = encode_archive(&recent);
        let archive = node.assets().publish(content).await?;
        submit(node, DoNotCallCommand::Archive { assets_revision: revision, through, archive })
            .await?;
    }
    Ok(())
}

/// Loads the list's assets into this node's index, unless the index is current.
pub(super) async fn refresh_index<RT: AsyncRuntime>(node: &Node<RT>) -> Result<(), Failure> {
    let old = node.state().do_not_call_index();
    let list =
        node.state().view().centre().do_not_call().filter(|it| !old.is_current(Some(it))).cloned();
    let Some(list) = list else { return Ok(()) };
    let mut contents = BTreeMap::new();
    for asset in list.assets().collect::<Vec<_>>() {
        let content = match old.content(asset) {
            Some(content) => content,
            None => node.assets().read(asset).await?,
        };
        contents.insert(asset, content);
    }
    let index = compute::<RT, _>(|| DoNotCallIndex::new(list, contents)).await?;
    node.state().set_do_not_call_index(index);
    Ok(())
}

/// Looks up the rescue callbacks that are held for the list's assets.
async fn screen_rescues<RT: AsyncRuntime>(node: &Node<RT>) -> Result<(), Failure> {
    let index = node.state().do_not_call_index();
    let (assets_revision, rescues, recent) = {
        let view = node.state().view();
        let centre = view.centre();
        let list = centre.do_not_call().filter(|list| index.is_current(Some(list)));
        let Some(list) = list else { return Ok(()) };
        (list.assets_revision, centre.unscreened_rescues(), centre.recent_do_not_call().clone())
    };
    if rescues.is_empty() {
        return Ok(());
    }
    let (mut allowed, mut listed) = (Vec::new(), Vec::new());
    for (contact, number) in rescues {
        match index.check_call(&number, &recent, false).listed {
            true => listed.push(contact),
            false => allowed.push(contact),
        }
    }
    submit(node, ContactCommand::ScreenRescues { assets_revision, allowed, listed }).await
}

async fn withdraw_listed_calls<RT: AsyncRuntime>(node: &Node<RT>) -> Result<(), Failure> {
    let (calls, recent) = {
        let view = node.state().view();
        let is_requested = |it: &Contact| {
            !it.callback().rescued && it.details.as_ref().is_some_and(|it| it.origin.is_some())
        };
        let calls: Vec<_> = view
            .centre()
            .pending_calls()
            .into_iter()
            .map(|(it, number)| {
                (
                    it.id.clone(),
                    it.seq,
                    number,
                    view.centre().is_marketing_call(it),
                    is_requested(it),
                )
            })
            .collect();
        (calls, view.centre().recent_do_not_call().clone())
    };
    let index = node.state().do_not_call_index();
    let find = move || {
        let listed = calls.into_iter().filter(|(_, seq, number, is_marketing, is_requested)| {
            find_listed(&index, &recent, number, *is_marketing).is_some_and(|found| {
                // A requested callback stands for an inbound call, which no bulk list forbids.
                let is_exempt = *is_requested && found.import.is_some();
                // A later contact has passed its own check, or is exempt.
                !is_exempt && found.change.is_some_and(|change| change.revision > seq.0)
            })
        });
        Ok(listed.map(|(contact, ..)| contact).collect::<Vec<_>>())
    };
    for contacts in compute::<RT, _>(find).await?.chunks(WITHDRAWN_AT_ONCE_MAX) {
        submit(node, DoNotCallCommand::Withdraw { contacts: contacts.to_vec() }).await?;
    }
    Ok(())
}
