//! Compares a file with a running centre, and orders the changes.
//!
//! ```text
//! centre.toml → objects ┐
//!                       ├→ differences → waves of steps → commands
//! running centre ───────┘
//! ```
//!
//! Read a [`RunningConfig`], build a [`Plan`] from a file or from [`Edit`]s, and [`send`] it. Each command
//! carries the revision that the plan saw, so the cluster rejects it if the object has changed since.

mod audit;
mod cluster;
mod computed_fields;
mod difference;
mod edit;
mod islands;
mod legacy;
mod object;
mod order;
mod ownership;
mod plan;
mod profile;
mod removal;
mod running;
mod send;
mod site_removal;
mod validation;
mod web_changes;

pub use self::audit::fields_changed;
pub use self::cluster::Cluster;
pub use self::computed_fields::computed_fields_changed;
pub use self::difference::{ChangeKind, FieldChange, ObjectChange};
pub use self::edit::{EDITS_MAX, Edit, EditError, EntryError};
pub use self::object::{Object, ObjectKind};
pub use self::order::{OverflowCycle, Step, Wave, commands};
pub use self::ownership::Owner;
pub use self::plan::{Plan, PlanError};
pub use self::profile::CentreProfile;
pub use self::removal::Removal;
pub use self::running::{Entry, ReadError, RunningConfig, VersionedObject};
pub use self::send::{Outcome, RETRIES_MAX, is_stale, send};
pub use self::site_removal::{RemovalInputs, RemovalObstacle, RemovalProgress, SiteRemoval};
pub use self::web_changes::{UndoneChange, WebChanges};
