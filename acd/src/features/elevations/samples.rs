//! Sample commands for elevations.

use alloc::vec;
use alloc::vec::Vec;

use crate::command::OperationsCommand;
use crate::ids::Seq;
use crate::time::Millis;

pub(super) fn commands() -> Vec<OperationsCommand> {
    use OperationsCommand as D;

    vec![D::Elevate { duration: Millis::minutes(15) }, D::StepDown { elevation: Seq(5) }]
}
