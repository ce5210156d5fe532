//! The demo console. `K` kills a site and `C` partitions it; the failover view then opens
//! automatically, with a narration of what happens to the site's callers.

use std::time::Duration;

use i18n::tr;
use tokio::sync::{mpsc, watch};

use super::failover::{FailoverProgress, Loss};
use super::model::Model;
use super::navigation::{go, open};
use super::update::{Effect, Message};
use super::views::View;

/// How long after the last simulated failure the demo console suggests another.
const SUGGESTION_DELAY: Duration = Duration::from_secs(20);
/// The minimum time between the starts of two site losses for them to count as distinct.
const DISTINCT_LOSS_GAP_MS: u64 = 10_000;

/// A fault that the demo can inject into a site.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DemoFault {
    /// The site's nodes are killed.
    Killed,
    /// The site is partitioned and enters island mode.
    Partitioned,
}

/// The demo's running commentary on how the loss of a site affects callers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Narration {
    /// The sequence number of the site loss within the demo.
    pub number: u64,
    /// The lost site.
    pub site: String,
    /// The commentary: a single sentence, updated as the failover progresses.
    pub text: String,
    /// Whether the site is back in service.
    pub is_over: bool,
}

/// The channels between the demo and its console.
#[derive(Clone, Debug)]
pub struct DemoChannels {
    /// The channel for faults to inject into a site, which the demo applies one at a time.
    pub faults: mpsc::UnboundedSender<DemoFault>,
    pub narration: watch::Receiver<Option<Narration>>,
}

/// A session's demo state.
#[derive(Debug, Default)]
pub(crate) struct DemoState {
    narration: Option<Narration>,
    /// The log time at which the commentary on the current site loss began.
    began_ms: u64,
    /// The session time at which the commentary on the site loss was last updated.
    updated_at: Duration,
    /// Whether the console has suggested injecting a fault since the commentary was last updated.
    fault_suggested: bool,
}

/// Forwards each update of the demo's failover commentary to the console session.
pub(super) async fn forward_narration(
    mut narration: watch::Receiver<Option<Narration>>,
    sender: mpsc::Sender<Message>,
) {
    while narration.changed().await.is_ok() {
        let now = narration.borrow_and_update().clone();
        if let Some(now) = now
            && sender.send(Message::Narration(now)).await.is_err()
        {
            return;
        }
    }
}

/// Applies an update of the demo's failover commentary. A new site loss opens its failover view,
/// unless the user is typing or answering a prompt.
pub(super) fn on_narration(model: &mut Model, narration: Narration, effects: &mut Vec<Effect>) {
    let (now, now_ms) = (model.now, model.now_ms());
    let is_busy = model.input.is_some() || !model.prompts.is_empty();
    let Some(spectacle) = &mut model.demo else { return };
    let is_new =
        spectacle.narration.as_ref().is_none_or(|before| before.number != narration.number);
    let site = narration.site.clone();
    (spectacle.narration, spectacle.updated_at, spectacle.fault_suggested) =
        (Some(narration), now, false);
    if is_new {
        spectacle.began_ms = now_ms;
        // Clear the notice that announced this failure.
        model.notice = None;
        if !is_busy {
            go(model, View::Wallboard, effects);
            open(model, View::Failover(Loss::Site(site)), effects);
        }
    }
}

/// Injects a fault, unless a site is still out of service.
pub(super) fn inject_fault(model: &mut Model, fault: DemoFault, effects: &mut Vec<Effect>) {
    match out_of_service_site(model) {
        Some(site) => model.say(tr!("console-demo-site-still-down", site)),
        None => {
            effects.push(Effect::InjectFault(fault));
            model.say(match fault {
                DemoFault::Killed => tr!("console-demo-killing"),
                DemoFault::Partitioned => tr!("console-demo-partitioning"),
            });
        }
    }
}

/// Returns a site that is out of service for any reason. The demo cluster tolerates the loss of
/// only one site.
fn out_of_service_site(model: &Model) -> Option<String> {
    let narration = model.demo.as_ref().and_then(|spectacle| spectacle.narration.as_ref());
    let told =
        narration.filter(|narration| !narration.is_over).map(|narration| narration.site.clone());
    let mut sites = model.latest().into_iter().flat_map(|dashboard| &dashboard.sites);
    told.or_else(|| sites.find(|site| site.state != "active").map(|site| site.id.clone()))
}

/// Suggests killing a site once the wallboard has been quiet for a while.
pub(super) fn suggest_fault(model: &mut Model) {
    let is_free = model.notice.is_none() && model.input.is_none() && model.prompts.is_empty();
    let is_first = *model.view() == View::Wallboard && out_of_service_site(model).is_none();
    let now = model.now;
    let Some(spectacle) = &mut model.demo else { return };
    let is_due =
        now.saturating_sub(spectacle.updated_at) >= SUGGESTION_DELAY && !spectacle.fault_suggested;
    if is_due && is_free && is_first {
        spectacle.fault_suggested = true;
        model.say(tr!("console-demo-hint"));
    }
}

/// Returns the demo's commentary on the site loss shown in the open view.
pub(crate) fn current_narration(model: &Model) -> Option<&Narration> {
    let View::Failover(Loss::Site(site)) = model.view() else { return None };
    let narration = model.demo.as_ref()?.narration.as_ref();
    narration.filter(|narration| narration.site == *site)
}

/// Returns whether `progress` belongs to an earlier site loss than the one that the demo's
/// commentary describes. Nodes have a loss's events only once there is a leader again.
pub(super) fn is_outdated(model: &Model, progress: &FailoverProgress) -> bool {
    let began_ms = model.demo.as_ref().map_or(0, |spectacle| spectacle.began_ms);
    current_narration(model).is_some() && progress.began_ms + DISTINCT_LOSS_GAP_MS < began_ms
}
