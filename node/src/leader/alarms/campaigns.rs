//! Alarms for campaigns whose calls a carrier rejects.

use std::collections::BTreeMap;

use acd::alarm;
use acd::ids::AlarmId;
use openraft_rt::AsyncRuntime;

use super::rules::WantedAlarm;
use crate::leader::tasks::LeaderTasks;

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    pub(super) fn campaign_alarms(&self) -> BTreeMap<AlarmId, WantedAlarm> {
        let now = self.clock.estimate();
        let view = self.state.view();
        let running = view.centre().campaigns().filter(|campaign| campaign.is_running(now));
        let alarms = running.filter_map(|campaign| {
            let (site, _) = campaign.suspensions().next()?;
            let id = AlarmId::new(&format!("campaign-suspended:{}", campaign.id)).ok()?;
            Some((id, WantedAlarm::new(alarm::campaign_suspended(&campaign.id, site), false)?))
        });
        alarms.collect()
    }
}
