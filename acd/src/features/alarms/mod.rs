//! Alarms, which the leader raises and operators acknowledge or shelve.

pub mod alarm;
mod apply;
mod codec;
pub mod limits;
#[cfg(test)]
mod samples;

use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;

use proto::stored::v1::snapshot_item::Item;

use crate::alarm::Alarm;
use crate::apply::Outcome;
use crate::codec::stored::Stored;
use crate::collections::digest::Digest;
use crate::command::metadata::{centre_wide_metadata, node_only_metadata};
use crate::command::{Command, CommandMetadata, OperationsCommand};
use crate::config::limit;
use crate::event::ObjectKind;
use crate::features::dispatch::misrouted;
use crate::features::{Feature, ItemKey, ItemKind, Merged, Sender};
use crate::ids::{AlarmId, ContactId, NodeId, PrincipalId};
use crate::island::Island;
use crate::level;
use crate::rejection::Rejection;
use crate::roles::Role;
use crate::state::centre::Centre;
use crate::table::HashMode;
use crate::time::Millis;

/// The alarms that have been raised and not yet cleared.
#[derive(Clone, Default)]
pub(crate) struct Alarms {
    active: BTreeMap<AlarmId, Alarm>,
}

impl Centre {
    /// Returns the active alarms, with shelved (temporarily hidden) alarms last. Each group is
    /// sorted oldest first.
    pub fn alarms(&self) -> Vec<&Alarm> {
        let mut all: Vec<&Alarm> = self.features.alarms.active.values().collect();
        // The sort is stable, so ties stay in id order.
        all.sort_by_key(|alarm| (alarm.is_shelved(self.clocks.now), alarm.since));
        all
    }
}

const ALARM_REPORT_REASON: &str = "what is wrong only the leader reports";

impl Feature for Alarms {
    type Fork = Self;

    fn metadata(command: &Command) -> CommandMetadata<'_> {
        use OperationsCommand as C;
        let Command::Duty(command) = command else { misrouted() };
        // Shelving hides an alarm from all users, so these are centre-wide.
        let roles = [Role::Supervisor, Role::Operator, Role::Admin];
        let on_duty = |name| centre_wide_metadata(name, level::ALARMS, &roles);
        match command {
            C::AcknowledgeAlarm { alarm } => {
                on_duty("alarm acknowledge").with_subject(alarm).without_elevation()
            }
            C::ShelveAlarm { alarm, duration: Millis::ZERO } => {
                on_duty("alarm unshelve").with_subject(alarm)
            }
            C::ShelveAlarm { alarm, .. } => on_duty("alarm shelve").with_subject(alarm),
            C::RaiseAlarm { .. } | C::ClearAlarm { .. } => {
                node_only_metadata(level::ALARMS, ALARM_REPORT_REASON).without_elevation()
            }
            _ => misrouted(),
        }
    }

    fn apply(centre: &mut Centre, sender: Sender<'_>, command: Command) -> Outcome {
        use OperationsCommand as C;
        let Command::Duty(command) = command else { misrouted() };
        match command {
            C::RaiseAlarm { alarm, text, critical } => centre.raise_alarm(alarm, text, critical),
            C::ClearAlarm { alarm } => centre.clear_alarm(alarm),
            C::AcknowledgeAlarm { alarm } => {
                centre.acknowledge_alarm(&alarm, sender.principal, sender.reason)
            }
            C::ShelveAlarm { alarm, duration } => centre.shelve_alarm(&alarm, duration),
            _ => misrouted(),
        }
    }

    fn undo(centre: &Centre, command: &Command) -> Option<Command> {
        // Acknowledgements cannot be undone.
        let Command::Duty(OperationsCommand::ShelveAlarm { alarm, .. }) = command else {
            return None;
        };
        let until = centre.features.alarms.active.get(alarm)?.shelved_until;
        let rest = until.map_or(Millis::ZERO, |until| until.since(centre.now()));
        // Drop a remainder shorter than the minimum shelving time.
        let duration = if rest < limits::SHELVED_MIN { Millis::ZERO } else { rest };
        Some(OperationsCommand::ShelveAlarm { alarm: alarm.clone(), duration }.into())
    }

    fn is_urgent(_: &Command) -> bool {
        true
    }

    #[cfg(test)]
    fn samples() -> alloc::vec::Vec<Command> {
        samples::commands().into_iter().map(Command::from).collect()
    }

    fn hash(&self, _: HashMode, digest: &mut Digest) -> u128 {
        self.active.values().map(|alarm| alarm.hash(digest)).fold(0, u128::wrapping_add)
    }

    fn fork(&self) -> Self {
        self.clone()
    }

    fn write(fork: &Self, _: ItemKind, out: &mut impl FnMut(Item)) {
        fork.active.values().for_each(|alarm| out(Item::Alarm(alarm.to_stored())));
    }

    fn restore(centre: &mut Centre, item: Item) -> Result<ItemKey, Rejection> {
        let Item::Alarm(stored) = item else { misrouted() };
        let alarm = Alarm::from_stored(stored, "Alarm")?;
        let key = ItemKey::Text(alarm.id.as_str().into());
        let alarms = &mut centre.features.alarms.active;
        limit("alarms", alarms.len() + 1, limits::ALARMS_MAX)?;
        alarms.insert(alarm.id.clone(), alarm);
        Ok(key)
    }

    fn check_invariants(centre: &Centre) -> Result<(), String> {
        match centre.features.alarms.active.len() <= limits::ALARMS_MAX {
            true => Ok(()),
            false => Err("the number of alarms exceeds its limit".into()),
        }
    }

    fn is_allowed_on_island(_: &Command) -> bool {
        true
    }

    fn on_island_start(_: &mut Centre) {
        // The island's leader clears the alarms that do not apply to it.
    }

    fn on_island_merge(_: &mut Centre, _: &Island, _: Merged<'_>) {
        // The cluster's leader raises its own alarms.
    }

    fn on_erasure(_: &mut Centre, _: &[u128], _: &[ContactId]) {
        // Alarms hold no customer data.
    }

    fn on_recovery(_: &mut Centre, _: NodeId) {
        // The new leader clears the alarms whose conditions have ended.
    }

    fn on_deletion(_: &mut Centre, _: ObjectKind, _: &str) {
        // The leader clears an alarm when its subject no longer exists.
    }

    fn on_revocation(_: &mut Centre, _: &PrincipalId) -> bool {
        // An acknowledgement keeps the name of its principal.
        false
    }
}
