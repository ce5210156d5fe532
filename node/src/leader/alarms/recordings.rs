//! Alarms for a removal that waits for recordings in vain, and for their off-site backup.

use std::collections::BTreeMap;

use acd::ids::AlarmId;
use acd::{Centre, alarm};

use super::rules::WantedAlarm;
use crate::leader::HolderReports;

pub(super) fn evaluate(centre: &Centre, reports: &HolderReports) -> BTreeMap<AlarmId, WantedAlarm> {
    let awaited = reports.awaited_nodes(centre);
    let has_successor = centre.remaining_holders().any(|it| reports.get(it.node.0).is_some());
    let mut alarms = BTreeMap::new();
    for (node, site) in centre.members().map(|(node, site)| (node.id.0, site)) {
        let mut want = |kind: &str, text| {
            let id = AlarmId::new(&format!("{kind}:{node}")).ok();
            alarms.extend(id.zip(WantedAlarm::new(text, false)));
        };
        let vitals = reports.get(node);
        if awaited.contains(&node) && (vitals.is_none() || !has_successor) {
            want("recordings-last-copy", alarm::recordings_last_copy(node, site));
        }
        if vitals.is_some_and(|it| it.holder.has_failed_backup) {
            want("recordings-backup-failed", alarm::recordings_backup_failed(node, site));
        }
    }
    alarms
}
