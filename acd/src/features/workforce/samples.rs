//! Sample workforce commands.

use alloc::boxed::Box;
use alloc::vec;
use alloc::vec::Vec;

use proto::stored::v1::{AgentSchedule, AutomaticMove, MoveEffect, SchedulePart};

use super::WorkforceCommand;
use crate::ids::{QueueId, Revision};
use crate::time::Millis;

pub(super) fn commands() -> Vec<WorkforceCommand> {
    let agents = vec![AgentSchedule { agent: "anna".into(), boundaries: vec![60, 240, 30, 240] }];
    let part =
        SchedulePart { upload: 7, count: 1, to_ms: 86_400_000, agents, ..Default::default() };
    let effect =
        MoveEffect { queue: "sales".into(), after_per_mille: Some(880), ..Default::default() };
    let (queue, agents, effects) = ("sales".into(), vec!["anna".into()], vec![effect]);
    let record = Box::new(AutomaticMove { id: 1, queue, agents, effects, ..Default::default() });
    let [queue, helper] = ["sales", "billing"].map(|id| QueueId::new(id).unwrap());
    let reroute = |helper, expected| WorkforceCommand::Reroute {
        queue: queue.clone(),
        helper,
        duration: Millis::hours(1),
        expected,
    };
    vec![
        WorkforceCommand::ImportSchedule { part: Box::new(part) },
        WorkforceCommand::StartMove { record: record.clone() },
        WorkforceCommand::AssessMove { record: record.clone() },
        WorkforceCommand::RevertMove { record },
        reroute(None, None),
        reroute(Some(helper), Some(Revision(3))),
        WorkforceCommand::RestoreRouting { queue: queue.clone() },
    ]
}
