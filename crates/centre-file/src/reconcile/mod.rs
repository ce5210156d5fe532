//! Compares a file with a running centre, and orders the changes.
//!
//! ```text
//! centre.toml → objects ┐
//!                       ├→ differences → waves of steps → commands
//! running centre ───────┘
//! ```
//!
//! Read a [`RunningConfig`], build a [`Plan`], and send its waves in order. Each command carries
//! the revision that the plan saw, so the cluster rejects it if the object has changed since.

mod audit;
mod difference;
mod islands;
mod legacy;
mod object;
mod order;
mod plan;
mod removal;
mod running;

pub use self::audit::fields_changed;
pub use self::difference::{ChangeKind, FieldChange, ObjectChange};
pub use self::object::{Object, ObjectKind};
pub use self::order::{OverflowCycle, Step, Wave, commands};
pub use self::plan::{Plan, PlanError};
pub use self::removal::Removal;
pub use self::running::{ReadError, RunningConfig, VersionedObject};
