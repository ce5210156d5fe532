//! Alarms for mail and events that wait for an administrator.

use std::collections::BTreeMap;

use acd::ids::AlarmId;
use acd::{Centre, alarm};

use super::rules::WantedAlarm;

pub(super) fn evaluate(centre: &Centre) -> BTreeMap<AlarmId, WantedAlarm> {
    let imports = centre
        .inboxes()
        .filter(|it| it.awaits_import_decision())
        .map(|it| (format!("inbox-import-offered:{}", it.id), alarm::inbox_import_offered(&it.id)));
    let webhooks = centre.webhooks().filter(|it| it.progress.rejected.is_some()).map(|it| {
        (format!("webhook-rejected:{}", it.config.id), alarm::webhook_rejected(&it.config.id))
    });
    imports
        .chain(webhooks)
        .filter_map(|(id, text)| Some((AlarmId::new(&id).ok()?, WantedAlarm::new(text, false)?)))
        .collect()
}
