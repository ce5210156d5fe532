//! Alarms for messages and events that need an administrator.

use std::collections::BTreeMap;

use acd::ids::AlarmId;
use acd::{Centre, alarm};

use super::rules::WantedAlarm;

pub(super) fn evaluate(centre: &Centre) -> BTreeMap<AlarmId, WantedAlarm> {
    let imports = centre
        .inboxes()
        .filter(|it| it.awaits_import_decision())
        .map(|it| (format!("inbox-import-offered:{}", it.id), alarm::inbox_import_offered(&it.id)));
    let rerouted = centre.inboxes().filter_map(|it| {
        let text = alarm::inbox_rerouted(&it.id, centre.rejected_queue(it)?);
        Some((format!("inbox-rerouted:{}", it.id), text))
    });
    let webhooks = centre.webhooks().filter(|it| !it.progress.rejected.is_empty()).map(|it| {
        (format!("webhook-rejected:{}", it.config.id), alarm::webhook_rejected(&it.config.id))
    });
    imports
        .chain(rerouted)
        .chain(webhooks)
        .filter_map(|(id, text)| Some((AlarmId::new(&id).ok()?, WantedAlarm::new(text, false)?)))
        .collect()
}
