//! Protobuf conversion of workforce commands. Schedules and moves are held in their stored form, so
//! decoding only validates them.

use proto::stored::v1::{AgentSchedule, AutomaticMove, SchedulePart};

use super::command::WorkforceCommand;
use super::limits::{EFFECTS_MAX, PARTS_MAX, PERIODS_MAX};
use super::schedule::periods;
use crate::codec::stored::{stored_commands, validated};
use crate::config::{RebalancingRules, limit};
use crate::ids::{AgentId, QueueId};
use crate::limits::STAMP_MAX;
use crate::rejection::Rejection;

stored_commands! {
    WorkforceCommand in workforce_command {
        ImportSchedule { part }
        StartMove { record }
        AssessMove { record }
        RevertMove { record }
        Reroute { queue, helper, expected; duration as duration_ms }
        RestoreRouting { queue }
    }
}

validated!(SchedulePart by validate_part, AutomaticMove by validate_move);

fn check_at_most(what: &'static str, value: u64, max: u64) -> Result<(), Rejection> {
    if value > max { Err(Rejection::OutOfRange { what, value, min: 0, max }) } else { Ok(()) }
}

pub(super) fn validate_part(part: &SchedulePart) -> Result<(), Rejection> {
    check_at_most("SchedulePart.count", part.count.into(), PARTS_MAX.into())?;
    check_at_most("SchedulePart.number", u64::from(part.number) + 1, part.count.into())?;
    check_at_most("SchedulePart.to_ms", part.to_ms, STAMP_MAX)?;
    check_at_most("SchedulePart.from_ms", part.from_ms, part.to_ms)?;
    part.agents.iter().try_for_each(validate_schedule)
}

pub(super) fn validate_schedule(schedule: &AgentSchedule) -> Result<(), Rejection> {
    AgentId::new(&schedule.agent)?;
    limit("AgentSchedule.boundaries", schedule.boundaries.len(), 2 * PERIODS_MAX)?;
    let end = periods(schedule).last().map_or(0, |period| period.end.0);
    check_at_most("AgentSchedule.boundaries", end, STAMP_MAX)
}

pub(super) fn validate_move(record: &AutomaticMove) -> Result<(), Rejection> {
    limit("AutomaticMove.agents", record.agents.len(), RebalancingRules::AGENTS_MAX as usize)?;
    limit("AutomaticMove.effects", record.effects.len(), EFFECTS_MAX)?;
    check_at_most("AutomaticMove.horizon_ms", record.horizon_ms, STAMP_MAX)?;
    record.agents.iter().try_for_each(|agent| AgentId::new(agent).map(drop))?;
    let mut queues = record.effects.iter().map(|effect| &effect.queue).chain([&record.queue]);
    queues.try_for_each(|queue| QueueId::new(queue).map(drop))
}
