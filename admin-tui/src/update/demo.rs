//! Handles the demo's narration and its fault injection keys.

use std::time::Duration;

use i18n::tr;

use super::navigation::{go, open};
use crate::data::failover::Loss;
use crate::data::views::View;
use crate::state::demo::{DemoFault, Narration};
use crate::state::message::Effect;
use crate::state::model::Model;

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
            go(model, View::Overview, effects);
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
                DemoFault::Destroyed => tr!("console-demo-destroying"),
                DemoFault::Partitioned => tr!("console-demo-partitioning"),
                DemoFault::Surge => tr!("console-demo-surge"),
            });
        }
    }
}

/// Suggests a site loss or a surge once the overview has been quiet for a while.
pub(super) fn suggest_fault(model: &mut Model) {
    let is_free = model.notice.is_none() && model.input.is_none() && model.prompts.is_empty();
    let is_first = *model.view() == View::Overview && out_of_service_site(model).is_none();
    let now = model.now;
    let Some(spectacle) = &mut model.demo else { return };
    let is_due =
        now.saturating_sub(spectacle.updated_at) >= SUGGESTION_DELAY && !spectacle.fault_suggested;
    if is_due && is_free && is_first {
        spectacle.fault_suggested = true;
        model.say(tr!("console-demo-suggestion"));
    }
}

/// How long after the last simulated failure the demo console suggests another.
const SUGGESTION_DELAY: Duration = Duration::from_secs(20);

/// Returns a site that is out of service for any reason. The demo cluster tolerates the loss of
/// only one site.
fn out_of_service_site(model: &Model) -> Option<String> {
    let narration = model.demo.as_ref().and_then(|spectacle| spectacle.narration.as_ref());
    let told =
        narration.filter(|narration| !narration.is_over).map(|narration| narration.site.clone());
    let mut sites = model.latest().into_iter().flat_map(|dashboard| &dashboard.sites);
    told.or_else(|| sites.find(|site| site.state != "active").map(|site| site.id.clone()))
}
