//! Sample commands for elevations.

pub(super) fn commands() -> Vec<OperationsCommand> {
    use alloc::vec;
    use alloc::vec::Vec;

    use ::OperationsCommand as D;

    use crate::command::OperationsCommand;
    use crate::ids::Seq;
    use crate::time::Millis;

    vec![D::Elevate { duration: Millis::minutes(15) }, D::StepDown { elevation: Seq(5) }]
}
