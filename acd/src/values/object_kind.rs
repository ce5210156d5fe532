//! The kinds of configuration objects.

/// The kind of a configured object.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum ObjectKind {
    /// A queue.
    Queue = 0,
    /// An agent's roster entry.
    Agent = 1,
    /// A site.
    Site = 2,
    /// A skill.
    Skill = 3,
    /// A calendar of opening hours.
    Calendar = 4,
    /// A principal's roles.
    Principal = 5,
    /// The settings of the centre.
    Settings = 6,
    /// A break reason code.
    Break = 7,
    /// A disposition code.
    Disposition = 8,
    /// A webhook.
    Webhook = 9,
    /// An IVR flow.
    Flow = 10,
    /// An agent script.
    Script = 11,
}
