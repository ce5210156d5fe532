//! The demo console. `K` kills a site and `C` partitions it; the failover view then opens
//! automatically, with a narration of what happens to the site's callers.

use std::time::Duration;

use language::tr;
use tokio::sync::{mpsc, watch};

use super::failover::{Course, Loss};
use super::model::Model;
use super::navigation::{go, open};
use super::update::{Effect, Message};
use super::views::View;

/// How long after the last failure the console suggests another.
const SUGGESTION_DELAY: Duration = Duration::from_secs(20);
/// A loss that began this much earlier than the current one is a different loss.
const DISTINCT_LOSS_GAP_MS: u64 = 10_000;

/// A fault that the demo can inject into a site.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DemoFault {
    /// The site's nodes are killed.
    Killed,
    /// The site is partitioned and enters island mode.
    CutOff,
}

/// The narration of what happens to callers when a site is lost.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Story {
    /// The sequence number of the loss.
    pub number: u64,
    /// The lost site.
    pub site: String,
    /// A single sentence, updated as the failover progresses.
    pub words: String,
    /// Whether the site is back in service.
    pub is_over: bool,
}

/// The channels between the demo and its console.
#[derive(Clone, Debug)]
pub struct Demonstration {
    /// Injects one fault per message, sequentially.
    pub lose: mpsc::UnboundedSender<DemoFault>,
    pub story: watch::Receiver<Option<Story>>,
}

/// A session's demo state.
#[derive(Debug, Default)]
pub(crate) struct DemoState {
    story: Option<Story>,
    /// The log time at which the narration began.
    began_ms: u64,
    /// The session time of the last narration update.
    calm: Duration,
    /// Whether a failure has been suggested since `calm`.
    is_offered: bool,
}

/// Forwards each narration update to the session.
pub(super) async fn follow(mut story: watch::Receiver<Option<Story>>, told: mpsc::Sender<Message>) {
    while story.changed().await.is_ok() {
        let now = story.borrow_and_update().clone();
        if let Some(now) = now
            && told.send(Message::Story(now)).await.is_err()
        {
            return;
        }
    }
}

/// Applies a narration update. A new loss opens its failover view, unless the user is typing or
/// answering a prompt.
pub(super) fn take(model: &mut Model, story: Story, effects: &mut Vec<Effect>) {
    let (now, now_ms) = (model.now, model.now_ms());
    let is_busy = model.entry.is_some() || !model.questions.is_empty();
    let Some(spectacle) = &mut model.demonstration else { return };
    let is_new = spectacle.story.as_ref().is_none_or(|before| before.number != story.number);
    let site = story.site.clone();
    (spectacle.story, spectacle.calm, spectacle.is_offered) = (Some(story), now, false);
    if is_new {
        spectacle.began_ms = now_ms;
        // Clear the notice that announced this failure.
        model.notice = None;
        if !is_busy {
            go(model, View::Wallboard, effects);
            open(model, View::Failover(Loss::City(site)), effects);
        }
    }
}

/// Injects a fault, unless a site is still out of service.
pub(super) fn lose(model: &mut Model, mishap: DemoFault, effects: &mut Vec<Effect>) {
    match out(model) {
        Some(site) => model.say(tr!("console-demo-site-still-down", site)),
        None => {
            effects.push(Effect::Lose(mishap));
            model.say(match mishap {
                DemoFault::Killed => tr!("console-demo-killing"),
                DemoFault::CutOff => tr!("console-demo-partitioning"),
            });
        }
    }
}

/// Returns a site that is out of service for any reason. The cluster tolerates only one.
fn out(model: &Model) -> Option<String> {
    let story = model.demonstration.as_ref().and_then(|spectacle| spectacle.story.as_ref());
    let told = story.filter(|story| !story.is_over).map(|story| story.site.clone());
    let mut sites = model.latest().into_iter().flat_map(|board| &board.sites);
    told.or_else(|| sites.find(|site| site.state != "active").map(|site| site.id.clone()))
}

/// Suggests killing a site once the wallboard has been quiet for a while.
pub(super) fn offer(model: &mut Model) {
    let is_free = model.notice.is_none() && model.entry.is_none() && model.questions.is_empty();
    let is_first = *model.view() == View::Wallboard && out(model).is_none();
    let now = model.now;
    let Some(spectacle) = &mut model.demonstration else { return };
    let is_due = now.saturating_sub(spectacle.calm) >= SUGGESTION_DELAY && !spectacle.is_offered;
    if is_due && is_free && is_first {
        spectacle.is_offered = true;
        model.say(tr!("console-demo-hint"));
    }
}

/// Returns the narration for the loss shown in the open view.
pub(crate) fn told(model: &Model) -> Option<&Story> {
    let View::Failover(Loss::City(site)) = model.view() else { return None };
    let story = model.demonstration.as_ref()?.story.as_ref();
    story.filter(|story| story.site == *site)
}

/// Returns whether `course` belongs to an earlier loss than the one being narrated. Nodes have a
/// loss's events only once there is a leader again.
pub(super) fn is_outdated(model: &Model, course: &Course) -> bool {
    let began_ms = model.demonstration.as_ref().map_or(0, |spectacle| spectacle.began_ms);
    told(model).is_some() && course.began_ms + DISTINCT_LOSS_GAP_MS < began_ms
}
