//! Sample commands for drills.

use alloc::vec;
use alloc::vec::Vec;

use crate::codec::samples::values::{label, site};
use crate::command::DrillCommand;
use crate::drill::{DrillPlan, LogCheck, Scenario, StopRule};
use crate::ids::{DrillId, NodeId, Revision};
use crate::time::Millis;

pub(super) fn commands() -> Vec<DrillCommand> {
    let drill = DrillId(3);
    let log = |node, same| LogCheck { node: NodeId(node), index: 7, same };
    let logs = vec![log(1, Some(true)), log(2, Some(false)), log(3, None)];
    let mut samples = vec![
        DrillCommand::Abort { drill, why: label() },
        DrillCommand::End { drill, logs },
        DrillCommand::End { drill, logs: vec![] },
    ];
    for set in [true, false] {
        let stop = StopRule {
            longest_wait: set.then_some(Millis::seconds(60)),
            service_level: set.then_some(80),
        };
        let plan = DrillPlan {
            scenario: Scenario::SiteLoss { site: site() },
            duration: Millis::minutes(2),
            objective: set.then(label),
            stop,
            overload: set,
        };
        let expected = set.then_some(Revision(4));
        samples.push(DrillCommand::Start { plan: plan.clone(), expected });
        samples.push(DrillCommand::Isolate { plan, expected });
    }
    samples
}
