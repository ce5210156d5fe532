//! Limits of agent scripts and their answers.

/// The maximum number of scripts.
pub const SCRIPTS_MAX: usize = 100;
/// The maximum number of outdated revisions that are kept for live contacts.
pub const RETIRED_MAX: usize = 100;
/// The maximum size of an encoded script. An audit entry holds two versions of a script.
pub const SCRIPT_BYTES_MAX: usize = 32 << 10;
/// The maximum number of steps in a script.
pub const STEPS_MAX: usize = 100;
/// The maximum number of choices in a step.
pub const CHOICES_MAX: usize = 20;
/// The maximum length in bytes of a step's text, or of one answer.
pub const TEXT_BYTES_MAX: usize = 2_000;
/// The maximum total length in bytes of a contact's answers.
pub const ANSWERS_BYTES_MAX: usize = 4_000;
