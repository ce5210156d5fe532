//! The kinds of configuration object that either `centre.toml` or the web app owns.
//!
//! Ownership keeps the two editors from overwriting each other. The state machine stores it, and
//! the editors observe it; roles alone authorise a command.

/// A kind of configuration object that the web app can edit. Sites and settings are always
/// configured in `centre.toml`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum EditableKind {
    /// Skills.
    Skill,
    /// Opening hours and holidays.
    Calendar,
    /// Queues.
    Queue,
    /// Agents.
    Agent,
    /// Not-ready reason codes.
    Break,
    /// Disposition codes.
    Disposition,
    /// Principals and their roles.
    Principal,
    /// IVR flows.
    Flow,
    /// Agent scripts.
    Script,
}

impl EditableKind {
    /// All kinds, in ascending order.
    pub const ALL: [Self; 9] = [
        Self::Skill,
        Self::Calendar,
        Self::Queue,
        Self::Agent,
        Self::Break,
        Self::Disposition,
        Self::Principal,
        Self::Flow,
        Self::Script,
    ];
}
