//! The alarm for a lost site's callers, who await a rescue.

use std::collections::BTreeMap;

use acd::ids::AlarmId;
use acd::{Centre, alarm, level};

use super::rules::WantedAlarm;

pub(super) fn evaluate(centre: &Centre) -> BTreeMap<AlarmId, WantedAlarm> {
    if centre.version() < level::DEFAULT_RESCUE {
        return BTreeMap::new();
    }
    let alarms = centre.sites_awaiting_rescue().filter_map(|site| {
        let id = AlarmId::new(&format!("callers-interrupted:{site}")).ok()?;
        Some((id, WantedAlarm::new(alarm::callers_interrupted(site), true)?))
    });
    alarms.collect()
}
