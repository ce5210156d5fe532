//! Limits of IVR flows and sessions.

use crate::time::Millis;

/// The maximum number of flows.
pub const FLOWS_MAX: usize = 100;
/// The maximum size of an encoded flow. An audit entry holds two versions of a flow.
pub const FLOW_BYTES_MAX: usize = 32 << 10;
/// The maximum number of steps in a flow.
pub const STEPS_MAX: usize = 200;
/// The maximum number of parts in one list of speech.
pub const SPEECH_PARTS_MAX: usize = 16;
/// The maximum number of values in a branch.
pub const CASES_MAX: usize = 32;
/// The maximum number of digits in an input, or in the number of a transfer.
pub const DIGITS_MAX: u32 = 32;
/// The maximum number of attempts at a menu or an input.
pub const ATTEMPTS_MAX: u32 = 10;
/// The shortest time for which a step can wait for a key.
pub const TIMEOUT_MIN: Millis = Millis::seconds(1);
/// The longest time for which a step can wait for a key.
pub const TIMEOUT_MAX: Millis = Millis::seconds(60);
/// The maximum number of choices that are reported for one session.
pub const CHOICES_MAX: usize = 64;
/// The number of sessions whose ids are remembered, to recognise a retried report.
pub const RECENT_SESSIONS_MAX: usize = 1_024;
/// The most digits of an extension that a caller enters. Public numbers are longer.
pub const EXTENSION_DIGITS_MAX: usize = 8;
